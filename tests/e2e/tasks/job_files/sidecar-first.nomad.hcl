# A sidecar proxy that starts before the application and stops with it.
# ends: complete
# log app: through the proxy
job "sidecar-first" {
  type = "batch"
  group "g" {
    task "proxy" {
      driver = "raw_exec"
      lifecycle {
        hook    = "prestart"
        sidecar = true
      }
      config {
        command = "/bin/sh"
        args    = ["-c", "echo through the proxy > ${NOMAD_ALLOC_DIR}/tmp/answer; exec sleep 3600"]
      }
    }
    task "app" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "until cat ${NOMAD_ALLOC_DIR}/tmp/answer; do sleep 0.1; done"]
      }
    }
  }
}
