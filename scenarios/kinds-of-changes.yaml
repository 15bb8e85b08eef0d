# Each group of a job changes in one setting, which must either replace its allocation or leave its task running.
name: kinds-of-changes
about: The expected effects are those of the table of in-place and destructive updates in docs/jobs/updates.md.
cluster:
  servers: 1
  clients: 1
  shape: single
  machine: {cpu_mhz: 8000, cores: 8, memory_mb: 8192, devices: {nvidia/gpu/T4: {count: 2}}}
  config:
    client: {host_volume: {data: {path: /srv/data}}}
timeline:
  - {at: 12s, run: jobs/changes.nomad}
  - at: 18s..20s
    operator: >-
      job plan -var changed=true -t '{{$all := .Annotations.DesiredTGUpdates}}
      replaced:{{range $name, $group := $all}}{{if $group.DestructiveUpdate}} {{$name}}{{end}}{{end}};
      in place:{{range $name, $group := $all}}{{if $group.InPlaceUpdate}} {{$name}}{{end}}{{end}};' jobs/changes.nomad
    exit: 1
    says: >-
      replaced: artifact config cores cpu device disk-migrate disk-size disk-sticky driver env group-meta identity logs-disabled
      memory memory-max more-tasks mount named-identity port render-templates secrets-size task-meta task-name template
      template-mode user volume;
      in place: affinity constraint disconnect hidden-meta kill-timeout log-files migrate reschedule restart service spread
      template-pace update;
  - at: 21s
    operator: job plan -var job_meta=b jobs/changes.nomad
    exit: 1
    says: ['Meta[of_job]: "a" => "b"', 1 create/destroy update]
    omits: in-place
until: 22s
expect:
  - {job: changes, running: 40}
require: [an allocation was placed]
