"""Benchmarks writes to one `agent -dev` while blocking queries watch the list of jobs."""

from __future__ import annotations

import multiprocessing
import statistics
import threading
import time
from multiprocessing.connection import Connection as Pipe

import agents
import beside
from beside import Figure, Figures
from connection import Connection
from health_probe import HealthProbe, answer_of
from lists import listed_job, register
from table import Row

COMMAND = "scripts/benchmarks watchers"
JOBS = 1_000
WATCHERS = 30
WRITES = 30

WRITE = Figure(f"a write while {WATCHERS} blocking queries watch a list of {JOBS:,} jobs, mean", "ms")
WRITE_GZIP = Figure("... when the watchers ask for gzip, as browsers do", "ms")
SEEN = Figure("... from the last write until all watchers have it", "ms")
HEALTH = Figure("... longest wait of a health request meanwhile", "ms")


def watch(port: int, gzip: bool, pipe: Pipe) -> None:
    """Runs in a separate process. Receives an index and replies once all watchers have seen it."""
    connections = [Connection(port) for _ in range(WATCHERS)]

    def follow(connection: Connection) -> None:
        connection.headers = {"Accept-Encoding": "gzip"} if gzip else {}
        while True:
            connection.ask("GET", f"/v1/jobs?index={connection.index}")

    for connection in connections:
        threading.Thread(target=follow, args=[connection], daemon=True).start()
    while True:
        index = pipe.recv()
        while min(connection.index for connection in connections) < index:
            time.sleep(0.002)
        pipe.send(index)


def watched_writes(agent: agents.Agent, numbers: range, gzip: bool, health: HealthProbe) -> tuple[float, float]:
    """Returns the milliseconds per sequential write, and from the last write until all watchers have seen it."""
    pipe, theirs = multiprocessing.Pipe()
    watchers = multiprocessing.Process(target=watch, args=[agent.http, gzip, theirs], daemon=True)
    watchers.start()
    try:
        pipe.send(1)
        answer_of(pipe, "the watchers' first lists")
        time.sleep(0.5)
        connection = Connection(agent.http)
        with health:
            times = []
            for number in numbers:
                times.append(connection.milliseconds("PUT", "/v1/jobs", listed_job(number)))
                time.sleep(0.005)  # spread the writes out, so that they overlap with the responses to the watchers
            began = time.perf_counter()
            pipe.send(connection.index)
            answer_of(pipe, "the watchers to see the last write")
            return statistics.mean(times), (time.perf_counter() - began) * 1e3
    finally:
        watchers.kill()
        watchers.join()


def measure_one(program: str, folder: str) -> Figures:
    with beside.ready_agent(program, folder) as (agent, _):
        health = HealthProbe(agent.http)
        register(agent, JOBS)
        plain, _ = watched_writes(agent, range(JOBS, JOBS + WRITES), False, health)
        compressed, seen = watched_writes(agent, range(JOBS + WRITES, JOBS + 2 * WRITES), True, health)
        return {WRITE: plain, WRITE_GZIP: compressed, SEEN: seen, HEALTH: health.longest}


def measure(nomad: str, folder: str, others: list[str]) -> list[Row]:
    return beside.compared("watchers", COMMAND, lambda program: measure_one(program, folder), nomad, others)
