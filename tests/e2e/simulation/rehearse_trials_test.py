"""Rehearses a story, repeats it on real agents, and compares the two.

`Trials` compares which groups lose instances or cannot be placed, on twelve agents. By default, each story has one trial with
a deterministic outcome, and every prediction must be correct. REHEARSE_TRIALS=10 runs ten trials on a nearly full cluster,
where 90 % of the predictions must be correct.

`Verdicts` checks on four agents that no expectation is HELD and then turns out false. It plays two stories by default, and
all five with REHEARSE_TRIALS. interop/rehearsals_test.py plays the five with HashiCorp's Nomad.
"""
import datetime
import json
import os
import random
import statistics
import time
import unittest

import support
import verdict_trials
from cluster import Cluster
from support import wait_until

TRIALS = int(os.environ.get("REHEARSE_TRIALS", "0"))
NODE_MB = 1000
RACKS = {f"r{rack}": [f"n{rack}{number}" for number in (1, 2, 3)] for rack in (1, 2, 3)}
DISTINCT = 'constraint {\n distinct_hosts = true\n }\n'
POLICIES = """
update {
  min_healthy_time  = "200ms"
  healthy_deadline  = "9s"
  progress_deadline = "10s"
  auto_revert       = true
}
migrate {
  min_healthy_time = "200ms"
}
"""
PATIENCE = 90


def service(name, count, memory, rules="", script="exec sleep 3600"):
    text = support.job(name, script, count=count, group=POLICIES + rules)
    return text.replace("memory = 10", f"memory = {memory}").replace("attempts = 3", "attempts = 0")


def in_rack(rack):
    return f'constraint {{\n attribute = "${{meta.rack}}"\n value = "{rack}"\n }}\n'


def seconds_of(text):
    return datetime.datetime.fromisoformat(text).timestamp()


class Trials(support.TestCase):
    def setUp(self):
        super().setUp()
        cluster = Cluster(self, clients=0)
        self.server = cluster.leader()
        rpc = ", ".join(f'"127.0.0.1:{server.rpc}"' for server in cluster.servers)
        self.clients = {name: self.agent(name, f"""
client {{
  enabled           = true
  servers           = [{rpc}]
  memory_total_mb   = {NODE_MB}
  cpu_total_compute = 4000
  meta {{
    rack = "{rack}"
  }}
}}
""").start() for rack, names in RACKS.items() for name in names}
        self.jobs = {}
        self.same_node = []
        self.time_errors = []

    def command(self, *words):
        code, output, errors = self.server.nomad(*words, timeout=PATIENCE)
        self.assertEqual(code, 0, f"{words}: {output}{errors}")
        return output

    def live_allocs(self):
        return [alloc for alloc in self.server.read("/v1/allocations")
                if alloc["DesiredStatus"] == "run" and alloc["ClientStatus"] in ("pending", "running")]

    def is_calm(self):
        return (all(one["Status"] != "running" for one in self.server.read("/v1/deployments"))
                and not self.server.read("/v1/evaluations?status=pending")
                and not any(node["Drain"] for node in self.server.nodes().values())
                and all(alloc["ClientStatus"] == "running" for alloc in self.live_allocs()))

    def settle(self):
        def look():
            index = self.server.applied_index()
            return self.is_calm() and self.server.applied_index() == index
        wait_until(look, "the cluster is calm", PATIENCE)

    def fill(self, dice):
        """Places the jobs one at a time, largest first, so that all fit."""
        self.jobs = {"db": (2, 500, DISTINCT + in_rack(dice.choice(list(RACKS)))), "edge": (9, 20, DISTINCT)}
        sizes = (300, 250, 200, 150, 100, 50) if TRIALS else (30, 20, 10)
        self.jobs |= {f"app{size}": (dice.randint(3, 6), size, "") for size in sizes}
        for name in self.clients:
            self.server.node_is(name, "ready")
        for name, shape in self.jobs.items():
            self.run_job(self.server, name, service(name, *shape))
            self.server.running(name, shape[0])
        self.settle()

    def empty(self):
        for name in self.jobs:
            self.command("job", "stop", "-purge", "-detach", name)
        for name, client in self.clients.items():
            if not client.runs():
                client.start()
            node = self.server.node_is(name, "ready")
            if node["SchedulingEligibility"] != "eligible":
                self.command("node", "eligibility", "-enable", node["ID"])
        wait_until(lambda: all(alloc["ClientStatus"] not in ("pending", "running")
                               for alloc in self.server.read("/v1/allocations")), "all allocations have ended", PATIENCE)

    # Each story returns the flags that rehearse it, and a function that performs it on the real cluster.

    def killed_rack(self, dice):
        rack = dice.choice(list(RACKS))

        def kill():
            for name in RACKS[rack]:
                self.clients[name].crash()
                for process in support.processes_in(self.clients[name].folder):
                    process.kill()
            for name in RACKS[rack]:
                self.server.node_is(name, "down")
        return ["-kill", f"meta.rack={rack}"], kill

    def drain(self, dice):
        name = dice.choice(sorted(alloc["NodeName"] for alloc in self.live_allocs()))
        node = self.server.nodes()[name]["ID"]
        deadline = ["-deadline", "8s"]
        return ["-drain", name, *deadline], lambda: self.command("node", "drain", "-enable", "-detach", *deadline, node)

    def bad_update(self, dice):
        name = dice.choice(list(self.jobs))
        count, memory, rules = self.jobs[name]
        memory += dice.choice((0, 300, 600)) if TRIALS else 0
        path = self.write("update.nomad", service(name, count, memory, rules, "exit 1"))

        def update():
            self.command("job", "run", "-detach", path)
            wait_until(lambda: any(one["Status"] == "failed" for one in self.server.read(f"/v1/job/{name}/deployments")),
                       "the deployment fails", PATIENCE)
        return ["-run", path, "-fails"], update

    def compare_moves(self, moves, new, began):
        foretold = {move["Name"]: move for move in reversed(moves) if move["UpAt"] is not None}
        for alloc in new:
            if move := foretold.get(alloc["Name"]):
                self.same_node.append(move["To"] == alloc["NodeName"])
                self.time_errors.append(abs(seconds_of(alloc["TaskStates"]["main"]["StartedAt"]) - began - move["UpAt"] / 1e9))

    def trial(self, number):
        dice = random.Random(number)
        self.fill(dice)
        flags, act = (self.killed_rack, self.drain, self.bad_update)[number % 3](dice)
        outcome = json.loads(self.command("operator", "rehearse", "-json", "-for", "1m", *flags))["Outcome"]
        groups = outcome["Groups"] or []
        foretold = ({group["Job"] for group in groups if group["Lost"]},
                    {group["Job"] for group in groups if group["NoRoom"]})
        before = {alloc["ID"]: alloc["JobID"] for alloc in self.live_allocs()}
        old_evals = {one["ID"] for one in self.server.read("/v1/evaluations")}
        began = time.time()
        act()
        self.settle()
        after = {alloc["ID"]: alloc for alloc in self.live_allocs()}
        real = ({job for alloc, job in before.items() if alloc not in after},
                {one["JobID"] for one in self.server.read("/v1/evaluations")
                 if one["ID"] not in old_evals and one.get("FailedTGAllocs")})
        self.assertTrue(real[0], "the story cost no instance")
        self.compare_moves(outcome["Moves"] or [], [alloc for key, alloc in after.items() if key not in before], began)
        support.tell(f"trial {number}, {flags[0]}: lost {sorted(real[0])}, no room {sorted(real[1])}: "
                     + ("foretold" if real == foretold else f"foretold were {sorted(foretold[0])} and {sorted(foretold[1])}"))
        self.empty()
        return real == foretold

    def test_a_rehearsal_foretells_what_happens(self):
        exact = [self.trial(number) for number in range(TRIALS or 3)]
        support.tell(f"{sum(exact)} of {len(exact)} foretold; "
                     f"{sum(self.same_node)} of {len(self.same_node)} replacements on the foretold node; their starts are off by "
                     f"{statistics.median(self.time_errors):.1f} s in the median, {max(self.time_errors):.1f} s at most")
        self.assertGreaterEqual(sum(exact), 0.9 * len(exact))


class Verdicts(verdict_trials.VerdictTrials):
    def test_what_is_held_is_true(self):
        self.play(self.STORIES if TRIALS else self.STORIES[:2])


if __name__ == "__main__":
    unittest.main()
