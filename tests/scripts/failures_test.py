"""A failure leaves the file of open failures only by a commit that is shown to repair it."""

import json
import unittest

import checkout

OPEN = "tests/simulator/open"
REPLAY = "nomad-sim replay file, format 1\nbuild 1\nwhole %s\nfell %s at 5 ns: it broke\nstream step/0 1\n|expect: wrong\n"
# The build copies the sources into the program. A run fails while the product has the bug, unless something has shifted
# its choices, or its scenario has been corrected.
BUILD = """cd "$(dirname "$0")/.." && mkdir -p build/release/bin
{ echo '#!/bin/sh'; cat core/product simulator/drive/generator simulator/program; } > build/release/bin/nomad-sim
chmod +x build/release/bin/nomad-sim"""
PROGRAM = """if [ "$1" = hunt ]; then
  echo "$*" > build/hunted; cp build/fresh/* "$7"; cat build/said; exit 1
fi
[ "$bug" = yes ] && [ -z "$shifted" ] && grep -q wrong "$3" && echo "x: FELL  trace 1" && exit 1
echo "x: HELD  trace 2"; exit 2
"""


class FailuresTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/failures")
        self.program("scripts/build", BUILD)
        self.write("core/product", "bug=yes\n" + "\n" * 9)
        self.write("simulator/drive/generator", "")
        self.write("simulator/program", PROGRAM)
        self.write(f"{OPEN}/failures.json", "{}\n")
        self.write("tests/simulator/found/old.replay", REPLAY % ("00", "ONCE"))
        self.write("build/said", "")
        self.commit()

    def failures(self, *arguments: str, code: int) -> str:
        return self.run_here("scripts/failures", *arguments, code=code)

    def hunt(self, rule: str = "ONCE", code: int = 0) -> None:
        self.write("build/fresh/jobs-7.replay", REPLAY % ("ab", rule))
        self.environment["NOMAD_SAMPLE"] = "7"
        self.failures("hunt", "1s", code=code)
        self.commit()

    def edit(self, name: str, old: str, new: str) -> str:
        self.write(name, (self.root / name).read_text().replace(old, new))
        return self.commit()

    def test_a_hunt_adds_each_failure_once_and_the_gate_fails_until_its_repair(self) -> None:
        self.failures(code=0)
        self.hunt()
        self.hunt()
        self.assertRegex((self.root / "build/hunted").read_text(), "--per-cause .* --seed 7")
        self.assertEqual(list(json.loads((self.root / OPEN / "failures.json").read_text())), ["jobs-7"])
        self.assertRegex(self.failures(code=1), r"jobs-7: ONCE at 5 ns: it broke\n.*now it fails")
        repair = self.edit("core/product", "bug=yes", "bug=no")
        self.assertIn("now it holds, but is open", self.failures(code=1))
        self.failures("close", repair, "jobs-7", code=0)
        self.assertTrue((self.root / "tests/simulator/found/jobs-7.replay").exists())
        self.commit()
        self.failures(code=0)

    def test_a_hunt_that_has_lost_a_failure_or_proved_nothing_fails(self) -> None:
        for said in ("  not saved: the run is too long to save\n", "judged nothing: DNS\n"):
            self.write("build/said", said)
            self.hunt(code=1)

    def test_a_changed_generator_or_another_change_closes_nothing(self) -> None:
        self.hunt()
        self.write("simulator/drive/generator", "shifted=yes\n")
        self.assertIn("changes how runs are generated", self.failures("close", self.commit(), "jobs-7", code=1))
        self.write("core/other", "unrelated")
        other = self.commit()
        self.assertRegex(self.failures("close", other, "jobs-7", code=1), "jobs-7 fails on .* with .*, so it stays open")
        self.assertRegex(self.failures("close", other, "jobs-7", "--on", "HEAD^", code=1), "jobs-7 holds on .*, so it stays")
        self.write("README.md", "")
        self.assertIn("neither the product nor a rule", self.failures("close", self.commit(), "jobs-7", code=1))
        self.failures(code=1)
        self.failures("close", self.edit("core/product", "bug=yes", "bug=no"), "jobs-7", code=0)

    def test_deleting_the_entry_closes_nothing(self) -> None:
        self.hunt()
        self.write(f"{OPEN}/failures.json", "{}\n")
        self.commit()
        self.assertIn("run ab has left the file without a repair", self.failures(code=1))

    def test_only_a_wrong_expectation_is_repaired_in_the_replay_file(self) -> None:
        self.hunt("EXPECT")
        replay = f"{OPEN}/jobs-7.replay"
        self.assertIn("changes the run", self.failures("close", self.edit(replay, "step/0 1", "step/0 2"), "jobs-7", code=1))
        self.failures("close", self.edit(replay, "wrong", "right"), "jobs-7", code=0)
        self.hunt("ONCE")
        self.assertIn("changes the run", self.failures("close", self.edit(replay, "wrong", "right"), "jobs-7", code=1))

    def test_other_files_are_refused(self) -> None:
        self.assertIn("not a failed run", self.failures("add", "core/product", code=1))
        self.write("build/planted.replay", REPLAY % ("cd", "ONCE") + "mutant M11\n")
        self.assertIn("known bug M11", self.failures("add", "build/planted.replay", code=1))
        self.assertIn("no open failure is named", self.failures("close", "HEAD", "jobs-8", code=1))

    def test_each_repaired_run_of_the_project_is_replayed_by_a_test(self) -> None:
        folder = checkout.ROOT / "tests/simulator"
        tests = (folder / "found_test.cpp").read_text()
        self.assertEqual([file.name for file in (folder / "found").iterdir() if f'"{file.stem}"' not in tests], [])


if __name__ == "__main__":
    unittest.main()
