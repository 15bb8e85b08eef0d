# Two containers share a network that the engine makes, with values written as older job files have them.
job "bridged" {
  group "pair" {
    network {
      mode = "bridge"
      port "http" {
        to = 8080
      }
    }

    task "app" {
      driver = "docker"
      config {
        image           = "shop/app:1"
        args            = ["-port", 8080, "-ratio", 0.5, "-debug", false]
        readonly_rootfs = "true"
        init            = "false"
        pids_limit      = "50"
      }
    }

    task "proxy" {
      driver = "docker"
      config {
        image = "shop/proxy:1"
      }
    }
  }
}
