"""Tests the pictures of a job and of the cluster, and the page of an allocation.

LargePictures uses simulated clients. NOMAD_UI_NODES=1000 runs it with that many nodes and ten allocations on each.
"""

import base64
import json
import os
import subprocess
import tempfile

import stage
import support
from support import wait_until

NODES = int(os.environ.get("NOMAD_UI_NODES", 60))
ALLOCATIONS = 10 * NODES + 3
LOST = 3 * NODES // 10
TASK = """task "%s" {
  driver = "raw_exec"
  lifecycle {
    hook    = "%s"
    sidecar = %s
  }
  config {
    command = "/bin/sh"
    args    = ["-c", "%s"]
  }
  resources { memory = 16 }
}
"""
# It would only start after the main task has ended, so its image is never pulled.
BACKUP = """task "backup" {
  driver = "docker"
  lifecycle { hook = "poststop" }
  config { image = "%s/backup" }
  resources { memory = 16 }
  volume_mount {
    volume      = "data"
    destination = "/srv/data"
    read_only   = true
  }
}
volume "data" {
  type   = "host"
  source = "ledger-data"
}
"""


class PictureCase(stage.Case):
    def purge_later(self, server, name):
        self.addCleanup(server.request, "DELETE", f"/v1/job/{name}?purge=true")

    def texts(self, selector):
        return self.ui.run(f"[...document.querySelectorAll({json.dumps(selector)})].map(one => one.innerText)")

    def count_is(self, selector, count):
        self.ui.until(f"document.querySelectorAll({json.dumps(selector)}).length === {count}", f"{count} of {selector}")


class Pictures(PictureCase):
    def run_job(self, name, *arguments, **parts):
        self.stage.run(stage.job(name, *arguments, **parts))
        self.purge_later(self.api, name)

    def test_blocks_move_to_the_new_version_beside_the_difference_and_the_buttons(self):
        self.run_job("news", "echo old; exec sleep 3600", count=3, update="canary = 1")
        self.ui.go("/jobs/news@default")
        self.ui.see("3/3 serving", "Version 0", where=".instances")
        self.ui.see("healthy", where=".title")
        self.run_job("news", "echo new; exec sleep 3600", count=3, update="canary = 1")
        self.ui.see("1 canary, serving", where=".version:first-of-type")
        self.ui.see("Version 0", "3 serving", where=".version:last-of-type")
        self.ui.see("Changes since version 0", "echo old", "echo new", "Promote", where=".beside")
        self.ui.see("Waiting for promotion")
        self.ui.screenshots("rollout")
        deployment = self.api.read("/v1/job/news/deployment")["ID"]
        self.stage.put(f"/v1/deployment/promote/{deployment}", {"DeploymentID": deployment, "All": True})
        self.ui.see_no("Version 0", where=".instances")
        self.ui.see("3/3 serving", where=".instances")
        self.count_is(".instance", 3)
        alloc = next(one for one in self.api.running("news", 3) if one["Name"] == "news.work[0]")
        self.ui.see("work[0]", f"{alloc['ID'][:8]} on {alloc['NodeName']}", where=".instance:first-child")
        self.ui.run("document.querySelector('.instance').click()")
        self.ui.see(alloc["ID"], where=".page-header")

    def test_a_failed_canary_is_shown_beside_the_old_version(self):
        self.run_job("gazette", count=2, update="canary = 1")
        self.ui.go("/jobs/gazette@default")
        self.ui.see("healthy", where=".title")
        self.run_job("gazette", "exit 1", count=2, update="canary = 1")
        self.ui.see("Version 1", "1 failed", "Version 0", "2 serving", where=".instances")
        self.ui.see("Waiting for healthy canaries", where=".beside")

    def test_blocks_tell_what_does_not_serve(self):
        for name, state in (("analytics", "unplaced"), ("search", "not serving")):
            self.ui.go(f"/jobs/{name}@default")
            self.ui.see("0/1 serving", f"1 {state}", where=".instances")
        self.run_job("tally", "exit $NOMAD_ALLOC_INDEX", kind="batch", count=2, group="reschedule {\n attempts = 0\n}")
        self.ui.go("/jobs/tally@default")
        self.ui.see("1/2 complete", "1 failed", where=".instances")
        self.ui.screenshots("batch")
        self.run_job("probe", kind="system")
        self.ui.go("/jobs/probe@default")
        self.ui.see("2/2 serving", "worker-1", "worker-2", where=".instances")
        self.api.request("DELETE", "/v1/job/probe")
        self.ui.see("The job is stopped, so it has no current allocations")

    def test_a_parent_shows_its_next_launch_and_filters_its_children(self):
        self.run_job("yearly", "true", kind="batch", more='periodic { crons = ["0 3 1 1 *"] }')
        self.ui.go("/jobs/yearly@default")
        self.ui.see("Next launch\nin ", where=".facts")
        self.run_job("render", "true", kind="batch", more='parameterized { meta_required = ["user"] }')
        children = []
        for user, payload in (("ada", "<b>größe</b>".encode()), ("bob", b"\xff\x00")):
            body = {"Meta": {"user": user}, "Payload": base64.b64encode(payload).decode()}
            children.append(self.stage.put("/v1/job/render/dispatch", body)["DispatchedJobID"])
            self.purge_later(self.api, children[-1])
        self.ui.go("/jobs/render@default")
        self.ui.see("2 complete", children[0].removeprefix("render/"), where=".instances")
        self.ui.screenshots("parent")
        self.ui.fill("Filter by name", children[0][-8:])
        self.ui.see_no(children[1])
        self.ui.click(children[0])
        self.ui.see("<b>größe</b>", "ada", where=".columns")
        self.ui.screenshots("dispatched")
        self.ui.go(f"/jobs/{children[1].replace('/', '%2F')}@default")
        self.ui.see("The payload is not text", "2 B")

    def test_an_allocation_shows_its_lifecycle_volumes_ports_and_limits(self):
        settings = "/v1/operator/scheduler/configuration"
        before = self.api.read(settings)["SchedulerConfig"]
        self.addCleanup(self.stage.put, settings, before)
        self.stage.put(settings, before | {"MemoryOversubscriptionEnabled": True})
        volume = self.stage.put("/v1/volume/host/create", {"Volume": {
            "Name": "ledger-data", "PluginID": "mkdir", "NodeID": self.stage.nodes["worker-1"],
            "RequestedCapabilities": [{"AttachmentMode": "file-system", "AccessMode": "single-node-writer"}]}})["Volume"]["ID"]
        self.addCleanup(wait_until, lambda: self.api.request("DELETE", f"/v1/volume/host/{volume}").status == 200, "no volume")
        tasks = (TASK % ("announce", "poststart", "false", "true") + TASK % ("proxy", "prestart", "true", "exec sleep 3600") +
                 TASK % ("setup", "prestart", "false", "true") + BACKUP % self.stage.engine.registry)
        self.stage.run(stage.job("ledger", memory=100, group=tasks + 'network {\n port "http" {}\n}')
                       .replace("memory = 100", "memory = 100\nmemory_max = 400").replace("      size = 10\n", ""))
        self.purge_later(self.api, "ledger")
        self.ui.go(f"/allocations/{self.api.running('ledger')[0]['ID']}")
        self.ui.see("poststart · completed", "main · running", where=".lifecycle")
        self.assertEqual([" ".join(text.split()) for text in self.texts(".lifecycle li")], [
            "setup prestart · completed", "proxy prestart sidecar · running", "main main · running",
            "announce poststart · completed", "backup poststop · waiting"])
        self.assertEqual([text.split()[1] for text in self.texts(".task-card h2")],
                         ["setup", "proxy", "main", "announce", "backup"])
        self.assertNotIn("dead", "".join(self.texts(".badge")))
        self.ui.see("/srv/data in backup, read-only", "of 100 MiB reserved, 400 MiB at most")
        # The scale ends at the limit, although the task uses almost nothing.
        self.assertEqual([text.split("\n")[0] for text in self.texts(".task-card:has(.reserved) .value-axis")][-1], "400 MiB")
        self.assertRegex(self.texts(".time-axis")[0], r"^(\d\d:\d\d:\d\d\s*){3}$")
        self.assertRegex(self.ui.run("document.querySelector('.facts a.external').href"), r"^http://127\.0\.0\.1:\d+/$")
        self.ui.screenshots("lifecycle")
        self.ui.until(f"user.find('a', 'ledger-data').href.includes('{volume}')", "the source leads to the dynamic volume")

    def test_reschedules_form_a_chain_and_delays_are_rounded(self):
        self.stage.run(stage.job("flaky", "exit 1", kind="batch",
                                 group='reschedule {\n attempts = 1\n interval = "1h"\n delay = "5s"\n}'))
        self.purge_later(self.api, "flaky")
        first, second = sorted(self.api.in_state("flaky", "failed", 2), key=lambda one: one["CreateIndex"])
        self.ui.go(f"/allocations/{first['ID']}")
        self.ui.see(f"Replaced by\t{second['ID'][:8]}")
        self.ui.click(second["ID"][:8])
        self.ui.see(f"Replaces\t{first['ID'][:8]}", "restarting in")
        self.assertRegex(json.dumps(second["TaskStates"]), r"restarting in \d+\.\d{3}")
        self.assertNotRegex(self.ui.text(), r"restarting in \d+\.\d\d")
        self.ui.screenshots("chain")
        self.ui.go("/jobs/flaky@default")
        self.ui.see(second["ID"][:8], where=".instances")
        self.count_is(".instance", 1)

    def test_short_ids_lead_to_their_pages(self):
        alloc = self.api.running("shop", 3)[0]
        deployment = self.api.read("/v1/job/shop/deployment")["ID"]
        for page, whole, rest in (("allocations", alloc["ID"], "/logs?task=main"), ("clients", alloc["NodeID"], ""),
                                  ("evaluations", alloc["EvalID"], "")):
            self.ui.go(f"/{page}/{whole[:8].upper()}{rest}")
            self.ui.until(f"location.href.endsWith('/{page}/{whole}{rest}')", f"the short ID of {page} is completed")
        self.ui.go(f"/deployments/{deployment[:7]}")
        self.ui.see("shop", where="h1")
        self.ui.go("/allocations/no-such-id")
        self.ui.see('No allocation that you may see has an ID that begins with "no-such-id"')

    def test_lists_show_usage_against_the_limit(self):
        self.api.running("shop", 3)
        self.ui.go("/jobs/shop@default/allocations")
        self.ui.see("iB of 256 MiB", "Hz of 150 MHz", where=".usage")

    def test_a_highlight_does_not_reveal_hidden_jobs(self):
        self.api.running("shop", 3)

        def highlighted(text):
            return sum(node["Highlighted"] for node in self.api.read(f"/v1/nodes/topology?highlight={text}"))
        self.assertEqual([highlighted(text) for text in ("shop@default", "sho@default", "shop@other")], [3, 0, 0])
        self.ui.use_token(self.stage.token_with("only-nodes", 'node { policy = "read" }')["SecretID"])
        self.ui.go("/topology?job=shop")
        self.ui.see("shop runs on none of these nodes", "Your token cannot read these jobs")


class LargePictures(PictureCase):
    """The tests share one cluster and run in the order of their names. The last one ends some of its nodes."""

    @classmethod
    def setUpClass(cls):
        folder = tempfile.mkdtemp(prefix="nomad-pictures-")
        cls.addClassCleanup(support.remove_folder, folder)
        cls.server = support.Agent(folder, "server", f"""
server {{
  enabled           = true
  bootstrap_expect  = 1
  min_heartbeat_ttl = "{max(2, NODES // 30)}s"
  heartbeat_grace   = "{max(10, NODES // 20)}s"
}}
limits {{ rpc_max_conns_per_client = 0 }}
""", ["-log-level=warn"]).start()
        cls.addClassCleanup(cls.server.crash)
        wait_until(cls.server.leader, "the server leads")
        cls.loads = {}
        for datacenter, count in (("east", NODES - 2 * LOST), ("north", LOST), ("west", LOST)):
            cls.loads[datacenter] = subprocess.Popen(
                [os.environ["NOMAD_SIM_BIN"], "load", f"--clients={count}", f"--server=127.0.0.1:{cls.server.rpc}", "--time=1h",
                 "--node-pool=default", f"--name={datacenter}", f"--datacenter={datacenter}", "--memory=4096"],
                stdout=subprocess.DEVNULL)
            cls.addClassCleanup(cls.loads[datacenter].wait)
            cls.addClassCleanup(cls.loads[datacenter].kill)
        wait_until(lambda: [node["Status"] for node in cls.server.read("/v1/nodes")] == ["ready"] * NODES, "all nodes", 300)
        for name, node in cls.server.nodes().items():
            datacenter, number = name.split("-")
            meta = {"rack": f"{datacenter}-r{(int(number) - 1) // max(6, NODES // 50)}"}
            assert cls.server.request("PUT", f"/v1/client/metadata?node_id={node['ID']}", {"Meta": meta}).status == 200
        cls.run_job(cls.fleet())
        wait_until(lambda: cls.server.read("/v1/job/fleet")["Stable"], "the job is deployed", 600)

    @staticmethod
    def fleet(script="sleep 3600", count=ALLOCATIONS):
        return stage.job("fleet", script, 300, "canary = 5", count=count)

    @classmethod
    def run_job(cls, text):
        code, output, errors = cls.server.nomad("job", "run", "-detach", "-", stdin=text)
        assert code == 0, output + errors

    def open(self, page):
        self.allowed_origins.append(self.server.address)
        self.ui.load(f"{self.server.address}/ui{page}")

    def blocks_are(self, classes, count):
        """Counts the shapes in the paths that have these classes."""
        self.ui.until(f"[...document.querySelectorAll('.block-map path{classes}')].map(path => path.getAttribute('d'))"
                      f".join('').split('M').length - 1 === {count}", f"{count} blocks are {classes}")

    def focused(self):
        return self.ui.run("document.activeElement.getAttribute('aria-label')")

    def test_1_the_topology_fits_on_one_screen_and_is_one_tab_stop(self):
        self.open("/topology")
        self.ui.see(f"{NODES:,} nodes", f"{ALLOCATIONS:,} allocations", where=".totals")
        self.blocks_are(".fill.good", NODES)
        for group, name in (("By datacenter", "west"), ("By meta.rack", "west-r2")):
            self.ui.choose("Group by", group)
            self.ui.see(name, where=".node-map h2")
            self.ui.until("document.querySelector('.node-map').getBoundingClientRect().bottom <= innerHeight", "it fits")
            self.count_is(".node-map a[tabindex='0']", 1)
            self.ui.screenshots(f"topology-{name}")
        self.ui.choose("Group by", "By datacenter")
        self.ui.choose("Colour by", "Colour: memory")
        self.blocks_are(".track", NODES)
        self.ui.run("document.querySelector('.block-cursor').focus()")
        self.ui.type("PageDown", *["ArrowRight"] * 9)
        self.assertRegex(self.focused(), r"^north-10, ready, \d+ allocations?, memory \d+%")
        self.ui.type("Enter")
        self.ui.see("north-10", "free of 4 GiB", where=".node-panel")
        self.ui.screenshots("topology-chosen")
        self.run_job(stage.job("lone"))
        self.purge_later(self.server, "lone")
        self.ui.fill("Highlight a job", "lone")
        self.ui.see("lone has 1 allocation on 1 node")
        self.blocks_are(".track:not(.faded)", 1)
        self.ui.screenshots("topology-highlight")

    def test_2_nodes_have_fields_to_sort_and_filter_by(self):
        rows = self.server.read("/v1/nodes/topology?filter=Meta.rack==%22west-r0%22&sort=-MemoryShare")
        self.assertEqual(len(rows), max(6, NODES // 50))
        stub = self.server.nodes()[rows[0]["Name"]]
        self.assertEqual([rows[0][name] for name in ("Version", "Address", "Rank", "MemoryShare")],
                         [stub["Version"], stub["Address"], 4, round(100 * 300 * rows[0]["Allocations"] / 4096)])
        self.assertNotIn("Meta", self.server.read("/v1/nodes/topology?per_page=1")[0])

    def test_3_an_ambiguous_id_gives_a_list(self):
        ids = [row[0] for one in self.server.read("/v1/job/fleet/instances")["Sets"] for row in one["Allocations"]]
        self.open("/allocations/a")
        self.ui.see("Several allocations match")
        first = min(one for one in ids if one.startswith("a"))
        self.ui.click(first[:13])
        self.ui.see(first, where=".page-header")

    def test_4_a_large_job_has_a_block_for_each_allocation_and_lists_the_newest(self):
        self.run_job(self.fleet("sleep 7200"))
        self.open("/jobs/fleet@default")
        self.ui.see(f"{ALLOCATIONS:,}/{ALLOCATIONS:,} serving", "5 canary, serving", where=".instances")
        self.blocks_are(".fill.good", ALLOCATIONS + 5)
        self.assertLess(self.ui.run("document.querySelectorAll('.picture *').length"), 100)
        self.assertLess(len(self.server.get("/v1/job/fleet/instances?short_ids=true").body), 32 * ALLOCATIONS)
        canaries = self.server.read("/v1/job/fleet/allocations?filter=Job.Version==1")
        self.ui.see(*(one["ID"][:8] for one in canaries), where=".list")
        self.ui.run("document.querySelector('.block-cursor').focus()")
        self.ui.type("End")
        last = max(canaries, key=lambda one: one["Name"])
        self.assertEqual(self.focused(), f"work[4], canary, serving, {last['ID'][:8]} on {last['NodeName']}")
        self.ui.screenshots("large-job")
        # A tap arrives without a movement of the pointer before it.
        self.ui.run("""(map => map.querySelector('svg').dispatchEvent(new MouseEvent('click', { bubbles: true,
            clientX: map.getBoundingClientRect().left + 2, clientY: map.getBoundingClientRect().top + 2 })))(
            document.querySelector('.block-map'))""")
        self.ui.see("fleet.work[0]", "canary", where=".title")

    def test_5_usage_is_only_read_for_rows_on_the_screen(self):
        self.open("/jobs/fleet@default/allocations")
        self.count_is(".usage", 100)
        self.ui.until("[...document.querySelectorAll('.usage')].every(cell => cell.getBoundingClientRect().top >= innerHeight ||"
                      " !cell.innerText.includes('…'))", "the cells on the screen are filled")
        self.assertIn(len({url for url in self.ui.asked_for() if url.endswith("/stats")}), range(1, 25))

    def test_6_an_outage_shows_what_its_nodes_have_in_common(self):
        self.loads["west"].kill()
        wait_until(lambda: [node["Status"] for node in self.server.read("/v1/nodes")].count("down") == LOST, "an outage", 300)
        self.open("/topology?group=pool&colour=memory")
        self.ui.see(f"{LOST} of {NODES:,} nodes are down", f"Datacenter west ({LOST} of {LOST})", where=".outage-notice")
        self.blocks_are(".fill.bad", LOST)
        self.ui.click("Datacenter west")
        self.ui.see(f"{LOST} of {LOST} nodes down", where=".node-map")
        self.ui.screenshots("topology-outage")
        self.ui.go("/topology?group=meta.rack")
        self.ui.see("west-r0", where=".node-map")
        self.ui.screenshots("topology-outage-racks")
        # The other nodes have no room for all replacements. Such an instance is not shown again as unplaced.
        self.ui.go("/jobs/fleet@default")
        self.ui.see("on an unreachable node", where=".instances")
        self.blocks_are(".fill", ALLOCATIONS + 5)
        self.ui.screenshots("large-job-outage")

    def test_7_preemption_is_shown_on_both_sides(self):
        self.run_job(stage.job("urgent", kind="system", memory=3900,
                               more='priority = 90\nconstraint {\n attribute = "${node.unique.name}"\n value = "east-1"\n}'))
        urgent = self.server.running("urgent")[0]["ID"]
        victim = self.server.read(f"/v1/allocation/{urgent}")["PreemptedAllocations"][0]
        self.open(f"/allocations/{urgent}")
        self.ui.see(f"Preempted\t{victim[:8]}\tfleet")
        self.ui.screenshots("preemption")
        self.ui.click(victim[:8])
        self.ui.see(f"Preempted by\t{urgent[:8]}\turgent")
