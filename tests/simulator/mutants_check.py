"""Tests the known-bug patches: several can change one file, a patch that no longer applies is reported, and each has a
test."""
import pathlib
import re
import runpy
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).parents[2]
APPLY = ROOT / "simulator/mutants/apply.py"
SOURCE = "one\ntwo\nthree\nfour\nfive\n"


def patch(bug, body, file="core/some.cpp", hunted_in="ring"):
    return (f"Breaks: a rule\nSeen in: \"a\" book\nFound by: ELECT MONO\nHunted in: {hunted_in}\n\n"
            f"--- a/{file}\n+++ b/{file}\n@@ -1,3 +1,4 @@\n{body}")


class Patches(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)
        (self.root / "core").mkdir()
        (self.root / "core/some.cpp").write_text(SOURCE)

    def apply(self, **patches):
        for name, text in patches.items():
            (self.root / f"{name}.patch").write_text(text)
        done = subprocess.run([sys.executable, APPLY, self.root / "out", "--sources", self.root, "--patches", self.root],
                              capture_output=True, text=True)
        return done.returncode, done.stderr

    def copy(self):
        return (self.root / "out/sources/core/some.cpp").read_text().splitlines()[1:]

    def test_all_of_one_file_are_put_in(self):
        self.assertEqual(self.apply(K01=patch("K01", ' one\n+mutant("K01")\n two\n'),
                                    K02=patch("K02", ' one\n+mutant("K02")\n two\n three\n'),
                                    K03=patch("K03", ' two\n-three\n+three or mutant("K03")\n four\n')), (0, ""))
        self.assertEqual(self.copy(), ["one", 'mutant("K01")', 'mutant("K02")', "two", 'three or mutant("K03")',
                                       "four", "five"])
        self.assertIn('{"K01", "a rule", "\\"a\\" book", "ELECT MONO"},', (self.root / "out/table.inc").read_text())

    def test_lines_that_have_moved_are_found(self):
        (self.root / "core/some.cpp").write_text("new\nnew\nnew\n" + SOURCE)
        self.assertEqual(self.apply(K01=patch("K01", ' one\n-two\n+mutant("K01")\n three\n')), (0, ""))
        self.assertEqual(self.copy(), ["new", "new", "new", "one", 'mutant("K01")', "three", "four", "five"])

    def test_surroundings_may_change_where_the_place_is_clear(self):
        self.assertEqual(self.apply(K01=patch("K01", ' other\n two\n+mutant("K01")\n three\n other\n')), (0, ""))
        self.assertEqual(self.copy(), ["one", "two", 'mutant("K01")', "three", "four", "five"])
        (self.root / "core/some.cpp").write_text(SOURCE + SOURCE)
        self.assertEqual(self.apply()[0], 1)

    def test_one_that_no_longer_fits_is_named(self):
        code, error = self.apply(K01=patch("K01", ' one\n-other\n+mutant("K01")\n three\n'))
        self.assertEqual(code, 1)
        self.assertIn("K01.patch no longer fits core/some.cpp, near line 1", error)

    def test_so_is_one_whose_file_is_gone(self):
        code, error = self.apply(K01=patch("K01", ' one\n+mutant("K01")\n', "core/gone.cpp"))
        self.assertEqual(code, 1)
        self.assertIn("K01.patch: core/gone.cpp no longer exists", error)

    def test_two_that_change_one_line_are_named(self):
        code, error = self.apply(K01=patch("K01", '-one\n+mutant("K01")\n'), K02=patch("K02", '-one\n+mutant("K02")\n'))
        self.assertEqual(code, 1)
        self.assertIn("K02.patch and K01.patch change the same line of core/some.cpp", error)

    def test_each_has_its_own_switch_and_says_what_it_is(self):
        code, error = self.apply(K01=patch("K01", ' one\n+mutant("K02")\n'))
        self.assertEqual(code, 1)
        self.assertIn("K01.patch: the patch may only use", error)
        code, error = self.apply(K01=patch("K01", ' one\n+mutant("K01")\n').replace("Seen in", "Seen"))
        self.assertEqual(code, 1)
        self.assertIn('K01.patch has no line "Seen in: ..."', error)

    def test_the_id_begins_the_name_and_is_unique_across_subjects(self):
        text = patch("K01", ' one\n+mutant("K01")\n')
        for subject in ("gossip", "raft"):
            (self.root / subject).mkdir()
        self.assertEqual(self.apply(**{"raft/K01-second-vote": text}), (0, ""))
        self.assertIn('{"K01", "a rule"', (self.root / "out/table.inc").read_text())
        self.assertEqual(self.apply(**{"gossip/K01-no-reconnect": text}),
                         (1, "known bugs: K01-no-reconnect.patch and K01-second-vote.patch have the same ID\n"))

    def test_hunts_become_a_table(self):
        text = patch("K01", ' one\n+mutant("K01")\n', hunted_in="ring, figure-8 seeds 301..350, gossip histories")
        self.assertEqual(self.apply(K01=text), (0, ""))
        self.assertEqual((self.root / "out/hunts.inc").read_text().splitlines(),
                         ['{"K01", Suite::scenario, "ring", 1, 200},', '{"K01", Suite::scenario, "figure-8", 301, 50},',
                          '{"K01", Suite::histories, "gossip", 1, 3000},'])

    def test_one_that_no_test_would_hunt_is_refused(self):
        for hunted_in, message in (("", 'K01.patch has no line "Hunted in: ..."'),
                                   ("OtherBench", 'K01.patch: "Hunted in:" has "OtherBench"; expected SCENARIO'),
                                   ("ring,", 'K01.patch: "Hunted in:" has ""'),
                                   ("ring seeds 5..4", 'K01.patch: the seed range of "ring seeds 5..4" is empty')):
            with self.subTest(hunted_in):
                code, error = self.apply(K01=patch("K01", ' one\n+mutant("K01")\n', hunted_in=hunted_in))
                self.assertEqual(code, 1)
                self.assertIn(message, error)


class Hunts(unittest.TestCase):
    """Checks the project's patches. A patch without a "Hunted in:" line fails to load."""

    @classmethod
    def setUpClass(cls):
        patches = runpy.run_path(str(APPLY))["read_patches"](APPLY.parent)
        cls.hunts = [(one.id, hunt) for one in patches for hunt in one.hunts]

    def test_each_is_named_and_in_a_subject_of_the_readme(self):
        subjects = re.findall(r"`([a-z-]+)/`", (APPLY.parent / "README.md").read_text(encoding="utf-8"))
        named = re.compile(rf"({'|'.join(subjects)})/[A-Z]\d+(-[a-z0-9]+)+\.patch")
        paths = [str(path.relative_to(APPLY.parent)) for path in APPLY.parent.rglob("*.patch")]
        self.assertEqual([path for path in paths if not named.fullmatch(path)], [])

    def test_each_applies_to_the_sources(self):
        with tempfile.TemporaryDirectory() as out:
            done = subprocess.run([sys.executable, APPLY, out, "--sources", ROOT], capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_each_scenario_exists(self):
        self.assertEqual([(bug, hunt.scenario) for bug, hunt in self.hunts
                          if hunt.suite == "scenario"
                          and not (ROOT / f"scenarios/{hunt.scenario}.yaml").exists()], [])

    def test_explore_bench_has_the_bugs_that_name_it(self):
        # explore_test.cpp has its own list of bugs, because each bug needs a search depth and a fault budget.
        source = (ROOT / "tests/simulator/explore/explore_test.cpp").read_text(encoding="utf-8")
        self.assertEqual(set(re.findall(r'Known\{"(\w+)"', source)),
                         {bug for bug, hunt in self.hunts if hunt.suite == "explore_bench"})


if __name__ == "__main__":
    unittest.main()
