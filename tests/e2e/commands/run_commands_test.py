"""Tests what `job retry`, `job stop` of a parent and a restore do to runs."""

import concurrent.futures
import os
import pathlib
import time
import unittest

import support
from support import wait_until

NO_RETRY = "reschedule {\n attempts = 0\n unlimited = false\n}"
YEARLY = 'periodic {\n crons = ["@yearly"]\n %s\n}'
ONE_SLOT = "parameterized {\n max_concurrent = 1\n}"


class RunCase(support.TestCase):
    def setUp(self):
        super().setUp()
        self.dev = self.dev_agent()

    def says(self, code, *words):
        got, output, errors = self.dev.nomad(*words, timeout=60)
        self.assertEqual(got, code, output + errors)
        return output + errors

    def batch(self, name, script, more="", **parts):
        """The script runs in the test's folder, and its output goes to the file `notes`."""
        self.run_job(self.dev, name, kind="batch", script=f"cd {self.folder}; exec >>notes; {script}", group=NO_RETRY,
                     more=more, **parts)

    def notes(self):
        path = pathlib.Path(self.folder, "notes")
        return path.read_text().splitlines() if path.exists() else []

    def dispatch(self, name, **body):
        return self.dev.request("PUT", f"/v1/job/{name}/dispatch", body).json()["DispatchedJobID"]

    def launch(self, name):
        answer = self.dev.request("PUT", f"/v1/job/{name}/periodic/force").json()
        return self.dev.read(f"/v1/evaluation/{answer['EvalID']}")["JobID"]

    def ends(self, job, result):
        wait_until(lambda: (self.dev.read(f"/v1/job/{job}/runs")["Run"] or {}).get("Result") == result, f"{job} is {result}")

    def results(self, parent):
        return [run["Result"] for run in self.dev.read(f"/v1/job/{parent}/runs")["Runs"]]


class RetryTest(RunCase):
    def refused(self, job, why):
        self.assertIn(why, self.says(1, "job", "retry", job))

    def test_a_dispatch_keeps_its_parameters_and_takes_the_repair_from_its_parent(self):
        def convert(release, script):
            self.batch("convert", script, task='dispatch_payload { file = "input" }',
                       more=f'parameterized {{ meta_required = ["size"] }}\nmeta {{ release = "{release}" }}')
        convert("old", "exit 1")
        self.says(2, "job", "dispatch", "-wait", "-meta", "size=small", "-priority", "70", "-idempotency-token", "once",
                  "convert", self.write("payload", "picture"))
        child = self.dev.read("/v1/job/convert/runs")["LastFailure"]["JobID"]
        self.assertRegex(self.dev.nomad("operator", "problems")[1], rf"nomad\s+job\s+retry\s+{child}")
        self.says(2, "job", "retry", "-wait", child)
        convert("new", "echo $NOMAD_META_release $NOMAD_META_size $(cat $NOMAD_TASK_DIR/input)")
        self.assertIn("succeeded", self.says(0, "job", "retry", "-wait", child))
        self.assertEqual(self.notes(), ["new small picture"])
        self.assertEqual(self.results("convert"), ["succeeded"])
        self.assertIsNone(self.dev.read("/v1/job/convert/runs")["LastFailure"])
        self.assertEqual(self.dev.read(f"/v1/job/{child}")["Priority"], 70)
        self.assertIn(child, self.says(0, "job", "dispatch", "-meta", "size=small", "-idempotency-token", "once", "convert"))
        self.assertIn("No problems", self.says(0, "operator", "problems"))
        self.refused(child, "it has succeeded")

    def test_retries_at_once_make_one_run_which_waits_for_its_slot(self):
        self.batch("mail", "[ -e repaired ] || exit 1; echo sent; until [ -e go ]; do sleep 0.05; done", ONE_SLOT)
        failed = self.dispatch("mail")
        self.ends(failed, "failed")
        self.write("repaired", "")
        other = self.dispatch("mail")
        self.dev.running(other)
        self.refused(other, "it has not ended")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            answers = pool.map(lambda _: self.dev.request("PUT", f"/v1/job/{failed}/retry").status, range(4))
        self.assertEqual(sorted(answers), [200, 400, 400, 400])
        self.assertEqual(self.dev.read(f"/v1/job/{failed}/gate")["Stage"], "limit")
        self.write("go", "")
        self.ends(failed, "succeeded")
        self.assertEqual(self.notes(), ["sent", "sent"])

    def test_a_launch_does_not_overlap_another(self):
        self.batch("report", "[ -e repaired ] || exit 1; until [ -e go ]; do sleep 0.05; done",
                   YEARLY % "prohibit_overlap = true")
        failed = self.launch("report")
        self.ends(failed, "failed")
        self.write("repaired", "")
        other = self.launch("report")
        self.refused(failed, "prohibits overlap")
        self.write("go", "")
        self.ends(other, "succeeded")
        self.says(0, "job", "retry", "-wait", failed)
        self.assertEqual(self.results("report"), ["succeeded", "succeeded"])

    def test_a_launch_whose_dependency_failed_waits_for_the_retry_of_that(self):
        self.batch("extract", "[ -e repaired ] && until [ -e go ]; do sleep 0.05; done && echo extracted", YEARLY % "")
        self.batch("load", "echo loaded", YEARLY % "" + '\ndependency {\n job { name = "extract" }\n}')
        extract, load = self.launch("extract"), self.launch("load")
        self.ends(load, "failed")
        self.write("repaired", "")
        self.says(0, "job", "retry", "-detach", extract)
        self.says(0, "job", "retry", "-detach", load)
        self.assertEqual(self.dev.read(f"/v1/job/{load}/gate")["Stage"], "dependency")
        self.write("go", "")
        self.ends(load, "succeeded")
        self.assertEqual(self.notes(), ["extracted", "loaded"])
        self.assertEqual(self.results("load"), ["succeeded"])

    def test_a_dependency_that_was_met_stays_so(self):
        self.batch("import", "true")
        self.batch("resize", "[ -e repaired ]", 'parameterized {}\ndependency {\n job { name = "import" }\n}')
        child = self.dispatch("resize")
        self.ends(child, "failed")
        self.says(0, "job", "stop", "-purge", "import")
        self.write("repaired", "")
        self.says(0, "job", "retry", "-wait", child)

    def test_a_job_without_a_parent(self):
        self.batch("migrate", "[ -e repaired ] && echo migrated")
        self.ends("migrate", "failed")
        self.write("repaired", "")
        self.says(0, "job", "retry", "-wait", "migrate")
        self.batch("migrate", "[ -e repaired ] && echo migrated")
        self.assertEqual(self.dev.read("/v1/job/migrate")["Version"], 1, "its file is still unchanged")
        self.assertEqual(self.notes(), ["migrated"])

    def test_what_cannot_be_retried_says_why(self):
        self.run_job(self.dev, "web")
        self.refused("web", "not a batch job")
        self.batch("mail", "exit 1", "parameterized {}")
        child = self.dispatch("mail")
        self.ends(child, "failed")
        self.refused("mail", "name one of its children")
        self.batch("mail", "true", 'parameterized { meta_required = ["to"] }')
        self.refused(child, "required meta keys: [to]")
        self.says(0, "job", "stop", "mail")
        self.refused(child, '"mail" is stopped')
        self.says(0, "job", "stop", "-purge", "mail")
        self.refused(child, '"mail" does not exist')
        self.says(0, "job", "stop", "-purge", child)
        self.assertEqual(self.dev.request("PUT", f"/v1/job/{child}/retry").status, 404)


class RetryRightsTest(RunCase):
    def dev_agent(self):
        agent = self.agent("dev", "acl { enabled = true }", dev=True).start().answers()
        made = wait_until(lambda: (found := agent.request("PUT", "/v1/acl/bootstrap")).status == 200 and found, "a token")
        agent.token = made.json()["SecretID"]
        return agent

    def test_whoever_may_start_a_run_may_retry_it(self):
        for name, more in (("asked", "parameterized {}"), ("timed", YEARLY % ""), ("plain", "")):
            self.batch(name, "exit 1", more)
        jobs = [self.dispatch("asked"), self.launch("timed"), "plain"]
        root = self.dev.token
        for capability, expected in (("read-job", [403, 403, 403]), ("dispatch-job", [200, 200, 403]),
                                     ("force-periodic-job", [403, 200, 403]), ("register-job", [403, 403, 200])):
            for job in jobs:
                self.ends(job, "failed")
            rules = f'namespace "default" {{ capabilities = ["{capability}"] }}'
            self.dev.request("PUT", f"/v1/acl/policy/{capability}", {"Name": capability, "Rules": rules})
            token = self.dev.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": [capability]})
            self.dev.token = token.json()["SecretID"]
            self.assertEqual([self.dev.request("PUT", f"/v1/job/{job}/retry").status for job in jobs], expected, capability)
            self.dev.token = root


class StopTest(RunCase):
    def line_of(self, waiting):
        self.batch("mail", "echo sent; until [ -e go ]; do sleep 0.05; done", ONE_SLOT)
        children = [self.dispatch("mail") for _ in range(1 + waiting)]
        self.dev.running(children[0])
        return children

    def test_a_stop_counts_the_children_that_wait_and_a_second_one_cancels_them(self):
        first, *waiting = self.line_of(2)
        self.assertIn('2 children of "mail" are waiting and will still run', self.says(0, "job", "stop", "mail"))
        self.assertEqual(self.says(0, "job", "stop", "-cancel-waiting", "mail"), 'Cancelled 2 waiting children of "mail"\n')
        self.assertEqual(self.says(0, "job", "stop", "-cancel-waiting", "mail"), "")
        self.write("go", "")
        self.ends(first, "succeeded")
        for child in waiting:
            self.ends(child, "cancelled")
        self.assertEqual(self.results("mail"), ["cancelled", "cancelled", "succeeded"])
        self.assertEqual(self.notes(), ["sent"])
        self.says(0, "job", "start", "mail")
        self.says(0, "job", "retry", "-wait", waiting[0])
        self.assertEqual(self.results("mail"), ["cancelled", "succeeded", "succeeded"])

    def test_the_children_of_a_purged_parent_can_still_be_cancelled(self):
        _, child = self.line_of(1)
        self.assertIn("1 child of", self.says(0, "job", "stop", "-purge", "mail"))
        self.assertIn("Cancelled 1 waiting child ", self.says(0, "job", "stop", "-cancel-waiting", "mail"))
        self.ends(child, "cancelled")

    def test_a_launch_that_waits_for_capacity_is_cancelled_with_a_purge(self):
        self.batch("report", "true", YEARLY % "", memory=10_000_000)
        child = self.launch("report")
        wait_until(lambda: any(one["Status"] == "blocked" for one in self.dev.read(f"/v1/job/{child}/evaluations")), "it blocks")
        self.assertIn("Cancelled 1", self.says(0, "job", "stop", "-purge", "-cancel-waiting", "report"))
        self.ends(child, "cancelled")
        self.assertEqual(self.dev.get("/v1/job/report").status, 404)

    def test_a_line_longer_than_one_command_is_cancelled_and_leaves_the_history_alone(self):
        self.line_of(1100)
        self.assertIn("Cancelled 1100 ", self.says(0, "job", "stop", "-cancel-waiting", "mail"))
        wait_until(lambda: self.dev.read("/v1/job/mail/summary")["Children"] == {"Pending": 0, "Running": 1, "Dead": 1100},
                   "all but the first have ended")
        self.assertEqual([one["Kind"] for one in self.dev.read("/v1/history")["Entries"]], ["stopped", "submitted"])


class RestoreTest(RunCase):
    def test_a_launch_since_the_snapshot_is_not_repeated_and_doubtful_jobs_are_named(self):
        self.batch("quiet", "true", YEARLY % "")
        self.batch("done", "true")
        self.ends("done", "succeeded")
        self.batch("import", "until [ -e go ]; do sleep 0.05; done")
        snapshot = os.path.join(self.folder, "state.snap")
        for lead in (3, 10, 30):  # seconds; the snapshot must come before the launch
            due = time.gmtime(time.time() + lead)
            self.batch("invoices", "echo sent", f'periodic {{ crons = ["{due.tm_sec} {due.tm_min} * * * * *"] }}')
            self.says(0, "operator", "snapshot", "save", f"{snapshot}.{lead}")
            if time.gmtime() < due:
                break
        wait_until(lambda: self.results("invoices") == ["succeeded"], "the launch has run")
        code, output, errors = self.dev.nomad("operator", "snapshot", "restore", f"{snapshot}.{lead}")
        self.assertEqual((code, output), (0, "Snapshot Restored\n"), errors)
        self.assertRegex(errors, r"(?s)job periodic force JOB\"\.\n  \* invoices\n\n.*job stop JOB\"\.\n  \* import\n$")
        self.ends(self.launch("quiet"), "succeeded")  # the leader has done what was due by now
        self.assertEqual(self.dev.read("/v1/jobs?prefix=invoices/"), [])
        self.assertEqual(self.notes(), ["sent"])


if __name__ == "__main__":
    unittest.main()
