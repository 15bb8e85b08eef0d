"""Tasks with `secret` blocks get the same values on both programs, including after restarts and updates.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped. It also needs Vault."""

from __future__ import annotations

import functools
import http.server
import os
import pathlib
import threading
import unittest

from commands_test import OTHER, main, support
from moving import shop
from tasks.secret_blocks_test import ONE_TRY, PROVIDER, secret
from vault_double import AUDIENCE, RealVault

wait_until = support.wait_until
SERVER = "server {\n enabled = true\n bootstrap_expect = 1\n}\n"
CLIENT = """
client {{
  enabled           = true
  servers           = ["127.0.0.1:{rpc}"]
  common_plugin_dir = "{folder}/plugins"
  network_interface = "lo"
  options = {{
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
    "driver.allowlist"     = "raw_exec"
  }}
}}
"""
BOTH = """
disable_update_check = true
acl {{ enabled = true }}
vault {{
  enabled = true
  address = "{vault}"
  default_identity {{
    aud = ["{audience}"]
    ttl = "1h"
  }}
}}
"""
# The template reads an `env` variable, and references a secret in two ways that do not resolve.
USES = """
vault {}
env {
  A = "${secret.job.password}"
  B = "${secret.two.password} ${secret.two.count} ${secret.one.password} ${secret.own.env} ${secret.job.absent}"
}
meta {
  m = "${secret.job.user}"
}
template {
  data        = "{{ env \\"A\\" }} {{ env \\"secret.job.user\\" }} $${secret.job.user}"
  destination = "local/text"
  change_mode = "noop"
}
artifact {
  source = "http://127.0.0.1:PORT/${secret.job.user}.txt"
}
service {
  name     = "all"
  provider = "nomad"
  port     = "http"
  tags     = ["TAG"]
}
"""
SCRIPT = 'echo "$A|$B|$NOMAD_META_m|${secret.job.user}|$(cat local/text)|$(cat local/*.txt)"; exec sleep 3600'


class Files(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


@unittest.skipUnless(RealVault.program, "needs the program vault")
class SecretsTest(support.TestCase):
    def setUp(self):
        super().setUp()
        os.chmod(self.folder, 0o755)
        os.makedirs(os.path.join(self.folder, "plugins", "secrets"))
        os.chmod(self.write("plugins/secrets/own", PROVIDER), 0o755)
        self.write("ada.txt", "fetched")
        self.files = http.server.HTTPServer(("127.0.0.1", 0), functools.partial(Files, directory=self.folder))
        threading.Thread(target=self.files.serve_forever, daemon=True).start()
        self.addCleanup(self.files.server_close)
        self.addCleanup(self.files.shutdown)
        self.vault = RealVault(self.folder).start()
        self.addCleanup(self.vault.stop)
        self.vault.write("secret/data/db", {"data": {"password": "of-kv2", "count": 12345678901234}})
        self.vault.write("old/db", {"password": "of-kv1"})

    def submit(self, name, **parts):
        self.cluster.type("job", "run", "-detach", self.write(f"{name}.nomad", support.job(name, **parts)))

    def submit_all(self, tag, path="blue"):
        self.submit("all", script=SCRIPT, more=secret("job", "nomad", "nomad/jobs"), group='network {\n port "http" {}\n}', task=(
            secret("two", "vault", "secret/data/db", 'config { engine = "kv_v2" }') + secret("one", "vault", "old/db")
            + secret("own", "own", path, 'env { TOKEN = "${secret.job.user}" }')
            + USES.replace("PORT", str(self.files.server_port)).replace("TAG", tag)))

    def put(self, path, **items):
        wait_until(lambda: self.cluster.put(f"/v1/var/{path}", {"Items": items}), "the variable is stored")

    def line(self, alloc, number):
        """Returns the line that the task printed at the given start. `number` counts from 0."""
        log = pathlib.Path(self.client.data, "alloc", alloc["ID"], "alloc/logs/main.stdout.0")
        wait_until(lambda: log.read_text().count("\n") > number, f"the task has started {number + 1} times")
        return log.read_text().splitlines()[number]

    def events(self, job):
        alloc, = self.cluster.server.allocs(job)
        return alloc["TaskStates"]["main"]["Events"] if alloc["TaskStates"] else []

    def tags_become(self, *tags):
        wait_until(lambda: [one["Tags"] for one in self.cluster.server.read("/v1/service/all")] == [list(tags)], f"tags {tags}")

    def what_fails(self):
        for name in "fails", "refuses":
            self.submit(name, task=secret("s", "own", name), group=ONE_TRY)
        self.submit("typo", script="echo ${secret.s.absent}", task=secret("s", "own", "x"), group=ONE_TRY)
        self.submit("late", script="echo ${secret.s.a}; exec sleep 3600", task=secret("s", "nomad", "nomad/jobs/late"))
        self.submit("no-vault-secret", task="vault {}\n" + secret("s", "vault", "secret/data/none"))
        seen = {}
        for name, kind in (("fails", "Task hook failed"), ("refuses", "Task hook failed"), ("typo", "Failed Validation"),
                           ("late", "Template"), ("no-vault-secret", "Template")):
            event = wait_until(lambda: next((one for one in self.events(name) if one["Type"] == kind and (
                kind != "Template" or "Missing" in one["DisplayMessage"])), None), f"{name} tells why it does not start")
            seen[name] = kind if name == "typo" else event["DisplayMessage"]
        self.put("nomad/jobs/late", a="came")
        return {**seen, "late prints": self.line(self.cluster.running("late", 1)[0], 0)}

    def play(self, name, program):
        both = BOTH.format(vault=self.vault.address, audience=AUDIENCE)
        self.cluster = shop.Cluster(program, self.agent(name, both + SERVER), "")
        self.vault.trust(self.cluster.server)
        self.client = self.agent(f"{name}-client", both + CLIENT.format(folder=self.folder, rpc=self.cluster.server.rpc))
        self.client.start(program=program)
        self.cluster.server.node_is(self.client.name, "ready")
        self.put("nomad/jobs", user="ada", password="first")
        self.submit_all("${secret.job.user}")
        alloc, = self.cluster.running("all", 1)
        seen = {"start": self.line(alloc, 0), **self.what_fails()}
        self.tags_become("ada")

        self.put("nomad/jobs", user="ada", password="second")
        self.submit_all("${secret.own.label}")
        self.tags_become("blue")
        seen["in place"] = self.cluster.running("all", 1)[0]["ID"] == alloc["ID"]
        self.cluster.type("alloc", "restart", alloc["ID"])
        seen["task restart"] = self.line(alloc, 1)

        self.submit_all("${secret.own.label}", path="green")
        self.tags_become("green")
        successor, = self.cluster.running("all", 1)
        seen["replaced"] = successor["ID"] != alloc["ID"], self.line(successor, 0)

        self.put("nomad/jobs", user="ada", password="third")
        self.client.crash()
        self.client.start(program=program)
        text = pathlib.Path(self.client.data, "alloc", successor["ID"], "main/local/text")
        if program == OTHER:  # with our program, an agent restart does not affect the task
            wait_until(lambda: "third" in text.read_text(), "the restarted agent has fetched the secrets again")
        return seen

    def test_tasks_get_the_same(self):
        theirs = self.play("theirs", OTHER)
        self.assertIn("first|of-kv2 12345678901234 of-kv1 fetch all ada", theirs["start"])
        self.assertTrue(theirs["in place"] and theirs["replaced"][0])
        self.maxDiff = None
        self.assertEqual(self.play("ours", support.NOMAD), theirs)


if __name__ == "__main__":
    main()
