"""Tests dependencies between jobs, max_concurrent and batch queues."""

import json
import os
import subprocess
import time
import unittest

import support
from support import wait_until

QUICK = 'update { min_healthy_time = "100ms" }'
NO_RETRY = "reschedule {\n attempts = 0\n unlimited = false\n}"
SINGLE = "server {\n enabled = true\n bootstrap_expect = 1\n}\nclient {\n enabled = true\n}\n"
PATIENT = 'constraint_timeout = "1h"\n'  # lets a job without a node hold up its queue
FAIR = """dynamic_priority {
  calc_interval = "1h"
  tenant_fairshare {
    tenant_type   = "metadata"
    metadata_key  = "team"
    cpu_weight    = 0
    memory_weight = 40
  }
  age {}
  job_size {
    cpu_weight = 10
    cpu_max    = 80
  }
}"""


def after(name, status="jobComplete", timeout="1h"):
    return f'dependency {{\n timeout = "{timeout}"\n job {{\n name = "{name}"\n status = "{status}"\n}}\n}}'


class GateCase(support.TestCase):
    def until_told(self, name, code=0):
        """Returns a script that ends once the file exists."""
        return f"until [ -e {self.folder}/{name} ]; do sleep 0.05; done; exit {code}"

    def gate(self, job):
        return self.dev.read(f"/v1/job/{job}/gate")

    def failure_of(self, job):
        wait_until(lambda: self.gate(job)["Stage"] == "failed", f"the wait of {job} fails")
        return self.gate(job)["Description"]

    def says(self, code, *words):
        got, output, errors = self.dev.nomad(*words, timeout=60)
        self.assertEqual(got, code, output + errors)
        return output + errors

    def file(self, name, **parts):
        return self.write(f"{name}.nomad", support.job(name, **parts))


class MonitorTest(GateCase):
    def test_job_run_outlasts_a_restart_of_the_agent_while_it_waits(self):
        self.dev = support.Agent(self.folder, "single", SINGLE + 'plugin "raw_exec" {\n config { enabled = true }\n}')
        self.agents.append(self.dev)
        self.dev.start().node_is("single", "ready")
        self.run_job(self.dev, "migrate", kind="batch", script=self.until_told("go"))
        run = self.enterContext(subprocess.Popen(
            [support.NOMAD, "job", "run", self.file("web", more=after("migrate"), group=QUICK)],
            env=self.dev.cli_variables(), stdout=subprocess.PIPE, text=True))
        self.addCleanup(run.kill)
        self.assertTrue(any("has not finished" in line for line in run.stdout))
        self.dev.crash()
        time.sleep(2)  # longer than the command's polling interval
        self.dev.start()
        self.write("go", "")
        run.communicate(timeout=2 * support.PATIENCE)
        self.assertEqual(run.returncode, 0)


class DependenciesTest(GateCase):
    def setUp(self):
        super().setUp()
        self.dev = self.dev_agent()

    def migrate(self, name, code=0):
        self.run_job(self.dev, "migrate", kind="batch", script=self.until_told(name, code), group=NO_RETRY)

    def test_a_service_waits_for_its_migration_and_another_for_the_service(self):
        self.migrate("go")
        self.assertIn('job "migrate" has not finished', self.says(1, "job", "plan", self.file("web", more=after("migrate"))))
        self.run_job(self.dev, "web", more=after("migrate"))
        self.run_job(self.dev, "proxy", more=after("web", "jobRunning"))
        self.dev.running("migrate")
        self.assertIn('job "web" is waiting itself', self.says(0, "job", "status", "proxy"))
        self.says(0, "job", "eval", "web")
        self.assertEqual(self.dev.allocs("web"), [])
        self.assertIn("No problems", self.says(0, "operator", "problems"))
        self.write("go", "")
        self.dev.running("proxy")
        self.says(0, "system", "gc")
        self.assertEqual(self.dev.read("/v1/job/migrate")["Status"], "dead")

    def test_the_old_version_is_repaired_and_scaled_while_its_update_waits(self):
        self.says(0, "job", "run", self.file("web", group=QUICK))
        self.migrate("go")
        update = self.file("web", script="exec sleep 3601", group=QUICK, more=after("migrate"))
        self.assertIn("The update waits", self.says(0, "job", "run", "-detach", update))
        self.says(0, "alloc", "stop", self.dev.running("web")[0]["ID"])
        self.says(0, "job", "scale", "web", "2")
        self.assertNotIn("Dependencies", self.dev.read("/v1/job/web"))
        self.write("go", "")
        wait_until(lambda: [one["JobVersion"] for one in self.dev.allocs("web", "running")] == [3, 3], "both are updated")
        self.assertIn("3601", self.dev.read("/v1/job/web/submission?version=3")["Source"])

    def test_a_failed_migration_fails_those_that_wait_and_starts_the_cleanup(self):
        self.says(0, "job", "run", self.file("old", group=QUICK))
        self.migrate("go", code=1)
        self.run_job(self.dev, "cleanup", kind="batch", script="true", more=after("migrate", "jobFailed"))
        self.run_job(self.dev, "report", kind="batch", script="true", more=after("migrate"))
        self.write("go", "")
        self.assertIn("The update was not applied", self.says(1, "job", "run", self.file("old", more=after("migrate"))))
        self.assertEqual(self.dev.running("old")[0]["JobVersion"], 0)
        self.assertIn('job "migrate" has failed', self.failure_of("report"))
        self.dev.in_state("cleanup", "complete")
        problems = json.loads(self.dev.nomad("operator", "problems", "-json")[1])
        self.assertEqual(sum(one["Kind"] == "dependency-failed" for one in problems), 2, problems)
        self.migrate("go")
        self.run_job(self.dev, "report", kind="batch", script="true", more=after("migrate"))
        self.dev.in_state("report", "complete")

    def test_a_wait_times_out(self):
        said = self.says(1, "job", "run", self.file("web", more=after("typo", timeout="1s")))
        self.assertIn('timed out after 1s, because job "typo" does not exist', said)

    def test_what_can_never_start_is_refused(self):
        self.run_job(self.dev, "a", kind="batch", more=after("b"))
        self.run_job(self.dev, "b", kind="batch", more=after("c"))
        self.run_job(self.dev, "web")
        self.run_job(self.dev, "parent", kind="batch", more="parameterized {}")
        for block, words in ((after("a"), "cycle: c -> a -> b -> c"), (after("c"), "itself"), (after("web"), "never finishes"),
                             (after("parent"), "never runs itself"), (after("x", "done"), "must be jobComplete"),
                             ("dependency {}", "between 1 and"), ("parameterized { max_concurrent = -1 }", "negative")):
            self.assertIn(words, self.says(1, "job", "run", self.file("c", kind="batch", more=block)))

    def test_our_keys_appear_only_where_they_are_used(self):
        plain = self.file("p", kind="batch", more='parameterized {}\nperiodic { crons = ["@daily"] }')
        shown = self.dev.nomad("job", "plan", "-verbose", plain)[1] + self.says(0, "job", "run", "-output", plain)
        self.says(0, "job", "run", plain)
        self.assertNotRegex(shown + self.says(0, "job", "inspect", "p"), "MaxConcurrent|Dependencies|Redeploy")
        self.assertIn("jobFailed", self.says(1, "job", "plan", "-verbose", self.file("q", more=after("x", "jobFailed"))))


class LimitsTest(GateCase):
    def register(self, limit):
        self.run_job(self.dev, "p", kind="batch", more=f"parameterized {{ max_concurrent = {limit} }}")

    def assert_running(self, children):
        for child in children:
            self.dev.running(child)
        live = [one["JobID"] for one in self.dev.read("/v1/allocations") if one["ClientStatus"] in ("pending", "running")]
        self.assertCountEqual(live, children)

    def test_children_take_the_slots_in_order_across_a_restart(self):
        self.dev = self.combined_agent("one", SINGLE)
        self.register(2)
        children = [self.dev.request("PUT", "/v1/job/p/dispatch", {}).json()["DispatchedJobID"] for _ in range(6)]
        self.assert_running(children[:2])
        self.assertIn("at position 5 of 5", self.says(0, "job", "dispatch", "p"))
        self.dev.crash()
        self.dev.start().answers().node_is("one", "ready")
        self.says(0, "job", "stop", "-detach", children[2])
        self.says(0, "job", "stop", "-detach", "-purge", children[0])
        self.assert_running([children[1], children[3]])
        self.assertIn("at position 2 of 3", self.says(0, "job", "status", children[5]))
        self.register(3)
        self.assert_running([children[1], children[3], children[4]])

    def test_at_most_ten_launches_wait(self):
        self.dev = self.dev_agent()
        self.run_job(self.dev, "p", kind="batch", more='periodic {\n crons = ["* * * * * * *"]\n max_concurrent = 1\n}')
        wait_until(lambda: self.dev.read("/v1/job/p/runs")["Runs"], "a launch is skipped", timeout=40)
        self.assertEqual(self.dev.read("/v1/job/p/summary")["Children"], {"Pending": 10, "Running": 1, "Dead": 0})

    def test_rehearsals_and_exports_name_what_waits(self):
        self.dev = self.combined_agent("one", SINGLE)
        self.register(1)
        children = [self.dev.request("PUT", "/v1/job/p/dispatch", {}).json()["DispatchedJobID"] for _ in range(2)]
        self.run_job(self.dev, "web", more=after("migrate"))
        self.assert_running(children[:1])
        archive = os.path.join(self.folder, "state.snap")
        self.says(0, "operator", "snapshot", "save", archive)
        rehearse = ("rehearse", "-for", "1m", "-run", self.file("other"))
        for source in ((), ("-from", archive)):
            said = " ".join("".join(self.dev.nomad("operator", *rehearse, *source, timeout=120)[1:]).split())
            for words in ("at position 1 of 1", 'job "migrate" does not exist', "UNPROVEN"):
                self.assertIn(words, said)
        said = "".join(self.dev.nomad("operator", "snapshot", "save", "-format", "nomad", archive + ".nomad")[1:])
        self.assertIn("default/p: Nomad does not support parameterized.max_concurrent", said)
        self.assertIn("default/web: Nomad does not support the dependency block", said)


class QueuesTest(GateCase):
    def setUp(self):
        super().setUp()
        self.dev = self.dev_agent('client {\n node_pool = "night"\n}')

    def apply(self, queue, code=0):
        block = "" if queue is None else f"batch_queue {{\n{queue}\n}}"
        return self.says(code, "node", "pool", "apply", self.write("pool.hcl", f'node_pool "night" {{\n{block}\n}}'))

    def submit(self, *names, group=""):
        for name in names:
            self.run_job(self.dev, name, kind="batch", group=group, more=f'node_pool = "night"\nmeta {{ team = "{name[0]}" }}')

    def block(self):
        self.submit("stuck", group='constraint {\n attribute = "${meta.absent}"\n value = "1"\n}')

    def listed(self, query=""):
        return self.dev.read(f"/v1/queue/jobs?node_pool=night&sort=priority{query}")["Workloads"]

    def started(self, count):
        wait_until(lambda: len(self.dev.read("/v1/allocations")) == count, "the jobs are placed")
        return [one["JobID"] for one in sorted(self.dev.read("/v1/allocations"), key=lambda one: one["CreateIndex"])]

    def test_fifo_keeps_the_order_and_a_new_version_loses_its_place(self):
        self.apply(PATIENT + "fifo {}")
        self.block()
        self.submit("c", "a", "b", "a")
        self.submit("c", group="meta { new = 1 }")
        self.assertEqual([(one["JobID"], one["Position"]) for one in self.listed()], [("stuck", 0), ("a", 1), ("b", 2), ("c", 3)])
        self.assertEqual([one["JobID"] for one in self.listed("&per_page=1&next_token=2")], ["b"])
        self.assertRegex(self.says(0, "queue", "jobs", "-node-pool", "night"), r"stuck +default +placing +0")
        self.assertIn("position 4 of 4", self.says(1, "job", "plan", self.file("d", kind="batch", more='node_pool = "night"')))
        self.says(255, "queue", "status", "-node-pool", "night")
        self.says(0, "job", "stop", "-detach", "stuck")
        self.assertEqual(self.started(3), ["a", "b", "c"])

    def test_tenants_take_turns(self):
        self.apply(PATIENT + FAIR)
        self.block()
        self.submit("a1", "a2", "a3", "b1", "b2")
        self.assertEqual({one["AdjustedPriority"] for one in self.listed()}, {57})
        self.says(0, "job", "stop", "-detach", "stuck")
        self.assertEqual(self.started(5), ["a1", "b1", "a2", "b2", "a3"])
        self.assertRegex(self.says(0, "queue", "status", "-node-pool", "night"), r"a +60/100 +30/50 +60%")

    def test_a_job_without_a_node_is_passed_over_after_the_timeout(self):
        self.apply('constraint_timeout = "2s"\nfifo {}')
        self.block()
        self.submit("a")
        self.assertGreaterEqual(self.dev.running("a")[0]["CreateTime"] - self.dev.read("/v1/job/stuck")["SubmitTime"], 2e9)

    def test_removing_the_queue_releases_all(self):
        self.assertIn("exactly one of", self.apply("", code=1))
        self.assertIn("tenant_type", self.apply(FAIR.replace('"metadata"', '"user"'), code=1))
        self.apply(PATIENT + "fifo {}")
        self.block()
        self.submit("a", "b")
        self.apply(None)
        self.assertCountEqual(self.started(2), ["a", "b"])
        self.assertIn("No batch job queue", self.says(0, "queue", "jobs", "-node-pool", "night"))


if __name__ == "__main__":
    unittest.main()
