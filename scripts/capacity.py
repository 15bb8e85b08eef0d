"""Prints how many compilers may run at once. The limits of a container count, with cgroup v1 or v2.

CMAKE_BUILD_PARALLEL_LEVEL overrides the result.
"""

from __future__ import annotations

import math
import os
import pathlib
import re
import sys
from collections.abc import Iterator

GIB = 2**30
# With GCC 12, the largest unit takes 3.9 GiB, the next one 3.1, and all others less than 2.7.
FIRST_COMPILER_BYTES = 4 * GIB
COMPILER_BYTES = 3 * GIB
SYSTEM = pathlib.Path("/")


def number_in(file: pathlib.Path, pattern: str = r"(\d+)") -> int | None:
    """Returns None if the file is missing or has no number there, as for the limits "max" and -1."""
    try:
        found = re.search(f"^{pattern}", file.read_text(encoding="ascii"), re.MULTILINE)
    except OSError:
        return None
    return int(found[1]) if found else None


def cgroups(controller: str, system: pathlib.Path) -> Iterator[pathlib.Path]:
    """Yields this process's cgroup and all its ancestors. A container may see its own cgroup at the top."""
    file = system / "proc/self/cgroup"
    for line in file.read_text(encoding="utf-8").splitlines() if file.exists() else []:
        _, controllers, name = line.split(":", 2)
        if not controllers or controller in controllers.split(","):
            own = pathlib.PurePath(name.lstrip("/"))
            yield from (system / "sys/fs/cgroup" / (controllers and controller) / one for one in (own, *own.parents))


def processors(system: pathlib.Path = SYSTEM) -> int:
    counts = [len(os.sched_getaffinity(0))]
    for group in cgroups("cpu", system):
        quota = number_in(group / "cpu.max") or number_in(group / "cpu.cfs_quota_us")
        period = number_in(group / "cpu.max", r"\d+ (\d+)") or number_in(group / "cpu.cfs_period_us")
        if quota and period:
            counts.append(math.ceil(quota / period))
    return min(counts)


def free_bytes(system: pathlib.Path = SYSTEM) -> int:
    """The page cache counts as free, because the kernel reclaims it."""
    amounts = [1024 * (number_in(system / "proc/meminfo", r"MemAvailable: +(\d+)") or 0)]
    for group in cgroups("memory", system):
        used = sum(number_in(group / "memory.stat", rf"(?:{names}) (\d+)") or 0 for names in ("anon|total_rss", "shmem"))
        limits = (number_in(group / name) for name in ("memory.max", "memory.high", "memory.limit_in_bytes"))
        amounts += [limit - used for limit in limits if limit is not None]
    return max(0, min(amounts))


def compilers(system: pathlib.Path = SYSTEM) -> int:
    if given := os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL", "").strip():
        if not re.fullmatch(r"0*[1-9][0-9]*", given):
            sys.exit(f"CMAKE_BUILD_PARALLEL_LEVEL must be a positive number, not '{given}'")
        return int(given)
    return max(1, min(processors(system), 1 + (free_bytes(system) - FIRST_COMPILER_BYTES) // COMPILER_BYTES))


if __name__ == "__main__":
    print(compilers())
    if free_bytes() < FIRST_COMPILER_BYTES:
        print(f"Warning: a compiler needs up to {FIRST_COMPILER_BYTES // GIB} GiB, and {free_bytes() / GIB:.1f} GiB are free.",
              "If it is killed, see docs/internals/building.md#memory.", file=sys.stderr)
