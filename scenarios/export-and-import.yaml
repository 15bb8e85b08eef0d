# The state is exported in HashiCorp Nomad's format and imported again, while generated jobs run and leaders crash.
name: export-and-import
about: >
  An import is atomic, even across leader changes. Nodes return with their old IDs, services are placed again, and
  periodic jobs launch nothing until they are released (HELD), even under a new leader.
include: parts/generated.yaml
cluster: {servers: 3}
tasks:
  hourly*: {runs: 200ms..1s}
workload: {from: 15s, steps: 6..12, pause: 1s..8s, without: [power_loss, cut, leave, drain, exclude, new_leader]}
timeline:
  - {at: 10s, run: jobs/hourly.nomad}
  - {at: 50s, operator: operator snapshot save -format=nomad nomad.snap, exit: 0, says: "it is periodic"}
  - {at: 55s, operator: operator snapshot restore -leave-behind -replace nomad.snap}
  - {at: 55s..55080ms, chance: 70%, crash: leader, for: 1s..4s}
  - {at: 75s, operator: operator snapshot restore -leave-behind -replace nomad.snap, exit: 0, says: "Held until"}
  - {at: 85s, power_loss: leader, for: 1s..4s}
  - {at: 105s, operator: job periodic force hourly, exit: 1, says: "is held"}
  - {at: 106s, operator: job status -short hourly, exit: 0, says: "running (held)"}
  - {at: 115s, operator: job release -all -namespace=*, exit: 0, says: 'Job "hourly" is released'}
  - {at: 135s, operator: job status hourly, exit: 0, says: "hourly/periodic-"}
until: 140s
require: [a saved state was restored, a held job was released]
