# Job files use most expressions and functions, inherit settings from outer blocks, and meet or exceed each limit.
name: job-files
about: The expected values are those that the documentation of HCL and of Nomad's job specification gives.
cluster: {servers: 1}
files:
  green.json: '{"colour": "gr\u0065en", "size": 1.5e1}'
  blue.vars: |
    colour = "blue"
    size   = 2
  nested.nomad: |
    job "nested" {
      update {
        max_parallel = 3
        auto_revert  = true
      }
      reschedule { delay = "7s" }
      migrate { max_parallel = 4 }
      group "outer" {
        scaling {
          min = 3
          max = 5
        }
        task "a" {
          driver      = "exec"
          kill_signal = "sigquit"
          config { command = "/bin/app" }
        }
      }
      group "inner" {
        update {
          auto_revert = false
          canary      = 1
        }
        reschedule { max_delay = "9s" }
        migrate { min_healthy_time = "2s" }
        restart {
          attempts = 5
          mode     = "delay"
        }
        network {
          port "http" {}
        }
        task "b" {
          driver = "exec"
          config { command = "/bin/app" }
          restart { attempts = 1 }
          service {
            name      = "${BASE}-x"
            provider  = "nomad"
            port      = "http"
            check_restart {
              limit = 4
              grace = "3s"
            }
            check {
              type     = "tcp"
              interval = "5s"
              timeout  = "1s"
              check_restart { grace = "8s" }
            }
          }
        }
      }
    }
  job.json: >
    {"Job": {"ID": "json", "Update": {"MaxParallel": 2}, "TaskGroups": [{"Name": "a", "Count": 0, "Update": {"Canary": 1},
     "RestartPolicy": {"Attempts": 0}, "Tasks": [{"Name": "a", "Driver": "exec", "Config": {"command": "/bin/app"}}]}]}}
timeline:
  - at: 8s
    operator: job run -output -var size=3 -var-file blue.vars jobs/expressions.nomad
    says: ['47 cases, wrong: []', blue 3, '${NOMAD_ALLOC_DIR}/BLUE', '${attr.kernel.name}']
  - at: 8s
    operator: operator api /v1/jobs/parse
    input: >
      {"VariableFlags": {"n": "0"}, "Variables": "n = 5", "JobHCL":
       "variable \"n\" {\n type = number\n validation {\n condition = var.n > 0\n error_message = \"Too few.\"\n }\n }\n job \"a\" {}"}
    says: Too few.
  - at: 8s
    operator: operator api /v1/jobs/parse
    input: '{"JobHCL": "job \"a\" {\n priorty = 1\n }"}'
    says: ['input.hcl:2', 'Did you mean "priority"']
  - {at: 8s, operator: job run -output -var-file green.json jobs/expressions.nomad, says: green 15}
  - {at: 8s, operator: job validate -var by=0 jobs/invalid.nomad, says: Job validation successful}
  - at: 8s
    operator: job validate jobs/invalid.nomad
    exit: 1
    says: [25 errors occurred, 'priority must be between [1, 100]']
  - {at: 8s, operator: job run -detach -json job.json}
  - {at: 8s, operator: job run -detach nested.nomad}
  - at: 9s
    operator: >-
      job inspect -t '{{range .TaskGroups}}{{.Count}} {{.Update.MaxParallel}} {{.Update.Canary}} {{.RestartPolicy.Attempts}}
      {{.RestartPolicy.Mode}}{{end}}' json
    says: 0 2 1 0 fail
  - at: 9s
    operator: >-
      job inspect -t '{{range .TaskGroups}}{{.Name}} {{.Count}}: update {{.Update.MaxParallel}} {{.Update.AutoRevert}} {{.Update.Canary}},
      reschedule {{.ReschedulePolicy.Delay}} {{.ReschedulePolicy.MaxDelay}}, migrate {{.Migrate.MaxParallel}} {{.Migrate.MinHealthyTime}},
      {{range .Tasks}}restart {{.RestartPolicy.Attempts}} {{.RestartPolicy.Mode}}{{range .Services}}, {{.Name}}
      {{range .Checks}}{{.CheckRestart.Limit}} {{.CheckRestart.Grace}}{{end}}{{end}}{{end}};
      {{range .Constraints}}{{.LTarget}}={{.RTarget}} {{end}}{{end}}' nested
    says:
      - 'outer 3: update 3 true 0, reschedule 7s 1h0m0s, migrate 4 10s, restart 2 fail; ${attr.os.signals}=SIGQUIT'
      - 'inner 1: update 3 false 1, reschedule 7s 9s, migrate 4 2s, restart 1 delay, nested-inner-b-x 4 8s; ${attr.nomad.service_discovery}=true'
  # A job that is submitted again is the same job.
  - {at: 9.2s, operator: job inspect nested, keep: stored}
  - {at: 9.4s, operator: job run -detach -json -, input: '${stored}'}
  - {at: 9.6s, operator: job run -detach nested.nomad}
  - {at: 9.8s, operator: "job inspect -t 'version {{.Version}}' nested", says: version 0}
until: 10s
expect:
  - {job: nested, unplaced: true}
require: [an evaluation was blocked]
