"""Reads cloud attributes from doubles of the metadata services. No agent here has a default metadata address."""

import json
import os
import signal
import threading

import skips
import support
from cloud_doubles import METADATA, Double, Metadata
from namespaces import isolate_or_skip
from support import wait_until

SERVER = "server {\n enabled = true\n bootstrap_expect = 1\n}\n"
VARIABLES = {"aws": "AWS_EC2_METADATA_SERVICE_ENDPOINT", "gce": "GCE_ENV_URL", "azure": "AZURE_ENV_URL",
             "digitalocean": "DO_ENV_URL"}
# By cloud: the shared attributes, the unique ones, and the links.
EXPECTED = {
    "aws": ({"ami-id": "ami-1234", "instance-life-cycle": "spot", "instance-type": "t3a.2xlarge",
             "placement.availability-zone": "us-west-2a"},
            {"hostname": "ip-10-0-0-207.internal", "instance-id": "i-b3ba3875", "local-hostname": "ip-10-0-0-207.local",
             "local-ipv4": "10.0.0.207", "mac": "0a:20:d2:42:b3:55", "public-ipv6": "2001:db8::1"},
            {"aws.ec2": "us-west-2a.i-b3ba3875"}),
    "gce": ({"zone": "us-central1-f", "machine-type": "n1-standard-1", "cpu-platform": "Intel Ivy Bridge", "tag.web": "true",
             "scheduling.automatic-restart": "TRUE", "scheduling.on-host-maintenance": "MIGRATE",
             "scheduling.preemptible": "FALSE", "attr.role": "db", "network.default": "true"},
            {"id": "12345", "hostname": "one.c.project.internal", "tag.first": "true", "attr.slot": "7",
             "network.default.ip": "10.240.0.5", "network.default.external-ip.0": "192.0.2.1",
             "network.default.external-ip.1": "192.0.2.2"},
            {"gce": "12345"}),
    "azure": ({"location": "eastus", "resource-group": "caf\u00e9", "scale-set": "set", "vm-size": "Standard_A1_v2",
               "tag.env": "prod"},
              {"id": "13f56399", "name": "demo", "local-ipv4": "10.1.0.4", "mac": "000D3AF806EC", "tag.slot": "3"},
              {"azure": "13f56399"}),
    "digitalocean": ({"region": "sfo3"},
                     {"id": "13f5", "hostname": "demo", "private-ipv4": "10.1.0.4", "public-ipv4": "192.0.2.9", "mac": "00:0d"},
                     {"digitalocean": "13f5"}),
}
ON_SPOT = 'constraint {\n attribute = "${attr.platform.aws.instance-life-cycle}"\n value = "spot"\n}'


def expected(cloud):
    shared, unique, links = EXPECTED[cloud]
    return {**{f"platform.{cloud}.{name}": value for name, value in shared.items()},
            **{f"unique.platform.{cloud}.{name}": value for name, value in unique.items()}}, links


def facts(agent):
    node = agent.read(f"/v1/node/{agent.node_is(agent.name, 'ready')['ID']}")
    return {name: value for name, value in node["Attributes"].items() if "platform." in name}, node["Links"] or {}


class CloudAttributesTest(support.TestCase):
    maxDiff = None

    def client(self, settings, server=SERVER):
        return self.agent(f"c{len(self.agents)}",
                          f"{server}client {{\n enabled = true\n network_interface = \"lo\"\n{settings}\n}}\n")

    def start(self, agent, metadata, **more):
        """Points the variables of all clouds at the double."""
        urls = {name: metadata.url + ("" if cloud == "aws" else METADATA[cloud][0]) for cloud, name in VARIABLES.items()}
        environment = {"PATH": os.environ["PATH"], "CONSUL_HTTP_ADDR": os.environ["CONSUL_HTTP_ADDR"], **urls, **more}
        return agent.start(through=["env", "-i", *(f"{name}={value}" for name, value in environment.items())]).answers()

    def test_each_cloud_is_read_without_a_proxy(self):
        proxy = Double(self, lambda request: (502, ""))
        agents = {cloud: self.start(self.client(f'cloud = "{cloud}"'), Metadata(self, cloud), http_proxy=proxy.url)
                  for cloud in EXPECTED}
        for cloud, agent in agents.items():
            wait_until(lambda agent=agent: facts(agent)[1], f"the node has its {cloud} link")
            self.assertEqual(facts(agent), expected(cloud))
        self.assertIn("omitted cloud attributes", agents["gce"].output())
        self.assertEqual(proxy.seen, [])

    def test_no_request_is_sent_unless_the_cloud_is_named_and_allowed(self):
        metadata = Metadata(self, "aws")
        agents = [self.start(self.client(settings), metadata) for settings in (
            "", 'fingerprint "env_aws" { retry_attempts = 2 }',
            'cloud = "aws"\noptions = { "fingerprint.denylist" = "cni, env_aws" }',
            'cloud = "aws"\noptions = { "fingerprint.allowlist" = "cpu,env_gce" }')]
        for agent in agents:
            self.assertEqual(facts(agent), ({}, {}))
            agent.signal(signal.SIGHUP)
            self.run_job(agent, "once", kind="batch", script="true")
        for agent in agents:
            agent.in_state("once", "complete")
        self.assertEqual(metadata.seen, [])

    def test_the_setting_is_validated(self):
        for settings, message in (('cloud = "gcp"', 'client.cloud must be "aws", "azure", "digitalocean" or "gce"; got "gcp"'),
                                  ('cloud_metadata_url = "http://127.0.0.1:1"', "requires client.cloud"),
                                  ('cloud = "aws"\ncloud_metadata_url = "127.0.0.1:1"', "must have the form http://HOST")):
            code, output, errors = support.run(["config", "validate", self.client(settings).config])
            self.assertEqual(code, 1)
            self.assertIn(message, output + errors)

    def test_one_failing_item_is_named_and_read_later(self):
        metadata = Metadata(self, "aws")
        metadata.trouble = lambda request: request.path.endswith("/mac") and (503, "")
        agent = self.start(self.client(f'cloud = "aws"\ncloud_metadata_url = "{metadata.url}/"'), metadata)
        wait_until(lambda: "platform.aws.instance-type" in facts(agent)[0], "the other attributes are there")
        self.assertRegex(agent.output(), "skipped a cloud attribute.*mac: status 503")
        self.assertEqual(len(metadata.asked("ami-id")), 1, "a retry continues where it failed")
        metadata.trouble = lambda request: None
        wait_until(lambda: facts(agent) == expected("aws"), "it is read again", 60 + support.PATIENCE)

    def test_a_late_service_and_an_outage_during_a_restart(self):
        metadata, unused = Metadata(self, "aws"), Metadata(self, "aws")
        metadata.trouble = lambda request: request.path.endswith("/ami-id") and (503, "")
        agent = self.start(self.client(f'cloud = "aws"\ncloud_metadata_url = "{metadata.url}/"'), unused)
        self.assertEqual(facts(agent), ({}, {}))
        self.run_job(agent, "spot", kind="system", more=ON_SPOT)
        metadata.trouble = lambda request: None
        alloc, = agent.running("spot")
        process = agent.task_process(alloc)
        wait_until(lambda: os.path.exists(os.path.join(agent.data, "client/cloud-attributes")), "the attributes are saved")

        over = threading.Event()
        self.addCleanup(over.set)
        metadata.trouble = lambda request: over.wait() and None
        agent.crash()
        self.start(agent, unused)
        self.run_job(agent, "second", kind="batch", script="true", more=ON_SPOT)
        agent.in_state("second", "complete")
        self.assertEqual(facts(agent), expected("aws"))
        self.assertEqual(agent.output().count("starting before the cloud's metadata service"), 1, "only the first start waits")
        self.assertTrue(process.lives())

        metadata.values["instance-type"] = "m5.large"
        del metadata.values["local-hostname"]
        over.set()
        agent.signal(signal.SIGHUP)
        wait_until(lambda: facts(agent)[0]["platform.aws.instance-type"] == "m5.large", "a reload reads the service again")
        self.assertNotIn("unique.platform.aws.local-hostname", facts(agent)[0])
        self.assertTrue(process.lives())
        self.assertEqual(unused.seen, [])

    def test_a_rehearsal_keeps_the_attributes(self):
        metadata = Metadata(self, "aws")
        server = self.start(self.client(""), metadata)
        joins = f'cloud = "aws"\nservers = ["127.0.0.1:{server.rpc}"]'
        self.start(self.client(joins, server=""), metadata)
        wait_until(server.leader, "there is a leader")
        self.run_job(server, "spot", more=ON_SPOT, group='update {\n max_parallel = 0\n}')
        server.running("spot")
        self.start(self.client(joins, server=""), metadata)
        for name in "c0", "c2":
            server.node_is(name, "ready")
        code, output, errors = server.nomad("operator", "rehearse", "-json", "-for", "5m", "-kill", "c1", timeout=120)
        self.assertEqual(code, 0, output + errors)
        self.assertEqual({(move["From"], move["To"]) for move in json.loads(output)["Outcome"]["Moves"]}, {("c1", "c2")})


if __name__ == "__main__":
    isolate_or_skip()
    skips.main()
