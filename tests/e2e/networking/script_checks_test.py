"""Tests script checks of services with the nomad provider."""

import json
import os
import unittest

import support
from support import wait_until


def service(script, more=""):
    return f"""
service {{
  provider = "nomad"
  check {{
    type     = "script"
    command  = "/bin/sh"
    args     = ["-c", {json.dumps(script)}]
    interval = "1s"
    timeout  = "1s"
    {more}
  }}
}}
"""


class ScriptChecksTest(support.TestCase):
    def result(self, agent, status, words):
        path = f"/v1/client/allocation/{agent.running('web')[0]['ID']}/checks"
        wait_until(lambda: any(one["Status"] == status and words in one["Output"] for one in agent.read(path).values()),
                   f"the check is a {status} that says {words}")

    def test_the_exit_code_decides_the_health(self):
        agent = self.dev_agent()
        ready = os.path.join(self.folder, "ready")
        check = service(f"echo ${{NOMAD_TASK_NAME}} $NOMAD_JOB_NAME; test -e {ready}", 'task = "main"')
        self.run_job(agent, "web", group=check + 'update { min_healthy_time = "100ms" }')
        self.result(agent, "failure", "main web")
        self.assertFalse(agent.read("/v1/job/web")["Stable"])
        self.write("ready", "")
        wait_until(lambda: agent.read("/v1/job/web")["Stable"], "the job is deployed")
        self.run_job(agent, "web", group=service("echo changed", 'task = "main"'))
        self.result(agent, "success", "changed")

    def test_a_script_that_hangs_restarts_its_task(self):
        agent = self.dev_agent()
        self.run_job(agent, "web", task=service("sleep 60", "check_restart { limit = 1 }"))
        alloc = agent.running("web")[0]
        wait_until(lambda: self.task_state(agent, alloc)["Restarts"] > 0, "the task is restarted")


if __name__ == "__main__":
    unittest.main()
