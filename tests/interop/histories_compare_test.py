"""Tests that the history comparison reports differences, and that the manual lists its rules. No agent runs."""

from __future__ import annotations

import os
import unittest
from dataclasses import replace

from histories.compare import Outcome, judge
from histories.generate import BATCH_SIZE, CLUSTER_ACTIONS, history
from histories.known import RULES
from histories.observe import Alloc, Deployment, JobState, Point

MANUAL = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "docs/reference/compatibility.md")
SEED = 9  # this seed generates a service job
RUNNING = Alloc("one", "job", "g", 0, 0, "run", "running", False, True, "a", 0, "")
JOB = JobState("job", "running", False, 0, True)
DEPLOYMENT = Deployment("first", 0, "successful", "", {})
POINT = Point(200, jobs=[JOB], allocs=[RUNNING], deployments=[DEPLOYMENT])


def outcomes(ours: list[Point], *theirs: list[Point]) -> list[Outcome]:
    return [one.outcome for one in judge({SEED: ours}, [{SEED: play} for play in theirs])]


def with_alloc(alloc: Alloc) -> Point:
    return replace(POINT, allocs=[alloc])


class CompareTest(unittest.TestCase):
    def test_ids_do_not_count(self) -> None:
        self.assertEqual(outcomes([with_alloc(RUNNING._replace(id="other"))], [POINT], [POINT]), [Outcome.SAME])

    def test_no_rule_hides_a_plain_difference(self) -> None:
        allocs = [RUNNING._replace(number=1), RUNNING._replace(version=1), RUNNING._replace(zone="b"),
                  RUNNING._replace(desired="stop"), RUNNING._replace(client="failed"), RUNNING._replace(canary=True)]
        jobs = [JOB._replace(status="pending"), JOB._replace(version=1), JOB._replace(stable=False)]
        points = [*map(with_alloc, allocs), *(replace(POINT, jobs=[job]) for job in jobs), replace(POINT, allocs=[]),
                  replace(POINT, allocs=[RUNNING, RUNNING._replace(id="two")]), replace(POINT, status=400),
                  replace(POINT, restless=True), replace(POINT, deployments=[]),
                  replace(POINT, deployments=[DEPLOYMENT._replace(status="failed")])]
        for point in points:
            with self.subTest(point=point):
                self.assertEqual(outcomes([point], [POINT], [POINT]), [Outcome.DIFFERENT])
                self.assertEqual(outcomes([POINT], [point], [point]), [Outcome.DIFFERENT])

    def test_a_listed_difference_does_not_excuse_another(self) -> None:
        theirs = [replace(POINT, status=500, refusal="can't pause terminal deployment")]
        ours = replace(theirs[0], status=400)
        self.assertEqual(outcomes([ours], theirs, theirs), [Outcome.LISTED])
        self.assertEqual(outcomes([replace(ours, allocs=[])], theirs, theirs), [Outcome.DIFFERENT])
        self.assertEqual(outcomes([replace(ours, refusal="another reason")], theirs, theirs), [Outcome.DIFFERENT])

    def test_a_step_counts_only_if_all_began_it_alike(self) -> None:
        odd = [with_alloc(RUNNING._replace(client="failed")), POINT, POINT]
        plain = [POINT] * 3
        self.assertEqual(outcomes(plain, plain, odd), [Outcome.CHANCE, Outcome.AFTER_CHANCE, Outcome.SAME])
        self.assertEqual(outcomes(odd, plain, plain), [Outcome.DIFFERENT, Outcome.AFTER_DIFFERENCE, Outcome.SAME])

    def test_chance_in_an_index_leaves_the_rest_comparable(self) -> None:
        theirs = [POINT], [with_alloc(RUNNING._replace(number=1))]
        self.assertEqual(outcomes([with_alloc(RUNNING._replace(number=2))], *theirs), [Outcome.SAME])
        self.assertEqual(outcomes([with_alloc(RUNNING._replace(version=2))], *theirs), [Outcome.DIFFERENT])

    def test_each_rule_has_a_row_in_the_manual(self) -> None:
        with open(MANUAL, encoding="utf-8") as file:
            cells = [line[:line.index("|", 1) + 1] for line in file if line.startswith("| ")]
        self.assertEqual([rule.name for rule in RULES if not any(rule.name in cell for cell in cells)], [])

    def test_a_batch_has_its_cluster_steps_in_common(self) -> None:
        common = {tuple((at, step) for at, step in enumerate(history(seed)) if step.action in CLUSTER_ACTIONS)
                  for seed in range(BATCH_SIZE)}
        self.assertEqual([len(steps) for steps in common], [2])


if __name__ == "__main__":
    unittest.main()
