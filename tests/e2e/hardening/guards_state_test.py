"""A server can read back everything it accepted, and agents reject foreign or rolled-back state."""

from __future__ import annotations

import contextlib
import http.client
import json
import pathlib
import re
import shutil
import signal
import unittest
from typing import Any

import support
from cluster import Cluster
from support import Agent, wait_until

ALONE = "server {\n  enabled = true\n  bootstrap_expect = 1\n  %s\n}\n"


def put(agent: Agent, path: str) -> None:
    """Waits until a write of the variable `path` is acknowledged."""
    wait_until(lambda: agent.request("PUT", f"/v1/var/{path}", {"Items": {"k": "v"}}).status == 200, f"{path} is written")


def variables(agent: Agent) -> set[str]:
    """Returns the variable paths in this server's local state, using a stale read."""
    return {variable["Path"] for variable in agent.read("/v1/vars?stale")}


def voters(agent: Agent) -> dict[str, str]:
    """Returns the Raft ID of each voter, keyed by address."""
    servers = agent.read("/v1/operator/raft/configuration")["Servers"]
    return {server["Address"]: server["ID"] for server in servers if server["Voter"]}


def contents(folder: pathlib.Path) -> dict[str, bytes | None]:
    return {str(path.relative_to(folder)): path.read_bytes() if path.is_file() else None for path in folder.rglob("*")}


class RestartTest(support.TestCase):
    def test_accepted_scaling_messages_survive_a_snapshot_a_restart_and_a_restore(self) -> None:
        server = self.agent("alone", ALONE % 'raft_snapshot_threshold = 4\n  raft_snapshot_interval = "100ms"').start().answers()
        put(server, "ready")  # write immediately after startup, when there may be no root key yet
        self.run_job(server, "scaled", count=0)

        def scale(message: str) -> support.Response:
            return server.request("POST", "/v1/job/scaled/scale", {"Target": {"Group": "work"}, "Message": message})

        def messages() -> list[str]:
            return [event["Message"] for event in server.read("/v1/job/scaled/scale")["TaskGroups"]["work"]["Events"]]

        limit = 16 << 10
        refused = scale("x" * (limit + 1))
        self.assertEqual(refused.status, 413)
        self.assertIn(f"the limit is {limit} bytes", refused.text())
        # The agent may close the connection before it has read the whole oversized body.
        with contextlib.suppress(OSError):
            self.assertEqual(scale("x" * (14 << 20)).status, 413)
        accepted = [letter * limit for letter in "abcde"]
        index = max(scale(message).json()["Index"] for message in accepted)

        def has_snapshot() -> bool:
            put(server, "filler")
            return any(int(found) >= index for found in re.findall(r"snapshot complete up to: index=(\d+)", server.output()))

        wait_until(has_snapshot, "a snapshot holds the messages")
        archive = server.get("/v1/operator/snapshot")
        self.assertEqual(archive.status, 200)
        server.crash()
        server.start().answers()
        self.assertEqual(wait_until(messages, "the job is back"), accepted[::-1])
        self.assertEqual(scale("after the archive").status, 200)
        restored = server.request("PUT", "/v1/operator/snapshot", archive.body)
        self.assertEqual(restored.status, 200, restored.text())
        self.assertEqual(wait_until(messages, "the job is restored"), accepted[::-1])

    def test_a_restarted_server_never_calls_a_valid_token_unknown(self) -> None:
        server = self.agent("alone", ALONE % "" + "acl {\n  enabled = true\n}\n").start().answers()
        made = wait_until(lambda: (got := server.request("PUT", "/v1/acl/bootstrap")).status == 200 and got, "a token")
        token = made.json()["SecretID"]

        def verdict() -> int | None:
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", server.http, timeout=support.PATIENCE)) as link:
                link.request("GET", "/v1/event/stream?topic=Service", headers={"X-Nomad-Token": token})
                status = link.getresponse().status
            return status if status < 500 else None

        for _ in range(3):
            server.signal(signal.SIGTERM)
            server.ended()
            server.start()
            self.assertEqual(wait_until(verdict, "the server judges the token"), 200)
        token = "11111111-2222-3333-4444-555555555555"
        self.assertEqual(verdict(), 403)


class RejoinTest(support.TestCase):
    def test_a_healthy_cluster_survives_a_crash_after_a_server_has_left_and_rejoined(self) -> None:
        # The rejoining server must become a voter without waiting for server_stabilization_time.
        cluster = Cluster(self, clients=0, leave=True, more='autopilot {\n  server_stabilization_time = "1h"\n}\n')
        leader, returning = cluster.leader(), cluster.followers()[0]
        returning.signal(signal.SIGTERM)
        returning.ended()
        wait_until(lambda: len(voters(leader)) == 2, "it has left")
        returning.start().answers()

        def healthy_with_three() -> Any:
            health = leader.read("/v1/operator/autopilot/health")
            return health["Healthy"] and len(health["Servers"]) == 3 and health

        health = wait_until(healthy_with_three, "the cluster is healthy")
        self.assertEqual([server["Voter"] for server in health["Servers"]], [True] * 3)
        put(returning, "before")
        cluster.leader().crash()
        put(cluster.leader(), "after")


class OlderCopyTest(support.TestCase):
    def copy_of(self, cluster: Cluster, server: Agent) -> str:
        """Kills a follower, copies its data directory and restarts it. Returns the path of the copy."""
        put(cluster.leader(), "before")
        cluster.caught_up(server)
        server.crash()
        copy = shutil.copytree(server.data, f"{self.folder}/copy")
        server.start().answers()
        put(cluster.leader(), "after-the-copy")
        cluster.caught_up(server)
        return copy

    @staticmethod
    def put_back(server: Agent, copy: str) -> None:
        server.crash()
        shutil.rmtree(server.data)
        shutil.move(copy, server.data)

    def test_writes_lost_through_an_older_copy_are_reported_and_kept_in_a_file(self) -> None:
        cluster = Cluster(self, clients=0)
        copied = cluster.followers()[0]
        copy = self.copy_of(cluster, copied)
        holder = cluster.leader()
        absent, = (server for server in cluster.followers() if server is not copied)
        absent.crash()
        lost = [f"later/{number}" for number in range(4)]
        for path in lost:
            put(holder, path)
        put(holder, "filler")  # the commit index reaches the disk with the next entry
        holder.crash()
        self.put_back(copied, copy)

        copied.start()
        absent.start()
        put(copied, "meanwhile")
        holder.start()
        wait_until(lambda: holder.runs() and "meanwhile" in variables(holder), "the holder follows the new leader")
        self.assertEqual(variables(holder) & set(lost), set())
        reports = [line for line in holder.output().splitlines() if "DATA LOSS" in line]
        self.assertEqual(len(reports), 1, "one line reports the loss")
        self.assertIn("[ERROR]", reports[0])
        kept, = pathlib.Path(holder.data, "server/raft/lost").iterdir()
        self.assertIn(f"server/raft/lost/{kept.name}", reports[0])
        commands = json.dumps([json.loads(line)["Command"] for line in kept.read_text().splitlines()])
        self.assertEqual(re.findall(r'"(later/\d|before|meanwhile)"', commands), lost)

    def test_a_follower_from_an_older_copy_stops_until_its_folder_is_moved_away(self) -> None:
        cluster = Cluster(self, clients=0)
        copied, other = cluster.followers()
        copy = self.copy_of(cluster, copied)
        address = f"127.0.0.1:{copied.rpc}"
        old_id = voters(other)[address]
        # With the third server down, an acknowledged write proves that the follower has confirmed it.
        other.crash()
        put(cluster.leader(), "confirmed")
        other.start().answers()
        cluster.caught_up(other)
        self.put_back(copied, copy)

        def is_refused() -> None:
            seen = len(copied.output())
            copied.start()
            wait_until(lambda: not copied.runs(), "the older copy stops")
            self.assertEqual(copied.ended(), 1)
            self.assertRegex(copied.output()[seen:], "data is an older copy.*Move the directory .*server away")

        is_refused()
        # The server has recorded that its data is an older copy, so it refuses to start even when no other server is
        # running.
        others = cluster.living()
        for server in others:
            server.crash()
        is_refused()
        for server in others:
            server.start().answers()

        shutil.move(f"{copied.data}/server", f"{self.folder}/moved-away")
        copied.start().answers()
        wait_until(lambda: voters(other)[address] != old_id, "it votes under a new ID")
        wait_until(lambda: "confirmed" in variables(copied), "it has the write that the copy lacked")


class ForeignFolderTest(support.TestCase):
    def is_refused(self, config: str, files: dict[str, bytes], message: str) -> None:
        """Writes `files` into one folder of the data directory. Asserts that the agent refuses to start with `message`
        and leaves that folder unchanged."""
        agent = self.agent("ours", config)
        for name, data in files.items():
            path = pathlib.Path(agent.data, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(data)
        folder, = pathlib.Path(agent.data).iterdir()
        before = contents(folder)
        for _ in range(2):
            seen = len(agent.output())
            agent.start()
            wait_until(lambda: not agent.runs(), "the agent stops")
            self.assertEqual(agent.ended(), 1)
            self.assertRegex(agent.output()[seen:], message)
            self.assertEqual(contents(folder), before)

    def test_the_folder_of_a_client_of_hashicorps_nomad_is_refused_and_left_unchanged(self) -> None:
        self.is_refused(f'client {{\n  enabled = true\n  servers = ["127.0.0.1:{support.free_port()}"]\n}}\n',
                        {"client/state.db": b"a Bolt database", "client/client-id": b"5b3c1a52-7f0e-4c1d-9a77-0d2f6c8e4b10",
                         "client/secret-id": b"0e6f2d94-3a81-4b5c-8c02-7d19e5a4f6b3"},
                        "client/state.db was written by a HashiCorp Nomad client.*migrate adopt.*empty data_dir")

    def test_the_folder_of_a_server_of_hashicorps_nomad_is_refused_and_left_unchanged(self) -> None:
        self.is_refused(ALONE % "",
                        {"server/raft/raft.db": b"a Bolt database", "server/raft/version": b"3",
                         "server/raft/peers.info": b"a description of peers.json",
                         "server/raft/snapshots/2-8192-1700000000000/state.bin": b"a snapshot",
                         "server/node-id": b"5b3c1a52-7f0e-4c1d-9a77-0d2f6c8e4b10", "server/serf/snapshot": b"clock: 1\n"},
                        "server/raft/raft.db is the state of a server of HashiCorp's Nomad.*migrate adopt.*empty data_dir")


if __name__ == "__main__":
    unittest.main()
