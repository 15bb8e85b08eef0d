"""Tests operator commands on a running cluster: pending evaluations, client metadata and servers, stopped jobs and job
actions."""

from __future__ import annotations

import json
import unittest
from typing import Any

import support
from support import wait_until

CLIENT = """
client {
  enabled = true
  meta {
    rack  = "r1"
    floor = "2"
  }
}
server {
  enabled          = true
  bootstrap_expect = 1
}
"""
ON_R2 = """constraint {
    attribute = "${meta.rack}"
    value     = "r2"
  }"""
ACTION = """
      action "greet" {
        command = "/bin/sh"
        args    = ["-c", "echo hello from $NOMAD_TASK_NAME; exit 3"]
      }"""


class EverydayCommandsTest(support.TestCase):
    def ok(self, agent: Any, *arguments: str) -> str:
        code, output, errors = agent.nomad(*arguments)
        self.assertEqual(code, 0, output + errors)
        return str(output)

    def one(self) -> Any:
        agent = self.agent("one", CLIENT).start().answers()
        agent.node_is("one", "ready")
        return agent

    def test_an_evaluation_that_was_deleted_places_nothing(self) -> None:
        agent = self.one()
        self.ok(agent, "operator", "scheduler", "set-config", "-pause-eval-broker=true")
        file = self.write("flood.nomad", support.job("flood"))
        self.ok(agent, "job", "run", "-detach", file)
        waiting = [one["ID"] for one in agent.read("/v1/evaluations") if one["Status"] == "pending"]
        self.assertEqual(len(waiting), 1)
        output = self.ok(agent, "eval", "delete", "-yes", "-filter", 'JobID == "flood"')
        self.assertEqual(output, "Successfully deleted 1 evaluation\n")
        self.ok(agent, "operator", "scheduler", "set-config", "-pause-eval-broker=false")
        # Wait for a later evaluation to be processed, then check that the deleted one was neither processed nor
        # recreated.
        self.run_job(agent, "after")
        agent.running("after")
        self.assertEqual(agent.allocs("flood"), [])
        self.assertNotIn(waiting[0], [one["ID"] for one in agent.read("/v1/evaluations")])
        self.ok(agent, "job", "eval", "-detach", "flood")
        agent.running("flood")

    def test_metadata_changes_while_a_client_runs_and_stays(self) -> None:
        agent = self.one()
        file = self.write("picky.nomad", support.job("picky", more=ON_R2))
        self.assertEqual(agent.nomad("job", "run", "-detach", file)[0], 0)
        wait_until(lambda: any(one["Status"] == "blocked" for one in agent.read("/v1/evaluations")), "it waits for a node")
        self.ok(agent, "node", "meta", "apply", "-unset", "floor", "rack=r2", "tested=yes")
        agent.running("picky")
        agent.crash()
        agent.start().answers()
        agent.node_is("one", "ready")
        found = json.loads(self.ok(agent, "node", "meta", "read", "-json"))
        self.assertEqual((found["Meta"]["rack"], found["Meta"].get("floor"), found["Static"]["rack"]), ("r2", None, "r1"))
        self.assertEqual(found["Dynamic"], {"floor": None, "rack": "r2", "tested": "yes"})
        node = agent.read("/v1/nodes")[0]["ID"]
        wait_until(lambda: agent.read("/v1/node/" + node)["Meta"].get("tested") == "yes", "the servers know it")
        self.ok(agent, "node", "meta", "apply", "-node-id", node[:8], "-unset", "tested")
        wait_until(lambda: "tested" not in agent.read("/v1/node/" + node)["Meta"], "the servers know it")

    def test_a_jobs_own_commands_and_a_stopped_job(self) -> None:
        agent = self.one()
        self.run_job(agent, "shop", support.job("shop", task=ACTION))
        agent.running("shop")
        code, output, errors = agent.nomad("action", "-job", "shop", "-group", "work", "-task", "main", "greet")
        self.assertEqual((code, output), (3, "hello from main\n"), errors)
        code, _, errors = agent.nomad("job", "action", "-job", "shop", "-group", "work", "-task", "main", "nothing")
        self.assertEqual(code, 1)
        self.assertIn("action nothing not found in task main", errors)
        self.ok(agent, "job", "stop", "shop")
        agent.in_state("shop", "complete")
        self.ok(agent, "start", "shop")
        agent.running("shop")


if __name__ == "__main__":
    unittest.main()
