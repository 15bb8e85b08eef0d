"""The jobs of the adoption tests. Each task appends its allocation's name to a shared journal when it starts."""

from __future__ import annotations

import json

from moving.machines import IMAGE

NOTE = "echo $NOMAD_ALLOC_NAME/$NOMAD_TASK_NAME >>$JOURNAL/starts"
FOR_EVER = "trap exit TERM INT; while :; do busybox sleep 1 & wait; done"
AWAIT_GO = "until [ -e $JOURNAL/go-$NOMAD_META_key ]; do busybox sleep 0.2; done"
# Writes each number to its file and to its log.
COUNT = ("trap exit TERM; i=0; while :; do i=$((i+1)); echo $i >>/data/rows; echo $i; [ $i = 1 ] && echo ready >&2; "
         "busybox sleep 0.1; done")


def task(name: str, driver: str, script: str, journal: str, more: str = "", config: str = "", note: str = NOTE) -> str:
    if driver == "docker":
        config = f'image = "{IMAGE}"\nvolumes = ["{journal}:/journal", "{journal}/db:/data"]\n{config}'
    place = {"docker": "/journal", "exec": "/alloc/data"}.get(driver, journal)
    return f"""
    task "{name}" {{
      driver = "{driver}"
      config {{
        command = "/bin/busybox"
        args    = ["sh", "-c", {json.dumps(f"{note}; {script}")}]
        {config}
      }}
      env {{ JOURNAL = "{place}" }}
      resources {{
        cpu    = 20
        memory = 32
      }}
      logs {{ max_files = 2 }}
      kill_timeout = "2s"
      {more}
    }}"""


def job(name: str, group: str, top: str = "") -> str:
    return f"""job "{name}" {{
  {top}
  group "main" {{
    restart {{ delay = "200ms" }}
    {group}
  }}
}}
"""


def service(name: str, more: str = "") -> str:
    return f'service {{\n name = "{name}"\n provider = "nomad"\n port = "http"\n {more}\n}}\n'


QUICK = 'update {\n max_parallel = 3\n min_healthy_time = "100ms"\n}\n'
BRIDGE = 'network {\n mode = "bridge"\n port "http" { to = 8080 }\n}\n'
PAGE = """
      identity {
        env  = true
        file = true
      }
      template {
        destination = "local/index.html"
        splay       = "0s"
        wait {
          min = "100ms"
          max = "100ms"
        }
        data = <<END
{{ with nomadVar "nomad/jobs/web" }}{{ .greeting }}{{ end }} from {{ env "node.unique.name" }}
{{ range nomadService "db" }}{{ .Address }}:{{ .Port }}{{ end }}
{{ range nomadService "web" }}{{ .Address }}:{{ .Port }} {{ end }}{{ env "NOMAD_TOKEN" | md5sum }}
END
      }
"""


def services(journal: str, webs: int) -> dict[str, str]:
    """In the order in which they must be run."""
    check = 'check {\n type = "http"\n path = "/"\n interval = "2s"\n timeout = "2s"\n}'
    prestart = 'lifecycle { hook = "prestart" }'
    serve = "busybox httpd -p 8080 -h "
    return {
        "db": job("db", QUICK + 'network {\n port "http" { to = 8080 }\n}\n' + task(
            "db", "docker", f"{serve}/data; {COUNT}", journal, service("db"), 'ports = ["http"]')),
        "web": job("web", f"count = {webs}\n" + QUICK + BRIDGE + service("web", check)
                   + task("web", "docker", f"touch /local/started; {serve}/local; {FOR_EVER}", journal, PAGE)
                   + task("setup", "docker", "true", journal, prestart),
                   'spread {\n attribute = "${node.unique.id}"\n weight = 100\n}'),
        "cache": job("cache", QUICK + BRIDGE + "ephemeral_disk {\n sticky = true\n size = 50\n}\n"
                     + task("cache", "exec", f"echo kept >>/local/runs; {serve}/local; {FOR_EVER}", journal)
                     + task("fill", "raw_exec", "echo filled >>$NOMAD_ALLOC_DIR/data/entries", journal, prestart)),
    }


def batches(journal: str) -> dict[str, str]:
    dispatched = 'type = "batch"\nparameterized { meta_required = ["key"] }'
    note = "echo $NOMAD_META_key >>$JOURNAL/starts"
    return {
        "report": job("report", task("report", "raw_exec", "true", journal, note="echo $NOMAD_JOB_ID >>$JOURNAL/launches"),
                      'type = "batch"\nperiodic { crons = ["*/10 * * * * * *"] }'),
        "convert": job("convert", task("convert", "docker", AWAIT_GO, journal, note=note), dispatched),
        "mail": job("mail", "reschedule {\n attempts = 0\n unlimited = false\n}\n" + task(
            "mail", "raw_exec", f"{AWAIT_GO}; exit $(cat $JOURNAL/go-$NOMAD_META_key)", journal,
            'restart {\n attempts = 0\n mode = "fail"\n}', note=note), dispatched),
    }
