# Generated jobs use templates, certificates and leases while agents restart and Vault tokens expire.
name: generated-restarts
about: >
  nomad#10152, nomad#19394: a restart of the agent issued new certificates, and restarted the tasks that had them.
include: parts/generated.yaml
cluster: {vault: true, consul: true}
workload: {with: [task_life]}
nemeses:
  - {rate: 4/m, crash: 1 random client, for: 100ms..3s, from: 25s}
  - {rate: 1/m, restart: 1 random client, from: 25s}
require: [a restarted agent took up the files of a running task]
