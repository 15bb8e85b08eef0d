"""Tests `nomad operator migrate prepare`, `status` and `resume` against a fake of the cluster that saved shop.snap."""

from __future__ import annotations

import http.server
import json
import os
import threading
import unittest
import urllib.parse
from typing import Any

import nomad_archive
import support
from nomad_archive import ARCHIVE
from support import wait_until

SCHEDULER = "/v1/operator/scheduler/configuration"
LATER = 10_000  # an index after the save


class OldNomad(http.server.ThreadingHTTPServer):
    def __init__(self, saved: Any) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.address = f"http://127.0.0.1:{self.server_port}"
        self.has_leader, self.may_write = True, True
        self.config = {"SchedulerAlgorithm": "spread", "PauseEvalBroker": False, "ModifyIndex": 7}
        self.lists = {"/v1/jobs": saved["Jobs"], "/v1/nodes": saved["Nodes"], "/v1/allocations": saved["Allocs"],
                      "/v1/operator/raft/configuration": {"Servers": [{"ID": "1", "Voter": False}]},
                      "/v1/agent/members": {"ServerRegion": "global", "Members": [
                          {"Name": "one.global", "Status": "alive", "Tags": {"region": "global", "id": "1", "build": "2.0.5"}}]}}

    def job(self, name: str) -> Any:
        return next(job for job in self.lists["/v1/jobs"] if job["ID"] == name)

    def launch(self, time: int, status: str) -> None:
        self.lists["/v1/jobs"].append({"ID": f"report/periodic-{time}", "ParentID": "report", "Namespace": "default",
                                       "Status": status, "CreateIndex": LATER, "JobModifyIndex": LATER})

    def answer(self, method: str, path: str, query: dict[str, str], body: Any) -> tuple[int, Any]:
        if path == "/v1/agent/self":
            return 200, {"config": {"Version": {"Revision": "4d2ba53b"}}}
        if not self.has_leader and (method != "GET" or "stale" not in query):
            return 500, b"No cluster leader"
        if method != "GET" and not self.may_write:
            return 403, b"Permission denied"
        if method == "DELETE":
            self.lists["/v1/jobs"].remove(self.job(path.removeprefix("/v1/job/")))
            return 200, {}
        if method == "PUT":
            assert (path, query["cas"]) == (SCHEDULER, "7")
            self.config = body
            return 200, {"Updated": True}
        if path == "/v1/operator/snapshot":
            return 200, nomad_archive.paused()
        return 200, {"SchedulerConfig": self.config} if path == SCHEDULER else self.lists[path]


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        target = urllib.parse.urlsplit(self.path)
        given = self.rfile.read(int(self.headers["Content-Length"] or 0))
        status, body = self.server.answer(self.command, urllib.parse.unquote(target.path),
                                          dict(urllib.parse.parse_qsl(target.query)), json.loads(given or "null"))
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_PUT = do_DELETE = do_GET

    def log_request(self, *_: Any) -> None:
        pass


class MigrateStatusTest(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.old = OldNomad(json.loads(support.run(["operator", "snapshot", "state", ARCHIVE])[1]))
        self.addCleanup(self.old.server_close)
        threading.Thread(target=self.old.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.old.shutdown)
        self.environment: dict[str, str] = {}

    def migrate(self, *arguments: str, code: int = 0) -> str:
        got, output, errors = support.run(["operator", "migrate", *arguments], self.environment)
        self.assertEqual(got, code, output + errors)
        return str(output if "-json" in arguments else output + errors)

    def import_unpaused(self) -> support.Agent:
        new = self.agent("new", "acl { enabled = true }\nserver {\nenabled = true\nbootstrap_expect = 1\n}").start().answers()
        wait_until(new.leader, "there is a leader")
        new.token = json.loads(new.nomad("acl", "bootstrap", "-json")[1])["SecretID"]
        self.assertEqual(new.nomad("operator", "snapshot", "restore", "-leave-behind=locks", ARCHIVE)[0], 0)
        new.token = nomad_archive.tokens()["Management"]
        self.environment = {"NOMAD_ADDR": new.address, "NOMAD_TOKEN": new.token}
        for path in "acl/tokens", "acl/policies", "acl/roles", "acl/auth-methods", "acl/binding-rules", "namespaces", \
                    "node/pools", "vars":
            self.old.lists[f"/v1/{path}"] = new.read(f"/v1/{path}?namespace=*")
        return new

    def status(self, *flags: str) -> Any:
        return json.loads(self.migrate("status", "-json", *flags, self.old.address, ARCHIVE))

    def held(self) -> dict[str, str]:
        return {job["ID"]: job["Action"] for job in self.status()["Held"]}

    def test_prepare_pauses_and_saves_and_resume_waits_for_the_nodes(self) -> None:
        file = os.path.join(self.folder, "nomad.snap")
        self.old.may_write = False
        self.assertIn("use a management token", self.migrate("prepare", self.old.address, file, code=1))
        self.assertFalse(os.path.exists(file))
        self.old.may_write = True
        said = self.migrate("prepare", self.old.address, file)
        self.assertIn("-leave-behind=locks", said)
        self.assertNotIn("Held", said)
        self.assertEqual(self.old.config, {"SchedulerAlgorithm": "spread", "ModifyIndex": 7,
                                           "PauseEvalBroker": True, "RejectJobRegistration": True})
        self.assertEqual(support.run(["operator", "snapshot", "inspect", file])[0], 0)
        self.assertIn("already exists", self.migrate("prepare", self.old.address, file, code=1))

        self.old.launch(1798332600, "pending")
        self.old.lists["/v1/nodes"][0]["Status"] = "down"
        self.assertIn("would be replaced: elm", self.migrate("resume", self.old.address, code=1))
        self.assertTrue(self.old.config["PauseEvalBroker"])
        self.old.lists["/v1/nodes"][0]["Status"] = "ready"
        self.assertIn("not voters yet: one.global", self.migrate("resume", self.old.address, code=1))
        self.old.lists["/v1/operator/raft/configuration"]["Servers"][0]["Voter"] = True
        self.migrate("resume", self.old.address)
        self.assertEqual((self.old.config["PauseEvalBroker"], self.old.config["RejectJobRegistration"]), (False, False))
        self.assertEqual([job["ID"] for job in self.old.lists["/v1/jobs"] if job["ParentID"] == "report"],
                         ["report/periodic-1798332513"])

    def test_prepare_pauses_nothing_that_is_blocked(self) -> None:
        file = os.path.join(self.folder, "nomad.snap")
        tags = self.old.lists["/v1/agent/members"]["Members"][0]["Tags"]
        tags["build"] = "2.1.1"
        self.assertIn("has not been tested", self.migrate("prepare", "-dry-run", self.old.address, file, code=3))
        self.assertIn("not writable", self.migrate("prepare", self.old.address, file + "/x", code=1))
        tags["build"] = "1.7.7"
        self.assertIn("Upgrade it", self.migrate("prepare", self.old.address, file, code=1))
        self.assertFalse(self.old.config["PauseEvalBroker"] or os.path.exists(file))
        self.migrate("prepare", "-force", self.old.address, file)
        self.assertTrue(self.old.config["PauseEvalBroker"] and os.path.exists(file))

    def test_snapshot_save_works_with_hashicorps_servers(self) -> None:
        file = os.path.join(self.folder, "nomad.snap")
        self.assertEqual(support.run(["operator", "snapshot", "save", "-address", self.old.address, file])[0], 0)
        self.assertIn("WrappedRootKeys", support.run(["operator", "snapshot", "inspect", file])[1])

    def test_status_lists_nodes_and_changes_without_a_leader_there(self) -> None:
        new = self.import_unpaused()
        self.old.has_leader = False
        self.assertIn("No cluster leader", self.migrate("resume", self.old.address, code=1))
        self.assertEqual(self.status()["Changes"], [])
        self.assertIn("the old cluster is not paused", self.migrate("status", self.old.address, ARCHIVE))
        self.migrate("abandon", new.nodes()["elm"]["ID"][:8])
        self.assertEqual({node["Name"]: node["Status"] for node in self.status()["Nodes"]},
                         {"elm": "abandoned", "oak": "waiting"})

        self.old.job("web")["JobModifyIndex"] = LATER
        self.old.lists["/v1/jobs"].remove(self.old.job("collector"))
        self.old.lists["/v1/vars"].append({"Namespace": "billing", "Path": "late", "ModifyIndex": LATER})
        self.old.lists["/v1/acl/policies"].clear()
        self.old.lists["/v1/allocations"].append({"Name": "web.front[2]", "NodeName": "oak", "ClientStatus": "running",
                                                  "CreateIndex": LATER})
        self.assertEqual([tuple(one.values()) for one in self.status()["Changes"]], [
            ("ACL policy", "read", "deleted"), ("variable", "billing/late", "added"), ("job", "default/web", "changed"),
            ("job", "default/collector", "deleted"), ("allocation", "web.front[2]", "placed on oak")])
        self.assertIn("is not HashiCorp's", self.migrate("status", new.address, ARCHIVE, code=1))
        self.assertIn("is not HashiCorp's", self.migrate("prepare", new.address, code=1))

    def test_status_releases_a_job_once_the_old_cluster_is_paused(self) -> None:
        new = self.import_unpaused()
        self.status("-release")
        self.assertEqual(self.held(), {"report": "wait"})
        self.migrate("prepare", self.old.address)
        self.old.launch(1798332600, "pending")
        self.assertEqual((self.held(), self.status()["Changes"]), ({"report": "release"}, []))
        self.status("-release")
        self.assertEqual(self.held(), {})
        wait_until(lambda: len(new.read("/v1/jobs?prefix=report/")) > 1, "the periodic job is launched")

    def test_status_stops_a_job_that_was_stopped_there(self) -> None:
        new = self.import_unpaused()
        self.old.job("report")["Stop"] = True
        self.assertIn('Job "report" is stopped', self.migrate("status", "-release", self.old.address, ARCHIVE))
        self.assertEqual((self.held(), new.read("/v1/job/report")["Stop"]), ({}, True))


if __name__ == "__main__":
    unittest.main()
