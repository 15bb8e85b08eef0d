# A template error is reported with its line number.
# ends: failed
# event app: Template failed:.*function "enviroment" not defined
# not event app: Started
job "template-error" {
  type = "batch"
  group "g" {
    reschedule {
      attempts  = 0
      unlimited = false
    }
    task "app" {
      driver = "raw_exec"
      template {
        data        = "user {{ enviroment \"USER\" }}"
        destination = "local/x"
      }
      config {
        command = "true"
      }
    }
  }
}
