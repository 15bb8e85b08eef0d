# Tasks whose templates follow Consul's keys, each with another change mode.
job "followers" {
  group "followers" {
    count = 2

    task "restarted" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/shop"
      }
      template {
        data        = "COLOUR={{ key \"shop/colour\" }}\nBANNER={{ key \"shop/banner\" }}\n"
        destination = "local/shop.env"
        env         = true
        splay       = "20s"
      }
      template {
        data        = "written {{ timestamp }}\n"
        destination = "local/stamp"
        change_mode = "noop"
      }
    }

    task "signalled" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/proxy"
      }
      template {
        data          = "{{ key \"shop/colour\" }} {{ key \"shop/banner\" }} {{ keyOrDefault \"shop/banner\" \"none\" }}\n"
        destination   = "local/proxy.conf"
        change_mode   = "signal"
        change_signal = "SIGHUP"
        splay         = "20s"
        wait {
          min = "1s"
          max = "4s"
        }
      }
      # It lacks its input while the pointer names a key that never was.
      template {
        data          = "{{ key (key \"shop/pointer\") }}\n"
        destination   = "local/pointed"
        change_mode   = "signal"
        change_signal = "SIGUSR1"
        splay         = "0s"
      }
    }
  }
}
