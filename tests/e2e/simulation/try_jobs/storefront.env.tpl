{{ $database := secret "team/storefront/database" }}{{ $legacy := secret "old/storefront" }}
DB_USER={{ $database.Data.data.user }}
DB_KEY={{ index $database.Data.data "tls-key" | base64Decode | sha256Hex }}
TOKEN={{ $legacy.Data.token }}
{{ with secret "database/creds/storefront" }}LEASE={{ .Data.username }}:{{ .Data.password }}{{ end }}
{{ with nomadVar (printf "nomad/jobs/%s" (env "NOMAD_JOB_NAME")) }}WORKERS={{ .workers.Value | parseInt }}{{ end }}
DEBUG={{ key (printf "storefront/%s/debug" (env "NOMAD_DC")) | parseBool }}
{{ range $name, $value := key "storefront/flags" | parseJSON }}FLAG_{{ $name }}={{ $value }}{{ end }}
{{ with index (service "primary.postgres") 0 }}DB={{ .Address }}:{{ .Port }}{{ end }}
{{ with index (nomadService "cache") 0 }}CACHE={{ .Address }}:{{ .Port }}{{ end }}
