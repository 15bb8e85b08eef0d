"""Tests the audit log of real agents."""

import json
import os
import pathlib
import subprocess

import namespaces
import skips
import support
from support import wait_until

CONFIG = """
acl { enabled = true }
audit {
  enabled = true
  sink "file" {
    path = "%s/audit.log"
    %s
  }
  filter "quiet" {
    type       = "HTTPEvent"
    endpoints  = ["/v1/status/*"]
    stages     = ["*"]
    operations = ["GET"]
  }
}
"""


class AuditTest(support.TestCase):
    def begin(self, sink=""):
        if not namespaces.possible():
            self.skipTest(namespaces.NEEDED)
        self.logs = pathlib.Path(self.folder, "audit")
        self.logs.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4m", "none", self.logs], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.logs], check=True)
        agent = support.Agent(self.folder, "audited", CONFIG % (self.logs, sink), dev=True)
        self.agents.append(agent)
        agent.start().answers()
        self.root = wait_until(lambda: agent.request("PUT", "/v1/acl/bootstrap").json(), "ACLs are bootstrapped")
        agent.token = self.root["SecretID"]
        return agent

    def records(self, endpoint):
        lines = (self.logs / "audit.log").read_text().splitlines()
        return [json.loads(line)["payload"] for line in lines if f'"endpoint":"{endpoint}' in line]

    def fill_disk(self, agent):
        subprocess.run(["dd", "if=/dev/zero", f"of={self.logs}/filler"], stderr=subprocess.DEVNULL, check=False)
        for _ in range(10):  # the rest of the log's last page
            agent.get("/v1/regions")

    def test_each_request_has_two_records_with_its_caller_and_no_secret(self):
        agent = self.begin()
        agent.request("PUT", "/v1/var/db", {"Items": {"password": "hunter2"}})
        self.assertEqual(agent.request("PUT", "/v1/var/db?cas=1", {"Items": {"a": "b"}}).status, 409)
        received, complete = self.records("/v1/var/db")[:2]
        self.assertEqual((received.pop("stage"), complete.pop("stage")), ("OperationReceived", "OperationComplete"))
        self.assertEqual(complete.pop("response")["status_code"], 200)
        self.assertEqual(received, complete)
        self.assertEqual(received["auth"]["accessor_id"], self.root["AccessorID"])
        self.assertRegex(received["request"]["request_meta"]["remote_address"], r"^127\.0\.0\.1:\d+$")
        agent.get(f"/v1/acl/token/{agent.token}")
        agent.leader()
        agent.token = ""
        agent.request("PUT", "/v1/jobs", {"Job": {"ID": "web"}})
        denied = self.records("/v1/jobs")[-1]
        self.assertEqual((denied["auth"]["accessor_id"], denied["request"]["job"]["id"], denied["response"]["status_code"]),
                         ("anonymous", "web", 403))
        for absent in ("hunter2", self.root["SecretID"], "/v1/status/leader"):
            self.assertNotIn(absent, (self.logs / "audit.log").read_text())
        self.assertEqual((self.logs / "audit.log").stat().st_mode & 0o777, 0o600)

    def test_a_full_disk_refuses_requests_but_not_health_checks_and_recovers(self):
        agent = self.begin()
        self.fill_disk(agent)
        self.assertIn("audit log cannot be written", agent.request("PUT", "/v1/var/lost", {"Items": {"a": "b"}}).text())
        self.assertEqual(agent.get("/v1/agent/health?type=server").status, 200)
        self.assertIn("audit.failures", agent.get("/v1/metrics").text())
        (self.logs / "filler").unlink()
        self.assertEqual(agent.read("/v1/vars"), [])
        self.assertEqual(len(self.records("/v1/vars")), 2)

    def test_best_effort_serves_with_a_full_disk(self):
        agent = self.begin('delivery_guarantee = "best-effort"')
        self.fill_disk(agent)
        self.assertEqual(agent.request("PUT", "/v1/var/kept", {"Items": {"a": "b"}}).status, 200)

    def test_files_are_rotated_and_deleted(self):
        agent = self.begin("rotate_bytes = 1000\nrotate_max_files = 2")
        for _ in range(10):
            agent.get("/v1/regions")
        self.assertEqual(len(list(self.logs.glob("audit-*.log"))), 2)

    def test_a_path_that_cannot_be_opened_fails_the_start_unless_delivery_is_best_effort(self):
        os.mkfifo(os.path.join(self.folder, "audit.log"))  # nobody reads it
        for number, folder in enumerate((self.write("file", ""), self.folder)):
            with self.subTest(folder):
                agent = self.agent(f"enforced{number}", CONFIG % (folder, ""), dev=True).start()
                wait_until(lambda agent=agent: not agent.runs() or agent.get("/v1/agent/health"), "it ends or answers")
                self.assertIn(f"audit log: Failed to setup logging: open {folder}/audit.log", agent.output())
                self.assertEqual(agent.ended(), 1)
                agent = self.agent(f"lenient{number}", CONFIG % (folder, 'delivery_guarantee = "best-effort"'), dev=True)
                self.assertEqual(agent.start().answers().get("/v1/regions").status, 200)
                wait_until(lambda agent=agent: "failed to open the audit log" in agent.output(), "the failure is logged")

    def test_a_pipe_gets_the_records(self):
        path = os.path.join(self.folder, "audit.log")
        os.mkfifo(path)
        reader = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, reader)
        agent = self.agent("piped", CONFIG % (self.folder, "rotate_bytes = 10"), dev=True).start().answers()
        self.assertEqual(agent.get("/v1/regions").status, 200)
        self.assertEqual(os.read(reader, 1 << 20).count(b'"endpoint":"/v1/regions"'), 2)


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
