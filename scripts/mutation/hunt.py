"""Chooses the next run for a mutant and tracks the results."""
import collections
import dataclasses
import math

from .runs import Outcome, Run
from .sites import Mutant

CAUGHT = "caught"
CHANGED = "survived, and changed a trace"
IDENTICAL = "survived with identical traces"
UNREACHED = "never reached"
UNPLAYED = "not played"
EQUIVALENT = "shown to change nothing"
CLASSES = (CAUGHT, CHANGED, IDENTICAL, UNREACHED, UNPLAYED, EQUIVALENT)
UNPROVEN_RUNS = 5  # the number of seeds per scenario that the tests run


class Hunt:
    def __init__(self, mutant: Mutant, first_pass: dict[Run, Outcome], reason: str) -> None:
        """`first_pass` has the runs that pass without a mutant. `reason` explains why the mutant is equivalent, if
        known."""
        self.mutant = mutant
        self.reason = reason
        self.reaching = {run: outcome for run, outcome in first_pass.items() if mutant.id in outcome.differed}
        # Runs are deterministic, so skip the runs in which the mutant never changes a decision.
        self.waiting = [run for run, outcome in self.reaching.items() if outcome.differed[mutant.id] > 0]
        self.played = 0
        self.changed = 0  # runs with a different trace, or with no trace to compare
        self.catch: tuple[Run, Outcome] | None = None
        self.misses: collections.Counter[str] = collections.Counter()  # runs that missed the mutant, by scenario
        # Counts consecutive unproven runs with the mutant, for each scenario that has no unproven run without it.
        doubtful = {run.scenario for run, outcome in first_pass.items() if outcome.unproven}
        self.unproven = {run.scenario: 0 for run in self.waiting if run.scenario not in doubtful}

    def is_over(self, budget: int) -> bool:
        return self.catch is not None or not self.waiting or self.played >= budget

    def next_run(self, weights: dict[str, float], earlier_catch: str) -> Run:
        """Returns the run with the lowest cost relative to its chance of catching the mutant.

        The chance rises with the number of decisions that the mutant changes, and falls with each miss of the scenario,
        so scenarios take turns. `weights` is keyed by campaign."""
        def price(run: Run) -> tuple[bool, bool, float]:
            before = self.reaching[run]
            promise = weights[run.campaign] * math.log2(1 + before.differed[self.mutant.id]) / (1 + self.misses[run.scenario])
            return not self.unproven.get(run.scenario), run.arguments != earlier_catch, (before.seconds + 0.05) / promise
        return min(self.waiting, key=price)

    def time_limit(self, run: Run) -> float:
        """Returns the CPU seconds after which the run is considered hung."""
        return 3 + 20 * self.reaching[run].seconds

    def add(self, run: Run, outcome: Outcome) -> None:
        self.waiting.remove(run)
        self.played += 1
        if not outcome.unproven:
            self.unproven.pop(run.scenario, None)
        elif run.scenario in self.unproven:
            self.unproven[run.scenario] += 1
        if outcome.failure:
            self.catch = run, outcome
        elif self.unproven.get(run.scenario) == UNPROVEN_RUNS:
            self.catch = run, dataclasses.replace(outcome, failure="unproven", detail="the scenario no longer proves anything")
        elif outcome.trace and outcome.trace == self.reaching[run].trace:
            self.misses[run.scenario] += 3
        else:
            self.changed += 1
            self.misses[run.scenario] += 1

    def verdict(self) -> str:
        if self.catch:
            return CAUGHT
        if self.changed:
            return CHANGED
        if self.reason:
            return EQUIVALENT
        if not self.reaching:
            return UNREACHED
        return UNPLAYED if self.waiting and not self.played else IDENTICAL
