"""Tests Consul Connect and Consul ACLs: stored jobs and Consul requests match Nomad's, and real traffic flows.

Consul's built-in proxy carries the traffic instead of Envoy (connect/envoy.py)."""

from __future__ import annotations

import contextlib
import copy
import json
import os
import socket
import ssl
import unittest
from typing import Any

import skips
import support
from connect_stage import ALL_JOBS, ANSWERS, HOST, JOBS, RUNNING, Stage, own_host_with_address, what_is_set
from consul_double import RealConsul
from host_network import fetch
from support import wait_until

NOMADS = json.loads(ANSWERS.read_text())
PATIENCE = 90  # Consul's first sidecar check takes up to 10 s, and the built-in proxy waits for it


def stored_by_nomad(name: str) -> Any:
    """Returns the job as Nomad stores it, minus two defaults that Nomad adds to all jobs
    (docs/reference/compatibility.md)."""
    groups = copy.deepcopy(NOMADS["jobs"][name])
    for task in (task for group in groups for task in group["Tasks"]):
        assert task.pop("Identity") == {"Audience": ["nomadproject.io"], "Name": "default"}
        for service in task.get("Services", []):
            for owned in (service, *service.get("Checks", [])):
                assert owned.pop("TaskName") == task["Name"]
    return groups


class StoredJobsTest(Stage):
    def setUp(self) -> None:
        super().setUp()
        self.set_up(has_client=False)

    def test_jobs_are_stored_as_nomad_stores_them_and_only_once(self) -> None:
        for name in ALL_JOBS:
            with self.subTest(name):
                self.assertNotIn("no effect", self.submit(name))
                self.assertEqual(self.stored_groups(name), stored_by_nomad(name))
                self.submit(name)
                answer = self.nomad.request("PUT", "/v1/jobs", self.inspect(name))
                self.assertEqual(answer.status, 200, answer.text())
                self.assertEqual(self.stored_groups(name), stored_by_nomad(name))
                self.assertEqual(self.inspect(name)["Job"]["Version"], 0)
        self.assertEqual(what_is_set(self.consul.entries), NOMADS["entries"])

    def test_a_gateway_is_refused_when_consul_refuses_its_entry(self) -> None:
        self.consul.refuses = "/v1/config"
        self.assertIn(self.nomad.nomad("job", "plan", str(JOBS / "edge.nomad.hcl"))[0], (0, 1))
        code, _, errors = self.nomad.nomad("job", "run", "-detach", str(JOBS / "edge.nomad.hcl"))
        self.assertEqual(code, 1)
        self.assertIn('gateway "front-door" to Consul: Unexpected response code: 403 (Permission denied)', errors)
        self.assertEqual(self.nomad.read("/v1/jobs"), [])


@unittest.skipUnless(RealConsul.program, "needs the program consul")
class MeshTest(Stage):
    def setUp(self) -> None:
        super().setUp()
        self.set_up(has_client=True)

    def alloc_ids(self) -> set[str]:
        return {alloc["ID"] for name in RUNNING for alloc in self.nomad.allocs(name, "running")}

    def says(self, port: int, text: str) -> None:
        wait_until(lambda: fetch(f"{HOST}:{port}") == text, f"port {port} says {text}", PATIENCE)

    def listed(self, name: str) -> Any:
        one, = (one for one in self.consul.as_root("GET", "/v1/agent/services").values() if one["Service"] == name)
        return one

    def ask_ledger(self, shows_certificate: bool) -> str:
        """Sends a request over mutual TLS, using the certificates rendered by `caLeaf` and `caRoots`."""
        context = ssl.create_default_context(cafile=self.file_of("ledger", "ledger", "books/local/ca.pem"))
        context.check_hostname = False  # mesh certificates contain SPIFFE IDs instead of host names
        if shows_certificate:
            context.load_cert_chain(self.file_of("ledger", "ledger", "books/local/auditor.pem"))
        with context.wrap_socket(socket.create_connection((HOST, self.listed("ledger")["Port"]), 5)) as connection:
            connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
            with connection.makefile("rb") as answer:
                return answer.read().decode().partition("\r\n\r\n")[2]

    def ledger_knows_the_api(self) -> None:
        proxy = "shop-api-sidecar-proxy"
        wait_until(lambda: self.ask_ledger(True) == f"{proxy} {HOST}:{self.listed(proxy)['Port']}",
                   "the ledger names the API's proxy", PATIENCE)

    def deployed(self, version: int) -> None:
        wait_until(lambda: (last := self.nomad.read("/v1/job/shop/deployment"))["JobVersion"] == version
                   and last["Status"] == "successful", f"version {version} is deployed", PATIENCE)

    def start_all(self) -> None:
        self.consul.as_root("PUT", "/v1/kv/reports/title", 2026)
        for source, target in (("shop-web", "shop-api"), ("front-door", "shop-api"), ("report-client", "shop-api"),
                               ("auditor", "ledger")):
            self.consul.as_root("POST", "/v1/connect/intentions",
                                {"SourceName": source, "DestinationName": target, "Action": "allow"})
        self.run_all()
        self.assertEqual(self.requests(), NOMADS["requests"])
        self.submit("report")
        self.says(9002, "catalog of spring")
        self.says(8081, "catalog of spring")
        self.ledger_knows_the_api()
        self.assertRaises(OSError, self.ask_ledger, False)
        for gateway in ("back-door", "crossing"):
            socket.create_connection((HOST, self.listed(gateway)["Port"]), 5).close()
        search, = self.nomad.running("search")
        self.assertEqual(self.alloc(self.nomad, search)["NetworkStatus"]["DNS"]["Servers"], ["192.0.2.53"])
        self.deployed(0)

    def the_report_ends_and_leaves_nothing(self) -> None:
        report, = self.nomad.in_state("report", "complete")
        self.assertEqual(self.nomad.logs(report, "-task", "write"), "2026: catalog of spring\n")
        wait_until(lambda: not any("report" in one or one == "nomad_task_write"
                                   for one in self.consul.live_tokens() + self.consul.services()), "the report is logged out")

    def a_socket_takes_no_more_than_its_share(self) -> None:
        folder = os.open(self.file_of("edge", "between", "alloc/tmp"), os.O_PATH)  # the whole path is too long for a socket
        self.addCleanup(os.close, folder)
        with contextlib.ExitStack() as stack:
            connections = [stack.enter_context(socket.socket(socket.AF_UNIX)) for _ in range(260)]
            for connection in connections:
                connection.connect(f"/proc/self/fd/{folder}/consul_grpc.sock")
                connection.settimeout(support.PATIENCE)
            self.assertEqual(connections[-1].recv(1), b"")
            connections[250].sendall(b"GET /v1/status/leader HTTP/1.0\r\n\r\n")
            connections[250].shutdown(socket.SHUT_WR)
            self.assertEqual(connections[250].recv(12), b"HTTP/1.1 200")

    def the_agent_restarts(self) -> None:
        before = (self.alloc_ids(), set(self.consul.tokens), self.consul.live_tokens(), self.consul.services())
        self.nomad.crash()
        writes = len(self.consul.writes)
        self.start_agent()
        self.nomad.node_is("box", "ready")
        wait_until(lambda: any("/check/update/" in path for path, _, _ in self.consul.writes[writes:]), "the script reports")
        self.says(9002, "catalog of spring")
        self.says(8081, "catalog of spring")
        self.ledger_knows_the_api()
        self.assertEqual((self.alloc_ids(), set(self.consul.tokens), self.consul.live_tokens(), self.consul.services()), before)

    def the_shop_is_updated(self) -> None:
        before = self.alloc_ids()
        self.submit("shop", "-var", "api_port=8090")
        wait_until(lambda: self.listed("shop-web-sidecar-proxy")["Proxy"]["Upstreams"][0]["LocalBindPort"] == 8090,
                   "Consul has the new upstream")
        self.assertEqual(self.alloc_ids(), before)
        self.submit("shop", "-var", "catalog=summer")
        self.says(9002, "catalog of summer")
        self.says(8081, "catalog of summer")
        self.ledger_knows_the_api()
        self.deployed(2)
        self.assertEqual(len(self.alloc_ids() - before), 1)
        wait_until(lambda: self.consul.live_tokens().count("nomad_service_shop-api") == 1, "the old API is logged out")

    def a_refused_login_fails_the_allocation(self) -> None:
        self.consul.refuses = "/v1/acl/login"
        self.run_job(self.nomad, "denied", kind="batch", task="consul {}", group="reschedule { attempts = 0 }")
        alloc, = self.nomad.in_state("denied", "failed")
        events = self.task_state(self.nomad, alloc)["Events"]
        self.assertIn("failed to derive Consul token for task main: Unexpected response code: 403 (Permission denied)",
                      [event["DisplayMessage"] for event in events])
        self.assertNotIn("Started", [event["Type"] for event in events])

    def all_are_stopped(self) -> None:
        for name in RUNNING:
            self.nomad.nomad("job", "stop", "-detach", name)
        wait_until(lambda: not self.consul.services() and not self.consul.live_tokens(), "Consul has nothing left", PATIENCE)
        for folder in os.listdir(os.path.join(self.nomad.data, "alloc")):
            self.assertEqual(os.listdir(os.path.join(self.nomad.data, "alloc", folder, "alloc", "tmp")), [])
        self.assertFalse([secret for secret in self.consul.tokens if secret in self.nomad.output()])

    def test_five_jobs_in_a_mesh(self) -> None:
        self.start_all()
        self.the_report_ends_and_leaves_nothing()
        self.a_socket_takes_no_more_than_its_share()
        self.the_agent_restarts()
        self.the_shop_is_updated()
        self.a_refused_login_fails_the_allocation()
        self.all_are_stopped()
        support.tell(f"{len(self.consul.tokens)} tokens were logged in and out")


if __name__ == "__main__":
    own_host_with_address()
    skips.main()
