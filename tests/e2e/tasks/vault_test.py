"""Tests the `vault` block: task tokens, secrets in templates, and a Vault that is sealed, down or denies access."""

from __future__ import annotations

import base64
import json
import os
import stat
import threading
import time
import unittest
from typing import Any
from unittest import mock

import skips
import support
import vault_double
from support import wait_until
from vault_double import RealVault, Vault, VaultDouble

SCRIPT = """echo pid $$
echo token $VAULT_TOKEN
exec sleep 3600
"""
TEMPLATE = """template {
  data        = <<EOF
{{ with secret "secret/data/db" }}{{ .Data.data.password }}{{ end }}
{{ with secret "secret/db" }}{{ .Data.data.password }}{{ end }}
{{ range secrets "secret/" }}[{{ . }}]{{ end }}
EOF
  destination = "local/read"
  %s
  wait {
    min = "100ms"
    max = "1s"
  }
}
"""


def settings(vault: Vault, identity: bool = True) -> str:
    return f"""vault {{
  enabled = true
  address = "{vault.address}"
  {f'default_identity {{ aud = ["{vault_double.AUDIENCE}"] }}' if identity else ''}
}}
"""


class SharedCases(support.TestCase):
    """Tests that run against both the double and the real Vault."""

    vault: Vault

    def file(self, agent: Any, alloc: Any, name: str) -> str:
        return os.path.join(agent.data, "alloc", alloc["ID"], "main", name)

    def text(self, agent: Any, alloc: Any, name: str) -> str:
        with open(self.file(agent, alloc, name), encoding="utf-8") as file:
            return file.read()

    def events(self, agent: Any, alloc: Any) -> list[str]:
        return [f"{event['Type']}: {event['DisplayMessage']}" for event in self.task_state(agent, alloc)["Events"]]

    def trusted_agent(self, lease: str = "1h", more: str = "") -> Any:
        roles = "server { enabled = true bootstrap_expect = 1 }\nclient { enabled = true }\n"
        if "acl" in more:
            agent = self.agent("one", roles + settings(self.vault) + more).start().answers()
            agent.token = wait_until(lambda: (got := agent.request("POST", "/v1/acl/bootstrap")).status == 200 and got.json(),
                                     "there is a first token")["SecretID"]
        else:
            agent = self.combined_agent("one", roles, shared=settings(self.vault) + more)
        node = wait_until(lambda: agent.read("/v1/node/" + agent.nodes()["one"]["ID"]), "the node is there")
        wait_until(lambda: "vault.version" in agent.read("/v1/node/" + node["ID"])["Attributes"], "it has found Vault")
        self.vault.trust(agent, lease)
        return agent

    def a_token_for_vault_has_the_extra_claims_of_the_servers(self) -> None:
        agent = self.trusted_agent(more='vault { default_identity { extra_claims { who = "${job.namespace}:${job.id}" } } }')
        self.run_job(agent, "reader", task="""vault {}
identity { name = "vault_default" aud = ["%s"] file = true }
identity { name = "other" aud = ["other"] file = true }""" % vault_double.AUDIENCE)
        alloc, = agent.running("reader")
        for name, wanted in (("vault_default", {"who": f"{agent.namespace}:reader"}), ("other", None)):
            claims = self.text(agent, alloc, f"secrets/nomad_{name}.jwt").split(".")[1]
            self.assertEqual(json.loads(base64.urlsafe_b64decode(claims + "==")).get("extra_claims"), wanted)

    def a_task_has_a_token_and_reads_secrets(self) -> None:
        agent = self.trusted_agent()
        self.vault.put_secret("db", password="first")
        self.run_job(agent, "reader", script=SCRIPT, task="vault {}\n" + TEMPLATE % 'change_mode = "noop"')
        alloc, = agent.running("reader")
        token = self.text(agent, alloc, "secrets/vault_token")
        self.assertTrue(self.vault.is_valid(token))
        self.assertEqual(stat.S_IMODE(os.stat(self.file(agent, alloc, "secrets/vault_token")).st_mode), 0o600)
        wait_until(lambda: f"token {token}" in agent.logs(alloc), "the task has the token in its environment")
        self.assertEqual(self.text(agent, alloc, "local/read"), "first\nfirst\n[db]\n")

    def a_token_is_renewed_also_by_a_later_life_of_the_agent(self) -> None:
        agent = self.trusted_agent("6s")
        self.run_job(agent, "long", script=SCRIPT, task="vault {\n  disable_file = true\n}")
        alloc, = agent.running("long")
        self.assertFalse(os.path.exists(self.file(agent, alloc, "secrets/vault_token")))
        token = wait_until(lambda: [line.split()[1] for line in agent.logs(alloc).splitlines() if line.startswith("token ")],
                           "the task tells its token")[0]
        process = agent.task_process(alloc)
        for _ in range(2):
            self.stays_valid(token, 7)
            agent.crash()
            agent.start().answers()
        self.assertTrue(process.lives())
        self.assertEqual(self.task_state(agent, alloc)["Restarts"], 0)

    def stays_valid(self, token: str, seconds: float) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.assertTrue(self.vault.is_valid(token))
            time.sleep(0.3)

    def a_refused_login_fails_the_task(self) -> None:
        agent = self.trusted_agent()
        self.run_job(agent, "refused", task='vault {}\nidentity {\n  name = "vault_default"\n  aud  = ["other"]\n}')
        alloc, = agent.in_state("refused", "failed")
        self.assertTrue([event for event in self.events(agent, alloc) if "Killing: Vault: " in event and "audience" in event],
                        self.events(agent, alloc))


class DoubleTest(SharedCases):
    vault: VaultDouble

    def setUp(self) -> None:
        super().setUp()
        self.vault = VaultDouble().start()
        self.addCleanup(self.vault.stop)

    def test_a_token_for_vault_has_the_extra_claims_of_the_servers(self) -> None:
        self.a_token_for_vault_has_the_extra_claims_of_the_servers()

    def test_a_task_has_a_token_and_reads_secrets(self) -> None:
        self.a_task_has_a_token_and_reads_secrets()

    def test_a_token_is_renewed_also_by_a_later_life_of_the_agent(self) -> None:
        self.a_token_is_renewed_also_by_a_later_life_of_the_agent()

    def test_a_refused_login_fails_the_task(self) -> None:
        self.a_refused_login_fails_the_task()

    def test_a_changed_secret_reaches_the_task(self) -> None:
        """Forces a new token, so that the template reads the secret again without waiting minutes for its next
        refresh."""
        self.vault.lease = 4
        agent = self.trusted_agent("4s")
        self.vault.put_secret("db", password="first")
        self.run_job(agent, "reader", script=SCRIPT, task='vault {\n  change_mode = "noop"\n}\n'
                     + TEMPLATE % 'change_mode = "restart"\n  splay = "0s"')
        alloc, = agent.running("reader")
        self.vault.put_secret("db", password="second")
        self.vault.refuses_renewals = True
        wait_until(lambda: self.text(agent, alloc, "local/read").startswith("second\nsecond"), "the template follows")
        wait_until(lambda: self.task_state(agent, alloc)["Restarts"] >= 1, "the task starts again")
        self.assertIn("Vault: new Vault token acquired", self.events(agent, alloc))

    def test_a_sealed_vault_holds_up_only_who_needs_it(self) -> None:
        agent = self.trusted_agent()
        self.vault.sealed = True
        self.run_job(agent, "waits", task="vault {}")
        self.run_job(agent, "other")
        agent.running("other")
        alloc, = agent.in_state("waits", "pending")
        wait_until(lambda: "Vault: Code: 503. Errors: Vault is sealed" in self.events(agent, alloc), "it is told why")
        self.vault.sealed = False
        agent.running("waits")

    def test_no_event_shows_the_password_that_a_template_writes(self) -> None:
        agent = self.trusted_agent()
        released = threading.Event()
        self.addCleanup(released.set)
        answer, sent = self.vault.answer, []

        def slowly(method: str, path: str, body: Any, token: str) -> tuple[int, Any]:
            if path == "slow/login":
                sent.append(body)
                released.wait(support.PATIENCE)
            return answer(method, path, body, token)

        self.enterContext(mock.patch.object(self.vault, "answer", slowly))
        self.run_job(agent, "login", task="""vault {}
template {
  destination = "secrets/login"
  data        = "{{ with secret \\"slow/login\\" \\"password=made-up-word\\" }}in{{ end }}"
}""")
        alloc, = agent.in_state("login", "pending")
        wait_until(lambda: self.alloc(agent, alloc)["TaskStates"], "the task has a state")
        missing = wait_until(lambda: [event for event in self.events(agent, alloc) if "Missing: " in event], "the task waits")
        self.assertRegex(missing[0], r"^Template: Missing: vault\.write\(slow/login -> [0-9a-f]+\)$")
        self.assertEqual(sent[0], {"password": "made-up-word"})
        released.set()
        wait_until(lambda: [event for event in self.events(agent, alloc) if "permission denied" in event], "Vault refuses")
        self.assertNotIn("made-up-word", str(self.task_state(agent, alloc)))
        self.assertNotIn("made-up-word", agent.output())

    def test_change_mode_acts_when_the_token_is_another(self) -> None:
        agent = self.trusted_agent("4s")
        modes = {"restart": "", "signal": 'change_signal = "SIGUSR1"'}
        allocs = {}
        for mode, more in modes.items():
            self.run_job(agent, mode, script="trap 'echo told' USR1\necho pid $$\nwhile :; do sleep 0.1; done",
                         task=f'vault {{\n  change_mode = "{mode}"\n  {more}\n}}')
            allocs[mode], = agent.running(mode)
        self.vault.refuses_renewals = True
        wait_until(lambda: self.task_state(agent, allocs["restart"])["Restarts"] >= 1, "one starts again")
        wait_until(lambda: "told" in agent.logs(allocs["signal"]), "the other gets its signal")
        self.assertIn("Restart Signaled: Vault: new Vault token acquired", self.events(agent, allocs["restart"]))

    @support.default_shape_only("starts two separate agents")
    def test_without_vault_jobs_that_need_it_are_refused_or_wait(self) -> None:
        plain = self.dev_agent()
        self.assertIn('Vault "default" not enabled but used in the job', plain.nomad(
            "job", "run", "-detach", self.write("x.nomad", support.job("x", task="vault {}")))[2])
        self.vault.stop()
        agent = self.agent("one", "server { enabled = true bootstrap_expect = 1 }\nclient { enabled = true }\n"
                           + settings(self.vault)).start().answers()
        agent.node_is("one", "ready")
        self.run_job(agent, "later", task="vault {}")
        wait_until(lambda: "vault" in agent.nomad("job", "status", "later")[1], "it is told what is missing")
        self.assertEqual(agent.allocs("later"), [])


@support.default_shape_only("the real Vault has no client certificate to fetch the signing keys with")
@unittest.skipUnless(RealVault.program, "needs the program vault")
class RealTest(SharedCases):
    def setUp(self) -> None:
        super().setUp()
        vault = RealVault(self.folder)
        self.addCleanup(vault.stop)
        self.vault = vault.start()

    def test_a_task_has_a_token_and_reads_secrets(self) -> None:
        self.a_task_has_a_token_and_reads_secrets()

    def test_a_token_is_renewed_also_by_a_later_life_of_the_agent(self) -> None:
        self.a_token_is_renewed_also_by_a_later_life_of_the_agent()

    def test_a_refused_login_fails_the_task(self) -> None:
        self.a_refused_login_fails_the_task()

    def test_a_leased_secret_is_renewed_and_then_read_anew(self) -> None:
        """Uses Vault's Nomad secrets engine, which issues renewable leases without needing another service."""
        agent = self.trusted_agent(more="acl {\n  enabled = true\n}\n")
        self.vault.write("sys/policies/acl/tasks", {"policy": 'path "nomad/creds/*" { capabilities = ["read"] }'})
        self.vault.write("sys/mounts/nomad", {"type": "nomad"})
        self.vault.write("nomad/config/access", {"address": agent.address, "token": agent.token})
        self.vault.write("nomad/config/lease", {"ttl": "6s", "max_ttl": "20s"})
        self.vault.write("nomad/role/reader", {"type": "management"})
        template = """template {
  data        = "{{ with secret \\"nomad/creds/reader\\" }}{{ .Data.accessor_id }}{{ end }}"
  destination = "local/read"
  change_mode = "noop"
  wait {
    min = "100ms"
    max = "1s"
  }
}
"""
        self.run_job(agent, "leased", script=SCRIPT, task="vault {}\n" + template)
        alloc, = agent.running("leased")
        first = self.text(agent, alloc, "local/read")
        end = time.monotonic() + 9  # longer than one lease
        while time.monotonic() < end:
            self.assertEqual(agent.get("/v1/acl/token/" + first).status, 200)
            time.sleep(0.3)
        second = wait_until(lambda: (text := self.text(agent, alloc, "local/read")) != first and text, "it is read anew")
        self.assertEqual(agent.get("/v1/acl/token/" + second).status, 200)


if __name__ == "__main__":
    skips.main()
