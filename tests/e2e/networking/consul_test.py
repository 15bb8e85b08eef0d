"""Services of the "consul" provider stay registered with the local Consul, even if either side loses its state."""

from __future__ import annotations

import json
import os
import random
import signal
import time
import unittest
from typing import Any

import consul_double
import skips
import support
from consul_double import Consul, ConsulDouble, RealConsul
from support import wait_until

GROUP = """
network {
  port "http" {}
}
service {
  name        = "web"
  port        = "http"
  tags        = ["v1", "on-${node.datacenter}"]
  canary_tags = ["canary"]
  meta {
    owner = "tests"
  }
  tagged_addresses {
    wan = "192.0.2.1:80"
  }
  check {
    name     = "program"
    type     = "script"
    task     = "main"
    command  = "/bin/sh"
    args     = ["-c", "echo from $NOMAD_TASK_NAME; exit 1"]
    interval = "1s"
    timeout  = "5s"
  }
}
"""
TEMPLATE = """template {
  data        = <<EOF
{{ key "app/name" }} {{ keyOrDefault "app/none" "otherwise" }}{{ range ls "app" }} {{ .Key }}={{ .Value }}{{ end }}
{{ range service "web|any" }}{{ .Address }}:{{ .Port }} {{ end }}
EOF
  destination = "local/read"
  change_mode = "noop"
  wait {
    min = "100ms"
    max = "1s"
  }
}
"""
# Set network_interface explicitly, because the machine may have no default route.
SERVER_AND_CLIENT = 'server { enabled = true bootstrap_expect = 1 }\nclient { enabled = true network_interface = "lo" }\n'


def settings(consul: Consul, more: str = "") -> str:
    return f'consul {{\n  address = "{consul.address}"\n  {more}\n}}\n'


class SharedCases(support.TestCase):
    """Tests that run against both the double and the real Consul."""

    consul: Consul

    def lists(self, count: int, what: str) -> dict[str, Any]:
        wait_until(lambda: len(self.consul.services()) == count, what)
        return self.consul.services()

    def instances_come_and_go(self) -> None:
        agent = self.dev_agent(settings(self.consul), local=True)
        wait_until(lambda: self.consul.agents() == [("nomad", "http"), ("nomad", "rpc"), ("nomad", "serf"),
                                                    ("nomad-client", "http")], "the agent is registered")
        node = wait_until(lambda: (found := agent.read("/v1/node/" + agent.nodes()["dev"]["ID"]))
                          and "consul.version" in found["Attributes"] and found, "the node has a Consul")
        self.assertEqual(node["Attributes"]["unique.consul.name"], "box")
        self.assertNotIn("no client has Consul", self.run_job(agent, "web", count=2, group=GROUP))
        found = self.lists(2, "both are registered")
        for alloc in agent.running("web", 2):
            entry = found[f"_nomad-task-{alloc['ID']}-group-work-web-http"]
            port, = agent.read("/v1/allocation/" + alloc["ID"])["AllocatedResources"]["Shared"]["Ports"]
            self.assertEqual((entry["Service"], entry["Port"], entry["Address"]), ("web", port["Value"], port["HostIP"]))
            self.assertEqual(sorted(entry["Tags"]), ["on-dc1", "v1"])
            self.assertEqual((entry["Meta"]["owner"], entry["Meta"]["external-source"]), ("tests", "nomad"))
            self.assertEqual(entry["TaggedAddresses"]["wan"], {"Address": "192.0.2.1", "Port": 80})
        wait_until(lambda: self.consul.checks("web") == {"program": "warning"}, "the script's result is reported")
        agent.nomad("job", "stop", "-detach", "web")
        self.lists(0, "nothing is listed any more")
        agent.signal(signal.SIGINT)
        agent.ended()
        self.assertEqual(self.consul.agents(), [])

    def templates_read(self) -> None:
        agent = self.dev_agent(settings(self.consul), local=True)
        self.consul.put_key("app/name", "first")
        self.run_job(agent, "reader", task=TEMPLATE)
        alloc, = agent.running("reader")

        def text() -> list[str]:
            code, output, errors = agent.nomad("alloc", "fs", alloc["ID"], "main/local/read")
            self.assertEqual(code, 0, errors)
            return str(output).split("\n")

        self.assertEqual(text()[:2], ["first otherwise name=first", ""])
        self.consul.put_key("app/name", "second")
        wait_until(lambda: text()[0] == "second otherwise name=second", "the template follows the key")
        self.run_job(agent, "web", group=GROUP)
        wait_until(lambda: len(text()[1].split()) == 1, "the template follows the service")


class DoubleTest(SharedCases):
    consul: ConsulDouble

    def setUp(self) -> None:
        super().setUp()
        self.consul = ConsulDouble().start()
        self.addCleanup(self.consul.stop)

    @support.default_shape_only("starts no agent")
    def test_the_double_answers_as_the_real_program_did(self) -> None:
        with open(consul_double.ANSWERS, encoding="utf-8") as file:
            recorded = json.load(file)["answers"]

        def fits(mine: Any, theirs: Any) -> bool:
            """Returns True if the double's response is a subset of the real response. Indexes are ignored."""
            if isinstance(mine, dict) and isinstance(theirs, dict):
                return all(key in theirs and (key.endswith("Index") or fits(value, theirs[key]))
                           for key, value in mine.items() if key != "DebugConfig")
            if isinstance(mine, list) and isinstance(theirs, list):
                return len(mine) == len(theirs) and all(map(fits, mine, theirs))
            return bool(mine == theirs)

        for mine, theirs in zip(consul_double.answers_of(self.consul), recorded, strict=True):
            self.assertEqual((mine["question"], mine["status"]), (theirs["question"], theirs["status"]))
            self.assertTrue(fits(mine["answer"], theirs["answer"]), f"{mine}\nis not\n{theirs}")

    def test_instances_come_and_go(self) -> None:
        self.instances_come_and_go()

    def test_templates_read_consul(self) -> None:
        self.templates_read()

    def test_what_consul_forgot_is_registered_again(self) -> None:
        agent = self.dev_agent(settings(self.consul), local=True)
        self.run_job(agent, "web", group=GROUP)
        before = self.lists(1, "it is registered")
        self.consul.stop()
        self.consul.forget()
        self.consul.start()
        self.assertEqual(self.lists(1, "it is registered again"), before)

    def test_only_own_entries_are_removed(self) -> None:
        for name in ("_nomad-task-of-another-client-x", "by-hand"):
            body = {"ID": name, "Name": "other", "Meta": {"nomad-node": "another@192.0.2.7:4646"}}
            consul_double.ask(self.consul.address, "PUT", consul_double.REGISTER, json.dumps(body))
        agent = self.combined_agent("one", SERVER_AND_CLIENT + settings(self.consul))
        self.run_job(agent, "web", group=GROUP)
        self.lists(2, "it is registered")
        alloc, = agent.running("web")
        process = agent.task_process(alloc)
        agent.crash()
        process.kill()
        self.consul.listed[f"_nomad-task-{alloc['ID']}-group-work-web-http"]["Port"] = 1
        agent.start().answers()
        wait_until(lambda: "by-hand" in self.consul.listed and all(
            one["Port"] != 1 for one in self.consul.services().values()) and len(self.consul.services()) == 2,
            "the task is back, and what is another's was left alone")

    def test_a_failing_check_starts_the_task_again(self) -> None:
        agent = self.dev_agent(settings(self.consul), local=True)
        check = """service {
          name = "api"
          port = "http"
          check {
            name     = "alive"
            type     = "tcp"
            interval = "1s"
            timeout  = "1s"
            check_restart {
              limit = 2
              grace = "1s"
            }
          }
        }"""
        self.run_job(agent, "api", group="network {\n  port \"http\" {}\n}", task=check)
        alloc, = agent.running("api")
        wait_until(lambda: self.consul.checks("api"), "its check is registered")
        self.consul.set_check("api", "alive", "critical")
        wait_until(lambda: self.task_state(agent, alloc)["Restarts"] == 1, "the task starts again")
        events = [event["DisplayMessage"] for event in self.task_state(agent, alloc)["Events"]]
        self.assertIn('healthcheck: check "alive" unhealthy', events)

    def test_token_and_namespace_go_with_each_question(self) -> None:
        self.dev_agent(settings(self.consul, 'token = "secret"\n  namespace = "team"'), local=True)
        wait_until(lambda: self.consul.agents(), "the agent is registered")
        for _, path, headers in self.consul.asked:
            if "/v1/" in path and headers.get("User-Agent", "").startswith("Python"):
                continue
            self.assertEqual(headers["X-Consul-Token"], "secret")
            self.assertIn("ns=team", path)

    @support.default_shape_only("starts its own servers and clients")
    def test_servers_and_clients_find_each_other(self) -> None:
        servers = [self.agent(f"server-{number}", "server { enabled = true bootstrap_expect = 3 }\n" + settings(self.consul))
                   for number in range(3)]
        client = self.agent("client", "client { enabled = true }\n" + settings(self.consul))
        for agent in [*servers, client]:
            agent.start()
        servers[0].answers()
        wait_until(lambda: len(servers[0].peers()) == 3, "they have found each other")
        servers[0].node_is("client", "ready")

    def test_without_a_consul_jobs_are_placed_with_a_warning(self) -> None:
        self.consul.stop()
        agent = self.dev_agent(settings(self.consul), local=True)
        self.assertIn("no client has Consul", self.run_job(agent, "web", group=GROUP))
        agent.running("web")


@unittest.skipUnless(RealConsul.program, "needs the program consul")
class RealTest(SharedCases):
    def real(self, keeps: bool = False) -> RealConsul:
        consul = RealConsul(self.folder, keeps).start()
        self.addCleanup(consul.stop)
        self.consul = consul
        return consul

    def test_instances_come_and_go(self) -> None:
        self.real()
        self.instances_come_and_go()

    def test_templates_read_consul(self) -> None:
        self.real()
        self.templates_read()

    def test_a_version_whose_check_fails_is_rolled_back(self) -> None:
        agent = self.dev_agent(settings(self.real()), local=True)
        group = """update {
          min_healthy_time  = "1s"
          healthy_deadline  = "8s"
          progress_deadline = "9s"
          auto_revert       = true
        }
        network {
          port "http" {}
        }
        service {
          name = "web"
          port = "http"
          check {
            type     = "tcp"
            interval = "1s"
            timeout  = "1s"
          }
        }"""

        def deployments() -> list[str]:
            return [one["Status"] for one in sorted(agent.read("/v1/job/web/deployments"), key=lambda one: one["JobVersion"])]

        self.run_job(agent, "web", group=group, script="exec busybox httpd -f -p $NOMAD_ADDR_http")
        wait_until(lambda: deployments() == ["successful"], "the version that listens is healthy")
        self.run_job(agent, "web", group=group)
        wait_until(lambda: deployments() == ["successful", "failed", "successful"], "the other is rolled back", 60)

    def test_kills_leave_nothing_stale_and_nothing_missing(self) -> None:
        """Kills the agent and Consul at random times while the job changes."""
        kills = int(os.environ.get("CONSUL_KILLS", "6"))
        chance = random.Random(kills)
        consul = self.real(keeps=True)
        agent = self.combined_agent("one", SERVER_AND_CLIENT + settings(consul))
        count = 0
        for number in range(kills):
            count = chance.randint(1, 4)
            self.run_job(agent, "web", count=count, group=GROUP)
            time.sleep(chance.random() * 1.5)
            if number % 2:
                consul.stop()
                time.sleep(chance.random())
                consul.start()
            else:
                agent.crash()
                agent.start().answers()
                wait_until(agent.leader, "it leads")
        agent.running("web", count)
        wait_until(lambda: set(self.consul.services()) == {
            f"_nomad-task-{alloc['ID']}-group-work-web-http" for alloc in agent.running("web", count)},
            "Consul lists exactly what runs", 60)
        support.tell(f"{kills} kills of agent and Consul: {count} instances run, and {count} are listed")


if __name__ == "__main__":
    skips.main()
