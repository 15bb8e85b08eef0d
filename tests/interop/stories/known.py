"""One rule for each difference that the manual lists. A rule states exactly what we do where Nomad does otherwise."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from .generate import Step
from .jobs import ROOM, Shape
from .play import Point


@dataclass(frozen=True)
class Case:
    previous: Step | None
    step: Step
    before: list[tuple[int, int]]  # what ran here before the step
    ours: Point
    theirs: Point

    @property
    def above_count(self) -> list[tuple[int, int]]:
        return [one for one in self.before if one[0] >= self.step.job.count]

    @property
    def failing_index(self) -> int | None:
        return self.previous.index if self.previous and self.previous.action == "fail-check" else None

    def has_outcomes(self, ours: str, theirs: str) -> bool:
        return (self.ours.outcome, self.theirs.outcome) == (ours, theirs)


@dataclass(frozen=True)
class Rule:
    name: str  # text from the first cell of its row in the manual
    explains: Callable[[Case], bool]
    lasting: bool = False  # the instances may also differ after later steps, until they are equal again


def _drain_waits_for_room(case: Case) -> bool:
    return (case.step.action == "drain" and case.step.job.shape is Shape.CROWDED and case.has_outcomes("waits", "finished")
            and case.ours.running == case.before and len(case.theirs.running) == len(case.before) - 1)


def _failed_is_replaced(case: Case) -> bool:
    needs_it = case.step.action == "destructive" or (case.step.action == "lower" and bool(case.above_count))
    if case.step.job.shape is not Shape.FAILED or not needs_it or not case.has_outcomes("finished", "finished"):
        return False
    version = max((version for _, version in case.ours.running), default=0)
    complete = [(index, version) for index in range(case.step.job.count)]
    return case.ours.running == complete and set(case.theirs.running) < set(complete)


def _higher_index_stays(case: Case) -> bool:
    return (case.step.action == "lower" and case.failing_index is not None and case.has_outcomes("waits", "waits")
            and case.ours.running == case.theirs.running + case.above_count)


def _lower_count_waits_for_promotion(case: Case) -> bool:
    job = case.step.job
    has_room = job.shape not in ROOM or len(case.before) + job.canary <= ROOM[job.shape]
    return (case.step.action == "lower-with-canary" and has_room and case.has_outcomes("finished", "finished")
            and case.ours.running == case.theirs.running + case.above_count)


def _waits_for_failing_check(case: Case) -> bool:
    """An update replaces the failing instance first, so in these stories only a drain has to wait."""
    return (case.step.action == "drain" and case.failing_index not in (None, case.step.index)
            and case.has_outcomes("waits", "finished") and case.ours.running == case.before)


def _drain_skips_failed(case: Case) -> bool:
    """In these stories, only an instance without reschedule attempts cannot come while another is drained."""
    return (case.step.action == "drain" and case.step.job.shape is Shape.FAILED and len(case.before) < case.step.job.count
            and case.has_outcomes("finished", "waits") and case.ours.running == case.before)


def _thresholds_are_accepted(case: Case) -> bool:
    return case.step.job.shape is Shape.THRESHOLDS and case.has_outcomes("finished", "refused") and case.ours.running == [(0, 0)]


RULES = [Rule("a drained service allocation that has no room because of other jobs", _drain_waits_for_room),
         Rule("a failed instance of an older version", _failed_is_replaced, lasting=True),
         Rule("while an instance below it does not serve", _higher_index_stays),
         Rule("a lower `count` in a version with canaries", _lower_count_waits_for_promotion),
         Rule("while other instances fail checks", _waits_for_failing_check),
         Rule("a drain or update while an instance [cannot come]", _drain_skips_failed),
         Rule("`failures_before_critical` and `success_before_passing`", _thresholds_are_accepted)]
