# Generated API users send requests to any agent while servers, clients, disks, clocks and the network fail.
name: generated-api
about: >
  Every response is compared with a reference model. The faults stop early, so that blocking queries and event streams
  are also judged against their deadlines.
include: [parts/api.yaml, parts/api-faults.yaml]
cluster: {servers: 3, clients: 1}
api: {users: 3..6, steps: 500, pause: 5s}
require:
  - an API write had an unknown outcome
  - a check-and-set succeeded
  - a check-and-set met a conflict
  - an expired token was refused
  - a further page was read
  - a blocking query was woken
  - an event stream delivered events
