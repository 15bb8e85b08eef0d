#!/usr/bin/env python3
"""Applies the known bugs (SUBJECT/ID-what-breaks.patch in this directory) to copies of the sources.

    apply.py OUT                      writes the tables OUT/table.inc and OUT/hunts.inc
    apply.py OUT --sources ROOT       also writes the patched copies, OUT/sources/...

Each patch is made against the unmodified sources. Several may change the same file, but not the same line. A patch that
no longer applies is reported as an error. Unchanged output files are not rewritten.
"""
import argparse
import dataclasses
import json
import pathlib
import re
import sys

FIELDS = {"Breaks": "breaks", "Seen in": "seen_in", "Found by": "found_by"}
HUNK = re.compile(r"@@ -(\d+)(?:,\d+)? \+\d+(?:,\d+)? @@")
SWITCH = re.compile(r'\bmutant\("(\w+)"\)')
# Maps the suite names that "Hunted in:" accepts, other than scenarios and worlds, to their enumerators in hunts.hpp.
SUITES = {"short bench": "short_bench", "RuleBench": "rule_bench", "ClusterBench": "cluster_bench",
          "ExploreBench": "explore_bench"}
SCENARIO = re.compile(r"([a-z0-9-]+)( histories)?(?: seeds (\d+)\.\.(\d+))?")
DEFAULT_SEEDS = (1, 200)
DEFAULT_HISTORIES = (1, 3000)


class Unfit(Exception):
    """Raised when a patch is invalid or does not apply."""


@dataclasses.dataclass(frozen=True, order=True)
class Edit:
    """The lines [begin, end) of a file, and a known bug's replacement for them."""
    begin: int
    end: int
    bug: str
    lines: tuple[str, ...]


@dataclasses.dataclass(frozen=True)
class Hunt:
    """One item of "Hunted in:": a test that must find the bug."""
    suite: str
    scenario: str = ""
    first_seed: int = 0
    seeds: int = 0


def parse_hunt(file: str, text: str) -> Hunt:
    if text in SUITES:
        return Hunt(SUITES[text])
    found = SCENARIO.fullmatch(text)
    if not found:
        raise Unfit(f"{file}: \"Hunted in:\" has \"{text}\"; expected SCENARIO, SCENARIO seeds FIRST..LAST, "
                    f"WORLD histories, or one of: {', '.join(SUITES)}")
    first, last = (int(found[3]), int(found[4])) if found[3] else DEFAULT_HISTORIES if found[2] else DEFAULT_SEEDS
    if last < first:
        raise Unfit(f"{file}: the seed range of \"{text}\" is empty")
    if found[2]:
        return Hunt("histories", "jobs" if found[1] == "job" else found[1], first, last - first + 1)
    return Hunt("scenario", found[1], first, last - first + 1)


@dataclasses.dataclass
class Hunk:
    line: int  # first line, zero-based
    body: list[str] = dataclasses.field(default_factory=list)

    def with_less_around(self, less: int) -> "Hunk":
        around = [0, 0]  # number of leading and trailing context lines
        for side, lines in enumerate((self.body, self.body[::-1])):
            while around[side] < len(lines) and lines[around[side]][0] == " ":
                around[side] += 1
        first = min(less, around[0])
        return Hunk(self.line + first, self.body[first:len(self.body) - min(less, around[1])])

    def places(self, lines: list[str]) -> list[int]:
        wanted = [line[1:] for line in self.body if line[0] != "+"]
        return [at for at in range(len(lines) - len(wanted) + 1) if wanted and lines[at:at + len(wanted)] == wanted]

    def edits(self, begin: int, bug: str) -> list[Edit]:
        out: list[Edit] = []
        at = begin
        changed: int | None = None  # first line of the current edit
        added: list[str] = []
        for line in [*self.body, " "]:
            if line[0] == " " and changed is not None:
                out.append(Edit(changed, at, bug, tuple(added)))
                changed, added = None, []
            elif line[0] != " " and changed is None:
                changed = at
            if line[0] == "+":
                added.append(line[1:])
            else:
                at += 1
        return out


class Patch:
    def __init__(self, path: pathlib.Path) -> None:
        self.name = path.name
        self.id = path.stem.partition("-")[0]
        self.fields: dict[str, str] = {}
        self.hunks: dict[str, list[Hunk]] = {}
        into: list[Hunk] | None = None
        for line in path.read_text(encoding="utf-8").splitlines():
            if line.startswith("+++ b/"):
                into = self.hunks.setdefault(line[len("+++ b/"):], [])
            elif into is not None and (found := HUNK.match(line)):
                into.append(Hunk(int(found[1]) - 1))
            elif into and line[:1] in (" ", "+", "-") and not line.startswith("--- a/"):
                into[-1].body.append(line)
            elif into and line == "":
                into[-1].body.append(" ")  # an empty context line whose space an editor has stripped
            elif into is None and ": " in line:
                name, _, text = line.partition(": ")
                self.fields[name] = text
        if missing := [name for name in (*FIELDS, "Hunted in") if not self.fields.get(name)]:
            raise Unfit(f"{path.name} has no line \"{missing[0]}: ...\"")
        self.hunts = [parse_hunt(path.name, one.strip()) for one in self.fields["Hunted in"].split(",")]
        if asked := set(SWITCH.findall(path.read_text(encoding="utf-8"))) ^ {self.id}:
            raise Unfit(f"{path.name}: the patch may only use mutant(\"{self.id}\"), not {min(asked)}")

    def edits(self, file: str, lines: list[str]) -> list[Edit]:
        out: list[Edit] = []
        for hunk in self.hunks.get(file, []):
            for less in range(3):  # ignore up to two context lines on each side
                smaller = hunk.with_less_around(less)
                places = smaller.places(lines)
                if places and (less == 0 or len(places) == 1):
                    out += smaller.edits(min(places, key=lambda at: abs(at - smaller.line)), self.id)
                    break
            else:
                raise Unfit(f"{self.name} no longer fits {file}, near line {hunk.line + 1}: "
                            f"make it again as simulator/mutants/README.md says")
        return out


def read_patches(folder: pathlib.Path) -> list[Patch]:
    """Returns the patches in `folder` and its subfolders, in the order of their IDs."""
    by_id: dict[str, Patch] = {}
    for patch in map(Patch, sorted(folder.rglob("*.patch"))):
        if (first := by_id.setdefault(patch.id, patch)) is not patch:
            raise Unfit(f"{first.name} and {patch.name} have the same ID")
    return [by_id[bug] for bug in sorted(by_id)]


def with_bugs(file: str, text: str, patches: list[Patch]) -> str:
    lines = text.splitlines()
    edits = sorted(edit for patch in patches for edit in patch.edits(file, lines))
    names = {patch.id: patch.name for patch in patches}
    out: list[str] = ['#include "simulator/mutants/switch.hpp"']
    at = 0
    last = ""
    for edit in edits:
        if edit.begin < at:
            raise Unfit(f"{names[edit.bug]} and {names[last]} change the same line of {file}: "
                        f"let one of them add a line of its own")
        out += lines[at:edit.begin] + list(edit.lines)
        at = edit.end
        last = edit.bug
    return "\n".join(out + lines[at:]) + "\n"


def write(path: pathlib.Path, text: str) -> None:
    if path.exists() and path.read_text(encoding="utf-8") == text:
        return
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")


def table(patches: list[Patch]) -> str:
    rows = [[patch.id, *(patch.fields[name] for name in FIELDS)] for patch in patches]
    return "".join("{" + ", ".join(json.dumps(one, ensure_ascii=False) for one in row) + "},\n" for row in rows)


def hunts_table(patches: list[Patch]) -> str:
    return "".join(f'{{"{patch.id}", Suite::{hunt.suite}, "{hunt.scenario}", {hunt.first_seed}, {hunt.seeds}}},\n'
                   for patch in patches for hunt in patch.hunts)


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("out", type=pathlib.Path)
    options.add_argument("--sources", type=pathlib.Path)
    options.add_argument("--patches", type=pathlib.Path, default=pathlib.Path(__file__).parent)
    given = options.parse_args()
    try:
        patches = read_patches(given.patches)
        write(given.out / "table.inc", table(patches))
        write(given.out / "hunts.inc", hunts_table(patches))
        for file in sorted({file for patch in patches for file in patch.hunks}) if given.sources else []:
            source = given.sources / file
            if not source.exists():
                names = " and ".join(patch.name for patch in patches if file in patch.hunks)
                raise Unfit(f"{names}: {file} no longer exists")
            write(given.out / "sources" / file, with_bugs(file, source.read_text(encoding="utf-8"), patches))
    except Unfit as error:
        sys.exit(f"known bugs: {error}")


if __name__ == "__main__":
    main()
