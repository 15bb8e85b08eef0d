// The built-in job templates. Those that Nomad's UI has too use its IDs, so that links keep working.

export const STARTERS = [{
  id: 'hello-world', name: 'Web server',
  description: 'One container that serves HTTP on a port which the client chooses.',
  text: `job "hello" {
  group "web" {
    count = 1

    network {
      port "http" { to = 80 }
    }

    task "server" {
      driver = "docker"

      config {
        image = "nginx:alpine"
        ports = ["http"]
      }

      resources {
        cpu    = 100
        memory = 64
      }
    }
  }
}
`,
}, {
  id: 'service-discovery', name: 'Service discovery',
  description: 'A service with a health check, and a second group that finds its addresses.',
  text: `job "discovery" {
  group "backend" {
    count = 2

    network {
      port "http" { to = 80 }
    }

    service {
      name     = "backend"
      provider = "nomad"
      port     = "http"

      check {
        type     = "http"
        path     = "/"
        interval = "10s"
        timeout  = "2s"
      }
    }

    task "server" {
      driver = "docker"

      config {
        image = "nginx:alpine"
        ports = ["http"]
      }

      resources {
        cpu    = 100
        memory = 64
      }
    }
  }

  group "caller" {
    task "poll" {
      driver = "docker"

      # The file is rewritten whenever an instance comes or goes.
      template {
        destination = "local/urls"
        change_mode = "noop"
        data        = "{{ range nomadService \\"backend\\" }}http://{{ .Address }}:{{ .Port }}/ {{ end }}"
      }

      config {
        image = "busybox:1"
        args  = ["sh", "-c", "while sleep 5; do xargs wget --spider < /local/urls; done"]
      }

      resources {
        cpu    = 100
        memory = 32
      }
    }
  }
}
`,
}, {
  id: 'variables', name: 'Variables and secrets',
  description: 'An HCL variable for the image, and a password from the cluster\'s variables.',
  text: `variable "tag" {
  type    = string
  default = "7-alpine"
}

job "cache" {
  group "redis" {
    task "server" {
      driver = "docker"

      # The task waits until the variable nomad/jobs/cache has the item "password".
      template {
        destination = "secrets/redis.conf"
        data        = <<-END
          {{ with nomadVar "nomad/jobs/cache" }}requirepass {{ .password }}{{ end }}
        END
      }

      config {
        image = "redis:\${var.tag}"
        args  = ["redis-server", "/secrets/redis.conf"]
      }

      resources {
        cpu    = 100
        memory = 128
      }
    }
  }
}
`,
}, {
  id: 'parameterized-job', name: 'Parameterized job',
  description: 'Runs once for each dispatch, with metadata and a payload.',
  text: `job "count-words" {
  type = "batch"

  parameterized {
    payload       = "required"
    meta_required = ["author"]
  }

  group "count" {
    task "count" {
      driver = "docker"

      dispatch_payload {
        file = "text"
      }

      config {
        image = "busybox:1"
        args  = ["sh", "-c", "echo $NOMAD_META_author wrote $(wc -w < /local/text) words"]
      }

      resources {
        cpu    = 100
        memory = 32
      }
    }
  }
}
`,
}, {
  id: 'periodic-job', name: 'Periodic job',
  description: 'Runs every night, and never twice at once.',
  text: `job "nightly" {
  type = "batch"

  periodic {
    crons            = ["30 2 * * *"]
    time_zone        = "UTC"
    prohibit_overlap = true
  }

  group "report" {
    task "report" {
      driver = "docker"

      config {
        image = "busybox:1"
        args  = ["date"]
      }

      resources {
        cpu    = 100
        memory = 32
      }
    }
  }
}
`,
}, {
  id: 'actions', name: 'Actions',
  description: 'Commands that operators can run in a task from the job\'s page.',
  text: `job "store" {
  group "redis" {
    task "server" {
      driver = "docker"

      config {
        image = "redis:7-alpine"
      }

      action "count-keys" {
        command = "redis-cli"
        args    = ["dbsize"]
      }

      resources {
        cpu    = 100
        memory = 128
      }
    }
  }
}
`,
}];
