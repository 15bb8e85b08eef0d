# Describes the programs, images and downloads of these job files for the simulator, which runs no real programs.
# job_files_test.py adds the timeline.
cluster:
  servers: 1
  clients:
    - count: 1
      meta: {rack: r7}
      machine: {cpu_mhz: 40000, memory_mb: 65536}
      config:
        client: {host_volume: {data: {path: /srv/data}, shared: {path: /srv/shared}}}
        plugin: {docker: {config: {volumes: {enabled: true}}}}
images:
  "*": {present: true}
  "*/team/tool:2": {pulls_in: 300ms}
  "*/no/such:1": {missing: true}
artifacts:
  "*/climbs.tar.gz": {error: an entry lies outside the archive}
  "*/hello.txt": {error: Checksums did not match}
  "*/app.conf.tpl": {files: {app.conf.tpl: 'name = [[ env "NOMAD_JOB_NAME" ]]'}}
tasks:
  artifact-*: {runs: 50ms}
  crash-loop: {runs: 50ms, exit_code: 3}
  docker-options: {runs: 50ms}
  docker-out-of-memory: {runs: 50ms, memory_mb: 200}
  dynamic-workers: {runs: 50ms}
  env-template: {runs: 50ms}
  exec-*: {runs: 50ms}
  heredoc-script: {runs: 50ms}
  interpolation: {runs: 50ms}
  java-jar: {runs: 500ms}
  leader/main: {runs: 1s}
  migrate-then-serve/migrate: {runs: 50ms}
  pipeline: {runs: 50ms}
  private-registry: {runs: 50ms}
  python-worker: {runs: 50ms}
  read-only-volume: {runs: 50ms}
  runs-as-user: {runs: 50ms}
  sidecar-first/app: {runs: 200ms}
  sysbatch-cleanup: {runs: 50ms}
  template-*: {runs: 50ms}
converges: false   # some jobs are meant to fail
