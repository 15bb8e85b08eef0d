"""Tests node identities and the Task API socket."""

from __future__ import annotations

import json
import os
import socket
import stat
import unittest
from typing import Any

import docker_engine
import namespaces
import skips
import support
from support import wait_until

SERVER = "server {\n  enabled          = true\n  bootstrap_expect = 1\n}\n"
CLIENT = "client {\n  enabled = true\n}\n"

# Sends a request to the task's socket. It uses a relative path, because the full path may be too long for a socket
# address.
ASK = """
cd $NOMAD_SECRETS_DIR
ask() { curl -s -o $NOMAD_TASK_DIR/answer -w '%%{http_code} ' --unix-socket api.sock "$@" localhost/v1/job/$NOMAD_JOB_ID; }
echo pid $$
ask; ask -H "X-Nomad-Token: nobody"; ask -H "X-Nomad-Token: $NOMAD_TOKEN"; echo
cat $NOMAD_TASK_DIR/answer; echo
exec sleep 3600
"""

WITHIN = """
url="localhost/v1/job/$NOMAD_JOB_ID?namespace=$NOMAD_NAMESPACE"
found=$(/usr/bin/curl -s --unix-socket /secrets/api.sock -H "X-Nomad-Token: $NOMAD_TOKEN" "$url")
echo $(/usr/bin/id -u) $(echo "$found" | /usr/bin/tr ',' '\\n' | /usr/bin/sed -n 's/^"ID":"\\(.*\\)"$/\\1/p')
exec sleep 3600
"""


def ask_socket(secrets: str, token: str, path: str = "/v1/jobs") -> int:
    """Sends a request to the socket in the folder `secrets` and returns the response status."""
    folder = os.open(secrets, os.O_PATH)
    try:
        with socket.socket(socket.AF_UNIX) as asked:
            asked.settimeout(support.PATIENCE)
            asked.connect(f"/proc/self/fd/{folder}/api.sock")
            asked.sendall(f"GET {path} HTTP/1.1\r\nHost: x\r\nX-Nomad-Token: {token}\r\nConnection: close\r\n\r\n".encode())
            return int(asked.recv(4096).split()[1])
    finally:
        os.close(folder)


class IdentitiesTest(support.TestCase):
    def ok(self, agent: Any, *arguments: str, stdin: str | None = None) -> str:
        code, output, errors = agent.nomad(*arguments, stdin=stdin)
        self.assertEqual(code, 0, f"{arguments}: {output}{errors}")
        return str(output)

    def running(self, agent: Any, name: str, **how: Any) -> Any:
        self.run_job(agent, name, **how)
        alloc, = agent.running(name)
        return alloc

    def allow_reads(self, agent: Any, job: str) -> None:
        """With ACLs, lets the tasks of `job` read their namespace."""
        if agent.token:
            self.ok(agent, "acl", "policy", "apply", "-namespace", agent.namespace, "-job", job, "own", "-",
                    stdin=f'namespace "{agent.namespace}" {{ policy = "read" }}')

    def identity(self, agent: Any, node: str) -> dict[str, Any]:
        claims: dict[str, Any] = json.loads(self.ok(agent, "node", "identity", "get", "-json", node))
        return claims

    @support.default_shape_only("starts its own servers and clients")
    def test_a_client_has_an_identity_and_renews_it(self) -> None:
        server = self.agent("server", SERVER).start().answers()
        self.ok(server, "node", "pool", "apply", "-", stdin='node_pool "edge" {\n  node_identity_ttl = "12s"\n}\n')
        client = self.agent("client", f'client {{\n  enabled = true\n  node_pool = "edge"\n'
                                      f'  servers = ["127.0.0.1:{server.rpc}"]\n}}\n').start().answers()
        node = server.node_is("client", "ready")["ID"]
        first = wait_until(lambda: self.identity(server, node), "it has an identity")
        self.assertEqual(first["nomad_node_id"], node)
        self.assertEqual(first["sub"], f"node:global:edge:{node}:default")
        self.assertEqual(first["exp"] - first["iat"], 12)
        kept = os.path.join(client.data, "client", "identity")
        self.assertEqual(stat.S_IMODE(os.stat(kept).st_mode), 0o600)
        self.assertIn("nomad_node_pool", self.ok(client, "node", "identity", "get", node[:8]))

        # The identity is renewed before it expires while the servers are reachable.
        seen = {first["jti"]}
        until = first["exp"] + 15
        while server.read("/v1/agent/self") and support.time.time() < until:
            claims = self.identity(client, node)
            self.assertGreater(claims["exp"], support.time.time())
            seen.add(claims["jti"])
            support.time.sleep(0.5)
        self.assertGreater(len(seen), 2)

        before = self.identity(server, node)["jti"]
        self.ok(server, "node", "identity", "renew", node)
        wait_until(lambda: self.identity(server, node)["jti"] != before, "it is renewed when it is told to")

        # The client stays down until its identity has expired.
        client.crash()
        support.time.sleep(13)
        client.start().answers()
        server.node_is("client", "ready")
        wait_until(lambda: self.identity(server, node)["exp"] > support.time.time(), "it has another one")
        self.assertEqual(server.nodes()["client"]["ID"], node)
        with open(kept, encoding="utf-8") as file:
            self.assertNotIn(file.read(), client.output() + server.output())

    @support.default_shape_only("tests the node identity of a single agent")
    def test_an_identity_outlives_the_agent(self) -> None:
        agent = self.agent("one", SERVER + CLIENT).start().answers()
        node = agent.node_is("one", "ready")["ID"]
        before = wait_until(lambda: self.identity(agent, node), "it has an identity")
        agent.crash()
        agent.start().answers()
        agent.node_is("one", "ready")
        self.assertEqual(wait_until(lambda: self.identity(agent, node), "it has one again"), before)
        self.ok(agent, "operator", "root", "keyring", "rotate", "-now")
        wait_until(lambda: self.identity(agent, node)["jti"] != before["jti"], "a key that signs no more is left behind")

    @support.default_shape_only("needs an agent with a very long data directory")
    def test_a_task_asks_at_its_socket(self) -> None:
        # Use a data directory whose path is too long for a Unix socket address.
        agent = self.agent("one", SERVER + CLIENT, data=os.path.join(self.folder, "data-" + "x" * 90)).start().answers()
        agent.node_is("one", "ready")
        alloc = self.running(agent, "asks", script=ASK, task="identity {\n  env = true\n}")
        lines = wait_until(lambda: (agent.logs(alloc).splitlines() + [""] * 3)[2] and agent.logs(alloc).splitlines(), "it asks")
        self.assertEqual(lines[1].split(), ["401", "403", "200"])
        self.assertEqual(json.loads(lines[2])["ID"], "asks")

        task = agent.task_process(alloc)
        with open(f"/proc/{task.pid}/environ", encoding="utf-8") as file:
            environment = dict(line.split("=", 1) for line in file.read().split("\0") if line)
        secrets = environment["NOMAD_SECRETS_DIR"]
        self.assertEqual(environment["NOMAD_UNIX_ADDR"], f"unix://{secrets}/api.sock")
        self.assertEqual(stat.S_IMODE(os.stat(secrets).st_mode), 0o700)
        token = environment["NOMAD_TOKEN"]
        agent.crash()
        self.assertRaises(OSError, ask_socket, secrets, token)
        agent.start().answers()
        wait_until(lambda: ask_socket(secrets, token) == 200, "it is there again")
        self.assertTrue(task.lives())
        self.ok(agent, "job", "stop", "-detach", "asks")
        wait_until(lambda: not os.path.exists(os.path.join(secrets, "api.sock")), "it goes with the task")

    def test_only_tokens_that_end_are_renewed(self) -> None:
        agent = self.dev_agent()
        alloc = self.running(agent, "keeps", task="""
          identity {
            name        = "lasting"
            aud         = ["others"]
            file        = true
            change_mode = "restart"
          }
          identity {
            name        = "short"
            aud         = ["others"]
            file        = true
            filepath    = "local/short.jwt"
            ttl         = "4s"
            change_mode = "noop"
          }""")
        task = agent.task_process(alloc)
        with open(f"/proc/{task.pid}/environ", encoding="utf-8") as file:
            environment = dict(line.split("=", 1) for line in file.read().split("\0") if line)

        def tokens() -> list[str]:
            out = []
            for path in (f"{environment['NOMAD_SECRETS_DIR']}/nomad_lasting.jwt", f"{environment['NOMAD_TASK_DIR']}/short.jwt"):
                with open(path, encoding="utf-8") as token:
                    out.append(token.read())
            return out

        first = tokens()
        wait_until(lambda: tokens()[1] != first[1], "the short one is renewed")
        second = tokens()
        wait_until(lambda: tokens()[1] != second[1], "and again")
        self.assertEqual(tokens()[0], first[0])
        self.assertTrue(task.lives(), "nobody was told of the other")

    @support.default_shape_only("starts its own servers and clients")
    def test_policies_say_what_a_task_may_ask_for(self) -> None:
        acl = "acl {\n  enabled   = true\n  token_ttl = \"1s\"\n}\n"
        server = self.agent("server", SERVER + acl).start().answers()
        made = wait_until(lambda: (found := server.request("PUT", "/v1/acl/bootstrap")).status == 200 and found, "it leads")
        client = self.agent("client", f'client {{\n  enabled = true\n  servers = ["127.0.0.1:{server.rpc}"]\n}}\n' + acl)
        client.start()
        client.token = server.token = made.json()["SecretID"]
        server.node_is("client", "ready")
        alloc = self.running(server, "asks", task="identity {\n  file = true\n}")
        secrets = os.path.join(client.data, "alloc", alloc["ID"], "main", "secrets")
        with open(os.path.join(secrets, "nomad_token"), encoding="utf-8") as file:
            token = file.read()
        self.assertEqual(ask_socket(secrets, ""), 401)
        self.assertEqual(ask_socket(secrets, "6d2a90dd-0000-0000-0000-000000000000"), 403)
        self.assertEqual(ask_socket(secrets, server.token, "/v1/job/asks"), 200)
        self.assertEqual(ask_socket(secrets, token, "/v1/job/asks"), 403)
        rules = 'namespace "default" {\n  policy = "read"\n}\n'
        self.ok(server, "acl", "policy", "apply", "-namespace", "default", "-job", "asks", "own", "-", stdin=rules)
        wait_until(lambda: ask_socket(secrets, token, "/v1/job/asks") == 200, "the policy lets it")
        self.assertEqual(ask_socket(secrets, token, "/v1/nodes"), 403)

    def test_commands_work_at_the_socket(self) -> None:
        agent = self.combined_agent("one", SERVER + CLIENT, management=True)
        self.allow_reads(agent, "looks")
        script = (f"cd $NOMAD_SECRETS_DIR; export NOMAD_ADDR=unix://api.sock; {support.NOMAD} job status && "
                  f"{support.NOMAD} operator api -X GET /v1/job/looks/summary; exec sleep 3600")
        alloc = self.running(agent, "looks", script=script, task="identity {\n  env = true\n}")
        wait_until(lambda: "looks" in agent.logs(alloc), "it sees its own job")
        wait_until(lambda: '"JobID":"looks"' in agent.logs(alloc), "operator api answers")

    @unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)
    def test_a_task_asks_from_a_root_of_its_own(self) -> None:
        agent = self.dev_agent(management=True)
        self.allow_reads(agent, "alone")
        self.run_job(agent, "alone", support.job("alone", script=WITHIN, task="identity {\n  env = true\n}").replace(
            '"raw_exec"', '"exec"'))
        alloc, = agent.running("alone")
        self.assertEqual(wait_until(lambda: agent.logs(alloc), "it asks").split()[:2], ["65534", "alone"])

    @unittest.skipIf(docker_engine.missing(), docker_engine.missing())
    def test_a_container_asks_as_whatever_user(self) -> None:
        engine = docker_engine.Engine()
        self.addCleanup(engine.close)
        agent = self.dev_agent(f"""
plugin "docker" {{
  config {{
    endpoint = "{engine.endpoint}"
    volumes {{
      enabled = true
    }}
  }}
}}
""", local=True, management=True)
        node = agent.nodes()["dev"]["ID"]
        wait_until(lambda: agent.read(f"/v1/node/{node}")["Drivers"]["docker"]["Healthy"], "the driver is healthy")
        text = support.job("boxed", script=WITHIN, task='user = "1234"\nidentity {\n  env = true\n}')
        text = text.replace('"raw_exec"', '"docker"').replace("config {", f"""config {{
        image   = "{engine.image}"
        volumes = ["/usr:/usr:ro", "/usr/lib:/lib:ro", "/usr/lib64:/lib64:ro"]""", 1)
        self.allow_reads(agent, "boxed")
        self.run_job(agent, "boxed", text)
        alloc, = agent.running("boxed")
        self.assertEqual(wait_until(lambda: agent.logs(alloc), "it asks").split()[:2], ["1234", "boxed"])


if __name__ == "__main__":
    skips.main()
