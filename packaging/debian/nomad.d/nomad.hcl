# The agent reads all .hcl and .json files in this directory, in name order. The default files configure a combined server and
# client that is reachable only from this machine.
#
#   client only: delete server.hcl, list the servers in client.hcl, and start `nomad-client`
#   server only: delete client.hcl, and start `nomad-server`, which has no privileges

data_dir = "/var/lib/nomad"

# To allow remote access, use a network address of this machine. Without ACLs, anyone who can reach port 4646 can run jobs.
bind_addr = "127.0.0.1"
advertise {
  http = "127.0.0.1"
  rpc  = "127.0.0.1"
  serf = "127.0.0.1"
}
