"""Measures how long each outage lasts with default settings, and prints a Markdown table. Needs root.

    NOMAD_BIN=... NOMAD_SIM_BIN=... python3 tests/cluster/outages.py [FAULT...] [--other NAME=PROGRAM]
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


def measure(program, fault, limit):
    done = subprocess.run([sys.executable, "-B", os.path.join(HERE, "outage_real.py"), program, fault, str(limit)],
                          env=os.environ | {"PYTHONPATH": E2E, "PYTHONDONTWRITEBYTECODE": "1"}, capture_output=True, text=True)
    print(f"{program} {fault}: {done.stdout.strip()}{done.stderr if done.returncode else ''}", file=sys.stderr, flush=True)
    return None if done.returncode else json.loads(done.stdout)


def cell(runs, figure, limit):
    if None in runs:
        return "failed"
    seconds = statistics.median(run[figure] for run in runs)
    return f"over {limit} s" if seconds > limit else f"{seconds:.1f} s"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("faults", nargs="*", metavar="FAULT", help=", ".join(OUTAGES))
    parser.add_argument("--other", action="append", default=[], metavar="NAME=PROGRAM", help="also measure this program")
    parser.add_argument("--runs", type=int, default=1, help="clusters for each figure; the median counts (default: 1)")
    parser.add_argument("--limit", type=int, default=330, help="seconds after which a measurement gives up (default: 330)")
    parser.add_argument("--jobs", type=int, default=4, help="clusters that run at the same time (default: 4)")
    given = parser.parse_args()
    if wrong := [other for other in given.other if "=" not in other]:
        parser.error(f"--other needs NAME=PROGRAM, not '{wrong[0]}'")
    others = dict(other.split("=", 1) for other in given.other)
    for name, program in {"NOMAD_BIN": support.NOMAD, "NOMAD_SIM_BIN": support.SIMULATOR, **others}.items():
        if not os.path.isfile(program) or not os.access(program, os.X_OK):
            parser.error(f"{name} must name a program, not '{program}'")
    programs = {"this build": support.NOMAD} | others
    if unknown := [fault for fault in given.faults if fault not in OUTAGES]:
        parser.error(f"unknown fault '{unknown[0]}'; the faults are {', '.join(OUTAGES)}")
    if min(given.runs, given.limit, given.jobs) < 1:
        parser.error("--runs, --limit and --jobs must be at least 1")
    os.environ["NOMAD_BIN"] = os.path.abspath(support.NOMAD)
    forecasts = {fault: forecast(fault) for fault in given.faults or OUTAGES}
    with concurrent.futures.ThreadPoolExecutor(given.jobs) as pool:
        waits = {(fault, name): [pool.submit(measure, os.path.abspath(program), fault, given.limit) for _ in range(given.runs)]
                 for fault in forecasts for name, program in programs.items()}
    results = {key: [wait.result() for wait in each] for key, each in waits.items()}
    print("| fault | until | " + " | ".join(programs) + " | simulator |\n" + "| --- " * (len(programs) + 3) + "|")
    for fault, simulated in forecasts.items():
        for row, figure in enumerate(OUTAGES[fault].figures):
            cells = [cell(runs, figure, given.limit) for runs in (*(results[fault, name] for name in programs), [simulated])]
            print("| " + " | ".join(["" if row else OUTAGES[fault].title, FIGURES[figure], *cells]) + " |")
    return int(any(None in runs for runs in results.values()))


if __name__ == "__main__":
    sys.exit(main())
