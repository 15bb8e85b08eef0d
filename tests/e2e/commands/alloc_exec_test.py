"""Tests `alloc exec` and the resource usage of tasks and hosts."""

from __future__ import annotations

import os
import pty
import signal
import subprocess
import unittest
from typing import Any

import support
from support import PATIENCE, wait_until

JOB = """
job "shop" {
  datacenters = ["*"]
  group "web" {
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "while :; do i=0; while [ $i -lt 2000 ]; do i=$((i + 1)); done; sleep 0.01; done"]
      }
      env { SHOP = "open" }
      resources {
        cpu    = 50
        memory = 32
      }
    }
    task "aside" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["3600"]
      }
      resources {
        cpu    = 20
        memory = 10
      }
    }
  }
}
"""


class Terminal:
    """Runs the CLI in a pseudo-terminal."""

    def __init__(self, agent: Any, *arguments: str) -> None:
        self.other_end, end = pty.openpty()
        os.set_blocking(self.other_end, False)
        environment = {**os.environ, **agent.cli_variables(), "TERM": "xterm"}
        self.process = subprocess.Popen([support.NOMAD, *arguments], stdin=end, stdout=end, stderr=end, env=environment,
                                        start_new_session=True)
        os.close(end)
        self.shown = ""

    def type(self, keys: str) -> None:
        os.write(self.other_end, keys.encode())

    def shows(self, text: str) -> None:
        def look() -> bool:
            try:
                self.shown += os.read(self.other_end, 65536).decode(errors="replace")
            except OSError:
                pass
            return text in self.shown
        wait_until(look, f"{text!r} is on the terminal")

    def ended(self) -> int:
        return self.process.wait(PATIENCE)


class AllocExecTest(support.TestCase):
    def cluster(self) -> tuple[Any, Any]:
        """Starts a server and a separate client, so that the server forwards requests to the client."""
        if support.SHAPE == "production":
            client = self.dev_agent(local=True)
            return next(agent for agent in self.agents if agent is not client), client
        server = self.agent("server", "server {\n  enabled = true\n  bootstrap_expect = 1\n}").start().answers()
        client = self.agent("client", f'client {{\n  enabled = true\n  servers = ["127.0.0.1:{server.rpc}"]\n}}')
        client.start().answers()
        server.node_is("client", "ready")
        return server, client

    def processes_with(self, argument: bytes) -> list[Any]:
        """Returns the task processes whose last argument is `argument`."""
        found = []
        for process in support.processes_in(self.folder):
            try:
                with open(f"/proc/{process.pid}/cmdline", "rb") as file:
                    if file.read().endswith(argument + b"\0"):
                        found.append(process)
            except (FileNotFoundError, ProcessLookupError):
                pass
        return found

    def runs_the_command(self, agent: Any, alloc: str) -> None:
        def run(*command: str, stdin: str = "") -> tuple[int, str, str]:
            return agent.nomad("alloc", "exec", "-task", "main", alloc, *command, stdin=stdin)
        self.assertEqual(run("sh", "-c", "echo $SHOP; echo no >&2; exit 7"), (7, "open\n", "no\n"))
        self.assertEqual(run("cat", stdin="hello\n"), (0, "hello\n", ""))
        self.assertEqual(run("wc", "-c", stdin="x" * 3_000_000), (0, "3000000\n", ""))
        code, output, errors = run("head", "-c", "3000000", "/dev/zero")
        self.assertEqual((code, len(output), errors), (0, 3_000_000, ""))
        code, _, errors = run("nosuch")
        self.assertEqual(code, 1)
        self.assertIn('failed to exec into task: exec: "nosuch": executable file not found in $PATH', errors)

    def test_commands_run_in_tasks_whoever_is_asked(self) -> None:
        server, client = self.cluster()
        self.run_job(server, "shop", JOB)
        alloc, = server.running("shop")
        self.runs_the_command(server, alloc["ID"])
        self.runs_the_command(client, alloc["ID"])

    def test_input_may_wait_for_longer_than_a_heartbeat(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "shop")
        command = ("alloc", "exec", agent.running("shop")[0]["ID"], "sh", "-c", "sleep 11; wc -c")
        self.assertEqual(agent.nomad(*command, stdin="x" * 40_000_000, timeout=2 * PATIENCE), (0, "40000000\n", ""))

    def test_a_command_ends_with_whoever_talks_to_it(self) -> None:
        server, _ = self.cluster()
        self.run_job(server, "shop", JOB)
        alloc, = server.running("shop")
        talk = subprocess.Popen([support.NOMAD, "alloc", "exec", "-task", "main", alloc["ID"], "sleep", "3601"],
                                env={**os.environ, **server.cli_variables()}, stdin=subprocess.PIPE)
        wait_until(lambda: self.processes_with(b"3601"), "the command runs")
        talk.send_signal(signal.SIGKILL)
        talk.wait()
        wait_until(lambda: self.processes_with(b"3601") == [], "the command has ended")

    def test_a_terminal_is_the_command_s_own(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "shop", JOB)
        alloc, = agent.running("shop")
        terminal = Terminal(agent, "alloc", "exec", "-task", "main", alloc["ID"], "/bin/sh")
        terminal.type("test -t 0 && echo it is $((40 + 2))\r")
        terminal.shows("it is 42")
        terminal.type("sleep 3602\r")
        wait_until(lambda: self.processes_with(b"3602"), "it sleeps")
        terminal.type("\x03")  # ^C ends the sleep, not the session
        terminal.type("echo still $((40 + 3))\r")
        terminal.shows("still 43")
        terminal.type("exit 5\r")
        self.assertEqual(terminal.ended(), 5)
        terminal = Terminal(agent, "alloc", "exec", "-task", "main", alloc["ID"], "/bin/sh")
        terminal.type("echo here $((40 + 4))\r")
        terminal.shows("here 44")
        terminal.type("~.")
        terminal.shows("Connection closed")
        self.assertEqual(terminal.ended(), 1)

    def test_who_forbids_it_is_obeyed(self) -> None:
        agent = self.dev_agent("client {\n  disable_remote_exec = true\n}")
        self.run_job(agent, "shop", JOB)
        alloc, = agent.running("shop")
        code, _, errors = agent.nomad("alloc", "exec", "-task", "main", alloc["ID"], "true")
        self.assertEqual(code, 1)
        self.assertIn("Permission denied", errors)

    def test_usage_is_told_of_tasks_and_hosts(self) -> None:
        server, _ = self.cluster()
        self.run_job(server, "shop", JOB)
        alloc, = server.running("shop")
        use = server.read(f"/v1/client/allocation/{alloc['ID']}/stats")
        self.assertEqual(set(use["Tasks"]), {"main", "aside"})
        self.assertGreater(use["Tasks"]["main"]["ResourceUsage"]["CpuStats"]["Percent"], 1)
        self.assertLess(use["Tasks"]["aside"]["ResourceUsage"]["CpuStats"]["Percent"], 1)
        memory = [task["ResourceUsage"]["MemoryStats"]["RSS"] for task in use["Tasks"].values()]
        self.assertTrue(all(100_000 < bytes_ < 50_000_000 for bytes_ in memory), memory)
        self.assertEqual(use["ResourceUsage"]["MemoryStats"]["RSS"], sum(memory))
        one = server.read(f"/v1/client/allocation/{alloc['ID']}/stats?task=aside")
        self.assertEqual(set(one["Tasks"]), {"aside"})

        host = server.read(f"/v1/client/stats?node_id={alloc['NodeID']}")
        self.assertEqual(len(host["CPU"]), os.cpu_count())
        for cpu in host["CPU"]:
            self.assertAlmostEqual(cpu["Idle"] + cpu["TotalPercent"], 100, delta=0.1)
        self.assertGreater(host["Memory"]["Total"], host["Memory"]["Available"])
        code, output, errors = server.nomad("node", "status", "-stats", alloc["NodeID"])
        self.assertEqual((code, errors), (0, ""))
        self.assertIn("Host Resource Utilization", output)


if __name__ == "__main__":
    unittest.main()
