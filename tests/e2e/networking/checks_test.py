"""Tests health checks of the "nomad" service provider: results, task restarts and validation."""

from __future__ import annotations

import contextlib
import http.server
import ssl
import subprocess
import threading
import unittest
from collections.abc import Iterator
from typing import Any

import support
from cluster import Cluster
from support import wait_until

CHECK = """
check {{
  name     = "{name}"
  type     = "{kind}"
  {more}
  interval = "1s"
  timeout  = "1s"
}}
"""


def check(name: str, kind: str = "http", more: str = 'path = "/"') -> str:
    return CHECK.format(name=name, kind=kind, more=more)


def service(port: int, *checks: str) -> str:
    return f'service {{\n  name = "web"\n  provider = "nomad"\n  port = "{port}"\n  {"".join(checks)}\n}}\n'


class Web:
    """An HTTP server that responds by path and records requests."""

    def __init__(self) -> None:
        self.status: dict[str, int] = {}
        self.asked: list[tuple[str, str, dict[str, str], bytes]] = []

    @contextlib.contextmanager
    def serve(self, tls: ssl.SSLContext | None = None) -> Iterator[int]:
        web = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def answer(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                web.asked.append((self.command, self.path, dict(self.headers), body))
                status = web.status.get(self.path, 200)
                self.send_response(status)
                if status == 302:
                    self.send_header("Location", "/well")
                self.end_headers()
                self.wfile.write(f"status {status}\n".encode())

            do_GET = do_POST = answer

            def log_message(self, *_: Any) -> None:
                pass

        class Server(http.server.ThreadingHTTPServer):
            def handle_error(self, *_: Any) -> None:
                pass  # clients may disconnect at any time

        server = Server(("127.0.0.1", 0), Handler)
        if tls is not None:
            server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()
            server.server_close()


class ChecksTest(support.TestCase):
    def results(self, agent: Any, alloc: dict[str, Any]) -> dict[str, dict[str, Any]]:
        found = agent.read(f"/v1/client/allocation/{alloc['ID']}/checks") or {}
        return {one["Check"]: one for one in found.values()}

    def all_ran(self, agent: Any, alloc: dict[str, Any]) -> dict[str, dict[str, Any]]:
        def look() -> dict[str, dict[str, Any]] | None:
            found = self.results(agent, alloc)
            return found if found and all(one["Status"] != "pending" for one in found.values()) else None
        ran: dict[str, dict[str, Any]] = wait_until(look, "each check has run")
        return ran

    def test_a_groups_service_is_listed_while_its_task_waits_for_a_template(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "peers", group='service {\n  name = "peer"\n  provider = "nomad"\n}', task="""template {
          data        = "{{ with nomadVar \\"nomad/jobs/peers\\" }}{{ .key }}{{ end }}"
          destination = "local/key"
        }""")
        wait_until(lambda: agent.read("/v1/service/peer"), "the service is listed")
        self.assertEqual([alloc["ClientStatus"] for alloc in agent.read("/v1/job/peers/allocations")], ["pending"])
        agent.nomad("job", "stop", "-detach", "peers")
        wait_until(lambda: not agent.read("/v1/service/peer"), "it is listed no more")

    def test_their_results_are_shown_as_in_nomad(self) -> None:
        agent = self.dev_agent()
        web = Web()
        web.status = {"/missing": 404, "/moved": 302, "/later": 202}
        free = support.free_port()
        with web.serve() as port:
            self.run_job(agent, "web", group=service(
                port, check("well ${NOMAD_GROUP_NAME}", more='path = "/well"'), check("missing", more='path = "/missing"'),
                check("moved", more='path = "moved"'), check("tcp", "tcp", ""), check("refused", "tcp", f'port = "{free}"'),
                check("later", more='path = "/later"\nmethod = "POST"\nbody = "x"\non_update = "ignore"\n'
                                    'header {\n  X-Who = ["${NOMAD_JOB_NAME}"]\n}')))
            alloc, = agent.running("web")
            found = self.all_ran(agent, alloc)
            shown = {name: (one["Status"], one.get("StatusCode"), one["Output"]) for name, one in found.items()}
            group = agent.read(f"/v1/allocation/{alloc['ID']}")["TaskGroup"]
            self.assertEqual(shown, {
                "well " + group: ("success", 200, "nomad: http ok"),
                "missing": ("failure", 404, "status 404\n"),
                "moved": ("success", 200, "nomad: http ok"),
                "tcp": ("success", None, "nomad: tcp ok"),
                "refused": ("failure", None, f"dial tcp 127.0.0.1:{free}: connect: connection refused"),
                "later": ("success", 202, "status 202\n")})
            self.assertEqual((found["later"]["Mode"], found["tcp"]["Mode"]), ("readiness", "healthiness"))
            method, _, headers, body = next(one for one in web.asked if one[1] == "/later")
            self.assertEqual((method, headers["X-Who"], body), ("POST", "web", b"x"))
            self.assertTrue(headers["User-Agent"].startswith("Nomad/"))

            _, output, _ = agent.nomad("alloc", "checks", alloc["ID"])
            self.assertIn("Status of 6 Nomad Service Checks", output)
            self.assertRegex(output, r"Name +=  missing\n")
            _, output, _ = agent.nomad("alloc", "status", alloc["ID"])
            self.assertRegex(output, r"Service +Task +Name +Mode +Status\n")
            self.assertRegex(output, r"web +\(group\) +missing +healthiness +failure\n")

            # A failing instance stays in the catalog, as in Nomad. A stopping instance is no longer checked.
            self.assertEqual(len(agent.read("/v1/service/web")), 1)
            agent.nomad("job", "stop", "-detach", "web")
            wait_until(lambda: self.results(agent, alloc) == {}, "the checks are gone")

    def test_a_task_that_fails_them_starts_again_also_after_the_agent_did(self) -> None:
        agent = self.combined_agent("one", "server { enabled = true bootstrap_expect = 1 }\nclient { enabled = true }\n")
        web = Web()
        restart = 'path = "/"\ncheck_restart {\n  limit = 2\n  grace = "1s"\n}'
        with web.serve() as port:
            self.run_job(agent, "web", group=service(port, check("alive", more=restart)))
            alloc, = agent.running("web")
            self.all_ran(agent, alloc)
            agent.signal(9)
            agent.ended()
            agent.start().answers()
            self.assertEqual(self.all_ran(agent, alloc)["alive"]["Status"], "success")
            self.assertEqual(self.task_state(agent, alloc)["Restarts"], 0)
            web.status["/"] = 500
            wait_until(lambda: self.task_state(agent, alloc)["Restarts"] >= 1, "the task starts again")
            web.status["/"] = 200
            said = [event["DisplayMessage"] for event in self.task_state(agent, alloc)["Events"]]
            self.assertIn('healthcheck: check "alive" unhealthy', said)

    @support.default_shape_only("starts its own servers and clients")
    def test_whoever_is_asked_asks_the_client(self) -> None:
        leader = Cluster(self, clients=1).leader()
        with Web().serve() as port:
            self.run_job(leader, "web", group=service(port, check("alive")))
            alloc, = leader.running("web")
            self.assertEqual(self.all_ran(leader, alloc)["alive"]["Status"], "success")
            _, output, _ = leader.nomad("alloc", "checks", alloc["ID"])
            self.assertIn("nomad: http ok", output)

    def test_certificates_are_verified_unless_the_check_says_not(self) -> None:
        agent = self.dev_agent()
        certificate, key = self.write("cert.pem", ""), self.write("key.pem", "")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=localhost",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key],
                       check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)
        web = Web()
        secure = 'path = "/"\nprotocol = "https"\n'
        with web.serve(tls) as port:
            self.run_job(agent, "web", group=service(port, check("strict", more=secure),
                                                     check("lax", more=secure + "tls_skip_verify = true")))
            alloc, = agent.running("web")
            # On a busy machine, loading the system's certificates can outlast the first check's timeout.
            found = wait_until(lambda: "deadline exceeded" not in str(ran := self.all_ran(agent, alloc)) and ran,
                               "both checks have an answer")
            self.assertEqual((found["lax"]["Status"], found["lax"]["Output"]), ("success", "nomad: http ok"))
            self.assertEqual(found["strict"]["Status"], "failure")
            self.assertIn("certificate", found["strict"]["Output"])

    def test_what_only_consul_can_do_is_refused(self) -> None:
        agent = self.dev_agent()
        for setting, words in (
                ('failures_before_warning = 3', "failures_before_warning may only be set for Consul service checks"),
                ('address_mode = "driver"', "address_mode = driver may only be set for Consul service checks"),
                ('method = "FETCH"', 'method type "FETCH" not supported in Nomad http check')):
            path = self.write("bad.nomad", support.job("bad", group=service(80, check("x", more='path = "/"\n' + setting))))
            code, output, errors = agent.nomad("job", "run", "-detach", path)
            self.assertEqual(code, 1)
            self.assertIn(words, output + errors)


if __name__ == "__main__":
    unittest.main()
