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
        for name in ("lint", "check", "test", "sanitize", "soak", "fuzz", "coverage", "build-release"):
            self.program(f"scripts/{name}", f'echo "{name} $*" >> build/calls\n[ ! -e build/{name} ] || . build/{name}')
        self.program("build/bin/go", "")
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

    def test_a_clone_has_the_committed_results(self) -> None:
        self.calls("lint", "coverage", code=0)
        self.commit()
        self.run_here("git", "clone", "--quiet", ".", "build/clone", code=0)
        self.assertNotIn("dirty", self.run_here("build/clone/scripts/long-run", "--status", "lint", "coverage", code=0))

    def test_results_for_other_sources_count_only_on_request(self) -> None:
        everything = self.calls(code=0)
        self.write(".ci/last-full/lint", "moved by a part")
        self.assertEqual(self.calls(code=0), [])
        self.write("core/new.cpp", "")
        self.commit()
        self.calls("--status", code=3)
        self.assertIn("its inputs have changed since", self.output)
        self.assertEqual(self.calls("--keep", code=0), [])
        self.assertEqual(self.calls(code=0), everything)

    def test_an_edit_repeats_only_the_parts_that_read_the_file(self) -> None:
        self.calls(code=0)
        for name, repeated in {"docs/jobs/docker.md": [], "README.md": [], "core/raft/README.md": [],
                               "docs/start.md": ["test --group package"],
                               "tests/fuzz/new_fuzz.cpp": ["lint", "check", "test --group debian", "sanitize --all",
                                                           "fuzz --corpus", "fuzz 30"]}.items():
            self.write(name, "edited")
            self.commit()
            self.assertEqual(self.calls(code=0), repeated, name)

    def test_each_input_exists_and_all_code_is_an_input(self) -> None:
        listing = subprocess.check_output(["git", "ls-files", "-z"], cwd=checkout.ROOT)
        files = set(listing.decode().split("\0")) - {""}
        parts = runpy.run_path(str(checkout.ROOT / "scripts/long-run"))["PARTS"].values()
        patterns = {pattern for part in parts for pattern in part.inputs.split()}
        self.assertEqual([pattern for pattern in patterns if not fnmatch.filter(files, pattern)], [])
        unread = files.difference(*(part.inputs_among(listing) for part in parts))
        self.assertEqual([name for name in unread if not re.fullmatch(r"docs/.*|.*\.md|\.ci/last-full/.*|\.gitignore", name)], [])

    def test_a_part_that_tests_the_commit_does_not_pass_for_other_files(self) -> None:
        self.calls("debian", code=0)
        self.write("core/new.cpp", "")
        self.assertEqual(self.calls("debian", code=3), [])
        self.assertEqual(self.calls("--keep", "debian", code=3), [])
        self.assertIn("NOT RUN: it tests the last commit, and core/new.cpp is not committed", self.output)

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
        self.assertEqual(self.calls("release-2255b62", code=1), ["build-release 2255b62"])

    def test_an_unknown_part_is_refused_before_any_runs(self) -> None:
        self.assertEqual(self.calls("lint", "linz", code=2), [])


if __name__ == "__main__":
    unittest.main()
