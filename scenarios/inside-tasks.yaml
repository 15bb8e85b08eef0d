# An operator uses exec, logs, files, statistics and signals on tasks of each driver, before and after a restart.
name: inside-tasks
about: The commands go through a server to the client, and from there to a process or through the container engine.
cluster: {servers: 3, clients: 1}
tasks:
  drivers: {prints: ready, prints_every: 1s, memory_mb: 42, cpu_percent: 25}
  drivers/java: {handles: []}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 56s, operator: var put nomad/jobs/drivers colour=red, exit: 0}
  - {at: 58s, run: jobs/each-driver.nomad}
  - {at: 70s, operator: alloc exec -task docker -job drivers echo from a container, says: from a container}
  - {at: 70s, operator: alloc exec -task exec -job drivers sh -c 'echo from a process; exit 3', exit: 3, says: from a process}
  - {at: 70s, operator: alloc exec -task docker -job drivers cat, exit: 0}
  - {at: 70s, operator: alloc exec -task raw_exec -job drivers cat, exit: 0}
  - {at: 70s, operator: job action -job drivers -group all -task docker greet, says: an action}
  - {at: 71s, operator: alloc logs -job drivers docker, says: ready}
  - {at: 71s, operator: alloc logs -tail -n 1 -job drivers exec, says: ready}
  - {at: 72s, operator: alloc fs -job drivers docker/local/colour, says: red}
  - {at: 72s, operator: node status -stats, exit: 0}
  - {at: 73s, operator: operator metrics, on: client-1, says: nomad.client.allocations.running}
  - {at: 75s, restart: client-1}
  - {at: 80s, operator: var put -force nomad/jobs/drivers colour=blue, exit: 0}
  - {at: 95s, operator: alloc fs -job drivers raw_exec/local/colour, says: blue}
  - {at: 95s, operator: alloc exec -task docker -job drivers sleep 2, exit: 0}
  - {at: 100s, operator: job restart -yes -task qemu drivers, exit: 0}
  - {at: 110s, stop: drivers}
until: 120s
expect:
  - {always: tasks running = 5, from: 70s, to: 99s}
  - {never: allocation failed}
require: [a command ran inside a task, a task survived a signal, a process started in a root of its own]
