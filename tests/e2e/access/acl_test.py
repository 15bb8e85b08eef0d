"""Tests a region with ACLs enabled, using one server and a separate client."""

from __future__ import annotations

import unittest

import support
from support import wait_until

ACL = """
acl {
  enabled   = true
  token_ttl = "1s"
}
"""
READER = """template {
      data        = "{{ range nomadService \\"web\\" }}found {{ .Address }}\\n{{ end }}"
      destination = "local/web"
    }
"""


class AclTest(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.server = self.agent("server", ACL + "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n").start().answers()
        made = wait_until(lambda: (found := self.server.request("PUT", "/v1/acl/bootstrap")).status == 200 and found,
                          "the first token is made")
        self.root = made.json()["SecretID"]
        self.server.token = self.root
        self.client = self.agent("client", ACL + f"""client {{
  enabled = true
  servers = ["127.0.0.1:{self.server.rpc}"]
}}
""").start().answers()
        self.client.token = self.root
        self.server.node_is("client", "ready")

    def holder(self, name: str, rules: str) -> str:
        policy = self.write(f"{name}.hcl", rules)
        with open(policy, encoding="utf-8") as file:
            answer = self.server.request("PUT", f"/v1/acl/policy/{name}", {"Name": name, "Rules": file.read()})
        self.assertEqual(answer.status, 200, answer.text())
        made = self.server.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": [name]})
        self.assertEqual(made.status, 200, made.text())
        return str(made.json()["SecretID"])

    def test_every_agent_asks_who_calls(self) -> None:
        service = 'service {\n  name     = "web"\n  provider = "nomad"\n}\n'
        self.run_job(self.server, "web", support.job("web", group=service))
        alloc = self.server.running("web")[0]
        reader = self.holder("reader", 'namespace "default" { policy = "read" }')
        files = self.holder("files", 'namespace "default" { capabilities = ["read-fs"] }')
        path = f"/v1/client/fs/ls/{alloc['ID']}"
        for agent in (self.server, self.client):
            for token, allowed in ((self.root, True), (files, True), (reader, False), ("", False)):
                agent.token = token
                self.assertEqual(agent.get(path).status, 200 if allowed else 403, agent.name)
            agent.token = reader
            self.assertEqual(agent.get("/v1/job/web").status, 200)
            self.assertEqual(agent.request("DELETE", "/v1/job/web").status, 403)
            self.assertEqual(agent.get("/v1/agent/self").status, 403)
            self.assertEqual(agent.get("/v1/agent/health").status, 200)

        # The client authenticates as its node when it queries the servers for its tasks' templates.
        self.server.token = self.root
        self.run_job(self.server, "reader", support.job("reader", "cat local/web; sleep 3600", task=READER))
        reads = self.server.running("reader")[0]
        wait_until(lambda: "found " in self.server.logs(reads), "the template has the service")

        # A deleted token is rejected. On the client agent, this takes effect after a short delay.
        accessor = self.server.get("/v1/acl/tokens").json()
        for one in accessor:
            if one["Policies"] == ["files"]:
                self.assertEqual(self.server.request("DELETE", f"/v1/acl/token/{one['AccessorID']}").status, 200)
        self.client.token = files
        wait_until(lambda: self.client.get(path).status == 403, "the client has heard of it")

    def test_the_allocation_decides_the_namespace_on_every_agent(self) -> None:
        self.run_job(self.server, "web")
        alloc = self.server.running("web")[0]["ID"]
        path = f"/v1/client/fs/ls/{alloc}?namespace=other"
        bystander = self.agent("bystander", ACL + f'client {{\nenabled = true\nservers = ["127.0.0.1:{self.server.rpc}"]\n}}')
        bystander.start().answers()
        self.server.node_is("bystander", "ready")
        tokens = {status: self.holder(name, f'namespace "{name}" {{ capabilities = ["read-fs"] }}')
                  for name, status in (("default", 200), ("other", 403))}
        for agent in (self.server, self.client, bystander):
            for status, agent.token in tokens.items():
                self.assertEqual(agent.get(path).status, status, agent.name)
            self.assertEqual(agent.get(f"/v1/client/fs/cat/{alloc}").status, 403, "the refusal comes before other errors")

    def test_the_first_token_is_made_anew_by_whoever_has_the_disk(self) -> None:
        self.server.token = ""
        refused = self.server.request("PUT", "/v1/acl/bootstrap")
        self.assertEqual(refused.status, 400)
        index = refused.text().rpartition("reset index: ")[2].rstrip(")")
        with open(f"{self.server.data}/server/acl-bootstrap-reset", "w", encoding="utf-8") as file:
            file.write(index + "\n")
        made = self.server.request("PUT", "/v1/acl/bootstrap")
        self.assertEqual(made.status, 200, made.text())
        self.assertNotEqual(made.json()["SecretID"], self.root)
        self.assertEqual(self.server.request("PUT", "/v1/acl/bootstrap").status, 400)


if __name__ == "__main__":
    unittest.main()
