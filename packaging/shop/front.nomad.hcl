job "front" {
  type = "system"
  group "front" {
    network {
      port "http" { static = 80 }
    }
    task "nginx" {
      driver      = "exec"
      kill_signal = "SIGQUIT" # finishes open requests
      config {
        command = "/usr/sbin/nginx"
        args    = ["-e", "stderr", "-c", "/local/nginx.conf"]
      }
      template {
        destination   = "local/nginx.conf"
        change_mode   = "signal"
        change_signal = "SIGHUP"
        # Reload within the shutdown_delay of the job "web".
        splay = "0s"
        wait {
          min = "1s"
          max = "2s"
        }
        data = <<-END
          daemon off;
          pid /tmp/pid;
          error_log stderr;
          events {}
          http {
            access_log            /dev/stdout;
            client_body_temp_path /tmp/body;
            proxy_temp_path       /tmp/proxy;
            fastcgi_temp_path     /tmp/fastcgi;
            scgi_temp_path        /tmp/scgi;
            uwsgi_temp_path       /tmp/uwsgi;
            upstream web {
              {{ range nomadService "web|serving" }}
              server {{ .Address }}:{{ .Port }};
              {{ else }}
              server 127.0.0.1:1 down;
              {{ end }}
            }
            server {
              listen 80;
              location / {
                proxy_pass            http://web;
                proxy_connect_timeout 1s;
              }
            }
          }
        END
      }
      resources { memory = 64 }
    }
  }
}
