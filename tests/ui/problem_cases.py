"""Tests the problems and causes shown on the overview and on job pages."""

import os
import subprocess

import stage
import support
from support import wait_until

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
        # The feed holds the newest changes, which include those of earlier tests.
        self.run_for_this_test("banner")
        self.ui.until(r"/banner\n.*\n+Version 0 was deployed/.test(user.text('.timeline'))", "the feed shows the deployment")

    def test_the_page_of_a_job_has_the_same_cause(self):
        for name, cause in CAUSES.items():
            self.ui.go("/jobs")
            self.ui.click(name)
            self.ui.see(name, where="h1")
            self.ui.see(*cause, where=".problems")

    def test_a_failing_check_names_its_http_status(self):
        self.stage.run(stage.job("docs", "echo no index found; exec busybox httpd -f -p $NOMAD_PORT_http -h local",
                                 group=stage.SERVICE % ("docs", "[]")))
        self.addCleanup(self.api.request, "DELETE", "/v1/job/docs?purge=true")
        self.ui.go("/jobs/docs@default")
        self.ui.see("fails: HTTP status 404", "no index found")
        self.ui.see("checks pending")

    def test_a_denied_variable_is_not_offered_for_creation(self):
        self.stage.put("/v1/var/billing/key", {"Items": {"key": "abc"}})
        self.addCleanup(self.api.request, "DELETE", "/v1/var/billing/key")
        self.run_for_this_test("invoices", task='template {\n destination = "local/key"\n'
                                                ' data = "{{ with nomadVar \\"billing/key\\" }}{{ .key }}{{ end }}"\n}')
        self.ui.go("/jobs/invoices@default")
        self.ui.see("billing/key", where=".problems")
        self.assertNotIn("Create the variable", self.ui.text(".problems"))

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

    def run_for_this_test(self, name, *script, **parts):
        self.stage.run(stage.job(name, *script, **parts))
        self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?purge=true")

    def wait_for_health(self, name, health):
        wait_until(lambda: self.api.read(f"/v1/jobs/health?job={name}")[0]["Health"] == health, f"{name} is {health}")

    def test_a_job_is_listed_once_for_one_cause(self):
        self.run_for_this_test("archive", memory=9000)
        deployment = wait_until(lambda: self.api.read("/v1/job/archive/deployment"), "a deployment")
        self.stage.put(f"/v1/deployment/fail/{deployment['ID']}", {"DeploymentID": deployment["ID"]})
        self.ui.go("/")
        self.ui.see("9000 MiB needed", "Deployment failed", "exited with code 3", where=".problems")
        self.assertEqual(self.ui.text(".problems").count("archive"), 1)
        self.assertNotIn("restarting in", self.ui.text(".problems"))
        self.ui.screenshots("problems")

    def test_both_streams_are_quoted(self):
        self.run_for_this_test("proxy", "echo 'warning: old option' >&2; echo 'FATAL: cannot bind port 80'; exit 1")
        self.ui.go("/jobs/proxy@default")
        self.ui.see("warning: old option", "FATAL: cannot bind port 80", where=".problems")

    def test_a_check_that_fails_after_the_deployment(self):
        self.run_for_this_test("cart", stage.SERVE + "exec sleep 3600", group=stage.SERVICE % ("cart", "[]"),
                               task='action "break" {\n command = "/bin/rm"\n args = ["local/index.html"]\n}')
        self.wait_for_health("cart", "healthy")
        self.api.nomad("job", "action", "-job=cart", "-group=work", "-task=main", "-i=false", "-t=false", "break")
        self.ui.go("/")
        self.ui.see("A check fails", 'the check "ready" of service "cart" fails', where=".problems")

    def test_a_failing_prestart_task_is_named(self):
        self.run_for_this_test("wiki", group='task "schema" {\n driver = "raw_exec"\n lifecycle { hook = "prestart" }\n'
                                             ' logs {\n max_files = 1\n max_file_size = 1\n}\n'
                                             ' config {\n command = "/bin/sh"\n args = ["-c", "echo no database; exit 4"]\n}\n}')
        self.ui.go("/jobs/wiki@default")
        self.ui.see('Prestart task "schema" exited with code 4', 'Task "main" cannot start before it', "no database",
                    where=".problems")

    def test_an_automatic_revert_shows_its_cause_and_the_failed_allocations(self):
        self.run_for_this_test("blog", update="auto_revert = true")
        self.wait_for_health("blog", "healthy")
        strict = 'auto_revert = true\n progress_deadline = "0s"'
        self.stage.run(stage.job("blog", "echo 'panic: bad theme'; exit 2", update=strict).replace('"100ms"', '"1m"'))
        self.ui.go("/jobs/blog@default")
        self.ui.see("Version 1 failed, and the job was reverted to version 0", "exited with code 2", "panic: bad theme",
                    self.api.in_state("blog", "failed")[0]["ID"][:8], where=".problems")
        self.ui.screenshots("reverted")

    def test_a_crash_and_a_failed_dispatch_are_not_forgotten(self):
        self.run_for_this_test("queue", "test -e local/again && exec sleep 3600; touch local/again; exit 6")
        self.run_for_this_test("resize", "exit $NOMAD_META_code", kind="batch", group="reschedule { attempts = 0 }",
                               more='parameterized { meta_required = ["code"] }')
        for code, status in (("9", "failed"), ("0", "complete")):
            child = self.stage.put("/v1/job/resize/dispatch", {"Meta": {"code": code}})["DispatchedJobID"]
            self.addCleanup(self.api.request, "DELETE", f"/v1/job/{child}?purge=true")
            self.api.in_state(child, status)
        self.ui.go("/")
        self.ui.see("Failed recently", "exited with code 6", "resize/dispatch-", "exited with code 9", where=".problems")

    def test_the_advice_fits_the_reason(self):
        self.ui.go("/jobs/analytics@default")
        self.ui.see("The largest node has 2048 MiB", "Free capacity", where=".problems")
        self.run_for_this_test("files", group='volume "v" {\n type = "host"\n source = "uploads"\n}')
        self.ui.go("/jobs/files@default")
        self.ui.see('Volume "uploads" is on none of the ready nodes', "Volumes", where=".problems")
        self.assertNotIn("Free capacity", self.ui.text(".problems"))

    def test_a_pool_that_goes_down_is_one_problem(self):
        simulator = os.environ.get("NOMAD_SIM_BIN") or self.skipTest("NOMAD_SIM_BIN is not set")
        agent = support.Agent(self.stage.folder, "large", 'limits { rpc_max_conns_per_client = 0 }\n'
                              'server {\n enabled = true\n bootstrap_expect = 1\n min_heartbeat_ttl = "2s"\n'
                              ' heartbeat_grace = "3s"\n max_heartbeats_per_second = 1000\n}').start().answers()
        self.addCleanup(agent.crash)
        load = subprocess.Popen([simulator, "load", "--clients", "300", "--time", "10m", "--server", f"127.0.0.1:{agent.rpc}"],
                                stdout=subprocess.DEVNULL)
        self.addCleanup(load.wait)
        self.addCleanup(load.kill)
        wait_until(agent.leader, "the server leads")

        def overview():
            return agent.read("/v1/overview")

        wait_until(lambda: overview()["Nodes"] == {"ready": 300}, "the nodes are ready")
        agent.request("PUT", "/v1/namespace/quiet", {"Name": "quiet"})
        job = agent.request("POST", "/v1/jobs/parse", {"JobHCL": stage.job("app", count=3, more='node_pool = "load"')}).json()
        for number in range(60):
            agent.request("PUT", "/v1/jobs", {"Job": job | {"ID": f"app-{number}", "Name": f"app-{number}"}})
        wait_until(lambda: overview()["Jobs"] == {"healthy": 60}, "the jobs run")
        agent.request("PUT", "/v1/jobs", {"Job": job | {"ID": "elsewhere", "Datacenters": ["mars"]}})
        load.kill()
        wait_until(lambda: overview()["Nodes"] == {"down": 300} and overview()["RootCauseCount"] == 2, "the pool is down")

        self.allowed_origins.append(agent.address)
        self.addCleanup(self.ui.load, "/ui/")
        self.ui.load(agent.address + "/ui/")
        self.ui.see("2 problems", '300 nodes of pool "load" went down at', "60 jobs are affected", "180 allocations", "elsewhere")
        self.ui.see("183", where=".tiles")
        self.ui.see("300 nodes", "Node heartbeat missed", where=".timeline")
        self.ui.screenshots("outage")
        self.ui.click("All 60 jobs")
        self.ui.see("app-59", "load-300", where=".problems")
        self.ui.screenshots("outage-in-full")
        self.ui.go("/?namespace=quiet")
        self.ui.see_no("went down")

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
