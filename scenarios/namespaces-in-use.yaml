# A namespace cannot be deleted while it has a waiting, running or periodic job, a task that is stopping, or a variable.
name: namespaces-in-use
about: Each namespace has one kind of use, and can be deleted once that has ended.
cluster: {servers: 1, clients: 1, shape: single}
namespaces: [waiting, running, periodic, stored]
variables:
  app@stored: {colour: red}
tasks:
  slow: {stops_in: 3s}
  "yearly*": {runs: 500ms}
timeline:
  - {at: 25s, run: jobs/adjustable.nomad, namespace: waiting, vars: {id: huge, memory: 9000000}}
  - {at: 25s, run: jobs/adjustable.nomad, namespace: running, vars: {id: slow}}
  - {at: 23s, run: jobs/adjustable.nomad, namespace: periodic, vars: {id: yearly, type: batch, periodic: '[{crons=["0 0 1 7 *"]}]'}}
  - {at: 25s, operator: job periodic force -detach -namespace periodic yearly}
  - {at: 28s, operator: namespace delete waiting, exit: 1, says: non-terminal jobs, omits: allocations}
  - {at: 28s, operator: namespace delete running, exit: 1, says: [non-terminal jobs, non-terminal allocations]}
  - {at: 28s, operator: namespace delete periodic, exit: 1, says: non-terminal jobs, omits: allocations}
  - {at: 28s, operator: namespace delete stored, exit: 1, says: variables, omits: non-terminal}
  - {at: 28s, operator: namespace delete default, exit: 1, says: can not delete default namespace}
  - {at: 28s, operator: namespace delete absent, exit: 1, says: not found}
  - {at: 29s, operator: job stop -detach -namespace waiting huge}
  - {at: 29s, operator: job stop -detach -namespace running slow}
  - {at: 29s, operator: job stop -detach -namespace periodic yearly}
  - {at: 29s, operator: var purge -namespace stored app}
  - {at: 30s..31s, operator: namespace delete running, exit: 1, says: non-terminal allocations}
  - {at: 34s, operator: namespace delete waiting, exit: 0}
  - {at: 34s, operator: namespace delete running, exit: 0}
  - {at: 34s, operator: namespace delete periodic, exit: 0}
  - {at: 34s, operator: namespace delete stored, exit: 0}
  - {at: 35s, operator: namespace list, says: default, omits: [waiting, running, periodic, stored]}
until: 36s
expect:
  - {job: huge, unplaced: true}
require: [a job was stopped]
