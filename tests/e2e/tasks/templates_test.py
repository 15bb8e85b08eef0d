"""Tests each change_mode for templates that change while a task runs."""

from __future__ import annotations

import os
import time
import unittest
from typing import Any

import support
from support import wait_until

# The task prints its PID, and prints the rendered settings at startup and on each SIGHUP.
SCRIPT = """
trap 'echo hangup with $(cat local/settings)' HUP
echo pid $$
echo begun with $(cat local/settings)
while :; do sleep 0.1; done
"""
MORE = {
    "restart": 'change_mode = "restart"',
    "signal": 'change_mode   = "signal"\n  change_signal = "SIGHUP"',
    "noop": 'change_mode = "noop"',
    "script": """change_mode = "script"
  change_script {
    command = "/bin/sh"
    args    = ["-c", "cat $NOMAD_TASK_DIR/settings >>$NOMAD_TASK_DIR/reloaded"]
  }""",
}


def template(destination: str, more: str) -> str:
    return f"""template {{
  data        = "the {{{{ file \\"local/word\\" }}}}"
  destination = "{destination}"
  {more}
  wait {{
    min = "200ms"
    max = "1s"
  }}
}}
"""


class TemplatesTest(support.TestCase):
    def begin(self, agent: Any, name: str, templates: str) -> tuple[Any, support.Process]:
        """Runs a job whose templates render "first". Returns its allocation and process."""
        self.run_job(agent, name, script=SCRIPT, task=templates)
        alloc, = agent.in_state(name, "pending")
        self.tell(agent, alloc, "first")
        agent.running(name)
        process = agent.task_process(alloc)
        wait_until(lambda: "begun with the first" in agent.logs(alloc), "it has begun")
        return alloc, process

    def local(self, agent: Any, alloc: Any, name: str) -> str:
        return os.path.join(agent.data, "alloc", alloc["ID"], "main", "local", name)

    def tell(self, agent: Any, alloc: Any, word: str) -> None:
        path = self.local(agent, alloc, "word")
        wait_until(lambda: os.path.isdir(os.path.dirname(path)), "the task's folder is there")
        with open(path + ".new", "w", encoding="utf-8") as file:
            file.write(word)
        os.rename(path + ".new", path)

    def text(self, agent: Any, alloc: Any, name: str) -> str:
        with open(self.local(agent, alloc, name), encoding="utf-8") as file:
            return file.read()

    def events(self, agent: Any, alloc: Any) -> list[str]:
        return [f"{event['Type']}: {event['DisplayMessage']}" for event in self.task_state(agent, alloc)["Events"]]

    def started_agent(self) -> Any:
        return self.combined_agent("one", "server {\n  enabled          = true\n  bootstrap_expect = 1\n}\n"
                                          "client {\n  enabled = true\n}\n")

    def test_each_change_mode(self) -> None:
        agent = self.started_agent()
        begun = {mode: self.begin(agent, mode, template("local/settings", more + '\n  splay = "0s"'))
                 for mode, more in MORE.items()}
        for alloc, _ in begun.values():
            self.tell(agent, alloc, "second")
        for mode, (alloc, _) in begun.items():
            wait_until(lambda: self.text(agent, alloc, "settings") == "the second", f"{mode}: it is written anew")

        alloc, process = begun["restart"]
        self.assertNotEqual(agent.task_process(alloc, start=2), process)
        wait_until(lambda: "begun with the second" in agent.logs(alloc), "it starts with what is new")
        self.assertFalse(process.lives())
        restarted = "Restart Signaled: Template with change_mode restart re-rendered"
        wait_until(lambda: restarted in self.events(agent, alloc), "the servers hear why")

        alloc, process = begun["signal"]
        wait_until(lambda: "hangup with the second" in agent.logs(alloc), "it gets the signal when the file is there")
        signalled = "Signaling: Task being sent signal SIGHUP: Template re-rendered"
        wait_until(lambda: signalled in self.events(agent, alloc), "the servers have the event")

        alloc, process = begun["script"]
        wait_until(lambda: self.text(agent, alloc, "reloaded") == "the second", "the script has run once")

        for mode in ("signal", "noop", "script"):
            alloc, process = begun[mode]
            self.assertTrue(process.lives(), mode)
            self.assertEqual(agent.logs(alloc).count("begun"), 1, mode)
        self.assertEqual(len(self.events(agent, begun["noop"][0])), 3, "nothing is told of a noop")

    def test_changes_that_come_together_are_one_restart_within_splay(self) -> None:
        agent = self.started_agent()
        alloc, _ = self.begin(agent, "web", template("local/settings", 'splay = "3s"') + template("local/more", ""))
        self.tell(agent, alloc, "second")
        wait_until(lambda: self.text(agent, alloc, "more") == "the second", "it is written")
        agent.task_process(alloc, start=2)
        time.sleep(3.5)  # long enough for a second restart to show
        self.assertEqual(agent.logs(alloc).count("begun with the second"), 1)
        self.assertEqual(agent.logs(alloc).count("begun"), 2)

    def test_a_change_while_no_agent_ran(self) -> None:
        agent = self.started_agent()
        alloc, process = self.begin(agent, "web", template("local/settings", 'splay = "0s"'))
        agent.crash()
        self.tell(agent, alloc, "second")
        agent.start().answers()
        agent.node_is("one", "ready")
        agent.task_process(alloc, start=2)
        wait_until(lambda: "begun with the second" in agent.logs(alloc), "it starts with what is new")
        self.assertFalse(process.lives())

    def test_the_command_line_generates_another_key_each_time(self) -> None:
        agent = self.started_agent()
        first, second = [agent.nomad("agent-info", "-t", '{{ sprig_genPrivateKey "ed25519" }}')[1] for _ in range(2)]
        self.assertIn("PRIVATE KEY", first)
        self.assertNotEqual(first, second)


if __name__ == "__main__":
    unittest.main()
