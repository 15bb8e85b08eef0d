"""Imports a snapshot saved by HashiCorp's Nomad with the CLI, and exports it again."""

from __future__ import annotations

import json
import os
import time

import skips
import support
from support import wait_until

DATA = os.path.join(support.ROOT, "tests", "core", "migration", "data")
ARCHIVE = os.path.join(DATA, "shop.snap")
SERVER = """
acl { enabled = true }
server {
  enabled          = true
  bootstrap_expect = 1
}
vault {
  enabled = true
  address = "unix:///nowhere/vault.sock"
  default_identity {
    aud = ["vault.io"]
    ttl = "1h"
  }
}
"""


class ImportTest(support.TestCase):
    def begin(self, config: str = "") -> None:
        self.server = self.agent("server", config + SERVER).start().answers()
        wait_until(self.server.leader, "there is a leader")
        self.server.token = json.loads(self.typed("acl", "bootstrap", "-json"))["SecretID"]
        with open(os.path.join(DATA, "tokens.json"), encoding="utf-8") as file:
            self.tokens = json.load(file)

    def typed(self, *arguments: str, code: int = 0) -> str:
        got, output, errors = self.server.nomad(*arguments)
        self.assertEqual(got, code, output + errors)
        return str(output + errors)

    def restore(self) -> str:
        output = self.typed("operator", "snapshot", "restore", "-leave-behind", ARCHIVE)
        self.server.token = self.tokens["Management"]
        return output

    def launches(self) -> set[int]:
        return {int(job["ID"].rsplit("-", 1)[1]) for job in self.server.read("/v1/jobs?prefix=report/")}

    def test_a_refused_import_changes_nothing(self) -> None:
        self.begin('region = "north"')
        refusal = self.typed("operator", "snapshot", "restore", ARCHIVE, code=1)
        for words in "Lock on default/leader", "Deployment of default/catalog", "-leave-behind":
            self.assertIn(words, refusal)
        self.assertIn('from region "global"', self.typed("operator", "snapshot", "restore", "-leave-behind", ARCHIVE, code=1))
        with open(ARCHIVE, "rb") as file:
            whole = file.read()
        damaged = os.path.join(self.folder, "damaged.snap")
        with open(damaged, "wb") as file:
            file.write(whole[:9000] + bytes([whole[9000] ^ 1]) + whole[9001:])
        self.assertIn("damaged", self.typed("operator", "snapshot", "restore", "-leave-behind", damaged, code=1))
        answer = self.server.request("PUT", "/v1/operator/snapshot", whole)
        self.assertEqual(answer.status, 400)
        self.assertIn("operator snapshot restore", answer.text())
        self.assertEqual(self.server.read("/v1/jobs?namespace=*"), [])

    def test_an_import_replaces_jobs_and_variables_only_if_asked(self) -> None:
        self.begin()
        restore = "operator", "snapshot", "restore", "-leave-behind"
        self.typed("var", "put", "added/before", "a=b")
        self.assertIn("already has variables", self.typed(*restore, ARCHIVE, code=1))
        self.typed("var", "get", "added/before")
        self.typed(*restore, "-replace", ARCHIVE)
        self.server.token = self.tokens["Management"]
        self.typed("var", "get", "added/before", code=1)
        self.assertIn("already has jobs", self.typed(*restore, ARCHIVE, code=1))

    def test_inspect_and_state_read_it(self) -> None:
        code, output, _ = support.run(["operator", "snapshot", "inspect", "-json", ARCHIVE])
        shown = json.loads(output)
        self.assertEqual((code, len(shown["LeftBehind"])), (0, 2))
        self.assertEqual({one["Name"]: one["Count"] for one in shown["Stats"]}["Node"], 2)
        _, output, _ = support.run(["operator", "snapshot", "state", "-filter", 'ID == "web"', ARCHIVE])
        self.assertEqual([job["Status"] for job in json.loads(output)["Jobs"]], ["running"])

    def test_tokens_go_on_and_unchanged_files_change_nothing(self) -> None:
        self.begin()
        self.assertRegex(self.restore(), r"billing +ledger +it writes to a volume")
        self.assertIn("Welcome", self.typed("var", "get", f"-token={self.tokens['Workload']}", "nomad/jobs/web"))
        self.assertIn("pending (held)", self.typed("job", "status", f"-token={self.tokens['Reader']}", "backfill"))

        def versions() -> dict[str, int]:
            return {job["ID"]: job["JobModifyIndex"] for job in self.server.read("/v1/jobs?namespace=*")}
        before = versions()
        for name in "backfill", "catalog", "collector", "convert", "ledger", "report", "setup", "sweep", "web":
            output = self.typed("job", "run", "-detach", os.path.join(DATA, "jobs", f"{name}.nomad.hcl"))
            self.assertEqual("is held" in output, name in ("backfill", "ledger", "report"), output)
        self.assertEqual(versions(), before)

        back = os.path.join(self.folder, "back.snap")
        self.assertIn("it is periodic", self.typed("operator", "snapshot", "save", "-format", "nomad", back))
        self.assertIn("WrappedRootKeys", self.typed("operator", "snapshot", "inspect", back))

    def test_a_hold_outlasts_a_restart_and_a_release_catches_up_if_asked(self) -> None:
        self.begin()
        self.restore()
        imported = self.launches()
        self.server.crash()
        self.server.start().answers()
        wait_until(self.server.leader, "there is a leader")
        self.assertIn("is held", self.typed("job", "periodic", "force", "report", code=1))
        self.assertEqual(self.launches(), imported)

        released = int(time.time())
        self.typed("job", "release", "report")
        self.assertGreater(min(wait_until(lambda: self.launches() - imported, "it is launched")), released)
        self.typed("job", "hold", "report")
        last = max(self.launches())
        wait_until(lambda: time.time() > last + 4, "a launch is missed")
        self.assertEqual(max(self.launches()), last)
        self.typed("job", "release", f"-since={last}", "report")
        released = int(time.time())
        self.assertLessEqual(min(wait_until(lambda: {one for one in self.launches() if one > last}, "it is launched")), released)


if __name__ == "__main__":
    skips.main()
