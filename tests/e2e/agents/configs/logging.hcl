# shows LogRotateMaxFiles = 7
# warns log_include_location
data_dir = "/srv/nomad"
log_level            = "warn"
log_json             = true
log_file             = "/var/log/"
log_rotate_duration  = "24h"
log_rotate_max_files = 7
log_include_location = true

server {
  enabled          = true
  bootstrap_expect = 1
}
