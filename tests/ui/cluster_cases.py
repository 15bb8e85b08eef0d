"""Tests the pages for clients, topology, node pools, servers, regions and storage."""

import os
import signal

import stage
from support import ROOT, wait_until


class Cluster(stage.Case):
    def test_the_topology_shows_what_runs_where(self):
        node = self.api.running("postgres")[0]["NodeName"]
        self.ui.go("/topology")
        self.ui.see("Datacenter dc1", "Datacenter dc2", "free of 2 GiB")
        self.ui.fill("Highlight a job", "postgres")
        self.ui.see("shop", where=".node-jobs .dimmed")
        self.ui.see(node, where=".node:has(.highlighted)")
        self.ui.click("postgres")
        self.ui.see("postgres", where="h1")

    def test_eligibility_and_drain(self):
        self.stage.run(stage.job("agent", kind="system", more='node_pool = "spare"'))
        self.api.running("agent")
        self.ui.go("/clients")
        self.ui.click("spare-1")
        self.ui.see("agent.work[0]", "raw_exec", "Usage of the whole machine")
        self.ui.see_no("no data")
        self.ui.click("Mark ineligible")
        self.ui.see("ineligible", where=".title")
        self.ui.click("Mark eligible")
        self.ui.see("ready", where=".title")
        self.ui.confirm("Drain", "Start drain")
        self.ui.see("Node drain complete")
        self.ui.see("complete", where="tbody")
        self.ui.click("Mark eligible")
        self.ui.see("running", where="tbody")
        self.stage.run(stage.job("once", "true", kind="batch", more='node_pool = "spare"'))
        self.api.in_state("once", "complete")
        self.ui.see("once.work[0]")
        self.ui.see("running", where="main tbody tr:first-child")
        self.ui.click("Attributes")
        self.ui.fill("Filter by key or value", "kernel.name")
        self.ui.see_no("cpu.arch")
        self.ui.see("linux")

    def test_the_log_of_an_agent(self):
        self.ui.go(f"/clients/{self.stage.nodes['spare-1']}/monitor")
        self.ui.see("Lines appear here")
        wait_until(lambda: self.stage.clients["spare-1"].signal(signal.SIGHUP) or "[INFO]" in self.ui.text(".log"),
                   "a line comes")

    def test_node_pools(self):
        self.ui.go("/node-pools")
        self.ui.click("Create a node pool")
        self.ui.fill("Name", "gpu")
        self.ui.fill("Description", "With accelerators")
        self.ui.click("Save")
        self.ui.click("gpu")
        self.ui.confirm("Delete", "Delete node pool")
        self.assertEqual(self.api.get("/v1/node/pool/gpu").status, 404)
        self.ui.click("Clients", near="spare")
        self.ui.see("spare-1")
        self.assertNotIn("worker-1", self.ui.text())

    def test_servers_and_regions(self):
        self.ui.go("/servers")
        self.ui.see("1 server of region global can fail", "leader", "alive")
        before = self.api.leader()
        self.ui.confirm("Make leader", "Transfer leadership")
        wait_until(lambda: self.api.leader() not in ("", before), "another server leads")
        self.ui.click("server-2.global")
        self.ui.see("Gossip tags", "Term")
        self.ui.choose("Region", "west")
        self.ui.see("No jobs yet")
        self.ui.click("Servers", near="Topology")
        self.ui.see("server-w.west")
        self.assertEqual(self.ui.path(), "/ui/servers?region=west")

    def test_default_metadata_is_not_offered_as_a_grouping(self):
        self.assertIn("connect.log_level", self.api.read(f"/v1/node/{self.stage.nodes['worker-1']}")["Meta"])
        self.ui.go("/topology")
        self.ui.see("By datacenter", "worker-1")
        self.assertNotIn("meta.connect", self.ui.text())

    def test_host_volumes(self):
        self.stage.put("/v1/volume/host/create", {"Volume": {"Name": "uploads", "PluginID": "mkdir", "RequestedCapabilities": [
            {"AttachmentMode": "file-system", "AccessMode": "single-node-writer"}]}})
        volume = next(one for one in self.api.read("/v1/volumes?type=host") if one["Name"] == "uploads")
        node = f"/v1/node/{volume['NodeID']}"
        wait_until(lambda: "uploads" in (self.api.read(node)["HostVolumes"] or {}), "the client reports the volume")
        name = self.api.read(node)["Name"]
        self.ui.go("/clients")
        self.ui.choose("Host volume", "uploads")
        self.ui.until(f"user.text('tbody a') === '{name}'", "only its client is listed")
        self.ui.go("/storage")
        self.ui.see("uploads", name, where="tbody")
        self.ui.click("uploads")
        self.ui.see("mkdir", "ready", "Path")
        self.ui.confirm("Delete", "Delete volume")
        self.ui.see_no("uploads")

    def test_csi_volumes_and_plugins(self):
        store = os.path.join(self.stage.folder, "csi")
        os.mkdir(store)
        self.stage.run(stage.job("folders", f"exec /usr/bin/python3 -B {ROOT}/tests/e2e/csi_plugin.py {store} spare-1", 128,
                                 more='node_pool = "spare"', task='csi_plugin {\n id = "folders"\n type = "monolith"\n}'))
        self.ui.go("/storage")
        self.ui.click("CSI plugins")
        self.ui.click("folders")
        self.ui.see("Healthy controllers\n1/1", "Healthy nodes\n1/1", "folders.work[0]")
        self.ui.screenshots("plugin")
        code, output, errors = self.api.nomad("volume", "create", "-", stdin=(
            'type = "csi"\nid = "photos"\nname = "photos"\nplugin_id = "folders"\ncapacity_min = "1MiB"\n'
            'secrets { password = "hunter2" }\n'
            'capability {\n access_mode = "single-node-writer"\n attachment_mode = "file-system"\n}'))
        self.assertEqual(code, 0, output + errors)
        self.ui.go("/storage/volumes")
        self.ui.click("photos")
        self.ui.see("schedulable", "vol-photos")
        self.ui.screenshots("volume")
        self.ui.confirm("Deregister", "Deregister volume")
        self.ui.see("No volumes")
        self.api.request("DELETE", "/v1/job/folders?purge=true")
