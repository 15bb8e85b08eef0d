# A job is stopped and the agent is killed while a slow container engine is still creating the job's containers.
name: slow-engine
about: >
  A request to remove a container can overtake the request to create it. The container must still be removed, without
  waiting for the periodic cleanup of untracked containers (LEFTOVER).
cluster: {servers: 3, clients: 1}
images: {"*": {present: true}}
outside: {engine: {takes: 0s..1500ms}}
workload: {steps: 0, rest: 0s}
timeline:
  - {every: 4s, from: 10s, to: 58s, run: jobs/engine-bridge.nomad}
  - {after: allocation placed, times: 30, delay: 0s..3500ms, stop: bridged, purge: true}
  - {every: 1s..8s, from: 10s, crash: client-1, for: 0s..800ms}
  - {at: 62s, stop: bridged, purge: true}
until: 63s
settle: 2m
require: [a job was stopped]
