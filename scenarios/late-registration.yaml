# A registration that the client gave up during a cut arrives after a newer one, and must not replace it.
name: late-registration
about: >
  Linux goes on sending what was written to a closed connection, with pauses that double.
cluster: {servers: 3, clients: 3}
timeline:
  - {at: 15s, run: jobs/hello.nomad, count: 3}
  - {at: 30s, partition: "client-1 | rest", for: 12s..20s}
  - {at: 31s, operator: node meta apply rack=old, "on": client-1}
  - {at: 35s, operator: node meta apply rack=new, "on": client-1}
  - {at: 100s, operator: node status -verbose -self, "on": client-1, says: "= new"}
until: 105s
require: [a leader was elected]
