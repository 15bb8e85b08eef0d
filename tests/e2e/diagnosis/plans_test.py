"""Compares the plans of drains and of changes to jobs with what the cluster then does."""

from __future__ import annotations

import os
import unittest
from typing import Any

import support
from cluster import SPREAD
from support import wait_until

QUICK = 'update {\n min_healthy_time = "50ms"\n %s\n}\nmigrate {\n min_healthy_time = "50ms"\n %s\n}\n'
VOLUME = 'volume "data" {\n type = "host"\n source = "pgdata"\n}\n'
STUCK_ON_NEW = """template {
  destination = "local/a"
  data        = "{{ if eq (env `node.unique.name`) `new` }}{{ with nomadVar `nomad/jobs/held` }}{{ .a }}{{ end }}{{ end }}"
}"""


class PlansTest(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        # With one scheduler, jobs get the free capacity in the order of their priorities.
        config = "server {\n enabled = true\n bootstrap_expect = 1\n num_schedulers = 1\n}\n"
        self.server = self.agent("server", config).start().answers()
        self.nodes: dict[str, str] = {}

    def add_client(self, name: str, memory: int, more: str = "") -> None:
        self.agent(name, f"""
client {{
  enabled           = true
  servers           = ["127.0.0.1:{self.server.rpc}"]
  cpu_total_compute = 4000
  memory_total_mb   = {memory}
  options           = {{ "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }}
  {more}
}}
""").start()
        self.nodes[name] = self.server.node_is(name, "ready")["ID"]

    def put(self, path: str, body: Any) -> Any:
        answer = self.server.request("PUT", path, body)
        self.assertEqual(answer.status, 200, answer.text())
        return answer.json()

    def service(self, name: str, memory: int = 10, count: int = 1, update: str = "", migrate: str = "", **parts: Any) -> None:
        parts["group"] = QUICK % (update, migrate) + parts.get("group", "")
        text = support.job(name, count=count, **parts).replace("memory = 10", f"memory = {memory}")
        self.run_job(self.server, name, text)

    def deployed(self, *names: str) -> None:
        for name in names:
            def is_done(job: str = name) -> bool:
                latest = self.server.read(f"/v1/job/{job}/deployment") or {}
                return bool(latest["Status"] == "successful" and
                            latest["JobVersion"] == self.server.read(f"/v1/job/{job}")["Version"])
            wait_until(is_done, f"{name} is deployed")

    def places(self, job: str) -> list[str]:
        return sorted(one["NodeName"] for one in self.server.allocs(job, "running") if one["DesiredStatus"] == "run")

    def drain_plan(self, *names: str, **body: Any) -> dict[str, list[Any]]:
        plan = self.put("/v1/nodes/drain/plan", {"NodeIDs": [self.nodes[name] for name in names], **body})
        by_job: dict[str, list[Any]] = {}
        for effect in plan["Effects"]:
            by_job.setdefault(effect["JobID"], []).append(effect)
        return by_job

    def change_plan(self, *changes: dict[str, Any]) -> Any:
        return self.put("/v1/jobs/plan", {"Changes": changes})["Plans"]

    def test_a_drain_does_what_its_plan_says(self) -> None:
        os.mkdir(os.path.join(self.folder, "pgdata"))
        self.add_client("old", 2000, f'host_volume "pgdata" {{ path = "{self.folder}/pgdata" }}')
        self.service("postgres", group=VOLUME)
        self.service("pair", count=2, group=VOLUME)
        self.service("web", count=3)
        self.service("smooth", migrate="start_before_stop = true")
        self.service("first", 600, more="priority = 55")
        self.service("second", 600)
        self.run_job(self.server, "report", kind="batch")
        self.run_job(self.server, "agent", kind="system")
        self.deployed("postgres", "pair", "web", "smooth", "first", "second")
        self.server.running("report")
        self.add_client("new", 1000)
        self.service("held", count=2, more=SPREAD, task=STUCK_ON_NEW)
        self.server.running("agent", 2)
        self.server.running("held")

        plan = self.drain_plan("old")
        outcomes = {job: [(one["Action"], one["Waits"], one["Count"]) for one in effects] for job, effects in plan.items()}
        self.assertEqual(outcomes, {
            "postgres": [("unplaced", False, 1)], "pair": [("unplaced", False, 1), ("unplaced", True, 1)],
            "web": [("move", False, 3)], "smooth": [("move", False, 1)], "first": [("move", False, 1)],
            "second": [("unplaced", True, 1)], "report": [("finish", True, 1)], "agent": [("stop", False, 1)],
            "held": [("move", True, 1)]})
        self.assertRegex(plan["held"][0]["Text"], r"^moves when held\.work\[.\] on new is healthy, or at the deadline$")
        self.assertEqual(plan["postgres"][0]["Text"], 'cannot move: its volume "pgdata" is only here')
        self.assertIn("memory", plan["second"][0]["Text"])
        self.assertEqual([one["ToNodeName"] for one in plan["web"][0]["Allocations"]], ["new"] * 3)
        self.assertIn("is down until", plan["first"][0]["Notes"][0])
        self.assertEqual(plan["smooth"][0]["Notes"], [])
        both = self.drain_plan("old", "new", DrainSpec={"Deadline": -1, "IgnoreSystemJobs": True})
        self.assertEqual([(both[job][0]["Action"], both[job][0]["Waits"]) for job in ("web", "report", "agent")],
                         [("unplaced", False), ("stop", False), ("keep", False)])
        code, output, errors = self.server.nomad("node", "drain", "-dry-run", self.nodes["old"])
        self.assertEqual(code, 2, errors)
        self.assertIn('Job "postgres" in namespace "default" cannot move: its volume "pgdata" is only here', output)
        self.assertEqual(self.server.nodes()["old"]["SchedulingEligibility"], "eligible")
        self.assertEqual(self.places("web"), ["old"] * 3)

        def cluster_is(expected: dict[str, list[str]]) -> None:
            wait_until(lambda: self.assertEqual({job: self.places(job) for job in expected}, expected) is None, "the drain")
        self.put(f"/v1/node/{self.nodes['old']}/drain", {"DrainSpec": {"Deadline": 3600 * 10**9}})
        moved = {"postgres": [], "web": ["new"] * 3, "smooth": ["new"], "first": ["new"]}
        cluster_is(moved | {"pair": ["old"], "second": ["old"], "report": ["old"], "held": ["old"], "agent": ["new", "old"]})
        wait_until(lambda: {job: effects[0]["Waits"] for job, effects in self.drain_plan("old").items()} ==
                   {"pair": True, "second": True, "report": True, "held": True, "agent": False}, "the plan shows what is left")
        self.put(f"/v1/node/{self.nodes['old']}/drain", {"DrainSpec": {"Deadline": -1}})
        cluster_is(moved | {"pair": [], "second": [], "report": [], "held": [], "agent": ["new"]})
        self.assertEqual([one["NodeName"] for one in self.server.in_state("held", "pending", 2)], ["new", "new"])
        self.put(f"/v1/node/{self.nodes['old']}/drain", {"DrainSpec": None, "MarkEligible": True})
        self.assertIn("has not been healthy since its last move. It moves again when it becomes healthy, or at the deadline",
                      [one["Text"] for one in self.drain_plan("new")["held"]])

    def test_changes_do_what_their_plans_say(self) -> None:
        def counts(plan: Any) -> dict[str, int]:
            return {name: count for name, count in plan["Annotations"]["DesiredTGUpdates"]["work"].items() if count}
        self.add_client("only", 1000)
        self.service("web", 100, 3, "canary = 1")
        self.service("low", 300, more="priority = 10")
        self.deployed("web", "low")
        self.service("web", 100, 3, "canary = 1", script="exec sleep 3601")
        promotion = wait_until(lambda: [one for one in self.change_plan({"JobID": "web", "Action": "promote"})
                                        if not one["Error"]], "the canary is healthy")[0]
        self.assertEqual(counts(promotion), {"DestructiveUpdate": 2, "Stop": 1, "Ignore": 1})
        self.assertEqual(promotion["ReplacedVersions"], [0])
        larger = {"JobID": "web", "Action": "scale", "Group": "work", "Count": 9}
        self.assertIn("active deployment", self.change_plan(larger)[0]["Error"])
        self.assertEqual(self.server.nomad("job", "promote", "-detach", "web")[0], 0)
        self.deployed("web")
        stopped = {one["ID"] for one in self.server.allocs("web") if one["DesiredStatus"] == "stop"}
        self.assertEqual(stopped, {one["AllocID"] for one in promotion["Changes"]})
        self.server.in_state("web", "complete", 3)

        revert = self.change_plan({"JobID": "web", "Action": "revert", "Version": 0})[0]
        self.assertEqual((counts(revert), revert["Rollout"]["work"]["Canaries"]), ({"DestructiveUpdate": 3}, 1))
        alone = self.change_plan(larger)[0]
        self.assertEqual((counts(alone)["Place"], alone["FailedTGAllocs"]["work"]["CoalescedFailures"]), (4, 1))
        self.assertIn("memory", alone["Causes"]["work"])
        self.assertIsNone(self.change_plan({"JobID": "low", "Action": "stop"}, larger)[1]["FailedTGAllocs"])
        self.put("/v1/operator/scheduler/configuration", {"PreemptionConfig": {"ServiceSchedulerEnabled": True}})
        evicting = self.change_plan(larger)[0]
        self.assertEqual([one["JobID"] for one in evicting["Annotations"]["PreemptedAllocs"]], ["low"])
        self.put("/v1/job/web/scale", {"Target": {"Group": "work"}, "Count": 9, "JobModifyIndex": evicting["JobModifyIndex"]})
        self.server.running("web", 3 + counts(evicting)["Place"])
        self.assertEqual(self.places("low"), [])

    def test_a_submitted_job_is_planned_to_the_end_of_its_deployment(self) -> None:
        self.add_client("only", 1000)
        self.service("web", 10, 4)
        self.deployed("web")
        job = self.server.read("/v1/job/web")

        def plan(**body: Any) -> Any:
            return self.put("/v1/job/web/plan", {"Job": job, "Diff": True, **body})
        unchanged = plan(WholeDeployment=True)
        self.assertEqual((unchanged["Diff"]["Type"], unchanged["ChangeCount"]), ("None", 0))
        self.put("/v1/operator/scheduler/configuration", {"MemoryOversubscriptionEnabled": False})
        job["TaskGroups"][0]["Tasks"][0]["Resources"] |= {"MemoryMB": 400, "MemoryMaxMB": 500}
        first, whole = plan(), plan(WholeDeployment=True)
        self.assertIsNone(first["FailedTGAllocs"])
        self.assertEqual(whole["FailedTGAllocs"]["work"]["CoalescedFailures"] + 1, 2)
        self.assertIn("memory_max", whole["Warnings"])
        self.assertEqual(whole["JobModifyIndex"], job["JobModifyIndex"])
        self.assertEqual(whole["Diff"]["TaskGroups"][0]["Tasks"], first["Diff"]["TaskGroups"][0]["Tasks"])
        self.assertEqual(self.server.read("/v1/job/web")["Version"], 0)
        self.assertIn("only a batch job", self.change_plan({"JobID": "web", "Action": "rerun"})[0]["Error"])

    def test_a_scale_in_is_planned_with_the_stops_that_wait(self) -> None:
        self.add_client("only", 1000)
        # The first instance never starts, so the second one stands in for it.
        stuck = STUCK_ON_NEW.replace("(env `node.unique.name`) `new`", "(env `NOMAD_ALLOC_INDEX`) `0`")
        self.run_job(self.server, "held", count=2, group="update {\n max_parallel = 0\n}\n", task=stuck)
        self.server.running("held")
        plan = self.change_plan({"JobID": "held", "Action": "scale", "Group": "work", "Count": 1})[0]
        self.assertEqual(plan["Annotations"]["DesiredTGUpdates"]["work"]["Stop"], 1)

    def test_wrong_requests_are_refused_with_their_cause(self) -> None:
        wait_until(self.server.leader, "the server leads")
        stop = {"JobID": "web", "Action": "stop"}
        for path, body, status, cause in (
                ("jobs", {}, 400, "Changes"), ("jobs", {"Changes": [stop | {"Action": "halt"}]}, 400, "Action"),
                ("jobs", {"Changes": [stop | {"Action": "scale"}]}, 400, "needs Count"),
                ("jobs", {"Changes": [stop, stop]}, 400, "more than one"), ("jobs", {"Changes": [stop]}, 200, "job not found"),
                ("nodes/drain", {"NodeIDs": "all"}, 400, "NodeIDs"), ("nodes/drain", {"NodeIDs": ["x"]}, 404, '"x" not found'),
                ("nodes/drain", {"NodeIDs": [], "DrainSpec": {"Deadline": "1h"}}, 400, "Deadline")):
            answer = self.server.request("PUT", f"/v1/{path}/plan", body)
            self.assertEqual((answer.status, cause in answer.text()), (status, True), answer.text())


if __name__ == "__main__":
    unittest.main()
