# Valid jobs of less common forms break no rule: repeated service names, and canaries that are never promoted.
name: uncommon-jobs
about: >
  Published job files register one service on several ports, have spaces in group names, or leave canaries for an operator
  to promote. The end-of-run rules must accept all of these.
cluster: {servers: 1, clients: 2, consul: true}
timeline:
  - {at: 35s, operator: job run jobs/service-forms.nomad, exit: 0}
  - {at: 35s, operator: job run jobs/manual-canary.nomad, exit: 0}
  - {at: 80s, operator: job run -detach -var image=acme/dns:2 jobs/service-forms.nomad, exit: 0}
  - {at: 80s, operator: job run -detach -var image=acme/web:2 -var workers=3 jobs/manual-canary.nomad, exit: 0}
until: 2m
expect:
  - {at_the_end: job manual-canary running = 6 and job service-forms running = 2}
require: [a job was changed]
