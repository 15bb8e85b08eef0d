"""Tests the per-address limits on connections, request rate and time to send a request. Health checks from the agent's
own machine are exempt."""

from __future__ import annotations

import http.client
import os
import socket
import ssl
import time
import unittest
from typing import Any

import support
from certificates import Authority, tls_block
from support import wait_until


def closed_by_peer(stream: socket.socket) -> bytes:
    """Reads until the peer closes the connection."""
    came = b""
    try:
        while piece := stream.recv(65536):
            came += piece
    except ConnectionResetError:
        pass
    return came


class LimitsTest(support.TestCase):
    def connection(self, agent: Any) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection("127.0.0.1", agent.http, timeout=support.PATIENCE)
        self.addCleanup(connection.close)
        return connection

    def ask(self, connection: http.client.HTTPConnection, path: str) -> tuple[int, str]:
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()

    def test_connections_of_one_address(self) -> None:
        agent = self.dev_agent("limits {\n  http_max_conns_per_client = 5\n}\n")
        held = [self.connection(agent) for _ in range(5)]
        for connection in held:
            # Earlier connections count against the limit until the agent notices that they are closed.
            wait_until(lambda: self.ask(connection, "/v1/status/leader")[0] == 200, "there is a place")
        refused = agent.get("/v1/jobs")
        self.assertEqual(refused.status, 429)
        self.assertIn("too many concurrent connections", refused.text())
        for _ in range(20):
            self.assertEqual(agent.get("/v1/agent/health").status, 200, "whoever looks after this machine is answered")
        held[0].close()
        wait_until(lambda: agent.get("/v1/jobs").status == 200, "a place is free again")
        self.assertIn("limits.http_max_conns_per_client", agent.output())

    def test_requests_of_one_address(self) -> None:
        agent = self.dev_agent("limits {\n  http_max_requests_per_second = 20\n}\n")
        time.sleep(1)  # lets the rate limiter recover from the earlier requests
        connection = self.connection(agent)
        began = time.monotonic()
        statuses = [self.ask(connection, "/v1/status/leader")[0] for _ in range(200)]
        most = 20 + 20 * (time.monotonic() - began) + 1
        self.assertEqual(set(statuses), {200, 429}, "and the connection lives on")
        self.assertEqual(statuses[:20], [200] * 20)
        self.assertLessEqual(statuses.count(200), most)
        status, why = self.ask(connection, "/v1/status/leader")
        self.assertEqual((status, "limits.http_max_requests_per_second" in why), (429, True), why)
        for _ in range(50):
            self.assertEqual(self.ask(connection, "/v1/agent/health")[0], 200)
        wait_until(lambda: self.ask(connection, "/v1/status/leader")[0] == 200, "it may ask again", 3)

    def test_rpc_connections(self) -> None:
        agent = self.dev_agent('limits {\n  rpc_max_conns_per_client = 21\n  rpc_handshake_timeout = "1s"\n}\n')
        streams = [socket.create_connection(("127.0.0.1", agent.rpc), timeout=support.PATIENCE) for _ in range(40)]
        for stream in streams:
            self.addCleanup(stream.close)
        began = time.monotonic()
        self.assertEqual([closed_by_peer(stream) for stream in reversed(streams)], [b""] * 40)
        self.assertGreater(time.monotonic() - began, 0.5, "those that it took had their time")
        wait_until(lambda: "limits.rpc_max_conns_per_client" in agent.output(), "the operator is told of the first")
        wait_until(lambda: "limits.rpc_handshake_timeout" in agent.output(), "and of the second")
        self.assertEqual(agent.get("/v1/agent/health").status, 200)

    def test_handshakes_of_tls(self) -> None:
        ours = Authority(os.path.join(self.folder, "ours"))
        agent = self.agent("server", 'server {\n  enabled = true\n  bootstrap_expect = 1\n}\nlimits {\n'
                                     '  https_handshake_timeout = "500ms"\n  rpc_handshake_timeout = "500ms"\n}\n'
                           + tls_block(ours.ca, ours.make("server"), "http = true\n  rpc = true"))
        agent.start()
        wait_until(lambda: "started" in agent.output(), "it runs")
        context = ssl.create_default_context(cafile=ours.ca)
        context.check_hostname = False

        def talks() -> bool:
            with socket.create_connection(("127.0.0.1", agent.http), timeout=5) as plain:
                with context.wrap_socket(plain) as secure:
                    secure.sendall(b"GET /v1/agent/health HTTP/1.0\r\n\r\n")
                    return closed_by_peer(secure).startswith(b"HTTP/1.1 200 ")
        wait_until(talks, "it answers by HTTPS")
        for port, first in ((agent.http, b""), (agent.http, b"\x16\x03\x01"), (agent.rpc, b"\x04"),
                            (agent.rpc, b"\x04\x16\x03\x01")):
            with self.subTest(port=port, first=first), socket.create_connection(("127.0.0.1", port)) as stream:
                stream.settimeout(10)
                stream.sendall(first)
                closed_by_peer(stream)
        self.assertTrue(talks())


if __name__ == "__main__":
    unittest.main()
