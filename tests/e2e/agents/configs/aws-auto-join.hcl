# shows Server/ServerJoin/RetryJoin = ["provider=aws <redacted>"]
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
  server_join {
    retry_join = ["provider=aws tag_key=role tag_value=server"]
  }
}
