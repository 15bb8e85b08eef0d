"""Compares two runs of a story, step by step."""

from __future__ import annotations

from .generate import Story
from .known import RULES, Case
from .play import Point

SAME, AFTER_LISTED, DIFFERENT = "same", "after a listed difference", "DIFFERENT"


def judge(story: Story, ours: list[Point], theirs: list[Point]) -> list[str]:
    """Returns a verdict for each step: one of the constants above, or the name of the rule that explains it."""
    verdicts = []
    has_diverged = False
    for at, (step, mine, other) in enumerate(zip(story, ours, theirs, strict=True)):
        if other.outcome == "emptied":  # Nomad sometimes misses the end of a drain. Ours must end.
            other = other._replace(outcome="finished")
        case = Case(story[at - 1] if at else None, step, ours[at - 1].running if at else [], mine, other)
        if mine.outcome == "restless" or (at == 0 and mine.outcome != "finished"):
            verdicts.append(DIFFERENT)  # such a story proves nothing, even if Nomad does the same
        elif (mine.outcome, mine.running) == (other.outcome, other.running):
            verdicts.append(SAME)
            has_diverged = False
        elif rule := next((rule for rule in RULES if rule.explains(case)), None):
            verdicts.append(rule.name)
            has_diverged |= rule.lasting
        else:
            is_no_worse = mine.outcome in ("finished", other.outcome) and len(mine.running) >= len(other.running)
            verdicts.append(AFTER_LISTED if has_diverged and is_no_worse else DIFFERENT)
    return verdicts


def describe(story: Story, ours: list[Point], theirs: list[Point]) -> str:
    lines = [f"{story[0].job.shape.value}, max_parallel = {story[0].job.max_parallel}"]
    for step, verdict, mine, other in zip(story, judge(story, ours, theirs), ours, theirs):
        lines.append(f"  {step}: {verdict}")
        if verdict != SAME:
            lines += [f"    here:  {mine.outcome}; {mine.detail}", f"    Nomad: {other.outcome}; {other.detail}"]
    return "\n".join(lines)
