# shows Ports/RPC = 5647
/* Blocks as objects,
   and three kinds of comments. */
data_dir = "/srv/nomad"
ports = { rpc = "5647", serf = 5648 } // one line
"server" = {
  "enabled" = true
  "bootstrap_expect" = 1
}
http_api_response_headers {
  Access-Control-Allow-Origin = "*"
}
