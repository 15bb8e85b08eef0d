"""Tests `nomad job redeploy`."""

import unittest

import support
from support import wait_until

CANARY = 'update {\n min_healthy_time = "100ms"\n canary = 1\n}'


class RedeployTest(support.TestCase):
    def test_all_allocations_are_replaced_under_the_update_rules(self):
        agent = self.dev_agent()
        self.run_job(agent, "web", count=2, group=CANARY)
        wait_until(lambda: agent.read("/v1/job/web")["Stable"], "the job is deployed")
        old = {one["ID"] for one in agent.running("web", 2)}
        self.assertEqual(agent.nomad("job", "redeploy", "-detach", "web")[0], 0)
        self.assertLess(old, {one["ID"] for one in agent.running("web", 3)})
        wait_until(lambda: agent.nomad("job", "promote", "-detach", "web")[0] == 0, "the canary is promoted")
        wait_until(lambda: agent.read("/v1/job/web")["Stable"], "the job is deployed again")
        self.assertFalse(old & {one["ID"] for one in agent.running("web", 2)})
        self.assertIn("canary", agent.read("/v1/job/web/submission?version=1")["Source"])
        self.run_job(agent, "web", count=2, group=CANARY)
        self.assertEqual(agent.read("/v1/job/web")["Version"], 1)

    def test_batch_jobs_and_stopped_jobs_are_refused(self):
        agent = self.dev_agent()
        self.run_job(agent, "once", kind="batch")
        self.run_job(agent, "web")
        agent.nomad("job", "stop", "-detach", "web")
        self.assertIn("only service and system jobs", agent.nomad("job", "redeploy", "once")[2])
        self.assertIn("is stopped", agent.nomad("job", "redeploy", "web")[2])


if __name__ == "__main__":
    unittest.main()
