"""A small HTTP/1.1 client. `http.client` takes longer to parse headers than an agent takes to write most answers."""

from __future__ import annotations

import json
import select
import socket
import time
from collections.abc import Iterable
from typing import Any

from programs import Failed

TIMEOUT_SECONDS = 120


class Connection:
    """One HTTP connection that stays open. Anything but status 200 is a failure."""

    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), TIMEOUT_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb", 64 * 1024)
        self.headers: dict[str, str] = {}
        self.index = 0  # index of the last response
        self.next_token = ""

    def request(self, method: str, path: str, body: str | None = None) -> bytes:
        content = (body or "").encode()
        headers = "".join(f"{name}: {value}\r\n" for name, value in self.headers.items())
        head = f"{method} {path} HTTP/1.1\r\nHost: 127.0.0.1\r\n{headers}Content-Length: {len(content)}\r\n\r\n"
        return head.encode() + content

    def receive(self, what: str) -> bytes:
        """Reads one response and returns its body. `what` names the request in errors."""
        status = self.input.readline()
        fields = {}
        while line := self.input.readline().rstrip():
            name, _, value = line.partition(b": ")
            fields[name.lower()] = value
        if fields.get(b"transfer-encoding") == b"chunked":
            body = self._read_chunks(what)
        else:
            body = self._read(int(fields.get(b"content-length", 0)), what)
        if not status.startswith(b"HTTP/1.1 200"):
            raise Failed(f"{what}: {status.decode().strip() or 'the connection was closed'} {body[:200]!r}")
        self.index = int(fields.get(b"x-nomad-index", 0))
        self.next_token = fields.get(b"x-nomad-nexttoken", b"").decode()
        return body

    def _read(self, size: int, what: str) -> bytes:
        if len(data := self.input.read(size)) != size:
            raise Failed(f"{what}: the connection was closed within the response")
        return data

    def _read_chunks(self, what: str) -> bytes:
        chunks = []
        while size := int(self.input.readline() or b"0", 16):
            chunks.append(self._read(size, what))
            self._read(2, what)
        self._read(2, what)
        return b"".join(chunks)

    def ask(self, method: str, path: str, body: str | None = None) -> bytes:
        self.socket.sendall(self.request(method, path, body))
        return self.receive(f"{method} {path}")

    def get(self, path: str) -> Any:
        return json.loads(self.ask("GET", path))

    def milliseconds(self, method: str, path: str, body: str | None = None) -> float:
        began = time.perf_counter()
        self.ask(method, path, body)
        return (time.perf_counter() - began) * 1e3


def send_all(connections: list[Connection], requests: Iterable[bytes], what: str) -> None:
    """Sends each request once, with one in flight on each connection, and returns when all are answered."""
    waiting = iter(requests)
    busy = []
    for connection, first in zip(connections, waiting):
        connection.socket.sendall(first)
        busy.append(connection.socket)
    owners = {connection.socket: connection for connection in connections}
    while busy:
        ready = select.select(busy, [], [], TIMEOUT_SECONDS)[0]
        if not ready:
            raise Failed(f"{what}: no response in {TIMEOUT_SECONDS} s")
        for one in ready:
            owners[one].receive(what)
            if request := next(waiting, None):
                one.sendall(request)
            else:
                busy.remove(one)
