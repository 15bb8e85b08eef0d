"""Sends steady requests through a real Traefik during a drain, a rebalance, a changed variable, restarts and an update.
No request may fail, and neither Traefik nor the caller retries."""

import collections
import contextlib
import http.client
import os
import subprocess
import sys
import threading

import namespaces
import skips
import support
from cluster import SPREAD
from support import tell, wait_until

TRAEFIK = os.environ.get("TRAEFIK_BIN")
# Like most applications, it needs a while before it listens, and drops its connections when it is signalled.
APPLICATION = """
import http.server, os, time
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{os.environ['RELEASE']} {os.environ['GREETING']} {os.environ['NODE']}".encode())
time.sleep(2)
http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["NOMAD_PORT_http"])), Page).serve_forever()
"""
GROUP = """
update {
  start_before_stop = true
  min_healthy_time  = "1s"
}
migrate {
  start_before_stop = true
  min_healthy_time  = "1s"
}
network {
  port "http" {}
}
"""
# The delay covers Traefik's refresh interval (1 s) and its throttling of changes (2 s).
TASK = """
shutdown_delay = "5s"
service {
  name         = "@NAME"
  provider     = "nomad"
  port         = "http"
  only_serving = true
  check {
    type     = "http"
    path     = "/"
    interval = "1s"
    timeout  = "5s"
  }
}
env {
  RELEASE = "@RELEASE"
  NODE    = "${node.unique.name}"
}
template {
  data         = "GREETING={{ with nomadVar `nomad/jobs/@NAME` }}{{ .greeting }}{{ end }}"
  destination  = "local/env"
  env          = true
  max_parallel = 1
}
"""
CLIENT = """
client {
  enabled           = true
  servers           = ["127.0.0.1:%d"]
  network_interface = "lo"
  options = {
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
  }
}
"""
COUNTS = {"single": 1, "pair": 2}


class TraefikTest(support.TestCase):
    def cli(self, *arguments):
        code, output, errors = self.server.nomad(*arguments, timeout=200)
        self.assertEqual(code, 0, output + errors)
        return output

    def start_cluster(self):
        self.server = self.agent("server", "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n").start().answers()
        for name in ("a", "b"):
            self.agent(name, CLIENT % self.server.rpc).start()
            self.server.node_is(name, "ready")
        self.port = support.free_port()
        traefik = subprocess.Popen([
            TRAEFIK, "--global.checknewversion=false", "--global.sendanonymoususage=false",
            f"--entrypoints.web.address=127.0.0.1:{self.port}", "--providers.nomad.refreshinterval=1s",
            f"--providers.nomad.endpoint.address=http://127.0.0.1:{self.server.http}"], cwd=self.folder)
        self.addCleanup(traefik.wait)
        self.addCleanup(traefik.kill)

    def deploy(self, release):
        script = f"exec {sys.executable} {self.write(f'{release}.py', APPLICATION)}"
        for name, count in COUNTS.items():
            task = TASK.replace("@NAME", name).replace("@RELEASE", release)
            text = support.job(name, script, count=count, group=GROUP, task=task, more=SPREAD)
            self.run_job(self.server, name, text.replace("memory = 10", "memory = 64"))

    def visit(self, service):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=support.PATIENCE)) as connection:
            try:
                connection.request("GET", "/", headers={"Host": service})
                response = connection.getresponse()
                return response.status, response.read().decode()
            except (OSError, http.client.HTTPException) as error:
                return type(error).__name__, ""

    def settles(self, service, *pages):
        """Waits until the old instances are gone and Traefik returns exactly these pages."""
        def is_settled():
            live = [one for one in self.server.allocs(service) if one["ClientStatus"] in ("pending", "running")]
            return (len(live) == COUNTS[service] and all((one["DeploymentStatus"] or {}).get("Healthy") for one in live)
                    and self.server.read(f"/v1/job/{service}/deployment")["Status"] == "successful"
                    and {self.visit(service) for _ in range(8)} == {(200, page) for page in pages})
        wait_until(is_settled, f"{service} answers {pages}", timeout=120)

    def alloc_of_single(self, version):
        return wait_until(lambda: [one for one in self.server.allocs("single") if one["JobVersion"] == version], "placed")[0]

    @contextlib.contextmanager
    def traffic(self, step):
        statuses, over = collections.Counter(), threading.Event()

        def send():
            while not over.wait(0.02):
                statuses.update((service, self.visit(service)[0]) for service in COUNTS)
        sender = threading.Thread(target=send)
        sender.start()
        try:
            yield
        finally:
            over.set()
            sender.join()
        tell(f"{step}: {dict(statuses)}")
        with self.subTest(step):
            self.assertEqual(set(statuses), {(service, 200) for service in COUNTS})

    def rebalance(self):
        self.cli("operator", "rebalance", "-apply")

    def test_no_request_fails(self):
        self.start_cluster()
        for name in COUNTS:
            self.cli("var", "put", f"nomad/jobs/{name}", "greeting=hello")
        self.deploy("v1")
        first = self.alloc_of_single(0)
        other = "b" if first["NodeName"] == "a" else "a"
        self.settles("single", f"v1 hello {first['NodeName']}")
        self.settles("pair", "v1 hello a", "v1 hello b")

        with self.traffic("drain"):
            self.cli("node", "drain", "-enable", "-yes", first["NodeID"])
            for name in COUNTS:
                self.settles(name, f"v1 hello {other}")
        self.cli("node", "eligibility", "-enable", first["NodeID"])
        with self.traffic("rebalance"):
            self.rebalance()
            self.settles("pair", "v1 hello a", "v1 hello b")
        with self.traffic("changed variable"):
            self.cli("var", "put", "-force", "nomad/jobs/pair", "greeting=welcome")
            self.settles("pair", "v1 welcome a", "v1 welcome b")
        with self.traffic("job restart"):
            self.cli("job", "restart", "-yes", "-on-error=fail", "-reschedule", "single")
            self.assertEqual([one["DesiredStatus"] for one in self.server.allocs("single")].count("run"), 1)
            self.cli("job", "restart", "-yes", "-on-error=fail", "pair")
            self.settles("pair", "v1 welcome a", "v1 welcome b")
        with self.traffic("update"):
            self.deploy("v2")
            self.settles("single", f"v2 hello {self.alloc_of_single(1)['NodeName']}")
            self.settles("pair", "v2 welcome a", "v2 welcome b")


if __name__ == "__main__":
    if not TRAEFIK:
        skips.skip_all("needs the program traefik")
    namespaces.isolate_or_skip()
    skips.main()
