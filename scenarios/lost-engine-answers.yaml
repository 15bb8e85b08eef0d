# The container engine carries out requests but its responses are lost. Each container must still start and stop once.
name: lost-engine-answers
about: A repeated request finds that the container already exists, runs, has stopped or is gone. None of that is a failure.
cluster: {servers: 1, clients: [{machine: {docker: true}}], shape: single}
images: {"*": {present: true}}
files:
  boxes.nomad: |
    job "boxes" {
      update { max_parallel = 0 }
      group "box" {
        count = 10
        restart {
          attempts = 10
          delay    = "1s"
        }
        task "app" {
          driver = "docker"
          config { image = "app:1" }
          resources {
            cpu    = 10
            memory = 16
          }
        }
      }
    }
timeline:
  - {at: 25s, run: boxes.nomad}
  - {at: 25s, trouble: engine, loses_answer: 30%, for: 3s}
  - {at: 55s, stop: boxes}
  - {at: 55s, trouble: engine, loses_answer: 30%, for: 3s}
until: 60s
expect:
  - {eventually: job boxes running = 10, from: 25s, within: 29s}
  - {count_of: allocation placed, is: 10}
  - {never: allocation failed}
  - {at_the_end: tasks running = 0}
require: [a container started, a job was stopped]
