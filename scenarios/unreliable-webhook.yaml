# Problems open and end while the webhook refuses, redirects, throttles and stalls, and leaders change. Every alert arrives.
name: unreliable-webhook
about: >
  ntfy refuses a request over 4,096 bytes. Twelve problems at once made one that was sent again for ever, and no later alert arrived.
swarm:
  draw:
    cluster.tls: [false, true]
cluster:
  servers: 3
  clients: 1
  config:
    telemetry: {problem_interval: 15s, problem_webhook_url: "https://chat.test/alerts"}
sites:
  https://chat.test/alerts:
    max_bytes: 1500
    refuses: meta.disk  # the cause of each job "big"
    outages:
      - {from: 4m, for: 270s, status: 301}
      - {from: 12m, for: 2m, status: 429, retry_after: 100s}
      - {from: 15m, for: 1m, status: 400}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, id: first, count: 1}
  - {at: 10s, run: jobs/fleet.nomad, id: second, count: 1}
  - {at: 10s, run: jobs/fleet.nomad, id: third, count: 1}
  - {at: 25s, run: jobs/fleet.nomad, id: first, count: 100}
  - {at: 25s, run: jobs/fleet.nomad, id: second, count: 100}
  - {at: 25s, run: jobs/fleet.nomad, id: third, count: 100}
  - {at: 25s, run: jobs/big.nomad}
  - {at: 200s, stop: first, purge: true}
  - {at: 230s, run: jobs/big.nomad, id: moved}
  - {at: 9m, trouble: identity, hangs: 100%, for: 1m}
  - {at: 11m, stop: big, purge: true}
  - {at: 12m, stop: second, purge: true}
  - {at: 14m, stop: third, purge: true}
  - {at: 870s, run: jobs/big.nomad, id: late}
  - {at: 17m, stop: moved, purge: true}
nemeses:
  - {rate: 15/h, crash: leader, for: 1s..60s, from: 30s}
  - {rate: 20/h, trouble: identity, takes: 0s..12s, loses_answer: 0%..50%, hangs: 0%..100%, for: 20s..60s}
until: 19m
settle: 12m
expect:
  - {job: big, unplaced: true}
  - {job: moved, unplaced: true}
  - {job: late, unplaced: true}
require:
  - the webhook accepted a problem
  - the webhook refused a request's body
  - the webhook redirected a request
  - an HTTP call timed out
