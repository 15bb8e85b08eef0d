"""Compares measurements of our agent with other Nomad binaries, and reports the ratios."""

from __future__ import annotations

import dataclasses
import json
import os
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import agents
from programs import Failed
from table import Row, with_unit

# Cloud metadata fingerprints are not needed here and can take long to time out.
NO_CLOUDS = 'options = { "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }'
# Keeps both programs from writing debug logs, waiting for node capacity or garbage collecting allocations.
CONFIGURATION = f"""
log_level = "WARN"
client {{
  {NO_CLOUDS}
  cpu_total_compute = 100000
  gc_max_allocs = 5000
  gc_disk_usage_threshold = 100
}}
plugin "raw_exec" {{
  config {{
    enabled = true
  }}
}}
"""
ON_LOOPBACK = """
bind_addr = "127.0.0.1"
disable_update_check = true
advertise {
  http = "127.0.0.1"
  rpc  = "127.0.0.1"
  serf = "127.0.0.1"
}
"""


@dataclasses.dataclass(frozen=True)
class Figure:
    what: str
    unit: str
    less_is_better: bool = True


Figures = dict[Figure, float]


def job(name: str, kind: str, count: int, command: list[str]) -> str:
    task = {"Name": "task", "Driver": "raw_exec", "Config": {"command": command[0], "args": command[1:]},
            "Resources": {"CPU": 1, "MemoryMB": 10}}
    group = {"Name": "group", "Count": count, "EphemeralDisk": {"SizeMB": 10},
             "Tasks": [task | {"LogConfig": {"MaxFiles": 1, "MaxFileSizeMB": 1}}]}
    return json.dumps({"Job": {"ID": name, "Name": name, "Type": kind, "Datacenters": ["*"], "TaskGroups": [group]}})


@contextmanager
def ready_agent(program: str, folder: str, on_disk: bool = False) -> Iterator[tuple[agents.Agent, int]]:
    """Starts `agent -dev`, or a server and client with a new data directory if `on_disk` is set. Waits until its node is
    ready, and yields the agent and its process ID."""
    arguments, configuration = ["-dev"], CONFIGURATION
    if on_disk:
        arguments = ["-server", "-client", "-bootstrap-expect=1", "-data-dir", tempfile.mkdtemp(dir=os.path.abspath(folder))]
        configuration += ON_LOOPBACK
    with agents.Agent(program, folder, "disk" if on_disk else "dev", arguments, configuration) as agent:
        agent.start()
        # With a data directory, the client of Nomad can take over half a minute to become ready.
        agents.wait_until([agent], "a ready node",
                          lambda: any(node["Status"] == "ready" for node in agent.ask("GET", "/v1/nodes")[1] or []),
                          patience=90)
        assert agent.process is not None
        yield agent, agent.process.pid


def row_of(figure: Figure, command: str, ours: float, others: list[float]) -> Row:
    """Builds a row. If there are `others`, the value is the factor by which our result is better than the best of them."""
    if not others:
        return Row(figure.what, command, ours, figure.unit, less_is_better=figure.less_is_better)
    results = f"{with_unit(ours, figure.unit)} here, {' and '.join(with_unit(one, figure.unit) for one in others)} there"
    if min(ours, *others) <= 0:
        return Row(figure.what, command, note=f"no ratio of {results}")
    return Row(f"{figure.what}: times better than the {'best ' if others[1:] else ''}other", command,
               min(others) / ours if figure.less_is_better else ours / max(others), "×", results)


def compared(what: str, command: str, measure: Callable[[str], Figures], ours: str, others: list[str]) -> list[Row]:
    """Runs `measure` with our program, and then with each of the others."""
    try:
        here = measure(ours)
    except (Failed, OSError) as failure:
        return [Row(what, command, note=str(failure))]
    there: list[Figures] = []
    failed = []
    for other in others:
        try:
            there.append(measure(other))
        except (Failed, OSError) as failure:
            failed.append(Row(f"{what}, with {other}", command, note=str(failure)))
    return [row_of(figure, command, value, [one[figure] for one in there if figure in one])
            for figure, value in here.items()] + failed
