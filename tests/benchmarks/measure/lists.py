"""Benchmarks one agent with 10,000 jobs and a data directory: registering them, reads, memory, a snapshot, and restarts."""

from __future__ import annotations

import dataclasses
import json
import statistics
import time
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any

import agents
import beside
import dev_agent
import tasks
from beside import Figure, Figures
from connection import Connection, send_all
from health_probe import HealthProbe
from programs import Failed
from table import Row

COMMAND = "scripts/benchmarks lists"
JOBS = 10_000
CONNECTIONS = 8
PAGE = 20
ENDED_ALLOCS = 60
VARIABLES = 1_000
POLICIES = 200
# Each read is repeated for about this long, within the limits on rounds, and the median counts.
READ_SECONDS = 0.5
MIN_ROUNDS = 3
MAX_ROUNDS = 101
RESTARTS = 3  # the median counts, because Nomad waits for a random election timeout

REGISTERING = Figure(f"registering {JOBS:,} jobs over {CONNECTIONS} connections, until all evaluations are done", "s")
MEMORY = Figure("resident memory with these jobs", "MiB")
HEALTH = Figure("longest wait of a health request during these reads", "ms")
MEMORY_AFTER = Figure("resident memory five seconds after all these reads", "MiB")
SNAPSHOT = Figure("saving a snapshot", "ms")
AFTER_KILL = Figure("a restart after SIGKILL, until the jobs are served again", "s")
AFTER_STOP = Figure("... after SIGINT", "s")


@dataclasses.dataclass(frozen=True)
class Read:
    """A request, and the number of things that `count` must find in its answer."""
    what: str
    path: str
    wanted: int
    count: Callable[[Any], int] = len
    body: str | None = None


def job_id(number: int) -> str:
    return f"job-{number:05}"


def listed_job(number: int) -> str:
    return beside.job(job_id(number), "batch", 0, ["/bin/true"])


def register(agent: agents.Agent, count: int, first: int = 0) -> float:
    """Registers jobs, and returns the seconds until their evaluations are done."""
    connections = [Connection(agent.http) for _ in range(CONNECTIONS)]
    requests = [connections[0].request("PUT", "/v1/jobs", listed_job(number)) for number in range(first, count)]
    began = time.monotonic()
    send_all(connections, requests, "PUT /v1/jobs")
    return agents.wait_until([agent], "all evaluations",
                             lambda: not connections[0].get("/v1/evaluations?status=pending&per_page=1"), patience=120) - began


def fuzzy(what: str, text: str, context: str) -> Read:
    """Requires only some match, because the two programs search different numbers of rows."""
    return Read(what, "/v1/search/fuzzy?namespace=*", 1, lambda found: int(any(found["Matches"].values())),
                json.dumps({"Text": text, "Context": context}))


def reads(connection: Connection) -> Iterator[Read]:
    # Before the request for a token, which would warm the caches.
    yield Read(f"list of {JOBS:,} jobs", "/v1/jobs", JOBS)
    connection.ask("GET", f"/v1/jobs?per_page={JOBS // 2}")
    middle = urllib.parse.quote(connection.next_token)
    name_filter = urllib.parse.quote('Name contains "77"')
    one = job_id(JOBS // 2)

    def search(what: str, path: str, wanted: int, **query: str) -> Read:
        return Read(what, path, wanted, lambda found: len(found["Matches"]["jobs"]), json.dumps(query))

    yield from [
        Read("... with a filter", f"/v1/jobs?filter={name_filter}", sum("77" in job_id(number) for number in range(JOBS))),
        Read("... with a prefix", f"/v1/jobs?prefix={one[:-1]}", 10),
        Read(f"... the first page of {PAGE}", f"/v1/jobs?per_page={PAGE}", PAGE),
        Read(f"... a page of {PAGE} from the middle", f"/v1/jobs?per_page={PAGE}&next_token={middle}", PAGE),
        Read("list of their evaluations", "/v1/evaluations", JOBS),
        Read(f"... the first page of {PAGE} evaluations", f"/v1/evaluations?per_page={PAGE}", PAGE),
        Read("`/v1/jobs/statuses`", "/v1/jobs/statuses", JOBS),
        Read(f"... the first page of {PAGE} statuses", f"/v1/jobs/statuses?per_page={PAGE}", PAGE),
        search("`/v1/search` for a prefix of jobs", "/v1/search", 10, Prefix=one[:-1], Context="jobs"),
        search("... in all contexts", "/v1/search", 10, Prefix=one[:-1], Context="all"),
        search("... for a prefix that all jobs have", "/v1/search", PAGE, Prefix="job-", Context="all"),
        # By default, Nomad's fuzzy search reads only the first 20 jobs.
        search("`/v1/search/fuzzy`, as the web UI sends it", "/v1/search/fuzzy?namespace=*", 10, Text="b-0001", Context="all"),
        fuzzy("... for a text that all jobs have", "job", "all"),
        fuzzy("... for two letters, in jobs", "01", "jobs"),
        Read("one job", f"/v1/job/{one}", 1, lambda job: len(job["TaskGroups"])),
        Read("... its summary", f"/v1/job/{one}/summary", 1, lambda summary: len(summary["Summary"])),
        Read("... its evaluations", f"/v1/job/{one}/evaluations", 1),
        Read("`/v1/metrics`", "/v1/metrics", 1, lambda metrics: len(metrics["Gauges"][:1])),
    ]


def first_and_median(connection: Connection, read: Read) -> tuple[float, float]:
    """Returns the milliseconds of the first read, and the median of the repeated ones."""
    method = "POST" if read.body else "GET"
    began = time.perf_counter()
    answer = connection.ask(method, read.path, read.body)
    first = (time.perf_counter() - began) * 1e3
    if (found := read.count(json.loads(answer))) != read.wanted:
        raise Failed(f"{read.path} has {found} results, wanted {read.wanted}")
    times: list[float] = []
    while len(times) < MIN_ROUNDS or (len(times) < MAX_ROUNDS and sum(times) < READ_SECONDS * 1e3):
        times.append(connection.milliseconds(method, read.path, read.body))
    return first, statistics.median(times)


def restart(agent: agents.Agent) -> float:
    """Starts an agent that has ended, and returns the seconds until a consistent read finds the last job."""
    began = agent.start()
    served = agents.wait_until([agent], "the last job after a restart",
                               lambda: agent.ask("GET", f"/v1/job/{job_id(JOBS - 1)}")[0] == 200, pause=0.005, patience=120)
    if (found := len(Connection(agent.http).get("/v1/jobs"))) != JOBS:
        raise Failed(f"{found} of {JOBS} jobs are left after a restart")
    return served - began


def measure_one(program: str, folder: str) -> Figures:
    with beside.ready_agent(program, folder, on_disk=True) as (agent, pid):
        out = {REGISTERING: register(agent, JOBS)}
        time.sleep(3)
        out[MEMORY] = dev_agent.memory(pid)[0]
        connection = Connection(agent.http)
        health = HealthProbe(agent.http)
        with health:
            for read in reads(connection):
                first, repeated = first_and_median(connection, read)
                out[Figure(f"{read.what}, first read", "ms")] = first
                out[Figure(f"{read.what}, repeated", "ms")] = repeated
        out[HEALTH] = health.longest
        time.sleep(5)
        out[MEMORY_AFTER] = dev_agent.memory(pid)[0]
        out[SNAPSHOT] = connection.milliseconds("GET", "/v1/operator/snapshot")
        for figure, end in ((AFTER_KILL, agent.kill), (AFTER_STOP, agent.stop)):
            times = []
            for _ in range(RESTARTS):
                end()
                times.append(restart(agent))
            out[figure] = statistics.median(times)
        return out


def other_rows(program: str, folder: str) -> Figures:
    """The reads of other rows than jobs in which this agent compares worst."""
    def scaled_job(number: int) -> str:
        job = json.loads(beside.job(f"scaled-{number:03}", "service", 0, ["/bin/true"]))
        job["Job"]["TaskGroups"][0]["Scaling"] = {"Min": 0, "Max": 9}
        return json.dumps(job)

    with beside.ready_agent(program, folder) as (agent, _):
        tasks.run_batch_jobs(agent, range(ENDED_ALLOCS))
        connection = Connection(agent.http)
        for number in range(VARIABLES):
            connection.ask("PUT", f"/v1/var/app/{number:04}", json.dumps({"Items": {"key": "value"}}))
        for number in range(POLICIES):
            connection.ask("PUT", "/v1/jobs", scaled_job(number))
        slowest = [fuzzy(f"a fuzzy search in {ENDED_ALLOCS} ended allocations", "00", "allocs"),
                   fuzzy(f"a fuzzy search in {VARIABLES:,} variables", "01", "vars"),
                   Read(f"list of {POLICIES} scaling policies", "/v1/scaling/policies", POLICIES)]
        return {Figure(read.what, "ms"): first_and_median(connection, read)[1] for read in slowest}


def ui_growth(program: str, folder: str) -> Figures:
    first = urllib.parse.urlencode({"sort_first": ['Health == "failing"', 'Health == "degraded"']}, doseq=True)
    pages = [Read("overview", "/v1/overview?namespace=*", 30, lambda overview: len(overview["Activity"])),
             Read("job list", f"/v1/jobs/health?namespace=*&sort=ID&{first}&per_page=50", 50)]
    with beside.ready_agent(program, folder) as (agent, _):
        connection = Connection(agent.http)

        def times_with(count: int, known: int) -> list[float]:
            register(agent, count, known)
            time.sleep(1)
            return [first_and_median(connection, read)[1] for read in pages]

        return {Figure(f"the web UI's {read.what}: time with {JOBS:,} jobs, against {JOBS // 10:,}", "×"): many / few
                for read, few, many in zip(pages, times_with(JOBS // 10, 0), times_with(JOBS, JOBS // 10))}


def measure(nomad: str, folder: str, others: list[str]) -> list[Row]:
    return (beside.compared("lists", COMMAND, lambda program: measure_one(program, folder), nomad, others)
            + beside.compared("other lists", COMMAND, lambda program: other_rows(program, folder), nomad, others)
            + beside.compared("the web UI", COMMAND, lambda program: ui_growth(program, folder), nomad, []))
