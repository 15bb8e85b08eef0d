"""A few generated histories reach the same states here and in HashiCorp's Nomad. See histories/README.md for longer
runs.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import unittest
from concurrent.futures import ThreadPoolExecutor

from commands_test import OTHER, main, support
from histories.compare import Outcome, judge, report
from histories.generate import ROUNDS
from histories.play import play_all

# One batch with a drain and a garbage collection. It covers canaries, a rollback, and batch, periodic and dispatched
# jobs.
SEEDS = [1, 9, 11, 12, 21, 23]


class HistoriesTest(unittest.TestCase):
    def test_only_listed_differences(self) -> None:
        with ThreadPoolExecutor(3) as pool:
            ours, *theirs = pool.map(lambda program: play_all(program, SEEDS, clusters=1), [support.NOMAD, OTHER, OTHER])
        verdicts = judge(ours, theirs)
        outcomes = [one.outcome for one in verdicts]
        print(report(verdicts))
        self.assertNotIn(Outcome.DIFFERENT, outcomes)
        self.assertGreaterEqual(outcomes.count(Outcome.SAME) + outcomes.count(Outcome.LISTED), len(SEEDS) * ROUNDS * 3 // 4)


if __name__ == "__main__":
    main()
