# One instance that prefers client-3, and moves without a gap.
job "single" {
  group "web" {
    affinity {
      attribute = "${node.unique.name}"
      value     = "client-3"
    }

    migrate {
      min_healthy_time  = "3s"
      healthy_deadline  = "20s"
      start_before_stop = true
    }

    update {
      min_healthy_time  = "3s"
      healthy_deadline  = "20s"
      progress_deadline = "3m"
    }

    network {
      port "http" {}
    }

    service {
      name     = "single"
      provider = "nomad"
      port     = "http"
      check {
        type     = "http"
        path     = "/"
        interval = "2s"
        timeout  = "1s"
      }
    }

    task "shop" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/shop"
      }
    }
  }
}
