"""Tests that scripts/coverage counts branches and lists the branches that were never taken."""

import unittest

import checkout

RULES = """\
template <class T>
int sign(T n) { return n < 0 ? -1 : 1; }
int rules(int a, bool jobs) {
  if (a > 0 &&
      a < 100)
    return sign(1) + sign(-1.0);
  if constexpr (sizeof(int) > 1) a += 1;
  return jobs ? a : 0;
}
"""
MAIN = """\
#include <cstdio>
int rules(int, bool);
int main(int, char** argv) {
  if (argv[1][0] == '-') std::puts("Commands\\n  jobs      draws jobs");
  rules(argv[1][0] == 'r', argv[1][0] == 'j');
}
"""
BUILD = """\
mkdir -p build/clang/bin && cd build/clang &&
clang++-19 -std=c++23 -fprofile-instr-generate -fcoverage-mapping -fcoverage-compilation-dir=. ../../core/server/rules.cpp \\
  ../../main.cpp -o bin/nomad-sim-coverage"""


class CoverageTest(checkout.TestCase):
    def test_branches(self) -> None:
        self.copy("scripts/coverage")
        self.write("core/server/rules.cpp", RULES)
        self.write("main.cpp", MAIN)
        self.write("scenarios/one.yaml", "")
        self.program("scripts/build", BUILD)
        # The script fails because this program has no core/client.
        self.assertRegex(self.run_here("scripts/coverage", code=1), r"100\.0 % +8 +0 +75\.0 % +8 +2 +core/server\n")
        printed = self.run_here("scripts/coverage", "--reuse", "--files", "core/server", code=1)
        self.assertEqual([line for line in printed.splitlines() if "never" in line],
                         ["core/server/rules.cpp:5:7: never false: a < 100", "core/server/rules.cpp:8:10: never false: jobs"])
        printed = self.run_here("scripts/coverage", "scenarios/one.yaml", "--lines", "core/server/rules.cpp", code=0)
        self.assertIn("core/server/rules.cpp:8:   return jobs ? a : 0;\ncore/server/rules.cpp:8:10: never false: jobs", printed)


if __name__ == "__main__":
    unittest.main()
