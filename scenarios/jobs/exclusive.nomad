# A service whose instances must not run on a client that has lost its servers.
job "exclusive" {
  group "writer" {
    count = 3

    constraint {
      distinct_hosts = true
    }

    disconnect {
      stop_on_client_after = "40s"
    }

    task "writer" {
      driver = "raw_exec"

      config {
        command = "/usr/bin/writer"
      }
    }
  }
}
