"""Tests the problems of machines, and how the leader announces problems as events and to a webhook."""

from __future__ import annotations

import http.server
import json
import os
import signal
import subprocess
import threading
import unittest
from typing import Any

import support
from cluster import Cluster
from support import wait_until


class Webhook(http.server.HTTPServer):
    """Refuses the first two requests, and keeps the later ones."""

    def __init__(self) -> None:
        self.tokens: list[str] = []
        self.bodies: list[Any] = []
        hook = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                hook.tokens.append(self.headers["Authorization"])
                if len(hook.tokens) > 2:
                    hook.bodies.append(body)
                self.send_response_only(204 if hook.bodies else 503)
                self.end_headers()

        super().__init__(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def statuses(self, job: str) -> list[str]:
        return [one["Status"] for body in self.bodies for one in body["Problems"] if one["JobID"] == job]


class ProblemNoticesTest(support.TestCase):
    def test_each_problem_is_told_once_across_failures_and_an_election(self) -> None:
        hook = Webhook()
        self.addCleanup(hook.server_close)
        self.addCleanup(hook.shutdown)
        cluster = Cluster(self, clients=0, more=f"""
            telemetry {{
              problem_interval      = "300ms"
              problem_webhook_url   = "http://127.0.0.1:{hook.server_port}/hidden-path"
              problem_webhook_token = "hidden-token"
            }}""")
        leader, follower = cluster.leader(), cluster.followers()[0]
        events = follower.stream("GET", "/v1/event/stream?topic=Problem:job-0")
        self.addCleanup(events.close)
        jobs = [f"job-{number}" for number in range(20)]
        for job in jobs:
            self.run_job(leader, job)
        wait_until(lambda: all(map(hook.statuses, jobs)), "all jobs are reported")
        self.assertLess(len(hook.bodies), len(jobs))
        self.assertEqual(set(hook.tokens), {"Bearer hidden-token"})
        self.assertIn("[critical] Cannot be placed (job-", hook.bodies[0]["text"])
        self.assertIn("the problem webhook failed", leader.output())
        self.assertNotIn("hidden-", leader.output() + leader.get("/v1/agent/self").text())
        # When this is posted, the earlier deliveries have been stored.
        self.run_job(leader, "last")
        wait_until(lambda: hook.statuses("last"), "the last job is reported")

        leader.crash()
        self.assertEqual(cluster.leader().nomad("job", "stop", "-detach", "job-0")[0], 0)
        wait_until(lambda: "resolved" in hook.statuses("job-0"), "the new leader reports the end")
        self.assertEqual([hook.statuses(job) for job in jobs], [["open", "resolved"]] + [["open"]] * 19)
        lines = (line["Events"][0] for line in map(json.loads, events) if line)
        self.assertEqual([(one["Type"], one["Payload"]["Problem"]["Kind"]) for one in (next(lines), next(lines))],
                         [("ProblemOpened", "unplaced"), ("ProblemResolved", "unplaced")])

    def test_a_server_that_only_gossip_reaches(self) -> None:
        first = self.agent("first", "server {\n enabled = true\n bootstrap_expect = 1\n}").start().answers()
        closed = f"127.0.0.1:{support.free_port()}"
        override = self.write("closed.hcl", f'advertise {{ rpc = "{closed}" }}')
        self.agent("second", "server { enabled = true }", [f"-config={override}", f"-join=127.0.0.1:{first.serf}"]).start()
        wait_until(lambda: f"no answer from its RPC address {closed}" in first.nomad("operator", "problems")[1],
                   "the server is a problem", timeout=2 * support.PATIENCE)

    def tls(self, *words: str) -> str:
        return subprocess.run([support.NOMAD, "tls", *words], cwd=self.folder, check=True, capture_output=True, text=True).stderr

    def test_certificates_of_servers_and_clients_and_their_ca(self) -> None:
        self.tls("ca", "create", "-days", "20")
        blocks = {}
        for role in ("server", "client"):
            self.assertNotIn("the CA expires", self.tls("cert", "create", f"-{role}", "-days", "2"))
            base = f"{self.folder}/global-{role}-nomad"
            blocks[role] = (f'tls {{\n rpc = true\n ca_file = "{self.folder}/nomad-agent-ca.pem"\n'
                            f' cert_file = "{base}.pem"\n key_file = "{base}-key.pem"\n}}\n')
        both = self.agent("both", blocks["server"], dev=True).start().answers()
        worker = self.agent("worker", blocks["client"] + f'client {{\n enabled = true\n servers = ["127.0.0.1:{both.rpc}"]\n}}')
        worker.start().answers()

        def causes() -> list[tuple[str, str]]:
            return [(one["Kind"], one["Severity"]) for one in both.read("/v1/overview")["RootCauses"]]

        of_ca = [("ca-expiring", "warning")]
        wait_until(lambda: causes() == [("certificate-expiring", "critical")] * 2 + of_ca, "each is one problem")
        self.assertIn('The TLS certificate of "worker" expires at', both.nomad("operator", "problems")[1])
        for role, agent in (("server", both), ("client", worker)):
            for ending in (".pem", "-key.pem"):
                os.remove(f"{self.folder}/global-{role}-nomad{ending}")
            self.assertIn("the CA expires", self.tls("cert", "create", f"-{role}"))
            agent.signal(signal.SIGHUP)
        wait_until(lambda: causes() == of_ca, "only the CA is left")


if __name__ == "__main__":
    unittest.main()
