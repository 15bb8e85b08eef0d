"""Compares the settled state after each step (a "quiet point") in our run with two or more runs of HashiCorp's
Nomad."""

from __future__ import annotations

import enum
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field

from .generate import history
from .jobs import JOB_ID
from .known import RULES
from .known.case import Case
from .observe import Point
from .play import Play
from .views import describe_difference, views_of


class Outcome(enum.Enum):
    SAME = "the same"
    LISTED = "differ as the manual lists"
    DIFFERENT = "differ in another way"
    CHANCE = "not comparable: Nomad's plays disagree"
    AFTER_CHANCE = "not comparable: Nomad's plays began the step in different states"
    AFTER_DIFFERENCE = "not comparable: an earlier difference lasts"


@dataclass
class Verdict:
    seed: int
    at: int
    outcome: Outcome
    rules: list[str] = field(default_factory=list)  # the known differences that occurred
    lines: list[str] = field(default_factory=list)  # the remaining differences


def _apply_rules(case: Case) -> tuple[Case, list[str], bool]:
    """Returns the case with known differences removed, the names of the rules that matched, and whether both sides
    start the next step in the same state."""
    met, lasting = [], False
    for rule in RULES:
        changed = rule.remove(case) if case.ours != case.theirs else case
        if changed != case:
            met.append(rule.name)
            lasting |= rule.lasting
        case = changed
    return case, met, not lasting and case.ours.carried() == case.theirs.carried()


def _judge_history(seed: int, ours: list[Point], plays: list[list[Point]]) -> Iterator[Verdict]:
    """Compares a step only if all runs started it in the same state. A purge or a new version can realign them."""
    steps = history(seed)
    our_views, their_views = list(views_of(steps, ours)), [list(views_of(steps, play)) for play in plays]
    agreed = together = same_versions = True
    for at in range(min(len(ours), *map(len, plays))):
        mine, theirs = our_views[at], [views[at] for views in their_views]
        if len(set(theirs)) > 1:
            mine, theirs = mine.without_indexes(), [one.without_indexes() for one in theirs]
        case, met, goes_on = _apply_rules(Case(steps[:at + 1], ours[:at + 1], plays[0][:at + 1], mine, theirs[0]))
        if not agreed:
            yield Verdict(seed, at, Outcome.AFTER_CHANCE)
        elif not together:
            yield Verdict(seed, at, Outcome.AFTER_DIFFERENCE)
        elif len(set(theirs)) > 1:
            yield Verdict(seed, at, Outcome.CHANCE)
        elif case.ours != case.theirs:
            yield Verdict(seed, at, Outcome.DIFFERENT, met, describe_difference(case.ours, case.theirs))
        else:
            yield Verdict(seed, at, Outcome.LISTED if met else Outcome.SAME, met)
        agreed = len({views[at].carried() for views in their_views}) == 1
        # Once one side has an extra job version, the same version number refers to different versions on the two sides
        # until the job is removed.
        versions = {tuple(job.version for job in play[at].jobs if job.job == JOB_ID) for play in (ours, *plays)}
        same_versions = len(versions) == 1 and (same_versions or versions == {()})
        together = goes_on and same_versions


def judge(ours: Play, theirs: list[Play]) -> list[Verdict]:
    """Returns the verdicts for our run. Each of our seeds must appear in at least two of Nomad's runs."""
    verdicts: list[Verdict] = []
    for seed, points in sorted(ours.items()):
        plays = [play[seed] for play in theirs if seed in play]
        if len(plays) < 2:
            raise ValueError(f"seed {seed} needs two plays of Nomad, and has {len(plays)}")
        verdicts += _judge_history(seed, points, plays)
    return verdicts


def report(verdicts: list[Verdict]) -> str:
    lines = []
    for one in verdicts:
        if one.outcome is Outcome.DIFFERENT:
            lines.append(f"seed {one.seed}, step {one.at} ({history(one.seed)[one.at].action}):")
            lines += [f"  {line}" for line in one.lines]
    outcomes = Counter(one.outcome for one in verdicts)
    rules = Counter(rule for one in verdicts if one.outcome is Outcome.LISTED for rule in one.rules)
    lines.append(f"{len({one.seed for one in verdicts})} histories, {len(verdicts)} quiet points")
    lines += [f"{outcomes[outcome]:6} {outcome.value}" for outcome in Outcome]
    lines += ["listed differences:", *(f"{count:6} {rule}" for rule, count in rules.most_common())]
    return "\n".join(lines)
