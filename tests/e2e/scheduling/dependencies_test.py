"""Tests that a dependency is met by a particular run, and that an update that waits is a version."""

import json
import os
import subprocess
import unittest

import support
from gates_test import NO_RETRY, QUICK, SINGLE, GateCase, after
from support import wait_until


def of_release(name):
    return f'dependency {{\n job {{\n name = "{name}"\n match = ["release"]\n}}\n}}'


class ReleaseCase(GateCase):
    """A service `web` that depends on the run of `migrate` with the same release."""

    def setUp(self):
        super().setUp()
        self.dev = self.start_agent()

    def start_agent(self):
        return self.dev_agent()

    def note(self, word):
        return f"echo {word} >> {self.folder}/log"

    def log(self):
        if not os.path.exists(f"{self.folder}/log"):
            return []
        with open(f"{self.folder}/log", encoding="utf-8") as file:
            return file.read().split()

    def migrate(self, release, script="true"):
        self.run_job(self.dev, "migrate", kind="batch", script=f"{self.note(f'migrate{release}')}; {script}", group=NO_RETRY,
                     more=f'meta {{ release = "{release}" }}')

    def web(self, release):
        return self.write(f"web{release}.nomad", support.job(
            "web", script=f"{self.note(f'web{release}')}; exec sleep 3600", group=QUICK,
            more=f'meta {{ release = "{release}" }}\n{of_release("migrate")}'))

    def deploy(self, release):
        self.migrate(release)
        return self.says(0, "job", "run", self.web(release))

    def runs(self, release, count=1):
        def look():
            allocs = [self.alloc(self.dev, one) for one in self.dev.allocs("web", "running")]
            return [one["Job"]["Meta"]["release"] for one in allocs if one["DesiredStatus"] == "run"] == [str(release)] * count
        wait_until(look, f"release {release} runs")

    def versions(self, job="web"):
        return [(one["Version"], one.get("Wait")) for one in self.dev.read(f"/v1/job/{job}/versions")["Versions"]]

    def follow(self, *words, until="waits for its dependencies"):
        """Starts `job run`, and returns once its monitor has printed these words."""
        run = self.enterContext(subprocess.Popen([support.NOMAD, "job", "run", *words], env=self.dev.cli_variables(),
                                                 stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(run.kill)
        self.assertTrue(any(line.startswith("==>") and until in line for line in run.stdout))
        return run

    def ends(self, run, code):
        wait_until(lambda: run.poll() is not None, "job run ends", timeout=2 * support.PATIENCE)
        said = run.stdout.read()
        self.assertEqual(run.returncode, code, said)
        return said


class MatchTest(ReleaseCase):
    def test_a_release_waits_for_its_own_migration_whichever_file_arrives_first(self):
        self.deploy(1)
        run = self.follow(self.web(2), until='has no run with release = "2"')
        self.migrate(2)
        self.assertIn('Dependency met by job "migrate" version 1, which ended at', self.ends(run, 0))
        self.runs(2)
        wait_until(lambda: self.log() == ["migrate1", "web1", "migrate2", "web2"], "each release follows its migration")
        self.assertRegex(self.says(0, "job", "status", "web"), r"Dependencies Met By\n.*\nmigrate +1 +\S+ ago")
        self.assertIn('met by job "migrate" version 0', self.says(0, "job", "history", "-version", "0", "web"))

    def test_job_run_names_an_earlier_run_that_meets_the_dependency(self):
        self.migrate(1)
        wait_until(lambda: self.dev.read("/v1/job/migrate/runs")["Run"], "the migration ends")
        code, output, errors = self.dev.nomad("job", "run", "-detach", self.file("api", more=after("migrate")))
        self.assertEqual(code, 0)
        self.assertRegex(output, r"\AJob registration successful\nEvaluation ID: \S+\n\Z")
        self.assertIn('job "migrate" version 0, which ended at', errors)
        said = self.says(0, "job", "run", self.file("proxy", group=QUICK, more=after("api", "jobRunning")))
        self.assertEqual(said.count('job "api" version 0, which was serving'), 1, said)

    def test_a_release_waits_until_the_canary_of_its_database_is_promoted(self):
        def submit(name, release, update="", more=""):
            self.run_job(self.dev, name, script=f"exec sleep 360{release}", more=f'meta {{ release = "{release}" }}\n{more}',
                         group=f'update {{\n min_healthy_time = "100ms"\n {update}\n}}')

        def deployment():
            return self.dev.read("/v1/job/db/deployment") or {}

        submit("db", 1)
        wait_until(lambda: deployment().get("Status") == "successful", "release 1 is deployed")
        submit("db", 2, "canary = 1")
        wait_until(lambda: [one["HealthyAllocs"] for one in deployment()["TaskGroups"].values() if one["DesiredCanaries"]] == [1],
                   "the canary is healthy")
        submit("app", 2, more='dependency {\n job {\n name = "db"\n status = "jobRunning"\n match = ["release"]\n}\n}')
        self.assertIn("has not been deployed", str(self.dev.read("/v1/job/app/gate")))
        self.says(0, "job", "promote", "-detach", "db")
        wait_until(lambda: self.dev.allocs("app", "running"), "the application starts")

    def test_each_launch_waits_for_the_launch_of_the_same_time(self):
        schedule = 'periodic { crons = ["*/5 * * * * * *"] }\n'
        launch = "${NOMAD_JOB_ID}"
        self.run_job(self.dev, "extract", kind="batch", script=f"sleep 1; {self.note(launch)}", more=schedule)
        self.run_job(self.dev, "load", kind="batch", script=self.note(launch), more=schedule + after("extract"))
        wait_until(lambda: sum(one.startswith("load") for one in self.log()) >= 2, "two launches have run", timeout=60)
        log = self.log()
        for at, one in enumerate(log):
            self.assertIn(one.replace("load", "extract"), log[:at + 1])


class WaitingVersionTest(ReleaseCase):
    def setUp(self):
        super().setUp()
        self.deploy(1)

    def index(self, release):
        return str(json.loads(self.says(1, "job", "plan", "-json-output", self.web(release)))["JobModifyIndex"])

    def test_it_is_shown_and_tagged_and_keeps_its_number(self):
        self.says(0, "job", "run", "-detach", self.web(2))
        self.assertEqual(self.dev.read("/v1/job/web")["Version"], 0)
        self.assertRegex(self.says(0, "job", "history", "-p", "web"), r'(?s)\AVersion += 1\n.*Status += waiting\n.*"1" => "2"')
        self.assertEqual(json.loads(self.says(0, "job", "history", "-json", "web"))[0]["Wait"], "waiting")
        self.assertIn("echo web2", self.says(0, "job", "inspect", "-version", "1", "-hcl", "web"))
        inspected = self.write("inspected.json", self.says(0, "job", "inspect", "-version", "1", "web"))
        self.says(0, "job", "run", "-detach", "-json", inspected)
        self.assertIn("The update is version 1, and the current version is 0", self.says(0, "job", "status", "web"))
        self.assertIn("Version 1 was submitted", self.says(0, "operator", "history", "-job", "web"))
        self.assertIn("This discards version 1", self.says(0, "job", "plan", self.web(1)))
        self.assertIn("Version 1 waits for its dependencies", self.says(0, "job", "tag", "apply", "-name", "two", "web"))
        self.migrate(2)
        self.runs(2)
        self.assertEqual(self.versions(), [(1, None), (0, None)])
        shown = self.says(0, "job", "history", "-version", "1", "web")
        self.assertRegex(shown, "Tag Name += two")
        self.assertNotRegex(shown, "Author += cluster")
        times = {one["Text"]: one["Time"] for one in self.dev.read("/v1/overview")["Activity"] if one.get("JobID") == "web"}
        self.assertGreater(times["The dependencies of version 1 were met"], self.dev.read("/v1/job/migrate")["SubmitTime"])

    def test_it_moves_the_index_that_is_checked(self):
        index = self.index(2)
        self.says(0, "job", "run", "-detach", "-check-index", index, self.web(2))
        self.assertIn("Job not updated", self.says(1, "job", "run", "-detach", "-check-index", index, self.web(3)))
        self.says(0, "job", "run", "-detach", "-check-index", self.index(3), self.web(3))
        self.assertEqual(self.versions(), [(2, "waiting"), (1, "never started"), (0, None)])
        self.assertRegex(self.says(0, "job", "history", "-version", "1", "web"), "Status += never started")
        self.assertIn("Version 1 was discarded", self.says(0, "operator", "history", "-job", "web"))

    def test_scaling_does_not_lose_it(self):
        run = self.follow(self.web(2))
        self.says(0, "job", "tag", "apply", "-name", "two", "web")
        self.says(0, "job", "scale", "-check-index", str(self.dev.read("/v1/job/web")["JobModifyIndex"]), "web", "2")
        self.runs(1, count=2)
        self.migrate(2)
        self.assertIn("Dependency met by", self.ends(run, 0))
        self.runs(2, count=2)
        job = self.dev.read("/v1/job/web")
        self.assertEqual((job["Version"], job["VersionTag"]["Name"]), (3, "two"))
        self.assertIn("started under a later number", self.says(0, "job", "history", "-version", "1", "web"))

    def test_job_run_fails_if_another_submission_discards_it(self):
        second = self.follow(self.web(2))
        third = self.follow(self.web(3))
        self.migrate(3)
        self.assertIn("discarded", self.ends(second, 1))
        self.ends(third, 0)

    def test_a_revert_to_the_current_version_discards_it(self):
        run = self.follow(self.web(2))
        self.assertIn("discards version 1", "".join(self.dev.nomad("job", "revert", "-detach", "web", "0")[1:]))
        self.ends(run, 1)
        self.assertEqual(self.versions(), [(1, "never started"), (0, None)])

    def test_two_runs_of_one_file_both_succeed(self):
        runs = [self.follow(self.web(2)) for _ in range(2)]
        self.migrate(2)
        for run in runs:
            self.assertIn("Deployment completed successfully", self.ends(run, 0))
        self.assertEqual(self.versions(), [(1, None), (0, None)])

    def test_an_automatic_revert_is_reported_across_a_gap_in_the_numbers(self):
        def file(name, script, healthy_time="100ms"):
            update = f'update {{\n min_healthy_time = "{healthy_time}"\n auto_revert = true\n}}'
            return self.write(name, support.job("api", script, group=update))
        self.says(0, "job", "run", file("good", "exec sleep 3600"))
        self.says(0, "job", "run", "-detach", file("bad", "exec sleep 3601", "4m"))
        self.says(0, "job", "run", "-detach", self.file("api", more=after("nothing")))
        wait_until(lambda: self.dev.read("/v1/job/api/deployment")["JobVersion"] == 1, "the deployment starts")
        self.says(0, "deployment", "fail", "-detach", self.dev.read("/v1/job/api/deployment")["ID"])
        self.assertEqual(self.versions("api"), [(3, None), (2, "waiting"), (1, None), (0, None)])
        wait_until(lambda: "reverted" in [one["Kind"] for one in self.dev.read("/v1/jobs/health?job=api")[0]["Problems"]],
                   "the revert is reported")


class WayBackTest(ReleaseCase):
    def setUp(self):
        super().setUp()
        self.deploy(1)

    def test_a_stopped_job_starts_although_the_other_job_is_gone(self):
        self.says(0, "job", "stop", "web")
        self.says(0, "job", "stop", "-purge", "migrate")
        self.says(0, "job", "start", "web")
        self.runs(1)

    def test_job_start_passes_over_versions_that_never_started(self):
        self.says(0, "job", "stop", "web")
        self.says(0, "job", "run", "-detach", self.web(2))
        self.assertIn("not stopped", self.says(1, "job", "start", "web"))
        self.migrate(2, "exit 1")
        self.failure_of("web")
        self.assertIn("Starting version 0 again", self.says(0, "job", "start", "web"))
        self.runs(1)
        self.says(0, "job", "stop", "web")
        self.says(0, "job", "run", "-detach", self.web(3))
        self.says(0, "job", "stop", "web")
        self.says(0, "job", "start", "web")
        self.runs(1)

    def test_a_revert_needs_no_run_of_the_other_job(self):
        self.deploy(2)
        self.migrate(3, "exit 1")
        self.assertIn("The update was not applied", self.says(1, "job", "run", self.web(3)))
        self.assertEqual(self.versions(), [(2, "never started"), (1, None), (0, None)])
        self.says(0, "job", "stop", "-purge", "migrate")
        self.says(0, "job", "revert", "web", "0")
        self.runs(1)


class SubmittedVersionTest(ReleaseCase):
    def report(self, number, script="true", more=""):
        return self.write(f"report{number}.nomad",
                          support.job("report", f"{self.note(f'report{number}')}; {script}", kind="batch", more=more))

    def test_a_service_that_is_replaced_before_it_is_scheduled_has_not_run(self):
        self.says(0, "operator", "scheduler", "set-config", "-pause-eval-broker=true")
        run = self.follow(self.file("api", group=QUICK), until="Monitoring")
        self.run_job(self.dev, "api", script="exec sleep 3601", group=QUICK)
        self.says(0, "operator", "scheduler", "set-config", "-pause-eval-broker=false")
        self.assertIn("Version 1 has replaced the submitted version", self.ends(run, 1))

    def test_the_result_of_an_older_version_does_not_count(self):
        self.says(0, "job", "run", self.report(1, self.until_told("end")))
        self.dev.running("report")
        discarded = self.follow("-wait", self.report(2, more=after("migrate")))
        failed = self.follow("-wait", self.report(3, more=after("migrate")))
        self.migrate(1, "exit 1")
        self.write("end", "")
        self.assertIn('Job "report" cancelled: the version was discarded', self.ends(discarded, 4))
        self.assertIn('Job "report" failed: a dependency', self.ends(failed, 2))

    def test_the_result_of_a_newer_version_does_not_count(self):
        run = self.follow("-wait", self.report(1, self.until_told("end")), until="finished with status")
        self.says(0, "job", "run", "-wait", self.report(2))
        self.assertIn("version 1 has replaced the submitted version", self.ends(run, 4))

    def test_two_runs_of_one_file_both_succeed_although_it_is_scaled(self):
        runs = [self.follow("-wait", self.report(1, more=after("migrate"))) for _ in range(2)]
        self.says(0, "job", "scale", "-detach", "report", "2")
        self.migrate(1)
        for run in runs:
            self.assertRegex(self.ends(run, 0), '(?s)Dependency met by.*Job "report" succeeded')

    def test_a_handler_that_is_not_needed_is_skipped(self):
        handler = after("migrate", "jobFailed")
        run = self.follow("-wait", self.report(1, more=handler))
        self.run_job(self.dev, "page", kind="batch", more="parameterized {}\n" + handler)
        self.migrate(1)
        self.assertIn('Job "report" was skipped, and did not run', self.ends(run, 4))
        self.assertIn("was skipped, and did not run", self.says(4, "job", "dispatch", "-wait", "page"))
        self.says(0, "job", "run", self.report(2, more=handler))
        self.assertEqual(self.log(), ["migrate1"])
        self.assertIn("No problems", self.says(0, "operator", "problems"))

    def test_job_start_does_not_repeat_a_run_that_was_never_stopped(self):
        self.says(0, "job", "run", "-wait", self.report(1))
        self.says(2, "job", "run", "-wait", self.report(2, more=after("nothing", timeout="1s")))
        self.assertIn("not stopped", self.says(1, "job", "start", "report"))


class RestartTest(ReleaseCase):
    def start_agent(self):
        return self.combined_agent("one", SINGLE)

    def test_a_waiting_version_outlasts_a_restart_of_the_agent(self):
        self.deploy(1)
        self.says(0, "job", "run", "-detach", self.web(2))
        self.dev.crash()
        self.dev.start().answers().node_is("one", "ready")
        self.assertEqual(self.versions(), [(1, "waiting"), (0, None)])
        self.migrate(2)
        self.runs(2)
        self.assertEqual(self.dev.read("/v1/job/web")["Version"], 1)


if __name__ == "__main__":
    unittest.main()
