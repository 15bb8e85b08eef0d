"""Reports skips in the form that scripts/run_tests.py reads. tests/README.md has the rules."""

from __future__ import annotations

import sys
import unittest
from typing import NoReturn

EXIT_CODE = 77  # ctest's SKIP_RETURN_CODE


def report(case: str, reason: str) -> None:
    """Reports that one part of a test is skipped while the rest runs."""
    print(f"\nSKIPPED [{case}] {reason}", flush=True)


def skip_all(reason: str) -> NoReturn:
    report("", reason)
    sys.exit(EXIT_CODE)


class _Result(unittest.TextTestResult):
    any_passed = False

    def addSuccess(self, test: unittest.TestCase) -> None:
        super().addSuccess(test)
        self.any_passed = True

    def addSubTest(self, test, subtest, err) -> None:
        super().addSubTest(test, subtest, err)
        self.any_passed |= err is None


class _Runner(unittest.TextTestRunner):
    resultclass = _Result


def main() -> NoReturn:
    """Replaces `unittest.main()` in a file that can skip a case. A file without cases fails."""
    result = unittest.main(testRunner=_Runner, exit=False).result
    for case, reason in result.skipped:
        report(case.id().replace("__main__.", ""), reason)
    if not result.wasSuccessful():
        sys.exit(1)
    sys.exit(0 if result.any_passed else EXIT_CODE if result.skipped else "no case ran")
