data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
}

ui {
  enabled = true
  consul {
    ui_url = "https://consul.test/ui"
  }
  label {
    text             = "Staging"
    background_color = "yellow"
  }
}
