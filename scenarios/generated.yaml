# A generated workload runs on healthy servers. Every rule in the manual must hold, and progress must not stall.
name: generated
about: >
  Handwritten scenarios find only the bugs that their author anticipated. Here each seed generates jobs, task behaviour,
  operator actions and client failures (nomad#8671, #17651, #10440, #17397).
include: parts/generated.yaml
workload: {with: [task_life]}
require: [an allocation was placed, a job was changed, a job was stopped]
