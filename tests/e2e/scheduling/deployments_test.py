"""Tests rolling updates, reverts, and periodic and dispatched jobs."""

from __future__ import annotations

import unittest
import urllib.parse

import support
from support import wait_until

CAREFUL = """update {
    max_parallel      = 1
    canary            = 1
    auto_revert       = true
    min_healthy_time  = "100ms"
    healthy_deadline  = "5s"
    progress_deadline = "10s"
  }"""
# Use a long min_healthy_time, so that a failing task is not marked healthy before a busy machine reports its exit.
LONG_HEALTHY_TIME = CAREFUL.replace('"100ms"', '"1h"').replace('"5s"', '"2h"').replace('"10s"', '"3h"')
NO_RETRIES = """reschedule {
  attempts  = 0
  unlimited = false
}
"""


class DeploymentsTest(support.TestCase):
    def done(self, agent: support.Agent, *arguments: str, code: int = 0) -> str:
        ended, output, errors = agent.nomad(*arguments)
        self.assertEqual(ended, code, output + errors)
        return str(output)

    def release(self, number: int, script: str = "exec sleep 3600", update: str = CAREFUL) -> str:
        text = support.job("web", f"echo release {number}; {script}", count=2, more=update, group=NO_RETRIES)
        return self.write("web.nomad.hcl", text)

    def versions(self, agent: support.Agent) -> list[int]:
        """Returns the job versions of the running allocations."""
        return sorted(one["JobVersion"] for one in agent.allocs("web", "running") if one["DesiredStatus"] == "run")

    def latest(self, agent: support.Agent) -> dict[str, str]:
        found: dict[str, str] = agent.read("/v1/job/web/deployment")
        return found

    def test_a_new_version_is_tried_promoted_and_given_up(self) -> None:
        agent = self.dev_agent()
        self.assertIn("Deployment completed successfully", self.done(agent, "job", "run", self.release(1)))

        self.done(agent, "job", "run", "-detach", self.release(2))
        wait_until(lambda: self.versions(agent) == [0, 0, 1], "the canary runs beside the others")
        self.assertIn("requires manual promotion", self.latest(agent)["StatusDescription"])
        canary = next(one for one in agent.allocs("web", "running") if one["JobVersion"] == 1)
        wait_until(lambda: (agent.read("/v1/allocation/" + canary["ID"])["DeploymentStatus"] or {}).get("Healthy"),
                   "it is healthy")
        self.done(agent, "deployment", "promote", "-detach", self.latest(agent)["ID"])
        wait_until(lambda: self.versions(agent) == [1, 1], "the others follow")
        wait_until(lambda: self.latest(agent)["Status"] == "successful", "the deployment is over")

        self.done(agent, "job", "run", "-detach", self.release(3, "sleep 0.3; exit 1", LONG_HEALTHY_TIME))
        given_up = wait_until(lambda: next((one for one in agent.read("/v1/job/web/deployments")
                                            if one["JobVersion"] == 2 and one["Status"] == "failed"), None),
                              "the broken version is given up")
        self.assertIn("rolling back to job version 1", given_up["StatusDescription"])
        wait_until(lambda: self.versions(agent) == [3, 3], "what ran before runs on")

        self.done(agent, "job", "revert", "-detach", "web", "0")
        history = self.done(agent, "job", "history", "web")
        self.assertGreater(history.count("Version "), 3)

    def test_a_drained_client_loses_its_work_and_gets_it_back(self) -> None:
        agent = self.dev_agent(local=True)
        self.run_job(agent, "greeter", count=2)
        agent.running("greeter", 2)
        node = agent.nodes()["dev"]["ID"]
        self.assertIn("Drain complete", self.done(agent, "node", "drain", "-enable", "-yes", "-force", node))
        self.assertEqual(agent.allocs("greeter", "running"), [])
        self.assertEqual(agent.nodes()["dev"]["SchedulingEligibility"], "ineligible")
        self.done(agent, "node", "drain", "-disable", "-yes", node)
        agent.running("greeter", 2)

    def test_a_job_starts_again_and_its_versions_have_names(self) -> None:
        agent = self.dev_agent()
        quick = 'update {\n    min_healthy_time = "100ms"\n  }'
        self.done(agent, "job", "run", self.write("greeter.nomad.hcl", support.job("greeter", count=2, more=quick)))
        before = agent.running("greeter", 2)
        self.assertIn("Job restarted successfully!", self.done(agent, "job", "restart", "-yes", "greeter"))
        for alloc in before:
            self.assertEqual(agent.logs(alloc).count("pid "), 2, "its task has been started twice")
        output = self.done(agent, "job", "restart", "-yes", "-reschedule", "-batch-size", "100%", "greeter")
        self.assertEqual(output.count(" replaced by "), 2, output)
        after = agent.running("greeter", 2)
        self.assertFalse({one["ID"] for one in before} & {one["ID"] for one in after})

        self.done(agent, "job", "tag", "apply", "-name", "the first", "greeter")
        self.done(agent, "job", "scale", "-detach", "greeter", "1")
        agent.running("greeter", 1)
        self.assertIn("Tag Name    = the first", self.done(agent, "job", "history", "greeter"))
        self.done(agent, "job", "revert", "-detach", "greeter", "the first")
        agent.running("greeter", 2)
        kept = 'ClientStatus == "complete" and TaskGroup == work'
        self.assertEqual(len(agent.read("/v1/allocations?filter=" + urllib.parse.quote(kept))), 3)

    def test_a_more_important_job_gets_room(self) -> None:
        agent = self.dev_agent(local=True)
        node = agent.read("/v1/node/" + agent.nodes()["dev"]["ID"])
        most = str(node["NodeResources"]["Cpu"]["CpuShares"] - 10)
        first = support.job("first", more="priority = 30").replace("cpu    = 20", "cpu    = " + most)
        self.done(agent, "job", "run", "-detach", self.write("first.nomad.hcl", first))
        agent.running("first")
        self.done(agent, "job", "run", "-detach", self.write(
            "guard.nomad.hcl", support.job("guard", kind="system", more="priority = 80")))
        agent.running("guard")
        evicted = wait_until(
            lambda: next((one for one in agent.allocs("first") if one["DesiredStatus"] == "evict"), None),
            "the less important one makes room")
        self.assertIn("Preempted by alloc ID", evicted["DesiredDescription"])
        self.done(agent, "job", "stop", "-detach", "-purge", "guard")
        agent.running("first")

    def test_jobs_are_launched_by_the_clock_and_by_hand(self) -> None:
        agent = self.dev_agent(management=True)
        often = 'periodic {\n    crons = ["* * * * * * *"]\n    prohibit_overlap = true\n  }'
        self.done(agent, "job", "run", self.write("often.nomad.hcl", support.job("often", "true", "batch", more=often)))

        def launches() -> list[str]:
            return [one["ID"] for one in agent.read("/v1/jobs?prefix=often/periodic-") if one["Status"] == "dead"]
        wait_until(lambda: len(launches()) >= 2, "it has run twice")

        wants = 'parameterized {\n    payload = "required"\n    meta_required = ["who"]\n  }'
        script = 'echo $NOMAD_META_who brings $(cat local/parcel)'
        self.done(agent, "job", "run", self.write("carry.nomad.hcl", support.job(
            "carry", script, "batch", more=wants, task='dispatch_payload {\n  file = "parcel"\n}\n')))
        parcel = self.write("parcel", "a würfel")
        _, _, errors = agent.nomad("job", "dispatch", "carry", parcel)
        self.assertIn("who", errors)
        self.done(agent, "job", "dispatch", "-meta", "who=Ada", "carry", parcel)
        child = wait_until(lambda: agent.read("/v1/jobs?prefix=carry/dispatch-"), "there is a job for it")[0]["ID"]
        alloc = wait_until(lambda: agent.allocs(child.replace("/", "%2F"), "complete"), "it has run")[0]
        self.assertEqual(agent.logs(alloc).strip(), "Ada brings a würfel")

        # A forced garbage collection removes terminal objects immediately.
        self.done(agent, "system", "gc")
        wait_until(lambda: not agent.read("/v1/jobs?prefix=carry/dispatch-"), "it is cleaned up")


if __name__ == "__main__":
    unittest.main()
