"""Tokens, nodes and jobs have exactly the permissions granted to them."""

from __future__ import annotations

import base64
import http.client
import json
import re
import socket
import unittest
import urllib.parse
from pathlib import Path
from typing import Any

import advisories
import support
from advisories import block
from support import wait_until

IDLE_GROUP = {"Name": "work", "Count": 0, "Tasks": [{"Name": "main", "Driver": "raw_exec", "Config": {"command": "/bin/true"}}]}


def idle_job(name: str, namespace: str = "default", **fields: Any) -> dict[str, Any]:
    return {"Job": {"ID": name, "Namespace": namespace, "TaskGroups": [IDLE_GROUP], **fields}}


def chunk(data: bytes) -> bytes:
    return b"%x\r\n%s\r\n" % (len(data), data)


class RightsTest(advisories.TestCase):
    """`client` is in the node pool `default`, and `second` is in the pool `second`."""

    @classmethod
    def agent(cls, name: str, config: str) -> support.Agent:
        # Allow short-lived tokens, and make clients cache them for longer than any test runs.
        return super().agent(name, config.replace("acl {", 'acl {\n  token_min_expiration_ttl = "1s"\n  token_ttl = "1h"'))

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.second = cls.start_client("second", pool="second")

    def test_parent_id_is_cleared(self) -> None:
        self.put("/v1/var/nomad/jobs/parent", {"Items": {"password": "planted"}})
        self.put("/v1/var/nomad/jobs/orphan", {"Items": {"password": "own"}})
        job = self.put("/v1/jobs/parse", {"JobHCL": support.job("orphan", task="identity {\nfile = true\n}")})
        self.put("/v1/jobs", {"Job": {**job, "ParentID": "parent"}})
        identity = (self.task_folder(self.server.running("orphan")[0]) / "secrets/nomad_token").read_text()
        self.assertEqual(json.loads(base64.urlsafe_b64decode(identity.split(".")[1] + "=="))["nomad_job_id"], "orphan")
        self.assertEqual(self.ask(identity, "GET", "/v1/var/nomad/jobs/parent").status, 403)
        self.assertEqual(self.ask(identity, "GET", "/v1/var/nomad/jobs/orphan").status, 200)
        self.assertEqual(self.server.read("/v1/job/orphan")["ParentID"], "")

    def test_purging_needs_its_own_capability(self) -> None:
        self.put("/v1/jobs", idle_job("kept"))
        stops, purges = (self.token_with(name, f'namespace "default" {{ capabilities = ["{name}"] }}')
                         for name in ("deregister-job", "purge-job"))
        self.assertEqual(self.ask(stops, "DELETE", "/v1/job/kept?purge=true").status, 403)
        self.assertEqual(self.ask(stops, "DELETE", "/v1/job/kept").status, 200)
        self.assertTrue(self.server.read("/v1/job/kept")["Stop"])
        self.assertEqual(self.ask(purges, "DELETE", "/v1/job/kept?purge=true").status, 200)
        self.assertEqual(self.server.get("/v1/job/kept").status, 404)

    def test_workload_has_its_attached_policy(self) -> None:
        self.ok("job", "run", "-detach", "-", stdin=support.job("writer", task="identity {\nfile = true\n}"))
        identity = (self.task_folder(self.server.running("writer")[0]) / "secrets/nomad_token").read_text()
        write = ("PUT", "/v1/var/nomad/jobs/writer", {"Items": {"a": "b"}})
        self.assertEqual(self.ask(identity, *write).status, 403)
        rules = 'namespace "default" {\nvariables {\npath "nomad/jobs/*" { capabilities = ["write"] }\n}\n}'
        for job in ("writer", "stranger"):
            self.ok("acl", "policy", "apply", "-namespace", "default", "-job", job, f"for-{job}", "-", stdin=rules)
        with self.subTest("a pattern lets it write its own variable"):
            self.assertEqual(self.ask(identity, *write).status, 200)
            self.assertEqual(self.ask(identity, "GET", write[1]).status, 200)
            self.assertEqual(self.ask(identity, "DELETE", write[1]).status, 403)
        with self.subTest("it reads only its own policy"):
            self.assertEqual(re.findall(r"for-\w+", self.ok("acl", "policy", "self", "-token", identity)), ["for-writer"])
            self.assertEqual(self.ask(identity, "GET", "/v1/acl/policy/for-stranger").status, 403)

    def test_pool_reader_sees_own_namespaces_only(self) -> None:
        self.put("/v1/node/pool/listed", {"Name": "listed"})
        for name, namespace in (("shop", "default"), ("payroll", "other")):
            self.put("/v1/jobs", idle_job(name, namespace, NodePool="listed", Meta={"password": "planted"}))
        pool = 'node_pool "listed" { policy = "read" }\n'
        tokens = {"pool": self.token_with("pool", pool), "management": self.server.token,
                  "default": self.token_with("pool-and-default", pool + 'namespace "default" { policy = "read" }')}
        for token, namespace, expected in (("management", "*", ["payroll", "shop"]), ("default", "*", ["shop"]),
                                           ("default", "other", []), ("pool", "*", []), ("pool", "other", [])):
            for condition in ("", 'Meta.password matches "^plan"'):
                with self.subTest(token=token, namespace=namespace, filter=condition):
                    query = urllib.parse.urlencode({"namespace": namespace, "filter": condition})
                    answer = self.ask(tokens[token], "GET", f"/v1/node/pool/listed/jobs?{query}")
                    self.assertIn(answer.status, (200, 403), answer.text())
                    self.assertEqual(sorted(job["ID"] for job in answer.json()) if answer.status == 200 else [], expected)

    def test_node_identity_reads_no_jobs_or_files(self) -> None:
        def stored_identities() -> list[bytes]:
            files = [path for path in Path(self.second.data, "client").rglob("*") if path.is_file()]
            found = [one for path in files for one in re.findall(rb"eyJ[\w-]+\.eyJ[\w-]+\.[\w-]{86,342}", path.read_bytes())]
            return [one for one in found if b"nomad_node_id" in base64.urlsafe_b64decode(one.split(b".")[1] + b"==")]
        identity = wait_until(stored_identities, "the node has stored its identity")[-1].decode()
        alloc = self.running("private", script="echo planted | tee local/file; exec sleep 3600")["ID"]
        paths = ["job/private", f"allocation/{alloc}", f"client/fs/cat/{alloc}?path=main/local/file",
                 f"client/fs/readat/{alloc}?path=main/local/file&offset=0&limit=7",
                 f"client/fs/logs/{alloc}?task=main&type=stdout&plain=true"]
        for path in paths:
            wait_until(lambda path=path: "planted" in self.server.get(f"/v1/{path}").text(), f"an operator reads {path}")
        node = self.server.nodes()["second"]["ID"]
        secret = node + "/" + Path(self.second.data, "client/secret-id").read_text().strip()
        for kind, token in (("identity", identity), ("secret", secret)):
            self.assertEqual(self.ask(token, "GET", f"/v1/node/{node}").status, 200, f"the node's {kind} is valid")
            for agent in (self.server, self.client, self.second):
                with self.subTest(token=kind, agent=agent.name):
                    for path in [*paths, f"client/fs/ls/{alloc}?path=main/local"]:
                        self.assertIn(self.ask(token, "GET", f"/v1/{path}", agent=agent).status, (403, 404), path)
                    for path in ("jobs", "jobs?namespace=*", "allocations?namespace=*"):
                        self.assertNotIn("private", self.ask(token, "GET", f"/v1/{path}", agent=agent).text(), path)

    def test_client_refuses_an_expired_token(self) -> None:
        def token_that_the_client_took() -> str:
            token = self.put("/v1/acl/token", {"Type": "management", "ExpirationTTL": "2s"})["SecretID"]
            self.assertEqual(self.ask(token, "GET", "/v1/agent/self", agent=self.client).status, 200)
            return token
        token = wait_until(token_that_the_client_took, "the client takes a new token")
        wait_until(lambda: self.ask(token, "GET", "/v1/agent/self").status == 403, "the server refuses it")
        for path in ("/v1/agent/self", "/v1/client/stats", "/v1/client/metadata"):
            self.assertEqual(self.ask(token, "GET", path, agent=self.client).status, 403, path)

    def test_refused_client_gets_no_requests(self) -> None:
        node = self.server.nodes()["second"]["ID"]
        config = f'client {{\nenabled = true\nservers = ["127.0.0.1:{self.server.rpc}"]\n}}\n'
        stranger = self.agent("stranger", advisories.ACL + config)
        state = Path(stranger.data, "client")
        state.mkdir(parents=True)
        (state / "client-id").write_text(node)
        (state / "secret-id").write_text("11111111-2222-3333-4444-555555555555")
        stranger.start()
        self.addCleanup(stranger.crash)
        wait_until(lambda: "error registering" in stranger.output(), "the server refuses the stranger")
        for agent in (self.server, self.client):
            answer = agent.request("PUT", "/v1/client/metadata", {"NodeID": node, "Meta": {"through": agent.name}})
            self.assertEqual(answer.status, 200, answer.text())
            self.assertEqual(self.second.read("/v1/client/metadata")["Dynamic"], {"through": agent.name})

    def test_namespace_in_the_body_counts(self) -> None:
        tokens = {}
        for namespace in ("default", "other"):
            tokens[namespace] = self.token_with(f"writes-{namespace}", f'namespace "{namespace}" {{ policy = "write" }}')
            for age in ("old", "new"):
                self.put("/v1/jobs", idle_job("twin", namespace, Meta={"age": age}))
            self.put("/v1/jobs", idle_job("report", namespace, Type="batch", ParameterizedJob={}))

        def jobs_in_default() -> Any:
            return {job["ID"]: job["JobModifyIndex"] for job in self.server.read("/v1/jobs?namespace=default")}
        before = jobs_in_default()
        # The versions are 0 and 1 at first, and each revert adds one.
        for who, token, agent, version in (("management", self.server.token, self.server, 0),
                                           ("other", tokens["other"], self.client, 1)):
            for path, body in (("twin/revert", {"JobID": "twin", "JobVersion": version}), ("twin/evaluate", {"JobID": "twin"}),
                               ("report/dispatch", {"JobID": "report"})):
                with self.subTest(token=who, path=path):
                    request = ("PUT", f"/v1/job/{path}", {**body, "Namespace": "other"}, agent)
                    self.assertEqual(self.ask(tokens["default"], *request).status, 403)
                    answer = self.ask(token, *request)
                    self.assertEqual(answer.status, 200, answer.text())
                    evaluation = self.server.read(f"/v1/evaluation/{answer.json()['EvalID']}?namespace=other")
                    self.assertEqual(evaluation["Namespace"], "other")
            self.assertEqual(self.server.read("/v1/job/twin?namespace=other")["Meta"], {"age": ("old", "new")[version]})
        self.assertEqual(jobs_in_default(), before)

        for token, expected in ((self.server.token, ["default", "other"]), (tokens["other"], ["other"])):
            answer = self.ask(token, "PUT", "/v1/search/fuzzy", {"Text": "twin", "Context": "jobs", "Namespace": "*"})
            self.assertEqual(answer.status, 200, answer.text())
            self.assertEqual(sorted(match["Scope"][0] for match in answer.json()["Matches"]["jobs"]), expected)

    def begin_upload(self, agent: support.Agent, path: str, token: str, *headers: str) -> socket.socket:
        """Sends the request headers without the body."""
        connection = socket.create_connection(("127.0.0.1", agent.http), timeout=support.PATIENCE)
        self.addCleanup(connection.close)
        lines = [f"PUT {path} HTTP/1.1", "Host: nomad", *([f"X-Nomad-Token: {token}"] if token else []), *headers, "", ""]
        connection.sendall("\r\n".join(lines).encode())
        return connection

    def next_status(self, connection: socket.socket) -> int:
        """Reads the headers of one response, which may be a `100 Continue`."""
        with connection.makefile("rb", buffering=0) as stream:
            status = int(stream.readline().split()[1])
            http.client.parse_headers(stream)
        return status

    def test_body_is_not_kept_without_a_token(self) -> None:
        # The body is never completed, so an agent that waits for it would not respond.
        reader = self.token_with("reads", 'namespace "default" { policy = "read" }')
        unknown = "11111111-2222-3333-4444-555555555555"
        for agent in (self.server, self.client):
            for path, size, tokens in (("/v1/operator/snapshot", 300 << 20, ("", unknown, reader)),
                                       ("/v1/jobs", 10 << 20, ("", unknown))):
                for token in tokens:
                    what = f"{path} at {agent.name} with the token {token!r}"
                    for more in (["Expect: 100-continue"], []):
                        with self.begin_upload(agent, path, token, f"Content-Length: {size}", *more) as connection:
                            self.assertEqual(self.next_status(connection), 403, f"{what} {more}")
                    with self.begin_upload(agent, path, token, "Transfer-Encoding: chunked") as connection:
                        connection.sendall(chunk(b" " * (65 << 10)))
                        self.assertEqual(self.next_status(connection), 403, f"{what}, chunked")

    def test_large_job_with_a_token_passes_through_a_client(self) -> None:
        token = self.token_with("submits", 'namespace "other" { capabilities = ["submit-job"] }')
        text = "".join(f"{number:09} " for number in range(100_000))
        for name in ("length", "chunked", "length-continue", "chunked-continue"):
            with self.subTest(name):
                body = json.dumps(idle_job(name, "other", Meta={"text": text})).encode()
                headers = [f"Content-Length: {len(body)}"]
                if "chunked" in name:
                    headers = ["Transfer-Encoding: chunked"]
                    body = b"".join(chunk(body[at:at + 50_000]) for at in range(0, len(body), 50_000)) + chunk(b"")
                if "continue" in name:
                    headers.append("Expect: 100-continue")
                connection = self.begin_upload(self.client, "/v1/jobs", token, *headers)
                if "continue" in name:
                    self.assertEqual(self.next_status(connection), 100)
                connection.sendall(body)
                self.assertEqual(self.next_status(connection), 200)
                self.assertTrue(self.server.read(f"/v1/job/{name}?namespace=other")["Meta"]["text"] == text, "the text differs")

    def test_data_migrates_between_clients(self) -> None:
        script = ("cat ../alloc/data/note local/note; echo shared >../alloc/data/note; echo own >local/note; "
                  "echo end; exec sleep 3600")
        for node, expected in (("client", "end\n"), ("second", "shared\nown\nend\n")):
            text = support.job("keeper", script, more='node_pool = "all"',
                               group=block("constraint", attribute="${node.unique.name}", value=node))
            self.ok("job", "run", "-detach", "-", stdin=text.replace("size = 10", "size = 10\nsticky = true\nmigrate = true"))

            def printed(node: str = node) -> tuple[str, Any]:
                alloc, = (one for one in self.server.allocs("keeper", "running") if one["NodeName"] == node)
                self.assertIn("end\n", output := self.server.logs(alloc))
                return output, alloc["TaskStates"]
            output, states = wait_until(printed, f"the task prints on {node}")
            self.assertEqual(output, expected, states)

    def test_template_reads_services(self) -> None:
        service = 'network {\nport "http" {}\n}\n' + block("service", name="web", provider="nomad", port="http")
        self.running("web", "other", group=service, more='node_pool = "second"')
        registered, = wait_until(lambda: self.server.read("/v1/service/web?namespace=other"), "the service is registered")
        data = '{{ range nomadServices }}{{ .Name }}{{ end }} {{ range nomadService "web" }}{{ .Port }}{{ end }}'
        alloc = self.running("proxy", "other", task=block("template", destination="local/out", data=data))
        self.assertEqual((self.task_folder(alloc) / "local/out").read_text(), f"web {registered['Port']}")


if __name__ == "__main__":
    unittest.main()
