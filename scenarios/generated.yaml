# Generated jobs and operators on servers that are well: each promise of the job reference holds, and progress never stops.
name: generated
about: >
  Handwritten scenarios find what their author foresaw. Here each seed draws jobs, how their versions behave, what operators
  do and which clients go and come back (nomad#8671, #17651, #10440, #17397).
include: parts/generated.yaml
require: [an allocation was placed, a job was changed, a job was stopped]
