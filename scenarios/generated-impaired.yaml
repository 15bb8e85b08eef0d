# The templates and checks of generated jobs go on while their nodes cannot write, lack descriptors or are suspended.
name: generated-impaired
about: >
  A change of the list of backends ended the balancer of a machine whose disk was full. An agent without descriptors took
  its own failures for those of its checks. A task with stop_on_client_after ran on after its machine had been suspended.
include: parts/generated.yaml
workload: {steps: 12..24, with: [templates, health]}
visitors:
  files: {service: "gen-*", via: template}
nemeses:
  - {rate: 2/m, disk_full: 1..2 random clients, for: 5s..50s, from: 35s}
  - {rate: 2/m, disk_hang: 1..2 random clients, for: 5s..50s, from: 35s}
  - {rate: 2/m, no_descriptors: 1..2 random clients, for: 5s..40s, from: 35s}
  - {rate: 1/m, pause: 1 random client, for: 2s..80s, from: 35s}
  - {rate: 1/m, crash: 1 random client, for: 100ms..5s, from: 35s}
swarm: {nemeses: 50%, faults: 1..3}
require: [a template's change was acted on, a folder or file of a task could not be written]
