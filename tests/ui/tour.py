"""Saves a screenshot of every page, first in calm and then in an outage, and lets axe-core judge each in both themes.

    NOMAD_BIN=... NOMAD_SIM_BIN=... python3 tests/ui/tour.py FOLDER [--nodes 1000] [--axe axe.min.js]

Three clients are real. The others are simulated, and the outage ends three tenths of them.
"""
import argparse
import json
import os
import subprocess
import sys
import tempfile

TESTS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path += [os.path.join(TESTS, "e2e"), os.path.join(TESTS, "simulator", "report")]

import namespaces  # noqa: E402

if __name__ == "__main__":
    namespaces.isolate_or_skip()

import stage  # noqa: E402
import support  # noqa: E402
from browser import Browser  # noqa: E402

SERVER = """server {
  enabled                   = true
  bootstrap_expect          = 1
  max_heartbeats_per_second = 200
}
limits { rpc_max_conns_per_client = 0 }
"""
CLIENT = """client {
  enabled           = true
  servers           = ["127.0.0.1:%d"]
  network_interface = "lo"
  cpu_total_compute = 4000
  memory_total_mb   = 2048
  meta { rack = "r%d" }
  options = { "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }
}
"""
FINDINGS = """axe.run().then(result => result.violations.map(one =>
  `${one.id}: ${one.nodes.slice(0, 3).map(node => node.html.slice(0, 100) + ' ' + (node.any[0]?.message ?? '')).join(' | ')}`))"""


class Tour:
    def __init__(self, arguments):
        self.arguments = arguments
        self.folder = tempfile.mkdtemp(prefix="nomad-tour-")
        self.server = support.Agent(self.folder, "server", SERVER, ["-log-level=warn"]).start()
        self.clients = [support.Agent(self.folder, f"worker-{number}", CLIENT % (self.server.rpc, number), ["-log-level=warn"])
                        for number in (1, 2, 3)]
        self.loads, self.ui, self.findings = [], None, 0

    def run_job(self, text):
        code, output, errors = self.server.nomad("job", "run", "-detach", "-", stdin=text)
        assert code == 0, output + errors

    def start(self):
        support.wait_until(self.server.leader, "the server leads")
        for client in self.clients:
            client.start()
        simulated = self.arguments.nodes - len(self.clients)
        lost = 3 * self.arguments.nodes // 10
        for pool, datacenter, count in (("load", "dc3", lost), ("web", "dc2", simulated - lost)) if simulated else ():
            self.loads.append(subprocess.Popen(
                [os.environ["NOMAD_SIM_BIN"], "load", f"--clients={count}", f"--server=127.0.0.1:{self.server.rpc}", "--time=1h",
                 f"--node-pool={pool}", f"--name={pool}", f"--datacenter={datacenter}"], stdout=subprocess.DEVNULL))
        support.wait_until(lambda: self.server.read("/v1/overview")["Nodes"].get("ready") == self.arguments.nodes, "nodes", 300)
        self.run_job(stage.job("shop", stage.SERVE + stage.CHATTER, 256, count=3, group=stage.SERVICE % ("shop", '["public"]')))
        self.run_job(stage.job("postgres", memory=512))
        self.run_job(stage.job("backup", "echo done", kind="batch", more='periodic { crons = ["0 3 * * *"] }'))
        self.server.request("PUT", "/v1/var/nomad/jobs/shop", {"Items": {"api_key": "abc"}})
        for number in range(lost // 3 if simulated else 0):
            self.run_job(stage.job(f"batch-api-{number}", memory=1024, count=6, more='node_pool = "load"'))
        if simulated:
            self.run_job(stage.job("frontend", memory=2048, count=simulated * 6 // 10, more='node_pool = "web"'))
        support.wait_until(lambda: set(self.server.read("/v1/overview")["Jobs"]) <= {"healthy", "scheduled"}, "calm", 300)
        self.ui = Browser(self.server.address)
        if self.arguments.axe:
            with open(self.arguments.axe, encoding="utf-8") as file:
                self.ui.call("Page.addScriptToEvaluateOnNewDocument", source=file.read())
        self.ui.load("/ui/")

    def outage(self):
        spare = next(client for client in self.clients if client.name != self.server.running("shop", 3)[0]["NodeName"])
        if self.loads:
            self.loads[0].kill()
        else:
            spare.crash()
        self.run_job(stage.job("payments", "echo starting; echo 'fatal: DATABASE_URL is not set' >&2; exit 3"))
        self.run_job(stage.job("analytics", memory=8192))
        self.run_job(stage.job("shop", stage.SERVE + "true; " + stage.CHATTER, 256, "canary = 1", count=3,
                               group=stage.SERVICE % ("shop", '["public"]')))
        down = 3 * self.arguments.nodes // 10 if self.loads else 1
        support.wait_until(lambda: self.server.read("/v1/overview")["Nodes"].get("down") == down, "nodes are down", 300)

    def pages(self):
        alloc = self.server.allocs("shop", "running")[0]
        shop, one, node = "/jobs/shop@default", f"/allocations/{alloc['ID']}", f"/clients/{alloc['NodeID']}"
        names = {job["ID"] for job in self.server.read("/v1/jobs")} & {"backup", "payments", "frontend", "batch-api-1"}
        return ({"overview": "/", "job": shop, "allocation": one, "client": node, "server": "/servers/server.global",
                 "evaluation": f"/evaluations/{alloc['EvalID']}", "variable": "/variables/var/nomad/jobs/shop@default",
                 "variable-edit": "/variables/var/nomad/jobs/shop@default/edit", "missing": "/jobs/missing@default"}
                | {f"job-{name}": f"/jobs/{name}@default" for name in sorted(names)}
                | {f"job-{tab}": f"{shop}/{tab}" for tab in ("allocations", "logs", "versions", "deployments", "evaluations",
                                                             "services", "scaling", "variables", "definition")}
                | {f"allocation-{tab}": f"{one}/{tab}" for tab in ("logs", "fs", "exec")}
                | {f"client-{tab}": f"{node}/{tab}" for tab in ("attributes", "monitor")}
                | {page.replace("/", "-"): f"/{page}" for page in (
                    "jobs", "jobs/run", "allocations", "evaluations", "topology", "clients", "node-pools", "servers", "storage",
                    "variables", "administration/namespaces", "administration/namespaces/new", "settings/tokens")})

    def visit(self, phase):
        for name, page in self.pages().items():
            if self.arguments.only and name not in self.arguments.only:
                continue
            self.ui.go(page)
            self.ui.settled()
            self.ui.run("new Promise(done => setTimeout(done, 700))")  # optional data, such as log lines
            self.ui.screenshot(os.path.join(self.arguments.folder, f"{self.arguments.nodes}-{phase}-{name}.png"))
            findings = [json.dumps(fault) for fault in self.ui.faults()]
            self.ui.events.clear()
            for theme in ("dark", "light") if self.arguments.axe else ():
                self.ui.run(f"document.documentElement.dataset.theme = '{theme}'")
                findings += [f"{theme}: {one}" for one in self.ui.run(FINDINGS)]
            self.findings += len(findings)
            print(phase, name, *findings or ["ok"], sep="\n    " if findings else " ", flush=True)

    def close(self):
        if self.ui:
            self.ui.close()
        for load in self.loads:
            load.kill()
            load.wait()
        for agent in (self.server, *self.clients):
            if agent.runs():
                agent.crash()
        support.wait_until(lambda: [process.kill() for process in support.processes_in(self.folder)] == [], "no process is left")
        support.remove_folder(self.folder)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder")
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--axe", metavar="FILE", help="axe-core's script, which Debian does not package")
    parser.add_argument("--only", metavar="PAGE", nargs="+")
    arguments = parser.parse_args()
    os.makedirs(arguments.folder, exist_ok=True)
    tour = Tour(arguments)
    try:
        tour.start()
        tour.visit("calm")
        tour.outage()
        tour.visit("outage")
    finally:
        tour.close()
    return 1 if tour.findings else 0


if __name__ == "__main__":
    sys.exit(main())
