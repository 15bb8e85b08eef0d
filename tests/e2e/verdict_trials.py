"""Rehearses stories on one server and three clients, performs them, and judges each verdict by the tasks' processes."""
import collections
import os
import re
import threading
import time

import support
from support import wait_until

PATIENCE = 120
QUIET_SECONDS = 6  # longer than a template's `wait`, so a story is over when nothing has changed for this long
CLIENTS = ("a", "b", "c")
POLICIES = """
update {
  min_healthy_time  = "1s"
  healthy_deadline  = "18s"
  progress_deadline = "20s"
  auto_revert       = true
}
migrate {
  min_healthy_time = "1s"
}
"""
OFFERS_CACHE = 'network {\n port "p" {}\n }\n service {\n provider = "nomad"\n name = "cache"\n port = "p"\n }\n'
READS_CACHE = """template {
  data        = "{{ range nomadService \\"cache\\" }}{{ .Address }}:{{ .Port }}{{ end }}"
  destination = "local/cache"
  splay       = "0s"
  wait {
    min = "1s"
    max = "2s"
  }
}"""


def on_node(block, operator, name):
    return f'{block} {{\n attribute = "${{node.unique.name}}"\n operator = "{operator}"\n value = "{name}"\n }}\n'


class Census(threading.Thread):
    """Counts each job's processes 50 times a second. A process counts once two counts in a row have seen it, so that even a
    quick restart shows."""

    def __init__(self, folder, counts):
        super().__init__(daemon=True)
        self.folder, self.counts = folder, counts
        self.known = {}
        self.ends = threading.Event()
        self.changed = time.monotonic()
        self.last = collections.Counter(name.split(".")[0] for name in self.living())
        self.lowest = {job: self.last[job] for job in counts}
        self.below = dict.fromkeys(counts, 0.0)

    def living(self):
        for name in os.listdir(self.folder):
            if name not in self.known:
                self.known[name] = support.Process(name.split(".")[1])
        return {name for name, process in self.known.items() if process.lives()}

    def run(self):
        before, then = self.living(), time.monotonic()
        while not self.ends.wait(0.02):
            living, now = self.living(), time.monotonic()
            self.last = collections.Counter(name.split(".")[0] for name in before & living)
            for job, count in self.counts.items():
                self.lowest[job] = min(self.lowest[job], self.last[job])
                self.below[job] += now - then if self.last[job] < count else 0
            if living != before:
                self.changed = now
            before, then = living, now

    def facts(self):
        """Returns each expectation about instances, and whether it was true."""
        recovered = all(self.last[job] >= count for job, count in self.counts.items())
        longest = max(self.below.values())
        return {"counts": longest == 0, "recovered": recovered,
                **{f"recovered within {limit}s": recovered and longest <= limit for limit in (2, 5, 10, 20, 60)},
                **{f"{job} >= {least}": self.lowest[job] >= least for job, count in self.counts.items()
                   for least in range(1, count + 1)}}


class VerdictTrials(support.TestCase):
    STORIES = ("moved_dependency", "drain_without_room", "lost_node", "good_update", "bad_update")
    program = support.NOMAD  # of the agents
    client_options = ""
    common = ""  # in each agent's configuration

    def start_cluster(self, name):
        server = 'server {\n enabled = true\n bootstrap_expect = 1\n min_heartbeat_ttl = "2s"\n heartbeat_grace = "8s"\n}\n'
        self.server = self.agent(f"{name}-server", self.common + server).start(program=self.program).answers()
        wait_until(self.server.leader, "there is a leader", PATIENCE)
        client = (f'client {{\n enabled = true\n servers = ["127.0.0.1:{self.server.rpc}"]\n memory_total_mb = 1000\n'
                  f' cpu_total_compute = 4000\n {self.client_options}\n}}\n')
        self.clients = {node: self.agent(f"{name}-{node}", self.common + client, flags=[f"-node={node}"]) for node in CLIENTS}
        for agent in self.clients.values():
            agent.start(program=self.program)
        wait_until(lambda: [node["Status"] for node in self.server.nodes().values()] == ["ready"] * 3, "3 clients", PATIENCE)
        self.pids = os.path.join(self.folder, f"{name}-pids")
        os.mkdir(self.pids)
        self.counts = {}

    def power_off(self, agent):
        if agent.runs():
            agent.crash()
        for process in support.processes_in(agent.folder):
            process.kill()

    def text_of(self, name, count, memory=100, group="", task="", script=None):
        script = script or f": > {self.pids}/{name}.$$; exec sleep 3600"
        text = support.job(name, script, count=count, group=POLICIES + group, task=task)
        # Without a type, a job is a service.
        text = re.sub(r'  type += "service"\n', "", text)
        return text.replace("memory = 10", f"memory = {memory}").replace("attempts = 3", "attempts = 0")

    def statuses(self, job):
        """Returns the statuses of the job's deployments, oldest first."""
        deployments = self.server.read(f"/v1/job/{job}/deployments")
        return [one["Status"] for one in sorted(deployments, key=lambda one: one["CreateIndex"])]

    def deploy(self, name, count, **parts):
        self.run_job(self.server, name, self.text_of(name, count, **parts))
        wait_until(lambda: self.statuses(name) == ["successful"], f"{name} is deployed", PATIENCE)
        self.counts[name] = count

    # Each story starts its jobs. It returns the flags that rehearse it, and a function that performs it.

    def killed(self, node):
        def kill():
            self.power_off(self.clients[node])
            wait_until(lambda: self.server.nodes()[node]["Status"] == "down", f"{node} is down", PATIENCE)
        return ["-kill", node], kill

    def updated(self, **parts):
        self.deploy("web", 3)
        path = self.write("update.nomad", self.text_of("web", 3, task='env {\n REVISION = "2"\n }', **parts))

        def update():
            self.assertEqual(self.server.nomad("job", "run", "-detach", path)[0], 0)
            wait_until(lambda: self.statuses("web")[1:] and "running" not in self.statuses("web"), "it ends", PATIENCE)
        return ["-run", path, "-expect", "deployed"], update

    def moved_dependency(self):
        self.deploy("cache", 1, group=OFFERS_CACHE + on_node("affinity", "=", "c"))
        self.deploy("web", 2, group=on_node("constraint", "!=", "c"), task=READS_CACHE)
        self.deploy("other", 1, group=on_node("constraint", "=", "a"))
        return self.killed(self.server.running("cache")[0]["NodeName"])

    def drain_without_room(self):
        self.deploy("web", 3, memory=600)
        node = self.server.nodes()["a"]["ID"]

        def drain():
            self.assertEqual(self.server.nomad("node", "drain", "-enable", "-detach", "-deadline", "10s", node)[0], 0)
            wait_until(lambda: not self.server.nodes()["a"]["Drain"], "the drain is complete", PATIENCE)
        return ["-drain", "a", "-deadline", "10s"], drain

    def lost_node(self):
        self.deploy("web", 3, group='spread {\n attribute = "${node.unique.id}"\n weight = 100\n }\n')
        self.deploy("db", 1, memory=400)
        return self.killed(self.server.running("db")[0]["NodeName"])

    def good_update(self):
        return self.updated()

    def bad_update(self):
        flags, update = self.updated(script="exit 1")

        def update_and_roll_back():
            update()
            wait_until(lambda: self.statuses("web")[2:] == ["successful"], "the rollback ends", PATIENCE)
        return [*flags[:2], "-fails", *flags[2:]], update_and_roll_back

    def verdicts(self, flags, expectations):
        expect = [word for expectation in expectations for word in ("-expect", expectation)]
        code, output, errors = self.server.nomad("operator", "rehearse", "-for", "2m", *flags, *expect, timeout=PATIENCE)
        self.assertIn(code, (0, 1, 4), output + errors)
        found = re.findall(r"^(HELD|FAILED|UNPROVEN): ([^:\n]+)", output, re.MULTILINE)
        return {expectation: verdict for verdict, expectation in found}, output

    def is_idle(self, census):
        """Whether the schedulers have no work, and every allocation that should run has its process."""
        wanted = [alloc for alloc in self.server.read("/v1/allocations")
                  if alloc["DesiredStatus"] == "run" and alloc["ClientStatus"] in ("pending", "running")]
        due = [one for one in self.server.read("/v1/evaluations?status=pending") if not one.get("WaitUntil")]
        return not due and len(wanted) <= census.last.total()

    def perform(self, act, census):
        """Returns each expectation, and whether it was true."""
        old_evals = {one["ID"] for one in self.server.read("/v1/evaluations")}
        census.start()
        self.addCleanup(census.ends.set)
        act()
        acted = time.monotonic()
        wait_until(lambda: time.monotonic() > max(acted, census.changed) + QUIET_SECONDS and self.is_idle(census),
                   "nothing changes", PATIENCE)
        census.ends.set()
        census.join()
        new_evals = [one for one in self.server.read("/v1/evaluations") if one["ID"] not in old_evals]
        facts = census.facts() | {"room": not any(one.get("FailedTGAllocs") for one in new_evals),
                                  "leader": bool(self.server.leader())}
        if updates := self.statuses("web")[1:]:
            facts["deployed"] = updates[0] == "successful"
        return facts

    def trial(self, story):
        self.start_cluster(story)
        flags, act = getattr(self, story)()
        census = Census(self.pids, self.counts)
        self.assertEqual(census.lowest, self.counts)
        verdicts, output = self.verdicts(flags, ["leader", "room", *census.facts()])
        facts = self.perform(act, census)
        self.assertFalse(facts["counts"], "the story cost no instance")
        tally = collections.Counter((verdicts[expectation], is_true) for expectation, is_true in facts.items())
        support.tell(f"{story}: below count for {max(census.below.values()):.1f} s; " + ", ".join(
            f"{count} {verdict} and {str(is_true).lower()}" for (verdict, is_true), count in sorted(tally.items())))
        wrong = [expectation for expectation, is_true in facts.items() if verdicts[expectation] == "HELD" and not is_true]
        self.assertEqual(wrong, [], f"lowest {census.lowest}, seconds below count {census.below}\n{output}")
        for agent in self.agents:
            self.power_off(agent)
        return tally

    def play(self, stories):
        tally = sum((self.trial(story) for story in stories), collections.Counter())
        all_true = sum(count for (_, is_true), count in tally.items() if is_true)
        self.assertGreater(2 * tally["HELD", True], all_true, "most of what is true must be HELD")
