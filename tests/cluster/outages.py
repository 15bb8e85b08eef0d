"""Measures how long each outage lasts with default settings, and prints a Markdown table. Needs root.

    NOMAD_BIN=... NOMAD_SIM_BIN=... python3 tests/cluster/outages.py [OUTAGE...] [--other NAME=PROGRAM]

A cell has the median and the range of its runs. Standard error gets the details of each run.
"""

import argparse
import concurrent.futures
import json
import os
import statistics
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
E2E = os.path.join(HERE, "..", "e2e")
sys.path.append(E2E)
sys.dont_write_bytecode = True

import support  # noqa: E402
from outage_rows import FIGURES, OUTAGES  # noqa: E402
from outage_simulated import forecast  # noqa: E402


def measure(program, outage, limit):
    done = subprocess.run([sys.executable, "-B", os.path.join(HERE, "outage_real.py"), program, outage, str(limit)],
                          env=os.environ | {"PYTHONPATH": E2E, "PYTHONDONTWRITEBYTECODE": "1"}, capture_output=True, text=True)
    print(f"{program} {outage}, at a load of {os.getloadavg()[0]:.1f}: {done.stdout.strip()}"
          f"{done.stderr if done.returncode else ''}", file=sys.stderr, flush=True)
    return None if done.returncode else json.loads(done.stdout)


def median(runs, figure):
    return statistics.median(run[figure] for run in runs)


def cell(runs, figure, limit):
    def text(seconds):
        return f"over {limit}" if seconds > limit else f"{seconds:.1f}"
    if None in runs:
        return "failed"
    least, most = (extreme(run[figure] for run in runs) for extreme in (min, max))
    if most == 0:
        return "none"
    return f"{text(median(runs, figure))} s" + (f" ({text(least)} to {text(most)})" if text(least) != text(most) else "")


def is_foretold(real, simulated):
    """Within a factor of two. Below a second, the pauses between attempts decide."""
    return max(real, simulated) <= max(2 * min(real, simulated), 1)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("outages", nargs="*", metavar="OUTAGE", help=", ".join(OUTAGES) + " (default: all)")
    parser.add_argument("--other", action="append", default=[], metavar="NAME=PROGRAM", help="also measure this program")
    parser.add_argument("--runs", type=int, default=3, help="clusters for each figure (default: 3)")
    parser.add_argument("--limit", type=int, default=330, help="seconds after which a measurement gives up (default: 330)")
    parser.add_argument("--jobs", type=int, default=3 * len(os.sched_getaffinity(0)),
                        help="clusters that run at the same time (default: three for each core)")
    given = parser.parse_args()
    if wrong := [other for other in given.other if "=" not in other]:
        parser.error(f"--other needs NAME=PROGRAM, not '{wrong[0]}'")
    others = dict(other.split("=", 1) for other in given.other)
    for name, program in {"NOMAD_BIN": support.NOMAD, "NOMAD_SIM_BIN": support.SIMULATOR, **others}.items():
        if not os.path.isfile(program) or not os.access(program, os.X_OK):
            parser.error(f"{name} must name a program, not '{program}'")
    programs = {"this build": support.NOMAD} | others
    if unknown := [outage for outage in given.outages if outage not in OUTAGES]:
        parser.error(f"unknown outage '{unknown[0]}'; the outages are {', '.join(OUTAGES)}")
    if min(given.runs, given.limit, given.jobs) < 1:
        parser.error("--runs, --limit and --jobs must be at least 1")
    os.environ["NOMAD_BIN"] = os.path.abspath(support.NOMAD)
    forecasts = {outage: forecast(OUTAGES[outage]) for outage in given.outages or OUTAGES}
    with concurrent.futures.ThreadPoolExecutor(given.jobs) as pool:
        waits = {(outage, name): [] for outage in forecasts for name in programs}
        for _ in range(given.runs):  # the runs of one outage are apart in time, so that one busy minute spoils only one
            for (outage, name), each in waits.items():
                each.append(pool.submit(measure, os.path.abspath(programs[name]), outage, given.limit))
    results = {key: [wait.result() for wait in each] for key, each in waits.items()}
    print("| fault | figure | " + " | ".join(programs) + " | simulator |\n" + "| --- " * (len(programs) + 3) + "|")
    for outage, simulated in forecasts.items():
        for row, figure in enumerate(OUTAGES[outage].figures):
            cells = [cell(runs, figure, given.limit) for runs in (*(results[outage, name] for name in programs), simulated)]
            real = results[outage, "this build"]
            if None not in real and not is_foretold(median(real, figure), median(simulated, figure)):
                cells[-1] += ", off by more than a factor of two"
            print("| " + " | ".join(["" if row else OUTAGES[outage].title, FIGURES[figure], *cells]) + " |")
    return int(any(None in runs for runs in results.values()))


if __name__ == "__main__":
    sys.exit(main())
