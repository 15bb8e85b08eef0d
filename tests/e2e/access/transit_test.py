"""Root keys that the transit engine of a real Vault wraps."""

from __future__ import annotations

import base64
import gzip
import json
import os
import pathlib
import re
import shutil
import tempfile
import unittest
from typing import Any
from unittest import mock

import certificates
import skips
import support
from cluster import Cluster
from support import wait_until
from vault_double import RealVault, ask

SERVER = "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n"
AEAD = 'keyring "aead" {\n  active = true\n}\n'
ROTATE = "/v1/operator/keyring/rotate"


class TransitVault(RealVault):
    """Has the transit engine, and a second listener that demands a client certificate."""

    def __init__(self, folder: str):
        super().__init__(folder)
        self.authority = certificates.Authority(os.path.join(folder, "tls"))
        self.tls_port = support.free_port()
        cert, key = self.authority.make("server")
        config = pathlib.Path(folder, "listener.hcl")
        config.write_text(f"""listener "tcp" {{
  address = "127.0.0.1:{self.tls_port}"
  cluster_address = "127.0.0.1:{support.free_port()}"
  tls_cert_file = "{cert}"
  tls_key_file = "{key}"
  tls_client_ca_file = "{self.authority.ca}"
  tls_require_and_verify_client_cert = true
}}""", encoding="utf-8")
        self.command.append(f"-config={config}")

    def start(self) -> TransitVault:
        super().start()
        self.write("sys/mounts/transit", {"type": "transit"})
        return self

    def new_key(self, name: str, verbs: tuple[str, ...] = ("encrypt", "decrypt"), period: str = "1h") -> str:
        """Creates a transit key, and returns a periodic token for it."""
        self.write(f"transit/keys/{name}", {})
        rules = "".join(f'path "transit/{verb}/{name}" {{ capabilities = ["update"] }}\n' for verb in verbs)
        self.write(f"sys/policies/acl/{name}", {"policy": rules})
        return str(self.write("auth/token/create-orphan", {"policies": [name], "period": period})["auth"]["client_token"])

    def block(self, key: str, token: str, active: bool = True, more: str = "") -> str:
        return f"""keyring "transit" {{
  active     = {json.dumps(active)}
  address    = "{self.address}"
  token      = "{token}"
  mount_path = "transit/"
  key_name   = "{key}"
  {more}
}}
"""

    def decrypt(self, key: str, ciphertext: str) -> bytes:
        return base64.b64decode(self.write(f"transit/decrypt/{key}", {"ciphertext": ciphertext})["data"]["plaintext"])

    def seal(self) -> None:
        self.write("sys/seal", {})

    def unseal(self) -> None:
        found = re.search(r"Unseal Key: ([\w+/=]+)", pathlib.Path(self.folder, "vault.log").read_text(encoding="utf-8"))
        assert found
        self.write("sys/unseal", {"key": found[1]})
        wait_until(lambda: ask(self.address, "GET", "sys/mounts/transit")[0] == 200, "Vault is unsealed")


def stored_bytes(agent: support.Agent) -> bytes:
    return b"".join(path.read_bytes() for path in pathlib.Path(agent.data).rglob("*") if path.is_file())


@unittest.skipUnless(RealVault.program, "needs the program vault")
class TransitCase(support.TestCase):
    vault: TransitVault

    @classmethod
    def setUpClass(cls) -> None:
        folder = tempfile.mkdtemp(prefix="nomad-vault-")
        cls.addClassCleanup(shutil.rmtree, folder)
        cls.vault = TransitVault(folder)
        cls.addClassCleanup(cls.vault.stop)
        cls.vault.start()

    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(self.vault.unseal)
        self.key = os.path.basename(self.folder).lower().rstrip("_-") + "x"
        self.token = self.vault.new_key(self.key)
        self.block = self.vault.block(self.key, self.token)
        self.saves = 0

    def server(self, blocks: str, name: str = "one") -> support.Agent:
        return self.restart(self.agent(name), blocks)

    def restart(self, agent: support.Agent, blocks: str) -> support.Agent:
        if agent.runs():
            agent.crash()
        agent.configure(SERVER + blocks)
        agent.start().answers()
        wait_until(lambda: agent.get("/v1/jobs").status == 200, "it leads")
        return agent

    def succeeds(self, agent: support.Agent, *command: str) -> str:
        code, output, errors = agent.nomad(*command)
        self.assertEqual(code, 0, output + errors)
        return str(output)

    def put(self, agent: support.Agent, path: str = "app") -> support.Response:
        return agent.request("PUT", f"/v1/var/{path}", {"Items": {"word": "of " + path}})

    def assert_reads(self, agent: support.Agent, path: str = "app") -> None:
        wait_until(lambda: agent.read(f"/v1/var/{path}?stale")["Items"] == {"word": "of " + path}, f"{agent.name} reads {path}")

    def assert_fails(self, answer: support.Response, words: str) -> None:
        self.assertEqual(answer.status, 500, answer.text())
        self.assertIn(words, answer.text())

    def save(self, agent: support.Agent, *flags: str) -> str:
        self.saves += 1
        path = os.path.join(self.folder, f"{self.saves}.snap")
        self.succeeds(agent, "operator", "snapshot", "save", *flags, path)
        return path

    def stored_keys(self, agent: support.Agent) -> list[Any]:
        return list(json.loads(self.succeeds(agent, "operator", "snapshot", "state", self.save(agent)))["RootKeys"])

    def keys_in_clear(self, agent: support.Agent) -> list[bytes]:
        """The wrapping keys in a snapshot: field 8 of a RootKey, which follows its provider (proto/model/variable.proto)."""
        stored = gzip.decompress(pathlib.Path(self.save(agent)).read_bytes())
        return re.findall(rb"(?s)\x32.(?:aead|transit)(?:\x3a.transit(?:\.[a-z]+)?)?\x42\x20(.{32})", stored)

    def all_keys_are(self, agent: support.Agent, provider: str, ciphertext: str = "") -> list[Any]:
        def look() -> Any:
            keys = self.stored_keys(agent)
            fit = [key["Provider"] == provider and key["EncryptedWrappingKey"].startswith(ciphertext) for key in keys]
            return all(fit) and keys
        return list(wait_until(look, f"all keys are wrapped by {provider} {ciphertext}"))

    def jwks(self, agent: support.Agent) -> Any:
        def look() -> Any:
            keys = agent.read("/.well-known/jwks.json?stale")["keys"]
            return all(key["kty"] == "RSA" for key in keys) and keys
        return wait_until(look, "RSA keys are published")


class TransitTest(TransitCase):
    def test_a_cluster_outlasts_a_sealed_vault_and_stores_no_key(self) -> None:
        cluster = Cluster(self, clients=0, more=self.block + 'telemetry { problem_interval = "250ms" }\n')
        old = cluster.leader()
        published = self.jwks(old)
        self.assertEqual(self.put(old).status, 200)
        for server in cluster.servers:
            self.assert_reads(server)

        self.vault.seal()
        old.crash()
        leader = cluster.leader()
        self.assertEqual(self.put(leader, "second").status, 200, "the new leader has the key in memory")
        self.assert_fails(leader.request("PUT", ROTATE), "Vault is sealed")
        self.assertEqual(len(leader.read("/v1/operator/keyring/keys")), 1)
        old.start().answers()
        cluster.caught_up(old)
        self.assert_fails(old.get("/v1/var/app?stale"), "Vault is sealed")
        self.assertIn("root key cannot be decrypted", old.output())
        self.assertEqual(self.jwks(old), published)
        wait_until(lambda: f'Server "{old.name}" cannot decrypt 1 ' in leader.nomad("operator", "problems")[1], "it is a problem")

        self.vault.unseal()
        self.assert_reads(old, "second")
        self.assertEqual(leader.request("PUT", ROTATE + "?full=true").status, 200)
        self.assertEqual(self.put(leader, "third").status, 200)
        self.assert_reads(old, "third")
        secrets = [self.vault.decrypt(self.key, key["EncryptedWrappingKey"]) for key in self.stored_keys(leader)]
        self.assertEqual([len(one) for one in secrets], [32, 32])
        stored = [stored_bytes(server) for server in cluster.servers]
        stored.append(gzip.decompress(pathlib.Path(self.save(leader)).read_bytes()))
        told = [server.output().encode() + server.get("/v1/agent/self").body for server in cluster.servers]
        for data in stored:
            self.assertIn(b"vault:v1:", data)
        for secret in (*secrets, *map(base64.b64encode, secrets), self.token.encode()):
            self.assertFalse(any(secret in data for data in stored + told))

    def test_the_first_key_waits_for_vault(self) -> None:
        self.vault.seal()
        agent = self.server(self.block + "client {\n  enabled = true\n}\n")
        self.assert_fails(self.put(agent), "Vault is sealed")
        wait_until(lambda: "failed to wrap a root key" in agent.output(), "the log says why")
        self.run_job(agent, "plain")
        self.run_job(agent, "signed", script="echo $NOMAD_TOKEN; exec sleep 3600", task="identity { env = true }")
        agent.running("plain")
        self.assertEqual(agent.read("/v1/operator/keyring/keys"), [])
        self.vault.unseal()
        alloc = agent.running("signed")[0]
        self.assertEqual(wait_until(lambda: agent.logs(alloc), "the task has an identity").count("."), 2)
        self.all_keys_are(agent, "transit", "vault:v1:")

    def test_no_key_is_stored_that_the_token_cannot_decrypt(self) -> None:
        agent = self.server(self.vault.block("one-way", self.vault.new_key("one-way", verbs=("encrypt",))))
        self.assert_fails(self.put(agent), 'keyring provider "transit" failed to decrypt: Code: 403')
        self.assertEqual(agent.read("/v1/operator/keyring/keys"), [])

    def test_transit_is_turned_on_and_off(self) -> None:
        agent = self.server("")
        first = self.jwks(agent)[0]
        self.put(agent)
        (clear,) = self.keys_in_clear(agent)
        self.assertIn(clear, stored_bytes(agent), "a search of the data directory finds a key that is in clear")
        self.succeeds(agent, "operator", "root", "keyring", "rotate", "-prepublish", "1h")

        self.restart(agent, self.block)
        wait_until(lambda: "the active root key is not wrapped by the active" in agent.output(), "the log asks for a rotation")
        self.assertEqual(agent.request("PUT", ROTATE).status, 200)
        keys = self.all_keys_are(agent, "transit", "vault:v1:")
        self.assertEqual(sorted(key["State"] for key in keys), ["active", "inactive"], "the prepublished key is gone")
        self.assertNotIn(clear, gzip.decompress(pathlib.Path(self.save(agent)).read_bytes()))

        self.restart(agent, "")
        self.assert_fails(agent.get("/v1/var/app"), 'keyring provider "transit" is not configured')
        self.assert_fails(self.put(agent, "second"), 'keyring provider "transit" is not configured')
        self.assert_fails(agent.request("PUT", ROTATE), "this server has no active keyring block")

        self.restart(agent, AEAD + self.vault.block(self.key, self.token, active=False))
        self.assertEqual(agent.request("PUT", ROTATE).status, 200)
        self.all_keys_are(agent, "aead")
        self.assert_reads(self.restart(agent, ""))
        self.assertIn(first, agent.read("/.well-known/jwks.json")["keys"])

    def test_keys_follow_a_rotated_transit_key_and_another_provider(self) -> None:
        agent = self.server(self.block)
        self.put(agent)
        self.vault.write(f"transit/keys/{self.key}/rotate", {})
        self.assertEqual(agent.request("PUT", ROTATE).status, 200)
        self.all_keys_are(agent, "transit", "vault:v2:")
        self.vault.write(f"transit/keys/{self.key}/config", {"min_decryption_version": 2})
        other = self.vault.block("other", self.vault.new_key("other"), more='name = "second"')
        self.assert_reads(self.restart(agent, self.vault.block(self.key, self.token, active=False) + other))
        self.assertEqual(agent.request("PUT", ROTATE).status, 200)
        wait_until(lambda: {key["ProviderID"] for key in self.stored_keys(agent)} == {"transit.second"}, "all keys have moved")
        self.assert_reads(self.restart(agent, other))

    def test_tls_variables_and_token_renewal(self) -> None:
        token = self.vault.new_key("renewed", period="1h")
        cert, key = self.vault.authority.make("cli")
        variables = {"VAULT_ADDR": f"https://127.0.0.1:{self.vault.tls_port}", "VAULT_CLIENT_CERT": cert, "VAULT_CLIENT_KEY": key,
                     "VAULT_TRANSIT_SEAL_KEY_NAME": "renewed", "VAULT_TRANSIT_SEAL_MOUNT_PATH": "transit"}
        block = 'keyring "transit" {\n  active = true\n  token = "file://%s"\n  %%s\n}\n' % self.write("token", token + "\n")

        def last_renewal() -> Any:
            return ask(self.vault.address, "GET", "auth/token/lookup-self", token=token)[1]["data"].get("last_renewal_time")

        with mock.patch.dict(os.environ, variables):
            agent = self.server(block % "")
            self.assert_fails(self.put(agent), "certificate")
            trusting = f'tls_ca_cert = "{self.vault.authority.ca}"\n  tls_server_name = "server.global.nomad"\n'
            self.restart(agent, block % (trusting + 'disable_renewal = "true"'))
            self.assertEqual(self.put(agent).status, 200)
            self.assertIsNone(last_renewal())
            self.assert_reads(self.restart(agent, block % trusting))
            wait_until(last_renewal, "the token is renewed")

    def test_snapshots_are_restored_redacted_exported_and_imported(self) -> None:
        agent = self.server(self.block)
        published = self.jwks(agent)
        self.put(agent)
        whole, redacted = self.save(agent), self.save(agent, "-redact")
        self.assertNotIn(b"vault:v1:", gzip.decompress(pathlib.Path(redacted).read_bytes()))
        code, _, errors = agent.nomad("operator", "snapshot", "save", "-format", "nomad", os.path.join(self.folder, "no.snap"))
        self.assertEqual(code, 1)
        self.assertIn("pass -keyring-config", errors)
        exported = self.save(agent, "-format", "nomad", "-keyring-config", agent.config)
        agent.crash()

        other = self.server(self.block, "two")
        self.succeeds(other, "operator", "snapshot", "restore", whole)
        self.assert_reads(other)
        self.succeeds(other, "operator", "snapshot", "restore", redacted)
        self.assert_fails(other.get("/v1/var/app"), "failed to decrypt")
        self.assertEqual(self.put(other, "second").status, 200)
        self.assertEqual(self.keys_in_clear(other), [])

        restore = ("operator", "snapshot", "restore", "-replace")
        self.assertIn("pass -keyring-config", other.nomad(*restore, exported)[2])
        self.vault.seal()
        code, _, errors = other.nomad(*restore, "-leave-behind=keys", "-keyring-config", other.config, exported)
        self.assertEqual(code, 1, "an outage is no reason to leave keys behind")
        self.assertIn("Vault is sealed", errors)
        self.vault.unseal()
        self.succeeds(other, *restore, "-keyring-config", other.config, exported)
        self.assert_reads(other)
        self.assertEqual(self.jwks(other), published)
        self.all_keys_are(other, "transit", "vault:v1:")
        self.assertEqual(self.keys_in_clear(other), [])


if __name__ == "__main__":
    skips.main()
