"""Tests that a rehearsal tells indirect effects: restarts, lost data, preemption, system jobs, and its own doubts."""
import json
import sys
import unittest

import support
from simulation.rehearse_test import Rehearsing

QUICK = 'update {\n min_healthy_time = "100ms"\n }\n migrate {\n min_healthy_time = "100ms"\n }\n'
LISTENER = f"exec {sys.executable} -m http.server -b $NOMAD_IP_p $NOMAD_PORT_p"


def on(node, weight=None):
    block = "constraint {\n" if weight is None else f"affinity {{\n weight = {weight}\n"
    return block + f' attribute = "${{node.unique.name}}"\n value = "{node}"\n }}\n'


def service(name, check=""):
    return f'network {{\n port "p" {{}}\n }}\n service {{\n provider = "nomad"\n name = "{name}"\n port = "p"\n {check}\n }}\n'


def template(text, more=""):
    return f'template {{\n destination = "local/t"\n data = {json.dumps(text)}\n {more}\n }}\n'


def instances(name):
    return f'{{{{ range nomadService "{name}" }}}}{{{{ .Address }}}}:{{{{ .Port }}}} {{{{ end }}}}'


class Effects(Rehearsing):
    """One server, and the clients `a` and `b.example.com` with 500 MB and a host volume each."""

    def setUp(self):
        super().setUp()
        self.server = self.agent("s", "server {\n enabled = true\n bootstrap_expect = 1\n}").start().answers()
        for name in ("a", "b.example.com"):
            self.agent(name, f'client {{\n enabled = true\n servers = ["127.0.0.1:{self.server.rpc}"]\n'
                             f' memory_total_mb = 500\n host_volume "data" {{\n path = "{self.folder}"\n }}\n}}').start()
        for name in ("a", "b.example.com"):
            self.server.node_is(name, "ready")

    def deploy(self, name, count=1, group="", memory=10, **parts):
        text = support.job(name, count=count, group=group if "kind" in parts else QUICK + group, **parts)
        self.run_job(self.server, name, text.replace("memory = 10", f"memory = {memory}"))
        self.server.running(name, count)
        support.wait_until(lambda: all(one["Status"] == "successful" for one in self.server.read("/v1/deployments")),
                           f"{name} is deployed")

    def chains(self, outcome):
        return [", ".join(chain["Links"]) for chain in outcome["Chains"] or []]

    def test_restarts_follow_a_service_and_a_variable(self):
        self.deploy("cache", group=on("b.example.com", 100) + service("cache"))
        self.deploy("web", 2, on("a"), task=template(instances("cache"), 'splay = "0s"'))
        self.deploy("rolls", 2, on("a"), task=template(instances("cache"), "max_parallel = 1"))
        self.deploy("calm", group=on("a"), task=template(instances("cache"), 'change_mode = "noop"'))
        self.assertEqual(self.server.nomad("var", "put", "nomad/jobs/reader", "colour=do-not-read-this")[0], 0)
        self.deploy("reader", group=on("a"), task=template('{{ with nomadVar "nomad/jobs/reader" }}{{ .colour }}{{ end }}'))

        outcome, groups = self.outcome("-kill", "b.example.com", "-expect", "web >= 1", code=1)
        self.assertIn("b.example.com dies, cache.work moves to a, all of web.work restarts", self.chains(outcome))
        self.assertIn("b.example.com dies, cache.work moves to a, calm.work cannot reach cache.work for a while",
                      self.chains(outcome))
        self.assertEqual([groups["web"][key] for key in ("Before", "Lowest", "After", "Restarted")], [2, 0, 2, 2])
        self.assertEqual([groups["rolls"][key] for key in ("Lowest", "Restarted")], [1, 2])
        self.assertEqual(set(groups), {"cache", "web", "rolls"})
        self.rehearse(0, "-drain", "b.example.com", "-expect", "reader >= 1", "-expect", "recovered")
        self.assertIn("may fail while cache.work has no instance",
                      self.rehearse(4, "-drain", "b.example.com", "-expect", "rolls >= 1"))
        self.assertIn("b.example.com dies, cache.work moves to a, rolls.work restarts in turns", self.chains(outcome))

        step = "{at: 5s, operator: var put -force nomad/jobs/reader colour=red}"
        story = self.write("story.yaml", f"timeline:\n  - {step}\nuntil: 1m\n")
        said = self.rehearse(1, "-json", "-expect", "reader >= 1", story)
        self.assertEqual(self.chains(json.loads(said)["Outcome"]), ["a variable changes, reader.work restarts"])
        self.assertNotIn("do-not-read-this", said)

        self.deploy("proxy", group=on("a"), task=template("{{ range nomadServices }}{{ .Name }}{{ end }}"))
        said = self.rehearse(4, "-drain", "b.example.com", "-expect", "proxy >= 1", "-expect", "reader >= 1")
        self.assertIn("UNPROVEN: A template may restart proxy.work", said)
        self.assertIn("UNPROVEN: proxy >= 1", said)
        self.assertIn("HELD: reader >= 1", said)

    def test_a_visitor_is_sent_to_a_dead_node_until_the_servers_notice(self):
        apart = 'spread {\n attribute = "${node.unique.id}"\n }\n'
        self.deploy("web", 2, apart + service("web"))
        self.deploy("db", group=on("a", 100) + service("db"))
        self.deploy("worker", group=on("a", 100))
        _, groups = self.outcome("-kill", "a")
        web, db = ([groups[name][key] / 1e9 for key in ("FailedRequestsFor", "LastFailedRequest")] for name in ("web", "db"))
        self.assertTrue(3 < web[1] < 12, web)
        self.assertAlmostEqual(web[0], web[1] / 2, delta=0.2)
        self.assertTrue(web[1] < db[1] < 35, db)
        self.assertAlmostEqual(db[0], db[1], delta=0.3)
        self.assertIsNone(groups["worker"]["LastFailedRequest"])
        self.assertRegex(self.rehearse(0, "-kill", "a"), r"Visitor: db.work has \d+s of failed requests, the last at \d+s")

    def test_templates_that_would_fail_or_wait(self):
        self.deploy("queue", group=on("b.example.com") + service("queue"))
        first = '{{ with index (nomadService "queue") 0 }}{{ .Port }}{{ end }}'
        self.deploy("worker", group=on("a"), task=template(first, 'change_mode = "noop"'))
        said = self.rehearse(4, "-drain", "b.example.com", "-deadline", "10s", "-expect", "worker >= 1")
        self.assertIn("UNPROVEN: A template of worker.work may fail while queue.work has no instance", said)

        for name in ("worker", "queue"):
            self.assertEqual(self.server.nomad("job", "stop", "-detach", name)[0], 0)
        self.assertEqual(self.server.nomad("var", "put", "nomad/jobs/conf", "colour=red")[0], 0)
        self.deploy("conf", group=on("a", 100), task=template('{{ with nomadVar "/nomad/jobs/conf" }}{{ .colour }}{{ end }}'))
        self.assertIn("Assumed: New instances can read the variables", self.rehearse(0, "-kill", "a", "-expect", "recovered"))
        self.assertEqual(self.server.nomad("var", "purge", "nomad/jobs/conf")[0], 0)
        self.assertIn("UNPROVEN: A new instance of conf.work may wait for the variable nomad/jobs/conf",
                      self.rehearse(4, "-kill", "a", "-expect", "recovered"))

    def test_data_preemption_and_every_job_type(self):
        volume = 'volume "data" {\n type = "host"\n source = "data"\n }\n'
        self.deploy("db", group=on("b.example.com", 100) + volume, memory=300, more="priority = 90")
        self.deploy("low", group=on("a"), memory=300, more="priority = 10")
        self.deploy("edge", group=on("b.example.com"), kind="system")
        self.run_job(self.server, "logs", kind="system")
        self.server.running("logs", 2)
        self.deploy("report", group=on("b.example.com"), kind="batch")
        self.assertEqual(self.server.nomad("operator", "scheduler", "set-config", "-preempt-service-scheduler=true")[0], 0)

        outcome, groups = self.outcome("-kill", "b.example.com", "-expect", "data", "-expect", "no-preemption",
                                       "-expect", "recovered", "-expect", "logs >= 1", code=1)
        failed = {one["Expectation"]: one["Why"] for one in outcome["Failed"]}
        self.assertEqual(failed["data"], 'db.work loses the host volume "data" with node b.example.com')
        self.assertEqual(failed["no-preemption"], "low.work is preempted by db")
        self.assertIn("edge.work ends with 0 of 1 instances", failed["recovered"])
        self.assertIn("report.work loses work that does not run again", failed["recovered"])
        self.assertEqual([groups["logs"][key] for key in ("Count", "After", "RunsBelowCount")], [1, 1, 0])
        self.assertIn("b.example.com dies, db.work moves to a, db.work preempts low.work on a, low.work loses 1 instance",
                      self.chains(outcome))
        said = self.rehearse(1, "-drain", "b.example.com", "-deadline", "1m", "-expect", "data")
        self.assertIn('db.work leaves the host volume "data" behind on node b.example.com', said)

        for name in ("low", "edge", "report"):
            self.assertEqual(self.server.nomad("job", "stop", "-detach", name)[0], 0)
            self.server.in_state(name, "complete")
        said = self.rehearse(4, "-kill", "b.example.com", "-add", "1", "-like", "b.example.com", "-expect", "recovered",
                             "-expect", "room")
        self.assertIn('UNPROVEN: A new instance of db.work starts on another node, without the data of the host volume', said)
        self.assertIn("HELD: room", said)

    def test_times_and_names(self):
        check = 'check {\n type = "tcp"\n interval = "1s"\n timeout = "1s"\n }'
        self.deploy("web", group=on("a", 100) + service("web", check), script=LISTENER, memory=64)
        self.assertIn("HELD", self.rehearse(0, "-drain", "a", "-expect", "recovered within 1m"))
        self.assertIn("UNPROVEN: Heartbeats, start times", self.rehearse(4, "-kill", "a", "-expect", self.just_in_time()))
        # An in-place update overwrites the time at which the instance became healthy.
        self.deploy("web", group=on("a", 100) + service("web", 'tags = ["new"]\n' + check), script=LISTENER, memory=64)
        said = self.rehearse(4, "-drain", "a", "-expect", "recovered within 1m", "-expect", "recovered")
        self.assertIn("UNPROVEN: The start time of web.work is unknown", said)
        self.assertIn("HELD: recovered\n", said)

        for name, code in (("b.example.com", 0), ("s.global", 1)):
            story = self.write("story.yaml", f"timeline:\n  - {{at: 1s, power_loss: {name}}}\nuntil: 10s\n")
            self.assertIn(f"{name} loses power", self.rehearse(code, "-expect", "leader", story))

        pair = support.job("pair", group=QUICK + on("a"))
        second = pair[pair.index("  group "):pair.rindex("}")].replace('"work"', '"other"').replace('"a"', '"b.example.com"')
        self.run_job(self.server, "pair", pair[:pair.rindex("}")] + second + "}")
        self.server.running("pair", 2)
        said = self.rehearse(1, "-kill", "b.example.com", "-expect", "pair.* >= 1", "-expect", "pair.* >= 2")
        self.assertIn("HELD: pair.* >= 1", said)
        self.assertIn("FAILED: pair.* >= 2: pair drops to an instance count of 1", said)

    def just_in_time(self):
        _, groups = self.outcome("-kill", "a")
        return f"recovered within {groups['web']['BelowCountFor'] // 10**6 + 1}ms"

    def test_a_namespace_judges_the_real_driver(self):
        body = {"Name": "shop", "Capabilities": {"DisabledTaskDrivers": ["raw_exec", "java"]}}
        self.assertEqual(self.server.request("PUT", "/v1/namespace/shop", body).status, 200)
        job = support.job("app", more='namespace = "shop"')
        self.refused("is not allowed", "-run", self.write("app.nomad", job))
        said = self.rehearse(1, "-run", self.write("app.nomad", job.replace("raw_exec", "podman")), "-expect", "room")
        self.assertIn("a driver (podman) is missing", said)


class SharedMachine(Rehearsing):
    def test_a_server_dies_with_the_client_at_its_address(self):
        self.server = self.agent("s", "server {\n enabled = true\n bootstrap_expect = 1\n}").start().answers()
        self.agent("worker", f'client {{\n enabled = true\n servers = ["127.0.0.1:{self.server.rpc}"]\n}}').start()
        self.server.node_is("worker", "ready")
        self.rehearse(1, "-kill", "worker", "-for", "1m", "-expect", "leader")
        story = self.write("story.yaml", "timeline:\n  - {at: 1s, power_loss: worker}\nuntil: 10s\n")
        self.rehearse(1, "-expect", "leader", story)
        story = self.write("story.yaml", "timeline:\n  - {at: 1s, power_loss: 1 random client}\nuntil: 10s\n")
        self.assertIn("fail together only if one is named", self.rehearse(4, "-expect", "leader", story))


if __name__ == "__main__":
    unittest.main()
