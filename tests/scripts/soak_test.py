"""scripts/soak forwards its seed, saves failures, and does not pass if any part was not run."""

import unittest

import checkout

SOURCE = """
RC_GTEST_PROP(Law,
              Holds, ()) {}
TEST(Law, IsNoProperty) {}
"""
LIST = '[ "$1" = --gtest_list_tests ] && exec printf "Law.\\n  Holds\\n  IsCheckedInside\\n  IsNoProperty\\n"'
PASS = 'echo "[  PASSED  ] 1 test."'


class SoakTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/soak")
        self.write("tests/law_test.cpp", SOURCE)
        self.write("tests/check_test.cpp", "void holds() { rc::check([] {}); }\nTEST(Law, IsCheckedInside) { holds(); }\n")
        self.program("scripts/build", "")
        self.program("scripts/fuzz", 'echo "$FUZZ_SEED"')
        self.program("build/release/bin/nomad-sim", 'echo "$@"')
        self.program("build/release/bin/tests_law", f'{LIST}\necho "$RC_PARAMS $1" >>ran\n{PASS}')

    def soak(self, *options: str, code: int) -> str:
        return self.run_here("scripts/soak", "1s", "--seed", "42", *options, code=code)

    def kept(self, name: str) -> str:
        file, = self.root.glob(f"build/soak/42-*/{name}")
        return file.read_text(encoding="utf-8")

    def test_each_part_gets_the_seed(self) -> None:
        self.assertIn("seed 42: properties PASSED, scenarios PASSED, fuzzers PASSED", self.soak(code=0))
        self.assertEqual(set(self.kept("ran").splitlines()[:2]),
                         {f"seed=42 noshrink=1 --gtest_filter=Law.{name}" for name in ("Holds", "IsCheckedInside")})
        self.assertNotIn("IsNoProperty", self.kept("ran"))
        self.assertIn("--seed 42 ", self.kept("scenarios.log"))
        self.assertEqual(self.kept("fuzzers.log"), "42\n")

    def test_a_property_that_fails_in_a_later_round_is_shown_with_its_seed(self) -> None:
        self.program("build/release/bin/tests_law", f'{LIST}\n[ "${{RC_PARAMS% *}}" = seed=43 ] && echo wrong && exit 1\n{PASS}')
        output = self.run_here("scripts/soak", "1h", "--seed", "42", "--only", "properties", code=1)
        self.assertRegex(output, r"repeat: RC_PARAMS=seed=43 \S+/tests_law --gtest_filter=Law.Holds\n")
        self.assertEqual(self.kept("tests_law.Law.Holds.log"), "wrong\n")

    def test_a_property_that_is_skipped_fails(self) -> None:
        self.program("build/release/bin/tests_law", f'{LIST}\necho "[  PASSED  ] 0 tests."')
        self.soak("--only", "properties", code=1)

    def test_a_property_that_no_program_has_fails(self) -> None:
        self.write("tests/other_test.cpp", "RC_GTEST_PROP(Other, Holds, ()) {}\n")
        self.assertIn("Other.Holds FAILED", self.run_here("scripts/soak", "1s", code=1))

    def test_a_hunt_that_fails_or_is_unproven(self) -> None:
        for simulator, soak in (("exit 1", 1), ("exit 3", 1), ("exit 4", 3)):
            self.program("build/release/bin/nomad-sim", simulator)
            self.soak("--only", "scenarios", code=soak)

    def test_a_failed_run_becomes_an_open_failure(self) -> None:
        self.program("build/release/bin/nomad-sim", "touch jobs-7.replay; exit 1")
        self.program("scripts/failures", 'echo "failures $*"')
        self.assertRegex(self.soak("--only", "scenarios", code=1), r"failures add \S+/jobs-7.replay\n")

    def test_the_input_that_a_fuzzer_failed_on_is_kept(self) -> None:
        self.write("build/fuzz/crash-http-1", "input")
        self.program("scripts/fuzz", "exit 1")
        self.soak("--only", "fuzzers", code=1)
        self.assertEqual(self.kept("crash-http-1"), "input")


if __name__ == "__main__":
    unittest.main()
