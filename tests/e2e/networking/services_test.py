"""Tests the "nomad" service provider: jobs discover each other by name, and only running instances are listed."""

from __future__ import annotations

import unittest
from typing import Any

import support
from cluster import Cluster
from support import wait_until

GROUP = """
network {
  port "http" {}
  port "metrics" {}
}
service {
  name     = "greeter"
  provider = "nomad"
  port     = "http"
  tags     = ["v1", "on-${node.datacenter}"]
}
"""
TASK = """
service {
  name     = "greeter-metrics"
  provider = "nomad"
  port     = "metrics"
}
"""
LISTS = """template {
  data        = <<EOF
{{ range nomadService "greeter" }}{{ .Address }}:{{ .Port }} {{ end }}of{{ range nomadServices }} {{ .Name }}{{ end }}
EOF
  destination = "local/backends"
  change_mode = "noop"
  wait {
    min = "100ms"
    max = "1s"
  }
}
"""


class ServicesTest(support.TestCase):
    def instances(self, agent: Any, name: str) -> list[dict[str, Any]]:
        found: list[dict[str, Any]] = agent.read("/v1/service/" + name)
        return found

    def said(self, agent: Any, *arguments: str) -> str:
        code, output, errors = agent.nomad(*arguments)
        self.assertEqual(code, 0, errors)
        return str(output)

    def test_instances_come_and_go_with_their_allocations(self) -> None:
        agent = self.dev_agent()
        self.assertIn("No service registrations found", self.said(agent, "service", "list"))
        self.run_job(agent, "greeter", count=3, group=GROUP, task=TASK)
        agent.running("greeter", 3)
        wait_until(lambda: len(self.instances(agent, "greeter")) == 3, "all three are listed")

        listed = self.said(agent, "service", "list")
        self.assertRegex(listed, r"greeter +\[on-dc1,v1\]")
        self.assertRegex(listed, r"greeter-metrics +\[\]")
        shown = self.said(agent, "service", "info", "greeter")
        for alloc in agent.allocs("greeter", "running"):
            self.assertIn(alloc["ID"][:8], shown)
            ports = agent.read("/v1/allocation/" + alloc["ID"])["AllocatedResources"]["Shared"]["Ports"]
            port = next(one for one in ports if one["Label"] == "http")
            self.assertIn(f"{port['HostIP']}:{port['Value']}", shown)

        # An instance is removed from the service when its allocation is stopped, and the replacement is added.
        first = self.instances(agent, "greeter")[0]
        chosen = agent.read("/v1/service/greeter?choose=1%7Ckey")
        self.assertEqual(chosen, agent.read("/v1/service/greeter?choose=1%7Ckey"))
        self.assertEqual(len(chosen), 1)
        agent.nomad("alloc", "stop", "-detach", first["AllocID"])
        wait_until(lambda: first["ID"] not in [one["ID"] for one in self.instances(agent, "greeter")], "it has left")
        wait_until(lambda: len(self.instances(agent, "greeter")) == 3, "its successor is listed")
        agent.nomad("job", "stop", "-detach", "greeter")
        wait_until(lambda: agent.read("/v1/services") == [], "nothing is offered any more")

    def test_a_deleted_instance_is_listed_again_after_a_restart_or_an_update(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "greeter", group=GROUP)
        alloc, = agent.running("greeter")
        for renew in (lambda: self.said(agent, "alloc", "restart", alloc["ID"]),
                      lambda: self.run_job(agent, "greeter", count=2, group=GROUP)):
            one, = wait_until(lambda: self.instances(agent, "greeter"), "it is listed")
            self.assertIn("Successfully deleted", self.said(agent, "service", "delete", "greeter", one["ID"]))
            self.assertEqual(self.instances(agent, "greeter"), [])
            self.assertIn("not found", agent.nomad("service", "delete", "greeter", one["ID"])[2])
            renew()
            wait_until(lambda: alloc["ID"] in [one["AllocID"] for one in self.instances(agent, "greeter")], "it is back")

    def follow(self, agent: Any) -> None:
        """Checks that a template lists the same service instances as `agent`."""
        self.run_job(agent, "balancer", task=LISTS)
        alloc, = agent.running("balancer")

        def backends() -> tuple[int, str]:
            before, _, after = self.said(agent, "alloc", "fs", alloc["ID"], "main/local/backends").partition("of")
            return len(before.split()), after.strip()

        self.assertEqual(backends(), (0, ""))
        self.run_job(agent, "greeter", count=2, group=GROUP)
        wait_until(lambda: backends() == (2, "greeter"), "both are in the list")
        agent.nomad("job", "stop", "-detach", "greeter")
        wait_until(lambda: backends() == (0, ""), "the list is empty again")

    def test_templates_follow_the_instances(self) -> None:
        self.follow(self.dev_agent())

    @support.default_shape_only("starts its own servers and clients")
    def test_so_do_those_of_a_client_that_asks_by_the_network(self) -> None:
        self.follow(Cluster(self, clients=1).leader())

    def test_who_asks_waits_for_a_change_of_services_alone(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "greeter", group=GROUP)
        wait_until(lambda: self.instances(agent, "greeter"), "it is listed")
        agent.running("greeter")  # wait, because an instance's ModifyIndex follows that of its allocation
        answer = agent.get("/v1/service/greeter")
        index = answer.headers["X-Nomad-Index"]
        self.run_job(agent, "other")
        agent.running("other")
        again = agent.get(f"/v1/service/greeter?index={index}&wait=500ms")
        self.assertEqual((again.headers["X-Nomad-Index"], again.json()), (index, answer.json()))


if __name__ == "__main__":
    unittest.main()
