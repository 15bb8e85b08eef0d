"""Defines Rule, which recognizes one known difference from Nomad, and Case, the input to a rule."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace

from ..generate import Step
from ..jobs import JOB_ID, Group, Job
from ..observe import Deployment, JobState, Point
from ..views import AllocView, View

ACTIVE = ("running", "paused")  # deployment statuses


def job_of(state: View | Point) -> JobState | None:
    return next((one for one in state.jobs if one.job == JOB_ID), None)


def current_deployment(point: Point) -> Deployment | None:
    """Returns the latest deployment if it belongs to the job's current version."""
    job = job_of(point)
    return point.deployments[-1] if job and point.deployments and point.deployments[-1].version == job.version else None


def held_deployment(point: Point) -> Deployment | None:
    """Returns the current deployment if it has failed, is paused, or is waiting for promotion."""
    found = current_deployment(point)
    if found is None:
        return None
    waits = any(group["DesiredCanaries"] and not group["Promoted"] for group in found.groups.values())
    return found if found.status in ("failed", "paused") or (found.status == "running" and waits) else None


def is_blocked(point: Point) -> bool:
    return any(one.endswith(":blocked") for one in point.evals)


def without(view: View, allocs: Iterable[AllocView]) -> View:
    return view.with_allocs(list((Counter(view.allocs) - Counter(allocs)).elements()))


@dataclass(frozen=True)
class Case:
    """The settled state of both programs after a step, with the preceding steps and states. Rules change only `ours`
    and `theirs`."""

    steps: list[Step]
    our_points: list[Point]
    their_points: list[Point]
    ours: View
    theirs: View

    @property
    def action(self) -> str:
        return self.steps[-1].action

    @property
    def files(self) -> list[Job]:
        return [step.job for step in self.steps if step.job]

    @property
    def type(self) -> str:
        return self.files[0].type

    def group_was(self, name: str, holds: Callable[[Group], bool]) -> bool:
        """Returns True if the predicate holds for the group in any version so far."""
        return any(group.name == name and holds(group) for job in self.files for group in job.groups)

    @property
    def only_ours(self) -> tuple[AllocView, ...]:
        return without(self.ours, self.theirs.allocs).allocs

    @property
    def only_theirs(self) -> tuple[AllocView, ...]:
        return without(self.theirs, self.ours.allocs).allocs

    def dropping(self, ours: Iterable[AllocView] = (), theirs: Iterable[AllocView] = ()) -> Case:
        return replace(self, ours=without(self.ours, ours), theirs=without(self.theirs, theirs))

    def pairing(self, match: Callable[[AllocView, AllocView], bool]) -> Case:
        """Removes allocations from the comparison in pairs that satisfy `match`: one found only in our run, and one
        found only in Nomad's."""
        for mine in self.only_ours:
            for other in self.only_theirs:
                if match(mine, other):
                    return self.dropping([mine], [other]).pairing(match)
        return self

    def allowing_status(self, *pairs: str) -> Case:
        """Allows the given differences in job status. Each pair is written as "OURS/THEIRS"."""
        statuses = {one.job: one.status for one in self.theirs.jobs}
        jobs = tuple(one._replace(status=statuses[one.job]) if f"{one.status}/{statuses.get(one.job)}" in pairs else one
                     for one in self.ours.jobs)
        return replace(self, ours=replace(self.ours, jobs=jobs))

    def allowing_stable(self, ours: bool) -> Case:
        """Allows the job version to be stable on only one side: our side if `ours` is True, otherwise Nomad's."""
        def cleared(view: View) -> View:
            return replace(view, jobs=tuple(one._replace(stable=False) if one.stable else one for one in view.jobs))
        mine, other = job_of(self.ours), job_of(self.theirs)
        if not mine or not other or (mine.stable, other.stable) != (ours, not ours):
            return self
        return replace(self, ours=cleared(self.ours), theirs=cleared(self.theirs))

    def dropping_deployment(self, ours: bool) -> Case:
        """Drops the latest deployment of one side."""
        if ours:
            return replace(self, ours=replace(self.ours, deployments=self.ours.deployments[:-1]))
        return replace(self, theirs=replace(self.theirs, deployments=self.theirs.deployments[:-1]))

    def with_deployment_status(self, version: int, status: str) -> Case:
        """Sets the status of our deployment for job version `version`."""
        changed = tuple(one._replace(status=status) if one.version == version else one for one in self.ours.deployments)
        return replace(self, ours=replace(self.ours, deployments=changed))


@dataclass(frozen=True)
class Rule:
    """One known difference from Nomad. `remove` returns the case without that difference, or the unchanged case if the
    difference is absent. Other differences after the same step are still reported."""

    name: str  # text from the rule's row in the manual
    remove: Callable[[Case], Case]
    lasting: bool = True  # if True, the programs start the next step in different states, so that step is not compared
