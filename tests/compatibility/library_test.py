"""The installed library has every public declaration of each release, with its type and default value (README.md).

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
STANDARD = """#include <chrono>
#include <optional>
#include <string_view>
using namespace std::literals;
using Duration = std::chrono::nanoseconds;
struct Pair { int low = 0, high = 9; };
"""


def rows_of(path: pathlib.Path) -> list[str]:
    return re.findall(r"^[^#\n].*", path.read_text(encoding="utf-8"), re.MULTILINE)


def library_in(folder: pathlib.Path, archives: list[pathlib.Path]) -> Library:
    headers = sorted(str(path.relative_to(folder)) for path in folder.rglob("*.hpp"))
    symbols = subprocess.check_output(["nm", "--defined-only", "--format=just-symbols", *archives], text=True) if archives else ""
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
        cls.released = declarations.load(declarations.RELEASED)

    def test_released_declarations_are_kept(self) -> None:
        if breaks := self.library.breaks(self.released):
            self.fail("\n".join(["Programs of earlier releases would break:", *map(str, breaks)]))

    def test_a_changed_default_of_a_released_field_is_noticed(self) -> None:
        header, field = "agent/config/blocks/server.hpp", "failover_heartbeat_ttl"
        text, count = re.subn(rf"(Duration {field})[^;]*;", r"\1 = 5min;", (self.folder / header).read_text(encoding="utf-8"))
        self.assertEqual(count, 1)
        folders = [self.enterContext(tempfile.TemporaryDirectory()), str(self.folder)]
        copy = pathlib.Path(folders[0], header)
        copy.parent.mkdir(parents=True)
        copy.write_text(text, encoding="utf-8")
        changed = Library(declarations.read([header], folders), folders, self.library.symbols)
        breaks = changed.breaks({fact: {header} for fact, headers in self.released.items() if header in headers})
        self.assertEqual([str(one) for one in breaks],
                         [f"{header}: agent::config::ServerConfig::{field} was `value 0s`, and is `value 300s`"])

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
        files = {"a.hpp": "#pragma once\n" + header, "b.hpp": "#pragma once\n" + other, "a.cpp": source}
        for name, text in files.items():
            (folder / name).write_text(text, encoding="utf-8")
        if source:
            subprocess.run(["g++", "-c", "a.cpp"], cwd=folder, check=True)
        return library_in(folder, [folder / "a.o"] if source else [])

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
            ("S", "struct B {}; struct S : B {};", "struct B {}; class M : B {}; struct S : M {};"),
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

    def assert_breaks(self, rows: list[tuple[str, str]], *, is_broken: bool) -> None:
        """Puts all rows into one header, each in a namespace, because the standard headers take long to compile."""
        old, new = (STANDARD + "".join(f"namespace n{i} {{ {row[side]} }}\n" for i, row in enumerate(rows))
                    for side in (0, 1))
        spaces = {name.partition("::")[0] for name in self.broken(old, new)}
        self.assertEqual([row for i, row in enumerate(rows) if f"n{i}" in spaces], rows if is_broken else [])

    def test_changed_values(self) -> None:
        self.assert_breaks([
            *((f"struct S {{ {old}; }};", f"struct S {{ {new}; }};") for old, new in [
                ("int a = 1", "int a = 2"),
                ("int a", "int a = 1"),
                ("int a = 0", "int a"),
                ("bool a = true", "bool a{}"),
                ("double a = 0.5", "double a = 0.25"),
                ("Duration a = 5min", "Duration a{}"),
                ("Duration a = 5min", "Duration a = 6min"),
                ("Duration a = 5min", "Duration a = 5s"),
                ('std::string_view a = "x"', 'std::string_view a = "y"'),
                ('const char* a = ""', "const char* a = nullptr"),
                ("std::optional<int> a", "std::optional<int> a = 0"),
                ("Pair a{1, 2}", "Pair a{2, 1}"),
                ("Pair a{.high = 0}", "Pair a{}"),
                ("int a[2] = {1, 2}", "int a[2] = {1, 3}"),
                ("enum class E { x }; E a{}", "enum class E { w, x }; E a{}"),
                ("static constexpr Duration d = 1s; Duration a = d", "static constexpr Duration d = 2s; Duration a = d"),
                ("static Pair p() { return {1}; } Pair a = p()", "static Pair p() { return {2}; } Pair a = p()"),
                ("void f(int = 1) const {}", "void f(int = 2) const {}"),
                ("S(Duration = 1s) {}", "S(Duration = 2s) {}"),
            ]),
            ("template <class T> struct S { T a = 1; };", "template <class T> struct S { T a = 2; };"),
            ("template <class T> void f(T, int = 1) {}", "template <class T> void f(T, int = 2) {}"),
            ("enum E { a = 1, b };", "enum E { a = 1, c, b };"),
            ("constexpr int port = 1;", "constexpr int port = 2;"),
            ("constexpr int max_rows = 2;", "constexpr int max_rows = 1;"),
            ('constexpr const char* word = "a";', 'constexpr const char* word = "b";'),
            ("constexpr Duration default_wait = 1s;", "constexpr Duration default_wait = 2s;"),
        ], is_broken=True)

    def test_respelled_values_and_values_that_are_no_promise(self) -> None:
        self.assert_breaks([
            *((f"struct S {{ {old}; }};", f"struct S {{ {new}; }};") for old, new in [
                ("int a = 1024", "int a{1 << 10}"),
                ("int a", "int a = 0"),
                ("double a = 1", "double a = 1.0"),
                ("Duration a = 5min", "Duration a = std::chrono::seconds(300)"),
                ("Duration a = 1500ms", "Duration a{1'500'000'000}"),
                ("Duration a = 90s", "Duration a = 2min - 3 * 20s / 2"),
                ("Duration a{}", "Duration a = Duration::zero()"),
                ("Duration a = 1s", "static constexpr Duration d = 1s; Duration a = d"),
                ("std::string_view a", 'std::string_view a = ""'),
                ('std::string_view a = "xy"', 'std::string_view a{"x" "y"sv}'),
                ("std::optional<int> a", "std::optional<int> a = std::nullopt"),
                ("std::optional<int> a = 1", "std::optional<int> a{1}"),
                ("int* a{}", "int* a = nullptr"),
                ("Pair a{1, 2}", "Pair a = Pair{.low = 1, .high = 2}"),
                ("Pair a", "Pair a{0, 9}"),
                ("enum class E { x, y }; E a = E::y", "enum class E { x, w, y }; E a = E::y"),
                ("void f(int = 2) {}", "void f(int b = 1 + 1, int = 3) {}"),
            ]),
            ("enum E { a = 1, b };", "enum E { a = 1, b = 2, c };"),
            ("constexpr int max_rows = 9;", "constexpr int max_rows = 10;"),
            ("constexpr Duration pause = 1s;", "constexpr Duration pause = 2s;"),
            ('constexpr const char* message = "no path";', 'constexpr const char* message = "there is no path";'),
        ], is_broken=False)

    def test_a_moved_declaration_stays_promised_at_its_old_place(self) -> None:
        first = self.library("struct S { int a = 1; };").declared.headers
        second = self.library('#include "b.hpp"', "", "struct S { int a = 1; };")
        released = {fact: {header} for fact, header in second.carried_over(first)}
        self.assertEqual(released, first)
        self.assertEqual({one.name for one in self.library("", "", "struct S { int a = 1; };").breaks(released)},
                         {"S", "S::a", "S::(constructor)"})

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
