# The agent, engine or machine restarts at any step of starting a Docker task. Exactly one healthy task must remain.
name: every-step
about: >
  A task with a network, templates, a service and two volumes takes about forty steps to start. Each seed picks the
  steps after which faults occur, and the EveryStep test covers all of them. Nothing may leak (LEFTOVER, NETWORK,
  CATALOG).
cluster:
  servers: 1
  clients: 1
  config: {client: {host_volume: {uploads: {path: /srv/uploads}}}}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 53s, run: jobs/storage.nomad}
  - {at: 53s, operator: var put nomad/jobs/storefront password=swordfish, exit: 0}
  - {at: 58s, operator: volume create volumes/csi.hcl, exit: 0}
  - {at: 60s, run: jobs/storefront.nomad}
  - {after: step done, from: 60s, to: 66s, skip: 0..48, restart: it}
  - {after: step done, from: 60s, to: 66s, skip: 0..48, engine_restart: it}
  - {after: step done, from: 60s, to: 66s, skip: 0..48, engine_restart: it, live_restore: true}
  - {after: step done, from: 60s, to: 66s, skip: 0..48, reboot: it}
  - {after: step done, from: 60s, to: 66s, skip: 0..48, power_loss: it, for: 1s}
  - {at: 230s, operator: "operator api '/v1/allocations?filter=ClientStatus==running%20and%20JobID==storefront'", says: '"Healthy":true'}
until: 231s
settle: 12m
expect:
  - {job: storefront, running: 1}
  - {at_the_end: tasks running = 2}   # The count includes the CSI plugin task.
require: [a container started, a restarted client looked for its tasks]
