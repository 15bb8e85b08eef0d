# A running managed cluster is taken back to a snapshot twice. Then it is lost, and restored from an older backup.
name: managed-restored-twice
about: >
  The clients have seen the indexes of those restores, which are far above the backup's. They must still stop the
  tasks that the backup of second 15 lacks.
cluster: {servers: 1, clients: 3, managed: 1000h}
timeline:
  - {at: 16s, operator: operator snapshot save running.snap}
  - {at: 17s, operator: operator snapshot restore running.snap}
  - {at: 17500ms, operator: operator snapshot restore running.snap}
  - {at: 18s, run: jobs/fleet.nomad, count: 3}
  - {at: 19500ms, power_loss: servers}
  - {at: 21s, cluster_restore: server-1}
until: 30s
settle: 10m
require: [a cluster was restored from a backup]
