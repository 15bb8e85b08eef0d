"""Tests client garbage collection, preemptions in plans, pagination, and redacted snapshots."""

from __future__ import annotations

import json
import os
import shlex
import unittest
from typing import Any

import support
from support import wait_until

SERVER = "server {\n  enabled = true\n  bootstrap_expect = 1\n}"


class HousekeepingTest(support.TestCase):
    def ok(self, agent: Any, *arguments: str) -> str:
        code, output, errors = agent.nomad(*arguments)
        self.assertEqual(code, 0, output + errors)
        return str(output)

    @support.default_shape_only("starts its own servers and clients")
    def test_ended_allocations_are_collected_on_request(self) -> None:
        server = self.agent("server", SERVER).start().answers()
        self.agent("client", f'client {{\n  enabled = true\n  servers = ["127.0.0.1:{server.rpc}"]\n}}').start()
        node = server.node_is("client", "ready")["ID"]
        self.run_job(server, "stays")
        self.run_job(server, "ends", script="true", kind="batch", count=2)
        running = server.running("stays")[0]["ID"]
        first, second = (one["ID"] for one in server.in_state("ends", "complete", 2))

        def has_files(alloc: str) -> bool:
            return bool(server.get(f"/v1/client/fs/ls/{alloc}").status == 200)

        self.assertIn("not eligible for GC", server.get(f"/v1/client/allocation/{running}/gc").text())
        wait_until(lambda: server.get(f"/v1/client/allocation/{first}/gc").status == 200, "one is collected")
        wait_until(lambda: not has_files(first), "its files are gone")
        self.assertTrue(has_files(second))
        self.assertEqual(server.get("/v1/client/gc").status, 400)
        wait_until(lambda: server.get(f"/v1/client/gc?node_id={node}").status == 200 and not has_files(second),
                   "the other is collected")
        self.assertTrue(has_files(running))

    def test_system_gc_reaches_the_client(self) -> None:
        agent = self.dev_agent(local=True, management=True)
        self.run_job(agent, "ends", script="head -c 9000000 /dev/zero > local/large", kind="batch")
        alloc = agent.in_state("ends", "complete")[0]["ID"]
        for route in f"cat/{alloc}?", f"readat/{alloc}?offset=0&":
            self.assertEqual(len(agent.get(f"/v1/client/fs/{route}path=main/local/large").body), 9000000)

        def has_folder() -> bool:
            return any(alloc in folders for _, folders, _ in os.walk(agent.folder))

        self.assertTrue(has_folder())
        wait_until(lambda: self.ok(agent, "system", "gc") == "" and not agent.read("/v1/allocations"), "the servers forget it")
        wait_until(lambda: not has_folder(), "its folder is gone")

    def test_a_plan_names_what_it_would_evict(self) -> None:
        agent = self.dev_agent(local=True)
        self.ok(agent, "operator", "scheduler", "set-config", "-preempt-service-scheduler=true")
        node, = (one for one in agent.read("/v1/nodes?resources=true") if one["Name"] == agent.name)
        most = "memory = 10", f"memory = {node['NodeResources']['Memory']['MemoryMB'] * 2 // 3}"
        self.run_job(agent, "minor", support.job("minor").replace(*most))
        file = self.write("urgent.nomad", support.job("urgent", more="priority = 90").replace(*most))
        self.assertRegex(agent.nomad("job", "plan", file)[1], rf"Preemptions:\n\n.*\n{agent.running('minor')[0]['ID']} +minor")

    def test_a_list_names_the_command_for_its_next_page(self) -> None:
        agent = self.dev_agent()
        for name in "a", "b", "c", "d":
            self.run_job(agent, name, count=0)
            self.ok(agent, "var", "put", name, "key=value")
        command, shown = """nomad node pool jobs -per-page 1 -filter 'ID != "b"' default""", []
        for _ in range(3):
            lines = self.ok(agent, *shlex.split(command)[1:]).splitlines()
            shown.append(lines[1].split()[0])
            command = lines[-1]
        self.assertEqual((shown, len(lines)), (["a", "c", "d"], 2))
        token = json.loads(self.ok(agent, "var", "list", "-per-page", "2"))["QueryMeta"]["NextToken"]
        self.assertEqual(agent.nomad("var", "list", "-out", "terse", "-per-page", "1", "-page-token", token),
                         (0, "c\n", f"Next page token: {agent.namespace}.d\n"))

    @support.default_shape_only("tests the snapshots of a single server")
    def test_a_redacted_state_has_the_jobs_and_opens_no_variable(self) -> None:
        agent = self.agent("server", SERVER).start().answers()
        wait_until(agent.leader, "it leads")
        for name in "kept", "other":
            self.ok(agent, "job", "run", "-detach", self.write("job.nomad", support.job(name)))
        self.ok(agent, "var", "put", "db", "password=hidden")
        whole, afterwards, at_once = (os.path.join(self.folder, name) for name in ("whole", "afterwards", "at-once"))
        self.ok(agent, "operator", "snapshot", "save", whole)
        self.ok(agent, "operator", "snapshot", "save", afterwards)
        self.assertEqual(self.ok(agent, "operator", "snapshot", "redact", afterwards), "Snapshot redacted\n")
        self.ok(agent, "operator", "snapshot", "save", "-redact", at_once)
        for file in afterwards, at_once:
            self.assertRegex(self.ok(agent, "operator", "snapshot", "inspect", file), r"\nJob +2 ")
            state = json.loads(self.ok(agent, "operator", "snapshot", "state", "-filter", 'JobID == "kept"', file))
            self.assertEqual(({one["JobID"] for one in state["Evals"]}, state["Jobs"]), ({"kept"}, []))
            self.ok(agent, "operator", "snapshot", "restore", file)
            self.assertEqual(len(agent.read("/v1/jobs")), 2)
            self.assertEqual(agent.get("/v1/var/db").status, 500)
            self.ok(agent, "var", "put", "new", "key=value")
            self.assertEqual(len(agent.read("/.well-known/jwks.json")["keys"]), 1)
        self.ok(agent, "operator", "snapshot", "restore", whole)
        self.assertEqual(agent.read("/v1/var/db")["Items"], {"password": "hidden"})
        self.assertIn("Invalid filter expression", agent.nomad("operator", "snapshot", "state", "-filter", "ID ==", whole)[2])

        agent.crash()
        self.assertIn("Nothing to migrate", self.ok(agent, "operator", "raft", "migrate-backend", agent.data))
        self.assertIn("no Raft log found", agent.nomad("operator", "raft", "migrate-backend", whole)[2])


if __name__ == "__main__":
    unittest.main()
