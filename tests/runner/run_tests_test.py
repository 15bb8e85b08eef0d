"""Tests scripts/run_tests.py with the real ctest, on small projects whose tests are shell commands."""

from __future__ import annotations

import pathlib
import shutil
import subprocess
import sys
import tempfile
import textwrap
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
FAILS_ONCE = "[ -e ran ] || { touch ran; echo the first failure; exit 1; }"
GTEST_SKIPS = "printf 'a_test.cpp:7: Skipped\\nneeds a moon\\n[  SKIPPED ] A.B\\n'"
GTEST_PROPERTIES = r'SKIP_REGULAR_EXPRESSION "\\[  SKIPPED \\]"'
PROCESSES = "LABELS processes"


class RunnerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ("scripts", "tests", "build", "bin"):
            (self.root / folder).mkdir()
        for script in ("run_tests.py", "capacity.py"):
            shutil.copy(ROOT / "scripts" / script, self.root / "scripts")
        # PATH contains only these programs, so that the runner cannot find the machine's micromamba.
        for program in ("ctest", "sh", "touch", "mkdir", "seq", "id"):
            (self.root / "bin" / program).symlink_to(shutil.which(program) or program)
        self.environment = {"PATH": str(self.root / "bin"), "PYTHONPATH": str(ROOT / "tests" / "e2e"),
                            "PYTHONDONTWRITEBYTECODE": "1"}
        self.allowed = self.root / "tests" / "allowed_skips.toml"
        self.allowed.touch()
        self.add("passes", "true")

    def add(self, name: str, script: str, properties: str = "") -> None:
        self.register(f"add_test([=[{name}]=] sh -c [=[{script}]=])\n"
                      f"set_tests_properties([=[{name}]=] PROPERTIES SKIP_RETURN_CODE 77 {properties})\n")

    def register(self, text: str) -> None:
        with open(self.root / "build" / "CTestTestfile.cmake", "a", encoding="utf-8") as file:
            file.write(text)

    def add_unittest(self, cases: str, main: str = "skips.main()") -> None:
        body = textwrap.indent(textwrap.dedent(cases), "    ")
        (self.root / "build" / "cases.py").write_text(f"import skips, unittest\nclass A(unittest.TestCase):\n{body}\n{main}\n")
        self.add("cases", f"{sys.executable} cases.py")

    def allow(self, reason: str = "needs a moon", when: str = "true", tests: str = ".*") -> None:
        self.allowed.write_text(f"[[skip]]\nreason = '{reason}'\nwhen = '{when}'\ntests = '{tests}'\nwhy = 'It is far away.'\n")

    def add_micromamba(self, script: str) -> None:
        program = self.root / "bin" / "micromamba"
        program.write_text(f'#!/bin/sh\necho "$*" >> {self.root}/calls\n{script}\n')
        program.chmod(0o755)

    def run_tests(self, *arguments: str, passes: bool) -> str:
        """Returns the runner's output that follows the last output of ctest."""
        done = subprocess.run([sys.executable, self.root / "scripts" / "run_tests.py", self.root / "build", *arguments],
                              env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertNotIn("run_tests.py\", line", done.stdout)
        self.assertEqual(done.returncode == 0, passes, done.stdout)
        self.output = done.stdout
        return done.stdout.rpartition("Total Test time")[2]

    def test_the_last_line_is_the_summary(self) -> None:
        self.add("fails", "false")
        self.assertTrue(self.run_tests("-R", "passes", passes=True).endswith("\n100% tests passed, 0 tests failed out of 1\n"))
        self.assertTrue(self.run_tests(passes=False).endswith("\n50% tests passed, 1 tests failed out of 2\n"))

    def test_only_progress_and_failures_are_printed(self) -> None:
        for number in range(200):
            self.add(f"quiet{number}" + "x" * number, "echo noise")
        self.add("loud", "echo '  Start 1: the cause'; false")
        self.add("killed", "kill -SEGV $$")
        self.run_tests(passes=False)
        self.assertRegex(self.output, r"\nFAILED: loud \(Failed, .*\)\n  Start 1: the cause\n")
        self.assertIn("\nFAILED: killed (Exception: SegFault", self.output)
        self.assertRegex(self.output, r"\n\d+ of 203 tests done")
        self.assertNotRegex(self.output, "quiet|noise")
        self.assertLess(self.output.count("\n"), 50)
        self.run_tests("-V", "-R", "quiet0", passes=True)
        self.assertIn("noise", self.output)

    def test_an_empty_selection_fails_and_a_listing_passes(self) -> None:
        self.run_tests("-R", "nothing", passes=False)
        self.run_tests("-N", passes=True)

    def test_a_skip_needs_an_entry_for_its_reason_and_test_whose_condition_holds(self) -> None:
        self.add("skips", GTEST_SKIPS, GTEST_PROPERTIES)
        self.assertIn("NOT ALLOWED: needs a moon", self.run_tests(passes=False))
        for entry in ({"reason": "needs a"}, {"tests": "skip"}, {"when": "false"}):
            self.allow(**entry)
            self.assertIn("skips (skip not allowed)", self.run_tests(passes=False))
        self.allow(reason="needs a (.*)", when='[ "$1" = moon ]', tests="skips")
        self.assertIn("Skipped, allowed: needs a moon\n  It is far away.\n    skips\n", self.run_tests(passes=True))

    def test_a_missing_privilege_fails_only_where_privileges_are_required(self) -> None:
        self.add("skips", GTEST_SKIPS, GTEST_PROPERTIES)
        self.allow()
        self.environment["REQUIRE_PRIVILEGES"] = "1"
        self.run_tests(passes=True)
        self.allowed.write_text(self.allowed.read_text() + "privilege = true\n")
        self.assertIn("NOT ALLOWED: needs a moon\n  REQUIRE_PRIVILEGES is set", self.run_tests(passes=False))
        del self.environment["REQUIRE_PRIVILEGES"]
        self.assertIn("Skipped, allowed: needs a moon", self.run_tests(passes=True))

    def test_silent_skips_and_disabled_tests_fail(self) -> None:
        self.add("silent", "exit 77")
        self.add("disabled", "true", "DISABLED TRUE")
        self.assertIn("2 tests failed out of 3", self.run_tests(passes=False))

    def test_a_fault_that_ctest_calls_a_skip_fails(self) -> None:
        self.allow(reason=".*")
        self.add("set-up", f"{GTEST_SKIPS}; echo '[  FAILED  ] A: SetUpTestSuite'; exit 1", GTEST_PROPERTIES)
        self.register("add_test(missing /no/such/program)\n")
        self.assertIn("Failed:\n    missing\n    set-up\n", self.run_tests(passes=False))

    def test_a_skip_is_found_in_long_output_that_is_not_text(self) -> None:
        self.add("long", r"seq 100000; printf '\377\1\n'; echo 'SKIPPED [part] needs a moon'; seq 100000")
        self.assertIn("long: part", self.run_tests(passes=False))

    def test_skipped_cases_and_subtests_of_a_file_that_passes_are_reported(self) -> None:
        self.add_unittest("""
            def test_case(self): self.skipTest("needs a moon")
            def test_parts(self):
                with self.subTest("one"): pass
                with self.subTest("two"): self.skipTest("needs a moon")""")
        self.run_tests(passes=False)
        self.allow()
        report = self.run_tests(passes=True)
        self.assertIn("cases: A.test_case, A.test_parts [two]\n", report)
        self.assertIn("Tests skipped: 0, skipped in part: 1", report)

    def test_a_file_whose_cases_all_skip_is_a_skip_for_ctest(self) -> None:
        self.allow()
        self.add_unittest("""
            @classmethod
            def setUpClass(cls): raise unittest.SkipTest("needs a moon")
            def test_case(self): pass""")
        self.assertIn("cases (Skipped)", self.run_tests(passes=True))

    def test_a_failure_beside_a_skip_fails(self) -> None:
        self.allow()
        self.add_unittest("def test_a(self): self.skipTest('needs a moon')\ndef test_b(self): self.fail()")
        self.assertIn("Failed:\n    cases\n", self.run_tests(passes=False))

    def test_a_skip_under_plain_unittest_main_fails(self) -> None:
        self.allow()
        self.add_unittest("def test_case(self): self.skipTest('needs a moon')", main="unittest.main()")
        self.assertIn("call skips.main()", self.run_tests(passes=False))

    def test_a_test_without_the_label_is_not_retried(self) -> None:
        self.add("unit", FAILS_ONCE, "LABELS no-processes")
        self.assertIn("retried: 0", self.run_tests(passes=False))

    def test_a_retry_is_printed_with_the_first_failure(self) -> None:
        self.add("unselected", "false", PROCESSES)
        self.add("real/(1) + [x]", FAILS_ONCE, PROCESSES)
        report = self.run_tests("-E", "unselected", passes=True)
        self.assertIn("Retried, and passed: real/(1) + [x]\n  The output of its first run:\n  | the first failure\n", report)
        self.assertTrue(report.endswith("retried: 1\n100% tests passed, 0 tests failed out of 2\n"), report)

    def test_there_is_only_one_retry(self) -> None:
        self.add("real", "echo run >> runs; false", PROCESSES)
        self.assertIn("Retried, and failed: real", self.run_tests(passes=False))
        self.assertEqual((self.root / "build" / "runs").read_text(), "run\nrun\n")

    def test_a_retry_that_skips_has_failed(self) -> None:
        self.allow()
        self.add("real", f"{FAILS_ONCE}; echo 'SKIPPED [] needs a moon'; exit 77", PROCESSES)
        self.assertIn("Retried, and failed: real", self.run_tests(passes=False))

    def test_micromamba_installs_each_program_once(self) -> None:
        self.add_micromamba('mkdir -p "$5/bin" && touch "$5/bin/${9%=*}"')
        self.add("uses", '[ -e "$CONSUL_BIN" ] && [ -e "$TRAEFIK_BIN" ] && [ -e "$VAULT_BIN" ]')
        self.run_tests(passes=True)
        self.run_tests(passes=True)
        calls = (self.root / "calls").read_text().splitlines()
        self.assertEqual(len(calls), 5)
        for call in calls:
            self.assertIn("--override-channels --channel conda-forge", call)

    def test_the_real_list_allows_a_missing_vault_only_without_micromamba(self) -> None:
        shutil.copy(ROOT / "tests" / "allowed_skips.toml", self.allowed)
        self.add("e2e.vault_test", "echo 'SKIPPED [] needs the program vault'; exit 77")
        self.run_tests(passes=True)
        self.add_micromamba("exit 1")
        self.assertIn("NOT ALLOWED: needs the program vault", self.run_tests(passes=False))


if __name__ == "__main__":
    unittest.main()
