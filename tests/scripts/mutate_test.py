"""Tests that scripts/mutate finds the expected mutants, makes the change that each mutant describes, and classifies the
outcomes correctly."""

import json
import os
import subprocess
import sys
import unittest

import checkout

sys.path.insert(0, str(checkout.ROOT / "scripts"))
from mutation import sample, sites  # noqa: E402

RULES = """\
#include <cstdio>
#include <optional>
void check(bool, const char*) {}
constexpr int twice(int n) { return n < 0 ? 0 : 2 * n; }  // if (a < b) drop();
template <class T>
struct Box {
  bool has(T&& wanted) const { return value == wanted; }
  T value;
};
int rules(int a, std::optional<int> b) {
  const Box<std::optional<int>> box{b};
  int sum = 0;
  if (a > 1 && box.has(2)) sum += 1;
  if (const auto c = b)
    sum += 10;
  else
    sum += 100;
  for (int i = 0; i <= a; ++i) [&] { sum += 1000; }();
  if (a == 7) check(false, "a < b && c");
  return sum;
}
"""
MAIN = 'int main() { std::printf("%d %d", rules(1, 2), rules(2, std::nullopt)); }\n'
ORIGINAL = "2010 3100"
OUTPUTS = {
    "negate `value == wanted`": "2010 3101",
    "force true `value == wanted`": "2010 3101",
    "force false `value == wanted`": ORIGINAL,
    "negate `a > 1 && box.has(2)`": "2011 3101",
    "force true `a > 1 && box.has(2)`": "2011 3101",
    "force false `a > 1 && box.has(2)`": ORIGINAL,
    "force true `a > 1`": "2011 3100",
    "use >= in `a > 1`": "2011 3100",
    "force true `box.has(2)`": "2010 3101",
    "negate `const auto c = b`": "2100 3010",
    "force true `const auto c = b`": "2010 3010",
    "force false `const auto c = b`": "2100 3100",
    "drop `sum += 10`": "2000 3100",
    "drop `sum += 100`": "2010 3000",
    "force false `i <= a`": "10 100",
    "use < in `i <= a`": "1010 2100",
    "drop `[&] {sum += 1000;}()`": "10 100",
    "drop `sum += 1000`": "10 100",
    "negate `a == 7`": ORIGINAL,
    "force true `a == 7`": ORIGINAL,
    "force false `a == 7`": ORIGINAL,
}


class RewritingTest(checkout.TestCase):
    def test_each_mutant_does_what_it_says(self) -> None:
        mutants = sites.find("rules.cpp", RULES)
        self.assertEqual([one.change for one in mutants], list(OUTPUTS))
        rewritten = sites.rewrite(RULES, mutants)
        self.assertEqual(rewritten.count("\n"), RULES.count("\n"))
        self.write("rules.cpp", rewritten + MAIN)
        switches = checkout.ROOT / "simulator/mutants/mechanical.hpp"
        self.run_here("g++", "-std=c++23", "-include", str(switches), "rules.cpp", code=0)

        def run(mutant: str) -> subprocess.CompletedProcess[str]:
            return subprocess.run([self.root / "a.out"], env=os.environ | {"NOMAD_MUTANT": mutant}, capture_output=True,
                                  text=True, check=True)

        self.assertEqual({one.change: run(one.id).stdout for one in mutants}, OUTPUTS)
        counted = run("count")
        self.assertEqual(counted.stdout, ORIGINAL)
        ids = {one.change: one.id for one in mutants}
        self.assertIn(f"mutant {ids['use >= in `a > 1`']} 2 1\n", counted.stderr)
        self.assertIn(f"mutant {ids['force false `a == 7`']} 2 0\n", counted.stderr)

    def test_what_only_guards_a_check_is_marked(self) -> None:
        self.assertEqual({one.line for one in sites.find("rules.cpp", RULES) if one.only_reports}, {19})

    def test_names_survive_moved_and_broken_lines(self) -> None:
        moved = "\n\n" + RULES.replace("a > 1 && box", "a > 1 &&  // why\n      box")
        self.assertEqual([one.id for one in sites.find("rules.cpp", moved)], [one.id for one in sites.find("rules.cpp", RULES)])

    def test_each_mutant_of_the_project_has_its_own_id(self) -> None:
        mutants, _ = sample.all_mutants(checkout.ROOT)
        self.assertEqual(len({one.id for one in mutants}), len(mutants))
        self.assertLess(set(sample.draw(mutants, 40, 1)), set(sample.draw(mutants, 300, 1)))
        self.assertNotEqual(sample.draw(mutants, 40, 1), sample.draw(mutants, 40, 2))


# A fake nomad-sim whose only logic is in core/server. Seed 1 passes, and seed 2 fails even without a mutant.
SERVER = """\
#include <cstdlib>
void step(int seed, int& sum, int& trace, bool& crashes, volatile bool& waits, int& unused) {
  sum += 1;
  trace += 1;
  crashes = false;
  waits = false;
  unused += 1;
  unused += 2;
}
void never(int& sum) { sum += 2; }
"""
SIMULATOR = r"""
#include <cstdio>
#include <cstdlib>
void step(int, int&, int&, bool&, volatile bool&, int&);
int main(int argc, char** argv) {
  if (argc < 5) return 0;
  int seed = std::atoi(argv[4]), sum = 0, trace = 0, unused = 0;
  bool crashes = true;
  volatile bool waits = true;
  step(seed, sum, trace, crashes, waits, unused);
  if (crashes) std::abort();
  while (waits) {}
  if (sum != seed) std::printf("1s  SUM fell: it is %d\n", sum);
  std::printf("trace %016x\n", trace);
  return sum != seed;
}
"""
NINJA = """\
rule compile
  command = g++ -std=c++23 -I{root} -o $out -c $in
rule archive
  command = ar rc $out $in
rule link
  command = : && g++ $in -o $out && :
build main.o: compile {root}/main.cpp
build core/server/Unity/unity.o: compile {root}/build/release/unity.cxx
build core/server/libserver.a: archive core/server/Unity/unity.o
build bin/nomad-sim: link main.o core/server/libserver.a
build nomad-sim: phony bin/nomad-sim
"""


class CampaignTest(checkout.TestCase):
    def mutate(self, *options: str, code: int) -> str:
        return self.run_here("scripts/mutate", "--runs", "written=2", *options, code=code)

    def list_as_equivalent(self, *changes: str) -> None:
        self.write("simulator/mutants/equivalent.toml", "".join(
            f'[[mutant]]\nname = "core/server/step.cpp: step: drop `{change}`"\nreason = "why"\n' for change in changes))

    def test_classes(self) -> None:
        self.list_as_equivalent("unused += 2")
        for name in ("scripts/mutate", "simulator/mutants/mechanical.hpp"):
            self.copy(name)
        (self.root / "scripts/mutation").symlink_to(checkout.ROOT / "scripts/mutation")
        self.write("core/server/step.cpp", SERVER)
        self.write("main.cpp", SIMULATOR)
        self.write("scenarios/one.yaml", "")
        self.write("build/release/unity.cxx", f'#include "{self.root}/core/server/step.cpp"\n')
        self.write("build/release/build.ninja", NINJA.format(root=self.root))
        self.program("scripts/build", "ninja -C build/release")

        printed = self.mutate(code=0)
        self.assertIn("fails without a mutant: `run scenarios/one.yaml --seed 2`: SUM", printed)
        self.assertIn("caught: 3 of 6 (50.0 %)", printed)
        self.assertIn("1 of the catches are doubtful", printed)
        results = json.loads((self.root / "build/mutate/results.json").read_text(encoding="utf-8"))
        self.assertEqual([one["catch"]["by"] if one["catch"] else one["class"] for one in results["mutants"]],
                         ["SUM", "survived, and changed a trace", "crash", "no end", "survived with identical traces",
                          "shown to change nothing", "never reached"])

        journal, = self.root.glob("build/mutate/journal-*")
        played = journal.read_text(encoding="utf-8")
        self.list_as_equivalent("trace += 1", "gone")
        printed = self.mutate("--at-least", "90", code=1)
        self.assertIn("does change a run: core/server/step.cpp: step: drop `trace += 1`", printed)
        self.assertIn("there is no such mutant: core/server/step.cpp: step: drop `gone`", printed)
        self.assertIn("fewer than 90 % were caught", printed)
        self.assertEqual([path.read_text(encoding="utf-8") for path in self.root.glob("build/mutate/journal-*")], [played])


if __name__ == "__main__":
    unittest.main()
