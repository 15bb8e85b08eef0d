#!/usr/bin/env python3
"""Measures what flapping checks cost the leader of three real servers under `nomad-sim load`.

    NOMAD_BIN=build/release/bin/nomad NOMAD_SIM_BIN=build/release/bin/nomad-sim \\
        python3 tests/benchmarks/health_bench.py [--clients N] [--idle SECONDS]

By default, 500 clients run 10,000 allocations with one check each. First all checks pass. Then an in-place update
makes 1 % of them change their result every second, and two more phases are measured. Each phase lasts --idle seconds.
The exit code is 1 if flapping causes an evaluation or leaves a flapping instance serving.
"""
import math
import sys
import time

import load_bench
from load_bench import Failed

SECOND = 10**9
SETTLE_SECONDS = 15  # each client reports its allocations healthy 10 s after their checks pass


class HealthBench(load_bench.Bench):
    def submit(self, name, count, path, interval):
        check = {"Name": "alive", "Type": "http", "Path": path, "Interval": interval * SECOND, "Timeout": SECOND}
        body = load_bench.job(name, count, self.arguments.allocs / self.arguments.clients, Update={"MaxParallel": 0},
                              Networks=[{"DynamicPorts": [{"Label": "http"}]}],
                              Services=[{"Name": name, "Provider": "nomad", "PortLabel": "http", "Checks": [check]}])
        self.wait("a job's registration", lambda: self.servers[0].ask("PUT", "/v1/jobs", body, timeout=30)[0] == 200)

    def serving(self):
        return sum(job["Serving"] for job in self.read("/v1/jobs/health") or [])

    def phase(self, name, begin=lambda: None):
        """Prints a row, and returns the share of a core that the leader used."""
        self.wait("a leader", self.leader)
        leader = self.leader()
        index = self.applied_index(leader)
        began, cpu = time.monotonic(), load_bench.usage_of(leader.process)[0]
        begin()
        self.idle()
        share = (load_bench.usage_of(leader.process)[0] - cpu) / (time.monotonic() - began)
        if self.leader() is not leader:
            raise Failed("the leader changed")
        print(f"| {name} | {100 * share:.2f} | {self.applied_index(leader) - index} | {self.serving()} |", flush=True)
        return share

    def run(self):
        allocs, count = self.arguments.allocs, self.arguments.count
        flapping = math.ceil(allocs / 100)
        self.register()
        self.submit("flapping", flapping, "/", 1)
        for placed in range(flapping, allocs, count):
            self.wait("tasks", lambda: placed - self.load.last["tasks_running"] <= self.arguments.window)
            self.submit(f"steady-{placed}", min(count, allocs - placed), "/", 10)
        self.wait("all allocations to serve", lambda: self.serving() == allocs, pause=2)
        time.sleep(SETTLE_SECONDS)
        evaluations = len(self.read("/v1/evaluations"))
        print("| phase | leader's CPU, % of a core | log entries | serving afterwards |\n" + "| --- " * 4 + "|")
        calm = self.phase("all checks pass")
        first = self.phase("1 % begin to flap", lambda: self.submit("flapping", flapping, "/flap", 1))
        cost = max(first, self.phase("1 % go on flapping")) - calm
        print(f"\nFlapping costs the leader {100 * cost:.2f} % of a core. The budget is 5 %.")
        if len(self.read("/v1/evaluations")) != evaluations + 1:
            raise Failed("there were evaluations other than that of the update")
        if self.serving() != allocs - flapping:
            raise Failed(f"{self.serving()} allocations serve, wanted {allocs - flapping}")


if __name__ == "__main__":
    sys.exit(load_bench.main(HealthBench, __doc__, clients=500))
