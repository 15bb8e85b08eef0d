"""Kills an agent with SIGKILL during task setup. After a restart, the task runs exactly once and nothing is leaked."""

from __future__ import annotations

import http.server
import io
import os
import signal
import tarfile
import threading
import time
import unittest
from typing import Any

import docker_engine
import namespaces
import skips
import support
from support import wait_until

CONFIG = """
server {
  enabled           = true
  bootstrap_expect  = 1
  min_heartbeat_ttl = "1s"
}
client {
  enabled = true
}
"""


class Downloads(http.server.BaseHTTPRequestHandler):
    """Sends half of the file immediately, and the rest when the test allows it."""

    def do_GET(self) -> None:
        gate: threading.Event = getattr(self.server, "gate")
        body: bytes = getattr(self.server, "body")
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        try:
            self.wfile.write(body[:len(body) // 2])
            gate.wait(support.PATIENCE)
            self.wfile.write(body[len(body) // 2:])
        except OSError:
            pass  # the client was killed

    def log_message(self, format: str, *args: Any) -> None:  # pylint: disable=redefined-builtin
        pass


def archive() -> bytes:
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w:gz") as tar:
        entry = tarfile.TarInfo("release")
        text = os.urandom(100_000)
        entry.size = len(text)
        tar.addfile(entry, io.BytesIO(text))
    return out.getvalue()


class KilledAgents(support.TestCase):
    """Provides an artifact server and the assertions to run after an agent was killed."""

    before = ""

    def setUp(self) -> None:
        super().setUp()
        self.server: Any = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Downloads)
        self.server.gate, self.server.body = threading.Event(), archive()
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)
        self.addCleanup(self.server.gate.set)

    def job(self, name: str, driver: str, config: str, more: str = "") -> str:
        return f"""
job "{name}" {{
  group "g" {{
    restart {{
      delay = "200ms"
    }}
    task "t" {{
      driver = "{driver}"
      artifact {{
        source = "http://127.0.0.1:{self.server.server_port}/release.tar.gz"
      }}
      template {{
        data        = "of {{{{ env \\"NOMAD_JOB_NAME\\" }}}}"
        destination = "local/settings"
      }}
      {more}
      config {{
        {config}
      }}
      resources {{
        cpu    = 20
        memory = 20
      }}
    }}
  }}
}}
"""

    def start_again(self, agent: Any) -> None:
        agent.crash()
        agent.start().answers()
        agent.node_is(agent.name, "ready")

    def started_agent(self) -> Any:
        agent = self.agent("one", CONFIG).start().answers()
        agent.node_is("one", "ready")
        self.before = os.path.join(self.folder, "before")  # a snapshot without jobs
        self.assertEqual(agent.nomad("operator", "snapshot", "save", self.before)[0], 0)
        return agent

    def runs_once_and_leaves_nothing(self, agent: Any, jobs: list[str]) -> None:
        """Asserts that each job's task runs exactly once and leaves nothing behind when stopped. Kills and restarts
        the agent after every second job stop."""
        allocs = [agent.running(name)[0]["ID"] for name in jobs]
        for name, alloc in zip(jobs, allocs):
            running = tasks_of(alloc)
            self.assertEqual(len(running), 1, f"{name} runs once: {running}")
        for place, name in enumerate(jobs):
            self.assertEqual(agent.nomad("job", "stop", "-detach", name)[0], 0)
            if place % 2 == 0:
                self.start_again(agent)
        for name in jobs:
            agent.in_state(name, "complete")
        wait_until(lambda: not left_of(allocs, agent.folder), "no process, mount or control group is left")
        self.forget_jobs(agent, allocs)
        known = {alloc["ID"] for alloc in agent.read("/v1/allocations")}
        self.assertEqual(set(os.listdir(os.path.join(agent.data, "alloc"))) - known, {".fetch"})
        self.assertEqual(os.listdir(os.path.join(agent.data, "alloc", ".fetch")), [])

    def forget_jobs(self, agent: Any, allocs: list[str]) -> None:
        """Removes the jobs by restoring a snapshot from before they existed. The client accepts that state once the
        servers' index reaches the last index it saw."""
        code, _, errors = agent.nomad("operator", "snapshot", "restore", self.before)
        self.assertEqual(code, 0, errors)
        for number in range(100):
            self.run_job(agent, f"later-{number}", script="true", kind="batch")
            agent.in_state(f"later-{number}", "complete")
            if not folders_of(allocs, agent.folder):
                return
        self.fail(f"the client keeps {folders_of(allocs, agent.folder)}")


class KilledAgentsTest(KilledAgents):
    def fetchers(self) -> list[str]:
        found = []
        for name in filter(str.isdigit, os.listdir("/proc")):
            try:
                with open(f"/proc/{name}/cmdline", "rb") as file:
                    if b"__fetch" in file.read():
                        found.append(name)
            except OSError:
                pass
        return found

    def test_while_an_artifact_comes_in(self) -> None:
        agent = self.agent("one", CONFIG).start().answers()
        agent.node_is("one", "ready")
        self.run_job(agent, "web", self.job("web", "raw_exec", 'command = "/bin/sh"\n'
                                            'args = ["-c", "echo pid $$; cat local/settings; exec sleep 3600"]'))
        wait_until(self.fetchers, "the artifact is being fetched")
        agent.crash()
        wait_until(lambda: not self.fetchers(), "the fetcher ends with its agent")
        agent.start().answers()
        wait_until(self.fetchers, "it is fetched anew")
        self.server.gate.set()
        alloc, = agent.running("web")
        process = agent.task_process(alloc)
        self.assertIn("of web", agent.logs(alloc))
        task = os.path.join(agent.data, "alloc", alloc["ID"], "t")
        self.assertEqual(sorted(os.listdir(os.path.join(task, "local"))), ["release", "settings"])
        self.assertEqual(os.listdir(os.path.join(agent.data, "alloc", ".fetch")), [])
        self.start_again(agent)
        agent.running("web")
        self.assertTrue(process.lives())

    def test_at_any_moment(self) -> None:
        self.server.gate.set()
        agent = self.started_agent()
        names = [f"moment-{tenths}" for tenths in range(8)]
        for tenths, name in enumerate(names):
            self.run_job(agent, name, self.job(name, "raw_exec", 'command = "/bin/sleep"\nargs = ["3600"]'))
            time.sleep(tenths * 0.02)
            self.start_again(agent)
        self.runs_once_and_leaves_nothing(agent, names)

    def test_while_a_template_waits(self) -> None:
        self.server.gate.set()
        agent = self.started_agent()
        settings = """template {
        data        = "told {{ file \\"local/word\\" }}"
        destination = "local/waits"
      }"""
        self.run_job(agent, "web", self.job("web", "raw_exec", 'command = "/bin/sh"\n'
                                            'args = ["-c", "echo pid $$; cat local/waits; exec sleep 3600"]', settings))
        alloc, = agent.in_state("web", "pending")
        folder = os.path.join(agent.data, "alloc", alloc["ID"], "t", "local")
        for _ in range(2):
            wait_until(lambda: "Missing: file(local/word)" in str(self.alloc(agent, alloc)["TaskStates"]), "it waits")
            self.start_again(agent)
        self.assertEqual(agent.allocs("web", "pending")[0]["ID"], alloc["ID"])
        with open(os.path.join(folder, "word"), "w", encoding="utf-8") as file:
            file.write("this")
        agent.running("web")
        agent.task_process(alloc)
        self.assertIn("told this", agent.logs(alloc))
        self.runs_once_and_leaves_nothing(agent, ["web"])


def environment(process: support.Process) -> list[str]:
    try:
        with open(f"/proc/{process.pid}/environ", encoding="utf-8", errors="replace") as file:
            return file.read().split("\0")
    except OSError:
        return []


def tasks_of(alloc: str) -> list[support.Process]:
    """Returns the running processes whose NOMAD_ALLOC_ID is `alloc`."""
    every = [support.Process(name) for name in os.listdir("/proc") if name.isdigit()]
    return [process for process in every if f"NOMAD_ALLOC_ID={alloc}" in environment(process) and process.lives()]


def folders_of(allocs: list[str], top: str) -> list[str]:
    """Returns the files and folders under `top` that are named after one of these allocations."""
    return [os.path.join(where, name) for where, folders, files in os.walk(top) for name in folders + files
            if any(alloc in name for alloc in allocs)]


def left_of(allocs: list[str], folder: str) -> list[str]:
    """Lists the allocations' remaining processes and cgroups, and the mounts under the agent's folder. Excludes the
    mounts of the allocation and secrets directories, which last as long as those directories."""
    with open("/proc/self/mountinfo", encoding="utf-8") as file:
        lasting = ("/secrets", *(f"/alloc/{alloc}" for alloc in allocs))
        mounts = [line for line in file if f" {folder}/" in line and not line.split()[4].endswith(lasting)]
    return [repr(process) for alloc in allocs for process in tasks_of(alloc)] + folders_of(allocs, "/sys/fs/cgroup") + mounts


class KilledWithIsolatedTasksTest(KilledAgents):
    """Kills the agent while it starts tasks that have their own root file systems, mounts and cgroups."""

    def test_at_any_moment_of_a_start(self) -> None:
        if not namespaces.possible():
            self.skipTest(namespaces.NEEDED)
        self.server.gate.set()
        agent = self.started_agent()
        names = []
        for milliseconds in (0, 20, 40, 60, 80, 120, 200, 400):
            names.append(f"after-{milliseconds}-ms")
            self.run_job(agent, names[-1], self.job(names[-1], "exec", 'command = "sleep"\nargs = ["3600"]'))
            time.sleep(milliseconds / 1000)
            self.start_again(agent)
        self.runs_once_and_leaves_nothing(agent, names)


class KilledBesideDockerTest(KilledAgents):
    engine: docker_engine.Engine

    @classmethod
    def setUpClass(cls) -> None:
        if docker_engine.missing():
            raise unittest.SkipTest(docker_engine.missing())
        cls.engine = docker_engine.Engine()
        cls.addClassCleanup(cls.engine.close)

    def docker_agent(self) -> Any:
        agent = self.agent("one", CONFIG + f'plugin "docker" {{\n  config {{\n    endpoint = "{self.engine.endpoint}"\n'
                                           "    gc {\n      image_delay = \"1s\"\n    }\n  }\n}\n").start().answers()
        self.ready(agent)
        return agent

    def ready(self, agent: Any) -> None:
        node = agent.node_is("one", "ready")["ID"]
        wait_until(lambda: agent.read(f"/v1/node/{node}")["Drivers"]["docker"]["Healthy"], "the driver is healthy")

    def test_while_the_image_is_pulled_and_the_container_made(self) -> None:
        self.server.gate.set()
        agent = self.docker_agent()
        config = f'image = "{self.engine.image}"\ncommand = "sleep"\nargs = ["3600"]'
        for hundredths in (5, 20, 50):
            name = f"moment-{hundredths}"
            self.run_job(agent, name, self.job(name, "docker", config))
            time.sleep(hundredths / 100)
            agent.crash()
            agent.start().answers()
            self.ready(agent)
            alloc, = agent.running(name)
            own = [one for one in self.engine.containers() if one["Names"] == [f"/t-{alloc['ID']}"]]
            self.assertEqual([one["State"] for one in own], ["running"], name)
            self.assertEqual(agent.nomad("job", "stop", "-detach", name)[0], 0)
        wait_until(lambda: not self.engine.containers(), "the containers are removed")
        wait_until(lambda: not self.engine.call("GET", "/images/json")[1], "and their image")

    def test_while_the_registry_hangs(self) -> None:
        self.server.gate.set()
        agent = self.docker_agent()
        self.engine.signal_registry(signal.SIGSTOP)
        self.run_job(agent, "web", self.job("web", "docker", f'image = "{self.engine.image}"'))
        alloc, = agent.in_state("web", "pending")
        wait_until(lambda: "Downloading image" in str(self.alloc(agent, alloc)["TaskStates"]), "the image is being pulled")
        agent.crash()
        self.engine.signal_registry(signal.SIGCONT)
        agent.start().answers()
        agent.running("web")
        self.assertEqual(len(self.engine.containers()), 1)


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
