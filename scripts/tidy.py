#!/usr/bin/env python3
"""Runs clang-tidy over C++ files:  tidy.py FILE...

Parsing the headers takes longer than checking a source file, so several files are combined into one unit.
"""
import bisect
import concurrent.futures
import hashlib
import os
import pathlib
import re
import subprocess
import sys
from typing import NamedTuple

import capacity
from cpp_files import ROOT, CleanFiles, flags_for

TOOL = "clang-tidy-19"
# The warning flags that CMakeLists.txt passes to Clang.
WARNINGS = ["-Wall", "-Wextra", "-Wno-missing-field-initializers", "-Wno-missing-designated-field-initializers",
            "-Wno-deprecated-declarations", "-Wno-ignored-gch"]
FILES_AT_ONCE = 160
FINDING = re.compile(r"^(/[^:]+):(\d+):\d+: (?:warning|error): ")


class Unit(NamedTuple):
    """Files that are checked together, and their compiler flags."""
    files: list[str]
    flags: tuple[str, ...]


def check_unit(unit: Unit) -> tuple[set[str], str]:
    """Runs clang-tidy on a unit. Returns the files that have findings, and the findings as text."""
    # Concatenate the sources, because clang-tidy checks included files less thoroughly.
    lines: list[str] = []
    starts: list[int] = []
    for file in unit.files:
        starts.append(len(lines))
        is_header = file.endswith(".hpp")
        lines += [f'#include "{file}"'] if is_header else (ROOT / file).read_text().split("\n")
    name = hashlib.sha256("\n".join(unit.files).encode()).hexdigest()[:16]
    together = ROOT / "build/lint" / f"{name}.cpp"
    together.parent.mkdir(parents=True, exist_ok=True)
    together.write_text("\n".join(lines) + "\n")
    headers = "|".join(re.escape(file) for file in unit.files if file.endswith(".hpp"))
    done = subprocess.run([TOOL, "--quiet", f"--config-file={ROOT / '.clang-tidy'}", f"--header-filter=/({headers})$",
                           str(together), "--", *unit.flags, *WARNINGS], capture_output=True, text=True, cwd=ROOT)
    if "[clang-diagnostic-error" in done.stdout and len(unit.files) > 1:
        # Files that define the same names cannot be combined, so split the unit.
        half = len(unit.files) // 2
        first, second = (check_unit(Unit(part, unit.flags)) for part in (unit.files[:half], unit.files[half:]))
        return first[0] | second[0], first[1] + second[1]

    def place(found: re.Match[str]) -> str:
        line = int(found.group(1)) - 1
        which = bisect.bisect_right(starts, line) - 1
        return f"{ROOT / unit.files[which]}:{line - starts[which] + 1}:"

    text = re.sub(re.escape(str(together)) + r":(\d+):", place, done.stdout)
    wrong = {os.path.relpath(found.group(1), ROOT) for line in text.splitlines() if (found := FINDING.match(line))}
    if done.returncode != 0 and not wrong:
        return set(unit.files), text + done.stderr
    return wrong, text.replace(f"{ROOT}/", "") if wrong else ""


def units_of(files: dict[str, tuple[str, ...]]) -> list[Unit]:
    groups: dict[tuple[str, ...], list[str]] = {}
    for file, flags in sorted(files.items()):
        # Tests in different folders often define the same names, so they go into separate units.
        apart = os.path.dirname(file) if file.startswith("tests/") else ""
        if file.endswith("_fuzz.cpp"):  # all fuzzers define the same entry point
            apart = file
        groups.setdefault((apart, *flags), []).append(file)
    out = []
    for (_, *words), group in groups.items():
        parts = -(-len(group) // FILES_AT_ONCE)
        out += [Unit(group[i * len(group) // parts:(i + 1) * len(group) // parts], tuple(words)) for i in range(parts)]
    return sorted(out, key=lambda unit: -len(unit.files))


def main() -> int:
    flags = flags_for(sys.argv[1:])
    clean = CleanFiles("lint", TOOL, pathlib.Path(__file__).read_text() + (ROOT / ".clang-tidy").read_text(), flags)
    units = units_of({file: flags[file] for file in flags if file not in clean})
    wrong: set[str] = set()
    with concurrent.futures.ThreadPoolExecutor(capacity.compilers()) as pool:
        for unit, (found, text) in zip(units, pool.map(check_unit, units)):
            print(text, end="", flush=True)
            wrong |= found
            clean.add(file for file in unit.files if file not in found)
    return 1 if wrong else 0


sys.exit(main())
