"""Counts the servers' work for batch jobs that wait for capacity, and checks their order."""

import re
import unittest

import support
from backlog import SLOT_MB, batch_job, client_with, has_evaluations, occupy, put_all
from support import wait_until

SLOTS = 10


class BacklogTest(support.TestCase):
    def setUp(self):
        super().setUp()
        self.dev = self.dev_agent(client_with(SLOTS) + "telemetry {\n prometheus_metrics = true\n}", ["-log-level=WARN"])

    def work(self):
        """Returns the scheduler runs and log entries so far."""
        metrics = self.dev.get("/v1/metrics?format=prometheus").text()
        runs = re.search(r"^nomad_nomad_worker_invoke_scheduler_batch_count\S* (\d+)", metrics, re.MULTILINE)
        return int(runs[1]) if runs else 0, self.dev.applied_index()

    def run_backlog(self, jobs, latecomers=()):
        occupy(self.dev, SLOTS)
        put_all(self.dev, "/v1/jobs", jobs)
        wait_until(lambda: not has_evaluations(self.dev, "pending"), "all jobs wait")
        self.dev.request("DELETE", "/v1/job/occupant")
        put_all(self.dev, "/v1/jobs", list(latecomers))
        wait_until(lambda: not self.dev.read("/v1/jobs?per_page=1&filter=Status!%3Ddead"), "all jobs have run", timeout=120)

    def assert_level(self, memory_of):
        costs = []
        for count in (100, 1000):
            before = self.work()
            self.run_backlog([batch_job(f"of-{count}-{i}", memory_of(i / count)) for i in range(count)])
            costs.append([(after - earlier) / count for earlier, after in zip(before, self.work())])
        support.tell(f"scheduler runs and log entries for each of 100 and of 1,000 jobs: {costs}")
        for short, long, limit in zip(*costs, (2.5, 7)):
            self.assertLess(long, min(limit, 1.4 * short))

    def test_the_work_for_each_job_does_not_grow_with_the_backlog(self):
        self.assert_level(lambda _: SLOT_MB)

    def test_nor_if_each_job_is_smaller_than_all_before_it(self):
        self.assert_level(lambda place: round(SLOT_MB * (1.5 - place)))

    def started(self):
        allocs = sorted(self.dev.read("/v1/allocations"), key=lambda one: one["CreateIndex"])
        return [one["JobID"] for one in allocs if one["JobID"] != "occupant"]

    def test_jobs_start_by_priority_and_then_in_order(self):
        names = [f"job-{i * 37 % 200}" for i in range(200)]
        urgent = [f"urgent-{i}" for i in range(15)]
        self.run_backlog([batch_job(name) for name in names[:100]] + [batch_job(name, Priority=70) for name in urgent],
                         latecomers=[batch_job(name) for name in names[100:]])
        self.assertEqual(self.started()[:115], urgent + names[:100])

    def test_a_job_that_never_fits_holds_up_no_other(self):
        elsewhere = [{"LTarget": "${node.unique.name}", "Operand": "=", "RTarget": "other"}]
        occupy(self.dev, SLOTS)
        put_all(self.dev, "/v1/jobs", [batch_job("huge", 99_000), batch_job("picky", Constraints=elsewhere), batch_job("plain")])
        wait_until(lambda: not has_evaluations(self.dev, "pending"), "all jobs wait")
        self.dev.request("DELETE", "/v1/job/occupant")
        self.dev.in_state("plain", "complete")
        self.assertEqual(self.started(), ["plain"])


if __name__ == "__main__":
    unittest.main()
