"""Tests surveys (weak spots, remedies, skipped losses, baselines) and the page of a rehearsal.

NOMAD_PAGE_SHOTS=FOLDER keeps the pages and their screenshots.
"""
import json
import os
import shutil
import sys
import unittest

import paper_cluster
import support

sys.path.append(os.path.join(support.ROOT, "tests", "simulator", "report"))
import chromium  # noqa: E402

DISTINCT = {"Constraints": [{"Operand": "distinct_hosts", "RTarget": "true"}]}
VOLUME = {"Volumes": {"data": {"Name": "data", "Type": "host", "Source": "data"}}}
KEYS_OF_2255B62 = """Verdict Region Servers Nodes Allocations Length Expectations Outcome Survey What Kill Seed Runs Story Groups
    Moves Rollouts LeaderlessFor RunsWithoutLeader Failed Assumptions Doubts Error Namespace Job Group Type Count Before Lowest
    After Lost BelowCountFor EndsBelowCount NoRoom Unplaced Why RunsBelowCount RunsWithoutRoom""".split()
THREE_SITES = {"s1": "dc1", "s2": "dc2", "s3": "dc3"}


def only(target, value):
    return {"Constraints": [{"LTarget": target, "Operand": "=", "RTarget": value}]}


def watching(service):
    text = f'{{{{ range nomadService "{service}" }}}}{{{{ .Port }}}}{{{{ end }}}}'
    return {"Templates": [{"DestPath": "local/app.conf", "EmbeddedTmpl": text, "ChangeMode": "restart", "Perms": "0644"}]}


class Surveying(support.TestCase):
    real = None

    def cluster(self, servers=None, **more):
        Surveying.real = Surveying.real or paper_cluster.samples(self)
        return paper_cluster.PaperCluster(Surveying.real, servers, **more)

    def rehearse(self, cluster, code, *flags):
        with cluster.served() as address:
            got, output, errors = support.run(["operator", "rehearse", "-from", address, "-for", "90s", *flags], timeout=250)
        self.assertEqual(got, code, f"{flags}: {output[:3000]}{errors}")
        return output + errors

    def survey(self, cluster, *flags, code=0):
        return {loss["What"]: loss for loss in json.loads(self.rehearse(cluster, code, "-survey", "-json", *flags))["Survey"]}

    def remedies(self, cluster, *flags, code=0):
        """Returns the changes for each weak spot, all of which must have a complete remedy."""
        weak = {what: loss["Remedy"] for what, loss in self.survey(cluster, *flags, code=code).items() if loss["WeakSpot"]}
        self.assertEqual([remedy for remedy in weak.values() if remedy["Remains"]], [])
        return {what: remedy["Changes"] for what, remedy in weak.items()}


class Plugins(Surveying):
    GPU = {"Resources": {"CPU": 20, "Devices": [{"Name": "gpu", "Count": 1}]}}

    def test_a_lost_gpu_is_replaced_only_where_one_is_free(self):
        def cluster(spare):
            nodes = self.cluster().nodes("a", "b", "c").gpus("a").gpus("b", count=1 + spare)
            return nodes.job("train", ["a", "b"], task=self.GPU)
        self.assertNotIn("Doubt", self.rehearse(cluster(1), 0, "-kill", "a", "-expect", "room", "-expect", "recovered"))
        self.assertIn("devices", self.rehearse(cluster(0), 1, "-kill", "a", "-expect", "room"))
        self.assertEqual(self.remedies(cluster(0)), {"node a": ["add 1 node like a"], "node b": ["add 1 node like a"]})

    def test_a_task_whose_device_has_vanished_still_runs(self):
        cluster = self.cluster().nodes("a", "b").gpus("b").job("train", ["a", "b"], task=self.GPU)
        self.rehearse(cluster, 0, "-kill", "leader", "-expect", "train >= 2")

    def test_stories_break_only_devices_that_exist(self):
        cluster = self.cluster().nodes("a", "b").gpus("a", "b").job("train", ["a"], task=self.GPU)
        for code, words, action in ((0, "turns unhealthy", "device_fault: a"),
                                    (0, "the plugin nvidia of a crashes", "plugin_fault: a, plugin: nvidia, how: crash"),
                                    (2, "no such device", "device_fault: a, device: fpga"),
                                    (2, "must name a vendor", "plugin_fault: a, plugin: lxc")):
            story = self.write("story.yaml", f"timeline: [{{at: 1s, {action}}}]\nuntil: 30s")
            self.assertIn(words, self.rehearse(cluster, code, "-expect", "counts", story))

    def test_only_a_new_config_of_an_external_driver_is_a_doubt(self):
        lxc = {"Driver": "lxc", "Config": {"template": "busybox"}}
        cluster = self.cluster().nodes("a", "b").job("box", ["a"], task=lxc)
        for name in "ab":
            cluster.bodies[f"/v1/node/{paper_cluster.id_of(name)}"]["Drivers"]["lxc"] = {"Detected": True, "Healthy": True}
        self.rehearse(cluster, 0, "-kill", "a", "-expect", "room")
        text = 'job "new" {\n group "g" {\n task "t" {\n driver = "lxc"\n config { template = "%s" }\n }\n }\n}'
        self.rehearse(cluster, 0, "-run", self.write("same.nomad", text % "busybox"), "-expect", "room")
        said = self.rehearse(cluster, 4, "-run", self.write("other.nomad", text % "debian"), "-expect", "room")
        self.assertIn("Only the external driver lxc can check the new config", said)


class Remedies(Surveying):
    def test_a_single_instance_needs_a_second_and_two_on_one_node_need_a_spread(self):
        cluster = self.cluster().nodes("a", "b", "c").job("solo", ["a"]).job("pair", ["b", "b"])
        self.assertEqual(self.remedies(cluster), {
            "node a": ["raise the count of solo.work to 2"],
            "node b": ["add a spread over ${node.unique.id} to pair.work", "reschedule 1 instance of pair.work"]})
        said = self.rehearse(cluster, 0, "-survey", "-remedies", "1")
        self.assertEqual(said.count("Rehearsed remedy for the loss of node"), 1)
        self.assertIn("No remedy was searched for 1 weak spot", said)

    def test_the_number_of_new_nodes_is_the_least_that_helps(self):
        # By volume, two nodes would hold the three instances of the rack. Each really holds only one.
        cluster = self.cluster().nodes("a", "b", "c", rack="r1").nodes("d", rack="r2").job("web", list("abcd"), memory=600)
        remedies = self.remedies(cluster)
        self.assertEqual(remedies["rack r1"], ["add 3 nodes like a in rack r2"])
        self.assertEqual(remedies["node d"], ["add 1 node like a"])
        for nodes, code in (("2", 1), ("3", 0)):
            self.rehearse(cluster, code, "-kill", "meta.rack=r1", "-add", nodes, "-like", "d", "-expect", "recovered")

    def test_one_new_node_serves_several_groups(self):
        cluster = self.cluster().nodes("a", rack="r1").nodes("b", rack="r1", edge="true").nodes("c", rack="r2")
        cluster.job("api", ["a", "c"], group=DISTINCT)
        cluster.job("ingress", ["b"], job={"Type": "system"} | only("${meta.edge}", "true"))
        self.assertEqual(self.remedies(cluster)["rack r1"], ["add 1 node like b in rack r2"])

    def test_servers_are_added_or_moved(self):
        alone = self.cluster({"s1": "dc1"}).nodes("a")
        self.assertEqual(self.remedies(alone), {"server s1.global": ["add 2 servers"]})
        two_sites = self.cluster().nodes("a").nodes("b", datacenter="dc2")
        self.assertEqual(self.remedies(two_sites), {"datacenter dc1": ["move the server s2.global to a new datacenter",
                                                                       "move the server s3.global to datacenter dc2"]})

    def test_limits_that_tie_a_job_to_the_loss_are_lifted(self):
        cluster = self.cluster(THREE_SITES).nodes("a", "b").nodes("c", datacenter="dc2")
        cluster.job("web", ["a", "b"], job={"Datacenters": ["dc1"]})
        # The leader is lost too, and a new one waits five minutes for heartbeats.
        self.assertEqual(self.remedies(cluster, "-for", "6m"), {"datacenter dc1": [
            "allow web.work in datacenter dc2", "add a spread over ${node.datacenter} to web.work",
            "reschedule 1 instance of web.work"]})
        pinned = self.cluster().nodes("a", "b").job("web", ["a"], group=only("${node.unique.name}", "a"))
        self.assertEqual(self.remedies(pinned), {"node a": [
            'remove the constraint "${node.unique.name} = a" from web.work', "raise the count of web.work to 2"]})

    def test_a_system_job_needs_a_second_node_only_if_it_has_one(self):
        cluster = self.cluster().nodes("a", edge="true").nodes("b").job("logs", ["a", "b"], job={"Type": "system"})
        cluster.job("ingress", ["a"], job={"Type": "system"} | only("${meta.edge}", "true"))
        self.assertEqual(self.remedies(cluster), {"node a": ["add 1 node like a"]})

    def test_an_expected_number_of_instances_needs_a_higher_count(self):
        cluster = self.cluster().nodes("a", "b", "c").job("web", ["a", "b"])
        remedy = self.survey(cluster, "-expect", "web >= 2", code=1)["node a"]["Remedy"]
        self.assertIn("raise the count of web.work to 3", remedy["Changes"])
        self.assertEqual((remedy["Remains"], remedy["Doubts"]), ("", None))

    def test_restarts_are_a_weak_spot_with_a_remedy(self):
        cluster = self.cluster().nodes("a", "b", "c", "d").job("cache", ["a", "b"]).job("web", ["c", "d"], task=watching("cache"))
        said = self.rehearse(cluster, 0, "-survey")
        self.assertRegex(said, r"node a +an outage of web.work \(up to .*restarts\)")
        self.assertRegex(said, r"Chain: a dies, cache.work moves to \w, all of web.work restarts")
        self.assertIn("  - set max_parallel = 1 in the templates of web.work", said)

    def test_a_preempted_service_without_room_is_a_weak_spot(self):
        cluster = self.cluster().nodes("a", "b", "c").job("shop", ["a", "b"], memory=700, job={"Priority": 90})
        cluster.job("blog", ["c"], memory=700)
        cluster.bodies["/v1/operator/scheduler/configuration"]["SchedulerConfig"]["PreemptionConfig"] = {
            "ServiceSchedulerEnabled": True}
        said = self.rehearse(cluster, 0, "-survey")
        self.assertRegex(said, r"node a +no room for blog.work \(.*preempted by shop")
        self.assertRegex(said, r"Preempted: blog.work loses 1 instance to shop.* after the loss of node a")
        self.assertRegex(said, r"Rehearsed remedy for the loss of node a.*:\n  - add 1 node like \w\n\n")

    def test_nothing_is_offered_for_data_on_one_machine_or_after_a_failed_trial(self):
        cluster = self.cluster().nodes("a", volume="data").nodes("b").job("db", ["a"], group=VOLUME).job("web", ["a"])
        remedy = self.survey(cluster)["node a"]["Remedy"]
        self.assertEqual(remedy["Changes"], ["raise the count of web.work to 2"])
        self.assertIn('db.work keeps the host volume "data" on node a', remedy["Remains"])
        # No number of instances keeps a service at its count while a node dies.
        said = self.rehearse(self.cluster().nodes("a", "b").job("web", ["a"]), 1, "-survey", "-expect", "counts")
        self.assertIn("No remedy for the loss of node a:\n  None of the tried changes helps (raise the count of web.work", said)
        self.assertNotIn("Rehearsed remedy", said)


class SkippedLosses(Surveying):
    def ring(self, size):
        """Each node has instances of two jobs, and no two nodes have the same jobs."""
        cluster = self.cluster()
        for number in range(size):
            cluster.nodes(f"n{number}", rack=f"r{number // 3}")
        for number in range(size):
            cluster.job(f"job{number}", [f"n{number}", f"n{(number + 4) % size}"])
        return cluster

    def test_the_simulated_losses_do_not_grow_with_the_cluster(self):
        for size in (9, 18, 36):
            losses = self.survey(self.ring(size))
            self.assertEqual(len(losses), size + size // 3 + 3)
            self.assertEqual(sorted(what for what, loss in losses.items() if not loss["SameAs"]),
                             ["node n0", "rack r0", "server s1.global", "server s2.global"])

    def test_skipping_finds_what_simulating_finds(self):
        cluster = self.ring(9).nodes("x1", "x2", "x3", "x4", "x5", "x6", "x7", "x8").nodes("edge", edge="true")
        cluster.nodes("big", memory=4000).job("huge", ["big"], memory=3000)
        cluster.job("solo1", ["x1"]).job("solo2", ["x2"]).job("both", ["x3", "x3"])
        cluster.job("pinned", ["x4"], group=only("${node.unique.name}", "x4"))
        cluster.job("ingress", ["edge"], group=only("${meta.edge}", "true"))
        cluster.job("unused", ["x5", "x6"]).job("used", ["x7", "x8"]).job("user", ["n0", "n1"], task=watching("used"))

        def facts(*flags):
            losses = self.survey(cluster, "-remedies", "0", *flags)
            figures = ("Job", "Lost", "Lowest", "After", "NoRoom")
            return losses, {what: (loss["WeakSpot"], [[one[key] for key in figures] for one in loss["Outcome"]["Groups"] or []])
                            for what, loss in losses.items()}
        quick, found = facts()
        every, really = facts("-exhaustive")
        self.assertEqual(found, really)
        self.assertEqual([what for what, loss in every.items() if loss["SameAs"]], [])
        self.assertEqual([quick[f"node {name}"]["SameAs"] for name in ("x2", "x3", "x4", "x6", "x7")],
                         ["node x1", "", "", "node x5", ""])

    def test_alike_weak_spots_share_a_remedy_and_events_prevent_skipping(self):
        cluster = self.cluster().nodes("a", "b", "c").job("one", ["a"]).job("two", ["b"])
        losses = self.survey(cluster)
        self.assertEqual([(losses[what]["Remedy"]["Changes"], losses[what]["Remedy"]["Trials"]) for what in ("node a", "node b")],
                         [(["raise the count of one.work to 2"], 1), (["raise the count of two.work to 2"], 0)])
        self.assertRegex(self.rehearse(cluster, 0, "-survey", "-verbose"), r"Not simulated +Like\nnode b +node a\n")
        self.assertEqual(self.survey(cluster, "-remedies", "0", "-expect", "two >= 0")["node b"]["SameAs"], "")
        self.assertEqual(self.survey(cluster, "-remedies", "0", "-drain", "c")["node b"]["SameAs"], "")


class Baselines(Surveying):
    def usual(self, nodes="abc", **more):
        a, b, c = nodes
        return self.cluster(**more).nodes(a, b, c).job("web", [a, b], memory=600).job("solo", [c])

    def compare(self, cluster, code, baseline):
        return self.rehearse(cluster, code, "-survey", "-remedies", "0", "-baseline", baseline)

    def test_only_a_weaker_cluster_fails(self):
        baseline = self.write("base.json", self.rehearse(self.usual(), 0, "-survey", "-remedies", "0", "-json"))
        self.assertIn(f"HELD: no weaker than {baseline}", self.compare(self.usual("zyx"), 0, baseline))
        self.compare(self.cluster().nodes("a", "b", "c").job("solo", ["a", "b"]), 0, baseline)
        for cluster, words in (
                (self.usual().job("new", ["a"]), r"node a, new.work has no instance for up to \d+s \(new\)"),
                (self.usual(servers={"s1": "dc1", "s2": "dc1"}), r"server s\d.global, no leader remains \(new\)"),
                (self.usual().job("more", ["c", "a"], memory=350), "the missing instances rise from 0 to 1: no room for"),
                (self.cluster().nodes("a", "b").job("solo", ["a"], group=only("${node.unique.name}", "a")),
                 r"node a, solo.work does not come back \(new\)")):
            said = self.compare(cluster, 1, baseline)
            self.assertRegex(said, "Weaker: after the loss of .*" + words)
            self.assertIn(f"FAILED: no weaker than {baseline}", said)
        said = self.rehearse(self.usual(), 4, "-survey", "-remedies", "0", "-for", "2m", "-baseline", baseline)
        self.assertIn(f"UNPROVEN: no weaker than {baseline}", said)

    def test_only_a_new_doubt_makes_the_comparison_unproven(self):
        def cluster(*jobs):
            out = self.cluster().nodes("a", "b", "c", volume="data")
            for name, node in jobs:
                out.job(name, [node], group=VOLUME)
            return out
        baseline = self.write("base.json", self.rehearse(cluster(("db", "a"), ("queue", "b")), 4, "-survey", "-json"))
        said = self.compare(cluster(("db", "c"), ("queue", "c")), 0, baseline)
        self.assertIn("Doubt: A new instance of db.work and queue.work starts on another node", said)
        untimed = cluster().job("web", ["a", "b"])
        for node in "ab":
            untimed.bodies[f"/v1/node/{paper_cluster.id_of(node)}/allocations"][0]["TaskStates"]["main"]["Events"] = []
        self.assertIn("Doubt: The start time of web.work is unknown", self.compare(untimed, 0, baseline))
        numa = {"Resources": {"CPU": 20, "NUMA": {"Affinity": "require"}}}
        said = self.compare(cluster().job("train", ["a", "b"], task=numa), 4, baseline)
        self.assertIn("UNPROVEN: train.work uses NUMA placement", said)
        self.assertIn('cache.work loses the host volume "data" (new)', self.compare(cluster(("cache", "a")), 1, baseline))

    def test_a_survey_of_the_first_release_is_a_baseline(self):
        answer = json.loads(self.rehearse(self.usual(), 0, "-survey", "-remedies", "0", "-json"),
                            object_hook=lambda fields: {key: fields[key] for key in fields if key in KEYS_OF_2255B62})
        baseline = self.write("base.json", json.dumps(answer))
        self.assertIn("The baseline is from an earlier release", self.compare(self.usual(), 0, baseline))
        self.assertIn("new.work has no instance", self.compare(self.usual().job("new", ["a"]), 1, baseline))

    def test_a_wrong_file_is_refused(self):
        cluster = self.cluster().nodes("a")
        survey = self.rehearse(cluster, 0, "-survey", "-json")
        for text, words in (("", "it is empty"), (survey[:200], "line"), ("[]", "not the output of a rehearsal"),
                            (self.rehearse(cluster, 0, "-kill", "a", "-json"), "a rehearsal without -survey"),
                            (survey.replace('"node a"', '"moon"'), '.What: found "moon"'),
                            (survey.replace('"Runs": 1,', '"Runs": "x",'), "Outcome.Runs: found"),
                            (survey.replace('"Region": "global"', '"Region": "east"'), "a survey of the region east")):
            self.assertIn(words, self.compare(cluster, 2, self.write("wrong.json", text)))
        self.assertIn("no such file", self.compare(cluster, 2, os.path.join(self.folder, "missing.json")))
        self.assertIn("-baseline needs -survey", self.rehearse(cluster, 2, "-kill", "a", "-baseline", "x"))


class Pages(Surveying):
    def setUp(self):
        super().setUp()
        self.assertTrue(chromium.program(), f"wanted one of {chromium.PROGRAMS}: scripts/setup installs it")
        self.browser = chromium.Chromium(1200, 900)
        self.addCleanup(self.browser.close)

    def shop(self, first="n1"):
        cluster = self.cluster().nodes(first, volume="data", rack="r1").nodes("n2", rack="r1").nodes("n3", "n4", rack="r2")
        cluster.job("db", [first], group=VOLUME).job("cache", ["n2"]).job("api", ["n2", "n3", "n4"], group=DISTINCT)
        return cluster.job("web", ["n3", "n4"], task=watching("cache"))

    def page(self, name, cluster, code, *flags):
        """Returns the text of the page."""
        path = os.path.join(self.folder, f"{name}.html")
        self.rehearse(cluster, code, "-html", path, *flags)
        self.browser.open(path)
        self.assertEqual(self.browser.said(), [])
        self.assertEqual(set(self.browser.asked_for()) - {f"file://{os.path.join(self.folder, one)}"
                                                          for one in os.listdir(self.folder)}, set())
        if shots := os.environ.get("NOMAD_PAGE_SHOTS"):
            shutil.copy(path, shots)
            self.browser.screenshot(os.path.join(shots, f"{name}.png"))
        return self.browser.run("document.body.innerText")

    def texts(self, selector):
        return self.browser.run(f"[...document.querySelectorAll({json.dumps(selector)})].map(one => one.textContent)")

    def test_the_verdict_agrees_with_the_exit_code(self):
        self.page("calm", self.shop(), 0, "-drain", "n4", "-add", "1", "-like", "n4", "-expect", "recovered")
        self.assertEqual(self.texts(".badge"), ["HELD", "HELD"])
        text = self.page("unproven", self.shop(), 4, "-kill", "n4", "-for", "2s", "-expect", "room")
        self.assertIn("The rehearsal ends before the servers react to n4", text)
        self.assertEqual(self.texts(".badge"), ["UNPROVEN", "UNPROVEN"])
        self.page("outage", self.shop(), 1, "-kill", "meta.rack=r1", "-expect", "recovered", "-expect", "leader")
        self.assertEqual(self.texts(".badge"), ["FAILED", "FAILED", "HELD", "LOST"])
        summaries = dict(zip(self.texts(".bars > b"), self.texts(".bars > .bar + span")))
        self.assertEqual((summaries["db.work"], summaries["api.work"]), ("down until the end", "ends with 2 of 3"))
        self.assertRegex(summaries["cache.work"], r"^down for \d+s$")
        self.assertIn("all of web.work restarts", self.texts(".link"))
        self.assertEqual(self.texts("h2")[-1], "Raft and messages")

    def test_a_survey_shows_remedies_and_keeps_names_as_text(self):
        name = "</script><img src=x onerror=alert(1)>{{data}}"
        self.page("survey", self.shop(), 0, "-survey")
        self.assertIn("raise the count of cache.work to 2", self.texts(".remedy li"))
        text = self.page("names", self.shop(name), 0, "-survey", "-remedies", "0")
        self.assertIn(f"Loss of node {name}", text)
        self.assertEqual(self.texts("img"), [])


if __name__ == "__main__":
    unittest.main()
