# An operator rotates the gossip encryption key while servers restart. Each server keeps its keyring.
name: gossip-keys
about: >
  After a key rotation, the key in the configuration file is no longer valid. A server that reverted to it could not
  gossip with the others.
cluster:
  servers: 3
  config: {encrypt: MDEyMzQ1Njc4OWFiY2RlZg==}
timeline:
  - {at: 10s, operator: operator gossip keyring install ZmVkY2JhOTg3NjU0MzIxMA==, exit: 0}
  - {at: 15s, operator: operator gossip keyring use ZmVkY2JhOTg3NjU0MzIxMA==, exit: 0}
  - {at: 20s, operator: operator gossip keyring remove ZmVkY2JhOTg3NjU0MzIxMA==, exit: 1}  # the key is in use
  - {at: 25s, operator: operator gossip keyring remove MDEyMzQ1Njc4OWFiY2RlZg==, exit: 0}
  - {at: 30s, restart: server-1}
  - {at: 40s, restart: server-2}
  - {at: 60s, operator: operator gossip keyring list, "on": server-1, exit: 0, says: ZmVkY2JhOTg3NjU0MzIxMA==}
  # Each step of a second rotation must be on the disk by itself, before the next one writes the keyring again.
  - {at: 61s, operator: operator gossip keyring install YWJjZGVmMDEyMzQ1Njc4OQ==, exit: 0}
  - {at: 62s, restart: server-3}
  - {at: 67s, operator: operator gossip keyring use YWJjZGVmMDEyMzQ1Njc4OQ==, exit: 0}
  - {at: 68s, restart: server-2}
  - {at: 73s, operator: operator gossip keyring remove ZmVkY2JhOTg3NjU0MzIxMA==, exit: 0}
  - {at: 74s, restart: server-1}
  - {at: 79s, operator: operator gossip keyring list, exit: 0, says: YWJjZGVmMDEyMzQ1Njc4OQ==, omits: ZmVkY2Jh}
until: 80s
expect:
  - {no_warning_except: [], from: 10s, to: 29s}
require: [a server restarted]
