"""Tests `nomad operator migrate check` against a fake Nomad 2.0.5 API and a snapshot saved by Nomad."""

from __future__ import annotations

import http.server
import json
import os
import pathlib
import ssl
import threading
import unittest
import urllib.parse

import certificates
import support

ARCHIVE = pathlib.Path(__file__).resolve().parents[2] / "core/migration/data/shop.snap"
PAGE = 2  # Nomad may return fewer items than requested


def stored(name, namespace="default", task=None, **more):
    """Returns a job in the format of Nomad's API, including server defaults."""
    return {
        "ID": name, "Name": name, "Namespace": namespace, "Region": "global", "Type": "service", "Status": "running",
        "ParentID": "", "Datacenters": ["*"], "Multiregion": None, "Update": {"MaxParallel": 1, "Stagger": 30 * 10**9},
        "TaskGroups": [{
            "Name": "all", "Count": 1, "Services": [{"Name": "web", "Provider": "nomad", "Namespace": namespace}],
            "Tasks": [{"Name": "main", "Driver": "docker", "Config": {"image": "web:1", "cpu_cfs_period": "${PERIOD}"},
                       "Identity": {"Name": "default", "Audience": ["nomadproject.io"]}, "Unused": None, **(task or {})}]}],
        **more}


class NomadDouble(http.server.ThreadingHTTPServer):
    """Accepts the tokens "management" and "reader". The reader can only see the "default" namespace."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.address = f"http://127.0.0.1:{self.server_port}"
        self.jobs = [stored("web"), stored("shop", "team"), stored("a?b/c", "team")]
        self.requests = []
        self.failing = {}
        self.endless = False
        self.answers = {
            "/v1/agent/members": {"ServerRegion": "global", "Members": [
                {"Name": "one.global", "Status": "alive", "Tags": {"region": "global", "build": "2.0.5"}}]},
            "/v1/agent/self": {"config": {"Region": "global", "Server": {"Enabled": True}, "KEKProviders": []}},
            "/v1/namespaces": [{"Name": "default", "Hash": "AAAA", "Quota": ""}],
            "/v1/node/pools": [{"Name": "default", "NodeIdentityTTL": 86400 * 10**9}],
            "/v1/deployments": [{"ID": "d", "Namespace": "default", "JobID": "web", "Status": "successful"}],
            "/v1/vars": [{"Namespace": "team", "Path": "plain", "Lock": None}],
            "/v1/acl/policies": [],
            "/v1/nodes": [{"Name": "oak", "Attributes": {"os.name": "debian"},
                           "Drivers": {"exec": {"Detected": True}, "lxc": {"Detected": False}}}],
        }

    def answer(self, path, query, token):
        if token not in ("management", "reader"):
            return 403, "Permission denied"
        if path in self.failing:
            return self.failing[path]
        if path == "/v1/acl/token/self":
            return 200, {"AccessorID": "a", "Type": "management" if token == "management" else "client"}
        seen = [job for job in self.jobs if token == "management" or job["Namespace"] == "default"]
        seen = [job for job in seen if query.get("namespace", "default") in ("*", job["Namespace"])]
        if path == "/v1/jobs":
            return 200, [{key: job[key] for key in ("ID", "Namespace", "Type", "Status", "ParentID")} for job in seen]
        if path.startswith("/v1/job/"):
            return next(((200, job) for job in seen if path == "/v1/job/" + job["ID"]), (404, "job not found"))
        return (200, self.answers[path]) if path in self.answers else (501, "Nomad Enterprise only endpoint")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        target = urllib.parse.urlsplit(self.path)
        query = dict(urllib.parse.parse_qsl(target.query))
        status, body = self.server.answer(urllib.parse.unquote(target.path), query, self.headers["X-Nomad-Token"])
        self.send_response(status)
        if isinstance(body, list):
            start = int(query.get("next_token", 0))
            if self.server.endless or start + PAGE < len(body):
                self.send_header("X-Nomad-NextToken", "0" if self.server.endless else str(start + PAGE))
            body = body[start:start + PAGE]
        data = (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def log_request(self, *_):
        self.server.requests.append(self.command)


def check(*arguments, token="management"):
    return support.run(["operator", "migrate", "check", "-token", token, *arguments])


def findings(section):
    return [(one["Severity"], one["Kind"]) for one in section]


class AddressTest(support.TestCase):
    def setUp(self):
        super().setUp()
        self.nomad = NomadDouble()
        self.addCleanup(self.nomad.server_close)

    def serve(self):
        threading.Thread(target=self.nomad.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.nomad.shutdown)

    def report(self, code, *flags, token="management"):
        got, output, errors = check("-json", *flags, self.nomad.address, token=token)
        self.assertEqual(got, code, output + errors)
        self.assertEqual(set(self.nomad.requests), {"GET"})
        return json.loads(output)

    def test_all_namespaces_and_pages_are_read(self):
        self.nomad.jobs.append(stored("web/dispatch-1", ParentID="web", Status="dead", task={"Driver": "lxc"}))
        self.serve()
        report = self.report(0)
        self.assertEqual([(job["Namespace"], job["ID"], job["Verdict"], job["Findings"]) for job in report["Jobs"]],
                         [("default", "web", "runs", []), ("team", "shop", "runs", []), ("team", "a?b/c", "runs", [])])
        self.assertEqual((report["Verdict"], report["Cluster"], report["EndedLaunches"]), ("runs", [], 1))
        self.assertIn("Jobs checked: 3 (runs: 3, differs: 0, blocked: 0)", check(self.nomad.address)[1])

    def test_a_job_that_adopt_refuses_is_blocked_until_it_is_stopped(self):
        def with_volume(name, **more):
            job = stored(name, **more)
            job["TaskGroups"][0]["Volumes"] = {"v": {"Name": "v", "Type": "csi", "Source": "disk",
                                                     "AttachmentMode": "file-system", "AccessMode": "single-node-writer"}}
            return job

        plugin = {"CSIPluginConfig": {"ID": "disks", "Type": "node", "MountDir": "/csi"}}
        self.nomad.jobs = [with_volume("a"), with_volume("b", Stop=True), with_volume("c", Status="dead"),
                           stored("d", task=plugin)]
        self.serve()
        self.assertEqual({job["ID"]: findings(job["Findings"]) for job in self.report(2)["Jobs"]},
                         {"a": [("blocked", "csi")], "b": [("note", "csi")], "c": [("note", "csi")], "d": [("blocked", "csi")]})

    def test_what_only_older_or_newer_releases_do(self):
        self.nomad.answers["/v1/agent/members"]["Members"][0]["Tags"]["build"] = "1.9.7"
        self.nomad.answers["/v1/nodes"].append({"Name": "elm"})
        self.nomad.jobs = [stored("app", task={"Templates": [{"DestPath": "a", "EmbeddedTmpl": '{{ nomadService "db" }}'}]})]
        self.serve()
        self.assertEqual(findings(self.report(2)["Cluster"]), [("blocked", "services")])
        self.nomad.answers["/v1/agent/self"]["config"]["Server"]["HeartbeatGrace"] = 86400 * 10**9
        self.report(0)
        self.nomad.answers["/v1/node/pools"][0]["LaterQueue"] = {"Fifo": {}}
        self.assertIn("LaterQueue", self.report(3)["Cluster"][0]["Message"])
        self.nomad.jobs = [stored("app", task={"Vault": {"Policies": ["tasks"]}})]
        self.assertIn(("blocked", "vault"), findings(self.report(2)["Jobs"][0]["Findings"]))

    def test_a_job_with_an_external_driver_runs(self):
        self.nomad.jobs = [stored("box", task={"Driver": "lxc", "Config": {"template": "busybox"}})]
        self.serve()
        job, = self.report(0)["Jobs"]
        self.assertEqual((job["Verdict"], findings(job["Findings"])), ("runs", [("note", "driver")]))
        self.assertIn('the driver "lxc" in plugin_dir', job["Findings"][0]["Message"])

    def test_each_job_has_its_reasons(self):
        cases = {
            "config": ({"Config": {"image": "a", "mount": [{"colour": "red"}]}}, "blocked", "mount[0].colour"),
            "template": ({"Templates": [{"DestPath": "a", "EmbeddedTmpl": "{{ nothing }}"}]}, "blocked", "nothing"),
            "invalid": ({"KillTimeout": -1}, "blocked", "KillTimeout"),
            "unreadable": ({"Leader": "yes"}, "blocked", "Leader"),
            "ignored": ({"Resources": {"NUMA": {"Affinity": "prefer"}}}, "differs", "numa"),
            "dropped": ({"Gpu": {"Count": 1}}, "differs", "TaskGroups[all].Tasks[main].Gpu"),
        }
        self.nomad.jobs = [stored(kind, task=task) for kind, (task, _, _) in cases.items()]
        self.serve()
        for job, (kind, (_, verdict, words)) in zip(self.report(2)["Jobs"], cases.items(), strict=True):
            self.assertEqual((job["Verdict"], findings(job["Findings"])), (verdict, [(verdict, kind)]), job)
            self.assertIn(words, job["Findings"][0]["Message"])
        self.assertIn('Job "config" in namespace "default"\n  blocked: ', check(self.nomad.address)[1])
        self.nomad.jobs = self.nomad.jobs[-2:]
        self.assertEqual(self.report(3)["Verdict"], "differs")

    def test_what_clients_would_refuse(self):
        def podman(**config):
            return {"Driver": "podman", "Config": {"image": "redis", **config}}

        def artifact(source, **options):
            return {"Artifacts": [{"GetterSource": source, "GetterOptions": options}]}

        refused = [podman(image="oci-archive:https://example.com/${NOMAD_DC}.tar"), podman(shm_size="much"),
                   podman(network_mode="host", static_mac="02:00:00:00:00:01"), artifact("s3::https://example.com"),
                   artifact("gcs::https://example.com/a"), artifact("ftp://example.com/${meta.a}")]
        taken = [artifact("gcs::https://www.googleapis.com/${meta.a}"), artifact("www.googleapis.com/storage/v1/${meta.a}"),
                 artifact("hg::http://example.com/a", rev="${meta.a}"), artifact("shop.s3.amazonaws.com/${meta.a}"),
                 artifact("s3::https://${meta.host}/a/b"), artifact("s3://${meta.bucket}/a"),
                 podman(image="${meta.registry}/a@${meta.digest}", ports=["http"], shm_size="${meta.size}"),
                 podman(image="oci-archive:${NOMAD_TASK_DIR}/a.tar"), artifact("${meta.source}"),
                 artifact("https://${meta.host}/a//${meta.folder}"), artifact("github.com/${meta.repository}"),
                 artifact("git@github.com:shop/${meta.a}"), artifact("git::https://example.com/a", depth="${meta.depth}")]
        self.nomad.jobs = [stored(f"job-{index}", task=task) for index, task in enumerate(refused + taken)]
        self.serve()
        for job, verdict in zip(self.report(2)["Jobs"], ["blocked"] * len(refused) + ["runs"] * len(taken), strict=True):
            self.assertEqual(job["Verdict"], verdict, job)

    def test_jobs_that_need_the_cloud_setting(self):
        def artifact(source, **options):
            return {"Artifacts": [{"GetterSource": source, "GetterOptions": options}]}

        cases = [({"Constraints": [{"LTarget": "${attr.platform.aws.instance-type}", "RTarget": "m5", "Operand": "="}]}, ["aws"]),
                 ({"Templates": [{"EmbeddedTmpl": '{{ env "attr.unique.platform.gce.id" }}', "DestPath": "local/a"}]}, ["gce"]),
                 (artifact("shop.s3.amazonaws.com/a"), ["aws"]),
                 (artifact("gcs::https://www.googleapis.com/storage/v1/b/a"), ["gce"]),
                 (artifact("shop.s3.amazonaws.com/a", aws_access_key_id="a", aws_access_key_secret="b"), []),
                 (artifact("s3::http://minio:9000/b/a"), []), ({"Env": {"A": "platform.aws.x"}}, [])]
        self.nomad.jobs = [stored(f"job-{index}", task=task) for index, (task, _) in enumerate(cases)]
        self.serve()
        for job, (_, clouds) in zip(self.report(0)["Jobs"], cases, strict=True):
            self.assertEqual(findings(job["Findings"]), [("note", "cloud")] * len(clouds), job)
            for finding, cloud in zip(job["Findings"], clouds):
                self.assertIn(f'client.cloud = "{cloud}"', finding["Message"])

    def test_what_an_import_would_hold_or_leave_behind(self):
        answers = self.nomad.answers
        self.nomad.jobs = [stored("nightly", Type="batch", Update=None, Periodic={"Enabled": True, "Specs": ["@daily"]})]
        answers["/v1/deployments"].append({"ID": "e", "Namespace": "team", "JobID": "shop", "Status": "paused"})
        answers["/v1/vars"].append({"Namespace": "team", "Path": "leader", "Lock": {"ID": "holder"}})
        self.serve()
        report = self.report(3)
        self.assertEqual(findings(report["Jobs"][0]["Findings"]), [("note", "held")])
        self.assertEqual(findings(report["Cluster"]), [("differs", "import"), ("note", "deployment")])
        self.assertIn("Lock on team/leader", report["Cluster"][0]["Message"])
        answers["/v1/acl/policies"] = [{"Name": "odd"}]
        answers["/v1/acl/policy/odd"] = {"Name": "odd", "Rules": 'namespace "a" { policy = "some" }'}
        self.assertIn("ACLPolicy odd", self.report(2)["Cluster"][0]["Message"])

    def test_what_concerns_the_cluster(self):
        answers = self.nomad.answers
        answers["/v1/agent/members"]["Members"] += [
            {"Name": "two.global", "Status": "alive", "Tags": {"region": "global", "build": "1.8.4+ent"}},
            {"Name": "far.west", "Status": "alive", "Tags": {"region": "west", "build": "0.9.0"}}]
        answers["/v1/agent/self"]["config"]["KEKProviders"] = [{"Provider": "awskms", "Active": True}]
        answers["/v1/namespaces"].append({"Name": "team", "Quota": "small", "VaultConfiguration": {"Default": "a"}})
        answers["/v1/sentinel/policies"] = [{"Name": "no-root"}]
        answers["/v1/nodes"] += [
            {"Name": "elm", "Attributes": {"os.name": "Microsoft Windows Server 2022"}},
            {"Name": "ash", "Drivers": {"lxc": {"Detected": True}},
             "NodeResources": {"Devices": [{"Vendor": "nvidia", "Type": "gpu", "Name": "T4"}]}}]
        self.serve()
        cluster = self.report(2)["Cluster"]
        self.assertEqual(findings(cluster), [
            ("blocked", "keyring"), ("blocked", "os"), ("blocked", "version"), ("differs", "dropped"),
            *[("differs", "enterprise")] * 3, ("note", "device"), ("note", "driver"), ("note", "region")])
        for words in ("awskms", "(elm)", "(two.global)", "nvidia/gpu/T4", "(ash)", "VaultConfiguration", "(no-root)", "(west)"):
            self.assertIn(words, json.dumps(cluster))

    def test_what_is_not_read_gives_no_verdict(self):
        self.serve()
        report = self.report(1, token="reader")
        self.assertEqual((report["Verdict"], [job["ID"] for job in report["Jobs"]]), ("incomplete", ["web"]))
        self.assertIn("management token", report["NotChecked"][0])
        self.assertEqual(check(self.nomad.address, token="wrong")[:2], (1, ""))
        for path in ("/v1/jobs", "/v1/job/shop", *self.nomad.answers):
            for failure in ((500, "No cluster leader"), (200, {}), (200, "<html>")):
                self.nomad.failing = {path: failure}
                self.assertEqual(self.report(1)["Verdict"], "incomplete", (path, failure))
        self.nomad.failing = {"/v1/acl/token/self": (400, "ACL support disabled"), "/v1/job/shop": (404, "job not found")}
        self.assertEqual(len(self.report(0)["Jobs"]), 2)
        self.nomad.endless = True
        self.assertIn("pagination did not terminate", self.report(1)["NotChecked"][0])

    def test_the_flags_for_tls_count(self):
        authority = certificates.Authority(os.path.join(self.folder, "tls"))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*authority.make("server"))
        self.nomad.socket = context.wrap_socket(self.nomad.socket, server_side=True)
        self.nomad.address = self.nomad.address.replace("http:", "https:")
        self.serve()
        self.assertEqual(self.report(0, "-ca-cert", authority.ca)["Verdict"], "runs")
        self.assertEqual(check(self.nomad.address)[:2], (1, ""))


class ArchiveTest(support.TestCase):
    def test_an_archive_of_nomad_is_judged_and_stays_as_it_is(self):
        before = ARCHIVE.read_bytes()
        code, output, errors = check("-json", str(ARCHIVE))
        self.assertEqual(code, 3, output + errors)
        left = json.loads(support.run(["operator", "snapshot", "inspect", "-json", str(ARCHIVE)])[1])["LeftBehind"]
        self.assertEqual([one["Message"].split(". ")[0] for one in json.loads(output)["Cluster"] if one["Kind"] == "import"],
                         [f"Cannot be imported: {one}" for one in sorted(left)])
        verdicts = {job["ID"]: job["Verdict"] for job in json.loads(output)["Jobs"]}
        self.assertLessEqual({one.name.split(".")[0] for one in (ARCHIVE.parent / "jobs").iterdir()}, set(verdicts))
        self.assertEqual([verdicts[name] for name in ("web", "report", "collector")], ["runs"] * 3)
        self.assertEqual(ARCHIVE.read_bytes(), before)

    def test_what_is_no_whole_archive_of_nomad_is_refused(self):
        damaged = pathlib.Path(self.folder, "damaged.snap")
        damaged.write_bytes(ARCHIVE.read_bytes()[:-200])
        ours = ARCHIVE.parents[2] / "server/first-release/state.snap"
        for source, words in ((damaged, "Error"), (ours, "not by HashiCorp's Nomad"), ("absent:4646", "begins with http://")):
            code, output, errors = check(str(source))
            self.assertEqual((code, output), (1, ""))
            self.assertIn(words, errors)


if __name__ == "__main__":
    unittest.main()
