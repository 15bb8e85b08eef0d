# Podman tasks use most of the driver's options, and tasks with invalid or forbidden options fail with the reason.
name: podman-options
about: >
  Tasks with many options survive an agent restart and return after a reboot, and exec and statistics reach them. A task
  that the driver refuses leaks nothing. A client whose plugin settings are invalid does not offer the driver.
cluster:
  servers: 1
  clients:
    - count: 1
      config: {plugin: {nomad-driver-podman: {config: {recover_stopped: true}}}}
    - count: 1
      datacenter: dc2
      machine: {cores: 8, cpu_mhz: 16000, memory_mb: 16000}
      config: {plugin: {nomad-driver-podman: {config: {allow_privileged: false}}}}
    - count: 1
      config: {plugin: {nomad-driver-podman: {config: {dns_servers: [resolver]}}}}
tasks:
  podman-options: {memory_mb: 42}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 20s, run: jobs/podman-options.nomad}
  - {at: 20s, run: jobs/podman-wrong.nomad}
  - {at: 50s, operator: node status -self, on: client-3, says: "= docker,exec,java,qemu,raw_exec"}
  - {at: 50s, operator: alloc exec -job -task confined podman-options sh -c 'echo inside; exit 3', exit: 3, says: inside}
  - {at: 50s, operator: node status -self -stats, on: client-1, says: 126 MiB/}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "has no socket named"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "unsupported transport dir"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "does not download image archives"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "cannot read an image archive from a host path"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "invalid logging driver"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "cannot mount host path"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "invalid shm_size"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "memory_swappiness must be between 0 and 100"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "invalid value for cpu_cfs_period"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "invalid static_mac"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "as extra_hosts (must be host:ip)"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "use host, private, shareable"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "the group has no other podman task of that name"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "the podman plugin has allow_privileged = false"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "invalid security_opt"}
  - {at: 55s, operator: job allocs -json podman-wrong, says: "unknown userns mode"}
  - {at: 60s, restart: clients}
  - {at: 80s, reboot: client-1}
  - {at: 150s, stop: podman-options}
until: 170s
converges: false
expect:
  - {always: tasks running = 3, from: 50s, to: 79s}
  - {always: tasks running = 3, from: 140s, to: 149s}
  - {at_the_end: tasks running = 0}
  - {at_the_end: job podman-wrong failed = 16}
require: [a container started]
