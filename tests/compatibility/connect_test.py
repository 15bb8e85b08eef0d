"""Jobs with `connect` and `consul` blocks that release 520e35f runs go on under this agent (README.md)."""

from __future__ import annotations

import os
from typing import Any

import skips
import support
from consul_double import ConsulDouble
from support import wait_until

RELEASE = os.environ.get("RELEASE_NOMAD_BIN", "")
SETTINGS = """
server {
  enabled          = true
  bootstrap_expect = 1
}
client {
  enabled           = true
  network_interface = "lo"
}
consul {
  address        = "%s"
  auto_advertise = false
}
"""
AT_ONCE = "update { max_parallel = 0 }"  # no deployment stands in the way of scaling
SERVICE = 'network {\nport "http" {}\n}\nservice {\nname = "%s"\nport = "http"\n%s\n}'
GROUPS = {"sidecar": SERVICE % ("sidecar", 'identity { aud = ["consul.io"] }\nconnect {\nsidecar_service {}\n}'),
          "native": SERVICE % ("native", 'task = "main"\nconnect { native = true }'),
          "block": "consul {}\n" + SERVICE % ("block", "")}


class ConnectTest(support.TestCase):
    def test_jobs_are_not_replaced_by_the_upgrade(self) -> None:
        consul = ConsulDouble().start()
        self.addCleanup(consul.stop)
        agent = self.agent("box", SETTINGS % consul.address)
        agent.start(program=RELEASE).answers().node_is("box", "ready")
        for name, group in GROUPS.items():
            self.run_job(agent, name, group=group, more=AT_ONCE)

        def processes() -> dict[str, Any]:
            return {alloc["ID"]: agent.task_process(alloc) for name in GROUPS for alloc in agent.running(name)}

        def listed() -> list[str]:
            return sorted(one["Service"] for one in consul.read("/v1/agent/services").values())
        before = processes()
        wait_until(lambda: listed() == sorted(GROUPS), "the release has registered the services")
        agent.crash()
        agent.start().answers().node_is("box", "ready")
        for name in GROUPS:
            self.assertEqual(agent.nomad("job", "eval", "-detach", name)[0], 0)
        self.run_job(agent, "block", group=GROUPS["block"], more=AT_ONCE)
        wait_until(lambda: all(one["Status"] in ("complete", "canceled") for one in agent.read("/v1/evaluations")),
                   "all is scheduled")
        self.assertEqual(processes(), before)
        self.assertTrue(all(process.lives() for process in before.values()))

        # New allocations of the stored version run as the old ones do.
        self.assertEqual(agent.nomad("job", "scale", "-detach", "sidecar", "2")[0], 0)
        self.assertEqual([list(alloc["TaskStates"]) for alloc in agent.running("sidecar", 2)], [["main"]] * 2)
        wait_until(lambda: listed() == ["block", "native", "sidecar", "sidecar"], "the new one is registered")
        self.assertTrue(all(process.lives() for process in before.values()))


if __name__ == "__main__":
    if not RELEASE:
        skips.skip_all("RELEASE_NOMAD_BIN is not set")
    skips.main()
