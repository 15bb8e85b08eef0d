# A template that uses JSON, loops, conditions and string functions.
# ends: complete
# log show: server one:80 weight=10 primary
# log show: server two:81 weight=10
# log show: region GLOBAL, 3 parts
job "template-functions" {
  type = "batch"

  group "g" {
    task "show" {
      driver = "raw_exec"

      env {
        BACKENDS = "[{\"name\":\"one\",\"port\":80,\"primary\":true},{\"name\":\"two\",\"port\":81}]"
      }

      template {
        destination = "local/haproxy.cfg"
        data        = <<-EOF
          {{- range $i, $b := (env "BACKENDS" | parseJSON) }}
          server {{ $b.name }}:{{ $b.port }} weight={{ if eq $i 0 }}10{{ else }}{{ multiply 5 2 }}{{ end }}{{ if $b.primary }} primary{{ end }}
          {{- end }}
          region {{ env "NOMAD_REGION" | toUpper }}, {{ "a,b,c" | split "," | len }} parts
        EOF
      }

      config {
        command = "cat"
        args    = ["local/haproxy.cfg"]
      }
    }
  }
}
