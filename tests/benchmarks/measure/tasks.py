"""Benchmarks one `agent -dev`: short batch jobs, and the memory of an idle agent, a running task and a dead job.

CPU time covers the agent and all its descendants, including tasks. A task's memory is the growth in proportional set
size (PSS) and page tables of the agent and its helper processes. It excludes the task's own process.
"""

from __future__ import annotations

import ctypes
import os
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import agents
import beside
import dev_agent
from beside import Figure, Figures
from connection import Connection
from programs import Failed
from table import Row

COMMAND = "scripts/benchmarks tasks"
BATCH_JOBS = 200
GROWTH_JOBS = 300
GROWTH_ROUNDS = 7
RUNNING_TASKS = 40
ENDED_JOBS = 1_000
IDLE_SECONDS = 5
MNT_DETACH = 2

IDLE = Figure(f"`agent -dev`: resident memory after {IDLE_SECONDS} s idle", "MiB")
RATE = Figure(f"{BATCH_JOBS} batch jobs through `agent -dev`: jobs a second", "/s", False)
CPU = Figure("... processor time, with all helper processes", "s")
GROWTH = Figure(f"CPU time of `agent -dev` for a batch job after {(GROWTH_ROUNDS - 1) * GROWTH_JOBS:,} have ended, "
                f"against the first {GROWTH_JOBS}", "×")
TASK = Figure(f"memory for each of {RUNNING_TASKS} running tasks, with their helper processes", "MiB")
ENDED = Figure("memory that an ended batch job keeps in a server", "KiB")


def stat_fields(pid: int) -> list[str]:
    """Returns the fields of /proc/PID/stat, starting with the third. See proc(5)."""
    with open(f"/proc/{pid}/stat") as line:
        return line.read().rpartition(")")[2].split()


def family(pid: int) -> list[int]:
    """Returns the IDs of the process and all its descendants."""
    children: dict[int, list[int]] = {}
    for other in map(int, filter(str.isdigit, os.listdir("/proc"))):
        try:
            children.setdefault(int(stat_fields(other)[1]), []).append(other)
        except OSError:
            continue
    found = [pid]
    for member in found:
        found += children.get(member, [])
    return found


def family_cpu_seconds(pid: int) -> float:
    """Returns the CPU time of a process tree. The time of a reaped child is counted in its parent."""
    ticks = 0
    for member in family(pid):
        try:
            ticks += sum(map(int, stat_fields(member)[11:15]))
        except OSError:
            continue
    return ticks / os.sysconf("SC_CLK_TCK")


def family_mebibytes(pid: int) -> float:
    total = 0
    for member in family(pid):
        with open(f"/proc/{member}/comm") as name:
            if name.read() == "sleep\n":
                continue
        total += dev_agent.kibibytes(f"/proc/{member}/smaps_rollup", "Pss")
        total += dev_agent.kibibytes(f"/proc/{member}/status", "VmPTE")
    return total / 1024


def run_batch_jobs(agent: agents.Agent, numbers: range, prefix: str = "batch") -> float:
    """Runs batch jobs and returns the seconds from the first registration until all jobs with the prefix have ended."""
    def some(part: range) -> None:
        own = Connection(agent.http)
        for number in part:
            own.ask("PUT", "/v1/jobs", beside.job(f"{prefix}-{number:05}", "batch", 1, ["/bin/true"]))

    connection = Connection(agent.http)
    began = time.monotonic()
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(some, [numbers[first::4] for first in range(4)]))
    # Poll rarely, so that the requests add little load to either agent.
    while connection.get(f"/v1/jobs?prefix={prefix}-&per_page=1&filter=Status+!%3D+dead"):
        if time.monotonic() - began > 240:
            raise Failed("waited 240 s for the batch jobs to end")
        time.sleep(max(0.02, (time.monotonic() - began) / 50))
    return time.monotonic() - began


def require_complete(agent: agents.Agent, count: int) -> None:
    allocs = Connection(agent.http).get("/v1/allocations?task_states=false")
    if (found := sum(alloc["ClientStatus"] == "complete" for alloc in allocs)) != count:
        raise Failed(f"{found} allocations are complete, wanted {count}")


def batch(program: str, folder: str) -> Figures:
    with beside.ready_agent(program, folder) as (agent, pid):
        time.sleep(IDLE_SECONDS)
        idle, before = dev_agent.memory(pid)[0], family_cpu_seconds(pid)
        took = run_batch_jobs(agent, range(BATCH_JOBS))
        used = family_cpu_seconds(pid) - before
        require_complete(agent, BATCH_JOBS)
        return {RATE: BATCH_JOBS / took, CPU: used, IDLE: idle}


def growth(program: str, folder: str) -> Figures:
    """Counts only the agent's own process, because the constant cost of its helper processes would hide the growth."""
    with beside.ready_agent(program, folder) as (agent, pid):
        used = []
        for number in range(GROWTH_ROUNDS):
            before = dev_agent.cpu_seconds(pid)
            # Each round has its own prefix, so that waiting for its end does not list the earlier jobs.
            run_batch_jobs(agent, range(GROWTH_JOBS), f"round-{number}")
            used.append(dev_agent.cpu_seconds(pid) - before)
        require_complete(agent, GROWTH_ROUNDS * GROWTH_JOBS)
        return {GROWTH: used[-1] / used[0]}


def running(program: str, folder: str) -> Figures:
    with beside.ready_agent(program, folder) as (agent, pid):
        connection = Connection(agent.http)

        def with_tasks(name: str, count: int) -> float:
            connection.ask("PUT", "/v1/jobs", beside.job(name, "service", count, ["/bin/sleep", "120"]))
            path = f"/v1/job/{name}/allocations"
            agents.wait_until([agent], "the tasks to run", pause=0.1, patience=90,
                              condition=lambda: sum(one["ClientStatus"] == "running" for one in connection.get(path)) == count)
            time.sleep(2)
            return family_mebibytes(pid)

        # Measure the baseline with one task running, because the first task also pages in the code that starts tasks.
        before = with_tasks("first", 1)
        grown = with_tasks("more", RUNNING_TASKS) - before
        for name in ("first", "more"):
            connection.ask("DELETE", f"/v1/job/{name}")
        agents.wait_until([agent], "the tasks to end", lambda: len(family(pid)) == 1, pause=0.2)
        return {TASK: grown / RUNNING_TASKS}


@contextmanager
def unmounted_afterwards(folder: str) -> Iterator[None]:
    """Unmounts the allocations' secrets folders on exit, because a stopped client leaves them mounted."""
    try:
        yield
    finally:
        with open("/proc/self/mounts") as lines:
            points = [line.split()[1].replace("\\040", " ") for line in lines]
        library = ctypes.CDLL(None)
        for point in reversed(points):
            if point.startswith(os.path.realpath(folder) + "/"):
                library.umount2(point.encode(), MNT_DETACH)


def ended(program: str, folder: str, ours: str) -> Figures:
    """Measures memory growth per finished job. The server runs in its own process, and its growth includes the Raft
    entries that it keeps in memory."""
    loopback = 'bind_addr = "127.0.0.1"\nadvertise {\n  http = "127.0.0.1"\n  rpc = "127.0.0.1"\n  serf = "127.0.0.1"\n}\n'
    data = tempfile.mkdtemp(prefix="ended-", dir=folder)
    server = agents.Agent(program, folder, "server", ["-server", "-bootstrap-expect=1", f"-data-dir={data}/server"],
                          'log_level = "WARN"\n' + loopback)
    client = agents.Agent(program, folder, "client", ["-client", f"-servers=127.0.0.1:{server.rpc}", f"-data-dir={data}/client"],
                          beside.CONFIGURATION + loopback)
    # HashiCorp's Nomad runs only about ten jobs per second, so it gets fewer jobs.
    count = ENDED_JOBS if program == ours else ENDED_JOBS // 10
    with unmounted_afterwards(data), server, client:
        server.start()
        client.start()
        agents.wait_until([server, client], "a ready node", patience=60,
                          condition=lambda: any(one["Status"] == "ready" for one in server.ask("GET", "/v1/nodes")[1] or []))
        assert server.process is not None

        def after(numbers: range) -> int:
            for first in range(0, len(numbers), 100):
                run_batch_jobs(server, numbers[first:first + 100])
            time.sleep(2)
            return int(dev_agent.kibibytes(f"/proc/{server.process.pid}/status", "RssAnon"))

        first_jobs = count // 5
        before = after(range(first_jobs))
        grown = after(range(first_jobs, first_jobs + count)) - before
        require_complete(server, first_jobs + count)
        return {ENDED: grown / count}


def measure(nomad: str, folder: str, others: list[str]) -> list[Row]:
    return (beside.compared("batch jobs", COMMAND, lambda program: batch(program, folder), nomad, others)
            # HashiCorp's Nomad would need four minutes for these jobs.
            + beside.compared(GROWTH.what, COMMAND, lambda program: growth(program, folder), nomad, [])
            + beside.compared(TASK.what, COMMAND, lambda program: running(program, folder), nomad, others)
            + beside.compared(ENDED.what, COMMAND, lambda program: ended(program, folder, nomad), nomad, others))
