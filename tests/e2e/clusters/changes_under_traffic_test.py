"""Drains two clients, deploys a canary and deploys a broken update while three servers and four clients serve traffic.
The leader is killed during each change, and no request may fail."""

from __future__ import annotations

import http.client
import random
import threading
import time
import unittest
from typing import Any

import support
from cluster import SPREAD, Cluster
from support import tell, wait_until

BLOCKS = """
  update {
    max_parallel      = 1
    canary            = 1
    auto_revert       = true
    min_healthy_time  = "200ms"
    healthy_deadline  = "2h"
    progress_deadline = "3h"
  }
  migrate {
    min_healthy_time = "200ms"
  }
"""
# Use a long min_healthy_time, so that a failing task is not marked healthy before a busy machine reports its exit.
LONG_HEALTHY_TIME = BLOCKS.replace('"200ms"', '"1h"', 1)
# A service instance is registered before it starts listening. Without the health check, it would also count as healthy,
# and several instances could refuse connections at the same time. With the check, at most one instance refuses, so a
# retry on another instance succeeds.
GROUP = """
shutdown_delay = "1s"
network {
  port "http" {}
}
service {
  name     = "web"
  provider = "nomad"
  port     = "http"
  check {
    type     = "http"
    path     = "/"
    interval = "1s"
    timeout  = "1s"
  }
}
reschedule {
  attempts  = 0
  unlimited = false
}
"""
# The task takes longer than min_healthy_time to start listening, even on a fast machine.
SERVE = "sleep 0.5; exec python3 -m http.server $NOMAD_PORT_http"


class Visitors(threading.Thread):
    """Looks up the instances and sends a request to one. Retries on another instance, like a load balancer."""

    def __init__(self, servers: list[Any]) -> None:
        super().__init__(daemon=True)
        self.servers = servers
        self.index = 0  # index of the newest list received
        self.listed: list[tuple[str, int]] = []
        self.served = 0
        self.failed: list[str] = []
        self.over = threading.Event()

    def instances(self) -> list[tuple[str, int]]:
        """Returns the newest list of service instances, or an empty list if no server responds."""
        found: list[tuple[str, int]] = []
        for server in random.sample(self.servers, len(self.servers)):
            try:
                answer = server.request("GET", "/v1/service/web?stale", timeout=2)
            except (OSError, http.client.HTTPException):
                continue
            if answer.status != 200:
                continue
            # A server that has just started replays its log, and meanwhile lists instances that ended long ago.
            index = int(answer.headers["X-Nomad-Index"])
            if index >= self.index:
                self.index, self.listed = index, [(one["Address"], one["Port"]) for one in answer.json()]
                return self.listed
            found = self.listed
        return found

    @staticmethod
    def visit(host: str, port: int) -> str:
        connection = http.client.HTTPConnection(host, port, timeout=5)
        try:
            connection.request("GET", "/")
            return "" if connection.getresponse().status == 200 else "no page"
        except OSError as error:
            return str(error)
        finally:
            connection.close()

    def run(self) -> None:
        while not self.over.is_set():
            found = self.instances()
            errors = []
            for host, port in random.sample(found, min(2, len(found))):
                errors.append(self.visit(host, port))
                if not errors[-1]:
                    break
            if errors and not errors[-1]:
                self.served += 1
            else:
                self.failed.append(f"{time.strftime('%X')}: {errors or 'nobody is listed'} of {found} at index {self.index}")
            time.sleep(0.01)


class ChangesUnderTrafficTest(support.TestCase):
    def change(self, release: int, script: str, blocks: str = BLOCKS) -> str:
        text = support.job("web", f"echo release {release}; {script}", count=4, more=SPREAD + blocks, group=GROUP)
        return self.write("web.nomad.hcl", text)

    def replace_leader(self) -> None:
        """Kills the leader and restarts it after a new leader is elected."""
        leader = self.cluster.leader()
        leader.crash()
        self.cluster.leader()
        leader.start().answers()

    def ask(self, path: str) -> Any:
        return self.cluster.leader().read(path)

    def versions(self) -> list[int]:
        return sorted(one["JobVersion"] for one in self.cluster.leader().allocs("web", "running")
                      if one["DesiredStatus"] == "run")

    def all_are_healthy(self) -> bool:
        return all((one["DeploymentStatus"] or {}).get("Healthy") for one in self.cluster.leader().allocs("web", "running"))

    def run_by_cli(self, *arguments: str) -> None:
        code, output, errors = self.cluster.leader().nomad(*arguments)
        self.assertEqual(code, 0, output + errors)

    def test_nobody_notices(self) -> None:
        self.cluster = Cluster(self, clients=4)
        self.run_by_cli("job", "run", "-detach", self.change(1, SERVE))
        # There is no deployment until the job has been evaluated.
        wait_until(lambda: (self.ask("/v1/job/web/deployment") or {}).get("Status") == "successful", "the first version runs")
        for server in self.cluster.servers:
            self.cluster.caught_up(server)
        visitors = Visitors(self.cluster.servers)
        visitors.start()

        drained = [node["ID"] for node in self.ask("/v1/nodes") if node["Name"] in ("client0", "client1")]
        for node in drained:
            self.run_by_cli("node", "drain", "-enable", "-yes", "-detach", "-deadline", "1m", node)
        self.replace_leader()

        def is_empty(node: str) -> bool:
            allocs = self.ask(f"/v1/node/{node}/allocations")
            return (self.ask("/v1/node/" + node)["DrainStrategy"] is None
                    and all(one["ClientStatus"] not in ("running", "pending") for one in allocs))
        for node in drained:
            wait_until(lambda node=node: is_empty(node), "the drain is over", timeout=60)
        wait_until(lambda: self.versions() == [0] * 4, "all run elsewhere")
        # A drain completes before its last replacement is healthy. Wait for that replacement, so that it does not start
        # at the same time as the canary.
        wait_until(self.all_are_healthy, "the last replacement listens")
        for node in drained:
            self.run_by_cli("node", "eligibility", "-enable", node)
        tell(f"a drain of two clients: {visitors.served} requests served, {len(visitors.failed)} failed")

        self.run_by_cli("job", "run", "-detach", self.change(2, SERVE))
        self.replace_leader()
        wait_until(lambda: self.versions() == [0] * 4 + [1], "a canary runs beside the others", timeout=60)
        wait_until(lambda: self.cluster.leader().nomad("job", "promote", "-detach", "web")[0] == 0, "it can be promoted")
        self.replace_leader()
        wait_until(lambda: self.versions() == [1] * 4, "the others follow", timeout=60)
        wait_until(lambda: self.ask("/v1/job/web/deployment")["Status"] == "successful", "the deployment is over")

        self.run_by_cli("job", "run", "-detach", self.change(3, "exit 1", LONG_HEALTHY_TIME))
        self.replace_leader()
        wait_until(lambda: self.versions() == [3] * 4, "the version before runs again", timeout=60)

        visitors.over.set()
        visitors.join(support.PATIENCE)
        tell(f"all of it: {visitors.served} requests served, {len(visitors.failed)} failed")
        self.assertEqual(visitors.failed, [])
        self.assertGreater(visitors.served, 100)


if __name__ == "__main__":
    unittest.main()
