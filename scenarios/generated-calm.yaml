# A generated workload runs without machine failures. Progress must be prompt, and no unexpected warning may be logged.
name: generated-calm
about: >
  Retries and timeouts hide bugs: a lost wake-up or an unanswered call only slows the cluster and fills its log. Without
  faults, either symptom indicates a bug.
include: parts/generated.yaml
workload: {within: 12s, without: [power_loss, cut, leave, new_leader]}
expect:
  - {no_warning_except: [deployment failed, a command was refused, allocation does not start with its own data], from: 10s}
require: [an allocation was placed, a job was changed, a job was stopped]
