"""The state that a release leaves at an upgrade: a client with a running Docker task and a running `exec` task.

`leave_tasks` creates this state with the release's binary, and `keep.py` stores it. Processes cannot be stored, so
`revive_tasks` restarts them and writes their new IDs into the stored files. All other bytes are unchanged.
"""

from __future__ import annotations

import json
import os
import pathlib
import re
import subprocess
import sys
from typing import Any

import docker_engine
import kept
import support
from support import wait_until

JOB = "both"
TASKS = ("container", "process")
IMAGE = "kept:1"
SCRIPT = "trap 'echo signalled' USR1; trap 'exit 3' USR2; trap 'exit 0' TERM; echo ready; while :; do sleep 1000 & wait; done"
TASK = """
    task "%s" {
      driver = "%s"
      config {
        %s
        command = "/bin/sh"
        args    = ["-c", "%s"]
      }
      resources {
        cpu    = 20
        memory = 32
      }
    }"""
JOB_FILE = f"""
job "{JOB}" {{
  group "g" {{
    restart {{
      delay = "100ms"
    }}
    update {{
      min_healthy_time = "100ms"
    }}
    {TASK % ("container", "docker", f'image = "{IMAGE}"', SCRIPT)}
    {TASK % ("process", "exec", "", SCRIPT)}
  }}
}}
"""
# Field numbers in a client's `tasks-ALLOC` file: the path to a task handle, and the handle's fields. They are the same
# in all releases.
PATH_TO_HANDLE = (2, 2, 3)
PID, START_TICKS, BOOT_ID, CONTAINER = 1, 2, 3, 4


def varint(number: int) -> bytes:
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def read_varint(data: bytes, at: int) -> tuple[int, int]:
    """Returns the varint at offset `at`, and its end offset."""
    if data[at] < 0x80:
        return data[at], at + 1
    rest, end = read_varint(data, at + 1)
    return data[at] & 0x7F | rest << 7, end


def with_fields(message: bytes, path: tuple[int, ...], values: dict[int, Any]) -> bytes:
    """Returns the protobuf message with existing fields of the nested messages at `path` replaced by `values`."""
    out, at = b"", 0
    while at < len(message):
        tag, at = read_varint(message, at)
        value: Any
        value, at = read_varint(message, at)
        assert tag & 7 in (0, 2), "only numbers and strings are expected"
        if tag & 7 == 2:
            value, at = message[at:at + value], at + value
        if not path:
            value = values.get(tag >> 3, value)
        elif tag >> 3 == path[0]:
            value = with_fields(value, path[1:], values)
        out += varint(tag) + (varint(value) if isinstance(value, int) else varint(len(value)) + value)
    return out


class TestCase(kept.TestCase):
    engine: docker_engine.Engine

    @classmethod
    def setUpClass(cls) -> None:
        cls.engine = docker_engine.Engine()
        cls.addClassCleanup(cls.engine.close)
        cls.docker("POST", "/images/create?fromSrc=-&repo={}&tag={}".format(*IMAGE.split(":")), docker_engine.busybox_root())

    @classmethod
    def docker(cls, method: str, target: str, body: Any = None) -> Any:
        status, answer = cls.engine.call(method, target, body)
        assert status < 300, f"{method} {target}: {status} {answer}"
        return answer

    def tearDown(self) -> None:
        for container in self.engine.containers():
            self.engine.call("DELETE", f"/containers/{container['Id']}?force=1")

    def client(self) -> Any:
        return self.kept_agent("one", kept.SERVER + kept.CLIENT +
                               f'plugin "docker" {{\n  config {{\n    endpoint = "{self.engine.endpoint}"\n  }}\n}}\n')

    def only_container(self) -> Any:
        container, = self.engine.containers()
        return self.docker("GET", f"/containers/{container['Id']}/json")

    def record(self) -> pathlib.Path:
        """Returns the path of the record that the `exec` task's supervisor writes."""
        path, = pathlib.Path(self.kept).glob("data/client/tasks/*/process/record")
        return path

    def leave_tasks(self, agent: Any, program: str) -> None:
        """Starts `agent` with `program`, runs the job, and stops the agent as an upgrade does."""
        agent.start(program=program).answers().node_is("one", "ready")
        self.assertTrue(os.path.samefile(f"/proc/{agent.process.pid}/exe", program))
        self.run_job(agent, JOB, JOB_FILE)
        alloc, = agent.running(JOB)
        wait_until(lambda: all(agent.logs(alloc, "-task", task) == "ready\n" for task in TASKS), "both tasks are ready")
        wait_until(lambda: agent.read(f"/v1/job/{JOB}/deployment")["Status"] == "successful", "the deployment ends")
        agent.process.terminate()
        agent.ended()

    def revive_tasks(self) -> None:
        """Starts the tasks of the unpacked archive, without an agent."""
        stored = json.loads(self.read_kept("container.json"))
        container = self.docker("POST", f"/containers/create?name={stored['Name']}",
                                stored["Config"] | {"HostConfig": stored["HostConfig"]})["Id"]
        self.docker("POST", f"/containers/{container}/start")
        record = self.record()
        journal = record.parents[1] / "container/output"
        journal.write_bytes(journal.read_bytes().replace(stored["Id"].encode(), container.encode()))

        alloc = record.parents[1].name
        directory = os.path.join(self.kept, "data/alloc", alloc, "process")
        os.symlink(os.path.join(kept.HERE, "old_supervisor.py"), os.path.join(self.folder, "__supervise"))
        process = subprocess.Popen([sys.executable, "__supervise", alloc, "process", record], cwd=self.folder, text=True,
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        assert process.stdin and process.stdout
        print(json.dumps({"command": ["/bin/sh", "-c", SCRIPT], "directory": directory}), file=process.stdin, flush=True)
        supervisor, task = support.Process(process.pid), support.Process(process.stdout.readline())

        boot = pathlib.Path("/proc/sys/kernel/random/boot_id").read_text(encoding="utf-8").strip()
        lines = {"boot": boot, "supervisor": f"{supervisor.pid} {supervisor.started}", "task": f"{task.pid} {task.started}"}
        record.write_text(re.sub(r"^(boot|supervisor|task) .*", lambda line: f"{line[1]} {lines[line[1]]}",
                                 record.read_text(encoding="utf-8"), flags=re.MULTILINE), encoding="utf-8")
        state = pathlib.Path(self.kept, f"data/client/tasks-{alloc}")
        state.write_bytes(with_fields(state.read_bytes(), PATH_TO_HANDLE, {
            PID: task.pid, START_TICKS: int(task.started), BOOT_ID: boot.encode(), CONTAINER: container.encode()}))
