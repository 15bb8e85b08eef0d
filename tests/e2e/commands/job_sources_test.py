"""`job run` takes a job from standard input, from a URL and in HCL's JSON form, with variables and -check-index."""

from __future__ import annotations

import hashlib
import http.server
import json
import threading
import unittest
from typing import Any

import support

JOB = 'variable "who" {\n  default = "nobody"\n}\n' + support.job("web", count=0, more='meta {\n who = var.who\n }')


class Files(http.server.BaseHTTPRequestHandler):
    """Serves the job at /jobs/web.nomad and records requests."""

    asked: list[tuple[str, Any]] = []

    def do_GET(self) -> None:  # pylint: disable=invalid-name
        self.asked.append((self.path, self.headers))
        moved = {"/jobs/latest": "web.nomad", "/circle": "/circle", "/file": "file:///web.nomad",
                 "/elsewhere": f"http://localhost:{self.connection.getsockname()[1]}/jobs/web.nomad"}
        self.send_response(302 if self.path in moved else 200 if self.path == "/jobs/web.nomad" else 404)
        self.send_header("Location", moved.get(self.path, ""))
        self.end_headers()
        self.wfile.write(JOB.encode())

    def log_message(self, *_: Any, **__: Any) -> None:
        pass


class JobSourcesTest(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.dev = self.dev_agent()

    def registered(self, *arguments: str, stdin: str | None = None) -> str:
        """Runs the job and returns the value that its variable `who` received."""
        code, output, errors = self.dev.nomad("job", "run", "-detach", *arguments, stdin=stdin)
        self.assertEqual(code, 0, output + errors)
        return str(self.dev.read("/v1/job/web")["Meta"]["who"])

    def refusal(self, *arguments: str) -> str:
        code, _, errors = self.dev.nomad("job", "run", "-detach", *arguments)
        self.assertEqual(code, 1, errors)
        return str(errors)

    def test_standard_input_and_json(self) -> None:
        self.assertEqual(self.registered("-check-index", "0", "-var", "who=Ada", "-", stdin=JOB), "Ada")
        group = {"count": 0, "task": {"main": {"driver": "raw_exec", "config": {"command": "/bin/true"}}}}
        file = self.write("web.json", json.dumps(
            {"variable": {"who": {}}, "job": {"web": {"meta": {"who": "${var.who}"}, "group": {"work": group}}}}))
        values = self.write("values.hcl", 'who = "Grace"')
        self.assertIn("already exists", self.refusal("-check-index", "0", "-var-file", values, file))
        self.assertEqual(self.registered("-var-file", values, file), "Grace")

    def test_urls(self) -> None:
        server = http.server.HTTPServer(("127.0.0.1", 0), Files)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        site = f"http://me:hidden@127.0.0.1:{server.server_port}"

        token = self.dev.token or "for-nomad"
        self.assertEqual(self.registered("-token", token, "-var", "who=Ada", site + "/jobs/latest"), "Ada")
        self.assertEqual([(path, headers["Authorization"], headers["X-Nomad-Token"]) for path, headers in Files.asked],
                         [(path, "Basic bWU6aGlkZGVu", None) for path in ("/jobs/latest", "/jobs/web.nomad")])
        self.assertEqual(self.registered(site + "/elsewhere"), "nobody")
        self.assertIsNone(Files.asked[-1][1]["Authorization"])
        checked = site + "/jobs/web.nomad?checksum="
        self.assertEqual(self.registered(checked + "sha256:" + hashlib.sha256(JOB.encode()).hexdigest()), "nobody")
        for url, cause in [(checked + "sha256:00", "did not match"), (checked + "crc:00", "where TYPE is md5"),
                           (site + "/none", "bad response code: 404"), (site + "/circle", "after 10 redirects"),
                           (site + "/file", 'unsupported protocol scheme "file"')]:
            errors = self.refusal(url)
            self.assertIn(cause, errors)
            self.assertNotIn("hidden", errors)


if __name__ == "__main__":
    unittest.main()
