# Included by other scenarios: crashes, pauses, and network, clock and disk faults. No loss of quorum is permanent.
nemeses:
  - {rate: 12/m, crash: 1 random server, for: 100ms..4s, from: 5s, to: 30s}
  - {rate: 8/m, power_loss: leader, for: 100ms..4s, from: 5s, to: 30s}
  - {rate: 6/m, partition: "a minority of servers | rest", for: 500ms..6s, from: 5s, to: 30s}
  - {rate: 6/m, partition: leader -> rest, for: 300ms..4s, from: 5s, to: 30s}
  - {rate: 4/m, partition: 30% of links of servers, for: 500ms..6s, from: 5s, to: 30s}
  - {rate: 6/m, flaky: 1 random server | rest, drop: 10%..60%, latency: 1ms..200ms, for: 1s..6s, from: 5s, to: 30s}
  - {rate: 6/m, pause: 1 random server, for: 100ms..4s, from: 5s, to: 30s}
  - {rate: 4/m, slow: 1 random server, by: 5ms..100ms, for: 1s..6s, from: 5s, to: 30s}
  - {rate: 6/m, clock: 1 random server, step: -1h..1h, from: 5s, to: 30s}
  - {rate: 3/m, disk_slow: 1 random server, by: 50ms..2s, for: 1s..5s, from: 5s, to: 30s}
  - {rate: 3/m, disk_torn: 1 random server, for: 100ms..2s, from: 5s, to: 30s}
  - {rate: 2/m, sync_error: 1 random server, for: 500ms..2s, from: 5s, to: 30s}
  - {rate: 4/m, crash: 1 random client, for: 100ms..5s, from: 5s, to: 30s}
  - {when: promise sent, odds: 0.3%, power_loss: it, for: 100ms..2s, budget: 6, from: 4s, to: 30s}
