# A service that outranks the job "training", and prefers the larger GPUs.
job "inference" {
  priority = 80

  update {
    max_parallel = 0
  }

  group "container" {
    restart {
      delay = "2s"
      mode  = "delay"
    }

    task "model" {
      driver = "docker"

      config {
        image = "shop/model:1"
      }

      resources {
        memory = 64

        device "gpu" {
          affinity {
            attribute = "${device.attr.memory}"
            operator  = ">"
            value     = "20000 MiB"
            weight    = 50
          }
        }
      }
    }
  }

  group "process" {
    restart {
      delay = "2s"
      mode  = "delay"
    }

    task "model" {
      driver = "exec"

      config {
        command = "/usr/bin/serve"
      }

      resources {
        memory = 64

        device "nvidia/gpu/T4" {
          count = 2
        }
      }
    }
  }
}
