"""Tests `nomad-sim run --on`, which runs simulation campaigns as batch jobs on real agents."""

import contextlib
import functools
import http.server
import json
import os
import re
import signal
import subprocess
import threading
import unittest

import support
from certificates import Authority
from cluster import Cluster
from support import wait_until

WORLD = "cluster: {servers: 1, clients: 1}\nuntil: 12s\n"
CALM = "include: parts/world.yaml\ntimeline: [{at: 6s, run: parts/web.nomad}]\nrequire: [an allocation was placed]\n"
FLAKY = """include: parts/world.yaml
timeline: [{at: 8s, chance: 4%, crash: server-1, for: 2s}]
expect: [{never: leaders < 1, from: 7s}]
"""


def without_real_time(text):
    text = re.sub(r'("seconds":| time=")[0-9.Ee-]+', r"\1", text)
    text = re.sub(r"runs in [0-9.]+ s:.*", "runs", text)
    return re.sub(r"(seeds?,|seeds held,|node-seconds in) [0-9.,]+ s", r"\1", text)


def running_shard(agent):
    return wait_until(lambda: [a for a in agent.read("/v1/allocations") if a["ClientStatus"] == "running"][0], "a shard runs")


class Campaign:
    """Runs `nomad-sim run` in a separate folder."""

    def __init__(self, test, *arguments, environment=None):
        test.campaigns += 1
        self.folder = os.path.join(test.folder, f"campaign{test.campaigns}")
        os.mkdir(self.folder)
        command = [support.SIMULATOR, "run", *arguments, "--shrink-time", "0s", "--points", "--json", "json", "--junit", "junit"]
        with open(os.path.join(self.folder, "out"), "wb") as out, open(os.path.join(self.folder, "err"), "wb") as err:
            self.process = subprocess.Popen(command, cwd=self.folder, stdout=out, stderr=err,
                                            env={**os.environ, "GITHUB_ACTIONS": "", **(environment or {})})
        test.addCleanup(self.process.wait)
        test.addCleanup(self.process.kill)

    def read(self, name):
        with open(os.path.join(self.folder, name), encoding="utf-8") as file:
            return file.read()

    def code(self):
        return self.process.wait(4 * support.PATIENCE)

    def report(self):
        """Returns the campaign's exit code, its output and all files that it wrote."""
        code = self.code()
        return {"code": code, **{name: without_real_time(self.read(name)) for name in os.listdir(self.folder) if name != "err"}}


class Case(support.TestCase):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.campaigns = 0
        os.makedirs(os.path.join(self.folder, "scenarios", "parts"))
        self.write("scenarios/parts/world.yaml", WORLD)
        self.write("scenarios/parts/web.nomad", support.job("web"))
        self.calm = self.write("scenarios/calm.yaml", CALM)
        self.write("scenarios/flaky.yaml", FLAKY)
        self.scenarios = os.path.join(self.folder, "scenarios")

    def worker(self, script):
        """Returns a program for --worker that runs `script` and then the real worker."""
        path = self.write("worker", f'#!/bin/sh\n{script}\nexec {support.SIMULATOR} "$@"\n')
        os.chmod(path, 0o755)
        return path

    def on(self, agent, *more, environment=None):
        return Campaign(self, self.calm, "--seeds", "4", "--on", agent.address, *more, environment=environment)

    def assert_refused(self, campaign, *words):
        self.assertEqual(campaign.code(), 2, campaign.read("err"))
        for word in words:
            self.assertIn(word, campaign.read("err"))
        self.assertEqual(campaign.read("out"), "")
        self.assertFalse(json.loads(campaign.read("json"))["passed"])


class OnACluster(Case):
    def test_the_report_is_that_of_one_machine_though_a_worker_and_a_server_die(self):
        cluster = Cluster(self)
        same = [self.scenarios, "--seeds", "150", "--shard-seeds", "50", "--keep-going"]
        alone = Campaign(self, *same).report()
        self.assertEqual(alone["code"], 1, alone["out"])
        self.assertTrue(any(name.endswith(".replay") for name in alone))

        hold = self.write("hold", "")
        server, other = cluster.followers()
        campaign = Campaign(self, *same, "--on", f"{server.address},{other.address}", "--shard-memory", "200",
                            "--worker", self.worker(f"while [ -e {hold} ]; do sleep 0.1; done"))
        alloc = running_shard(other)
        os.rename(self.scenarios, self.scenarios + "-moved")  # the workers must not need the scenario files
        worker = cluster.client_of(alloc)
        worker.crash()
        for process in support.processes_in(worker.folder):
            with contextlib.suppress(ProcessLookupError):  # a `sleep` may have ended meanwhile
                process.kill()
        server.crash()
        os.remove(hold)

        self.assertEqual(campaign.report(), alone, campaign.read("err"))
        self.assertIn(f"was lost on {worker.name}", campaign.read("err"))
        self.assertEqual(other.read("/v1/jobs"), [])

    def test_a_worker_with_another_build_is_excluded(self):
        cluster = Cluster(self)
        excluded = os.path.join(self.folder, "excluded")
        # The other workers wait until the campaign has excluded the node with the outdated worker.
        worker = self.worker('case "$NOMAD_TASK_DIR" in */client0/*) echo "build 0.0.1-old"; exit 2;; esac\n'
                             f"until [ -e {excluded} ]; do sleep 0.1; done")
        leader = cluster.leader()
        memory = leader.read(f"/v1/node/{leader.nodes()['client1']['ID']}")["NodeResources"]["Memory"]["MemoryMB"]
        same = [self.scenarios, "--seeds", "60", "--shard-seeds", "20"]
        campaign = Campaign(self, *same, "--on", leader.address, "--worker", worker,
                            "--shard-memory", str(memory * 2 // 3))  # one shard per node
        wait_until(lambda: "node client0 is excluded: the worker runs nomad-sim build 0.0.1-old" in campaign.read("err"),
                   "it is noticed")
        self.write("excluded", "")
        self.assertEqual(campaign.report(), Campaign(self, *same).report(), campaign.read("err"))


class OnOneAgent(Case):
    def test_ctrl_c_purges_the_jobs(self):
        agent = self.dev_agent()
        campaign = Campaign(self, self.calm, "--seeds", "1000000", "--shard-seeds", "1000000", "--on", agent.address,
                            "--worker", self.worker(f"echo $$ > {self.folder}/pid"))
        shard = wait_until(lambda: support.Process(campaign.read("../pid")), "a shard runs")
        self.assertTrue(shard.lives())
        campaign.process.send_signal(signal.SIGINT)
        self.assertEqual(campaign.code(), 5, campaign.read("err"))
        self.assertFalse(json.loads(campaign.read("json"))["complete"])
        self.assertEqual(agent.read("/v1/jobs"), [])
        wait_until(lambda: not shard.lives(), "the shard has stopped")

    def test_the_program_can_be_downloaded(self):
        agent = self.dev_agent()
        self.worker("")
        handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=self.folder)
        with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            campaign = self.on(agent, "--worker", f"http://127.0.0.1:{server.server_port}/worker")
            campaign.code()
            server.shutdown()
        self.assertEqual(campaign.code(), 0, campaign.read("err"))
        self.assertIn("calm: 4 held", campaign.read("out"))

    def test_a_campaign_that_cannot_finish_is_an_error(self):
        agent = self.dev_agent()
        self.assert_refused(self.on(agent, "--shard-memory", "1000000", "--patience", "1s"), "no shard was placed", "memory")
        self.assert_refused(self.on(agent, "--worker", "/nowhere/nomad-sim"), "no node can run a shard", "/nowhere/nomad-sim")
        crashes = self.worker('head -n 1 "$2"; echo out of luck >&2; exit 9')
        self.assert_refused(self.on(agent, "--worker", crashes), "giving up after 5 attempts", "seeds 1 to 4", "out of luck")
        self.assert_refused(self.on(agent, "--worker", self.worker("sleep 3600"), "--patience", "2s"), "within --patience")
        self.assertEqual(agent.read("/v1/jobs"), [])

        campaign = self.on(agent, "--worker", self.worker("sleep 3600"), "--patience", "5s")
        wait_until(lambda: agent.read("/v1/jobs"), "a shard is submitted")
        agent.crash()
        self.assert_refused(campaign, "did not recover", "could not purge the jobs")
        self.assert_refused(self.on(agent), "connection refused")

    def test_token_tls_region_and_namespace_come_from_the_environment(self):
        authority = Authority(os.path.join(self.folder, "tls"))
        cert, key = authority.make("server", "west")
        agent = self.agent("dev", f'region = "west"\nacl {{ enabled = true }}\ntls {{\nhttp = true\nca_file = "{authority.ca}"\n'
                           f'cert_file = "{cert}"\nkey_file = "{key}"\n}}\n', dev=True).start()
        address = f"https://127.0.0.1:{agent.http}"
        settings = {"NOMAD_ADDR": address, "NOMAD_CACERT": authority.ca}

        def nomad(*arguments, stdin=None):
            code, output, errors = support.run(arguments, settings, stdin=stdin)
            assert code == 0, errors
            return output

        def campaign_with(*capabilities, **more):
            name = f"policy{self.campaigns}"
            nomad("acl", "policy", "apply", name, "-", stdin=f'namespace "sim" {{ capabilities = {json.dumps(capabilities)} }}')
            token = json.loads(nomad("acl", "token", "create", "-json", "-policy", name))["SecretID"]
            environment = {**settings, "NOMAD_TOKEN": token, "NOMAD_NAMESPACE": "sim", "NOMAD_REGION": "west", **more}
            return Campaign(self, self.calm, "--seeds", "4", "--on", address, environment=environment)

        first_token = wait_until(lambda: nomad("acl", "bootstrap", "-json"), "the first token is made")
        settings["NOMAD_TOKEN"] = json.loads(first_token)["SecretID"]
        wait_until(lambda: "ready" in nomad("node", "status"), "the node is ready")
        nomad("namespace", "apply", "sim")
        needed = ["submit-job", "list-jobs", "read-job", "read-logs"]
        campaign = campaign_with(*needed)
        self.assertEqual(campaign.code(), 0, campaign.read("err"))
        for missing in needed:
            self.assert_refused(campaign_with(*(one for one in needed if one != missing)), f"needs the capability {missing}")
        self.assert_refused(campaign_with(*needed, NOMAD_REGION="east"), "region")
        self.assert_refused(campaign_with(*needed, NOMAD_CACERT=""), "certificate")
        self.assertEqual(json.loads(nomad("operator", "api", "/v1/jobs?namespace=sim")), [])

    def test_wrong_options_and_a_cluster_without_clients_are_refused(self):
        for words, error in ((["--on", "host:4646", "--seeds", "2"], "expects an address"), (["--parallel", "2"], "needs --on"),
                             (["--on", "unix:///nowhere"], "needs --seeds")):
            campaign = Campaign(self, self.calm, *words)
            self.assertEqual(campaign.code(), 2)
            self.assertIn(error, campaign.read("err"))
        server = self.agent("server", "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n").start().answers()
        wait_until(lambda: server.get("/v1/jobs").status == 200, "it leads")
        self.assert_refused(self.on(server), "no node can run a shard")


if __name__ == "__main__":
    unittest.main()
