"""Reduces the settled state after a step to the parts that can be compared. IDs, times and the choice of node within a
zone are omitted."""

from __future__ import annotations

from collections import Counter
from collections.abc import Container, Iterator
from dataclasses import dataclass, replace
from typing import NamedTuple

from .generate import Step
from .jobs import GROUPS, JOB_ID
from .observe import JobState, Point


class AllocView(NamedTuple):
    job: str
    group: str
    number: int  # the index in its name; -1 if the index is random
    version: int
    zone: str
    desired: str
    client: str
    canary: bool
    rescheduled: int  # number of reschedules before this allocation
    new: bool  # created during this step
    purged: bool  # its job has been purged

    def __str__(self) -> str:
        return (f"{self.job}.{self.group}[{self.number}] v{self.version} in {self.zone} {self.desired}/{self.client}"
                f"{' canary' * self.canary} attempts={self.rescheduled}{' new' * self.new}{' purged' * self.purged}")

    @property
    def ended(self) -> bool:
        return self.client in ("complete", "failed")

    @property
    def runs(self) -> bool:
        return (self.desired, self.client) == ("run", "running")


class DeploymentView(NamedTuple):
    version: int
    status: str
    purged: bool


@dataclass(frozen=True)
class View:
    status: int
    restless: bool
    jobs: tuple[JobState, ...]
    allocs: tuple[AllocView, ...]  # sorted
    deployments: tuple[DeploymentView, ...]  # oldest first

    def with_allocs(self, allocs: list[AllocView]) -> View:
        return replace(self, allocs=tuple(sorted(allocs)))

    def without_indexes(self, groups: Container[str] = GROUPS) -> View:
        return self.with_allocs([one._replace(number=-1) if one.group in groups else one for one in self.allocs])

    def carried(self) -> View:
        """Returns the part of the state that carries over to the next step."""
        kept = [one._replace(new=False) for one in self.allocs if one.desired == "run"]
        return replace(self.with_allocs(kept), status=0, deployments=self.deployments[-1:])


def views_of(steps: list[Step], points: list[Point]) -> Iterator[View]:
    """Yields one view per step. A view omits allocations stopped before its step, so that a difference appears only
    once. After garbage collection, the view includes everything that remains."""
    purged: set[str] = set()
    # A distinct_hosts group can have more instances than nodes, and then the placed allocation indexes are random.
    crowded = {group.name for step in steps if step.job for group in step.job.groups if group.distinct_hosts}
    for step, before, point in zip(steps, [Point(), *points], points):
        known = {one.id for one in before.allocs}
        old = {one.id for one in before.allocs if one.desired != "run"} | {one.id for one in before.deployments[:-1]}
        if step.action == "gc":
            old = set()
        if step.action == "purge":
            purged |= {one.id for one in point.allocs if one.job == JOB_ID} | {one.id for one in point.deployments}
        allocs = [AllocView(one.job, one.group, one.number, one.version, one.zone, one.desired, one.client, one.canary,
                            one.rescheduled, one.id not in known, one.id in purged) for one in point.allocs if one.id not in old]
        deployments = [DeploymentView(one.version, one.status, one.id in purged)
                       for one in point.deployments if one.id not in old]
        yield View(point.status, point.restless, tuple(point.jobs), tuple(allocs), tuple(deployments)).without_indexes(crowded)


def describe_difference(ours: View, theirs: View) -> list[str]:
    lines = [f"{name}: here {vars(ours)[name]}, Nomad {vars(theirs)[name]}"
             for name in ("status", "restless", "jobs", "deployments") if vars(ours)[name] != vars(theirs)[name]]
    for side, has, lacks in (("here", ours, theirs), ("in Nomad", theirs, ours)):
        lines += [f"only {side}: {one}" for one in (Counter(has.allocs) - Counter(lacks.allocs)).elements()]
    return lines
