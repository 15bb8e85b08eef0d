"""Benchmarks long lists on one `agent -dev`: writes with watchers, filters, pagination, and health check latency."""

from __future__ import annotations

import multiprocessing
import statistics
import threading
import time
import urllib.parse
from concurrent.futures import ThreadPoolExecutor
from multiprocessing.connection import Connection as Pipe

import agents
import beside
import dev_agent
from beside import Connection, Figure, Figures
from programs import Failed
from table import Row

COMMAND = "scripts/benchmarks lists"
WATCHED_JOBS = 1_000
JOBS = 10_000
WATCHERS = 30
WRITES = 30
ROUNDS = 5
PAGE_ROUNDS = 101  # many rounds are needed, because fetching a page takes less than a millisecond
FILTER = urllib.parse.quote('Name contains "77"')

WRITE = Figure(f"a write while {WATCHERS} blocking queries watch a list of {WATCHED_JOBS:,} jobs, mean", "ms")
WRITE_GZIP = Figure("... when the watchers ask for gzip, as browsers do", "ms")
SEEN = Figure("... from the last write until all watchers have it", "ms")
LIST = Figure(f"list of {JOBS:,} jobs", "ms")
FILTERED = Figure("... with a filter", "ms")
PAGE = Figure("... a page of 20", "ms")
LATER_PAGE = Figure("... a page of 20 from the middle", "ms")
METRICS = Figure("`/v1/metrics` with these jobs", "ms")
HEALTH = Figure("longest wait of a health request during all of these", "ms")
MEMORY = Figure(f"resident memory with {JOBS:,} jobs", "MiB")
MEMORY_AFTER = Figure("... five seconds after the lists and metrics", "MiB")


def listed_job(number: int) -> str:
    return beside.job(f"job-{number:05}", "batch", 0, ["/bin/true"])


def register(agent: agents.Agent, numbers: range) -> None:
    """Registers jobs and waits until their evaluations are done."""
    def some(part: range) -> None:
        connection = Connection(agent.http)
        for number in part:
            connection.ask("PUT", "/v1/jobs", listed_job(number))

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(some, [numbers[first::4] for first in range(4)]))
    connection = Connection(agent.http)
    agents.wait_until([agent], "all evaluations", lambda: not connection.get("/v1/evaluations?status=pending&per_page=1"),
                      pause=0.2, patience=120)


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


def median_time(connection: Connection, path: str, rows: int) -> float:
    if (found := len(connection.get(path))) != rows:
        raise Failed(f"{path} lists {found} jobs, wanted {rows}")
    return statistics.median(connection.milliseconds("GET", path) for _ in range(PAGE_ROUNDS if rows <= 20 else ROUNDS))


def measure_one(program: str, folder: str) -> Figures:
    out: Figures = {}
    with beside.ready_agent(program, folder) as (agent, pid):
        health = HealthProbe(agent.http)
        register(agent, range(WATCHED_JOBS))
        count = WATCHED_JOBS
        for figure, gzip in ((WRITE, False), (WRITE_GZIP, True)):
            out[figure], out[SEEN] = watched_writes(agent, range(count, count + WRITES), gzip, health)
            count += WRITES
        out[SEEN] = out.pop(SEEN)
        register(agent, range(count, JOBS))
        time.sleep(3)
        resident = dev_agent.memory(pid)[0]
        connection = Connection(agent.http)
        connection.ask("GET", f"/v1/jobs?per_page={JOBS // 2}")
        token = urllib.parse.quote(connection.next_token)
        with health:
            out[LIST] = median_time(connection, "/v1/jobs", JOBS)
            out[FILTERED] = median_time(connection, f"/v1/jobs?filter={FILTER}",
                                        sum("77" in f"{number:05}" for number in range(JOBS)))
            out[PAGE] = median_time(connection, "/v1/jobs?per_page=20", 20)
            out[LATER_PAGE] = median_time(connection, f"/v1/jobs?per_page=20&next_token={token}", 20)
            out[METRICS] = min(connection.milliseconds("GET", "/v1/metrics") for _ in range(2))
        time.sleep(5)
        return out | {HEALTH: health.longest, MEMORY: resident, MEMORY_AFTER: dev_agent.memory(pid)[0]}


def measure(nomad: str, folder: str, other: str | None) -> list[Row]:
    return beside.compared("lists", COMMAND, lambda program: measure_one(program, folder), nomad, other)
