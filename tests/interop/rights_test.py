"""Calls every route with each kind of restricted token, and expects the same denials as from HashiCorp's Nomad.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

from typing import Any

from commands_test import OTHER, QUIET, Side, main, support, wait_until

ACL = QUIET + """
acl {
  enabled = true
}
"""

# Rules by policy name.
RULES = {
    "reads-default": 'namespace "default" { policy = "read" }',
    "writes-default": 'namespace "default" { policy = "write" }',
    "scales-default": 'namespace "default" { policy = "scale" }',
    "writes-other": 'namespace "other" { policy = "write" }',
    "denied": 'namespace "*" { policy = "write" }\nnamespace "default" { policy = "deny" }',
    "lists": 'namespace "default" { capabilities = ["list-jobs"] }',
    "submits": 'namespace "default" { capabilities = ["submit-job"] }',
    "logs": 'namespace "default" { capabilities = ["read-logs"] }',
    "files": 'namespace "default" { capabilities = ["read-fs"] }',
    "lifecycle": 'namespace "default" { capabilities = ["alloc-lifecycle"] }',
    "dispatches": 'namespace "default" { capabilities = ["dispatch-job"] }',
    "promotes": 'namespace "default" { capabilities = ["promote-deployment"] }',
    "reads-nodes": 'node { policy = "read" }',
    "writes-nodes": 'node { policy = "write" }',
    "reads-agents": 'agent { policy = "read" }',
    "writes-agents": 'agent { policy = "write" }',
    "reads-operator": 'operator { policy = "read" }',
    "writes-operator": 'operator { policy = "write" }',
    "reads-pools": 'node_pool "*" { policy = "read" }',
    "writes-pools": 'node_pool "*" { policy = "write" }',
}

NOBODY = "00000000-1111-2222-3333-444444444444"
JOB = {"Job": {"ID": "probe", "Datacenters": ["none"], "TaskGroups": [
    {"Name": "g", "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "true"}}]}]}}

# ALLOC, EVAL, DEPLOYMENT and NODE are placeholders for each side's IDs.
READS = """/v1/jobs /v1/jobs?namespace=* /v1/job/web /v1/job/web/versions /v1/job/web/allocations /v1/job/web/evaluations
/v1/job/web/deployments /v1/job/web/deployment /v1/job/web/summary /v1/job/web/services /v1/job/web/scale
/v1/nodes /v1/node/NODE /v1/node/NODE/allocations /v1/node/pools /v1/node/pool/default /v1/node/pool/default/nodes
/v1/node/pool/default/jobs /v1/allocations /v1/allocation/ALLOC /v1/allocation/ALLOC/services /v1/services
/v1/service/none /v1/evaluations /v1/evaluations/count /v1/evaluation/EVAL /v1/evaluation/EVAL/allocations /v1/deployments
/v1/deployment/DEPLOYMENT /v1/deployment/allocations/DEPLOYMENT /v1/client/fs/ls/ALLOC /v1/client/fs/stat/ALLOC?path=alloc
/v1/client/fs/cat/ALLOC?path=alloc/logs/main.stdout.0 /v1/client/fs/logs/ALLOC?task=main&type=stdout&plain=true
/v1/client/allocation/ALLOC/stats /v1/client/allocation/ALLOC/checks /v1/client/stats /v1/agent/self /v1/agent/members
/v1/agent/servers /v1/agent/health /v1/metrics /v1/status/leader /v1/status/peers /v1/regions
/v1/operator/raft/configuration /v1/operator/autopilot/configuration /v1/operator/autopilot/health
/v1/operator/scheduler/configuration /v1/scaling/policies /v1/namespaces /v1/namespace/default /v1/namespace/other
/v1/acl/policies /v1/acl/policy/lists /v1/acl/tokens /v1/acl/token/self /v1/acl/roles /v1/acl/auth-methods
/v1/acl/auth-method/none /v1/acl/binding-rules""".split()
WRITES: list[tuple[str, str, Any]] = [
    ("PUT", "/v1/jobs", JOB), ("PUT", "/v1/job/probe/plan", JOB), ("PUT", "/v1/validate/job", JOB),
    ("PUT", "/v1/jobs/parse", {"JobHCL": "job \"x\" {}"}),
    ("PUT", "/v1/job/none/evaluate", {"JobID": "none"}), ("DELETE", "/v1/job/none", None),
    ("PUT", "/v1/job/none/dispatch", {}), ("PUT", "/v1/job/none/periodic/force", {}),
    ("PUT", "/v1/job/none/revert", {"JobID": "none", "JobVersion": 1}),
    ("PUT", "/v1/job/none/stable", {"JobID": "none", "JobVersion": 1}),
    ("PUT", "/v1/job/none/scale", {"Target": {"Group": "g"}, "Count": 1}),
    ("PUT", f"/v1/node/{NOBODY}/evaluate", {}), ("PUT", f"/v1/node/{NOBODY}/eligibility", {"Eligibility": "eligible"}),
    ("PUT", f"/v1/node/{NOBODY}/drain", {}), ("PUT", f"/v1/node/{NOBODY}/purge", None),
    ("PUT", "/v1/node/pool/probe", {"Name": "probe"}), ("DELETE", "/v1/node/pool/none", None),
    ("PUT", "/v1/client/allocation/ALLOC/signal", {"Signal": "SIGCONT", "Task": "main"}),
    ("PUT", "/v1/deployment/fail/DEPLOYMENT", {}),
    ("PUT", "/v1/deployment/pause/DEPLOYMENT", {"DeploymentID": "DEPLOYMENT", "Pause": False}),
    ("PUT", "/v1/deployment/promote/DEPLOYMENT", {"DeploymentID": "DEPLOYMENT", "All": True}),
    ("PUT", "/v1/deployment/unblock/DEPLOYMENT", {"DeploymentID": "DEPLOYMENT"}),
    ("PUT", "/v1/system/gc", None), ("PUT", "/v1/system/reconcile/summaries", None),
    ("DELETE", "/v1/operator/raft/peer?id=none", None),
    ("PUT", "/v1/operator/autopilot/configuration", {"CleanupDeadServers": True}),
    ("PUT", "/v1/search", {"Prefix": "w", "Context": "jobs"}), ("PUT", "/v1/search", {"Prefix": "w", "Context": "nodes"}),
    ("PUT", "/v1/namespace/other", {"Name": "other"}), ("DELETE", "/v1/namespace/none", None),
    ("PUT", "/v1/acl/policy/lists", {"Name": "lists", "Rules": RULES["lists"]}), ("DELETE", "/v1/acl/policy/none", None),
    ("PUT", "/v1/acl/token", {"Type": "client", "Policies": ["lists"]}),
]


class Guarded(Side):
    """A side whose agent has ACLs enabled."""

    tokens: dict[str, str]
    ids: dict[str, str]

    def begin(self) -> None:
        self.tokens, self.ids = {"root": ""}, {}
        wait_until(lambda: self.send("PUT", "/v1/acl/bootstrap", "root").status == 200 and self.agent.token,
                   "there is a first token")
        super().begin()

    def send(self, method: str, path: str, holder: str, body: Any = None) -> Any:
        for word, found in self.ids.items():
            path = path.replace(word, found)
            if isinstance(body, dict):
                body = {key: found if value == word else value for key, value in body.items()}
        self.agent.token = self.tokens[holder]
        answer = self.agent.request(method, path, body)
        if path == "/v1/acl/bootstrap" and answer.status == 200:
            self.agent.token = self.tokens["root"] = answer.json()["SecretID"]
        return answer

    def prepare(self) -> None:
        self.send("PUT", "/v1/namespace/other", "root", {"Name": "other"})
        self.tokens["nobody"], self.tokens["wrong"] = "", NOBODY
        for name, rules in RULES.items():
            self.send("PUT", f"/v1/acl/policy/{name}", "root", {"Name": name, "Rules": rules})
            made = self.send("PUT", "/v1/acl/token", "root", {"Type": "client", "Policies": [name]})
            self.tokens[name] = made.json()["SecretID"]
        job = self.test.write("web.nomad.hcl", support.job("web"))
        with open(job, encoding="utf-8") as file:
            parsed = self.send("PUT", "/v1/jobs/parse", "root", {"JobHCL": file.read()}).json()
        self.send("PUT", "/v1/jobs", "root", {"Job": parsed})

        def runs() -> Any:
            found = self.send("GET", "/v1/job/web/allocations", "root").json()
            return found and found[0]["ClientStatus"] == "running" and found[0]
        alloc = wait_until(runs, "its job runs")
        deployment = wait_until(lambda: self.send("GET", "/v1/job/web/deployment", "root").json(), "there is a deployment")
        self.ids = {"ALLOC": alloc["ID"], "EVAL": alloc["EvalID"], "NODE": alloc["NodeID"], "DEPLOYMENT": deployment["ID"]}


class RightsTest(support.TestCase):
    def test_the_same_callers_are_refused(self) -> None:
        sides = [Guarded(self, "ours", support.NOMAD, ACL), Guarded(self, "theirs", OTHER, ACL)]
        for side in sides:
            side.prepare()

        # A denial is not always a 403. Nomad uses other status codes once a response has started, and reports an
        # allocation as unknown if the caller may not read it.
        def refused(answer: Any) -> bool:
            return answer.status == 403 or answer.text().endswith("Permission denied") or "Unknown alloc" in answer.text()
        differing = []
        for method, path, body in [("GET", one, None) for one in READS] + WRITES:
            for holder in sides[0].tokens:
                ours, theirs = [side.send(method, path, holder, body) for side in sides]
                if refused(ours) != refused(theirs):
                    differing.append(f"{method} {path} by {holder}: ours {ours.status} {ours.text()[:60]!r}, "
                                     f"theirs {theirs.status} {theirs.text()[:60]!r}")
        self.assertFalse(differing, "\n" + "\n".join(differing))


if __name__ == "__main__":
    main()
