"""Tests the job editor and its templates."""

import json

import stage
import support
from editing import ASKS_BEFORE_LEAVING, EditCase
from support import wait_until

SOURCE = "Job file (HCL or JSON)"


class JobEditor(EditCase):
    def open_job(self, name, text=None, *flags, environment=None):
        text = text or stage.job(name, count=0)
        environment = {"NOMAD_ADDR": self.api.address, "NOMAD_TOKEN": stage.MANAGEMENT, **(environment or {})}
        code, _, errors = support.run(["job", "run", "-detach", *flags, self.write(f"{name}.hcl", text)], environment)
        self.assertEqual(code, 0, errors)
        self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?purge=true")
        self.ui.go(f"/jobs/{name}@default/definition?edit=true")
        self.holds(SOURCE, name)

    def run_job(self, name):
        self.ui.click("Run job")
        self.ui.until(f"location.pathname === '/ui/jobs/{name}@default'", "the job's page is shown")
        return self.api.read(f"/v1/job/{name}")

    def scale(self, name, count):
        self.stage.put(f"/v1/job/{name}/scale", {"Target": {"Group": "work"}, "Count": count})

    def test_a_draft_survives_a_scale_a_new_token_and_a_reload_and_keeps_the_count(self):
        self.open_job("kept")
        self.replace(SOURCE, "3600", "7200")
        self.ui.click("Versions")
        self.scale("kept", 1)
        self.ui.use_token(self.stage.put("/v1/acl/token", {"Name": "second", "Type": "management"})["SecretID"])
        self.ui.see("second", where=".topbar")
        self.ui.click("Edit")
        self.holds(SOURCE, "7200")
        self.assertTrue(self.ui.run(ASKS_BEFORE_LEAVING))
        self.ui.load(self.ui.path())
        self.ui.click("Plan")
        self.ui.see("Keep the current count of work: 1 instead of 0", "7200")
        self.assertNotIn("Count:", self.ui.text())
        self.ui.screenshots("keep-count")
        self.ui.click("Keep the current count of work: 1 instead of 0")
        self.ui.see("Count: 1 → 0")
        self.ui.click("Keep the current count of work: 1 instead of 0")
        self.ui.see_no("Count: 1 → 0")
        self.scale("kept", 2)
        self.ui.click("Run job")
        self.ui.see("This is the new plan", "2 instead of 0")
        self.assertEqual(self.run_job("kept")["TaskGroups"][0]["Count"], 2)

    def test_a_change_after_the_plan_is_shown_and_merged(self):
        self.open_job("wiki")
        self.replace(SOURCE, "memory = 64", "memory = 9000")
        self.replace(SOURCE, "count = 0", "count = 1")
        self.ui.click("Plan")
        self.ui.see("1 allocation cannot be placed")
        self.stage.run(stage.job("wiki", "echo theirs", count=0))
        self.ui.click("Run job")
        self.ui.see("This job was changed after you opened it", "echo theirs", "9000")
        self.ui.screenshots("job-conflict")
        self.ui.click("Merge")
        self.holds(SOURCE, "echo theirs")
        self.ui.click("Plan")
        group = self.run_job("wiki")["TaskGroups"][0]
        task = group["Tasks"][0]
        self.assertEqual((group["Count"], task["Resources"]["MemoryMB"], task["Config"]["args"][1]), (1, 9000, "echo theirs"))

    def test_a_change_without_a_job_file_cannot_be_merged(self):
        self.open_job("plain")
        self.replace(SOURCE, "3600", "7200")
        self.stage.put("/v1/jobs", {"Job": self.api.read("/v1/job/plain") | {"Priority": 70}})
        self.ui.click("Plan")
        self.ui.see("cannot be merged into yours", '+   "Priority": 70')
        self.ui.click("Overwrite their changes")
        self.ui.see("Priority: 70 → 50", "7200")
        self.assertIn("7200", json.dumps(self.run_job("plain")))

    def test_the_draft_of_a_purged_job_can_be_run_or_discarded(self):
        self.open_job("gone")
        self.replace(SOURCE, "3600", "7200")
        self.api.request("DELETE", "/v1/job/gone?purge=true")
        self.ui.go("/jobs")
        self.ui.until("(tab => tab && !tab.click())(document.querySelector('a.dock-tab'))", "the draft is in the dock")
        self.ui.click("Plan")
        self.ui.click("Create it again")
        self.assertIn("7200", json.dumps(self.run_job("gone")))
        self.ui.click("Edit")
        self.ui.fill(SOURCE, "# half done")
        self.ui.confirm("Discard changes", "Discard")
        self.holds(SOURCE, "7200")

    def test_values_from_flags_files_and_the_environment(self):
        names = ("tag", "zone", "password")
        text = "".join(f'variable "{name}" {{ default = "" }}\n' for name in names) + stage.job(
            "inputs", count=0, more="meta {\n" + "".join(f"{name} = var.{name}\n" for name in names) + "}")
        values = self.write("inputs.vars", 'tag = "file"\nzone = "file"')
        self.open_job("inputs", text, f"-var-file={values}", "-var=tag=flag",
                      environment={"NOMAD_VAR_zone": "env", "NOMAD_VAR_password": "hunter2"})
        self.replace(SOURCE, "3600", "7200")
        self.assertEqual(["7200" in self.stored_in_browser(), "hunter2" in self.stored_in_browser()], [True, False])
        self.ui.screenshots("job-variables")
        self.ui.click("Plan")
        self.assertEqual(self.run_job("inputs")["Meta"], {"tag": "flag", "zone": "file", "password": "hunter2"})

    def test_a_job_that_reads_a_file(self):
        self.write("motd.txt", "hello")
        self.open_job("reads", stage.job("reads", count=0, more='meta { motd = file("motd.txt") }'))
        self.ui.click("Plan")
        self.ui.see('the file "motd.txt" was not supplied', where=".error-note")
        self.ui.screenshots("job-files")
        self.upload("Choose a file for motd.txt", self.write("other.txt", "grüße"))
        self.ui.see_no("missing")
        self.ui.click("Plan")
        self.assertEqual(self.run_job("reads")["Meta"], {"motd": "grüße"})
        self.ui.click("Edit")
        self.ui.click("JSON")
        self.ui.click("Plan")
        self.ui.see("Nothing in the definition changes")
        self.ui.click("Back to the editor")
        self.replace("JSON definition", '"Priority": 50', '"Priority": 60')
        self.ui.click("Job file")
        self.ui.see("Your changes to the JSON are kept there")
        self.ui.click("JSON")
        self.ui.click("Plan")
        job = self.run_job("reads")
        self.assertEqual((job["Priority"], job["Meta"]), (60, {"motd": "grüße"}))

    def test_errors_in_place_search_conversion_and_the_keyboard(self):
        self.ui.go("/jobs/run")
        self.upload("Upload a file", self.write("typo.hcl", 'job "typo" {\n  colour = "red"\n}\n'))
        self.holds(SOURCE, "colour")
        self.ui.click("Plan")
        self.ui.see("colour", where=".error-note")
        self.assertEqual((self.ui.text(".error-text"), self.ui.text(".cm-keyword")), ("colour", "job"))
        self.ui.screenshots("editor-error")
        in_editor = "document.activeElement.matches('.CodeMirror textarea')"
        self.ui.type("x", "Tab")
        self.holds(SOURCE, "    xcolour")
        self.assertEqual((self.ui.run(in_editor), self.ui.text(".error-note")), (True, ""))
        self.ui.call("Input.dispatchKeyEvent", type="keyDown", key="f", modifiers=2, windowsVirtualKeyCode=70)
        self.ui.type(*"red", "Enter")
        self.ui.see("red", where=".cm-searching")
        self.ui.type("Escape", "Escape", "Tab")
        self.assertFalse(self.ui.run(in_editor))
        self.ui.fill(SOURCE, stage.job("converted"))
        self.ui.click("JSON")
        self.assertEqual(json.loads(self.editor("JSON definition"))["ID"], "converted")
        self.ui.fill("JSON definition", '{\n  "ID": "a",\n  "Type": batch\n}')
        self.ui.click("Plan")
        self.ui.see("Line 3, column 11: expected a value", where="[role=alert]")

    def test_an_old_version_is_edited_and_copied(self):
        self.open_job("aged", stage.job("aged", "echo first", count=0))
        self.stage.run(stage.job("aged", "echo second", count=0))
        self.ui.go("/jobs/run?from=aged@default&version=0")
        self.ui.click("Plan")
        self.addCleanup(self.api.request, "DELETE", "/v1/job/aged-copy?purge=true")
        self.assertIn("echo first", json.dumps(self.run_job("aged-copy")))
        self.ui.go("/jobs/aged@default/definition?edit=true&version=0")
        self.ui.click("Plan")
        self.ui.see("echo second → echo first")
        self.assertEqual(self.run_job("aged")["Version"], 2)

    def test_templates(self):
        self.ui.go("/jobs/run/templates")
        self.ui.see("Web server")
        starters = self.ui.run("[...document.querySelectorAll('tbody a')].map(one => one.text)")
        self.assertEqual(len(starters), 6)
        for name in starters:
            self.ui.go("/jobs/run/templates")
            self.ui.click(name)
            self.ui.click("Plan")
            self.ui.see("This is a new job")
        self.ui.click("Back to the editor")
        self.ui.click("Save as a template")
        self.ui.fill("Name", "ours")
        self.ui.fill("Description", "How we do it")
        self.ui.submit_dialog("Save template")
        self.ui.click("Choose a template")
        self.ui.see("How we do it")
        self.ui.screenshots("templates")
        self.ui.click("Edit")
        self.replace("Job file", "count-keys", "size")
        self.ui.click("Save")
        wait_until(lambda: '"size"' in self.api.read("/v1/var/nomad/job-templates/ours")["Items"]["template"], "it is saved")
        self.ui.see("Show values")
        self.ui.go("/jobs/run/templates")
        self.ui.click("ours")
        self.holds(SOURCE, '"size"')
        self.ui.click("Choose a template")
        self.ui.confirm("Delete", "Delete variable")
        self.ui.see("None yet")
