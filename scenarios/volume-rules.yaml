# Jobs ask for dynamic host volumes and CSI volumes that others use, and an operator tries to change and delete them.
name: volume-rules
about: Each pair of access modes must share a volume, or refuse to, as docs/jobs/volumes.md says. The diagnosis names the holder.
cluster: {servers: 1, clients: 1, shape: single}
namespaces: [team]
files:
  alone.hcl: |
    type      = "host"
    name      = "alone"
    plugin_id = "mkdir"
    capability {
      access_mode     = "single-node-single-writer"
      attachment_mode = "file-system"
    }
    capability {
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
    capability {
      access_mode     = "single-node-reader-only"
      attachment_mode = "file-system"
    }
  shared.hcl: |
    type      = "host"
    name      = "shared"
    plugin_id = "mkdir"
    capability {
      access_mode     = "single-node-single-writer"
      attachment_mode = "file-system"
    }
    capability {
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
  many.hcl: |
    type      = "csi"
    id        = "many"
    name      = "many"
    plugin_id = "storage"
    capability {
      access_mode     = "multi-node-single-writer"
      attachment_mode = "file-system"
    }
    capability {
      access_mode     = "multi-node-reader-only"
      attachment_mode = "file-system"
    }
timeline:
  - {at: 12s, run: jobs/storage.nomad}
  - {at: 12.2s, operator: volume create -detach alone.hcl, matches: '([0-9a-f-]{36})', keep: alone}
  - {at: 12.4s, operator: volume create -detach shared.hcl, matches: '([0-9a-f-]{36})', keep: shared}
  - {at: 12.6s, operator: volume create -detach volumes/host.hcl, matches: '([0-9a-f-]{36})', keep: ledger}
  - {at: 12.8s, operator: volume create -detach alone.hcl, exit: 1, says: 1 nodes had existing volume}
  - {at: 18.8s, operator: volume create many.hcl}
  - {at: 19s, operator: volume create volumes/csi.hcl}
  - {at: 19.2s, run: jobs/adjustable.nomad, vars: {id: only, volumes: '[{source="alone",mode="single-node-single-writer"}]'}}
  - {at: 19.4s, run: jobs/adjustable.nomad, vars: {id: writer, volumes: '[{source="shared",mode="single-node-writer"}]'}}
  - {at: 19.6s, run: jobs/adjustable.nomad, vars: {id: csi-writer, volumes: '[{type="csi",source="many",mode="multi-node-single-writer"}]'}}
  - {at: 19.8s, run: jobs/adjustable.nomad, vars: {id: csi-only, volumes: '[{type="csi",source="ledger",mode="single-node-writer"}]'}}
  - {at: 21.8s, restart: server-1}
  - {at: 26.8s, operator: "volume status -type host -t '{{range .Allocations}}[{{.JobID}}]{{end}}' ${alone}", matches: '^\[only\]\s*$'}
  - at: 27s
    operator: >-
      job plan -var 'volumes=[{source="alone",mode="single-node-writer"}]' jobs/adjustable.nomad
    exit: 1
    says: missing compatible host volumes
  - at: 27.2s
    operator: >-
      job plan -var 'volumes=[{source="alone",mode="single-node-reader-only",read_only=true}]' jobs/adjustable.nomad
    exit: 1
    says: All tasks successfully allocated
  - at: 27.4s
    operator: >-
      job plan -var id=only -var release=2 -var 'volumes=[{source="alone",mode="single-node-single-writer"}]' jobs/adjustable.nomad
    exit: 1
    says: All tasks successfully allocated
  - at: 27.6s
    operator: >-
      job plan -var 'volumes=[{source="shared",mode="single-node-single-writer"}]' jobs/adjustable.nomad
    exit: 1
    says: missing compatible host volumes
  - at: 27.8s
    operator: >-
      job plan -var count=2 -var 'volumes=[{source="shared",mode="single-node-writer"}]' jobs/adjustable.nomad
    exit: 1
    says: All tasks successfully allocated
  - at: 28s
    operator: >-
      job plan -var 'volumes=[{source="shared",mode="single-node-writer",attachment="block-device"}]' jobs/adjustable.nomad
    exit: 1
    says: missing compatible host volumes
  - at: 28.2s
    operator: >-
      job plan -namespace team -var 'volumes=[{source="shared",mode="single-node-writer"}]' jobs/adjustable.nomad
    exit: 1
    says: missing compatible host volumes
  - at: 28.4s
    operator: >-
      job plan -var 'volumes=[{source="shared",mode="single-node-writer",per_alloc=true}]' jobs/adjustable.nomad
    exit: 1
    says: missing compatible host volumes
  - at: 28.6s
    operator: >-
      job plan -var count=2 -var 'volumes=[{source="ledger",mode="single-node-single-writer"}]' jobs/adjustable.nomad
    exit: 1
    says: failed to place 1 allocation
  - at: 28.8s
    operator: >-
      job plan -var 'volumes=[{type="csi",source="many",mode="multi-node-reader-only",read_only=true}]' jobs/adjustable.nomad
    exit: 1
    says: All tasks successfully allocated
  - at: 29s
    operator: >-
      job plan -var 'volumes=[{type="csi",source="many",mode="multi-node-multi-writer"}]' jobs/adjustable.nomad
    exit: 1
    says: exhausted its available writer claims
  - at: 29.2s
    operator: >-
      job plan -var 'volumes=[{type="csi",source="ledger",mode="single-node-reader-only",read_only=true}]' jobs/adjustable.nomad
    exit: 1
    says: exhausted its available reader claims
  - at: 29.4s
    operator: >-
      job plan -namespace team -var 'volumes=[{type="csi",source="many",mode="multi-node-reader-only",read_only=true}]' jobs/adjustable.nomad
    exit: 1
    says: missing CSI volume
  - {at: 29.6s, run: jobs/adjustable.nomad, vars: {id: rival, volumes: '[{source="alone",mode="single-node-writer"}]'}}
  - {at: 29.8s, run: jobs/adjustable.nomad, vars: {id: csi-rival, volumes: '[{type="csi",source="ledger",mode="single-node-writer"}]'}}
  - {at: 30s, run: jobs/adjustable.nomad, vars: {id: picky, volumes: '[{source="ledger",mode="single-node-writer"}]'}}
  - {at: 31s, operator: 'operator api /v1/jobs/health?job=rival', says: ['"Reason":"volume"', 'of job \"only\"']}
  - {at: 31.2s, operator: 'operator api /v1/jobs/health?job=csi-rival', says: 'of job \"csi-only\"'}
  - {at: 31.4s, operator: 'operator api /v1/jobs/health?job=picky', says: has no capability with access_mode}
  # A volume in use stays as it is.
  - {at: 31.6s, operator: 'volume delete -type host ${alone}', exit: 1, says: in use}
  - {at: 31.8s, operator: "volume status -type host -t '{{.State}}' ${alone}", says: ready}
  - {at: 32s, operator: volume delete ledger, exit: 1, says: in use}
  - {at: 32.2s, operator: volume deregister ledger, exit: 1, says: in use}
  - {at: 32.4s, operator: "node status -t '{{range .}}{{.ID}}{{end}}'", keep: node}
  - {at: 32.6s, operator: 'volume detach ledger ${node}', exit: 1, says: is in use by allocation}
  - at: 32.8s
    operator: operator api -X PUT /v1/volume/csi/many
    input: '{"Volumes": [{"ID": "many", "PluginID": "storage", "RequestedCapabilities": [{"AttachmentMode": "file-system", "AccessMode": "multi-node-reader-only"}]}]}'
    says: existing capability in use
  - at: 33s
    operator: operator api -X PUT /v1/volume/host/create
    input: '{"Volume": {"ID": "${ledger}", "Name": "other"}}'
    says: name cannot be updated
  - at: 33s
    operator: operator api -X PUT /v1/volume/host/create
    input: '{"Volume": {"ID": "${shared}", "Name": "shared"}}'
    says: in use
  # An update keeps what it does not name, and wakes the job that waits for it.
  - at: 33.2s
    operator: operator api -X PUT /v1/volume/host/create
    input: '{"Volume": {"ID": "${ledger}", "Name": "ledger"}}'
    says: ['"PluginID":"mkdir"', single-node-single-writer, '"NodeID":"${node}"']
  - at: 33.4s
    operator: operator api -X PUT /v1/volume/host/create
    input: '{"Volume": {"ID": "${ledger}", "Name": "ledger", "RequestedCapabilities": [{"AttachmentMode": "file-system", "AccessMode": "single-node-writer"}]}}'
    says: '"ID":"${ledger}"'
  - {at: 33.6s, operator: 'operator api /v1/volumes?type=host&prefix=sh', says: '${shared}', omits: '${alone}'}
  - {at: 33.8s, operator: 'operator api /v1/volumes?type=host&namespace=team', says: '[]', omits: '${alone}'}
  - at: 34s
    operator: 'operator api /v1/volumes?type=csi&node_id=${node}&prefix=m'
    says: ['"ID":"many"', '"CurrentWriters":1']
    omits: ledger
  - at: 34.2s
    operator: operator api /v1/search/fuzzy
    input: '{"Text": "HARE", "Context": "host_volumes"}'
    says: '${shared}'
    omits: '${alone}'
  - {at: 34.4s, operator: job stop -detach only}
  - {at: 34.6s, operator: job stop -detach csi-only}
  - {at: 34.8s, operator: job stop -detach -purge writer}
  - {at: 34.9s, operator: 'volume delete -type host ${shared}'}
  - {at: 36.9s, operator: 'operator api /v1/volume/host/${shared}', says: not found}
until: 37.9s
expect:
  - {always: job rival live = 0 and job csi-rival live = 0, to: 33s}
  - {eventually: job rival running = 1 and job csi-rival running = 1 and job picky running = 1, from: 36.9s, within: 10s}
require: [a blocked evaluation was woken]
