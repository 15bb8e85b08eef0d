"""Tests the problem webhook when it fails, its test command and the heartbeat, and the real ntfy and Alertmanager."""

from __future__ import annotations

import base64
import http.server
import json
import os
import shutil
import signal
import subprocess
import threading
import unittest
import urllib.request
from typing import Any

import support
from cluster import Cluster
from support import wait_until

NTFY = os.environ.get("NTFY_BIN", "")
ALERTMANAGER = shutil.which("prometheus-alertmanager") or ""
SERVER = "server {\n enabled = true\n bootstrap_expect = 1\n}\n"


def telemetry(**settings: str) -> str:
    lines = "".join(f'  problem_{name} = "{value}"\n' for name, value in settings.items())
    return f'telemetry {{\n  problem_interval = "200ms"\n{lines}}}\n'


def read(url: str) -> str:
    """Returns nothing while the server is starting."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as response:
            return str(response.read().decode())
    except OSError:
        return ""


class Receiver(http.server.ThreadingHTTPServer):
    """Redirects /moved-secret to a web page, knows no /missing-secret, and accepts all else."""

    def __init__(self) -> None:
        self.requests: list[tuple[str, str, str]] = []  # the method and path, the authorization, the body
        receiver = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
                receiver.requests.append((f"{self.command} {self.path}", self.headers["Authorization"], body))
                self.send_response_only({"/moved-secret": 301, "/missing-secret": 404}.get(self.path, 200))
                self.send_header("Location", "/page")
                self.end_headers()
                self.wfile.write(f"This is {self.path}".encode())

            do_GET = do_POST

        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def bodies(self, request: str) -> list[str]:
        return [body for line, _, body in self.requests if line == request]


class WebhookCase(support.TestCase):
    """The servers have no clients, so every job is a problem."""

    def receiver(self) -> Receiver:
        receiver = Receiver()
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        return receiver

    def server(self, **settings: str) -> Any:
        server = self.agent("server", SERVER + telemetry(**settings)).start().answers()
        wait_until(lambda: server.get("/v1/jobs").status == 200, "the server leads")
        return server

    def program(self, *words: str) -> subprocess.Popen[bytes]:
        process = subprocess.Popen(words)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def kinds(self, agent: Any) -> list[str]:
        return [one["Kind"] for one in agent.read("/v1/overview?stale=true")["RootCauses"]]


class WebhookTest(WebhookCase):
    def test_a_redirect_is_a_problem_until_a_reload_corrects_the_url(self) -> None:
        hook = self.receiver()
        cluster = Cluster(self, clients=0, more=telemetry(webhook_url=f"{hook.url}/moved-secret"))
        self.run_job(cluster.leader(), "database")
        follower = cluster.followers()[0]
        wait_until(lambda: "webhook-failing" in self.kinds(follower), "a follower knows of the failure")
        self.assertIn("status 301, a redirect to another path", follower.nomad("operator", "problems")[1])
        code, output, _ = follower.nomad("operator", "webhook", "test", f"-server={follower.name}")
        self.assertEqual(code, 2)
        self.assertIn(f'Sent by server "{follower.name}" in the format "json"\nWebhook: failed: status 301', output)
        self.assertEqual(hook.bodies("GET /page"), [])

        cluster.leader().crash()
        leader = cluster.leader()

        def failing_servers() -> list[str]:
            problems = leader.read("/v1/overview")["Problems"]
            return [one["Server"] for one in problems if one["Kind"] == "webhook-failing"]

        wait_until(lambda: failing_servers() == [leader.name], "only the new leader reports the failure")
        with open(leader.config, encoding="utf-8") as file:
            corrected = file.read().replace('/moved-secret"', '/chat"\nproblem_webhook_format = "google-chat"')
        with open(leader.config, "w", encoding="utf-8") as file:
            file.write(corrected)
        leader.signal(signal.SIGHUP)
        wait_until(lambda: "(database@default)" in "".join(hook.bodies("POST /chat")), "the problem arrives")
        self.assertEqual(list(json.loads(hook.bodies("POST /chat")[0])), ["text"])
        wait_until(lambda: not any("webhook-failing" in self.kinds(one) for one in cluster.living()), "the failure ends")
        self.assertNotIn("only after a restart", leader.output())

    def test_the_heartbeat_stops_while_the_webhook_fails(self) -> None:
        hook = self.receiver()
        server = self.server(webhook_url=f"{hook.url}/missing-secret", webhook_token="token",
                             heartbeat_url=f"{hook.url}/beat-secret")
        wait_until(lambda: len(hook.bodies("GET /beat-secret")) >= 2, "heartbeats arrive")
        self.assertEqual({token for _, token, _ in hook.requests}, {None})
        self.run_job(server, "database")
        wait_until(lambda: len(hook.bodies("POST /missing-secret")) >= 4, "the webhook fails")
        beats = len(hook.bodies("GET /beat-secret"))
        wait_until(lambda: len(hook.bodies("POST /missing-secret")) >= 6, "more than a heartbeat's interval passes")
        self.assertEqual(len(hook.bodies("GET /beat-secret")), beats)
        shown = server.nomad("operator", "problems")[1]
        self.assertIn("status 404: This is <redacted>", shown)
        self.assertNotIn("-secret", shown + server.output() + server.get("/v1/agent/self").text())

    def test_a_failing_heartbeat_is_announced(self) -> None:
        hook = self.receiver()
        self.server(webhook_url=f"{hook.url}/chat", heartbeat_url=f"{hook.url}/missing-secret")
        wait_until(lambda: "heartbeat-failing" in "".join(hook.bodies("POST /chat")), "the webhook is told")

    def test_the_test_command(self) -> None:
        hook = self.receiver()
        server = self.server()
        code, _, errors = server.nomad("operator", "webhook", "test")
        self.assertEqual(code, 1)
        self.assertIn('server "server" has no telemetry.problem_webhook_url', errors)
        server.configure(SERVER + telemetry(webhook_url=hook.url.replace("//", "//ada:p%40ss@") + "/chat"))
        self.assertEqual(server.request("PUT", "/v1/agent/reload").status, 200)
        self.assertEqual(server.nomad("operator", "webhook", "test")[:2], (0, (
            'Sent by server "server" in the format "json"\nWebhook: accepted with status 200\nHeartbeat: not configured\n')))
        _, authorization, body = hook.requests[0]
        self.assertEqual(authorization, "Basic " + base64.b64encode(b"ada:p@ss").decode())
        self.assertEqual(json.loads(body)["Problems"], [])
        self.assertIn("Test message (server)", json.loads(body)["text"])


@unittest.skipUnless(NTFY, "needs the program ntfy")
class NtfyTest(WebhookCase):
    def start(self, webhook_format: str) -> Any:
        address = f"127.0.0.1:{support.free_port()}"
        self.program(NTFY, "serve", "--config", self.write("ntfy.yml", ""), "--listen-http", address, "--log-level", "error",
                     "--visitor-request-limit-exempt-hosts", "127.0.0.1")
        wait_until(lambda: read(f"http://{address}/v1/health"), "ntfy answers")
        self.topic = f"http://{address}/alerts"
        return self.server(webhook_url=self.topic, webhook_format=webhook_format)

    def messages(self) -> list[Any]:
        return [json.loads(line) for line in read(f"{self.topic}/json?poll=1").splitlines()]

    def test_text(self) -> None:
        server = self.start("text")
        self.run_job(server, "database")
        message = wait_until(self.messages, "the problem arrives")[0]
        self.assertRegex(message["message"], r"^\[critical\] Cannot be placed \(database@default\): ")
        self.assertEqual((message["title"], message["priority"]), ("Nomad (global)", 4))
        self.assertEqual(server.nomad("operator", "webhook", "test")[0], 0)
        self.assertTrue(any("Test message" in one["message"] for one in self.messages()))

    def test_json_beyond_its_size_limit(self) -> None:
        server = self.start("json")
        # The problems are stored while there is no webhook, so that all are due at once.
        server.configure(SERVER + telemetry())
        self.assertEqual(server.request("PUT", "/v1/agent/reload").status, 200)
        jobs = {f"shop-{number}" for number in range(24)}
        for job in jobs:
            self.run_job(server, job)
        server.configure(SERVER + telemetry(webhook_url=self.topic))
        self.assertEqual(server.request("PUT", "/v1/agent/reload").status, 200)

        def announced() -> set[str]:
            return {problem["JobID"] for one in self.messages() for problem in json.loads(one["message"])["Problems"]}

        wait_until(lambda: jobs <= announced(), "all problems arrive")
        self.assertIn("attachments not allowed", server.output())


@unittest.skipUnless(ALERTMANAGER, "prometheus-alertmanager is not installed")
class AlertmanagerTest(WebhookCase):
    def start_alertmanager(self) -> subprocess.Popen[bytes]:
        config = {"route": {"receiver": "none"}, "receivers": [{"name": "none"}]}
        process = self.program(ALERTMANAGER, "--config.file", self.write("alertmanager.yml", json.dumps(config)),
                               f"--storage.path={self.folder}/alerts", f"--web.listen-address={self.address}",
                               "--cluster.listen-address=", "--log.level=error")
        wait_until(lambda: read(self.url), "Alertmanager answers")
        return process

    def alerts(self, **labels: str) -> list[Any]:
        return [one for one in json.loads(read(self.url)) if labels.items() <= one["labels"].items()]

    def test_alerts_outlast_a_restart_of_either_side_and_end(self) -> None:
        self.address = f"127.0.0.1:{support.free_port()}"
        self.url = f"http://{self.address}/api/v2/alerts"
        alertmanager = self.start_alertmanager()
        server = self.server(webhook_url=self.url, webhook_format="alertmanager")
        self.run_job(server, "database")
        first, = wait_until(lambda: self.alerts(job="database"), "the alert fires")
        self.assertEqual((first["labels"]["kind"], first["labels"]["severity"]), ("unplaced", "critical"))
        self.assertEqual(first["annotations"]["summary"], "Cannot be placed (database@default)")
        wait_until(lambda: self.alerts(job="database")[0]["endsAt"] > first["endsAt"], "the alert is repeated")

        server.crash()
        alertmanager.kill()
        alertmanager.wait()
        self.start_alertmanager()
        self.assertEqual(self.alerts(), [])
        server.start().answers()
        again, = wait_until(lambda: self.alerts(job="database"), "the delivered alert is sent again")
        self.assertEqual((again["fingerprint"], again["startsAt"]), (first["fingerprint"], first["startsAt"]))

        self.assertEqual(server.nomad("job", "stop", "-detach", "database")[0], 0)
        wait_until(lambda: not self.alerts(job="database"), "the alert ends")
        self.assertEqual(server.nomad("operator", "webhook", "test")[0], 0)
        self.assertEqual(len(self.alerts(kind="test")), 1)


if __name__ == "__main__":
    unittest.main()
