"""Measures what an idle cluster costs, beside one of another program. Prints a Markdown table. Needs root.

    NOMAD_BIN=... python3 tests/cluster/idle.py OTHER_PROGRAM [SECONDS]
"""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import subprocess
import sys
import time
import unittest

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))
sys.dont_write_bytecode = True
os.environ["PYTHONDONTWRITEBYTECODE"] = "1"

import hosts  # noqa: E402
import namespaces  # noqa: E402
import support  # noqa: E402
from secure_cluster import SHAPES, SecureCluster  # noqa: E402
from website import Website  # noqa: E402

ONE_CLUSTER = "--one-cluster"  # the first argument of the process that measures one
SETTLE = 60  # seconds in which deployments end, and all clusters of the run have started
FIGURES = ("ms of CPU time", "wake-ups", "packets")


def usage_of(machine):
    """FIGURES so far, of the agent and its helper processes. The packets include those of tasks."""
    milliseconds = wakeups = 0
    namespace = os.readlink(f"/proc/{machine.pid}/ns/pid")
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # tasks have short-lived children
            if os.readlink(process / "ns/pid") == namespace and (process / "comm").read_text().startswith("nomad"):
                milliseconds += time.clock_gettime(~int(process.name) << 3 | 2) * 1000  # as clock_getcpuclockid(3)
                wakeups += sum(int(re.search(r"\nvoluntary_ctxt_switches:\s*(\d+)", status.read_text())[1])
                               for status in process.glob("task/*/status"))
    link = json.loads(subprocess.check_output(["ip", "-json", "-stats", "link", "show", machine.name]))
    return milliseconds, wakeups, link[0]["stats64"]["rx"]["packets"]


class Measurement(hosts.HostsTest):
    def runTest(self):
        shape, jobs, seconds = sys.argv[2:]
        cluster = SecureCluster(self, shape, support.NOMAD)
        if jobs == "site":
            Website(cluster, has_visitors=False)
        time.sleep(SETTLE)
        before = [usage_of(machine) for machine in cluster.machines]
        time.sleep(float(seconds))
        after = [usage_of(machine) for machine in cluster.machines]
        print(json.dumps([(sum(last) - sum(first)) / float(seconds) for first, last in zip(zip(*before), zip(*after))]))


def measure(program, *case):
    return json.loads(subprocess.check_output([sys.executable, __file__, ONE_CLUSTER, *case],
                                              env=os.environ | {"NOMAD_BIN": os.path.abspath(program)}))


def main(other, seconds="300"):
    cases = [(shape, jobs) for shape in SHAPES for jobs in ("none", "site")]
    with concurrent.futures.ThreadPoolExecutor(2 * len(cases)) as pool:
        waits = {case: [pool.submit(measure, program, *case, seconds) for program in (support.NOMAD, other)] for case in cases}
    print("| shape | jobs | each second | this build | other | ratio |\n" + "| --- " * 6 + "|")
    for (shape, jobs), pair in waits.items():
        for figure, ours, theirs in zip(FIGURES, *(wait.result() for wait in pair)):
            print(f"| {shape} | {jobs} | {figure} | {ours:.2f} | {theirs:.2f} | {ours / theirs:.2f} |")


if __name__ == "__main__":
    if sys.argv[1:2] == [ONE_CLUSTER]:
        namespaces.isolate_or_skip()
        sys.exit(not unittest.TextTestRunner(verbosity=0).run(Measurement()).wasSuccessful())
    if len(sys.argv) not in (2, 3) or not all(os.path.isfile(program) for program in (support.NOMAD, sys.argv[1])):
        sys.exit(__doc__)
    main(*sys.argv[1:])
