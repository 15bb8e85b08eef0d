#!/usr/bin/env python3
"""An idle `agent -dev` keeps its memory budget from its start on."""
import os
import pathlib
import re
import unittest

import support

BUDGET_KIB = 20 * 1024
HUGE_PAGES = pathlib.Path("/sys/kernel/mm/transparent_hugepage/enabled")


@unittest.skipUnless("release" in pathlib.Path(support.NOMAD).parts, "the budget is that of the release build")
@unittest.skipIf(os.sysconf("SC_PAGE_SIZE") > 4096 or HUGE_PAGES.exists() and "[always]" in HUGE_PAGES.read_text(),
                 "the budget assumes pages of 4 KiB")
class StartMemoryTest(support.TestCase):
    def peak_of_a_start(self, name: str) -> int:
        agent = self.agent(name, dev=True).start()
        agent.answers().node_is(name, "ready")
        status = pathlib.Path(f"/proc/{agent.process.pid}/status").read_text()
        return int(re.findall(r"VmHWM:\s+(\d+)", status)[0])

    def test_the_peak_of_the_start_is_within_the_budget(self) -> None:
        # The threads' timing decides which code is mapped at the same moment.
        peaks = sorted(self.peak_of_a_start(f"dev{number}") for number in range(5))
        support.tell(f"agent -dev: peak resident KiB until it is ready: {peaks}")
        self.assertLessEqual(peaks[2], BUDGET_KIB)


if __name__ == "__main__":
    unittest.main()
