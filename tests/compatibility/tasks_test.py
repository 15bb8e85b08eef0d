"""Docker and `exec` tasks started by an earlier release keep running after an upgrade (README.md).

If RELEASE_NOMAD_BIN is set, that binary starts the tasks for its release. Otherwise the test uses the stored client
state and an imitation of the supervisor.
"""

from __future__ import annotations

import re
import unittest
import unittest.mock
from typing import Any

import kept_tasks
import namespaces
import releases
import support
from kept_tasks import JOB, TASKS
from support import wait_until


class TaskCases:
    """Test cases that run for each release after the first."""

    release: releases.Release

    def exec_process(self) -> support.Process:
        return support.Process(re.findall(r"^task (\d+)", self.record().read_text(encoding="utf-8"), re.MULTILINE)[0])

    def log_is(self, agent: Any, alloc: Any, task: str, lines: list[str]) -> None:
        wait_until(lambda: self.assertEqual(agent.logs(alloc, "-task", task).split(), lines) is None, f"the log of {task}")

    def stop_job(self, agent: Any) -> None:
        process = self.exec_process()
        self.command(agent, "job", "stop", "-detach", JOB)
        agent.in_state(JOB, "complete")
        self.assertFalse(process.lives())
        self.assertNotIn("running", [container["State"] for container in self.engine.containers()])

    def test_running_tasks_are_taken_over(self) -> None:
        agent = self.client()
        if releases.PROGRAM and releases.of_program(releases.PROGRAM) == self.release:
            with unittest.mock.patch.object(support, "NOMAD", releases.PROGRAM):  # also used for CLI commands
                self.leave_tasks(agent, releases.PROGRAM)
            log = ["ready"]
        else:
            self.unpack(f"{self.release.commit}-tasks")
            self.revive_tasks()
            log = ["ready", "ready"]  # one line is from the archive, and one from the restarted task
        process, container = self.exec_process(), self.only_container()

        agent.start().answers()
        alloc, = agent.running(JOB)
        for task in TASKS:
            self.log_is(agent, alloc, task, log)
            wait_until(lambda: agent.nomad("alloc", "signal", "-s", "SIGUSR1", "-task", task, alloc["ID"])[0] == 0,
                       f"{task} takes a signal")
            self.log_is(agent, alloc, task, [*log, "signalled"])
            wait_until(lambda: self.events(agent, alloc, task)[-1] == "Signaling", "the server has the task's events")
            self.assertEqual(self.events(agent, alloc, task), ["Received", "Task Setup", "Started", "Signaling"])
        self.assertTrue(process.lives())
        self.assertEqual(self.only_container()["State"], container["State"])

        # The agent detects each task's exit and restarts it in the directories that the old release created.
        for task in TASKS:
            self.command(agent, "alloc", "signal", "-s", "SIGUSR2", "-task", task, alloc["ID"])
            self.log_is(agent, alloc, task, [*log, "signalled", "ready"])
            state = wait_until(lambda: (now := self.task_state(agent, alloc, task))["Restarts"] == 1 and now, "one restart")
            self.assertEqual([event["ExitCode"] for event in state["Events"] if event["Type"] == "Terminated"], [3], state)
        self.assertFalse(process.lives())
        self.stop_job(agent)

    def test_tasks_are_started_again_after_a_reboot(self) -> None:
        self.unpack(f"{self.release.commit}-tasks")
        record = self.record()
        record.write_text(re.sub(r"(?m)^boot .*", "boot earlier", record.read_text(encoding="utf-8")), encoding="utf-8")
        agent = self.client().start().answers()
        alloc, = agent.running(JOB)
        for task in TASKS:
            self.log_is(agent, alloc, task, ["ready", "ready"])
        self.assertTrue(self.exec_process().lives())
        self.assertEqual(self.only_container()["State"]["Status"], "running")
        self.stop_job(agent)


releases.add_cases(globals(), TaskCases, kept_tasks.TestCase)


if __name__ == "__main__":
    namespaces.isolate_or_skip()
    unittest.main()
