# Templates of generated jobs signal or restart their tasks when an operator changes a variable.
name: generated-templates
about: >
  A template changes while its task starts, stops, restarts or awaits its health verdict. Each change must have its effect
  once, and no task may get a signal without a cause.
include: parts/generated.yaml
workload: {steps: 12..24, with: [templates, task_life]}
nemeses:
  - {rate: 1/m, crash: 1 random client, for: 100ms..5s, from: 25s}
require: [a template's change was acted on, a task survived a signal]
