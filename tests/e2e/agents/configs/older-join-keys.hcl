# shows Server/RetryMax = 5
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
  retry_join       = ["10.7.0.2"]
  retry_max        = "5"
  retry_interval   = "15s"
}
