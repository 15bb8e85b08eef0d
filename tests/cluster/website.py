"""A small site. Its tasks leave evidence outside the machines, so that no verdict depends on what the cluster reports.

`web` has three instances, `pool` one on each client, and `db` only one. Each client also runs HAProxy and a visitor.
"""

import collections
import contextlib
import os
import pathlib
import sys
import time

import support
import visitor
from secure_cluster import eventually
from users import NO_ANSWER, TIMEOUT

PORTS = {"pool": 8000, "db": 5432}  # a DNS name gives no port
BALANCED = {"web": 8080, "db": 8081}  # the ports of the balancer; templates have the same services
FIRST_CLIENT = '{\n attribute = "${node.unique.name}"\n value = "client-1"\n}'
# Without checks or retries of its own, the balancer shows what is listed.
HAPROXY = f"""global
  maxconn 200
  nbthread 1
  httpclient.ssl.verify none  # or each start reads all the system's certificates
  stats socket unix@secrets/socket expose-fd listeners
defaults
  mode http
  retries 0
  timeout connect {visitor.TIMEOUT}s
  timeout client {visitor.TIMEOUT}s
  timeout server {visitor.TIMEOUT}s
"""
# HAProxy loses a signal that comes while it reloads, and dies of one that comes while it starts. So a shell takes the signal and
# starts one HAProxy after the other. Each gets the sockets of the last. `secrets` is in memory, and so works without the disk.
RELOAD = "SIGWINCH"
BALANCER = f"""trap 'is_current=' {RELOAD[3:]}; trap 'kill $pid; exit' INT TERM
while :; do
  if [ $is_current ]; then sleep 1 & wait; continue; fi
  is_current=yes
  /usr/sbin/haproxy -D -f local/haproxy.cfg -p secrets/pid $last && pid=$(cat secrets/pid) || exit
  last="-x secrets/socket -sf $pid"
done"""

Task = collections.namedtuple("Task", "job machine alloc")


def web_job(name, *, port=None, before="", **parts):
    """A web server with a registered service. The page /NAME has the allocation's ID."""
    group = f"""
    network {{
      port "http" {{ {f"static = {port}" if port else ""} }}
    }}
    service {{
      name     = "{name}"
      provider = "nomad"
      port     = "http"
      check {{
        type     = "http"
        path     = "/{name}"
        interval = "2s"
        timeout  = "{visitor.TIMEOUT}s"
      }}
    }}"""
    script = f"echo $NOMAD_ALLOC_ID >local/{name}; exec busybox httpd -f -p $NOMAD_PORT_http -h local"
    return support.job(name, before + script, group=group, **parts)


def _template(file, text, change):
    edition = '# {{ with nomadVar "nomad/jobs" }}{{ .edition }}{{ end }}'
    return (f'template {{\n destination = "local/{file}"\n {change}\n wait {{\n min = "1s"\n max = "2s"\n }}\n'
            f"data = <<END\n{edition}\n{text}END\n}}\n")


def jobs(folder, *, is_ours=True):
    """Returns the job files by name. HashiCorp's Nomad has neither DNS nor lists of serving instances."""
    def each(service, prefix=""):
        return ('{{ range nomadService "' + service + "|serving" * is_ours + '" }}'
                + prefix + "{{ .Address }}:{{ .Port }}\n{{ end }}\n")

    lock = (f"f=$(mktemp {folder}/tasks/${{NOMAD_JOB_ID}}_${{node.unique.name}}_${{NOMAD_ALLOC_ID}}_XXXXXX); "
            "exec 9>$f; flock 9; echo $NOMAD_ADDR_http >&9; mv $f $f.locked; ")
    balanced = "".join(f"listen {name}\n  bind :{port}\n" + each(name, "  server {{ .AllocID }} ")
                       for name, port in BALANCED.items())
    targets = [f"balancer,{name},127.0.0.1:{port} template,{name},local/{name}" for name, port in BALANCED.items()]
    targets += [f"dns,{name},{name}.service.nomad:{port}" for name, port in PORTS.items() if is_ours]
    # The resolver gets its default timeout back, which hosts.py has shortened.
    visit = (f"RES_OPTIONS=timeout:5 exec {sys.executable} -BS {os.path.abspath(visitor.__file__)} "
             f"{folder}/visits/${{node.unique.name}}_$(date +%s.%N) {folder}/tasks {' '.join(targets)}")
    reload = f'change_mode = "signal"\n change_signal = "{RELOAD}"\n splay = "0s"'
    return {
        "db": web_job("db", port=PORTS["db"], before=lock, more="affinity " + FIRST_CLIENT),
        "web": web_job("web", before=lock, count=3, more='spread {\n attribute = "${node.unique.id}"\n}'),
        "pool": web_job("pool", port=PORTS["pool"], before=lock, kind="system"),
        "balancer": support.job("balancer", lock + BALANCER, kind="system", memory=128,
                                task=_template("haproxy.cfg", HAPROXY + balanced, reload)),
        # The port has it replaced when its machine gets a new address. Otherwise it would keep the old one as its name server.
        "visitor": support.job("visitor", lock + visit, kind="system", memory=128, group='network {\n port "unused" {}\n}',
                               task="".join(_template(name, each(name), 'change_mode = "noop"') for name in BALANCED)),
    }


class Website:
    """Starts the site. A task locks a file for as long as it runs."""

    def __init__(self, cluster, *, is_ours=True, has_visitors=True):
        self.cluster, self.folder = cluster, pathlib.Path(cluster.test.folder)
        (self.folder / "tasks").mkdir()
        (self.folder / "visits").mkdir()
        everywhere = ("pool", "balancer", *["visitor"] * has_visitors)
        self.counts = {"db": 1, "web": 3} | dict.fromkeys(everywhere, len(cluster.clients))
        eventually(lambda: self._new_edition(cluster.servers[0]), "the templates have their variable")
        files = jobs(self.folder, is_ours=is_ours)
        for name in self.counts:
            cluster.submit(files[name])
        self.wait_for_counts()

    def _new_edition(self, machine):
        return machine.put("/v1/var/nomad/jobs", {"Items": {"edition": str(time.time())}}, TIMEOUT)

    def change_templates(self, machine):
        """Makes each client write its templates again and reload its balancer, if the cluster can take a write."""
        with contextlib.suppress(*NO_ANSWER, AssertionError):
            self._new_edition(machine)

    def tasks(self):
        """Returns (name, task, whether it still runs) for each start of a task."""
        return [(path.stem, Task(*path.name.split("_")[:3]), visitor.is_locked(path))
                for path in self.folder.glob("tasks/*.locked")]

    def running(self):
        return [task for _, task, runs in self.tasks() if runs]

    def wait_for_counts(self):
        def are_right():
            assert (found := collections.Counter(task.job for task in self.running())) == self.counts, found
            return True
        eventually(are_right, f"exactly these tasks run: {self.counts}")
