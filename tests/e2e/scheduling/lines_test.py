"""Tests that no line is held by a job that cannot run, which waits are problems, and that nothing passes a limit."""

import json
import unittest

import support
from support import wait_until

NIGHT = 'node_pool = "night"'
LIMITED = f"{NIGHT}\nparameterized {{ max_concurrent = 1 }}"
ONE_RETRY = 'reschedule {\n attempts = 1\n interval = "24h"\n delay = "5s"\n unlimited = false\n}'


@support.default_shape_only("it needs a single node with a known amount of memory")
class LinesTest(support.TestCase):
    def setUp(self):
        super().setUp()
        self.dev = self.dev_agent(f"client {{\n {NIGHT}\n memory_total_mb = 1000\n}}")

    def says(self, *words):
        code, output, errors = self.dev.nomad(*words)
        self.assertEqual(code, 0, output + errors)
        return output

    def until_told(self, name):
        return f"until [ -e {self.folder}/{name} ]; do sleep 0.05; done"

    def batch(self, name, more=NIGHT, **parts):
        self.run_job(self.dev, name, kind="batch", more=more, **parts)

    def dispatch(self, parent="p", **meta):
        return self.dev.request("PUT", f"/v1/job/{parent}/dispatch", {"Meta": meta}).json()["DispatchedJobID"]

    def add_queue(self):
        self.says("node", "pool", "apply", self.write("pool.hcl", 'node_pool "night" {\n batch_queue {\n fifo {}\n}\n}'))

    def gate(self, job):
        return self.dev.read(f"/v1/job/{job}/gate")

    def is_blocked(self, job):
        wait_until(lambda: any(one["Status"] == "blocked" for one in self.dev.read(f"/v1/job/{job}/evaluations")),
                   f"{job} is blocked")

    def problems(self):
        return json.loads(self.dev.nomad("operator", "problems", "-json")[1])

    def problem(self, kind):
        return wait_until(lambda: next((one for one in self.problems() if one["Kind"] == kind), None), f"{kind} is reported")

    def test_a_queue_passes_over_a_job_that_fits_no_node(self):
        self.add_queue()
        self.batch("giant", memory=5000)
        self.batch("small")
        self.dev.running("small")
        problem = self.problem("unplaced")
        self.assertEqual((problem["Jobs"][0]["ID"], problem["Problems"][0]["Reason"], problem["Severity"]),
                         ("giant", "too-large", "critical"))

    def test_a_child_that_fits_no_node_lends_its_slot(self):
        self.batch("p", LIMITED, memory=5000)
        giant = self.dispatch()
        self.batch("p", LIMITED, script=self.until_told("go"))
        small = self.dispatch()
        self.dev.running(small)
        self.assertIn(f'at position 1 of 1, behind "{small}"', self.gate(giant)["Description"])
        self.assertIn("fits no node", self.problem("unplaced")["Cause"])
        self.write("go", "")
        self.is_blocked(giant)

    def test_a_queue_that_waits_for_batch_work_is_no_problem(self):
        self.add_queue()
        for name in ("first", "second", "third"):
            self.batch(name, memory=800)
        self.is_blocked("second")
        self.assertEqual(self.problems(), [])
        self.assertIn('behind "second"', self.gate("third")["Description"])
        self.says("namespace", "apply", "other")
        self.batch("stranger", f'{NIGHT}\nnamespace = "other"')
        self.assertIn("behind a job of another namespace", self.dev.read("/v1/job/stranger/gate?namespace=other")["Description"])

    def test_a_queue_that_waits_for_a_service_is_a_problem(self):
        self.add_queue()
        self.run_job(self.dev, "web", more=NIGHT, memory=800)
        self.dev.running("web")
        self.batch("report", memory=800)
        self.assertEqual(self.problem("unplaced")["Severity"], "critical")

    def test_a_wait_without_an_end_and_skipped_launches_are_problems(self):
        self.batch("backup", f'{NIGHT}\nperiodic {{\n crons = ["* * * * * * *"]\n max_concurrent = 1\n}}')
        self.run_job(self.dev, "web", more='dependency {\n timeout = "0s"\n job { name = "migrat" }\n}')
        self.assertIn('job "migrat", which does not exist', self.problem("dependency-missing")["Cause"])
        self.assertIn('behind the run "backup/periodic-', self.problem("run-overdue")["Cause"])
        self.assertEqual(len(self.problems()), 2)

    def test_a_wait_for_a_service_without_instances_is_a_problem(self):
        self.run_job(self.dev, "db", more=NIGHT, count=0)
        self.run_job(self.dev, "web", more='dependency {\n timeout = "0s"\n job {\n name = "db"\n status = "jobRunning"\n}\n}')
        self.assertIn('job "db", which is scaled to zero', self.problem("dependency-missing")["Cause"])

    def test_a_handler_that_is_not_needed_is_no_problem(self):
        self.batch("work", script="true")
        self.batch("tidy", f'{NIGHT}\ndependency {{\n job {{\n name = "work"\n status = "jobFailed"\n}}\n}}')
        wait_until(lambda: self.gate("tidy")["Stage"] == "failed", "the handler is skipped")
        self.assertEqual(self.problems(), [])

    def test_a_run_that_a_drain_cuts_off_has_failed(self):
        self.batch("plain")
        self.batch("p", f"{NIGHT}\nparameterized {{}}")
        self.run_job(self.dev, "everywhere", kind="sysbatch", more=NIGHT)
        self.batch("tidy", f'{NIGHT}\ndependency {{\n job {{\n name = "plain"\n status = "jobFailed"\n}}\n}}')
        jobs = ["plain", "everywhere", self.dispatch(), self.dispatch()]
        for job in jobs:
            self.dev.running(job)
        self.says("node", "drain", "-self", "-enable", "-yes", "-force")
        self.says("node", "eligibility", "-self", "-enable")
        self.dev.running("tidy")
        self.assertEqual(sorted((one["Jobs"][0]["ID"], one["Kind"], one["Problems"][0]["Count"]) for one in self.problems()),
                         [("everywhere", "run-cut-off", 1), ("p", "run-cut-off", 2), ("plain", "run-cut-off", 1)])
        self.assertEqual([one["Result"] for one in self.dev.read("/v1/job/p/runs")["Runs"]], ["failed", "failed"])
        self.assertEqual([len(self.dev.allocs(job)) for job in jobs], [1, 1, 1, 1])

    def test_a_forced_reschedule_waits_for_a_slot(self):
        script = f'[ "$NOMAD_META_fails" = yes ] && [ ! -e {self.folder}/go ] && exit 1; {self.until_told("go")}'
        self.batch("p", f'{NIGHT}\nparameterized {{\n max_concurrent = 1\n meta_optional = ["fails"]\n}}',
                   script=script, group=ONE_RETRY)
        failed, other = self.dispatch(fails="yes"), self.dispatch()
        self.dev.running(other)
        self.assertIn("waits for a slot", self.says("job", "eval", "-force-reschedule", failed))
        self.assertEqual(self.gate(failed)["Stage"], "limit")
        self.assertEqual(len(self.dev.allocs(failed)), 2)
        self.write("go", "")
        self.dev.in_state(failed, "complete")


if __name__ == "__main__":
    unittest.main()
