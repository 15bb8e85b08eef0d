"""Tests that scripts/test runs the tests of a level and installs only their dependencies, and that every test belongs
to a level."""

import os
import unittest

import checkout

TABLE = """
[[group]]
name = "traces"
level = "long-run"
tests = ['unit\\.in_clang']
clang = ["nomad-sim"]

[[group]]
name = "end-to-end"
level = "ci"
tests = ['e2e\\..*']
sample = 1

[[group]]
name = "unit"
level = "test"
tests = ['unit\\..*']
"""


class LevelsTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/test", "scripts/levels.py", "scripts/run_tests.py", "scripts/cpp_files.py", "scripts/capacity.py")
        for name in ("scripts/setup", "scripts/build", "bin/micromamba"):
            self.program(name, f'echo "{os.path.basename(name)} $*" >> {self.root}/calls; [ {name} != bin/micromamba ]')
        self.environment |= {"PATH": f"{self.root}/bin:{self.environment['PATH']}", "CONSUL_BIN": "", "VAULT_BIN": "",
                             "NOMAD_SAMPLE": ""}
        self.write("tests/levels.toml", TABLE)
        self.write("tests/allowed_skips.toml", "")
        self.write("docs/internals/building.md", "`traces` `end-to-end` `unit`")
        self.write("build/release/compile_commands.json", "[]")
        self.register("e2e.one", "unit.one", "unit.in_clang", "unit.two", "e2e.two")

    def register(self, *tests: str) -> None:
        self.write("build/release/CTestTestfile.cmake",
                   "".join(f'add_test({test} sh -c "echo {test} >> {self.root}/ran")\n' for test in tests))

    def ran(self, *arguments: str) -> list[str]:
        self.write("calls", "")
        ran = self.write("ran", "")
        self.run_here("scripts/test", *arguments, code=0)
        return sorted(ran.read_text().split())

    def calls(self) -> set[str]:
        return {line.strip() for line in (self.root / "calls").read_text().splitlines()}

    def check(self, code: int) -> str:
        return self.run_here("python3", "-B", "scripts/levels.py", "--check", code=code)

    def test_the_quick_level_needs_neither_clang_nor_other_programs(self) -> None:
        self.assertEqual(self.ran(), ["unit.one", "unit.two"])
        self.assertEqual(self.calls(), {"setup --test", "build release"})

    def test_a_mistyped_argument_is_refused_before_the_build(self) -> None:
        for arguments in (["--al"], ["unit"], ["--level", "cii"], ["-V", "one"]):
            self.assertIn(arguments[-1], self.run_here("scripts/test", *arguments, code=2))
        self.assertEqual(self.calls(), {"setup --test"})
        self.assertEqual(self.ran("-j2", "--repeat", "until-fail:1", "-E", "two"), ["unit.one"])

    def test_other_levels_get_what_they_need(self) -> None:
        self.assertEqual(self.ran("--level", "ci"), ["e2e.one", "e2e.two"])
        self.assertIn("setup --ci", self.calls())
        self.assertNotIn("build clang nomad-sim", self.calls())
        self.assertEqual(self.ran("--group", "traces"), ["unit.in_clang"])
        self.assertLess({"setup", "build clang nomad-sim"}, self.calls())
        self.assertEqual(len(self.ran("--all")), 5)

    def test_ctest_selects_among_all_levels_unless_one_is_named(self) -> None:
        self.assertEqual(self.ran("-R", "two"), ["e2e.two", "unit.two"])
        self.assertEqual(self.ran("--level", "ci", "-R", "two"), ["e2e.two"])
        self.assertEqual(self.ran("-E", "one"), ["unit.two"])
        self.assertIn("No test was selected", self.run_here("scripts/test", "--level", "ci", "-R", "unit", code=1))

    def test_a_seed_draws_the_sample_of_a_group_that_has_one(self) -> None:
        samples = []
        for seed in "112345":
            self.environment["NOMAD_SAMPLE"] = seed
            sample, *others = self.ran("--level", "ci", "--level", "test")
            self.assertEqual(others, ["unit.one", "unit.two"])
            samples.append(sample)
        self.assertEqual(samples[0], samples[1])
        self.assertEqual(set(samples), {"e2e.one", "e2e.two"})

    def test_the_check_names_a_test_without_a_level(self) -> None:
        self.check(code=0)
        self.register("e2e.one", "unit.one", "unit.in_clang", "machine.boots")
        self.assertIn("machine.boots belongs to no group", self.check(code=1))

    def test_the_check_names_a_file_that_ctest_does_not_know(self) -> None:
        self.write("tests/machine/boot_test.py", "")
        self.write("tests/machine/boot_test.cpp", "")
        self.assertRegex(self.check(code=1), r"boot_test\.cpp is in no tests\.cmake.*\n.*boot_test\.py is in no")

    def test_the_check_names_an_unused_pattern_and_a_group_that_the_manual_lacks(self) -> None:
        self.register("unit.one", "unit.in_clang")
        self.write("docs/internals/building.md", "`end-to-end` `unit`")
        self.assertRegex(self.check(code=1), r"does not name the group `traces`\n.*no test is left for 'e2e")


if __name__ == "__main__":
    unittest.main()
