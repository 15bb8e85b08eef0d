"""The rules for tasks. They judge by the evidence that tasks leave outside the machines."""

import itertools
import pathlib
import time

import support
from secure_cluster import eventually
from users import ask

RETRY = 'reschedule {\n unlimited = true\n attempts = 0\n delay = "5s"\n delay_function = "constant"\n}'


class Causes:
    """The times at which a fault may have cost a machine its tasks."""

    def __init__(self):
        self.periods = []

    def add(self, machines, began, ended):
        self.periods += [(machine.name, began, ended) for machine in machines]

    def explain(self, machine_name, first, last):
        return any(name == machine_name and began <= last and first <= ended for name, began, ended in self.periods)


class Services:
    """No task of the site ends without a cause."""

    def __init__(self, website, causes):
        self.website, self.causes, self.ended = website, causes, {}
        self.steps = [(self.note_ends, 0.5)]

    def note_ends(self):
        for name, _, runs in self.website.tasks():
            if not runs:
                self.ended.setdefault(name, time.time())

    def judge(self):
        for task, at in self.ended.copy().items():
            assert self.causes.explain(task.split("_")[1], at, at), f"the task {task} ended without a cause at {time.ctime(at)}"
        return f"{len(self.ended)} service tasks ended, each after a fault of its machine"


class Dispatches:
    """Each acknowledged dispatch runs, and runs again only after a fault of the machine that ran it."""

    def __init__(self, cluster, causes, chance):
        self.cluster, self.causes, self.chance, self.accepted = cluster, causes, chance, set()
        self.file = pathlib.Path(cluster.test.folder, "runs")
        self.file.touch()
        script = f"sleep 1; echo $NOMAD_JOB_ID ${{node.unique.name}} $(date +%s.%N) $NOMAD_ALLOC_ID >>{self.file}"
        cluster.submit(support.job("work", script, kind="batch", group=RETRY, more="parameterized {}"))
        self.steps = [(self.dispatch, 1)]

    def dispatch(self):
        answer = ask(self.chance.choice(self.cluster.machines), "PUT", "/v1/job/work/dispatch", {})
        if answer.status == 200:
            self.accepted.add(answer.json()["DispatchedJobID"])

    def runs(self):
        found = {}
        for job, machine, at, _ in map(str.split, self.file.read_text().splitlines()):
            found.setdefault(job, []).append((machine, float(at)))
        return found

    def judge(self):
        def have_run():
            assert not (waiting := self.accepted - self.runs().keys()), waiting
            return True
        assert self.accepted, "no dispatch was accepted"
        eventually(have_run, "each dispatch has run")
        repeats = [(job, *pair) for job, runs in self.runs().items() for pair in itertools.pairwise(runs)]
        for job, (machine, first), (other, again) in repeats:
            assert any(self.causes.explain(name, first, again) for name in (machine, other)), f"{job} ran again without a cause"
        return f"{len(self.accepted)} dispatches ran, with {len(repeats)} repeats after faults"
