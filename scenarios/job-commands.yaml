# An operator scales, tags, reverts, stops and purges jobs, sends some requests at once, and reads the results after a restart.
name: job-commands
about: Two writes that are acknowledged must both take effect, in either order. A new job inherits nothing from a purged one.
cluster: {servers: 1, clients: 1, shape: single}
timeline:
  - at: 12s
    operator: >-
      job run -detach -var id=web -var count=2 -var 'groups=["a","b"]' -var 'scaling=[[1,5]]' jobs/adjustable.nomad
  - at: 12.2s
    operator: >-
      job run -detach -var id=work -var type=batch -var 'groups=["a","b"]' jobs/adjustable.nomad
  - {at: 15.2s, operator: job scale -detach web a 6, exit: 1, says: greater than scaling policy maximum}
  - {at: 15.4s, operator: job scale -detach web a 0, exit: 1, says: less than scaling policy minimum}
  - {at: 15.6s, operator: job scale -detach -check-index 1 web a 3, exit: 1, says: conflicting job modify index}
  - {at: 15.8s, operator: job tag apply -name golden -description first web}
  - {at: 16s, operator: job scale -detach web a 5}
  - at: 16.2s
    operator: >-
      scaling policy list -job web -t '{{range .}}{{if eq .Target.Group "b"}}{{.ID}}{{end}}{{end}}'
    keep: policy
  - {at: 16.4s, operator: 'operator api /v1/scaling/policy/${policy}', says: ['"Group":"b"', '"Min":1', '"Max":5', '"Enabled":true']}
  # Requests that race.
  - {at: 16.6s, operator: operator api /v1/job/work/scale, input: '{"Target": {"Group": "a"}, "Count": 2}'}
  - {at: 16.6s, operator: operator api /v1/job/work/scale, input: '{"Target": {"Group": "b"}, "Count": 3}'}
  - {at: 16.8s, operator: "job inspect -t '{{range .TaskGroups}}{{.Name}}={{.Count}} {{end}}' work", says: a=2 b=3}
  - {at: 17s, operator: operator api /v1/job/work/scale, input: '{"Target": {"Group": "a"}, "Count": 4}'}
  - at: 17s
    operator: >-
      job run -detach -preserve-counts -var id=work -var type=batch -var 'groups=["a","b","c"]' jobs/adjustable.nomad
  - {at: 17.2s, operator: "job inspect -t '{{range .TaskGroups}}{{.Name}}={{.Count}} {{end}}' work", says: a=4 b=3 c=1}
  - {at: 17.4s, operator: 'operator api -X DELETE /v1/job/work?eval_priority=71'}
  - {at: 17.4s, operator: operator api /v1/job/work/scale, input: '{"Target": {"Group": "b"}, "Message": "only a note"}'}
  - {at: 17.4s, operator: operator api /v1/job/work/scale, input: '{"Target": {"Group": "c"}, "Count": 2}'}
  - {at: 17.6s, operator: "job inspect -t '{{.Stop}} {{range .TaskGroups}}{{.Name}}={{.Count}} {{end}}' work", says: true a=4 b=3 c=2}
  - at: 17.8s
    operator: "eval list -job work -t '{{range .}}{{.TriggeredBy}}={{.Priority}} {{end}}'"
    says: [job-deregister=71, job-scaling=50]
  - {at: 18s, operator: job run -detach -var id=work jobs/adjustable.nomad, exit: 1, says: cannot update job from type}
  - at: 18.2s
    operator: job run -detach -check-index 0 -var id=work -var type=batch jobs/adjustable.nomad
    exit: 1
    says: job already exists
  - at: 18.4s
    operator: operator api /v1/job/web/scale
    says: ['"a":{"Desired":5,"Placed":5,"Running":5', '"Count":5,"PreviousCount":2', '"b":{"Desired":2,"Placed":2']
  # Six versions are kept, and those with a tag.
  - at: 18.6s
    operator: >-
      job run -detach -preserve-resources -eval-priority 72 -var id=web -var memory=64 -var 'groups=["a"]' jobs/adjustable.nomad
  - at: 18.8s
    operator: "job inspect -t '{{range .TaskGroups}}{{.Count}} of {{range .Tasks}}{{.Resources.MemoryMB}}{{end}};{{end}}' web"
    says: 1 of 16;
  - {at: 19s, operator: "eval list -job web -t '{{range .}}{{.TriggeredBy}}={{.Priority}} {{end}}'", says: job-register=72}
  - {at: 19.2s, operator: "scaling policy list -job web -t '{{len .}} policies'", says: 0 policies}
  - {at: 19.4s, operator: job run -detach -var id=web -var release=3 jobs/adjustable.nomad}
  - {at: 20.4s, operator: job redeploy -detach web}
  - at: 21.4s
    operator: >-
      job allocs -t '{{range .}}{{if eq .DesiredStatus "run"}}[{{.JobVersion}}]{{end}}{{end}}' web
    matches: '^\[4\]\s*$'
  - {at: 21.6s, operator: job run -detach -var id=web -var release=3 jobs/adjustable.nomad}
  - {at: 21.8s, operator: "job inspect -t 'version {{.Version}}' web", says: version 4}
  - {at: 22s, operator: job stop -detach web}
  - {at: 22.2s, operator: job redeploy -detach web, exit: 1, says: is stopped}
  - {at: 22.4s, operator: job start -detach web}
  - {at: 23.4s, operator: job run -detach -var id=web -var release=7 jobs/adjustable.nomad}
  - {at: 24.4s, operator: job run -detach -var id=web -var release=8 jobs/adjustable.nomad}
  - {at: 24.6s..25.6s, restart: server-1}
  - {at: 30.6s, operator: "job history -t '{{range .}}{{.Version}},{{end}}' web", says: '8,7,6,5,4,3,0,'}
  - {at: 30.8s, operator: job history -p -diff-tag golden -version 7 web, says: '"1" => "7"'}
  - {at: 31s, operator: job history -p -diff-version 3 -version 8 web, says: '"3" => "8"'}
  - {at: 31.2s, operator: 'operator api /v1/job/web/submission?version=6', says: '"release":"3"'}
  - {at: 31.4s, operator: job tag apply -name golden web, exit: 1, says: already exists}
  - {at: 31.6s, operator: job revert -detach web 1, exit: 1}
  - {at: 31.8s, operator: job revert -detach web golden}
  - at: 32s
    operator: "job history -t '{{range .}}{{with .VersionTag}}{{.Name}} {{.Description}} {{end}}{{.Version}},{{end}}' web"
    says: '9,8,7,6,5,4,golden first 0,'
  - {at: 32.2s, operator: 'operator api /v1/job/web/submission?version=9', says: '"count":"2"'}
  - {at: 32.4s, operator: job tag unset -name golden web}
  - {at: 32.6s, operator: "job history -t '{{range .}}{{.Version}},{{end}};' web", says: '9,8,7,6,5,4,;'}
  # The scheduler's configuration can refuse every new version, but not a stop.
  - {at: 32.8s, operator: operator scheduler set-config -reject-job-registration=true}
  - {at: 33s, operator: job run -detach -var id=other jobs/adjustable.nomad, exit: 1, says: disabled by the scheduler configuration}
  - {at: 33.2s, operator: job scale -detach web a 1, exit: 1, says: disabled by the scheduler configuration}
  - {at: 33.4s, operator: job revert -detach web 8, exit: 1, says: disabled by the scheduler configuration}
  - {at: 33.6s, operator: job redeploy -detach web, exit: 1, says: disabled by the scheduler configuration}
  - {at: 33.8s, operator: job stop -detach web}
  - {at: 34s, operator: operator scheduler set-config -reject-job-registration=false}
  - {at: 34.2s, operator: "scaling policy list -job web -t '{{range .}}{{.Enabled}} {{end}}'", says: false false}
  - {at: 34.4s, operator: job stop -detach -purge web}
  - {at: 34.6s, operator: job run -detach -var id=web jobs/adjustable.nomad}
  - {at: 35.6s, operator: "job history -t '{{range .}}[{{.Version}}]{{end}}' web", matches: '^\[0\]\s*$'}
  - {at: 35.8s, operator: "job allocs -t '{{len .}} allocations' web", matches: '^1 allocations'}
  - {at: 36s, operator: "job allocs -all -t '{{range .}}{{.TaskGroup}},{{end}}' web", says: ['b,', 'app,']}
  - {at: 36.2s, operator: "job deployments -t '{{len .}} deployments' web", matches: '^1 deployments'}
  - {at: 36.4s, operator: operator api /v1/job/web/scale, says: '"Events":null', omits: PreviousCount}
  - {at: 36.6s, operator: 'operator api /v1/job/web/submission?version=0', says: '"id":"web"', omits: '"count":"2"'}
  - {at: 36.8s, operator: operator history -job web -limit 4, matches: '(?is)submitted.*purged.*stopped'}
  # The defaults of docs/jobs/failures.md, updates.md and drains.md.
  - at: 37s
    operator: operator api /v1/jobs/parse
    input: '{"Canonicalize": true, "JobHCL": "job \"a\" {\n task \"a\" { driver = \"exec\" }\n }"}'
    says:
      - '"RestartPolicy":{"Attempts":2,"Interval":1800000000000,"Delay":15000000000,"Mode":"fail"'
      - '"Delay":30000000000,"DelayFunction":"exponential","MaxDelay":3600000000000,"Unlimited":true'
      - '"MinHealthyTime":10000000000,"HealthyDeadline":300000000000,"ProgressDeadline":600000000000'
      - '"Migrate":{"MaxParallel":1,"HealthCheck":"checks","MinHealthyTime":10000000000,"HealthyDeadline":300000000000'
      - '"KillTimeout":5000000000'
  - at: 37s
    operator: operator api /v1/jobs/parse
    input: '{"Canonicalize": true, "JobHCL": "job \"a\" {\n type = \"batch\"\n task \"a\" { driver = \"exec\" }\n }"}'
    says:
      - '"RestartPolicy":{"Attempts":3,"Interval":86400000000000,"Delay":15000000000,"Mode":"fail"'
      - '"Attempts":1,"Interval":86400000000000,"Delay":5000000000,"DelayFunction":"constant"'
until: 37.8s
expect:
  - {job: web, running: 1}
require: [a job was changed, a job was stopped]
