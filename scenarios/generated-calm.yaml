# Generated jobs and operators while no machine fails: all is done at once, and nothing is logged that would alarm anybody.
name: generated-calm
about: >
  Retries and timeouts hide bugs: a lost wake-up or a call that gets no answer only makes a cluster slow, and fills its log.
  Without faults there is no excuse for either.
include: parts/generated.yaml
workload: {within: 12s, without: [power_loss, cut, leave, new_leader]}
expect:
  - {no_warning_except: [deployment failed, a command was refused], from: 10s}
require: [an allocation was placed, a job was changed, a job was stopped]
