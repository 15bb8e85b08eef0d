# The only server is off across several launch times, and later its clock jumps forward and back.
name: missed-launches
about: >
  Of the launches that were missed, only the last is made up for. A launch time that a wrong clock has recorded does not stop
  the job until that time comes.
cluster: {servers: 1, clients: 1}
files:
  tick.nomad: |
    job "tick" {
      type = "batch"
      periodic { crons = ["*/10 * * * * * *"] }
      task "tick" {
        driver = "raw_exec"
        config { command = "/bin/tick" }
      }
    }
tasks: {tick: {runs: 100ms}}
timeline:
  - {at: 22s, run: tick.nomad}
  - {at: 32s, crash: server-1, for: 29s..33s}
  - &launches
    at: 68s
    operator: operator api /v1/jobs?prefix=tick/
    says: [periodic-1767225630, periodic-1767225660]
    omits: [periodic-1767225620, periodic-1767225640, periodic-1767225650]
  - {at: 72s, clock: server-1, offset: 10h}
  - {at: 84s, clock: server-1, offset: 0s}
  - {at: 85s, restart: server-1}
  - {<<: *launches, at: 104s, says: [periodic-1767261680, periodic-1767225700]}
  - {at: 105s, stop: tick}
until: 106s
require: [a leader died, an allocation completed]
