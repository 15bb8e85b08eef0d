"""Generates the history for a seed: one job, its versions, and operator actions."""

from __future__ import annotations

from dataclasses import dataclass, replace
from random import Random
from typing import TypeVar

from .jobs import GROUPS, HELPERS, HOUR, SHORT_DEADLINE, Group, Job, Update

T = TypeVar("T")

BATCH_SIZE = 36  # consecutive seeds that share a cluster and its cluster-wide steps
ROUNDS = 10
CLUSTER_ACTIONS = ("gc", "drain", "switch", "close", "open")


@dataclass(frozen=True)
class Step:
    action: str
    job: Job | None = None  # the job that "run" registers
    name: str = ""  # a group, a zone or an idempotency token
    number: int = 0  # a job version, a count delta, or an index into the allocations


def batch_of(seed: int) -> int:
    return seed // BATCH_SIZE


def _pick(rng: Random, weights: dict[T, int]) -> T:
    return rng.choices(list(weights), list(weights.values()))[0]


def cluster_steps(batch: int) -> dict[int, Step]:
    """Returns the cluster-wide steps by round. At most one zone is eligible at a time, so an allocation's zone is not
    random.

    "switch" makes the other zone the eligible one, and "drain" also drains the zone that it names. "close" drains the
    eligible zone while no other is eligible, and "open" makes it eligible again."""
    rng = Random(f"batch {batch}")
    plans = [("drain a", "gc"), ("gc", "drain a", "switch b"), ("switch a", "gc", "drain b"), ("drain a", "drain b"),
             ("close a", "open a", "gc"), ("gc", "switch a", "switch b")]
    plan = plans[batch % len(plans)]
    rounds = sorted(rng.sample(range(2, ROUNDS), len(plan)))
    return {at: Step(words.partition(" ")[0], name=words.partition(" ")[2]) for at, words in zip(rounds, plan)}


def _behaviour(rng: Random, job_type: str, first: bool) -> str:
    if job_type in ("batch", "sysbatch"):
        return _pick(rng, {"completes": 9, "runs": 6, "exits": 3, "cannot-start": 1, "no-node": 1, "no-memory": 1})
    return _pick(rng, {"runs": 50 if first else 14, "exits": 2, "cannot-start": 3, "completes": 1, "no-node": 1, "no-memory": 1})


def _update(rng: Random, job_type: str) -> Update | None:
    if job_type in ("batch", "sysbatch") or (job_type == "system" and rng.random() < 0.25):
        return None
    max_parallel = _pick(rng, {0: 1, 1: 6, 2: 4, 4: 1})
    canary = _pick(rng, {0: 4, 1: 4, 2: 2}) if max_parallel else 0
    if job_type == "system":
        canary = min(canary * 50, 100 if max_parallel > 1 else 50)  # a percentage of the nodes
    return Update(max_parallel, canary, auto_promote=canary > 0 and rng.random() < 0.35, auto_revert=rng.random() < 0.4,
                  progress_deadline=_pick(rng, {0: 1, SHORT_DEADLINE: 2, HOUR: 2}))


def _group(rng: Random, name: str, job_type: str) -> Group:
    group = Group(name, 1, _behaviour(rng, job_type, first=True), _update(rng, job_type), restarts=_pick(rng, {0: 4, 1: 1}),
                  zone=_pick(rng, {"": 10, "a": 2, "b": 1}), helper=rng.choice(list(HELPERS)) if rng.random() < 0.15 else "")
    if job_type in ("system", "sysbatch"):
        return group
    short = group.update is not None and group.update.progress_deadline == SHORT_DEADLINE
    return replace(group, count=_pick(rng, {1: 3, 2: 4, 3: 3, 4: 1}), migrate=rng.choice([1, 2]) if job_type == "service" else 0,
                   reschedules=_pick(rng, {0: 3, 1: 4, 2: 0 if short else 1}), reschedule_delay=_pick(rng, {5: 6, HOUR: 1}),
                   distinct_hosts=rng.random() < 0.12, spread=_pick(rng, {0: 4, 50: 1}))


def _job(rng: Random) -> Job:
    job_type = _pick(rng, {"service": 11, "batch": 4, "system": 3, "sysbatch": 2})
    launch = _pick(rng, {"": 3, "periodic": 1, "parameterized": 1}) if job_type in ("batch", "sysbatch") else ""
    return Job(job_type, launch, tuple(_group(rng, name, job_type) for name in GROUPS[:_pick(rng, {1: 3, 2: 1})]))


def _changed_group(rng: Random, group: Group, job_type: str) -> Group:
    counted = job_type in ("service", "batch")
    change = _pick(rng, {"destructive": 12, "in place": 3, "zone": 1, "count": 2 * counted, "destructive, count": 2 * counted,
                         "spread": int(group.spread > 0)})
    if "destructive" in change:
        group = replace(group, image=group.image + 1, behaviour=_behaviour(rng, job_type, first=False))
    if "count" in change:
        group = replace(group, count=rng.choice([count for count in range(1, 5) if count != group.count]))
    if change == "in place":
        group = replace(group, kill_timeout=group.kill_timeout + 1)
    if change == "zone":
        group = replace(group, zone=rng.choice([zone for zone in ("", "a", "b") if zone != group.zone]))
    if change == "spread":
        group = replace(group, spread=group.spread + 1)
    return group


def _changed(rng: Random, job: Job) -> Job:
    if rng.random() < 0.06:
        return replace(job, groups=job.groups[:1] if len(job.groups) == 2 else (*job.groups, _group(rng, "h", job.type)))
    chosen = rng.choice(["g", "h", "gh"]) if len(job.groups) == 2 else "g"
    return replace(job, groups=tuple(_changed_group(rng, one, job.type) if one.name in chosen else one for one in job.groups))


def _actions(job: Job, before: list[Step]) -> dict[str, int]:
    """Returns the random weight of each action for the next step. The weights depend on the job's estimated state, so
    that the server rejects few steps."""
    done = [step.action for step in before if step.action not in CLUSTER_ACTIONS]
    if done[-1] == "purge":
        return {"change": 1, "run": 1}
    if done[-1] == "stop":
        return {"start": 5, "change": 2, "run": 2, "revert": 1, "purge": 1, "launch": int(bool(job.launch))}
    if done[-1] == "pause":
        return {"resume": 6, "promote": 1, "fail": 1, "crash": 1, "stop-alloc": 1, "change": 1}
    if job.launch:
        return {"launch": 12, "change": 3, "stop": 1, "purge": 1, "crash": 1, "stop-alloc": 1}
    weights = {"change": 14, "run": 1, "scale": 0 if job.type == "sysbatch" else 4 if job.type != "system" else 1,
               "revert": 3 * (done.count("run") > 1), "stop": 2, "purge": 1, "stop-alloc": 3, "crash": 3, "evaluate": 1,
               "reschedule": int(job.type in ("service", "batch"))}
    updates = [(group.update, group.behaviour) for group in job.groups if group.update and group.update.max_parallel]
    waits = any((update.canary and not update.auto_promote) or behaviour != "runs" for update, behaviour in updates)
    if waits and done.count("run") > 1 and done[-1] not in ("promote", "fail"):
        weights.update({"promote": 14, "fail": 5, "pause": 5, "change": 7})
    return weights


def _step(rng: Random, job: Job, before: list[Step]) -> Step:
    action = _pick(rng, _actions(job, before))
    group = rng.choice(job.groups).name
    if action in ("change", "run"):
        return Step("run", _changed(rng, job) if action == "change" else job)
    if action == "launch":
        return Step("force") if job.launch == "periodic" else Step("dispatch", name=rng.choice(["", "one", "one", "two"]))
    if action == "scale":
        return Step(action, name=group, number=rng.choice([-2, -1, 1, 2]))
    if action == "revert":
        return Step(action, number=rng.randrange(max(1, sum(step.action == "run" for step in before) - 1)))
    if action in ("stop-alloc", "crash"):
        return Step(action, name=group, number=rng.choice([0, -1]))
    return Step(action)


def history(seed: int) -> list[Step]:
    """Generates the history for `seed`, with one step per round."""
    rng = Random(f"history {seed}")
    common = cluster_steps(batch_of(seed))
    job = _job(rng)
    steps = [Step("run", job)]
    for at in range(1, ROUNDS):
        steps.append(common.get(at) or _step(rng, job, steps))
        job = steps[-1].job or job
    return steps
