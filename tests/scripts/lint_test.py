"""Tests which files scripts/lint checks."""

import re
import unittest

import checkout

# A fake clang-tidy that prints its files, and fails if one contains "wrong".
TIDY = """import sys
print("tidy:", *sorted(sys.argv[1:]))
sys.exit(any("wrong" in open(file).read() for file in sys.argv[1:]))
"""


class ShallowCloneTest(checkout.TestCase):
    def test_it_fails_in_a_clone_without_the_first_release(self) -> None:
        self.copy("scripts/lint")
        self.assertIn("git fetch --unshallow", self.run_here("scripts/lint", code=1))
        self.assertIn("git fetch --unshallow", self.run_here("scripts/lint", "--changed", code=1))


class LintTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/lint")
        self.write("scripts/tidy.py", TIDY)
        self.program("build/bin/shellcheck", "")  # scripts/test does not install it
        self.environment["PATH"] = f"{self.root}/build/bin:{self.environment['PATH']}"
        self.write("old.cpp", "wrong, and from the first release\n")
        self.write(".clang-tidy", "")
        first_release = self.commit()
        script = self.root / "scripts/lint"
        script.write_text(re.sub(r"(?m)^since=.*", f"since={first_release}", script.read_text()))
        self.write("a.cpp", "a\n")
        self.write("b.hpp", "b\n")
        self.program("scripts/long-run", f"echo {self.commit()}")

    def linted(self, *arguments: str, code: int = 0) -> list[str]:
        return "".join(re.findall(r"(?m)^tidy:(.*)", self.run_here("scripts/lint", *arguments, code=code))).split()

    def test_ci_lints_the_new_files_that_have_changed(self) -> None:
        self.assertEqual(self.linted("--changed"), [])
        self.write("old.cpp", "wrong, and changed\n")
        self.write("b.hpp", "changed\n")
        self.write("ü.cpp", "added\n")
        self.commit()
        self.commit()
        self.assertEqual(self.linted("--changed"), ["b.hpp", "ü.cpp"])
        self.write("a.cpp", "wrong, and not committed\n")
        self.assertEqual(self.linted("--changed", code=1), ["a.cpp", "b.hpp", "ü.cpp"])

    def test_new_rules_or_no_baseline_bring_back_all_files(self) -> None:
        self.write(".clang-tidy", "Checks: more\n")
        self.assertEqual(self.linted("--changed"), ["a.cpp", "b.hpp"])
        self.write(".clang-tidy", "")
        self.copy("scripts/long-run")
        self.assertEqual(self.linted("--changed"), ["a.cpp", "b.hpp"])

    def test_a_full_run_lints_all_new_files(self) -> None:
        self.assertEqual(self.linted(), ["a.cpp", "b.hpp"])

    def test_a_misspelt_file_or_option_is_refused(self) -> None:
        self.assertIn("--chnaged is not a file", self.run_here("scripts/lint", "--chnaged", code=2))


if __name__ == "__main__":
    unittest.main()
