# Included by other scenarios: a nemesis for each external service and each kind of client host fault.
# They start after a minute, when the clients have registered.
nemeses:
  - {rate: 4/m, trouble: engine, takes: 0s..3s, fails: 0%..20%, loses_answer: 0%..20%, hangs: 0%..10%, for: 1s..30s, from: 60s}
  - {rate: 4/m, trouble: registry, takes: 0s..30s, fails: 0%..60%, loses_answer: 0%..20%, hangs: 0%..20%, for: 1s..30s, from: 60s}
  - {rate: 4/m, trouble: cni, takes: 0s..3s, fails: 0%..20%, loses_answer: 0%..20%, hangs: 0%..10%, for: 1s..30s, from: 60s}
  - {rate: 4/m, trouble: csi, takes: 0s..10s, fails: 0%..40%, loses_answer: 0%..40%, hangs: 0%..20%, for: 1s..30s, from: 60s}
  - {rate: 4/m, trouble: consul, takes: 0s..10s, fails: 0%..40%, loses_answer: 0%..40%, hangs: 0%..20%, for: 1s..30s, from: 60s}
  - {rate: 4/m, trouble: vault, takes: 0s..10s, fails: 0%..40%, loses_answer: 0%..40%, hangs: 0%..20%, for: 1s..30s, from: 60s}
  - {rate: 4/m, trouble: dns, takes: 0s..10s, fails: 0%..80%, hangs: 0%..20%, for: 1s..30s, from: 60s}
  - {rate: 4/m, trouble: identity, takes: 0s..10s, fails: 0%..60%, hangs: 0%..20%, for: 1s..30s, from: 60s}
  - {rate: 4/m, trouble: artifacts, takes: 0s..20s, fails: 0%..60%, loses_answer: 0%..40%, hangs: 0%..20%, for: 1s..30s, from: 60s}
  - {rate: 4/m, trouble: files, takes: 0s..2s, fails: 0%..20%, loses_answer: 0%..10%, hangs: 0%..10%, for: 1s..30s, from: 60s}
  - {rate: 4/m, trouble: namespaces, takes: 0s..2s, fails: 0%..50%, loses_answer: 0%..20%, for: 1s..30s, from: 60s}
  - {rate: 3/m, engine_restart: 1 random client, for: 100ms..20s, from: 60s}
  - {rate: 2/m, engine_hang: 1 random client, for: 1s..30s, from: 60s}
  - {rate: 2/m, out_of_memory: 1 random client, from: 60s}
  - {rate: 2/m, disk_full: 1 random client, for: 1s..15s, from: 60s}
  - {rate: 2/m, reboot: 1 random client, for: 1s..15s, from: 60s}
