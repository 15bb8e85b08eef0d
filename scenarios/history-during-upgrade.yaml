# Variables are written while one server runs a release whose history has only jobs and nodes. They are recorded once all
# servers are upgraded and an operator asks for it.
name: history-during-upgrade
about: >
  The author of a variable's change needs a newer level. Until an operator starts the full history, it must neither
  make a write fail nor prevent a downgrade.
cluster: {servers: 3, level: 5}
timeline:
  - {at: 5s, upgrade: 2 random servers, level: 0, each: 3s}
  - {at: 20s, operator: operator history -start, exit: 0}
  - {at: 25s, operator: "var put app/mixed word=one", exit: 0}
  - {at: 30s, upgrade: servers, level: 0, each: 4s}
  - {at: 55s, operator: "var put app/upgraded word=one", exit: 0}
  - {at: 60s, upgrade: servers, level: 5, each: 4s}
  - {at: 85s, upgrade: servers, level: 0, each: 4s}
  - {at: 110s, operator: operator history -type=variable, exit: 0, says: No changes}
  - {at: 115s, operator: operator history -start, exit: 0}
  - {at: 120s, operator: "var put app/started word=one", exit: 0}
  - {at: 125s, operator: operator history -type=variable, exit: 0, says: variable default/app/started}
until: 130s
