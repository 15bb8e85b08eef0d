"""Tests the results of runs, and the authors of changes."""

import stage


class History(stage.Case):
    def test_results_outlast_their_runs(self):
        self.stage.run(stage.job("dump", "exit $NOMAD_META_code", kind="batch", group="reschedule { attempts = 0 }",
                                 more='parameterized { meta_required = ["code"] }'))
        self.addCleanup(self.api.request, "DELETE", "/v1/job/dump?purge=true")
        self.ui.go("/jobs/dump@default")
        runs = []
        for code, mark in (("7", "✕"), ("0", "✓")):
            runs.append(self.stage.put("/v1/job/dump/dispatch", {"Meta": {"code": code}})["DispatchedJobID"])
            self.ui.see(mark, where=".run-strip")
        self.assertEqual(self.ui.text(".run-strip button").split(), ["✕", "✓"])
        self.ui.screenshots("runs")
        self.ui.go(f"/jobs/{runs[1].replace('/', '%2F')}@default")
        self.ui.see("Result\nsucceeded")
        for run in runs:
            self.api.request("DELETE", f"/v1/job/{run}?purge=true")
        self.ui.go("/jobs/dump@default")
        self.ui.see("Earlier runs were garbage collected", "Last success ", "Last failure ")
        self.ui.run("document.querySelector('.run-strip .bad').click()")
        self.ui.see("Result\nfailed", "Exit Code: 7", "(garbage collected)", where=".run-strip + .facts")

    def test_a_failed_run_is_retried(self):
        parts = {"kind": "batch", "group": "reschedule { attempts = 0 }", "more": "parameterized {}"}
        self.stage.run(stage.job("export", "exit 1", **parts))
        child = self.stage.put("/v1/job/export/dispatch", {})["DispatchedJobID"]
        for job in ("export", child):
            self.addCleanup(self.api.request, "DELETE", f"/v1/job/{job}?purge=true")
        self.ui.go("/jobs/export@default")
        self.ui.see("✕", where=".run-strip")
        self.stage.run(stage.job("export", "true", **parts))
        self.ui.confirm("Retry run", "Retry")
        self.ui.see("✓", where=".run-strip")
        self.ui.see_no("Retry run")

    def test_a_stop_cancels_the_children_that_wait(self):
        self.stage.run(stage.job("mail", kind="batch", memory=16, more="parameterized { max_concurrent = 1 }"))
        first, second = (self.stage.put("/v1/job/mail/dispatch", {})["DispatchedJobID"] for _ in range(2))
        for job in ("mail", first, second):
            self.addCleanup(self.api.request, "DELETE", f"/v1/job/{job}?purge=true")
        self.api.running(first)
        self.ui.go("/jobs/mail@default")
        self.ui.click("Stop")
        self.ui.see("1 is waiting, and will still start", where="dialog")
        self.ui.click("Cancel the children that wait")
        self.ui.submit_dialog("Stop job")
        self.assertEqual([self.api.read(f"/v1/job/{job}")["Stop"] for job in (first, second)], [False, True])

    def test_versions_and_the_activity_name_who_stopped_a_job(self):
        self.stage.run(stage.job("sessions", memory=16))
        self.addCleanup(self.api.request, "DELETE", "/v1/job/sessions?purge=true")
        self.api.running("sessions")
        token = self.stage.token_with("night-shift", 'namespace "default" { policy = "write" }')
        self.assertEqual(self.api.nomad("job", "stop", "-detach", "-token", token["SecretID"], "sessions")[0], 0)
        self.ui.go("/jobs/sessions@default/versions")
        self.ui.see("by night-shift", where=".card header")
        self.assertRegex(self.ui.text(".card header"), "(?s)Version 1.*by night-shift.*Version 0.*by Bootstrap Token")
        self.ui.screenshots("authors")
        self.ui.go("/")
        self.ui.see("sessions by night-shift", where=".timeline")

    def test_a_client_names_who_changed_it(self):
        node = self.stage.nodes["spare-1"]
        for eligibility in ("ineligible", "eligible"):
            self.stage.put(f"/v1/node/{node}/eligibility", {"Eligibility": eligibility})
        self.ui.go(f"/clients/{node}")
        self.ui.see("ineligible", "by Bootstrap Token", where=".scroll .timeline")
