"""Tests ambiguous HTTP requests, cross-site requests and custom response headers."""

from __future__ import annotations

import http.client
import socket
import unittest
from typing import Any

import support

HEAD = b"PUT /v1/system/gc HTTP/1.1\r\nHost: a\r\n"


class HttpEdgesTest(support.TestCase):
    def raw(self, agent: Any, request: bytes) -> bytes:
        """Sends raw bytes and reads until the agent closes the connection."""
        with socket.create_connection(("127.0.0.1", agent.http), timeout=support.PATIENCE) as stream:
            stream.sendall(request)
            answer = b""
            while piece := stream.recv(65536):
                answer += piece
            return answer

    def test_ambiguous_requests(self) -> None:
        agent = self.dev_agent()
        behind = b"GET /v1/agent/self HTTP/1.1\r\nHost: a\r\n\r\n"  # the smuggled request
        for headers, body in (
                (b"Content-Length: 5\r\nTransfer-Encoding: chunked\r\n", b"0\r\n\r\n"),
                (b"Transfer-Encoding: chunked\r\nContent-Length: 5\r\n", b"0\r\n\r\n"),
                (b"Content-Length: 0\r\nContent-Length: 0\r\n", b""),
                (b"Content-Length: 0, 0\r\n", b""),
                (b"Content-Length: +0\r\n", b""),
                (b"Transfer-Encoding: xchunked\r\n", b""),
                (b"Transfer-Encoding: chunked, identity\r\n", b""),
                (b"Transfer-Encoding: gzip\r\nTransfer-Encoding: chunked\r\n", b"0\r\n\r\n"),
                (b"Transfer-Encoding : chunked\r\n", b"0\r\n\r\n"),
                (b"X: y\nContent-Length: 5\r\n", b""),
                (b"Host: b\r\n", b""),
                (b"Transfer-Encoding: chunked\r\n", b"0x0\r\n\r\n"),
                (b"Transfer-Encoding: chunked\r\n", b"-1\r\n\r\n"),
                (b"Transfer-Encoding: chunked\r\n", b"10000000000000000\r\n\r\n"),
                (b"Transfer-Encoding: chunked\r\n", b"1\nx\r\n0\r\n\r\n"),
                (b"Transfer-Encoding: chunked\r\n", b'1;a="\n"\r\nx\r\n0\r\n\r\n'),
                (b"Transfer-Encoding: chunked\r\n", b"1\r\nxy\r\n0\r\n\r\n")):
            with self.subTest(headers=headers, body=body):
                answer = self.raw(agent, HEAD + headers + b"\r\n" + body + behind)
                self.assertRegex(answer, rb"^HTTP/1\.1 4(00|13) ")
                self.assertIn(b"\r\nConnection: close\r\n", answer)
                self.assertEqual(answer.count(b"HTTP/1.1 "), 1, answer)
        self.assertRegex(self.raw(agent, b"PUT /v1/system/gc HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"),
                         rb"^HTTP/1\.1 400 ")
        self.assert_runs(agent)

    def ask(self, agent: Any, method: str, path: str, headers: dict[str, str]) -> tuple[int, str, http.client.HTTPMessage]:
        connection = http.client.HTTPConnection("127.0.0.1", agent.http, timeout=support.PATIENCE)
        self.addCleanup(connection.close)
        connection.request(method, path, body="" if method != "GET" else None, headers=headers)
        answer = connection.getresponse()
        return answer.status, answer.read().decode(), answer.headers

    def test_pages_of_other_sites(self) -> None:
        agent = self.dev_agent()
        own = f"http://127.0.0.1:{agent.http}"
        cases: list[tuple[dict[str, str], int]] = [
            ({}, 200), ({"Origin": own}, 200), ({"Origin": "http://evil.example"}, 403), ({"Origin": "null"}, 403),
            ({"Sec-Fetch-Site": "cross-site"}, 403), ({"Sec-Fetch-Site": "same-site", "Origin": "http://127.0.0.1:1"}, 403),
            ({"Sec-Fetch-Site": "same-origin", "Origin": "https://by.a.proxy"}, 200), ({"Sec-Fetch-Site": "none"}, 200),
            ({"Origin": "http://by.a.proxy", "X-Forwarded-Host": "by.a.proxy"}, 200)]
        for headers, wanted in cases:
            with self.subTest(headers=headers):
                for method in ("PUT", "POST"):
                    status, text, _ = self.ask(agent, method, "/v1/system/gc", headers)
                    self.assertEqual(status, wanted, text)
                self.assertEqual(self.ask(agent, "GET", "/v1/jobs", headers)[0], 200, "reading is the browser's matter")
        websocket = {"Upgrade": "websocket", "Connection": "Upgrade", "Sec-WebSocket-Key": "AAAAAAAAAAAAAAAAAAAAAA==",
                     "Sec-WebSocket-Version": "13", "Origin": "http://evil.example"}
        status, text, _ = self.ask(agent, "GET", "/v1/client/allocation/x/exec?task=a&command=%5B%22sh%22%5D", websocket)
        self.assertEqual((status, "request origin not allowed" in text), (403, True), text)

    def test_headers_of_all_answers(self) -> None:
        agent = self.dev_agent('http_api_response_headers {\n  "Access-Control-Allow-Origin" = "https://ui.example"\n'
                               '  "x-frame-options" = "DENY"\n}\n')
        for path, wanted in (("/v1/jobs", 200), ("/v1/nothing", 404)):
            status, _, headers = self.ask(agent, "GET", path, {})
            self.assertEqual((status, headers["Access-Control-Allow-Origin"], headers["X-Frame-Options"]),
                             (wanted, "https://ui.example", "DENY"))
        self.assertEqual(self.ask(agent, "PUT", "/v1/system/gc", {"Origin": "https://ui.example"})[0], 200)
        self.assertEqual(self.ask(agent, "PUT", "/v1/system/gc", {"Origin": "https://evil.example"})[0], 403)
        self.assertEqual(self.ask(agent, "GET", "/v1/client/gc", {"Sec-Fetch-Site": "cross-site"})[0], 403)


if __name__ == "__main__":
    unittest.main()
