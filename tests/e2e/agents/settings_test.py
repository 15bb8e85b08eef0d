"""Tests the effect of each agent setting on a real agent."""

import http.server
import json
import os
import signal
import socket
import threading
import unittest

import namespaces
import skips
import support
from support import wait_until


class SettingsTest(support.TestCase):
    def events(self, agent, job):
        return json.dumps([alloc["TaskStates"] for alloc in agent.allocs(job)])

    def test_reload_by_the_api_and_by_signal(self):
        agent = self.dev_agent('client { meta { rack = "a" old = "1" kept = "file" } }\nrpc { accept_backlog = 1 }')
        node = "/v1/node/" + agent.nodes()["dev"]["ID"]
        self.assertEqual(agent.nomad("node", "meta", "apply", "kept=api")[0], 0)
        agent.configure('client { meta { rack = "b" kept = "file" } }\nrpc { accept_backlog = 1 }\n'
                        'server { num_schedulers = 1 }\ndatacenter = "other"')
        self.assertEqual(agent.request("PUT", "/v1/agent/reload").status, 200)
        shown = agent.read("/v1/agent/self")["config"]
        self.assertEqual((shown["Client"]["Meta"]["rack"], shown["Datacenter"]), ("b", "dc1"))
        self.assertEqual(agent.read("/v1/agent/schedulers/config")["num_schedulers"], 1)
        wait_until(lambda: [agent.read(node)["Meta"].get(key) for key in ("rack", "old", "kept")] == ["b", None, "api"],
                   "the servers have the new metadata")
        wait_until(lambda: "settings=datacenter" in agent.output(), "the log names what needs a restart")
        self.assertEqual(agent.output().count("rpc has no effect"), 1)

        agent.configure("client { mta {} }")
        refused = agent.request("PUT", "/v1/agent/reload")
        self.assertEqual(refused.status, 500)
        self.assertRegex(refused.text(), r"agent.hcl:\d+:\d+: unexpected keys mta")
        agent.configure('client { meta { rack = "c" } }')
        agent.signal(signal.SIGHUP)
        wait_until(lambda: agent.read(node)["Meta"]["rack"] == "c", "SIGHUP does the same")

    def test_config_validate_warns_of_files_that_this_machine_lacks(self):
        path = self.write("a.hcl", """data_dir = "/d" client { enabled = true host_volume "v" { path = "/nowhere/v" } }
            tls { http = true cert_file = "/nowhere/c.pem" key_file = "/nowhere/k.pem" }""")
        code, _, errors = support.run(["config", "validate", path])
        self.assertEqual((code, errors.count("would not start on this machine")), (0, 2), errors)

    def test_every_line_of_a_json_log_is_json(self):
        agent = self.dev_agent("log_json = true\nrpc { accept_backlog = 1 }")
        agent.signal(signal.SIGINT)
        agent.ended()
        lines = [json.loads(line) for line in agent.output().splitlines()]
        self.assertIn("warn", [line["@level"] for line in lines if "rpc has no effect" in line["@message"]])

    @unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)
    def test_syslog(self):
        dev = os.path.join(self.folder, "own-dev")
        os.mkdir(dev)
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as syslog:
            syslog.bind(f"{dev}/log")
            syslog.settimeout(support.PATIENCE)
            agent = self.agent("s", 'enable_syslog = true\nsyslog_facility = "local3"', ["-server", "-bootstrap-expect=1"])
            agent.start(through=["unshare", "--mount", "sh", "-c", f'mount --bind {dev} /dev && exec "$@"', "sh"])
            line = next(line for line in iter(lambda: syslog.recv(65536).decode(), "") if "entering leader state" in line)
        self.assertRegex(line, rf"^<{19 * 8 + 5}>.* nomad\[{agent.process.pid}\]: nomad.raft: entering leader state")

    @unittest.skipUnless(len(os.sched_getaffinity(0)) > 1, "needs two cores")
    def test_reserved_cores(self):
        kept, free = sorted(os.sched_getaffinity(0))[:2]
        agent = self.dev_agent(f'client {{ reservable_cores = "{kept},{free}" reserved {{ cores = "{kept}" }} }}')
        text = support.job("pinned", "echo $NOMAD_CPU_CORES; exec sleep 3600", count=2).replace("cpu    = 20", "cores = 1")
        self.run_job(agent, "pinned", text)
        alloc = agent.running("pinned")[0]
        wait_until(lambda: agent.logs(alloc).strip() == str(free), "the task has the core that is not reserved")
        wait_until(lambda: agent.read("/v1/job/pinned/summary")["Summary"]["work"]["Queued"] == 1, "the second has none")

    def test_a_node_that_begins_ineligible_and_a_limit_of_counts(self):
        agent = self.dev_agent("client { default_ineligible = true }\nserver { job_max_count = 2 }")
        self.assertEqual(agent.nodes()["dev"]["SchedulingEligibility"], "ineligible")
        self.run_job(agent, "large", count=3, code=1)
        self.run_job(agent, "small", count=2)
        self.assertEqual(agent.nomad("node", "eligibility", "-self", "-enable")[0], 0)
        agent.running("small", 2)

    def test_node_max_allocs(self):
        agent = self.dev_agent("client { node_max_allocs = 1 }")
        self.run_job(agent, "two", count=2)
        wait_until(lambda: agent.read("/v1/job/two/summary")["Summary"]["work"]["Queued"] == 1, "the second waits")
        self.assertEqual(agent.read("/v1/node/" + agent.nodes()["dev"]["ID"])["NodeMaxAllocs"], 1)

    def test_what_templates_may_do(self):
        def template(source):
            return {"script": "cat local/out; exec sleep 3600", "task": f'template {{\ndestination = "local/out"\n{source}\n}}'}
        outside = self.write("outside.tpl", '{{ file "%s" }}' % self.write("outside", "of the host"))
        closed = self.dev_agent()
        self.run_job(closed, "reads", **template(f'source = "{outside}"'))
        wait_until(lambda: "escapes alloc directory" in self.events(closed, "reads"), "the sandbox is on by default")
        agent = self.agent("open", 'client { template { disable_file_sandbox = true function_denylist = ["env"] } }', dev=True)
        agent.start().node_is("open", "ready")
        self.run_job(agent, "reads", **template(f'source = "{outside}"'))
        wait_until(lambda: agent.logs(agent.running("reads")[0]) == "of the host", "the host's files are read")
        self.run_job(agent, "denied", **template('data = "{{ env `HOME` }}"'))
        wait_until(lambda: "function is disabled" in self.events(agent, "denied"), "the function is refused")

    def test_the_size_of_artifacts_is_limited(self):
        self.write("large", "x" * 5000)
        files = self.enterContext(http.server.HTTPServer(
            ("127.0.0.1", 0), lambda *given: http.server.SimpleHTTPRequestHandler(*given, directory=self.folder)))
        threading.Thread(target=files.serve_forever).start()
        self.addCleanup(files.shutdown)
        agent = self.dev_agent('client { artifact { http_max_size = "1KB" } }')
        self.run_job(agent, "fetches", task=f'artifact {{ source = "http://127.0.0.1:{files.server_port}/large" }}')
        wait_until(lambda: "Failed Artifact Download" in self.events(agent, "fetches"), "the artifact is refused")


if __name__ == "__main__":
    skips.main()
