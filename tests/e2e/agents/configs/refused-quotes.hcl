# refused refused-quotes.hcl:3:14: Invalid character: "Curly quotes"
data_dir = "/srv/nomad"
datacenter = “dc1”

server {
  enabled          = true
  bootstrap_expect = 1
}
