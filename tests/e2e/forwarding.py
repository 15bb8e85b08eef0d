"""Runs `nomad alloc port-forward` and `nomad job exec` in the background."""

from __future__ import annotations

import os
import re
import socket
import subprocess
import threading
from typing import Any

import support


def in_background(test: support.TestCase, agent: Any, *arguments: str) -> subprocess.Popen[str]:
    """Starts a command whose input stays open. It is killed when the test ends."""
    process = subprocess.Popen([support.NOMAD, *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                               stderr=subprocess.STDOUT, text=True, env={**os.environ, **agent.cli_variables()})
    test.addCleanup(process.__exit__, None, None, None)
    test.addCleanup(process.kill)
    return process


class Forwarder:
    def __init__(self, test: support.TestCase, agent: Any, *arguments: str) -> None:
        self.process = in_background(test, agent, "alloc", "port-forward", *arguments)
        line = self.next_line()
        found = re.match(r"Forwarding port (\d+) of 127\.0\.0\.1 ", line)
        assert found, line
        self.port = int(found[1])

    def next_line(self) -> str:
        assert self.process.stdout is not None
        return self.process.stdout.readline()

    def connect(self) -> socket.socket:
        return socket.create_connection(("127.0.0.1", self.port), support.PATIENCE)

    def exchange(self, request: bytes) -> bytes:
        """Sends the request, closes that direction, and returns all that comes back."""
        with self.connect() as connection:
            def send() -> None:
                connection.sendall(request)
                connection.shutdown(socket.SHUT_WR)
            sender = threading.Thread(target=send)
            sender.start()
            with connection.makefile("rb") as stream:
                answer = stream.read()
            sender.join()
            return answer
