"""Operator mistakes must not lose work: a wrong address, a copied or deleted data directory, a suspended machine, or
stopping a server that is needed for quorum."""

from __future__ import annotations

import signal
import subprocess
import time
import unittest
from typing import Any

import support
from cluster import SPREAD, Cluster
from support import wait_until

SERVER = """
server {{
  enabled           = true
  bootstrap_expect  = 1
  min_heartbeat_ttl = "1s"
  heartbeat_grace   = "{grace}"
}}
"""


def copy_folder(source: str, target: str) -> None:
    """Copies a folder with all its contents, including task sockets."""
    subprocess.run(["cp", "-a", f"{source}/.", target], check=True)


class MistakesTest(support.TestCase):
    def alone(self, grace: str = "1s") -> Any:
        return self.agent("alone", SERVER.format(grace=grace)).start().answers()

    def client_config(self, server: Any) -> str:
        return f'client {{\n  enabled = true\n  servers = ["127.0.0.1:{server.rpc}"]\n}}\n'

    def client(self, server: Any, name: str = "client") -> Any:
        client = self.agent(name, self.client_config(server)).start().answers()
        server.node_is(name, "ready")
        return client

    def job_ids(self, server: Any) -> set[str]:
        return {one["ID"] for one in server.read("/v1/jobs?stale")}

    def test_a_server_with_a_cluster_of_its_own_is_joined(self) -> None:
        cluster = Cluster(self, clients=0)
        stray = self.alone()
        wait_until(lambda: stray.get("/v1/jobs").status == 200, "it leads its own")
        self.run_job(cluster.leader(), "payroll", count=0)
        for number in range(20):
            self.run_job(stray, f"stray-{number}", count=0)
        strays = self.job_ids(stray)
        code, out, _ = cluster.servers[0].nomad("server", "join", f"127.0.0.1:{stray.serf}")
        self.assertEqual(code, 0, out)
        told = "a server of another cluster has joined this region's gossip"
        wait_until(lambda: all(told in one.output() for one in [stray, *cluster.servers]), "both sides tell it")
        time.sleep(3)
        for server in cluster.servers:
            self.assertEqual(self.job_ids(server), {"payroll"})
            self.assertEqual(len(server.peers()), 3)
        self.assertEqual(self.job_ids(stray), strays)

    def test_the_leader_leaves_beside_a_dead_server(self) -> None:
        cluster = Cluster(self, clients=0, leave=True)
        leader = cluster.leader()
        dead, last = cluster.followers()
        dead.crash()
        self.assertEqual(last.nomad("server", "force-leave", f"{dead.name}.global")[0], 0)
        leader.signal(signal.SIGTERM)
        self.assertEqual(leader.ended(), 0, leader.output()[-2000:])
        wait_until(lambda: list(last.peers().values()) == ["leader"], "the last one decides alone")
        self.run_job(last, "after", count=0)

    def test_a_leader_that_is_needed_waits(self) -> None:
        cluster = Cluster(self, clients=0, leave=True)
        leader = cluster.leader()
        dead, last = cluster.followers()
        dead.crash()
        time.sleep(1.5)  # wait until the outage is detected
        leader.signal(signal.SIGTERM)
        wait_until(lambda: "leaving now would break quorum" in leader.output(), "it says so")
        self.assertIn(f"silent={dead.name}.global", leader.output())
        self.assertTrue(leader.runs())
        self.assertEqual(last.nomad("server", "force-leave", f"{dead.name}.global")[0], 0)
        self.assertEqual(leader.ended(), 0, leader.output()[-2000:])
        self.run_job(last, "after", count=0)

    def test_a_server_and_a_client_sleep(self) -> None:
        server = self.alone()
        client = self.client(server)
        self.run_job(server, "steady")
        alloc, = server.running("steady")
        process = server.task_process(alloc)
        client.signal(signal.SIGSTOP)
        try:
            server.node_is("client", "down")
            wait_until(lambda: server.allocs("steady", "unknown"), "nobody knows how it is")
        finally:
            client.signal(signal.SIGCONT)
        server.node_is("client", "ready")
        self.assertEqual(server.running("steady")[0]["ID"], alloc["ID"])
        self.assertTrue(process.lives(), "the task that nothing had replaced")
        self.assertEqual(len(server.allocs("steady")), 1)

        server.signal(signal.SIGSTOP)
        time.sleep(8)
        server.signal(signal.SIGCONT)
        for _ in range(8):
            time.sleep(1)
            self.assertEqual([one["Status"] for one in server.nodes().values()], ["ready"])
        self.assertIn("the process was paused", server.output())

    def test_two_machines_have_copies_of_one_folder(self) -> None:
        server = self.alone(grace="10s")
        first = self.client(server)
        copy = self.agent("copy", self.client_config(server))
        copy_folder(first.data, copy.data)
        copy.start().answers()
        wait_until(lambda: {name: one["Status"] for name, one in server.nodes().items()}
                   == {"client": "ready", "copy": "ready"}, "two nodes", 60)
        self.assertIn("registering as a new node", copy.output())
        self.assertIn("two agents run under one node ID", server.output())
        self.run_job(server, "steady", count=4, more=SPREAD)
        allocs = server.running("steady", 4)
        self.assertEqual({one["NodeName"] for one in allocs}, {"client", "copy"})
        self.assertEqual(len({server.task_process(one).pid for one in allocs}), 4)

    def test_a_folder_is_copied_whose_tasks_run_on_this_machine(self) -> None:
        server = self.alone(grace="10s")
        client = self.client(server)
        self.run_job(server, "steady")
        process = server.task_process(server.running("steady")[0])
        copy = self.agent("copy", self.client_config(server))
        copy_folder(client.data, copy.data)
        copy.start()
        self.assertEqual(copy.ended(), 1, copy.output())
        self.assertIn("this data directory was copied from another client on this host", copy.output())
        self.assertTrue(process.lives(), "it is not the copy's to end")

    def test_an_older_copy_of_a_clients_folder_is_put_back(self) -> None:
        server = self.alone(grace="60s")
        client = self.client(server)
        self.run_job(server, "first")
        first = server.task_process(server.running("first")[0])
        client.crash()
        backup = client.data + ".backup"
        copy_folder(client.data, backup)
        client.start().answers()
        self.run_job(server, "second")
        alloc, = server.running("second")
        second = server.task_process(alloc)
        client.crash()
        support.remove_folder(client.data)
        copy_folder(backup, client.data)
        client.start().answers()
        wait_until(lambda: not second.lives(), "what the folder does not know is ended")
        self.assertTrue(server.task_process(alloc).lives(), "and started anew")
        self.assertTrue(first.lives(), "what it knows goes on")

    def test_who_waits_says_what_for(self) -> None:
        server = self.agent("server", "server {\n  enabled = true\n  bootstrap_expect = 3\n}\n").start().answers()
        told = "waiting for more servers before a first leader is elected: servers=1 bootstrap_expect=3"
        wait_until(lambda: told in server.output(), "how many it waits for")
        joins = self.agent("joins", "server {\n  enabled = true\n}\n").start().answers()
        wait_until(lambda: "bootstrap_expect is not set" in joins.output(), "that it begins nothing")
        client = self.agent("client", "client {\n  enabled = true\n}\n").start().answers()
        wait_until(lambda: "no servers are configured" in client.output(), "that it joins nobody")
        wrong_port = self.agent("wrong-port", f"""
client {{
  enabled = true
  servers = ["127.0.0.1:{server.http}"]
}}
""").start().answers()
        wait_until(lambda: "the peer is an HTTP server" in wrong_port.output(), "it says whose port that is")

    def test_the_folders_of_a_client_are_removed(self) -> None:
        server = self.alone()
        client = self.client(server)
        self.run_job(server, "steady")
        process = server.task_process(server.running("steady")[0])
        client.crash()
        self.assertTrue(process.lives())
        support.remove_folder(client.data)
        client.start().answers()
        wait_until(lambda: not process.lives(), "the task that nobody knows ends", 40)
        successor, = server.running("steady")
        self.assertTrue(server.task_process(successor).lives())


if __name__ == "__main__":
    unittest.main()
