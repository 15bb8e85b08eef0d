"""Tests variables, root keys and workload identities through the CLI, the API and tasks."""

from __future__ import annotations

import base64
import json
import os
import signal
import time
import unittest
from typing import Any

import support
from support import wait_until

SERVER = "server {\n  enabled          = true\n  bootstrap_expect = 1\n}\n"
CLIENT = "client {\n  enabled = true\n}\n"


def claims_of(token: str) -> dict[str, Any]:
    part = token.split(".")[1]
    claims: dict[str, Any] = json.loads(base64.urlsafe_b64decode(part + "=" * (-len(part) % 4)))
    return claims


class VariablesTest(support.TestCase):
    def started(self, config: str = "", management: bool = False) -> Any:
        return self.combined_agent("one", SERVER + CLIENT + config, management=management)

    def ok(self, agent: Any, *arguments: str, stdin: str | None = None) -> str:
        code, output, errors = agent.nomad(*arguments, stdin=stdin)
        self.assertEqual(code, 0, f"{arguments}: {output}{errors}")
        return str(output)

    def test_commands(self) -> None:
        agent = self.started()
        made = json.loads(self.ok(agent, "var", "put", "app/db", "user=admin", "password=pass-word-1"))
        self.assertEqual(made["Items"], {"password": "pass-word-1", "user": "admin"})
        self.assertEqual(self.ok(agent, "var", "get", "-item", "user", "app/db"), "admin")
        self.assertIn("Check Index = ", self.ok(agent, "var", "get", "-out", "table", "app/db"))

        code, _, errors = agent.nomad("var", "put", "app/db", "user=other")
        self.assertEqual(code, 1)
        self.assertIn(f"does not match the server-side index ({made['ModifyIndex']})", " ".join(errors.split()))
        spec = self.ok(agent, "var", "get", "-out", "hcl", "app/db")
        self.ok(agent, "var", "put", "-in", "hcl", "-", "user=third", stdin=spec)
        self.assertEqual(self.ok(agent, "var", "get", "-item", "user", "app/db"), "third")
        self.assertEqual(self.ok(agent, "var", "get", "-item", "password", "app/db"), "pass-word-1")
        self.assertEqual(self.ok(agent, "var", "list", "-out", "terse", "app"), "app/db\n")

        self.assertEqual(agent.nomad("var", "purge", "-check-index", "1", "app/db")[0], 1)
        self.ok(agent, "var", "purge", "app/db")
        self.assertEqual(agent.nomad("var", "get", "app/db"), (1, "", "Variable not found\n"))
        self.assertNotIn("pass-word-1", agent.output())
        for place, _, names in os.walk(os.path.join(agent.data, "server")):
            for name in names:
                with open(os.path.join(place, name), "rb") as file:
                    self.assertNotIn(b"pass-word-1", file.read(), name)

    def test_keys_are_rotated_and_survive_a_restart(self) -> None:
        agent = self.started(management=True)
        self.ok(agent, "var", "put", "app/db", "user=admin")
        old = agent.read("/v1/operator/keyring/keys")[0]["KeyID"]
        self.assertIn("active", self.ok(agent, "operator", "root", "keyring", "rotate", "-now", "-full"))
        wait_until(lambda: {key["State"] for key in agent.read("/v1/operator/keyring/keys")} == {"active", "inactive"},
                   "its variables are sealed by the new key")
        self.ok(agent, "operator", "root", "keyring", "remove", old[:8])
        agent.crash()
        agent.start().answers()
        self.assertEqual(wait_until(lambda: agent.read("/v1/var/app/db"), "it is read")["Items"], {"user": "admin"})
        keys = wait_until(lambda: [key for key in agent.read("/.well-known/jwks.json")["keys"] if key["alg"] == "RS256"],
                          "the new key has its RSA key")
        self.assertEqual([key["kid"] for key in keys], [key["KeyID"] for key in agent.read("/v1/operator/keyring/keys")])

    def test_locks(self) -> None:
        agent = self.started()
        self.ok(agent, "var", "put", "app/leader", "who=nobody")
        answer = agent.request("PUT", "/v1/var/app/leader?lock-acquire", {"Lock": {"TTL": "10s", "LockDelay": "10s"}})
        self.assertEqual(answer.status, 200, answer.text())
        lock = answer.json()["Lock"]
        self.assertEqual(answer.json()["Items"], {"who": "nobody"})
        self.assertEqual(agent.request("PUT", "/v1/var/app/leader?lock-acquire", {}).status, 409)
        self.assertEqual(agent.request("PUT", "/v1/var/app/leader", {"Items": {"who": "me"}}).status, 409)
        mine = {"Lock": {"ID": lock["ID"]}}
        self.assertEqual(agent.request("PUT", "/v1/var/app/leader?lock-renew", mine).status, 200)
        self.assertEqual(agent.request("PUT", "/v1/var/app/leader?lock-release", mine).status, 200)

        # Two commands that need the same lock run one after the other.
        path = os.path.join(self.folder, "log")
        script = f"echo begin >>{path}; sleep 0.3; echo end >>{path}"
        lock_flags = ("var", "lock", "-ttl", "10s", "-backoff", "100ms", "app/leader")
        first = support.subprocess.Popen([support.NOMAD, *lock_flags, script],
                                         env={**os.environ, **agent.cli_variables()})
        self.ok(agent, *lock_flags, script)
        self.assertEqual(first.wait(support.PATIENCE), 0)
        with open(path, encoding="utf-8") as file:
            self.assertEqual(file.read().split(), ["begin", "end"] * 2)

    @support.default_shape_only("starts its own server, and stops its process")
    def test_a_locked_program_is_killed_when_the_agent_goes_silent(self) -> None:
        agent = self.agent("silent", SERVER).start().answers()
        wait_until(lambda: agent.nomad("var", "put", "app/leader", "a=b")[0] == 0, "a write")
        command = [support.NOMAD, "var", "lock", "-ttl", "10s", "-delay", "1s", "app/leader", "sleep 600 & echo $!; wait"]
        with support.subprocess.Popen(command, env={**os.environ, **agent.cli_variables()},
                                      stdout=support.subprocess.PIPE) as holder:
            program = support.Process(holder.stdout.readline())
            agent.signal(signal.SIGSTOP)
            try:
                wait_until(lambda: not program.lives(), "the shell's child is killed")
            finally:
                agent.signal(signal.SIGCONT)
                program.kill()
        self.assertEqual(holder.returncode, 1)

    def test_a_signal_reaches_the_locked_program_behind_its_shell(self) -> None:
        agent = self.started()
        command = [support.NOMAD, "var", "lock", "app/leader", "sleep 600 & echo $!; wait"]
        with support.subprocess.Popen(command, env={**os.environ, **agent.cli_variables()},
                                      stdout=support.subprocess.PIPE) as holder:
            program = support.Process(holder.stdout.readline())
            self.addCleanup(program.kill)
            holder.terminate()
        self.assertFalse(program.lives())

    def test_a_lock_that_is_not_renewed_is_free_after_its_delay(self) -> None:
        agent = self.started()
        wanted = {"Items": {"a": "b"}, "Lock": {"TTL": "10s", "LockDelay": "1s"}}
        self.assertEqual(agent.request("PUT", "/v1/var/l?lock-acquire", wanted).status, 200)
        begun = time.monotonic()
        wait_until(lambda: agent.request("PUT", "/v1/var/l?lock-acquire", wanted).status == 200, "it is free")
        self.assertGreater(time.monotonic() - begun, 10)

    def test_tasks_get_tokens_and_read_variables(self) -> None:
        agent = self.started()
        self.ok(agent, "var", "put", "nomad/jobs/web", "greeting=hello")
        self.run_job(agent, "web", script="echo pid $$; echo token $NOMAD_TOKEN; cat local/words; exec sleep 3600", task="""
          identity {
            env  = true
            file = true
          }
          identity {
            name = "aws"
            aud  = ["sts.amazonaws.com"]
            file = true
            ttl  = "1h"
          }
          template {
            data        = "{{ with nomadVar \\"nomad/jobs/web\\" }}{{ .greeting }}{{ end }}\\n"
            destination = "local/words"
            wait {
              min = "100ms"
              max = "1s"
            }
            splay = "0s"
          }""")
        alloc, = agent.running("web")
        process = agent.task_process(alloc)
        lines = wait_until(lambda: agent.logs(alloc).splitlines()[2:] and agent.logs(alloc).splitlines(), "it speaks")
        self.assertEqual(lines[2], "hello")
        token = lines[1].split()[1]
        claims = claims_of(token)
        self.assertEqual(claims["nomad_allocation_id"], alloc["ID"])
        self.assertEqual(claims["sub"], f"global:{agent.namespace}:web:work:main:default")

        secrets = os.path.join(agent.data, "alloc", alloc["ID"], "main", "secrets")
        with open(os.path.join(secrets, "nomad_token"), encoding="utf-8") as file:
            self.assertEqual(file.read(), token)
        with open(os.path.join(secrets, "nomad_aws.jwt"), encoding="utf-8") as file:
            claims = claims_of(file.read())
        self.assertEqual(claims["aud"], "sts.amazonaws.com")
        self.assertEqual(claims["exp"] - claims["iat"], 3600)

        self.ok(agent, "var", "put", "-force", "nomad/jobs/web", "greeting=goodbye")
        self.assertNotEqual(agent.task_process(alloc, start=2), process)
        wait_until(lambda: "goodbye" in agent.logs(alloc), "the template is rendered anew, and the task started again")
        self.assertNotIn(token, agent.output())

    @support.default_shape_only("starts its own servers and clients")
    def test_strangers_are_not_let_in_where_clients_are_introduced(self) -> None:
        strict = SERVER.replace("}\n", '  client_introduction {\n    enforcement = "strict"\n  }\n}\n')
        server = self.agent("server", strict).start().answers()
        servers = f'client {{\n  enabled = true\n  servers = ["127.0.0.1:{server.rpc}"]\n}}\n'
        stranger = self.agent("stranger", servers).start()
        wait_until(lambda: "the node has no introduction token" in stranger.output(), "it hears why")
        self.assertIn('client: error registering: error="rpc error: Permission denied"', stranger.output())
        wait_until(lambda: "[ERROR] nomad.client: node registration without introduction token" in server.output(),
                   "the server logs it in Nomad's words")
        self.assertNotIn("stranger", server.nodes())
        wait_until(lambda: server.nomad("node", "intro", "create", "-node-name", "guest")[0] == 0, "there is a leader")
        token = json.loads(self.ok(server, "node", "intro", "create", "-node-name", "guest", "-json"))["JWT"]
        guest = self.agent("guest", servers, flags=["-client-intro-token", token]).start()
        server.node_is("guest", "ready")
        guest.crash()
        guest.flags.clear()
        guest.start().answers()
        wait_until(lambda: "node registration complete" in guest.output().rsplit("started client", 1)[1],
                   "it is known, and needs no token any more")
        self.assertNotIn(token, guest.output() + server.output())


if __name__ == "__main__":
    unittest.main()
