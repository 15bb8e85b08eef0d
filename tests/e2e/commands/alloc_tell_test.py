"""Tests restarting and signalling running tasks."""

from __future__ import annotations

import unittest

import support
from support import wait_until

SCRIPT = "trap 'echo hangup' HUP; echo pid $$; while :; do sleep 0.1; done"


class AllocTellTest(support.TestCase):
    def test_tasks_start_again_and_get_signals(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "loop", script=SCRIPT)
        alloc, = agent.running("loop")
        process = agent.task_process(alloc)

        self.assertEqual(agent.nomad("alloc", "signal", "-s", "SIGHUP", alloc["ID"][:8], "main"), (0, "", ""))
        wait_until(lambda: "hangup" in agent.logs(alloc), "the task got the signal")
        self.assertTrue(process.lives())

        self.assertEqual(agent.nomad("alloc", "restart", alloc["ID"][:8]), (0, "", ""))
        self.assertNotEqual(agent.task_process(alloc, start=2), process)
        wait_until(lambda: self.task_state(agent, alloc)["Restarts"] == 1, "the servers know of it")
        events = [event["DisplayMessage"] for event in self.task_state(agent, alloc)["Events"]]
        self.assertIn("User requested running tasks to restart", events)

    def test_all_tasks_begin_again_in_their_order(self) -> None:
        agent = self.dev_agent()
        first = '''task "first" {
            driver = "raw_exec"
            lifecycle { hook = "prestart" }
            config {
              command = "/bin/sh"
              args    = ["-c", "echo once >> $NOMAD_ALLOC_DIR/times"]
            }
            logs {
              max_files     = 1
              max_file_size = 1
            }
          }'''
        self.run_job(agent, "loop", script="cat $NOMAD_ALLOC_DIR/times; echo end; sleep 1000", group=first)
        alloc, = agent.running("loop")
        wait_until(lambda: "end" in agent.logs(alloc, "-task", "main"), "it started")
        self.assertEqual(agent.nomad("alloc", "restart", "-all-tasks", alloc["ID"]), (0, "", ""))
        wait_until(lambda: agent.logs(alloc, "-task", "main").split() == ["once", "end", "once", "once", "end"], "both ran again")
        agent.nomad("job", "stop", "-detach", "loop")
        agent.in_state("loop", "complete")
        code, _, errors = agent.nomad("alloc", "restart", "-all-tasks", alloc["ID"])
        self.assertEqual(code, 1)
        self.assertIn("restart of an alloc that should not run", errors)

    def test_what_cannot_be_told_is_refused_with_a_reason(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "loop", script=SCRIPT)
        alloc, = agent.running("loop")
        for arguments, why in ((("alloc", "signal", "-s", "SIGNAL", alloc["ID"]), 'invalid signal "SIGNAL"'),
                               (("alloc", "restart", alloc["ID"], "other"), "Could not find task named: other")):
            code, _, errors = agent.nomad(*arguments)
            self.assertEqual(code, 1)
            self.assertIn(why, errors)
        agent.nomad("job", "stop", "-detach", "loop")
        agent.in_state("loop", "complete")
        for task, why in (((), "restart of an alloc that should not run"), (("main",), "Task not running")):
            code, _, errors = agent.nomad("alloc", "restart", alloc["ID"], *task)
            self.assertEqual(code, 1)
            self.assertIn(why, errors)


if __name__ == "__main__":
    unittest.main()
