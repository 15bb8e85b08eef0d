# Takes half of a client that jobs/full.nomad would fill.
job "half" {
  type = "system"

  group "half" {
    task "server" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/cache"
      }
      resources {
        memory = 400
      }
    }
  }
}
