# Three tasks of an external driver, each with a GPU.
job "training" {
  priority = 30

  group "workers" {
    count = 3

    restart {
      attempts = 5
      interval = "1m"
      delay    = "2s"
      mode     = "delay"
    }

    reschedule {
      delay          = "5s"
      delay_function = "constant"
      unlimited      = true
    }

    update {
      max_parallel = 0
    }

    task "worker" {
      driver = "lxc"

      config {
        command = "/usr/bin/train"
        args    = ["--shard", "${NOMAD_ALLOC_INDEX}"]
      }

      resources {
        memory = 64

        device "nvidia/gpu" {
          constraint {
            attribute = "${device.attr.memory}"
            operator  = ">="
            value     = "8 GiB"
          }
        }
      }
    }
  }
}
