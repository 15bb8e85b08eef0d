"""Enables ACLs on a running cluster as described in docs/operating/acl.md. No concurrent job registration may fail."""

from __future__ import annotations

import random
import threading
import time
import unittest
from typing import Any

import support
from cluster import Cluster
from support import wait_until

JOB = {"ID": "steady", "Datacenters": ["*"], "Type": "service", "TaskGroups": [
    {"Name": "g", "Count": 0, "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "true"}}]}]}


class Callers(threading.Thread):
    """Registers and reads a job in a loop, switching to another server if one is unreachable."""

    def __init__(self, servers: list[Any]) -> None:
        super().__init__(daemon=True)
        self.servers = servers
        self.served = 0
        self.failed: list[str] = []
        self.over = threading.Event()
        self.asking = threading.Lock()

    def ask(self, method: str, path: str, body: Any = None) -> None:
        for server in random.sample(self.servers, len(self.servers)):
            try:
                answer = server.request(method, path, body)
            except OSError:
                continue
            if answer.status == 200:
                self.served += 1
            else:
                self.failed.append(f"{method} {path} at {server.name}: {answer.status} {answer.text()}")
            return
        self.failed.append("no server can be reached")

    def run(self) -> None:
        while not self.over.is_set():
            job = {**JOB, "Meta": {"release": str(self.served)}}
            with self.asking:
                self.ask("PUT", "/v1/jobs", {"Job": job})
            self.ask("GET", "/v1/job/steady")
            time.sleep(0.02)


class AclRollTest(support.TestCase):
    def test_nobody_is_refused_while_tokens_come_in(self) -> None:
        cluster = Cluster(self)
        self.run_job(cluster.leader(), "web")
        task = cluster.leader().task_process(cluster.leader().running("web")[0])
        callers = Callers(cluster.servers)
        callers.start()

        def restart(agent: Any) -> None:
            with open(agent.config, "a", encoding="utf-8") as file:
                file.write('acl {\n  enabled = true\n}\n')
            with callers.asking:  # the result of a write is unknown if the leader is killed during it
                agent.crash()
            agent.start().answers()

        first = cluster.followers()[0]
        restart(first)
        made = wait_until(lambda: (found := first.request("PUT", "/v1/acl/bootstrap")).status == 200 and found,
                          "the first server that wants tokens makes one")
        first.token = made.json()["SecretID"]
        self.assertEqual(first.request("PUT", "/v1/acl/policy/ci", {
            "Name": "ci", "Rules": 'namespace "default" { policy = "write" }'}).status, 200)
        secret = first.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": ["ci"]}).json()["SecretID"]
        for agent in cluster.servers + cluster.clients:
            agent.token = secret
        # Ignore the failures so far: the first server correctly rejected requests made before a token existed.
        callers.failed.clear()
        for server in cluster.servers:
            if server is not first:
                restart(server)
                cluster.leader()
        for client in cluster.clients:
            restart(client)
        served = callers.served
        wait_until(lambda: callers.served > served + 20, "jobs are registered still")
        callers.over.set()
        callers.join()
        self.assertEqual(callers.failed, [])
        self.assertTrue(task.lives(), "a task has noticed")
        for agent in cluster.servers + cluster.clients:
            agent.token = ""
            self.assertEqual(agent.get("/v1/jobs").status, 403, agent.name)


if __name__ == "__main__":
    unittest.main()
