"""The cluster and web server shared by the tests for Nomad's security advisories.

tests/security/nomad_changelog.toml maps the advisories to tests.
"""

from __future__ import annotations

import functools
import http.server
import json
import tempfile
import threading
import unittest
import urllib.request
from pathlib import Path
from typing import Any

import support
from support import wait_until

ACL = 'acl {\n  enabled = true\n  replication_token = "planted-replication"\n}\n'
PRIVATE_VARIABLES = """AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN CONSUL_HTTP_TOKEN CONSUL_TOKEN
CONSUL_LICENSE CONSUL_LICENSE_PATH GOOGLE_APPLICATION_CREDENTIALS GOOGLE_OAUTH_ACCESS_TOKEN NOMAD_LICENSE
NOMAD_LICENSE_PATH NOMAD_TOKEN VAULT_LICENSE VAULT_LICENSE_PATH VAULT_TOKEN""".split()


class Handler(http.server.SimpleHTTPRequestHandler):
    """Serves a folder. A function in the server's `routes` overrides the response for its path."""

    def do_GET(self) -> None:
        route = self.server.routes.get(self.path.partition("?")[0])
        if route:
            route(self)
        else:
            super().do_GET()

    def answer(self, body: Any, status: int = 200, headers: dict[str, str] | None = None) -> None:
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in {"Content-Length": str(len(data)), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *_: Any) -> None:
        pass


def block(kind: str, **fields: str) -> str:
    """Returns an HCL block with the given string attributes."""
    return kind + " {\n" + "".join(f"{name} = {json.dumps(value)}\n" for name, value in fields.items()) + "}\n"


class TestCase(unittest.TestCase):
    """All tests of a class share one server and one client with ACLs, so job and policy names must be unique."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = Path(tempfile.mkdtemp(prefix="nomad-e2e-"))
        cls.folder.chmod(0o755)
        cls.agents = []
        cls.addClassCleanup(cls.clean)

        cls.served = cls.folder / "served"
        cls.served.mkdir()
        web = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Handler, directory=cls.served))
        cls.routes = web.routes = {}
        cls.url = f"http://127.0.0.1:{web.server_port}"
        threading.Thread(target=web.serve_forever, daemon=True).start()
        cls.addClassCleanup(web.server_close)
        cls.addClassCleanup(web.shutdown)

        cls.server = cls.agent("server", ACL + "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n").start().answers()
        made = wait_until(lambda: (found := cls.server.request("PUT", "/v1/acl/bootstrap")).status == 200 and found,
                          "the first token is made")
        cls.server.token = made.json()["SecretID"]
        assert cls.server.request("PUT", "/v1/namespace/other", {"Name": "other"}).status == 200
        cls.client = cls.start_client("client")

    @classmethod
    def agent(cls, name: str, config: str) -> support.Agent:
        cls.agents.append(support.Agent(str(cls.folder), name, config))
        return cls.agents[-1]

    @classmethod
    def start_client(cls, name: str, pool: str = "default") -> support.Agent:
        client = cls.agent(name, ACL + f'client {{\n  enabled = true\n  node_pool = "{pool}"\n'
                                       f'  servers = ["127.0.0.1:{cls.server.rpc}"]\n}}\n')
        client.start(through=["env", "SHARED=shared", *(f"{one}=planted-environment" for one in PRIVATE_VARIABLES)])
        client.token = cls.server.token
        cls.server.node_is(name, "ready")
        return client

    @classmethod
    def clean(cls) -> None:
        for agent in cls.agents:
            if agent.runs():
                agent.crash()
        wait_until(lambda: [one.kill() for one in support.processes_in(str(cls.folder))] == [], "no process is left")
        support.remove_folder(str(cls.folder))

    def ok(self, *words: str, stdin: str | None = None) -> str:
        code, output, errors = self.server.nomad(*words, stdin=stdin)
        self.assertEqual(code, 0, f"{words}: {output}{errors}")
        return output

    def put(self, path: str, body: Any) -> Any:
        answer = self.server.request("PUT", path, body)
        self.assertEqual(answer.status, 200, answer.text())
        return answer.json() if answer.body else None

    def token_with(self, name: str, rules: str) -> str:
        self.put(f"/v1/acl/policy/{name}", {"Name": name, "Rules": rules})
        return self.put("/v1/acl/token", {"Type": "client", "Policies": [name]})["SecretID"]

    def ask(self, token: str, method: str, path: str, body: Any = None, agent: Any = None) -> support.Response:
        agent = agent or self.server
        before, agent.token = agent.token, token
        try:
            return agent.request(method, path, body)
        finally:
            agent.token = before

    def open(self, path: str, token: str = "") -> Any:
        """Returns a response whose body has not been read yet."""
        request = urllib.request.Request(self.server.address + path, headers={"X-Nomad-Token": token or self.server.token})
        answer = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=support.PATIENCE)
        self.addCleanup(answer.close)
        return answer

    def events_until(self, query: str, last: str, token: str = "") -> str:
        """Returns the event stream from its start up to the first line that contains `last`."""
        text = ""
        for line in self.open("/v1/event/stream?index=1&" + query, token):
            text += line.decode()
            if last in text:
                return text
        self.fail(f"the stream ended without {last}: {text}")

    def submit(self, name: str, namespace: str = "default", **parts: Any) -> None:
        self.ok("job", "run", "-detach", "-namespace", namespace, "-", stdin=support.job(name, **parts))

    def running(self, name: str, namespace: str = "default", **parts: Any) -> dict[str, Any]:
        """Submits a job and waits for its allocation."""
        self.submit(name, namespace, **parts)
        path = f"/v1/job/{name}/allocations?namespace={namespace}"
        return wait_until(lambda: [one for one in self.server.read(path) if one["ClientStatus"] == "running"],
                          f"{name} runs")[0]

    def task_folder(self, alloc: dict[str, Any]) -> Path:
        return Path(self.client.data, "alloc", alloc["ID"], "main")

    def task_reports(self, name: str, words: str) -> dict[str, Any]:
        """Waits for an allocation of the job whose task events contain `words`."""
        def look() -> dict[str, Any]:
            alloc = self.server.allocs(name)[-1]
            self.assertIn(words, str(alloc["TaskStates"]))
            return alloc
        return wait_until(look, f"an event of {name} says {words}")
