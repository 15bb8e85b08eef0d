"""Compares released declarations with those of a later library (declarations.py).

A declaration may move to a base class, to a class behind an alias, or to a header that its old header includes.
"""

from __future__ import annotations

import collections
import functools
import re
from collections.abc import Iterator
from typing import NamedTuple

import declarations
from declarations import PROTECTED, VALUES, Declarations, Fact


class Break(NamedTuple):
    name: str
    header: str
    problem: str

    def __str__(self) -> str:
        return f"{self.header}: {self.name} {self.problem}"


def classes_of(facts: dict[Fact, set[str]]) -> set[str]:
    return {name for name, what in facts if what == "type"} - {name for name, what in facts if what.startswith("alias ")}


def satisfies(new: str, old: str) -> bool:
    """An aggregate may gain fields at its end, an abstract class may gain a default, and a limit may grow."""
    if old.startswith("at least ") and new.startswith("at least ") and (old.endswith(PROTECTED) or not new.endswith(PROTECTED)):
        return int(new.split()[2]) >= int(old.split()[2])
    return (old in (new, new + PROTECTED) or old.startswith("requires ")
            or old.startswith("aggregate") and new.startswith(old + " "))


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

    def facts_like(self, old: Fact) -> list[Fact]:
        """Returns the facts about everything that the name of `old` now means."""
        return [Fact(name, what) for name in self.meanings(old.name, old.what.startswith("base ")) for what in self.by_name[name]]

    def problem_with(self, old: Fact, header: str) -> str:
        now = self.facts_like(old)
        same = [new for new in now if satisfies(new.what, old.what)]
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

    def translated(self, released: dict[Fact, set[str]]) -> dict[Fact, set[str]]:
        """Returns `released` with the names that its types have in this library."""
        # A list of parts may name a class whose own header was not offered.
        classes = classes_of(released) | {what.removeprefix("with ") for _, what in released if what.startswith("with ")}
        renamed = {name: target for name in classes for target in self.targets(name, "alias")}
        renamed |= {name: target + name.removeprefix(outer) for outer, target in renamed.items()
                    for name in classes if name.startswith(f"{outer}::")}  # nested types move with their class
        renamed |= {name: names[0] for names in self.declared.variants.values() for name in names}
        out: dict[Fact, set[str]] = {}
        for (name, what), headers in released.items():
            fact = Fact(name, re.sub(r"[\w:]+", lambda word: renamed.get(word[0], word[0]), what))
            out.setdefault(self.declared.shortened(fact), set()).update(headers)
        return out

    def carried_over(self, released: dict[Fact, set[str]]) -> Iterator[tuple[Fact, str]]:
        """Yields the facts of `released` that hold, under their released names and headers.

        This library's own list lacks those that have moved to another header or class. Their values and pure virtual
        functions are taken from this library."""
        renewed = (*VALUES, "requires ")
        for fact, headers in self.translated(released).items():
            if not fact.what.startswith(renewed):
                added = [Fact(fact.name, new.what) for new in self.facts_like(fact)
                         if new.what.startswith(renewed) and not fact.what.startswith("base ")]
                yield from ((one, header) for header in headers if not self.problem_with(fact, header)
                            for one in (fact, *added) if not self.problem_with(one, header))

    def breaks(self, released: dict[Fact, set[str]]) -> list[Break]:
        expected = self.translated(released)
        out = {Break(fact.name, header, problem) for fact, headers in expected.items() for header in headers
               if (problem := self.problem_with(fact, header))}
        out |= {Break(name, min(released[Fact(name, "type")]), f"has a new pure virtual function: {function}")
                for name in classes_of(released) for function in self.targets(name, "requires")
                if Fact(name, f"requires {function}") not in expected}
        gone = {one.name for one in out if one.problem == "is gone"}
        return sorted(one for one in out if one.name.rpartition("::")[0] not in gone)
