"""Tests `nomad operator rehearse`: each kind of story, output formats, exit codes and invalid input."""
import json
import os
import shutil
import subprocess
import sys
import unittest

import support
from cluster import Cluster

SECRET = "do-not-copy-this"


class Rehearsing(support.TestCase):
    def rehearse(self, code, *flags):
        got, output, errors = self.server.nomad("operator", "rehearse", *flags, timeout=120)
        self.assertEqual(got, code, f"{flags}: {output}{errors}")
        return output + errors

    def outcome(self, *flags, code=0):
        outcome = json.loads(self.rehearse(code, "-json", "-for", "2m", *flags))["Outcome"]
        return outcome, {group["Job"]: group for group in outcome["Groups"] or []}

    def refused(self, words, *flags):
        said = self.rehearse(2, *flags)
        self.assertIn(words, said)
        self.assertNotIn("HELD", said)


class Stories(Rehearsing):
    """The job `db` fits only on the node `big`. The job `web` fits on any node and runs on `small`, in dc2."""

    def setUp(self):
        super().setUp()
        # The grace period is long enough for a client to fail over from a dead server to another.
        grace = self.write("grace.hcl", 'server {\n heartbeat_grace = "7s"\n}')
        cluster = Cluster(self, clients=0, flags=lambda name: ("-config", grace))
        self.server = cluster.leader()
        quick = 'update {\n min_healthy_time = "100ms"\n }'
        self.web = support.job("web", count=2, task=f'env {{\n PASSWORD = "{SECRET}"\n }}', group=quick)
        db = support.job("db", group=quick).replace("memory = 10", "memory = 800")
        for name, datacenter, memory, job, text, count in (("small", "dc2", 500, "web", self.web, 2),
                                                           ("big", "dc1", 1000, "db", db, 1)):
            self.agent(name, f'datacenter = "{datacenter}"\nclient {{\n enabled = true\n'
                             f' servers = ["127.0.0.1:{self.server.rpc}"]\n'
                             f' memory_total_mb = {memory}\n meta {{\n rack = "rack-{name}"\n }}\n}}').start()
            self.server.node_is(name, "ready")
            self.run_job(self.server, job, text)
            self.server.running(job, count)
        support.wait_until(lambda: all(one["Status"] == "successful" for one in self.server.read("/v1/deployments")),
                           "both are deployed")

    def test_stories(self):
        before = self.server.read("/v1/allocations")
        for check in (self.kills, self.servers, self.partition, self.additions, self.updates, self.rollouts,
                      self.survey, self.archive, self.scenario, self.page):
            with self.subTest(check.__name__):
                check()
        self.assertEqual(self.server.read("/v1/allocations"), before)

    def kills(self):
        outcome, groups = self.outcome("-kill", "meta.rack=rack-small", "-expect", "recovered within 10s", "-expect", "room")
        self.assertEqual([groups["web"][key] for key in ("Before", "Lost", "Lowest", "After", "NoRoom")], [2, 2, 0, 2, 0])
        self.assertEqual({(move["From"], move["To"]) for move in outcome["Moves"]}, {("small", "big")})
        self.assertGreater(groups["web"]["BelowCountFor"], 7e9, "the real heartbeat_grace must pass")
        self.assertNotIn("db", groups)
        said = self.rehearse(1, "-kill", "big", "-seeds", "3", "-expect", "room", "-expect", "web >= 2")
        self.assertIn("1 in 3 of 3 runs: there is not enough free memory", said)
        self.assertIn("FAILED in 3 of 3 runs: room: db.work cannot be placed", said)
        self.assertIn("HELD: web >= 2", said)
        said = self.rehearse(4, "-kill", "big", "-for", "1s", "-expect", "room")
        self.assertIn("The rehearsal ends before the servers react to big", said)
        self.assertIn("FAILED: counts: web.work drops to 1 of 2 instances",
                      self.rehearse(1, "-drain", "small", "-expect", "counts"))

    def servers(self):
        said = self.rehearse(0, "-kill", "leader", "-expect", "leader")
        self.assertIn(f"{self.server.name}.global loses power", said)
        self.assertIn("A leader remains, but the cluster had no leader for", said)
        self.assertIn("No leader remains", self.rehearse(1, "-kill", "server0,server1", "-expect", "leader"))

    def partition(self):
        outcome, groups = self.outcome("-partition", "dc1 | dc2")
        self.assertEqual((groups["web"]["Lost"], groups["web"]["After"], outcome["RunsWithoutLeader"]), (2, 2, 0))
        self.assertEqual(groups["web"]["Lowest"], 0, "however fast the replacements start")
        self.refused("small is on more than one side of the partition", "-partition", "dc2 | small")

    def additions(self):
        outcome, _ = self.outcome("-kill", "big", "-add", "1", "-like", "big", "-expect", "recovered")
        self.assertEqual([(move["Name"], move["To"]) for move in outcome["Moves"]], [("db.work[0]", "new-1")])
        self.rehearse(1, "-kill", "big", "-add", "3", "-like", "small", "-expect", "recovered")

    def updates(self):
        self.assertFalse(self.outcome("-run", self.write("same.nomad", self.web))[1], "an unchanged job replaces nothing")
        # HashiCorp's Nomad adds this block to each task without an identity, so it must not count as a change.
        identity = 'identity {\n name = "default"\n aud = ["nomadproject.io"]\n }\n env {'
        self.assertFalse(self.outcome("-run", self.write("same.nomad", self.web.replace("env {", identity)))[1])
        changed = self.write("changed.nomad", self.web.replace(SECRET, "another"))
        _, groups = self.outcome("-run", changed, "-expect", "deployed")
        self.assertEqual((groups["web"]["Lost"], groups["web"]["Lowest"], groups["web"]["After"]), (2, 1, 2))
        self.assertIn("Failed due to", self.rehearse(1, "-run", changed, "-fails", "-for", "15m", "-expect", "deployed"))
        other = self.write("other.nomad", support.job("other").replace("raw_exec", "podman"))
        self.assertIn("a driver (podman) is missing or unhealthy on 2 nodes",
                      self.rehearse(1, "-run", other, "-expect", "room"))
        gpu = self.write("gpu.nomad", support.job("gpu").replace("memory = 10", 'memory = 10\n device "gpu" {}'))
        self.assertIn(") are missing or unhealthy on 2 nodes", self.rehearse(1, "-run", gpu, "-expect", "room"))

    def rollouts(self):
        at_once = support.job("plain", group="update {\n max_parallel = 0\n }")
        deployed = ("-for", "1m", "-expect", "deployed")
        self.rehearse(0, "-run", self.write("plain.nomad", at_once), *deployed)
        said = self.rehearse(1, "-run", self.write("plain.nomad", at_once), "-fails", *deployed)
        self.assertIn("registered, but not all instances of plain.work are running", said)
        huge = self.write("huge.nomad", support.job("huge", kind="batch").replace("memory = 10", "memory = 9000"))
        self.assertIn("registered, but huge.work cannot be placed", self.rehearse(1, "-run", huge, *deployed))
        canary = self.web.replace(SECRET, "another").replace("update {", "update {\n canary = 1")
        said = self.rehearse(4, "-run", self.write("canary.nomad", canary), "-for", "1m", "-expect", "counts")
        self.assertIn("The rehearsal ends during the deployment of web", said)

    def survey(self):
        losses = json.loads(self.rehearse(0, "-survey", "-json", "-for", "1m"))["Survey"]
        self.assertEqual([loss["What"] for loss in losses[:3]], ["datacenter dc1", "node big", "rack rack-big"])
        self.assertEqual(len(losses), 9)
        said = self.rehearse(1, "-survey", "-for", "1m", "-expect", "room")
        self.assertRegex(said, r"node big +no room for db.work \(there is not enough free memory")

    def archive(self):
        path = os.path.join(self.folder, "state.snap")
        self.assertEqual(self.server.nomad("operator", "snapshot", "save", path)[0], 0)
        _, groups = self.outcome("-from", path, "-kill", "big")
        self.assertEqual((groups["db"]["After"], groups["db"]["Unplaced"]), (0, 1))
        said = self.rehearse(4, "-from", path, "-kill", "dc2", "-expect", "leader")
        self.assertIn("The datacenter of some servers is unknown", said)
        os.truncate(path, os.path.getsize(path) // 2)
        self.refused("is not a valid snapshot archive", "-from", path, "-kill", "big")

    def scenario(self):
        self.write("third.nomad", support.job("third"))
        story = ("timeline:\n  - {at: 10s, power_loss: big, for: 1m}\n  - {at: 20s, run: third.nomad}\nuntil: 3m\n"
                 "expect:\n  - {job: db, running: 1}\n  - {job: third, running: 1}\n")
        said = self.rehearse(0, self.write("story.yaml", story))
        self.assertIn("10s  big loses power", said)
        self.assertIn("1 temporarily: there is not enough free memory", said)
        self.rehearse(1, self.write("story.yaml", story.replace(", for: 1m", "")))
        self.write("sized.nomad", 'variable "n" { default = 1 }' + support.job("third", count="var.n"))
        sized = story.replace("third.nomad", "sized.nomad, vars: {n: 2}").replace("third, running: 1", "third, running: 2")
        self.rehearse(0, self.write("story.yaml", sized))
        self.refused('the cluster has no node "client-1"', self.write("story.yaml", story.replace("big", "client-1")))
        self.refused('the key "cluster" is not supported', self.write("story.yaml", story + "cluster: {servers: 1}\n"))

    def page(self):
        path = os.path.join(self.folder, "page.html")
        said = self.rehearse(0, "-kill", "small", "-for", "1m", "-html", path)
        with open(path, encoding="utf-8") as file:
            page = file.read()
        self.assertIn("small loses power", page)
        self.assertNotIn(SECRET, page + said)


class FailingChecks(Rehearsing):
    def test_an_instance_that_fails_its_check_does_not_count(self):
        self.server = self.agent("dev", dev=True).start().answers()
        self.server.node_is("dev", "ready")
        # Only instance 0 listens.
        server = f"{sys.executable} -m http.server -b $NOMAD_IP_http $NOMAD_PORT_http"
        script = f"[ $NOMAD_ALLOC_INDEX = 0 ] && exec {server}; exec sleep 3600"
        group = ('update {\n max_parallel = 0\n }\n network {\n port "http" {}\n }\n'
                 'service {\n provider = "nomad"\n name = "web"\n port = "http"\n'
                 ' check {\n type = "tcp"\n interval = "1s"\n timeout = "1s"\n }\n }')
        self.run_job(self.server, "web", support.job("web", script, count=2, group=group).replace("memory = 10", "memory = 64"))
        self.server.running("web", 2)
        support.wait_until(lambda: self.server.read("/v1/service/web?serving=true"), "instance 0 serves")
        said = self.rehearse(1, "-add", "1", "-like", "dev", "-for", "10s", "-expect", "web >= 2")
        self.assertIn("web.work drops to an instance count of 1", said)
        self.assertIn("Instances of web.work that fail their checks keep failing", said)
        outcome, groups = self.outcome("-drain", "dev", "-add", "1", "-like", "dev", "-expect", "web >= 1")
        self.assertEqual([groups["web"][key] for key in ("Before", "Lowest", "After")], [1, 1, 2])
        self.assertEqual(min(outcome["Moves"], key=lambda move: move["UpAt"])["Name"], "web.work[1]")


class HashiCorpArchive(support.TestCase):
    PATH = os.path.join(support.ROOT, "tests/core/migration/data/shop.snap")

    def rehearse(self, code, *flags):
        got, output, errors = support.run(["operator", "rehearse", "-from", self.PATH, "-for", "2m", *flags], timeout=120)
        self.assertEqual(got, code, output + errors)
        return output

    def test_it_is_the_cluster_as_it_was(self):
        said = self.rehearse(1, "-kill", "oak", "-expect", "web >= 2", "-expect", "leader")
        self.assertIn("FAILED: web >= 2: web.front drops to an instance count of 1", said)
        self.assertIn("HELD: leader", said)
        self.assertIn("1 server, 2 nodes, 6 allocations", said)
        self.assertIn("The cluster runs HashiCorp's Nomad 2.0.5", said)
        self.assertIn("HashiCorp's Nomad binds a sticky volume to the group", self.rehearse(1, "-kill", "elm", "-expect", "room"))


class BadInput(Rehearsing):
    def test_mistakes_are_errors(self):
        self.server = self.dev_agent()
        self.refused("nothing to rehearse")
        self.refused("flag provided but not defined", "-kil", "dev")
        self.refused('is named "devv" (did you mean dev?)', "-kill", "devv", "-expect", "leader")
        self.refused("no running node has meta.rack=r3", "-kill", "meta.rack=r3")
        self.refused("a partition needs at least two sides", "-partition", "dc1")
        self.refused("-add needs -like", "-add", "2")
        self.refused("-for: found", "-kill", "dev", "-for", "soon")
        self.refused("-expect: unknown expectation", "-kill", "dev", "-expect", "luck")
        self.refused('is named "web"', "-kill", "dev", "-expect", "web >= 1")
        self.refused("the rehearsal submits no job", "-kill", "dev", "-expect", "deployed")
        self.refused("cannot read", "-from", os.path.join(self.folder, "missing.snap"), "-kill", "dev")
        self.refused("cannot read /v1/nodes", "-from", f"http://127.0.0.1:{support.free_port()}", "-kill", "dev")
        self.refused("broken.nomad", "-run", self.write("broken.nomad", 'job "x" {'))
        lost = self.write("lost.nomad", support.job("lost", more='namespace = "none"'))
        self.refused("the servers rejected job lost", "-run", lost)

    def test_too_few_rights_prove_nothing(self):
        self.server = self.agent("dev", "acl {\n enabled = true\n}", dev=True).start().answers()
        first = support.wait_until(lambda: self.server.request("POST", "/v1/acl/bootstrap").json(), "a first token")

        def use_token(name, rules):
            self.server.token = first["SecretID"]
            self.server.node_is("dev", "ready")
            self.server.request("PUT", f"/v1/acl/policy/{name}", {"Name": name, "Rules": rules})
            token = self.server.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": [name]})
            self.server.token = token.json()["SecretID"]
        story = ("-drain", "dev", "-for", "1m", "-expect", "room")
        jobs = 'namespace "*" {\n policy = "read"\n}\n'
        nodes, operator = (f'{what} {{\n policy = "read"\n}}\n' for what in ("node", "operator"))
        use_token("jobs", jobs)
        self.refused("the token needs node:read", *story)
        use_token("one", jobs.replace("*", "default") + nodes + operator)
        self.assertIn("UNPROVEN: The token lacks read-job or list-jobs in some", self.rehearse(4, *story))
        self.server.token = first["SecretID"]
        self.server.request("PUT", "/v1/namespace/shop", {"Name": "shop"})
        use_token("unlisted", jobs + 'namespace "shop" {\n capabilities = ["read-job"]\n}\n' + nodes + operator)
        self.assertIn("UNPROVEN: The token lacks read-job or list-jobs in some", self.rehearse(4, *story))
        use_token("most", jobs + nodes)
        self.assertIn("UNPROVEN: The token lacks operator:read", self.rehearse(4, *story))
        use_token("all", jobs + nodes + operator)
        self.assertIn("HELD: room", self.rehearse(0, *story))

    def test_a_missing_simulator_is_named(self):
        alone = shutil.copy(support.NOMAD, self.folder)
        done = subprocess.run([alone, "operator", "rehearse", "-survey"], env={**os.environ, "PATH": self.folder},
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 2)
        self.assertIn("cannot run nomad-sim", done.stderr)


if __name__ == "__main__":
    unittest.main()
