# An operator works with running tasks of each driver: commands, logs, files, statistics, signals; also after a restart.
name: inside-tasks
about: The commands go through a server to the client, and from there to a process or through the container engine.
cluster: {servers: 3, clients: 1}
tasks:
  drivers: {prints: ready, prints_every: 1s, memory_mb: 42, cpu_percent: 25}
  drivers/java: {handles: []}
timeline:
  - {at: 36s, operator: var put nomad/jobs/drivers colour=red, exit: 0}
  - {at: 38s, run: jobs/each-driver.nomad}
  - {at: 50s, operator: alloc exec -task docker -job drivers echo from a container, says: from a container}
  - {at: 50s, operator: alloc exec -task exec -job drivers sh -c 'echo from a process; exit 3', exit: 3, says: from a process}
  - {at: 50s, operator: alloc exec -task docker -job drivers cat, exit: 0}
  - {at: 50s, operator: alloc exec -task raw_exec -job drivers cat, exit: 0}
  - {at: 50s, operator: job action -job drivers -group all -task docker greet, says: an action}
  - {at: 51s, operator: alloc logs -job drivers docker, says: ready}
  - {at: 51s, operator: alloc logs -tail -n 1 -job drivers exec, says: ready}
  - {at: 52s, operator: alloc fs -job drivers docker/local/colour, says: red}
  - {at: 52s, operator: node status -stats, exit: 0}
  - {at: 53s, operator: operator metrics, on: client-1, says: nomad.client.allocations.running}
  - {at: 55s, restart: client-1}
  - {at: 60s, operator: var put -force nomad/jobs/drivers colour=blue, exit: 0}
  - {at: 75s, operator: alloc fs -job drivers raw_exec/local/colour, says: blue}
  - {at: 75s, operator: alloc exec -task docker -job drivers sleep 2, exit: 0}
  - {at: 80s, operator: job restart -yes -task qemu drivers, exit: 0}
  - {at: 90s, stop: drivers}
until: 100s
expect:
  - {always: tasks running = 5, from: 50s, to: 79s}
  - {never: allocation failed}
require: [a command ran inside a task, a task survived a signal, a process started in a root of its own]
