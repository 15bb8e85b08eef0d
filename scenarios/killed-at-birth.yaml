# Servers are killed during bootstrap, when only some of them have written the first Raft configuration.
name: killed-at-birth
about: >
  Raft does not specify how the first configuration is created (thesis 4.4 puts it in one server's log). Here every
  server writes the same configuration, so a server that restarts before writing it must keep its ID. With a new ID, the
  first configurations would differ, and servers would wait for peers that no longer exist.
cluster: {servers: 3..5, clients: 1}
network: {latency: 200us..20ms}
disks: {write: 50us..1ms, sync: 1ms..20ms}
timeline:
  - {every: 20ms..400ms, from: 10ms, to: 4s, crash: 1..2 random servers, for: 100ms..2s}
  - {every: 50ms..800ms, from: 10ms, to: 4s, chance: 50%, power_loss: 1 random server, for: 100ms..2s}
until: 6s
settle: 3m
