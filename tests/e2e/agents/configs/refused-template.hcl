# refused refused-template.hcl:4:1: bind_addr: template: address:1: function "GetPrivateIp" not defined
# unlike Nomad, which refuses it only when it starts
data_dir = "/srv/nomad"
bind_addr = "{{ GetPrivateIp }}"

server {
  enabled          = true
  bootstrap_expect = 1
}
