"""Updates and drains that finish in HashiCorp's Nomad finish here, with the same instances. See stories/README.md.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import os
import tempfile
import unittest
from collections import Counter
from pathlib import Path

from commands_test import OTHER, main, support
from histories_compare_test import MANUAL
from stories.compare import DIFFERENT, describe, judge
from stories.generate import draw
from stories.known import RULES
from stories.play import Point, play_all, play_recorded

SEED = int(os.environ.get("NOMAD_SAMPLE") or 1)
ONLY = [int(number) for number in os.environ.get("STORIES", "").split()]
NOMAD_RUNS = 2  # Nomad's result can depend on timing, so it plays a story again if the first run differs from ours


class StoriesTest(unittest.TestCase):
    def test_each_rule_has_a_row_in_the_manual(self) -> None:
        cells = [line.split("|")[1] for line in Path(MANUAL).read_text(encoding="utf-8").splitlines() if line.startswith("| ")]
        self.assertEqual([rule.name for rule in RULES if not any(rule.name in cell for cell in cells)], [])

    def test_only_listed_differences(self) -> None:
        records = Path(os.environ.get("STORIES_RECORDS") or self.enterContext(tempfile.TemporaryDirectory()))
        records.mkdir(parents=True, exist_ok=True)
        stories = {number: story for number, story in draw(SEED).items() if not ONLY or number in ONLY}
        ours = play_all(support.NOMAD, stories)
        theirs: dict[int, list[Point]] = {}
        differing = stories
        for run in range(1, NOMAD_RUNS + 1):
            theirs |= play_recorded(OTHER, differing, records / f"nomad-{run}.json")
            differing = {number: story for number, story in differing.items()
                         if DIFFERENT in judge(story, ours[number], theirs[number])}
            print(f"NOMAD_SAMPLE={SEED}: of {len(stories)} stories, these differ after Nomad's run {run}: {list(differing)}")
        verdicts = Counter(verdict for number, story in stories.items() for verdict in judge(story, ours[number], theirs[number]))
        for verdict, steps in verdicts.most_common():
            print(f"{steps:4} {verdict}")
        for number, story in differing.items():
            print(f"story {number}: {describe(story, ours[number], theirs[number])}")
        self.assertEqual(list(differing), [])


if __name__ == "__main__":
    main()
