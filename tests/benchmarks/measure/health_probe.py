"""Measures how long `/v1/agent/health` waits while an agent does other work."""

from __future__ import annotations

import multiprocessing
from multiprocessing.connection import Connection as Pipe

from connection import Connection
from programs import Failed


def probe(port: int, pipe: Pipe) -> None:
    """Runs in a separate process. Polls the health endpoint every 2 ms until stopped, and reports the highest
    latency."""
    connection = Connection(port)
    connection.ask("GET", "/v1/agent/health")
    pipe.send(0.0)
    longest = 0.0
    while not pipe.poll(0.002):
        longest = max(longest, connection.milliseconds("GET", "/v1/agent/health"))
    pipe.send(longest)


def answer_of(pipe: Pipe, what: str) -> float:
    if not pipe.poll(60):
        raise Failed(f"waited 60 s for {what}")
    return float(pipe.recv())


class HealthProbe:
    """Measures the highest latency of a health request inside its `with` blocks."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.longest = 0.0

    def __enter__(self) -> None:
        self.pipe, theirs = multiprocessing.Pipe()
        self.process = multiprocessing.Process(target=probe, args=[self.port, theirs], daemon=True)
        self.process.start()
        answer_of(self.pipe, "the first health request")

    def __exit__(self, *_: object) -> None:
        try:
            self.pipe.send(None)
            self.longest = max(self.longest, answer_of(self.pipe, "the last health request"))
        finally:
            self.process.kill()
            self.process.join()
