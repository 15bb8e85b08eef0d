"""Measures how fast dispatches pass through 10 slots of one agent, with and without a backlog.

Usage: NOMAD_BIN=build/release/bin/nomad python3 tests/benchmarks/backlog_bench.py [JOBS [capacity|limit ...]]

The slots are the node's memory (`capacity`) or `max_concurrent` (`limit`). HashiCorp's Nomad has only the first.
"""

import os
import pathlib
import sys
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "e2e"))
os.environ["NOMAD_BIN"] = os.path.abspath(os.environ["NOMAD_BIN"])

import backlog  # noqa: E402
import support  # noqa: E402

SLOTS = 10
JOBS = int(sys.argv[1]) if len(sys.argv) > 1 else 10_000
CONFIG = f"""
disable_update_check = true
server {{
  enabled          = true
  bootstrap_expect = 1
}}
client {{
  enabled           = true
  memory_total_mb   = {SLOTS * backlog.SLOT_MB}
  cpu_total_compute = 100000
  options           = {{ "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }}
}}
"""


def finished(agent: support.Agent, parent: str) -> int:
    return int(agent.read(f"/v1/job/{parent}/summary")["Children"]["Dead"])


def rate_without_backlog(agent: support.Agent, jobs: int) -> float:
    backlog.put_all(agent, "/v1/jobs", [backlog.batch_job("paced", ParameterizedJob={})])
    began, sent = time.monotonic(), 0
    while (done := finished(agent, "paced")) < jobs:
        more = min(done + SLOTS, jobs) - sent
        backlog.put_all(agent, "/v1/job/paced/dispatch", [{}] * more)
        sent += more
        time.sleep(0.005)
    return jobs / (time.monotonic() - began)


def rate_with_backlog(agent: support.Agent, kind: str) -> float:
    backlog.occupy(agent, SLOTS)
    block = {"MaxConcurrent": SLOTS} if kind == "limit" else {}
    backlog.put_all(agent, "/v1/jobs", [backlog.batch_job(kind, ParameterizedJob=block)])
    backlog.put_all(agent, f"/v1/job/{kind}/dispatch", [{}] * JOBS)
    began = time.monotonic()
    agent.request("DELETE", "/v1/job/occupant")
    while finished(agent, kind) < JOBS:
        time.sleep(0.1)
    return JOBS / (time.monotonic() - began)


class BacklogBench(support.TestCase):
    def test_jobs_a_second(self) -> None:
        agent = self.agent("one", CONFIG, ["-log-level=WARN"]).start().answers()
        agent.node_is("one", "ready")
        plain = rate_without_backlog(agent, min(JOBS, 1000))
        print(f"no backlog: {plain:.1f} jobs a second", flush=True)
        for kind in sys.argv[2:] or ("capacity", "limit"):
            rate = rate_with_backlog(agent, kind)
            print(f"{JOBS} waiting for {kind}: {rate:.1f} jobs a second ({rate / plain:.2f} of that)", flush=True)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
