"""An agent's diagnostic output contains no secrets from its configuration or from requests."""

from __future__ import annotations

import http.client
import os
import stat
import tarfile
import unittest
from typing import Any

import support
from support import wait_until

GOSSIP_KEY = "jlOSUkUd6B54BvUS3WMkS5lN0S2QKMFZENNv3LagTUo="
CONFIG = f"""
log_level = "TRACE"
acl {{
  enabled = true
}}
server {{
  encrypt = "{GOSSIP_KEY}"
}}
client {{
  intro_token = "planted-introduction"
}}
consul {{
  token = "planted-consul"
  auth  = "user:planted-password"
}}
"""


class SecretsTest(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.recording = os.path.join(self.folder, "agent.rec")
        self.target = self.agent("dev", CONFIG, dev=True, flags=["-record", self.recording]).start().answers()
        made = wait_until(lambda: (found := self.target.request("PUT", "/v1/acl/bootstrap")).status == 200 and found,
                          "the first token is made").json()
        self.target.token = made["SecretID"]
        self.secrets = [GOSSIP_KEY, "planted-", made["SecretID"]]

    def use(self) -> None:
        """Sends every kind of request that contains or returns a secret."""
        agent = self.target
        token = agent.request("PUT", "/v1/acl/token", {"Type": "management", "Name": "another"}).json()
        self.secrets.append(token["SecretID"])
        items = {"Path": "some/path", "Items": {"password": "planted-variable"}}
        self.assertEqual(agent.request("PUT", "/v1/var/some/path", items).status, 200)
        self.assertEqual(agent.read("/v1/var/some/path")["Items"]["password"], "planted-variable")
        agent.get("/v1/jobs?token=planted-parameter&prefix=x")
        self.run_job(agent, "secretive", task="""
env {
  PASSWORD = "planted-environment"
}
template {
  data        = "planted-template {{ with nomadVar \\"nomad/jobs/secretive\\" }}{{ .password }}{{ end }}"
  destination = "secrets/file"
  error_on_missing_key = false
}""")
        for headers, body in (({"X-Nomad-Token": "planted-wrong-token"}, ""), ({"Authorization": "Bearer planted-bearer"}, ""),
                              ({}, '{"AuthMethodName": "none", "LoginToken": "planted-login"}')):
            connection = http.client.HTTPConnection("127.0.0.1", agent.http, timeout=support.PATIENCE)
            self.addCleanup(connection.close)
            connection.request("PUT", "/v1/acl/login", body, headers)
            self.assertGreaterEqual(connection.getresponse().status, 400)

    def assert_no_secrets(self, where: str, text: str) -> None:
        for secret in self.secrets:
            at = text.find(secret)
            self.assertEqual(at, -1, f"{where} has {secret}: ...{text[max(0, at - 100):at + 60]}")

    def test_of_itself_the_agent_tells_no_secrets(self) -> None:
        self.use()
        self.assert_no_secrets("/v1/agent/self", self.target.get("/v1/agent/self").text())
        self.assert_no_secrets("agent-info", self.target.nomad("agent-info", "-json")[1])
        self.assert_no_secrets("the metrics", self.target.get("/v1/metrics?format=prometheus").text())
        self.assertIn("path=/v1/jobs?token=<hidden>&prefix=x", self.target.output())
        self.target.process.terminate()
        self.target.ended()
        self.assert_no_secrets("the log", self.target.output())

    def test_a_bundle_for_others_has_no_secrets(self) -> None:
        self.use()
        code, output, errors = self.target.nomad("operator", "debug", "-duration=1s", "-interval=1s",
                                                 f"-output={self.folder}/bundle", timeout=120)
        self.assertEqual(code, 0, output + errors)
        seen = 0
        for where, _, names in os.walk(f"{self.folder}/bundle"):
            for name in names:
                path = os.path.join(where, name)
                if tarfile.is_tarfile(path):
                    with tarfile.open(path) as archive:
                        texts: Any = [(one.name, archive.extractfile(one).read()) for one in archive if one.isfile()]
                else:
                    with open(path, "rb") as file:
                        texts = [(name, file.read())]
                for inside, content in texts:
                    seen += 1
                    self.assert_no_secrets(inside, content.decode(errors="replace"))
        self.assertGreater(seen, 3)

    def test_a_recording_is_for_its_owner_alone(self) -> None:
        # The recording contains all of the agent's input, including secrets. See docs/simulator/recordings.md.
        self.assertEqual(stat.S_IMODE(os.stat(self.recording).st_mode), 0o600)


if __name__ == "__main__":
    unittest.main()
