"""Tests profiles, the host report, log export, and the `nomad operator debug` bundle."""

from __future__ import annotations

import base64
import concurrent.futures
import glob
import gzip
import json
import os
import shutil
import signal
import subprocess
import tarfile
import unittest
from typing import Any

import skips
import support
from support import wait_until

SERVER = "server {\n enabled = true\n bootstrap_expect = %d\n}\n"
JOURNALCTL = '#!/bin/sh\necho "$$ $*"\ncase "$*" in *--follow*) exec sleep 600;; esac\n'


class InspectionTest(support.TestCase):
    def while_busy(self, agent: Any, path: str) -> Any:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            answer = pool.submit(agent.get, path)
            while not answer.done():
                agent.get("/v1/agent/self")
        self.assertEqual(answer.result().status, 200, answer.result().body[:200])
        return answer.result()

    def command(self, agent: Any, *words: str) -> Any:
        process = self.enterContext(subprocess.Popen([support.NOMAD, *words, "-address", agent.address], cwd=self.folder,
                                                     stdout=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        return process

    def test_profiles(self) -> None:
        agent = self.dev_agent()
        spans = self.while_busy(agent, "/v1/agent/pprof/trace").json()["traceEvents"]
        self.assertTrue(any(span["name"] == "ApiRequested" and span["dur"] > 0 for span in spans))
        self.assertIn(f"event loop {agent.process.pid},", agent.get("/v1/agent/pprof/goroutine?debug=2").text())
        self.assertIn(b"heap and thread stacks", gzip.decompress(agent.get("/v1/agent/pprof/heap").body))
        self.assertIn(b"4Loop3run", gzip.decompress(self.while_busy(agent, "/v1/agent/pprof/profile").body))
        for path, status in (("nothing", 404), ("profile?seconds=601", 400), ("heap?node_id=a&server_id=b", 400),
                             ("heap?server_id=nobody", 500)):
            self.assertEqual(agent.get("/v1/agent/pprof/" + path).status, status, path)

    @unittest.skipUnless(os.environ.get("NOMAD_E2E_PPROF"), "NOMAD_E2E_PPROF is not set")
    def test_pprof_finds_this_programs_functions(self) -> None:
        path = os.path.join(self.folder, "cpu.prof")
        with open(path, "wb") as file:
            file.write(self.while_busy(self.dev_agent(), "/v1/agent/pprof/profile?seconds=2").body)
        top = subprocess.check_output(["go", "tool", "pprof", "-top", path], text=True)
        self.assertIn("core::api::serve", top)
        self.assertNotIn("take_sample", top)

    def test_with_acls_the_token_decides(self) -> None:
        agent = self.agent("one", SERVER % 1 + "acl { enabled = true }").start().answers()
        token = wait_until(lambda: agent.request("PUT", "/v1/acl/bootstrap").json(), "the first token")
        for agent.token, status in (("", 403), (token["SecretID"], 200)):
            for path in ("/v1/agent/pprof/heap", "/v1/agent/host", "/v1/jobs"):
                self.assertEqual(agent.get(path).status, status, path)
        self.assertIn(f'identity="token:{token["AccessorID"]}"', agent.get("/v1/metrics?format=prometheus").text())

    def test_the_host_report_hides_secrets(self) -> None:
        variables = ["PLAIN=shown", "MY_token=a", "DB_PASSWORD=b", "DB=postgres://me:c@db/"]
        agent = self.agent("one", SERVER % 1 + "enable_debug = true")
        agent.start(through=["env", "-i", "CONSUL_HTTP_ADDR=" + os.environ["CONSUL_HTTP_ADDR"], *variables]).answers()
        report = agent.read("/v1/agent/host")
        self.assertEqual([report["Environment"][one.split("=")[0]] for one in variables], ["shown"] + 3 * ["<redacted>"])
        self.assertIn(os.uname().release, report["OS"])
        self.assertIn("127.0.0.1/8", [one["string"] for one in report["Network"]])
        self.assertEqual(report["Disk"]["/"]["DiskMB"], shutil.disk_usage("/").total >> 20)

    def test_other_agents_are_reached(self) -> None:
        old_lines = "".join(f"line {number}\n" for number in range(200000))
        debug = 'enable_debug = true\nlog_file = "%s"\n'
        one = self.agent("one", SERVER % 2).start().answers()
        two = self.agent("two", SERVER % 2 + debug % self.write("two.log", old_lines), [f"-join=127.0.0.1:{one.serf}"]).start()
        client = self.agent("client", debug % self.write("client.log", old_lines), ["-client", f"-servers=127.0.0.1:{one.rpc}"])
        client.start()
        node = one.node_is("client", "ready")["ID"]
        for asked, key, name, meant in ((one, "server", "two.global", two), (client, "server", "two", two),
                                        (one, "node", node, client), (two, "node", node, client)):
            wait_until(lambda: meant.config in asked.get(f"/v1/agent/pprof/cmdline?{key}_id={name}").text(), f"{name} answers")
            code, output, errors = asked.nomad("monitor", "export", "-on-disk", f"-{key}-id", name)
            self.assertEqual((code, output.startswith(old_lines)), (0, True), errors)
        self.assertEqual(two.read(f"/v1/agent/host?node_id={node}")["AgentID"], node)
        for path in ("pprof/heap", "host"):
            self.assertEqual(two.get(f"/v1/agent/{path}?server_id=one").status, 403, "it has no enable_debug")
        self.assertIn("No nomad log file defined", one.nomad("monitor", "export", "-on-disk")[2])

    def test_the_journal_is_read_until_the_caller_leaves(self) -> None:
        os.chmod(self.write("journalctl", JOURNALCTL), 0o755)
        agent = self.agent("one", SERVER % 1).start(through=["env", f"PATH={self.folder}:/usr/bin:/bin"]).answers()
        frame = agent.read("/v1/agent/monitor/export?service_name=nomad.service&logs_since=1h")
        self.assertIn(b"--unit=nomad.service --since=3600s ago", base64.b64decode(frame["Data"]))
        for name in ("other", "nomad*", "nomad.exe", "nomad%20x"):
            self.assertEqual(agent.get(f"/v1/agent/monitor/export?service_name={name}").status, 422, name)
        follower = self.command(agent, "monitor", "export", "-service-name=nomad", "-follow")
        journalctl = support.Process(follower.stdout.readline().split()[0])
        self.assertTrue(journalctl.lives())
        follower.kill()
        wait_until(lambda: not journalctl.lives(), "journalctl is ended")

    def test_the_debug_bundle(self) -> None:
        agent = self.dev_agent(f'log_file = "{self.folder}/logs/"')
        self.run_job(agent, "web")
        # Use the Nomad agent as a fake Consul, because it serves routes with the same paths.
        code, output, errors = agent.nomad("operator", "debug", "-duration=2s", "-interval=1s", "-log-file-export",
                                           "-event-topic=Job:web,Node", f"-consul-http-addr={agent.address}", "-vault-address=",
                                           f"-output={self.folder}/new")
        self.assertEqual((code, errors), (0, ""), output)
        for pattern, wanted in (("server/dev.global/monitor.log", b"/v1/"), ("client/*/monitor_export.log", b"[INFO]"),
                                ("client/*/profile_0000.prof", b"\x1f\x8b"), ("server/*/trace_0000.prof", b"traceEvents"),
                                ("server/*/agent-host.json", b"HostData"), ("cluster/eventstream.json", b"JobRegistered"),
                                ("cluster/eventstream.json", b"NodeRegistration"), ("interval/0000/jobs.json", b'"web"'),
                                ("cluster/consul-agent-members.json", b"dev.global"), ("index.json", b"metrics.json")):
            (path,) = glob.glob(f"{self.folder}/new/nomad-debug-*/{pattern}")
            self.assertEqual(os.stat(path).st_mode & 0o777, 0o600)
            with open(path, "rb") as file:
                self.assertTrue(wanted in file.read(), pattern)

    def test_an_interrupted_capture_leaves_its_archive(self) -> None:
        capture = self.command(self.dev_agent(), "operator", "debug", "-consul-http-addr=", "-vault-address=")
        next(line for line in capture.stdout if "Capture interval" in line)
        capture.send_signal(signal.SIGINT)
        self.assertEqual(capture.wait(support.PATIENCE), 0)
        name = capture.stdout.read().split()[-1]
        with tarfile.open(os.path.join(self.folder, name)) as archive:
            index: Any = archive.extractfile(name.removesuffix(".tar.gz") + "/index.json")
            self.assertIn("interval/0000/nodes.json", json.load(index))


if __name__ == "__main__":
    skips.main()
