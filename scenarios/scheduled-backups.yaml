# A server saves backups and copies them away, while the copy command fails, the agent restarts and its settings change.
name: scheduled-backups
about: >
  A restart keeps the schedule and the list of files to copy. Copies go newest first, skip what `retain` has deleted, and are
  not repeated. A copy that fails is a problem until all are done.
cluster:
  servers: 1
  config:
    backup: {enabled: true, interval: 20s, retain: 2, copy_command: [/bin/true]}
    telemetry: {problem_interval: 2s}
timeline:
  - {at: 10s, for: 20s, operator: monitor, matches: '(?s)saved a backup.*copied a backup', omits: failed}
  - {at: 31s, upgrade: server-1, config: {backup: {copy_command: [/bin/false]}}}
  - {at: 36s, operator: operator metrics -format=prometheus, matches: 'backup_age_seconds\S* (9|1[0-5])\b'}
  - {at: 36s, operator: operator problems}
  - {at: 36s, for: 16s, operator: monitor, matches: 'saved a backup: file=(\S+)', says: failed to copy a backup, keep: first}
  - {at: 52s, operator: operator problems -json, exit: 0..2, says: backup-not-copied}
  - {at: 54s, for: 18s, operator: monitor, matches: 'saved a backup: file=(\S+)', keep: second}
  - {at: 74s, for: 18s, operator: monitor, matches: 'saved a backup: file=(\S+)', keep: third}
  # Each copy now takes longer than the command that watches it needs to connect.
  - {at: 93s, upgrade: server-1, config: {backup: {interval: 1h, copy_command: [/bin/sleep, "5"]}}}
  - at: 96s
    for: 20s
    operator: monitor
    matches: '(?s)copied a backup: file=${third}.*copied a backup: file=${second}'
    omits: ["${first}", saved a backup]
  # A reload makes a Raft snapshot due sooner.
  - {at: 112s, operator: operator metrics -format=prometheus, omits: 'raft_snapshot_create_count{host="server-1"} 1'}
  - {at: 113s, reload: server-1, config: {raft_snapshot_threshold: 1, raft_snapshot_interval: 1s}}
  - {at: 117s, operator: operator metrics -format=prometheus, matches: 'raft_snapshot_create_count\S* [1-9]'}
  - {at: 117s, operator: operator problems}
  - {at: 118s, power_loss: server-1, for: 100ms}
  - {at: 121s, for: 10s, operator: monitor, omits: a backup}
until: 132s
require: [a server restarted]
