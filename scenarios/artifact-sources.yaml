# Artifacts name every kind of source. Invalid ones fail with their reason, and slow ones at the timeout of their kind.
name: artifact-sources
about: The rules are go-getter's. No event shows a password or a key, and a short outage of the server costs no restart attempt.
cluster:
  servers: 1
  clients: 1
  config: {client: {artifact: {http_read_timeout: 20s, git_timeout: 3s, hg_timeout: 6s, s3_timeout: 9s, gcs_timeout: 12s}}}
files:
  fetch.nomad: |
    variable "sources" { type = map(list(string)) }
    job "fetch" {
      type = "batch"
      reschedule { attempts = 0 }
      dynamic "group" {
        for_each = var.sources
        labels   = [group.key]
        content {
          restart { attempts = 0 }
          task "task" {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            dynamic "artifact" {
              for_each = group.value
              content { source = artifact.value }
            }
          }
        }
      }
    }
  valid.vars: |
    sources = {
      all = [
        "https://files.test/site.tar.gz//public", "https://files.test/app?archive=zip//bin", "https://files.test/a?checksum=md5:0cc175b9c0f1b6a831c399e269772661",
        "github.com/shop/site/docs", "git@git.test:shop/site.git", "git::ssh://git@git.test:22/site?ref=v1&depth=1", "hg::https://hg.test/site?rev=1",
        "shop.s3.eu-west-1.amazonaws.com/key", "s3://shop/folder/", "s3::http://store.test:9000/shop/key", "gs://shop/key#12",
        "www.googleapis.com/storage/v1/shop/key",
      ]
    }
  invalid.vars: |
    sources = {
      host      = ["/etc/passwd"]
      program   = ["git::ext::program"]
      folder    = ["https://files.test/site/"]
      plain     = ["https://files.test/app//bin"]
      traversal = ["https://files.test/site.zip//../up"]
      name      = ["https://files.test/app?filename=../up"]
      option    = ["git::https://git.test/site?ref=--upload-pack&sshkey=hunter22"]
      checksum  = ["github.com/shop/site?checksum=md5:0cc175b9c0f1b6a831c399e269772661"]
      key       = ["s3://shop/key?aws_access_key_secret=hunter22"]
    }
  slow.vars: |
    sources = {
      git  = ["gitlab.com/shop/site"]
      hg   = ["hg::https://hg.test/site"]
      s3   = ["s3.amazonaws.com/shop/key"]
      gcs  = ["storage.googleapis.com/shop/key"]
      http = ["https://shop.s3.amazonaws.com/key"]
    }
tasks:
  slow: {fetches_in: 15s, runs: 1s}
  valid: {runs: 1s}
  retried: {runs: 1s}
timeline:
  - {at: 22s, run: fetch.nomad, id: valid, var_files: valid.vars}
  - {at: 22s, run: fetch.nomad, id: invalid, var_files: invalid.vars}
  - {at: 22s, run: fetch.nomad, id: slow, var_files: slow.vars}
  - at: 26s
    operator: "job allocs -t '{{range .}}{{.TaskGroup}}:{{range .TaskStates.task.Events}}{{.DownloadError}}{{end}}{{println}}{{end}}' invalid"
    matches:
      - "host:.*scheme 'file'"
      - "program:.*invalid source string"
      - "folder:.*a directory cannot be downloaded"
      - "plain:.*is neither"
      - "traversal:.*path traversal"
      - "name:.*path traversal"
      - "option:.*invalid ref"
      - "checksum:.*checksum cannot be specified"
      - "key:.*must be set together"
    omits: hunter22
  - at: 27500ms
    operator: &slow "job allocs -t '{{range .}}{{.TaskGroup}} {{.ClientStatus}}, {{end}}' slow"
    says: [git failed, hg pending]
  - {at: 30500ms, operator: *slow, says: [hg failed, s3 pending]}
  - {at: 33500ms, operator: *slow, says: [s3 failed, gcs pending]}
  - {at: 36500ms, operator: *slow, says: [gcs failed, http pending]}
  - {at: 42s, operator: *slow, says: http complete}
  - {at: 43s, trouble: artifacts, fails: 100%, for: 2500ms}
  - {at: 43s, run: fetch.nomad, id: retried, var_files: valid.vars}
until: 55s
converges: false
expect:
  - {job: valid, complete: 1}
  - {job: retried, complete: 1}
  - {count_of: allocation failed, is: 13}
require: [an artifact was fetched, an artifact could not be fetched]
