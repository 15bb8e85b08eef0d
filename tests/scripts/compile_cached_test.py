"""Checkouts share the compiler cache, even with precompiled headers. Uses the real CMake, GCC and ccache."""

import subprocess
import unittest

import checkout

PROJECT = """cmake_minimum_required(VERSION 4.4)
project(small CXX)
set(CMAKE_CXX_COMPILER_LAUNCHER {launcher} ${{PROJECT_SOURCE_DIR}} ccache)
add_executable(small main.cpp)
set_target_properties(small PROPERTIES UNITY_BUILD ON)
target_compile_options(small PRIVATE -fpch-preprocess -Winvalid-pch -Werror)
target_include_directories(small SYSTEM PRIVATE {library})
target_precompile_headers(small PRIVATE <library.h>)
"""


class CompileCachedTest(checkout.TestCase):
    def build(self, name: str) -> tuple[int, int]:
        """Builds and runs the project. Returns the program's exit code and the number of compiler cache hits."""
        self.environment["CCACHE_DIR"] = str(self.root / "cache")
        self.write(f"{name}/CMakeLists.txt", PROJECT.format(launcher=checkout.ROOT / "scripts/compile-cached",
                                                            library=self.root / "library"))
        self.write(f"{name}/main.cpp", "int main() { return answer(); }\n")
        # The files are backdated below, because ccache does not cache results whose inputs were modified just before
        # compilation.
        self.run_here("cmake", "-G", "Ninja", "-S", name, "-B", f"{name}/build", "-DCMAKE_CXX_COMPILER=g++", code=0)
        self.run_here("find", name, "library", "-type", "f", "-exec", "touch", "-d", "1 minute ago", "{}", "+", code=0)
        # Force each checkout to build its own precompiled header, as happens when that large file is not in the cache.
        self.run_here("env", "CCACHE_RECACHE=1", "ninja", "-C", f"{name}/build", "CMakeFiles/small.dir/cmake_pch.hxx.gch", code=0)
        self.run_here("ccache", "--zero-stats", code=0)
        self.run_here("ninja", "-C", f"{name}/build", code=0)
        counts = dict(line.split("\t") for line in self.run_here("ccache", "--print-stats", code=0).splitlines())
        return subprocess.run([self.root / name / "build/small"], check=False).returncode, int(counts["direct_cache_hit"])

    def test_a_second_checkout_gets_hits_until_a_precompiled_library_changes(self) -> None:
        self.write("library/library.h", "inline int answer() { return 1; }\n")
        self.assertEqual(self.build("first"), (1, 0))
        self.assertEqual(self.build("second"), (1, 1))
        self.write("library/library.h", "inline int answer() { return 2; }\n")
        self.assertEqual(self.build("third"), (2, 0))


if __name__ == "__main__":
    unittest.main()
