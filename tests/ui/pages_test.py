"""Tests the web UI in Chromium against real agents. `pages_test.py Jobs` runs only the test class Jobs."""

import os
import sys
import unittest

TESTS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path += [os.path.join(TESTS, "e2e"), os.path.join(TESTS, "simulator", "report")]

import namespaces  # noqa: E402

if __name__ == "__main__":
    namespaces.isolate_or_skip()

import skips  # noqa: E402
from access_cases import Administration, SignIn  # noqa: E402
from allocation_cases import Allocations  # noqa: E402
from cluster_cases import Cluster  # noqa: E402
from device_cases import Devices  # noqa: E402
from dock_cases import Dock  # noqa: E402
from draft_cases import Drafts, Variables  # noqa: E402
from editor_cases import JobEditor  # noqa: E402
from everywhere_cases import Everywhere, Serving  # noqa: E402
from history_cases import History  # noqa: E402
from job_cases import Jobs  # noqa: E402
from list_cases import BehindProxy, Lists  # noqa: E402
from log_cases import Logs  # noqa: E402
from picture_cases import LargePictures, Pictures  # noqa: E402
from plan_cases import Plans  # noqa: E402
from problem_cases import Outages, Problems  # noqa: E402
from stage import STAGE  # noqa: E402
from submit_cases import Submitting  # noqa: E402


# Each part is a test of its own in ctest. Problems must run before Cluster, whose leader change resets the heartbeat timers.
PARTS = {
    "views": (Lists, BehindProxy, Logs, Dock, Pictures, LargePictures),
    "changes": (Plans, Drafts, JobEditor, Submitting, Variables, History),
    "pages": (Jobs, Allocations, SignIn, Administration, Problems, Everywhere, Cluster, Devices, Serving, Outages),
}


def load_tests(loader, _tests, _pattern):
    wanted = os.environ.get("NOMAD_UI_PART")
    order = PARTS[wanted] if wanted else sum(PARTS.values(), ())
    return unittest.TestSuite(map(loader.loadTestsFromTestCase, order))


if __name__ == "__main__":
    try:
        STAGE.start()
        skips.main()
    finally:
        STAGE.close()
