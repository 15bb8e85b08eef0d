# One machine breaks and stays broken, with default timers. The rest of the cluster must keep its promises in time.
name: generated-outages
about: >
  Machines rarely just die. A disk fills up or hangs, a link gets slow, or a firewall forgets its connections, and
  everything still looks alive (Huang et al., "Gray Failure", HotOS'17).
include: parts/shapes.yaml
cluster:
  servers: 3
  clients: 3..4
  machine: {cpu_mhz: 64000, cores: 64, memory_mb: 64000}
network: {latency: 200us..5ms}
uptime: {writes: 5s, services: 35s}
workload:
  steps: 3..10
  from: 25s
  drivers: [raw_exec, exec, docker]
  with: [corrections]
  without: [drain, undrain, exclude, power_loss, cut, leave, new_leader]
  rest: 20s
nemeses:
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, power_loss: leader}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, power_loss: 1 random client}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, restart: leader}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, pause: leader}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, partition: "leader | rest"}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, partition: "1 random server -> rest"}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, forget_connections: rest}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, forget_connections: 1 random server}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, disk_full: 1 random server}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, disk_full: 1 random client}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, disk_read_only: 1 random server}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, disk_read_only: 1 random client}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, disk_hang: 1 random server}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, disk_hang: 1 random client}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, no_descriptors: 1 random server}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, no_descriptors: 1 random client}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, new_address: 1 random server}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, new_address: 1 random client}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, flaky: "1 random client | rest", bandwidth: 512kbit}
  - {rate: 10/m, budget: 1, from: 40s, keep_quorum: false, flaky: "1 random server | rest", bandwidth: 1Mbit}
swarm: {faults: 1}
until: 130s
settle: 6m
require: [an allocation was placed]
