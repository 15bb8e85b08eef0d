# A load balancer for the web servers on each machine.
variable "change_mode" {
  default = "signal"
}

job "balancer" {
  type = "system"

  group "balancer" {
    task "proxy" {
      driver = "raw_exec"

      config {
        command = "/usr/sbin/haproxy"
      }

      template {
        destination   = "local/backends"
        data          = "{{ range nomadService \"web|serving\" }}server {{ .Address }}:{{ .Port }}\n{{ end }}"
        change_mode   = var.change_mode
        change_signal = "SIGUSR2"
        splay         = "1s"

        wait {
          min = "1s"
          max = "2s"
        }
      }
    }
  }
}
