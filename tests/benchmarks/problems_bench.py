#!/usr/bin/env python3
"""Compares what a search for problems costs two releases, with 10,000 healthy jobs.

    NOMAD_BIN=EARLIER/nomad NOMAD_SIM_BIN=build/release/bin/nomad-sim \\
        python3 tests/benchmarks/problems_bench.py --other build/release/bin/nomad

One of three servers is restarted with the newer program. It and the other follower then answer /v1/overview in turns.
"""
import sys

import load_bench
from load_bench import Failed

ROUNDS = 10
SEARCHES = 40  # in one round


class ProblemsBench(load_bench.Bench):
    def search(self, server):
        return server.ask("GET", "/v1/overview?stale&namespace=*", timeout=30)[1] or {}

    def run(self):
        jobs = self.arguments.allocs
        self.register()
        for number in range(jobs):
            body = load_bench.job(f"job-{number}", 1, jobs / self.arguments.clients, Update={"MaxParallel": 0})
            self.wait("a job's registration", lambda: self.servers[0].ask("PUT", "/v1/jobs", body, timeout=30)[0] == 200)
        self.wait("all tasks", lambda: self.load.last["tasks_running"] == jobs, pause=1)
        self.idle()
        newer = self.follower()
        index = self.applied_index(self.leader())
        self.kill(newer)
        newer.command[0] = self.arguments.other
        newer.start()
        self.recover(index)
        earlier = next(one for one in self.servers if one not in (newer, self.leader()))
        used = {earlier: 0.0, newer: 0.0}
        for _ in range(ROUNDS):
            for server in used:
                before = load_bench.usage_of(server.process)[0]
                if any(self.search(server).get("ProblemCount") != 0 for _ in range(SEARCHES)):
                    raise Failed(f"{server.name} has problems: {self.search(server).get('Problems')}")
                used[server] += load_bench.usage_of(server.process)[0] - before
        old, new = (1000 * seconds / ROUNDS / SEARCHES for seconds in used.values())
        print(f"A search takes {new:.1f} ms of CPU, against {old:.1f} ms with the earlier release: {new / old:.2f}")


if __name__ == "__main__":
    sys.exit(load_bench.main(ProblemsBench, __doc__, clients=100, allocs=10_000, idle=5))
