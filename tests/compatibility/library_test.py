"""The installed library has every public declaration of each release, with its type (README.md).

NOMAD_BUILD names the build folder. This needs Debian's Python, for which libclang's bindings are installed.
"""

from __future__ import annotations

import os
import pathlib
import re
import subprocess
import tempfile
import unittest

import declarations
import releases
from library import Library

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]


def rows_of(path: pathlib.Path) -> list[str]:
    return re.findall(r"^[^#\n].*", path.read_text(encoding="utf-8"), re.MULTILINE)


def library_in(folder: pathlib.Path, archives: list[pathlib.Path]) -> Library:
    headers = sorted(str(path.relative_to(folder)) for path in folder.rglob("*.hpp"))
    symbols = subprocess.check_output(["nm", "--defined-only", "--format=just-symbols", *archives], text=True)
    return Library(declarations.read(headers, [str(folder)]), [str(folder)], set(symbols.split()))


class InstalledTest(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls) -> None:
        prefix = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="nomad-library-")))
        subprocess.run(["cmake", "--install", os.environ["NOMAD_BUILD"], "--component", "nomad-development", "--prefix", prefix],
                       check=True, stdout=subprocess.DEVNULL)
        cls.folder = prefix / "include/nomad"
        cls.library = library_in(cls.folder, list(prefix.rglob("*.a")))
        cls.known = [row.split(" ", 1) for row in rows_of(HERE / "changed-declarations.txt")]

    def test_released_declarations_are_kept(self) -> None:
        dropped = set(rows_of(HERE / "dropped-headers.txt"))
        excused: set[str] = set()
        for release in reversed(releases.ALL):
            own = {name for commit, name in self.known if commit == release.commit}
            excused |= own
            released = declarations.load(HERE / f"{release.commit}-declarations.txt.xz")
            breaks = [one for one in self.library.breaks(released) if one.header not in dropped]
            with self.subTest(release.commit):
                if problems := [f"{header}: {name} {problem}" for name, header, problem in breaks if name not in excused]:
                    self.fail("\n".join([f"Programs of release {release.version} would break:", *problems]))
                self.assertEqual(own - {one.name for one in breaks}, set(), "remove these from changed-declarations.txt")

    def test_only_releases_before_0_4_have_exceptions(self) -> None:
        self.assertLessEqual({commit for commit, _ in self.known},
                             {release.commit for release in releases.ALL if release.before(releases.V0_4)})

    def test_the_manual_names_each_change_since_0_3(self) -> None:
        page = (ROOT / "docs/reference/library.md").read_text(encoding="utf-8").partition("## Porting older programs")[2]
        names = [name.removesuffix("::(constructor)") for commit, name in self.known if commit == releases.V0_3.commit]
        self.assertEqual([name for name in names if not re.search(rf"[`:]{name.rpartition('::')[2]}[`(:]", page)], [])

    def test_a_header_is_marked_as_internal_unless_a_list_offers_it(self) -> None:
        listed = {row.split()[0] for name in ("offered", "moved")
                  for row in rows_of(ROOT / f"simulator/package/{name}-headers.txt")}
        unmarked = {str(path.relative_to(self.folder)) for path in self.folder.rglob("*.hpp")
                    if not path.read_text(encoding="utf-8").startswith("// Internal: ")}
        self.assertEqual(unmarked, listed)
        released = {row for release in releases.ALL for row in rows_of(HERE / f"{release.commit}-library.txt") if "/" in row}
        self.assertEqual(released - listed, set(rows_of(HERE / "dropped-headers.txt")))


class ComparisonTest(unittest.TestCase):
    """Tests the comparison itself, on libraries of one or two lines."""

    def library(self, header: str, source: str = "", other: str = "") -> Library:
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        files = {"a.hpp": "#pragma once\n" + header, "b.hpp": "#pragma once\n" + other, "a.cpp": "int x;" + source}
        for name, text in files.items():
            (folder / name).write_text(text, encoding="utf-8")
        subprocess.run(["g++", "-c", "a.cpp"], cwd=folder, check=True)
        return library_in(folder, [folder / "a.o"])

    def broken(self, old: str, *new: str) -> set[str]:
        return {one.name for one in self.library(*new).breaks(self.library(old).declared.headers)}

    def test_changes_that_break_programs(self) -> None:
        for name, *versions in [
            ("n::f", "namespace n { void f(){} }", ""),
            ("f", "void f();", "void f();"),  # nothing defines it
            ("f", "void f(int){}", "void f(long){}"),
            ("f", "int f(){return 0;}", "void f(){}"),
            ("f", "void f(int = 0){}", "void f(int){}"),
            ("f", "constexpr void f(){}", "void f(){}"),
            ("f", "template <class T> void f(T){}", "template <class T> void f(T, T){}"),
            ("f", "void f(){}", "", "", "void f(){}"),  # in a header that the old one does not include
            ("S::f", "struct S { void f() const {} };", "struct S { void f(){} };"),
            ("S::f", "struct S { void f(){} };", "class S { void f(){} };"),
            ("S::f", "struct S { static void f(){} };", "struct S { void f(){} };"),
            ("S::a", "struct S { int a; };", "struct S { long a; };"),
            ("S::a", "struct S { int a[4]; };", "struct S { int a[2]; };"),
            ("S", "struct S { int a, b; };", "struct S { int a, c, b; };"),
            ("S", "struct S { virtual void f() = 0; };", "struct S { virtual void f() = 0; virtual void g() = 0; };"),
            ("S", "struct B {}; struct S : B {};", "struct B {}; struct S {};"),
            ("S::(constructor)", "class S { int a; };", "class S { int a; public: S(int){} };"),
            ("S::f", "struct S { void f(){} };", "struct S { protected: void f(){} };"),
            ("S::f", "struct S { virtual void f(){} };", "struct S { virtual void f(int = 0){} };"),
            ("S", "struct S {};", "struct S final {};"),
            ("S", "struct S { ~S(); };", "struct S { ~S(); };"),
            ("n::v", "namespace n { extern int v; }", "namespace n { extern int v; }"),
            ("v", "constexpr double v = 1;", "const double v = 1;"),
            ("E", "enum E { a };", "enum class E { a };"),
            ("E::b", "enum class E { a, b };", "enum class E { a };"),
            ("A", "using A = int;", "using A = long;"),
            ("V", "#include <variant>\nusing V = std::variant<int, char>;", "#include <variant>\nusing V = std::variant<int>;"),
            ("M", "#define M 1", ""),
        ]:
            with self.subTest(versions):
                self.assertEqual(self.broken(*versions), {name})

    def test_compatible_changes(self) -> None:
        for versions in [
            ("void f();", "void f();", "void f(){}"),
            ("void f(int a){}", "using I = int; void f(I b, bool = true){}"),
            ("void f(){}", '#include "b.hpp"', "", "void f(){}"),
            ("namespace n { void f(){} }", "void f(){} namespace n { using ::f; }"),
            ("struct S { int a; };", "struct S { int a, b; };"),
            ("class S { int a; };", "class S { long b; };"),
            ("struct S { void f(){} };", "struct B { void f(){} }; struct S : B {};"),
            ("struct S { int a; }; void f(S){}", "struct T { int a; }; using S = T; void f(T){}"),
            ("void f(){}", '#include "b.hpp"', "", '#include "a.hpp"\nvoid f(){}'),
            ("struct S { protected: void f(){} };", "struct S { void f(){} };"),
            ("template <class T> struct S { S(auto); };", "template <class U> struct S { S(auto); };"),
            ("#include <variant>\nusing V = std::variant<int>; void f(V, std::variant<char>){}",
             "#include <variant>\nusing A = std::variant<int>; using V = A; using C = std::variant<char>; void f(V, C){}"),
            ("constexpr int table[] = {1};", "constexpr int table[] = {1, 2};"),
            ("#include <variant>\nusing V = std::variant<int>; void f(V){}",
             "#include <variant>\nusing V = std::variant<int, char>; void f(V){}"),
        ]:
            with self.subTest(versions):
                self.assertEqual(self.broken(*versions), set())


if __name__ == "__main__":
    unittest.main()
