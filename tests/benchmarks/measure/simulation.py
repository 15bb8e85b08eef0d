"""Compares the simulator's speed and memory with another commit's `bench_sim`. Rates are based on CPU time."""

from __future__ import annotations

import json
from typing import Any

import beside
import programs
from beside import Figure, Figures
from table import Row

COMMAND = "scripts/benchmarks sim"


def result_of(program: str, *arguments: object) -> Any:
    return json.loads(programs.run([program, *map(str, arguments)]).splitlines()[-1])


def measure_one(program: str) -> Figures:
    middle, large = result_of(program, 1_000, 180), result_of(program, 10_000, 180)
    return {
        Figure("simulated: 5 servers and 1,000 clients, node-seconds a second", "/s", False): middle["node_seconds_per_second"],
        Figure("... 10,000 clients, node-seconds a second", "/s", False): large["node_seconds_per_second"],
        Figure("... 10,000 clients, memory", "MiB"): large["peak_kib"] / 1024,
        Figure("... 5 servers alone, virtual seconds a second", "/s", False): result_of(program, 0, 600)["times_real_time"],
        Figure("... fault-laden seeds a core and day", "", False): result_of(program, "seeds", 30)["seeds_a_core_day"],
    }


def measure(bench_sim: str, other: str | None) -> list[Row]:
    return beside.compared("the simulator", COMMAND, measure_one, bench_sim, [other] if other else [])
