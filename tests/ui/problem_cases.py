"""Tests the problems and causes shown on the overview and on job pages."""

import stage

CAUSES = {
    "thumbnails": ("Cannot start", "thumbnails:v9", "manifest unknown"),
    "analytics": ("Cannot be placed", "not enough free memory (8192 MiB needed) on 2 nodes"),
    "search": ('Check "ready" of service "search" fails', "connection refused"),
    "mailer": ("Template is waiting", 'the variable "nomad/jobs/mailer", which does not exist'),
    "payments": ("exited with code 3", "fatal: DATABASE_URL is not set"),
}


class Problems(stage.Case):
    def test_five_broken_jobs_show_their_causes_without_a_click(self):
        self.ui.go("/")
        for name, cause in CAUSES.items():
            self.ui.see(name, *cause, where=".problems")
        self.assertNotIn("shop", self.ui.text(".problems"))
        self.ui.see("shop", "Version 0 was deployed", where=".timeline")

    def test_the_page_of_a_job_has_the_same_cause(self):
        for name, cause in CAUSES.items():
            self.ui.go("/jobs")
            self.ui.click(name)
            self.ui.see(name, where="h1")
            self.ui.see(*cause, where=".problems")

    def test_a_failing_check_names_its_http_status(self):
        self.stage.run(stage.job("docs", "exec busybox httpd -f -p $NOMAD_PORT_http -h local",
                                 group=stage.SERVICE % ("docs", "[]")))
        self.addCleanup(self.api.request, "DELETE", "/v1/job/docs?purge=true")
        self.ui.go("/jobs/docs@default")
        self.ui.see("fails: HTTP status 404")
        self.ui.see("checks pending")

    def test_failed_allocations_are_retried_on_request(self):
        self.stage.run(stage.job("import", "exit 1", kind="batch", group='reschedule {\n delay = "1h"\n}'))
        self.addCleanup(self.api.request, "DELETE", "/v1/job/import?purge=true")
        self.api.in_state("import", "failed")
        self.ui.go("/jobs/import@default")
        self.ui.click("Retry now")
        self.api.in_state("import", "failed", 2)

    def test_a_constraint_and_an_empty_pool_are_named(self):
        self.stage.run(stage.job("gpu", more='constraint {\n attribute = "${meta.gpu}"\n value = "yes"\n}'))
        self.stage.run(stage.job("far").replace('["*"]', '["mars"]'))
        self.ui.go("/")
        self.ui.see('the constraint "${meta.gpu} = yes" is not met on 2 nodes', 'datacenters "mars"')
        for name in ("gpu", "far"):
            self.api.request("DELETE", f"/v1/job/{name}?purge=true")
        self.ui.see_no("mars")

    def test_a_missing_variable_is_created_from_its_problem(self):
        self.stage.run(stage.job("sms", task='template {\n destination = "local/key"\n'
                                             ' data = "{{ with nomadVar \\"nomad/jobs/sms\\" }}{{ .key }}{{ end }}"\n}'))
        self.ui.go("/")
        self.ui.click("Create the variable", near="nomad/jobs/sms")
        self.ui.fill("Key", "key")
        self.ui.fill("Value", "s3cret")
        self.ui.click("Save")
        self.ui.see("Show values")
        self.ui.go("/jobs/sms@default")
        self.ui.see("healthy", where=".title")

    def test_a_node_that_is_down(self):
        self.ui.go("/")
        self.ui.see("Node is down", 'Node "edge-1" stopped sending heartbeats')
        self.ui.click("edge-1", near="Node is down")
        self.ui.see("This client stopped sending heartbeats", "Node heartbeat missed")


class Outages(stage.Case):
    """These tests stop servers, so they run last."""

    def test_lost_failure_tolerance_then_no_leader_then_no_agent(self):
        first, second, third = self.stage.servers
        self.ui.go("/")
        third.crash()
        self.ui.see("No failure tolerance", "server-3.global")
        second.crash()
        self.ui.see("The servers have no leader", where=".top")
        self.ui.go("/servers")
        self.ui.see("unknown, of 3")
        self.assertEqual(self.ui.text().count("alive\t"), 1)
        self.ui.go("/jobs")
        self.ui.see("shop")
        first.crash()
        self.ui.see("Disconnected", "shop", where="body")
        self.ui.resize(1440, 300)
        self.ui.run("scrollTo(0, 1e6)")
        self.assertGreater(self.ui.run("document.querySelector('.top .notice').getBoundingClientRect().top"), 0)
        self.ui.resize(1440)
        self.ui.fill("Search names and IDs", "shop")
        self.ui.see("The search failed", where=".found")
        self.ui.screenshots("disconnected")
        for server in self.stage.servers:
            server.start()
        self.ui.see_no("Disconnected", where="body")
        self.ui.see_no("no leader", where="body")
