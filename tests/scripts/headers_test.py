"""Tests that scripts/check detects a header that does not compile on its own. Uses the real compiler."""

import json
import unittest

import checkout

GOOD = "#include <cstddef>\nstd::size_t size();\n"
BAD = "std::size_t size();\n"


class HeadersTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.environment["XDG_CACHE_HOME"] = str(self.root / "build/cache")
        self.copy("scripts/check", "scripts/headers.py", "scripts/cpp_files.py", "scripts/capacity.py")
        for other in ("build", "format"):
            self.program(f"scripts/{other}", "")
        for other in ("layering", "aliases", "helpers", "sentences", "purity", "levels"):
            self.write(f"scripts/{other}.py", "")
        # The build's precompiled header would hide the missing include in BAD.
        precompiled = self.write("build/release/cmake_pch.hxx", "#include <cstddef>\n")
        command = {"file": str(self.root / "core/a.cpp"), "command": f"g++ -I{self.root} -include {precompiled} -c a.cpp"}
        self.write("build/release/compile_commands.json", json.dumps([command]))
        self.write("core/a.hpp", GOOD)
        self.write("core/b.hpp", '#include "core/a.hpp"\nstd::size_t count();\n')
        self.program("scripts/long-run", f"echo {self.commit()}")

    def test_ci_checks_the_changed_headers(self) -> None:
        self.assertIn("0 headers", self.run_here("scripts/check", "--changed", code=0))
        self.write("core/c.hpp", BAD)
        self.commit()
        output = self.run_here("scripts/check", "--changed", code=1)
        self.assertIn("1 headers", output)
        self.assertIn("core/c.hpp does not compile alone", output)

    def test_a_shared_base_hides_no_missing_include(self) -> None:
        for number in range(20):
            self.write(f"core/user{number}.hpp", '#include "core/a.hpp"\n#include <cstdio>\nstd::size_t use(std::FILE*);\n')
        self.write("core/with_base.hpp", '#include "core/a.hpp"\nstd::size_t use(std::FILE*);\n')
        self.write("core/without_base.hpp", BAD)
        self.commit()
        output = self.run_here("scripts/check", "--changed", code=1)
        self.assertEqual([line.split()[0] for line in output.splitlines() if "does not compile alone" in line],
                         ["core/with_base.hpp", "core/without_base.hpp"])

    def test_a_comment_is_no_change_unless_it_hides_code(self) -> None:
        self.write("core/a.hpp", "// It's new.\n" + GOOD.replace(" size();", "\n  size();  // new"))
        self.assertIn("0 headers", self.run_here("scripts/check", "--changed", code=0))
        for comment in "// ", "// continued \\\n":
            self.write("core/a.hpp", comment + GOOD)
            self.assertIn("core/a.hpp does not compile alone", self.run_here("scripts/check", "--changed", code=1))

    def test_a_full_run_notices_a_change_of_an_included_header(self) -> None:
        self.run_here("scripts/check", code=0)
        self.write("core/a.hpp", "int size();\n")
        self.commit()
        self.run_here("scripts/check", "--changed", code=0)
        self.assertIn("core/b.hpp does not compile alone", self.run_here("scripts/check", code=1))


if __name__ == "__main__":
    unittest.main()
