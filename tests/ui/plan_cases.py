"""Tests the plans that are shown before actions, rolling restarts, drains, rebalances, and the versions of a job."""

import os

import stage
from support import wait_until

SPARE = 'node_pool = "spare"'
MIGRATE = 'migrate {\n min_healthy_time = "100ms"\n}\n'


class Plans(stage.Case):
    def deploy(self, name, *arguments, **parts):
        self.stage.run(stage.job(name, *arguments, **parts))
        self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?purge=true")
        self.deployed(name)

    def deployed(self, name):
        def look():
            latest = self.api.read(f"/v1/job/{name}/deployment") or {}
            return latest["Status"] == "successful" and latest["JobVersion"] == self.job(name)["Version"]
        wait_until(look, f"{name} is deployed")

    def job(self, name):
        return self.api.read(f"/v1/job/{name}")

    def restore_node(self, name):
        self.stage.put(f"/v1/node/{self.stage.nodes[name]}/drain", {"DrainSpec": None, "MarkEligible": True})

    def restarts(self, name):
        return [one["TaskStates"]["main"]["Restarts"] for one in sorted(self.api.allocs(name), key=lambda one: one["Name"])]

    def test_reverting_to_a_stopped_version_says_so(self):
        self.deploy("forum", count=2)
        self.ui.go("/jobs/forum@default/versions")
        self.ui.click("Stop")
        self.ui.see("in namespace default", "2 allocations stopped", where="dialog")
        self.ui.submit_dialog("Stop job")
        self.ui.click("Start")
        self.ui.see("2 allocations created", where="dialog")
        self.ui.submit_dialog("Start job")
        self.deployed("forum")
        self.ui.see("Version 2")
        self.ui.click("Revert to this")
        self.ui.see("Reverting to it stops the job", "2 allocations stopped", where="dialog")
        self.ui.screenshots("revert")
        self.ui.submit_dialog("Cancel")
        self.assertFalse(self.job("forum")["Stop"])

    def test_promotion_shows_the_difference_and_the_whole_rollout(self):
        self.deploy("docs", "echo one; exec sleep 3600", count=3, update="canary = 1")
        self.stage.run(stage.job("docs", "echo two; exec sleep 3600", count=3, update="canary = 1"))
        self.ui.go("/jobs/docs@default")
        self.ui.click("Promote")
        self.ui.see("2 allocations replaced", "1 allocation stopped", "echo one", "echo two", where="dialog")
        self.ui.click("Show each allocation")
        self.ui.screenshots("promote")
        self.ui.submit_dialog("Promote canaries")
        self.deployed("docs")

    def test_an_outdated_plan_is_shown_again(self):
        self.deploy("cache", memory=1500, more=SPARE)
        self.ui.go("/jobs/cache@default/scaling")
        self.ui.click("Scale")
        self.ui.see("This is the current count", where="dialog")
        self.ui.fill("Count", "3")
        self.ui.see("2 allocations cannot be placed", "memory", where="dialog")
        self.ui.screenshots("scale")
        self.deploy("cache", memory=32, more=SPARE)
        self.ui.click("Set count")
        self.ui.see("nothing was done", "2 allocations created", where="dialog")
        self.assertEqual(self.job("cache")["TaskGroups"][0]["Count"], 1)
        self.ui.submit_dialog("Set count")
        self.api.running("cache", 3)

    def test_stopping_a_parent_offers_to_stop_its_children(self):
        self.stage.run(stage.job("encode", kind="batch", more="parameterized {}"))
        child = self.stage.put("/v1/job/encode/dispatch", {})["DispatchedJobID"]
        self.ui.go("/jobs/encode@default")
        self.ui.click("Stop")
        self.ui.see("1 child job runs on", child, where="dialog")
        self.ui.submit_dialog("Stop job")
        self.assertFalse(self.job(child)["Stop"])
        self.ui.click("Purge")
        self.ui.click("Also stop the child jobs")
        self.ui.submit_dialog("Purge job")
        wait_until(lambda: self.job(child)["Stop"], "the child is stopped")
        self.api.request("DELETE", f"/v1/job/{child}?purge=true")

    def test_a_drain_shows_its_plan_and_what_holds_it_up(self):
        node = self.stage.nodes["spare-1"]
        volume = self.stage.put("/v1/volume/host/create", {"Volume": {
            "Name": "ledger", "PluginID": "mkdir", "NodeID": node,
            "RequestedCapabilities": [{"AttachmentMode": "file-system", "AccessMode": "single-node-writer"}]}})["Volume"]["ID"]
        self.addCleanup(wait_until, lambda: self.api.request("DELETE", f"/v1/volume/host/{volume}").status == 200, "no volume")
        self.addCleanup(self.restore_node, "spare-1")
        self.deploy("ledger", more=SPARE, group='volume "data" {\n type = "host"\n source = "ledger"\n}')
        self.stage.run(stage.job("audit", kind="batch", more=SPARE))
        self.addCleanup(self.api.request, "DELETE", "/v1/job/audit?purge=true")
        self.api.running("audit")
        self.ui.go(f"/clients/{node}")
        self.ui.click("Drain")
        self.ui.see('ledger cannot move: its volume "ledger" is only here', "audit runs until it finishes", where="dialog")
        self.ui.screenshots("drain-plan")
        self.ui.choose("Stop remaining allocations after", "Stop everything now")
        self.ui.see("audit is stopped before it finishes", where="dialog")
        self.ui.choose("Stop remaining allocations after", "10 minutes")
        self.ui.see("audit runs until it finishes", where="dialog")
        self.ui.fill("Reason (optional)", "new disks")
        self.ui.submit_dialog("Start drain")
        self.ui.see("Complete\n1", "Remaining\n1", "Deadline\nin 9m", "new disks", "What holds up the drain",
                    "audit runs until it finishes", where=".progress")
        self.ui.screenshots("drain-progress")
        self.ui.use_token(self.stage.token_with("nodes-only", 'node { policy = "read" }')["SecretID"])
        self.ui.see("1 allocation of jobs that your token may not read", where=".progress")
        self.assertNotIn("audit", self.ui.text())
        self.ui.use_token(stage.MANAGEMENT)
        self.ui.click("Cancel drain")
        self.ui.see("Last drain\ncanceled")

    def test_the_servers_carry_out_a_restart(self):
        self.deploy("gateway", memory=16, count=4)
        before = {one["ID"] for one in self.api.running("gateway", 4)}
        self.ui.go("/jobs/gateway@default")
        self.ui.click("Restart")
        self.ui.see("4 allocations replaced, 3 at a time", where="dialog")
        self.assertNotIn("may be down", self.ui.text("dialog"))
        self.ui.screenshots("redeploy")
        self.ui.submit_dialog("Redeploy")
        self.ui.load("/ui/jobs?search=gateway")
        self.deployed("gateway")
        self.assertEqual(self.job("gateway")["Version"], 1)
        self.assertFalse(before & {one["ID"] for one in self.api.running("gateway", 4)})
        self.deploy("gateway-idle", memory=16)
        self.api.request("DELETE", "/v1/job/gateway-idle")
        self.select("gateway", "gateway-idle")
        self.ui.click("Restart")
        self.finish("Redeploy", "1 done, 1 skipped")
        self.assertEqual(self.job("gateway")["Version"], 2)

    def test_a_rolling_restart_survives_navigation_and_stops_at_a_failure(self):
        broken, slow = (os.path.join(self.stage.folder, name) for name in ("broken", "slow"))
        self.deploy("portal", f"[ -e {broken} ] && exit 1; while [ -e {slow} ]; do sleep 0.1; done; {stage.SERVE} sleep 3600",
                    count=3, group=stage.SERVICE % ("portal", "[]"))

        def start():
            self.ui.go("/jobs/portal@default")
            self.ui.click("Restart")
            self.ui.click("Restart in place instead")
            self.ui.see("3 batches", "at least 2 of 3 go on serving", where="dialog")
            self.ui.screenshots("restart-plan")
            self.ui.submit_dialog("Start restart")

        def close():
            self.ui.click("Close Restart of portal")
            self.ui.see_no("Restart of portal", where="body")
        open(slow, "w").close()
        start()
        self.ui.go("/servers")
        self.ui.see("0 of 3 restarted", "checks", where=".progress")
        self.assertEqual(self.restarts("portal"), [1, 0, 0])
        self.ui.screenshots("restart")
        os.remove(slow)
        self.ui.see("3 of 3 restarted", "complete", where=".progress")
        self.assertEqual(self.restarts("portal"), [1, 1, 1])
        close()

        open(slow, "w").close()
        start()
        self.ui.see("checks", where=".progress")
        self.ui.click("Cancel restart")
        os.remove(slow)
        self.ui.see("1 of 3 restarted", "cancelled", where=".progress")
        self.assertEqual(self.restarts("portal"), [2, 1, 1])
        close()

        open(broken, "w").close()
        start()
        self.ui.see("The restart has stopped. portal.work[0]", where=".progress")
        self.assertEqual(self.restarts("portal")[1:3], [1, 1])
        close()

    def test_rebalance(self):
        self.addCleanup(self.restore_node, "worker-2")
        self.stage.put(f"/v1/node/{self.stage.nodes['worker-2']}/eligibility", {"Eligibility": "ineligible"})
        self.deploy("gallery", memory=16, count=2, group=MIGRATE, more='spread {\n attribute = "${node.unique.id}"\n}')
        self.restore_node("worker-2")
        self.ui.go("/jobs/gallery@default")
        self.ui.click("Rebalance")
        self.ui.see("1 allocation moved", "worker-1 → worker-2", where="dialog")
        self.ui.submit_dialog("Start rebalance")
        self.ui.see("1 of 1 moved", where=".progress")
        self.assertEqual(sorted(one["NodeName"] for one in self.api.running("gallery", 2)), ["worker-1", "worker-2"])
        self.ui.click("Close Rebalance")

    def test_versions_are_compared_tagged_and_keep_the_focus(self):
        for word in ("red", "green", "blue"):
            self.stage.run(stage.job("paint", f"echo {word}", count=0))
        self.addCleanup(self.api.request, "DELETE", "/v1/job/paint?purge=true")
        self.ui.go("/jobs/paint@default/versions")
        self.ui.see("echo green → echo blue")
        self.ui.choose("Compare with", "Compare with version 0")
        self.ui.see("echo red → echo blue")
        self.ui.click("Add tag", near="Version 1")
        self.ui.fill("Name", "known good")
        self.ui.fill("Description (optional)", "Ran all spring")
        self.ui.submit_dialog("Save tag")
        self.ui.see("Ran all spring")
        self.ui.click("Edit tag")
        self.ui.fill("Name", "golden")
        self.ui.submit_dialog("Save tag")
        self.ui.see("golden", where=".tag")
        self.ui.screenshots("tags")
        self.ui.run("user.find('button', 'Revert to this', 'Version 1').focus()")
        self.stage.run(stage.job("paint", "echo black", count=0))
        self.ui.see("Version 3")
        self.assertIn("Version 1", self.ui.run("document.activeElement.closest('.card').querySelector('h2').innerText"))
        self.ui.confirm("Delete tag", "Delete tag")
        self.assertEqual([one["VersionTag"] for one in self.api.read("/v1/job/paint/versions")["Versions"]], [None] * 4)
        for label in ("Clone as new version", "Clone as new job"):
            self.ui.go("/jobs/paint@default/versions")
            self.ui.click(label, near="Version 1")
            self.ui.see("echo green", where=".CodeMirror, .cm-editor")

    def test_node_metadata_is_edited_and_never_overwritten(self):
        route = f"/v1/client/metadata?node_id={self.stage.nodes['spare-1']}"
        self.ui.go(f"/clients/{self.stage.nodes['spare-1']}/attributes")
        self.ui.click("Add metadata")
        self.ui.fill("Key", "rack")
        self.ui.fill("Value", "r7")
        self.ui.submit_dialog("Save")
        self.ui.click("Edit", near="rack")
        self.ui.screenshots("metadata")
        self.stage.put(route, {"Meta": {"rack": "r8"}})
        self.ui.fill("Value", "r9")
        self.ui.click("Save")
        self.ui.see('Someone else has set "rack" to "r8"', where="dialog")
        self.ui.submit_dialog("Cancel")
        self.ui.see("r8")
        self.ui.confirm("Remove", "Remove key", near="rack")
        self.assertNotIn("rack", self.api.read(route)["Meta"])

    def select(self, *names):
        for name in names:
            before = self.ui.text(".selection")
            self.ui.click(f"Select {name}")
            wait_until(lambda old=before: self.ui.text(".selection") != old, "the selection is drawn")

    def finish(self, button, *results):
        self.ui.until("!!document.querySelector('dialog[open]')", "the dialog is open")  # the list has a button of that name too
        self.ui.click(button)
        self.ui.see(*results, where="dialog")
        self.ui.submit_dialog("Close")

    def test_actions_on_many_jobs_and_allocations(self):
        for name in ("many-a", "many-b"):
            self.deploy(name, memory=16, count=2)
        self.ui.go("/jobs?search=many-")
        self.select("many-a", "many-b")
        self.ui.click("Restart")
        self.ui.see('Group "work" may be down', where="dialog")
        self.ui.click("Restart in place instead")
        self.ui.fill("Allocations at a time", "2")
        self.ui.see('Group "work" is down during the restart', where="dialog")
        self.ui.submit_dialog("Start restart")
        self.ui.see("4 of 4 restarted", where=".progress")
        self.ui.click("Close Restart of 2 jobs")
        self.ui.click("Stop")
        self.ui.see("many-a@default", "many-b@default", "2 allocations stopped", where="dialog")
        self.ui.screenshots("stop-many")
        self.finish("Stop jobs", "2 done")
        self.stage.run(stage.job("many-b", memory=16, count=2))
        self.ui.click("Start")
        self.ui.see("2 allocations created", "Skipped: the job is not stopped", where="dialog")
        self.finish("Start jobs", "1 done, 1 skipped")
        self.deployed("many-a")
        before = {one["ID"] for one in self.api.running("many-a", 2)}
        self.ui.go("/jobs/many-a@default/allocations")
        self.ui.see("4 in all")
        self.select("this page")
        self.ui.run("user.find('.selection button', 'Stop').click()")
        self.ui.see("2 allocations replaced", where="dialog")
        self.finish("Stop allocations", "2 done, 2 skipped")
        wait_until(lambda: before.isdisjoint(one["ID"] for one in self.api.running("many-a", 2)), "they are replaced")

    def test_actions_on_many_clients(self):
        self.addCleanup(self.restore_node, "spare-1")
        self.addCleanup(self.restore_node, "worker-2")
        self.api.running("shop", 3)
        self.ui.go("/clients")
        self.select("worker-1", "worker-2")
        self.ui.click("Drain")
        self.ui.see("shop cannot move", "postgres cannot move", where="dialog")
        self.ui.screenshots("drain-many")
        self.ui.submit_dialog("Cancel")
        self.select("worker-1", "spare-1")
        self.ui.click("Mark ineligible")
        self.finish("Mark ineligible", "2 done")
        self.assertEqual(self.api.nodes()["spare-1"]["SchedulingEligibility"], "ineligible")
        self.ui.click("Mark eligible")
        self.finish("Mark eligible", "2 done")
        self.addCleanup(self.restore_node, "edge-1")
        self.select("worker-2", "edge-1")
        self.ui.click("Drain")
        self.finish("Start drain", "2 done")
        self.assertEqual([self.api.read(f"/v1/node/{self.stage.nodes[name]}")["SchedulingEligibility"]
                          for name in ("spare-1", "edge-1")], ["ineligible"] * 2)
        self.ui.use_token(self.stage.token_with("reads-nodes", 'node { policy = "read" }')["SecretID"])
        self.ui.see("worker-1")
        self.ui.until("!document.querySelector('td.select')", "a token that may only read selects nothing")
