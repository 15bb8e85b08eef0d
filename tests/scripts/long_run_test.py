"""Tests that scripts/long-run selects parts by name, resumes an earlier run, and never counts a part as passed unless
it ran."""

import fnmatch
import re
import runpy
import subprocess
import tomllib
import unittest

import checkout


class LongRunTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/long-run")
        for name in ("lint", "check", "test", "sanitize", "soak", "fuzz", "coverage", "build-release", "failures"):
            self.program(f"scripts/{name}", f'echo "{name} $*" >> build/calls\n[ ! -e build/{name} ] || . build/{name}')
        self.program("build/bin/go", "")
        self.write("core/base/release.hpp", '#define NOMAD_VERSION "1.0.0"\n')
        self.environment |= {"OTHER_NOMAD_BIN": "nomad", "OTHER_NOMAD_SOURCE": "nomad", "NOMAD_SAMPLE": "",
                             "NOMAD_1_9_BIN": "nomad", "NOMAD_1_11_BIN": "nomad",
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
        self.assertEqual(self.calls(code=0), ["check --changed", "lint --changed", "check", "lint"])
        self.assertEqual(self.calls(code=0), [])
        self.assertEqual(self.calls("coverage", "fuzzing", code=0), ["coverage", "fuzz 30"])

    def test_it_resumes_at_the_part_that_was_interrupted(self) -> None:
        self.calls("coverage", code=0)
        fault = self.write("build/coverage", 'kill -KILL "$(cat build/pid)"')
        self.run_here("sh", "-c", "echo $$ > build/pid; exec scripts/long-run lint coverage", code=-9)
        fault.unlink()
        calls = self.calls(code=0)
        self.assertIn("coverage", calls)
        self.assertNotIn("lint", calls)

    def test_a_clone_has_the_committed_results(self) -> None:
        self.calls("lint", "coverage", code=0)
        self.commit()
        self.run_here("git", "clone", "--quiet", ".", "build/clone", code=0)
        self.assertNotIn("dirty", self.run_here("build/clone/scripts/long-run", "--status", "lint", "coverage", code=0))

    def test_an_edit_of_core_repeats_only_the_gate_and_not_its_hunt(self) -> None:
        hunt, *gate = self.calls("--gate", code=0)
        self.assertEqual(hunt, "failures hunt 15m")
        self.calls(code=0)
        self.write("core/cron/cron.cpp", "// a comment\n")
        self.write("core/base/release.hpp", '// a comment\n#define NOMAD_VERSION "1.0.0"\n')
        self.commit()
        self.calls("--status", code=3)
        self.assertIn("its inputs have changed since", self.output)
        self.assertEqual(self.calls(code=0), gate)

    def test_more_than_repairs_needs_a_new_hunt(self) -> None:
        self.calls("--gate", code=0)
        self.write("tests/new_test.cpp", "\n" * 2000)
        self.write("core/feature.cpp", "\n" * 1000)
        self.commit()
        self.calls("--status", "hunt", code=0)
        self.write("simulator/rule.cpp", "\n")
        self.commit()
        self.assertIn("failures hunt 15m", self.calls("--gate", code=0))

    def test_the_next_release_repeats_all_parts(self) -> None:
        everything = self.calls(code=0)
        self.write("core/base/release.hpp", '#define NOMAD_VERSION "1.1.0"\n')
        self.commit()
        self.calls("--status", code=3)
        self.assertIn("that was for release 1.0.0", self.output)
        self.assertEqual(self.calls(code=0), everything)

    def test_an_edit_repeats_only_the_parts_that_read_the_file(self) -> None:
        self.calls(code=0)
        for name, repeated in {"docs/jobs/docker.md": [], "README.md": [], "core/raft/README.md": [],
                               "docs/start.md": ["test --group package"],
                               "tests/fuzz/new_fuzz.cpp": ["check --changed", "lint --changed", "fuzz 30"]}.items():
            self.write(name, "edited")
            self.commit()
            self.assertEqual(self.calls(code=0), repeated, name)

    def test_only_a_pass_on_a_clean_commit_moves_the_baseline(self) -> None:
        def baseline() -> str:
            return self.run_here("scripts/long-run", "--baseline", code=0).splitlines()[-1]

        self.assertEqual(self.run_here("git", "ls-tree", baseline(), code=0), "")
        clean = self.commit()[:12]
        self.calls("changed-files", code=0)
        self.assertEqual(baseline(), clean)
        self.commit()
        self.write("core/new.cpp", "")
        self.calls("changed-files", code=0)
        self.commit()
        self.write("build/lint", "exit 1")
        self.calls("changed-files", code=1)
        self.assertEqual(baseline(), clean)

    def test_each_input_exists_and_all_code_is_an_input(self) -> None:
        listing = subprocess.check_output(["git", "ls-files", "-z"], cwd=checkout.ROOT)
        files = set(listing.decode().split("\0")) - {""}
        parts = runpy.run_path(str(checkout.ROOT / "scripts/long-run"))["PARTS"].values()
        patterns = {pattern for part in parts for pattern in part.inputs.split()}
        self.assertEqual([pattern for pattern in patterns if not fnmatch.filter(files, pattern)], [])
        unread = files.difference(*(part.inputs_among(listing) for part in parts))
        not_code = re.compile(r"docs/.*|.*\.md|\.ci/long-run\.json|\.gitignore")
        self.assertEqual([name for name in unread if not not_code.fullmatch(name)], [])

    def test_a_part_that_tests_the_commit_does_not_pass_for_other_files(self) -> None:
        self.calls("debian", code=0)
        self.write("packaging/new", "")
        self.assertEqual(self.calls("debian", code=3), [])
        self.assertIn("NOT RUN: it tests the last commit, and packaging/new is not committed", self.output)

    def test_each_sample_is_new_unless_the_last_one_failed(self) -> None:
        def sample(*arguments: str, code: int = 0) -> str:
            self.write("build/sanitize", f'echo "$NOMAD_SAMPLE" >> build/calls; exit {code}')
            return self.calls("sanitizers", *arguments, code=code)[1]

        first, failed, repeated, last = sample(), sample(code=1), sample(), sample()
        self.assertEqual(failed, repeated)
        self.assertEqual(len({first, failed, last, ""}), 4)
        self.calls("--status", "--whole", "sanitizers", code=3)
        self.assertEqual(sample("--whole"), "")
        self.calls("--status", "--whole", "sanitizers", code=0)

    def test_a_part_that_cannot_run_has_not_passed(self) -> None:
        del self.environment["OTHER_NOMAD_BIN"]
        self.assertNotIn("test --group nomad", self.calls(code=3))
        self.assertRegex(self.output, "nomad +NOT RUN: OTHER_NOMAD_BIN is not set")

    def test_a_release_that_does_not_build_fails_its_part(self) -> None:
        self.write("build/build-release", "exit 1")
        self.assertEqual(self.calls("older-releases", code=1), ["build-release 2255b62"])

    def test_an_unknown_part_is_refused_before_any_runs(self) -> None:
        self.assertEqual(self.calls("lint", "linz", code=2), [])


if __name__ == "__main__":
    unittest.main()
