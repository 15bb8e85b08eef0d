"""Draws stories from a seed."""

from __future__ import annotations

import random
from dataclasses import dataclass, replace

from .jobs import ROOM, Job, Shape

STORIES = 40
MAX_COUNT = 4
SHAPES = [shape for shape in Shape if shape is not Shape.THRESHOLDS]
ACTIONS = ("destructive", "in-place", "canary", "lower", "lower-with-canary", "higher", "drain", "kill")
# These actions take instances out of service. The stories of a shape begin with each in turn.
FIRST_ACTIONS = ("drain", "destructive", "lower", "lower-with-canary")
# The first drain takes the instance that is hardest to move: one whose checks pass while those of others fail.
FIRST_TARGET = {Shape.STANDBYS: 0, Shape.STANDBYS_BY_TASKS: 0, Shape.FAILING_CHECK: 2}
SUBMITTING = ("run", "destructive", "in-place", "canary", "lower", "lower-with-canary", "higher")
CLOSED_BY = {"canary": "promote", "lower-with-canary": "promote", "drain": "undrain"}


@dataclass(frozen=True)
class Step:
    action: str
    job: Job  # as it is after the step
    index: int = 0  # the instance that is killed, whose node is drained, or whose check changes

    def __str__(self) -> str:
        if self.action in SUBMITTING:
            return f"{self.action} count={self.job.count}"
        return self.action if self.action in CLOSED_BY.values() else f"{self.action} [{self.index}]"


Story = tuple[Step, ...]


def _changed(job: Job, action: str) -> Job:
    if action not in SUBMITTING:
        return job
    canary = int(action in ("canary", "lower-with-canary"))
    return replace(job, count=job.count + {"lower": -1, "lower-with-canary": -1, "higher": 1}.get(action, 0), canary=canary,
                   image=job.image + (canary or action == "destructive"), kill_timeout=job.kill_timeout + (action == "in-place"))


def _is_possible(job: Job, action: str, is_last: bool) -> bool:
    """Only the last step may ask for more room than there is, because its deployment never ends."""
    after = _changed(job, action)
    if job.shape is Shape.SYSTEM:
        return after.count == 1
    fits = action not in SUBMITTING or after.count + after.canary <= ROOM.get(job.shape, MAX_COUNT + 1)
    return 1 <= after.count <= MAX_COUNT and (fits or is_last)


def _story(rng: random.Random, shape: Shape, first_action: str) -> Story:
    max_parallel = 1 if shape is Shape.FAILING_CHECK else rng.choice((1, 1, 2))
    job = Job(shape, 1 if shape is Shape.SYSTEM else ROOM.get(shape, 3), max_parallel)
    steps = [Step("run", job)]
    if shape in (Shape.FAILED, Shape.FAILING_CHECK):
        steps.append(Step("kill" if shape is Shape.FAILED else "fail-check", job, rng.randrange(job.count - 1)))
    length = rng.randint(2, 4)
    for at in range(length):
        possible = [action for action in ACTIONS if _is_possible(job, action, at == length - 1)]
        action = first_action if at == 0 and first_action in possible else rng.choice(possible)
        job = _changed(job, action)
        steps.append(Step(action, job, FIRST_TARGET[shape] if at == 0 and shape in FIRST_TARGET else rng.randrange(job.count)))
        closing = [Step(CLOSED_BY[action], job)] if action in CLOSED_BY else []
        if shape is Shape.FAILING_CHECK and at == 0:
            # A drain must finish before it is undone.
            closing.insert(0 if action == "drain" else len(closing), Step("pass-check", job, steps[1].index))
        steps += closing
    return tuple(steps)


def draw(seed: int) -> dict[int, Story]:
    """Returns the drawn stories by number, followed by the one story that Nomad refuses."""
    drawn = [_story(random.Random(f"{seed}/{number}"), SHAPES[number % len(SHAPES)],
                    FIRST_ACTIONS[number // len(SHAPES) % len(FIRST_ACTIONS)]) for number in range(STORIES)]
    return dict(enumerate([*drawn, (Step("run", Job(Shape.THRESHOLDS, 1)),)]))
