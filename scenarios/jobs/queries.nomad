# Templates with fixed results, and templates that ask similar questions about services and variables.
job "queries" {
  meta {
    owner = "shop"
  }

  dynamic "group" {
    for_each = { blue = 8001, green = 8002 }
    labels   = [group.key]

    content {
      network {
        port "http" {
          static = group.value
        }
      }

      service {
        name     = "web"
        provider = "nomad"
        port     = "http"
        tags     = [group.key, "all"]
      }

      task "web" {
        driver = "raw_exec"
        config {
          command = "/usr/bin/app"
        }
      }
    }
  }

  group "reader" {
    task "reader" {
      driver = "exec"
      config {
        command = "/usr/bin/app"
      }
      env {
        NAME  = "web"
        PORT  = "8080"
        EMPTY = ""
      }

      template {
        data        = file("functions.tpl")
        destination = "local/functions.sim-facts"
        perms       = "0640"
        uid         = 1000
        gid         = 1001
      }

      template {
        destination = "local/services"
        change_mode = "noop"
        data        = <<-EOT
          blue=({{ range nomadService "blue.web" }}{{ .Name }} {{ .Port }} {{ .Tags }} {{ .JobID }} {{ .Datacenter }}{{ end }})
          {{- "" }} green=({{ range nomadService "green.web" }}{{ .Port }}{{ end }})
          {{- "" }} all={{ len (nomadService "web") }} serving={{ len (nomadService "web|serving") }}
          {{- "" }} chosen={{ len (nomadService 1 "a" "web") }},{{ len (nomadService 2 "a" "web") }}
          {{- "" }} none={{ len (nomadService "red.web") }},{{ len (nomadService "other") }}
          {{- "" }} names=({{ range nomadServices }}{{ .Name }} {{ .Tags }}{{ end }})
        EOT
      }

      template {
        destination     = "local/variables"
        left_delimiter  = "[["
        right_delimiter = "]]"
        change_mode     = "script"
        splay           = "0s"
        data            = <<-EOT
          job=[[ with nomadVar "nomad/jobs/queries" ]][[ .colour ]] [[ .Keys ]] [[ .Metadata.Path ]][[ end ]]
          [[- "" ]] group=[[ nomadVarExists "nomad/jobs/queries/reader" ]]
          [[- "" ]] list=([[ range nomadVarList "nomad/jobs/queries" ]][[ .Path ]];[[ end ]])
          [[- "" ]] below=[[ len (nomadVarList "nomad/jobs/queries/") ]] {{ kept }}
        EOT
        change_script {
          command = "/bin/echo"
          args    = ["reload"]
        }
      }

      template {
        destination = "local/first"
        once        = true
        data        = "first={{ with nomadVar \"nomad/jobs/queries\" }}{{ .colour }}{{ end }}."
      }

      template {
        destination = "local/copy"
        change_mode = "noop"
        data        = "copy of {{ file \"local/first\" }}"
      }
    }
  }
}
