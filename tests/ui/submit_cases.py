"""Tests what is shown and kept on the way to running, dispatching and rerunning a job, and a drain's own deadline."""

import os

import stage
from editing import EditCase
from editor_cases import SOURCE
from support import wait_until

SPARE = 'node_pool = "spare"'


class Submitting(EditCase):
    def register(self, name, *arguments, **parts):
        self.stage.run(stage.job(name, *arguments, **parts))
        self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?purge=true")

    def test_the_editor_plans_the_whole_deployment(self):
        self.register("grows", memory=10, count=4, more=SPARE)
        self.api.running("grows", 4)
        self.ui.go("/jobs/grows@default/definition?edit=true")
        self.replace(SOURCE, "memory = 10", "memory = 600")
        self.ui.click("Plan")
        self.ui.see("1 allocation cannot be placed", "MemoryMB: 10 → 600", "replaces 3 at a time")
        self.assertNotIn("All allocations can be placed", self.ui.text())
        self.ui.screenshots("whole-plan")
        self.ui.click("Back to the editor")
        self.ui.until("!!document.activeElement.closest('.CodeMirror')", "the editor has the focus")
        self.replace(SOURCE, "count = 4", "count = 40000")
        self.ui.click("Plan")
        self.ui.see("covers only the first step of the deployment", "cannot be placed")
        self.ui.click("Back to the editor")
        self.ui.fill(SOURCE, stage.job("nightly", memory=9000, kind="batch", more='periodic { crons = ["@daily"] }'))
        self.ui.click("Plan")
        self.ui.see("Plan for nightly", "1 allocation cannot be placed")
        self.assertNotIn("first step", self.ui.text())

    def test_a_new_job_goes_to_the_listed_namespace_and_its_errors_are_a_list(self):
        self.stage.put("/v1/namespace/listed", {"Name": "listed"})
        self.addCleanup(self.api.request, "DELETE", "/v1/namespace/listed")
        self.ui.go("/jobs")
        self.ui.choose("Namespace", "listed")
        self.ui.until("sessionStorage.nomadNamespace === 'listed'", "the namespace is chosen")
        self.ui.click("Run a job")
        self.ui.fill(SOURCE, stage.job("fresh", count=-1, more="priority = 1000"))
        self.ui.click("Plan")
        self.ui.see("Task group work: Task group count can't be negative", "priority", where=".form-error li")
        self.assertNotIn("occurred", self.ui.text())
        self.ui.screenshots("errors")
        self.ui.fill(SOURCE, stage.job("fresh"))
        self.ui.click("Plan")
        self.ui.see("Plan for fresh in namespace listed", "1 allocation created", "This is a new job")

    def test_the_plan_names_the_edits_that_it_leaves_out(self):
        self.register("twice", count=0)
        self.ui.go("/jobs/twice@default/definition?edit=true")
        self.ui.click("JSON")
        self.replace("JSON definition", '"Priority": 50', '"Priority": 60')
        self.ui.click("Job file")
        self.replace(SOURCE, "3600", "7200")
        self.ui.click("Plan")
        self.ui.see("Your changes to the JSON are not in it, and running the job discards them")
        self.ui.click("Back to the editor")
        self.ui.click("JSON")
        self.holds("JSON definition", '"Priority": 60')
        self.ui.click("Plan")
        self.ui.see("Your changes to the job file are not in it", "Priority: 50 → 60")

    def test_a_dispatch_is_a_secret_draft_and_can_run_again(self):
        output = os.path.join(self.stage.folder, "letters")
        self.register("letter", f"echo $NOMAD_META_to $(cat local/in) >> {output}", kind="batch",
                      more='parameterized { meta_required = ["to"] }', task='dispatch_payload { file = "in" }')
        self.ui.go("/jobs/letter@default/dispatch")
        self.ui.fill("to", "grace")
        self.ui.fill("Payload (optional)", "hunter2")
        self.ui.click("Versions")
        self.ui.see("Version 0")
        self.assertNotRegex(self.stored_in_browser(), "grace|hunter2")
        self.ui.click("Dispatch letter")
        self.ui.until("user.find('textarea', 'Payload (optional)')?.value === 'hunter2'", "the payload is kept")
        self.ui.screenshots("dispatch-draft")
        self.ui.click("Dispatch job")
        self.ui.see("letter/dispatch-", "complete", where=".title")
        self.assertFalse(self.ui.run("!!document.querySelector('a.dock-tab')"))
        self.ui.confirm("Run again", "Run again")

        def written():
            with open(output, encoding="utf-8") as file:
                return file.read()
        wait_until(lambda: written() == "grace hunter2\n" * 2, "the child ran twice with its input")

    def test_a_failed_batch_job_runs_again(self):
        for kind, group in (("batch", "reschedule {\n attempts = 0\n unlimited = false\n}"), ("sysbatch", "")):
            name, mended = f"once-{kind}", os.path.join(self.stage.folder, f"mended-{kind}")
            self.register(name, f"test -d {mended}", kind=kind, group=group, more=SPARE)
            self.ui.go(f"/jobs/{name}@default")
            self.ui.see(name, "failed", where=".title")
            self.ui.click("Run again")
            self.ui.see("1 allocation created", where="dialog")
            self.assertNotIn("Restart", self.ui.text("main button").split("\n"))
            self.ui.screenshots("run-again")
            os.mkdir(mended)
            self.ui.submit_dialog("Run again")
            self.ui.see("complete", where=".title")
            self.assertEqual(sorted(one["ClientStatus"] for one in self.api.allocs(name)), ["complete", "failed"])

    def test_a_drain_takes_any_duration(self):
        node = self.stage.nodes["spare-1"]
        self.register("slow", kind="batch", more=SPARE)
        self.api.running("slow")
        self.addCleanup(self.stage.put, f"/v1/node/{node}/drain", {"DrainSpec": None, "MarkEligible": True})
        self.ui.go(f"/clients/{node}")
        self.ui.click("Drain")
        self.ui.choose("Stop remaining allocations after", "Another duration")
        self.ui.fill("Duration", "1h30")
        self.ui.see("Enter a duration above zero with its unit", where="dialog")
        self.ui.fill("Duration", "1.5h 20s")
        self.ui.see("slow runs until it finishes", where="dialog")
        self.ui.screenshots("drain-duration")
        self.ui.submit_dialog("Start drain")
        self.assertEqual(self.api.read(f"/v1/node/{node}")["DrainStrategy"]["Deadline"], 5420 * 10**9)
        self.ui.click("Change drain")
        self.ui.until("user.find('input', 'Duration')?.value === '1h30m20s'", "the dialog shows the current deadline")
        self.ui.click("Cancel")

    def test_a_conflict_has_round_radio_buttons_and_returns_the_focus(self):
        self.stage.put("/v1/var/round", {"Items": {"a": "1"}})
        self.addCleanup(self.api.request, "DELETE", "/v1/var/round")
        self.ui.go("/variables/var/round@default/edit")
        self.ui.fill("Value", "mine")
        self.stage.put("/v1/var/round", {"Items": {"a": "theirs"}})
        self.ui.click("Compare")
        self.pick("Keep mine")
        self.assertTrue(self.ui.run("(box => box.offsetWidth === box.offsetHeight)(document.querySelector('[type=radio]'))"))
        self.ui.click("Back to the editor")
        self.ui.until("!!document.activeElement.closest('.draft')", "the form has the focus")

    def test_the_address_of_nomads_settings_leads_to_the_shortcuts(self):
        self.ui.go("/settings/user-settings")
        self.ui.screenshots("settings")
        self.ui.click("Change the keyboard shortcuts")
        self.ui.see("Next row", where="dialog")
        self.ui.click("Close")
