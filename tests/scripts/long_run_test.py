"""Tests that scripts/long-run selects parts by name, resumes an earlier run, and never counts a part as passed unless
it ran."""

import re
import tomllib
import unittest

import checkout


class LongRunTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/long-run")
        for name in ("lint", "check", "test", "sanitize", "soak", "fuzz", "coverage", "build-release"):
            self.program(f"scripts/{name}", f'echo "{name} $*" >> build/calls\n[ ! -e build/{name} ] || . build/{name}')
        self.program("build/bin/go", "")
        self.environment |= {"OTHER_NOMAD_BIN": "nomad", "OTHER_NOMAD_SOURCE": "nomad",
                             "PATH": f"{self.root}/build/bin:{self.environment['PATH']}"}
        self.commit()

    def calls(self, *arguments: str, code: int) -> list[str]:
        calls = self.write("build/calls", "")
        self.output = self.run_here("scripts/long-run", *arguments, code=code)
        return [line.strip() for line in calls.read_text().splitlines()]

    def test_every_group_of_the_long_run_is_run_by_a_part(self) -> None:
        groups = tomllib.loads((checkout.ROOT / "tests/levels.toml").read_text())["group"]
        self.assertEqual(set(re.findall(r"--group (\S+)", "\n".join(self.calls(code=0)))),
                         {group["name"] for group in groups if group["level"] == "long-run"})

    def test_a_failure_does_not_stop_the_others_and_only_it_is_repeated(self) -> None:
        fault = self.write("build/check", "echo the cause; exit 1")
        self.assertIn("coverage", self.calls(code=1))
        self.assertIn("  | the cause\n", self.output)
        self.assertEqual(self.calls("--status", code=1), [])
        fault.unlink()
        self.assertEqual(self.calls(code=0), ["check"])
        self.assertEqual(self.calls(code=0), [])
        self.assertEqual(self.calls("coverage", "lint", code=0), ["coverage", "lint"])

    def test_it_resumes_at_the_part_that_was_interrupted(self) -> None:
        self.calls("coverage", code=0)
        fault = self.write("build/coverage", 'kill -KILL "$(cat build/pid)"')
        self.run_here("sh", "-c", "echo $$ > build/pid; exec scripts/long-run lint coverage", code=-9)
        fault.unlink()
        calls = self.calls(code=0)
        self.assertIn("coverage", calls)
        self.assertNotIn("lint", calls)

    def test_results_for_other_sources_count_only_on_request(self) -> None:
        everything = self.calls(code=0)
        self.write(".ci/last-full/lint", "moved by a part")
        self.assertEqual(self.calls(code=0), [])
        self.write("new.cpp", "")
        self.calls("--status", code=3)
        self.assertIn("the sources have changed since", self.output)
        self.assertEqual(self.calls("--keep", code=0), [])
        self.assertEqual(self.calls(code=0), everything)

    def test_a_part_that_cannot_run_has_not_passed(self) -> None:
        del self.environment["OTHER_NOMAD_BIN"]
        self.assertNotIn("test --group nomad", self.calls(code=3))
        self.assertRegex(self.output, "nomad +NOT RUN: OTHER_NOMAD_BIN is not set")

    def test_a_release_that_does_not_build_fails_its_part(self) -> None:
        self.write("build/build-release", "exit 1")
        self.assertEqual(self.calls("release-2255b62", code=1), ["build-release 2255b62"])

    def test_an_unknown_part_is_refused_before_any_runs(self) -> None:
        self.assertEqual(self.calls("lint", "linz", code=2), [])


if __name__ == "__main__":
    unittest.main()
