{{- /* HAProxy's files. A line "#file PATH" begins each. */ -}}
#file routes.cfg
global
  maxconn 4000
  hard-stop-after 1h
  stats socket /secrets/admin.sock mode 600 expose-fd listeners
  log fd@3 format raw daemon err
defaults
  mode http
  log global
  option httplog
  option log-separate-errors
  option dontlognull
  option idle-close-on-response
  option redispatch 1
  retry-on conn-failure empty-response
  timeout connect 2s
  timeout http-request 30s
  timeout http-keep-alive 30s
  timeout client 5m
  timeout server 5m
  timeout tunnel 1h
# After a reload, the old process sends the last request of each connection here, because its own routes are outdated.
frontend successor
  bind unix@/secrets/successor.sock mode 600
  use_backend host_%[req.fhdr(host),field(1,:),rtrim(.),lower]
  default_backend unknown
backend successor
  option http-server-close
  server successor unix@/secrets/successor.sock
backend unknown
  http-request return status 404 content-type text/plain string "No service has this host name.\n"
{{- range nomadVarList "hosts/" }}{{ if nomadVarExists .Path }}{{ with nomadVar .Path }}{{ if ne (print .unused) "true" }}
backend host_{{ .name }}
  http-request disable-l7-retry unless METH_GET
{{- range $number, $server := print .servers | split " " }}
  server s{{ $number }} {{ $server }}
{{- end }}{{ end }}{{ end }}{{ end }}{{ end }}
#file public.cfg
frontend http
  bind {{ env "NOMAD_ADDR_http" }}
  http-request return status 200 content-type text/plain lf-string "%[path,field(4,/)].{{ (nomadVar "account").thumbprint }}" if { path_reg ^/\.well-known/acme-challenge/[A-Za-z0-9_-]+$ }
  http-request redirect scheme https code 308
frontend https
  bind {{ env "NOMAD_ADDR_https" }} ssl crt /secrets/proxy/certificates strict-sni alpn h2,http/1.1
  http-request del-header Forwarded
  http-request del-header X-Forwarded- -m beg
  http-request set-header X-Forwarded-For %[src]
  http-request set-header X-Forwarded-Host %[req.fhdr(host)]
  http-request set-header X-Forwarded-Port 443
  http-request set-header X-Forwarded-Proto https
  http-request set-header X-Real-IP %[src]
  use_backend successor if { stopping }
  use_backend host_%[req.fhdr(host),field(1,:),rtrim(.),lower]
  default_backend unknown
{{- range nomadVarList "certificates/" }}{{ if nomadVarExists .Path }}{{ with nomadVar .Path }}
#file certificates/{{ .name }}.pem
{{ .pem }}
{{- end }}{{ end }}{{ end }}
