"""Imports a snapshot saved by HashiCorp's Nomad with the CLI, and exports it again."""

from __future__ import annotations

import json
import os
import time

import nomad_archive
import skips
import support
from nomad_archive import ARCHIVE, DATA
from support import wait_until

SERVER = """
acl { enabled = true }
server {
  enabled                = true
  bootstrap_expect       = 1
  failover_heartbeat_ttl = "1s"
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
        self.tokens = nomad_archive.tokens()

    def typed(self, *arguments: str, code: int = 0) -> str:
        got, output, errors = self.server.nomad(*arguments)
        self.assertEqual(got, code, output + errors)
        return str(output + errors)

    def restore(self, archive: str = ARCHIVE) -> str:
        output = self.typed("operator", "snapshot", "restore", "-leave-behind", archive)
        self.server.token = self.tokens["Management"]
        return output

    def launches(self) -> set[int]:
        return {int(job["ID"].rsplit("-", 1)[1]) for job in self.server.read("/v1/jobs?prefix=report/")}

    def test_a_refused_import_changes_nothing(self) -> None:
        self.begin('region = "north"')
        refusal = self.typed("operator", "snapshot", "restore", ARCHIVE, code=1)
        for words in "Lock on default/leader", "-leave-behind=locks":
            self.assertIn(words, refusal)
        for kinds, words in (("fields", "-leave-behind=fields,locks"), ("lock", 'found "lock", expected'),
                             ("keys,locks", "from region")):
            self.assertIn(words, self.typed("operator", "snapshot", "restore", f"-leave-behind={kinds}", ARCHIVE, code=1))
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

    def test_an_import_names_the_setting_for_cloud_nodes(self) -> None:
        self.begin()
        path = os.path.join(self.folder, "gce.snap")
        with open(path, "wb") as file:
            file.write(nomad_archive.changed(
                ARCHIVE, lambda state: state.replace(b"unique.storage.volume", b"platform.gce.tag.blue")))
        self.assertRegex(self.restore(path), r'only with a new setting\nNodes +Setting\n\d+ +client.cloud = "gce"')

    def test_inspect_and_state_read_it(self) -> None:
        code, output, _ = support.run(["operator", "snapshot", "inspect", "-json", ARCHIVE])
        shown = json.loads(output)
        self.assertEqual((code, len(shown["LeftBehind"])), (0, 1))
        self.assertEqual({one["Name"]: one["Count"] for one in shown["Stats"]}["Node"], 2)
        _, output, _ = support.run(["operator", "snapshot", "state", "-filter", 'ID == "web"', ARCHIVE])
        self.assertEqual([job["Status"] for job in json.loads(output)["Jobs"]], ["running"])

    def test_tokens_go_on_and_unchanged_files_change_nothing(self) -> None:
        self.begin()
        self.assertRegex(self.restore(), r"(?s)default +report +it is periodic.*default +catalog.*was not paused")
        self.assertIn("Welcome", self.typed("var", "get", f"-token={self.tokens['Workload']}", "nomad/jobs/web"))
        self.assertIn("running (held)", self.typed("job", "status", f"-token={self.tokens['Reader']}", "report"))

        def versions() -> dict[str, int]:
            return {job["ID"]: job["JobModifyIndex"] for job in self.server.read("/v1/jobs?namespace=*")}
        before = versions()
        for name in "backfill", "catalog", "collector", "convert", "ledger", "report", "setup", "sweep", "web":
            output = self.typed("job", "run", "-detach", os.path.join(DATA, "jobs", f"{name}.nomad.hcl"))
            self.assertEqual("is held" in output, name == "report", output)
            self.assertNotIn("will wait", output)
        self.assertEqual(versions(), before)

        back = os.path.join(self.folder, "back.snap")
        self.assertIn("it is periodic", self.typed("operator", "snapshot", "save", "-format", "nomad", back))
        self.assertIn("WrappedRootKeys", self.typed("operator", "snapshot", "inspect", back))

    def live(self) -> dict[str, tuple[str, str]]:
        return {alloc["ID"]: (alloc["Name"], alloc["NodeName"]) for alloc in self.server.read("/v1/allocations?namespace=*")
                if alloc["ClientStatus"] in ("pending", "running") and alloc["DesiredStatus"] == "run"}

    def client(self, name: str) -> support.Agent:
        return self.agent(name, f'client {{\nenabled = true\nservers = ["127.0.0.1:{self.server.rpc}"]\n}}')

    def test_allocations_wait_for_their_machines(self) -> None:
        self.begin()
        self.restore()
        imported, nodes = self.live(), self.server.nodes()
        self.assertEqual(len(imported), 6)
        services = self.server.read("/v1/service/web")
        self.assertEqual(sorted(imported[one["AllocID"]][0] for one in services), ["web.front[0]", "web.front[1]"])
        self.assertIn("has not moved", self.typed("node", "drain", "-enable", "-yes", nodes["elm"]["ID"], code=1))
        self.assertIn("will wait", self.run_job_file("web", "greeting }}", "greeting }}!"))
        self.server.crash()
        self.server.start().answers()
        wait_until(self.server.leader, "there is a leader")
        # This node is marked down when its time is over, which would also be that of the imported nodes.
        self.client("ash").start()
        self.server.node_is("ash", "ready")
        self.agents[-1].crash()
        self.server.crash()
        self.server.start().answers()
        self.server.node_is("ash", "down")
        self.agents[-1].start()
        self.server.node_is("ash", "ready")
        self.typed("system", "gc")
        self.typed("job", "eval", "web")
        wait_until(lambda: ("collector.work[0]", "ash") in self.live().values(), "the system job runs on the new node")
        self.assertEqual({id: one for id, one in self.live().items() if one != ("collector.work[0]", "ash")}, imported)
        self.assertEqual(self.server.read("/v1/service/web"), services)

        self.typed("operator", "migrate", "abandon", nodes["elm"]["ID"])
        oak = self.client("oak")
        os.makedirs(os.path.join(oak.data, "client"))
        self.write(os.path.join(oak.data, "client", "client-id"), nodes["oak"]["ID"])
        self.write(os.path.join(oak.data, "client", "secret-id"), nomad_archive.secret_of(nodes["oak"]["ID"]))
        oak.start()
        self.assertEqual(self.server.node_is("oak", "ready")["ID"], nodes["oak"]["ID"])
        collector, = (id for id, one in imported.items() if one == ("collector.work[0]", "oak"))
        wait_until(lambda: os.path.isdir(os.path.join(oak.data, "alloc", collector)), "the allocation runs under its ID")
        wait_until(lambda: {one["NodeName"] for one in self.server.allocs("web") if one["JobVersion"] == 1} == {"ash", "oak"},
                   "the change that has waited is deployed")
        self.assertIn("is not waiting", self.typed("operator", "migrate", "abandon", nodes["oak"]["ID"], code=1))

    def run_job_file(self, name: str, old: str, new: str) -> str:
        with open(os.path.join(DATA, "jobs", f"{name}.nomad.hcl"), encoding="utf-8") as file:
            return self.typed("job", "run", "-detach", self.write(f"{name}.hcl", file.read().replace(old, new)))

    def test_nothing_is_held_if_the_old_cluster_was_paused(self) -> None:
        self.begin()
        archive = os.path.join(self.folder, "paused.snap")
        with open(archive, "wb") as file:
            file.write(nomad_archive.paused())
        self.assertNotRegex(self.restore(archive), "Held|not paused")
        config = self.server.read("/v1/operator/scheduler/configuration")["SchedulerConfig"]
        self.assertEqual((config["PauseEvalBroker"], config["RejectJobRegistration"]), (False, False))
        wait_until(lambda: len(self.launches()) > 1, "the periodic job is launched")

    def test_a_stopped_job_shows_its_hold(self) -> None:
        self.begin()
        self.restore()
        self.typed("job", "stop", "-detach", "-yes", "report")
        self.assertIn("dead (stopped) (held)", self.typed("job", "status"))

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
