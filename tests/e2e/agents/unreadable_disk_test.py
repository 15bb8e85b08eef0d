"""If a disk read fails at startup, the agent exits with the path and cause, and leaves the disk unchanged. The next
start recovers all data."""

import errno
import hashlib
import os
import unittest

import support
from support import wait_until

SERVER = """
server {
  enabled                = true
  bootstrap_expect       = 1
  raft_snapshot_threshold = 8
  raft_snapshot_interval = "100ms"
}
"""
CLIENT = """
client {
  enabled = true
}
"""


def tree(folder: str) -> dict[str, str]:
    """Returns all entries under the folder, keyed by path, with a hash of each file's contents."""
    found = {}
    for where, folders, files in os.walk(folder):
        for name in folders:
            found[os.path.join(where, name)] = "folder"
        for name in files:
            path = os.path.join(where, name)
            if not os.path.isfile(path):  # the socket of a task
                continue
            with open(path, "rb") as file:
                found[path] = hashlib.sha256(file.read()).hexdigest()
    return found


def failing(call: str, path: str, error: int = errno.EIO, times: int = 1) -> list[str]:
    return [support.FAILING_READ, call, path, str(error), str(times)]


class UnreadableDiskTest(support.TestCase):
    def ends(self, agent: support.Agent, call: str, path: str, wanted: str) -> None:
        """Asserts that the agent exits with `wanted` in its output when `path` cannot be read."""
        before, told = tree(agent.data), len(agent.output())
        agent.start(through=failing(call, path))
        self.assertEqual(agent.ended(), 1, f"{call} {path}: {agent.output()[told:]}")
        self.assertIn(wanted, agent.output()[told:])
        self.assertEqual(tree(agent.data), before, f"{call} {path} changed the disk")

    def test_a_start_that_cannot_read_ends_and_changes_nothing(self) -> None:
        agent = self.agent("one", SERVER + CLIENT).start().answers()
        node = agent.node_is("one", "ready")["ID"]
        self.run_job(agent, "steady")
        process = agent.task_process(agent.running("steady")[0])
        snapshots = os.path.join(agent.data, "server", "raft", "snapshots")
        for number in range(8):
            self.run_job(agent, f"more-{number}", count=0)
        wait_until(lambda: any(name.endswith(".snapshot") for name in os.listdir(snapshots)), "a snapshot is written")
        agent.crash()

        def some(folder: str, end: str) -> str:
            return min(name for name in os.listdir(os.path.join(agent.data, folder)) if name.endswith(end))

        log, raft = "server/raft/wal", "server/raft"
        snapshot = f"{raft}/snapshots/{some(f'{raft}/snapshots', '.snapshot')}"
        segment = f"{log}/{some(log, '.wal')}"
        for call, path in (("list", "server"), ("stat", "server/has-log"), ("read", "server/node-id"),
                           ("list", raft), ("open", log), ("list", log), ("stat", segment), ("open", segment),
                           ("read", segment), ("list", f"{raft}/snapshots"), ("read", snapshot),
                           ("list", "client"), ("stat", "client/client-id"), ("read", "client/secret-id")):
            self.ends(agent, call, os.path.join(agent.data, path), f"{call} {path}: Input/output error")
        # The agent must also exit if it cannot read the record that it needs to reattach to the task.
        records = [path for path in tree(os.path.join(agent.data, "client", "tasks")) if path.endswith("/record")]
        self.assertEqual(len(records), 1)
        self.ends(agent, "read", records[0], f"read {records[0]}: input/output error")
        self.ends(agent, "list", os.path.join(agent.data, "client", "tasks"), "client/tasks: input/output error")

        agent.start().answers()
        self.assertEqual(agent.node_is("one", "ready")["ID"], node)
        wait_until(lambda: len(agent.read("/v1/jobs")) == 9, "all jobs are there")
        agent.running("steady")
        self.assertTrue(process.lives())
        self.assertEqual(agent.logs(agent.running("steady")[0]).count("pid "), 1, "nothing was started a second time")

    def test_a_shortage_that_passes_ends_nothing(self) -> None:
        agent = self.agent("one", SERVER).start().answers()
        self.run_job(agent, "kept", count=0)
        agent.crash()
        agent.start(through=failing("list", os.path.join(agent.data, "server", "raft", "wal"), errno.ENFILE, 3))
        agent.answers()
        wait_until(lambda: len(agent.read("/v1/jobs")) == 1, "the job is there")

    def test_half_a_configuration_is_none(self) -> None:
        folder = os.path.join(self.folder, "conf.d")
        os.mkdir(folder)
        for name, text in (("a.hcl", 'name = "a"\n'), ("b.hcl", SERVER)):
            self.write(os.path.join("conf.d", name), text)
        agent = self.agent("one", flags=("-config", folder))
        os.mkdir(agent.data)
        for call, path in (("list", folder), ("open", f"{folder}/b.hcl"), ("read", f"{folder}/b.hcl")):
            self.ends(agent, call, path, f"Error loading configuration from {path}: Input/output error")


if __name__ == "__main__":
    unittest.main()
