# Nomad checks fail, flap and recover. Answers and templates must follow, and a drain must spare the instances that serve.
name: serving-in-nomad
about: >
  A load balancer that reads the catalog must not be given an instance that answers 503, or one that is about to be
  signalled.
include: parts/serving.yaml
timeline:
  - {at: 15s, run: jobs/serving.nomad}
  # Without only_serving, a failing check changes no registration, and must still wake the templates.
  - {at: 72s, chance: 40%, operator: job run -var only_serving=false jobs/serving.nomad, exit: 0}
  - {every: 1s..3s, from: 40s, look_up: web}
  - {every: 1s..3s, from: 40s, look_up: web-all, on: 1 random client}
require:
  - an answer left out an instance whose checks failed
  - an answer listed an instance that had to be listed
  - a template left out an instance whose checks failed
  - an instance was unlisted before its stop signal
