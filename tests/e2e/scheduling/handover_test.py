"""Tests allocations that move between clients: a replacement waits for its predecessor, and a client rejoins."""

from __future__ import annotations

import os
import signal
import time
import unittest

import support
from cluster import Cluster
from support import wait_until


class HandoverTest(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.cluster = Cluster(self, leave=True)
        self.log = self.write("log", "")
        self.may_end = os.path.join(self.folder, "may-end")

    def lines(self) -> list[str]:
        with open(self.log, encoding="utf-8") as file:
            return file.read().split()

    def run_slow_to_end(self, node: str) -> None:
        script = (f"echo start >>{self.log}; "
                  f"trap 'until [ -e {self.may_end} ]; do sleep 0.1; done; echo end >>{self.log}; exit' TERM INT; "
                  "while :; do sleep 0.1; done")
        self.run_job(self.cluster.leader(), "one", script=script, task='kill_timeout = "30s"',
                     group="update {\n max_parallel = 0\n}",
                     more=f'constraint {{\n attribute = "${{node.unique.name}}"\n value = "{node}"\n}}')

    def begin_a_move(self) -> None:
        self.run_slow_to_end("client0")
        wait_until(lambda: self.lines() == ["start"], "the task runs")
        self.cluster.leader().running("one")
        self.run_slow_to_end("client1")
        wait_until(lambda: self.waits() == 1, "the successor waits")

    def waits(self) -> int:
        return self.cluster.clients[1].output().count("waiting for the previous allocation to end")

    def test_a_successor_waits_over_a_change_of_leader_and_a_restart_of_its_client(self) -> None:
        self.begin_a_move()
        self.cluster.leader().crash()
        self.cluster.leader()
        self.cluster.clients[1].crash()
        self.cluster.clients[1].start()
        wait_until(lambda: self.waits() == 2, "the successor waits again")
        time.sleep(1)
        self.write("may-end", "")
        wait_until(lambda: len(self.lines()) == 3, "the successor starts")
        self.assertEqual(self.lines(), ["start", "end", "start"])

    def test_a_successor_starts_when_the_node_of_its_predecessor_is_down(self) -> None:
        self.begin_a_move()
        self.cluster.clients[0].crash()
        self.cluster.leader().in_state("one", "lost")
        wait_until(lambda: self.lines() == ["start", "start"], "the successor starts")

    def test_drain_on_shutdown_follows_migrate_and_is_undone(self) -> None:
        server, leaver = self.cluster.leader(), self.cluster.clients[0]
        leaver.crash()
        leaver.flags += ["-config", self.write("drain.hcl", 'client {\n drain_on_shutdown {\n deadline = "5m"\n'
                                                            " ignore_system_jobs = true\n}\n}\n")]
        leaver.start().answers()
        node = server.node_is(leaver.name, "ready")["ID"]
        self.run_job(server, "logs", kind="system")
        stays, = (server.task_process(alloc) for alloc in server.running("logs", 2) if alloc["NodeID"] == node)
        other = server.nodes()["client1"]["ID"]
        self.assertEqual(server.nomad("node", "eligibility", "-disable", other)[0], 0)
        self.run_job(server, "web", count=2,
                     group='update {\n min_healthy_time = "200ms"\n}\nmigrate {\n min_healthy_time = "1s"\n}')
        wait_until(lambda: (server.read("/v1/job/web/deployment") or {})["Status"] == "successful", "web is deployed")
        self.assertEqual(server.nomad("node", "eligibility", "-enable", other)[0], 0)

        leaver.signal(signal.SIGTERM)
        self.assertEqual(leaver.ended(), 0)
        first, second = sorted(alloc["CreateTime"] for alloc in server.running("web", 2))
        self.assertGreaterEqual(second - first, 1e9, "the second moves when the first is healthy")
        self.assertTrue(stays.lives())

        leaver.start()
        server.node_is(leaver.name, "ready")
        self.assertEqual(server.nodes()[leaver.name]["SchedulingEligibility"], "eligible")
        server.running("logs", 2)
        self.assertTrue(stays.lives())

    def test_a_node_that_an_operator_closes_while_it_is_away_stays_closed(self) -> None:
        server, leaver = self.cluster.leader(), self.cluster.clients[0]
        leaver.signal(signal.SIGTERM)
        self.assertEqual(leaver.ended(), 0)
        self.assertEqual(server.nomad("node", "eligibility", "-disable", server.node_is(leaver.name, "down")["ID"])[0], 0)
        leaver.start()
        self.assertEqual(server.node_is(leaver.name, "ready")["SchedulingEligibility"], "ineligible")


if __name__ == "__main__":
    unittest.main()
