"""Compares the declarations of a release with those of a later library (declarations.py).

A declaration may move to a base class, to a class behind an alias, or to a header that its old header includes.
"""

from __future__ import annotations

import collections
import functools
import re
from collections.abc import Iterator
from typing import NamedTuple

import declarations
from declarations import PROTECTED, Declarations, Fact


class Break(NamedTuple):
    name: str
    header: str
    problem: str


class Library:
    def __init__(self, declared: Declarations, folders: list[str], symbols: set[str]) -> None:
        """`folders` have the headers, and `symbols` are those that the archives define."""
        self.declared, self.folders, self.symbols = declared, folders, symbols
        self.by_name: dict[str, list[str]] = collections.defaultdict(list)
        for name, what in declared.headers:
            self.by_name[name].append(what)

    @functools.cache
    def includes_of(self, header: str) -> list[str]:
        return re.findall(r'^#include "(.*)"', declarations.text_of(header, self.folders), re.MULTILINE)

    @functools.cache
    def included_by(self, header: str) -> set[str]:
        found, new = {header}, {header}
        while new := {name for one in new for name in self.includes_of(one)} - found:
            found |= new
        return found

    def targets(self, name: str, kind: str) -> list[str]:
        return [what.removeprefix(f"{kind} ") for what in self.by_name[name] if what.startswith(f"{kind} ")]

    def meanings(self, name: str, inherits: bool) -> Iterator[str]:
        """Yields the names of the declarations that a program reaches by writing `name`."""
        scope, _, last = name.rpartition("::")
        names = [f"{one}::{last}" for one in self.meanings(scope, last != "(constructor)")] if scope else [name]
        found = next((one for one in names if self.by_name[one]), name)  # a member hides those of the base classes
        yield found
        for target in self.targets(found, "alias") + self.targets(found, "base") * inherits:
            if (template := target.partition("<")[0]) != found.partition("<")[0]:
                yield from self.meanings(template, inherits)

    def problem_with(self, old: Fact, header: str) -> str:
        now = [Fact(name, what) for name in self.meanings(old.name, old.what.startswith("base ")) for what in self.by_name[name]]
        # An aggregate may gain fields at its end, and an abstract class may gain a default.
        same = [new for new in now if old.what in (new.what, new.what + PROTECTED) or old.what.startswith("requires ")
                or old.what.startswith("aggregate") and new.what.startswith(old.what + " ")]
        if not now:
            return "is gone"
        if not same:
            alike = [new.what for new in now if new.what.split()[0] == old.what.split()[0]]
            return f"was `{old.what}`, and is " + (" or ".join(f"`{what}`" for what in alike[:3]) or "not")
        if not any(self.declared.headers[new] & self.included_by(header) for new in same):
            return "is not declared by this header or by one that it includes"
        if all(new in self.declared.symbols and self.declared.symbols[new] not in self.symbols for new in same):
            return "is declared, but no library defines it"
        return ""

    def breaks(self, released: dict[Fact, set[str]]) -> list[Break]:
        types = {name for name, what in released if what == "type"}
        classes = types - {name for name, what in released if what.startswith("alias ")}
        renamed = {name: target for name in classes for target in self.targets(name, "alias")}
        renamed |= {name: target + name.removeprefix(outer) for outer, target in renamed.items()
                    for name in classes if name.startswith(f"{outer}::")}  # nested types move with their class
        renamed |= {name: names[0] for names in self.declared.variants.values() for name in names}
        expected = {self.declared.shortened(Fact(name, re.sub(r"[\w:]+", lambda word: renamed.get(word[0], word[0]), what))):
                    headers for (name, what), headers in released.items()}
        out = {Break(fact.name, header, problem) for fact, headers in expected.items() for header in headers
               if (problem := self.problem_with(fact, header))}
        out |= {Break(name, min(released[Fact(name, "type")]), f"has a new pure virtual function: {function}")
                for name in classes for function in self.targets(name, "requires")
                if Fact(name, f"requires {function}") not in expected}
        gone = {one.name for one in out if one.problem == "is gone"}
        return sorted(one for one in out if one.name.rpartition("::")[0] not in gone)
