"""Tests the job pages: the list, running and editing jobs, deployments, versions, scaling, child jobs and actions."""

import stage
from support import wait_until


class Jobs(stage.Case):
    def test_the_list_is_filtered_and_its_url_keeps_the_filter(self):
        self.ui.go("/jobs")
        self.ui.see("shop", "analytics")
        self.ui.choose("Health", "With problems")
        self.ui.see_no("shop")
        self.ui.fill("Filter by name", "ANALY")
        self.ui.see_no("payments")
        self.ui.load(self.ui.path())
        self.ui.see("analytics", "failing", where="tbody")
        self.assertNotIn("payments", self.ui.text())
        self.ui.fill("Filter by name", "nothing like it")
        self.ui.see("No job matches")

    def test_long_lists_have_pages(self):
        self.stage.put("/v1/namespace/many", {"Name": "many"})
        parsed = self.stage.put("/v1/jobs/parse", {"JobHCL": stage.job("x", kind="batch", more="parameterized {}")})
        for number in range(60):
            self.stage.put("/v1/jobs", {"Job": parsed | {"ID": f"é-{number:02}", "Name": None, "Namespace": "many"}})
        self.ui.go("/jobs")
        self.ui.choose("Namespace", "many")
        self.ui.see("é-00", "é-49")
        self.assertNotIn("é-50", self.ui.text())
        self.ui.click("Next")
        self.ui.see("é-50", "é-59")
        self.assertNotIn("é-49", self.ui.text())
        self.ui.click("Previous")
        self.ui.see("é-00")
        for number in range(60):
            self.api.request("DELETE", f"/v1/job/%C3%A9-{number:02}?namespace=many&purge=true")

    def edit(self, text):
        self.ui.click("Edit")
        self.ui.fill("Job file (HCL or JSON)", text)
        self.ui.click("Plan")

    def test_run_edit_promote_revert_stop_and_purge(self):
        def source(version):
            return stage.job("blog", f"echo {version}; exec sleep 3600", count=2, update="canary = 1")
        self.ui.go("/jobs")
        self.ui.click("Run a job")
        self.ui.fill("Job file (HCL or JSON)", 'job "blog" {\n  colour = "red"\n}')
        self.ui.click("Plan")
        self.ui.see('Line 2, column 3', where="[role=alert]")
        self.ui.fill("Job file (HCL or JSON)", source("first"))
        self.ui.click("Plan")
        self.ui.see("2 allocations created", "All allocations can be placed")
        self.assertEqual(self.api.get("/v1/job/blog").status, 404)
        self.ui.click("Run job")
        self.ui.see("healthy", where=".title")

        self.edit(source("second"))
        self.ui.see("first starts 1 canary", "2 allocations replaced", "echo first", "echo second")
        self.assertEqual((self.ui.text("del"), self.ui.text("ins")), ("first;", "second;"))
        self.ui.screenshots("plan")
        self.ui.click("Run job")
        self.ui.see("Waiting for promotion")
        self.ui.screenshots("canary")
        self.ui.click("Logs")
        self.ui.click("Choose allocations")
        self.ui.see("canary", where="dialog")
        self.ui.submit_dialog("Cancel")
        self.ui.click("Overview", near="Definition")
        self.ui.see("Waiting for promotion")
        self.ui.click("Pause")
        self.ui.see("Deployment is paused")
        self.ui.click("Resume")
        self.ui.see_no("Deployment is paused")
        self.ui.confirm("Promote", "Promote canaries")
        self.ui.see("healthy", where=".title")

        self.edit(source("third"))
        self.ui.click("Run job")
        self.ui.confirm("Fail", "Fail deployment")
        self.ui.see("Deployment failed")
        self.ui.confirm("Revert to version 1", "Revert")
        self.ui.click("Versions")
        self.ui.see("Version 3", "echo third; exec sleep 3600 → echo second")
        self.ui.screenshots("versions")
        self.ui.click("Deployments")
        self.ui.see("Deployment of version 2", "Deployment marked as failed")
        self.ui.click("Definition")
        self.ui.see('job "blog"', "echo second")

        self.ui.click("Stop")
        self.ui.see("Stop blog?", where="dialog")
        self.ui.screenshots("confirm")
        self.ui.type("Enter")  # the focus starts on Cancel
        self.ui.see_no("Stop blog?", where="body")
        self.assertFalse(self.api.read("/v1/job/blog")["Stop"])
        self.ui.confirm("Stop", "Stop job")
        self.ui.confirm("Start", "Start job")
        self.ui.confirm("Stop", "Stop job")
        self.ui.confirm("Purge", "Purge job")
        self.assertEqual(self.api.get("/v1/job/blog").status, 404)

    def test_a_link_to_logs_names_the_missing_capability(self):
        self.ui.use_token(self.stage.token_with("no-logs", 'namespace "default" { policy = "read" }')["SecretID"])
        self.ui.go("/jobs/postgres@default/logs")
        self.ui.see('a policy with "read-logs"')

    def test_scaling(self):
        self.stage.run(stage.job("queue"))
        self.ui.go("/jobs/queue@default")
        self.ui.see("healthy", where=".title")
        self.ui.click("Scale")
        self.ui.fill("Count", "2")
        self.ui.submit_dialog("Set count")
        self.ui.see("2/2")
        self.ui.click("Scaling")
        self.ui.see("From 1 to 2")

    def test_periodic_and_dispatched_children(self):
        self.stage.run(stage.job("backup", "echo no space left >&2; exit 1", kind="batch",
                                 more='periodic { crons = ["0 3 1 1 *"] }',
                                 group="reschedule {\n attempts = 0\n}"))
        self.ui.go("/jobs/backup@default")
        self.ui.see("No runs yet", "0 3 1 1 *")
        self.stage.put("/v1/job/backup/hold")
        self.ui.see("Job is held")
        self.ui.click("Release")
        self.ui.submit_dialog("Release job")
        self.ui.click("Launch now")
        self.ui.see("backup/periodic-", "exited with code 1", "no space left")
        self.ui.screenshots("periodic")
        self.stage.run(stage.job("export", "echo $NOMAD_META_user $(cat local/in)", kind="batch",
                                 more='parameterized { meta_required = ["user"] }', task='dispatch_payload { file = "in" }'))
        self.ui.go("/jobs/export@default")
        self.ui.click("Dispatch")
        self.ui.fill("user", "ada")
        self.ui.fill("Payload (optional)", "größe")
        self.ui.screenshots("dispatch")
        self.ui.click("Dispatch job")
        self.ui.see("export/dispatch-", "complete", where=".title")
        self.ui.click("Logs")
        self.ui.see("ada größe")

    def test_links_services_and_actions(self):
        self.ui.go("/jobs/shop@default")
        self.ui.see("The storefront. It needs postgres.")
        self.assertEqual(self.ui.run("user.find('a', 'Runbook').href"), "https://wiki.test/shop")
        self.api.running("shop", 3)
        self.ui.click("Run")
        self.ui.click("Run action")
        self.ui.see("flushed 42 keys", "exited with code 0", where="dialog")
        self.ui.submit_dialog("Close")
        self.ui.click("Services")
        self.ui.see("127.0.0.1:", "public", "success")

    def test_evaluations_say_why(self):
        failed = wait_until(lambda: [one for one in self.api.read("/v1/job/analytics/evaluations") if one.get("FailedTGAllocs")],
                            "a placement has failed")[0]["ID"]
        self.ui.go("/jobs/analytics@default")
        self.ui.click("Evaluations", near="Definition")
        self.ui.click(failed[:8])
        self.ui.see('"memory" is exhausted on 2 nodes')
        self.ui.go("/evaluations")
        self.ui.choose("Status", "blocked")
        self.ui.see_no("shop")
        self.ui.see("analytics")

    def test_update_settings_and_task_events(self):
        self.ui.go("/jobs/payments@default")
        self.ui.see("Update settings", "At a time\n3", "Minimum healthy time\n0.1s", "Automatic revert\nno")
        self.ui.click("Events")
        self.ui.see("Task started by client", "Exit Code: 3")
        self.ui.screenshots("job-events")
        self.ui.choose("Events", "Failures")
        self.ui.see_no("Task started by client")
        self.ui.see("Exit Code: 3")
        self.ui.choose("Events", "All events")
        self.ui.fill("Search events", "STARTED BY")
        self.ui.see_no("Exit Code: 3")
        self.ui.see("Task started by client")

    def test_a_run_shows_its_place_in_line(self):
        self.stage.run(stage.job("convert", memory=16, kind="batch", more="parameterized { max_concurrent = 1 }"))
        runs = [self.stage.put("/v1/job/convert/dispatch", {})["DispatchedJobID"] for _ in range(3)]
        for name in ["convert", *runs]:
            self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?purge=true")
        self.ui.go(f"/jobs/{runs[2].replace('/', '%2F')}@default")
        for run, place in zip(runs, ("2 of 2", "1 of 1")):
            self.ui.see("This job is waiting", f"Place in line\n{place}")
            self.api.request("DELETE", f"/v1/job/{run}")
        self.ui.see_no("This job is waiting")

    def test_a_job_shows_the_job_that_it_waits_for(self):
        self.stage.run(stage.job("schema", memory=16, kind="batch"))
        self.stage.run(stage.job("orders", memory=16, more='dependency {\n job { name = "schema" }\n}'))
        for name in ("schema", "orders"):
            self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?purge=true")
        self.ui.go("/jobs/orders@default")
        self.ui.see("This job is waiting", "schema", "not met")
        self.ui.screenshots("waiting")
        self.api.request("DELETE", "/v1/job/schema")
        self.ui.see("This job could not start")

    def test_an_update_that_waits_is_a_version_and_the_job_can_be_edited_and_started(self):
        def source(name):
            return stage.job("carts", memory=16, more=f'dependency {{\n job {{ name = "{name}" }}\n}}')
        self.stage.run(stage.job("carts", memory=16))
        self.stage.run(source("first"))
        for name in ("carts", "second"):
            self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?purge=true")
        self.ui.go("/jobs/carts@default")
        self.ui.see("An update is waiting")
        self.ui.click("Version 1")
        self.ui.see("Version 1\nwaiting", "Version 0\ncurrent")
        self.edit(source("second"))
        self.ui.see("This discards version 1")
        self.ui.click("Run job")
        self.ui.click("Version 2")
        self.ui.see("Version 2\nwaiting", "Version 1\nnever started")

        self.api.request("DELETE", "/v1/job/carts")
        self.stage.run(source("second"))
        self.stage.run(stage.job("second", memory=16, kind="batch"))
        self.api.request("DELETE", "/v1/job/second")
        self.ui.go("/jobs/carts@default")
        self.ui.confirm("Start version 0", "Start job")
        self.ui.see_no("could not start")
        self.assertNotIn("Dependencies", self.api.read("/v1/job/carts"))
