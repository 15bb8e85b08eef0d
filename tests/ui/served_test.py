"""Tests the web UI of a simulated cluster (`nomad-sim serve`) in Chromium."""

import os
import sys
import unittest

TESTS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path += [os.path.join(TESTS, "e2e"), os.path.join(TESTS, "simulator", "report")]

import chromium  # noqa: E402
import skips  # noqa: E402
import support  # noqa: E402
from browser import Browser  # noqa: E402
from served_run import ServedRun  # noqa: E402


class ServedPartition(unittest.TestCase):
    def test_both_sides_show_their_problem_and_the_page_follows_time(self):
        run = ServedRun(self, os.path.join(support.ROOT, "scenarios", "partition.yaml"), "--at", "115s")
        ui = Browser(run.address)
        self.addCleanup(ui.close)
        ui.load("/")
        ui.use_token(run.token)
        ui.see("Server has failed", "went down", where=".problems")
        self.assertNotRegex(ui.text(), r"\dd ago")
        ui.screenshots("served-majority")
        servers = (f"server-{number}" for number in range(1, 6))
        cut_off = next(name for name in servers if run.request("GET", f"/{name}/v1/jobs").status == 500)
        ui.load(f"/{cut_off}")
        ui.see("The servers have no leader", where=".top")
        ui.screenshots("served-minority")
        run.type("goto 128s")
        ui.see_no("The servers have no leader", where=".top")
        self.assertEqual(ui.faults(), [])
        self.assertNotIn("time runs", run.type("nodes"))


if __name__ == "__main__":
    if not chromium.program():
        skips.skip_all("Chromium is not installed")
    skips.main()
