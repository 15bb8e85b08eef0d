"""Selects tests by the levels and groups in tests/levels.toml, sets up their dependencies, and runs them.

scripts/test and scripts/sanitize call this after building. Unknown arguments are passed to ctest.
"""

from __future__ import annotations

import argparse
import dataclasses
import json
import os
import pathlib
import random
import re
import subprocess
import sys
import tomllib

import run_tests
from cpp_files import INCLUDE, ROOT

TABLE = "tests/levels.toml"
MANUAL = "docs/internals/building.md"
# The levels, quickest first, with the options of scripts/setup that install their packages.
LEVELS: dict[str, list[str]] = {"test": ["--test"], "ci": ["--ci"], "long-run": []}
PROPERTY_SEED = "seed=20261126"
# If one of these options is given, the user has already selected tests.
CTEST_SELECTIONS = ("-R", "--tests-regex", "-L", "--label-regex", "-I", "--tests-information", "--rerun-failed")


@dataclasses.dataclass(frozen=True)
class Group:
    """An entry of tests/levels.toml. The comment at the top of that file explains the fields."""
    name: str
    level: str
    tests: list[str]
    clang: list[str] = dataclasses.field(default_factory=list)
    sample: int = 0


def read_groups() -> list[Group]:
    with open(ROOT / TABLE, "rb") as file:
        return [Group(**entry) for entry in tomllib.load(file)["group"]]


def find_group(test: str, groups: list[Group]) -> tuple[Group, str] | None:
    """Returns the first group that matches the test name, and the matching pattern."""
    return next(((group, pattern) for group in groups for pattern in group.tests if re.fullmatch(pattern, test)), None)


def compiled_sources(build: pathlib.Path) -> set[pathlib.Path]:
    files = {pathlib.Path(entry["file"]) for entry in json.loads((build / "compile_commands.json").read_text())}
    return files | {pathlib.Path(name) for file in files if file.name.startswith("unity_")
                    for name in INCLUDE.findall(file.read_text())}


def problems(build: pathlib.Path, groups: list[Group]) -> list[str]:
    """Reports tests that no level runs, and table entries that are invalid or unused."""
    tests = run_tests.list_tests(build)
    found = {test["name"]: find_group(test["name"], groups) for test in tests}
    out = [f"{test} belongs to no group of {TABLE}" for test, group in found.items() if group is None]

    used = {(one[0].name, one[1]) for one in found.values() if one}
    manual = (ROOT / MANUAL).read_text(encoding="utf-8")
    for group in groups:
        out += [f"{TABLE}: no test is left for '{pattern}'" for pattern in group.tests if (group.name, pattern) not in used]
        if group.level not in LEVELS:
            out.append(f"{TABLE}: the level of {group.name} is not one of {', '.join(LEVELS)}")
        if f"`{group.name}`" not in manual:
            out.append(f"{MANUAL} does not name the group `{group.name}`")

    known = compiled_sources(build) | {pathlib.Path(word) for test in tests for word in test.get("command", [])}
    files = sorted(file for suffix in ("py", "cpp") for file in (ROOT / "tests").rglob(f"*_test.{suffix}"))
    return out + [f"{file.relative_to(ROOT)} is in no tests.cmake, so nothing runs it" for file in files if file not in known]


def unknown_to_ctest(arguments: list[str]) -> str | None:
    """Returns the first argument that is neither a ctest option nor an option's value. ctest would ignore it."""
    usage = subprocess.run(["ctest", "--help"], check=True, capture_output=True, text=True).stdout
    options = re.findall(r"(?:^  |, ?)(-[\w-]+)( [^ ,]*<)?", usage, re.MULTILINE)
    takes_value = {option: bool(value) for option, value in options}
    for before, word in zip(["", *arguments], arguments):
        if not takes_value.get(before) and re.sub(r"=.*|(?<=^-j)\d+", "", word) not in takes_value:
            return word
    return None


def keep_samples(chosen: dict[int, Group | None], groups: list[Group], seed: str) -> None:
    for group in groups:
        numbers = [number for number, its in chosen.items() if its is group]
        if 0 < group.sample < len(numbers):
            print(f"NOMAD_SAMPLE={seed}: running {group.sample} of the {len(numbers)} tests of {group.name}", flush=True)
            for number in random.Random(seed).sample(numbers, len(numbers) - group.sample):
                del chosen[number]


def run(build: pathlib.Path, wanted: list[Group] | None, groups: list[Group], arguments: list[str]) -> int:
    """Runs the tests that ctest's `arguments` select, restricted to the `wanted` groups if given."""
    chosen: dict[int, Group | None] = {}
    for number, test in enumerate(run_tests.list_tests(build, arguments), 1):
        group, _ = find_group(test["name"], groups) or (None, "")
        if wanted is None or group in wanted:
            chosen[number] = group
    if wanted and (seed := os.environ.get("NOMAD_SAMPLE")):
        keep_samples(chosen, wanted, seed)
    if not chosen:
        print("No test was selected.")
        return 1

    level = max((group.level for group in chosen.values() if group), key=list(LEVELS).index, default="test")
    targets = sorted({target for group in chosen.values() if group for target in group.clang})
    only_lists = any(argument == "-N" or argument.startswith("--show-only") for argument in arguments)
    if not only_lists:
        if wanted is None and level != "test":
            names = sorted({group.name for group in chosen.values() if group and group.level != "test"})
            print(f"The selection has tests of {', '.join(names)}, which need more packages. `-N` lists them.", flush=True)
        subprocess.run([ROOT / "scripts/setup", *LEVELS[level]], check=True)
        if targets:
            subprocess.run([ROOT / "scripts/build", "clang", *targets], check=True)
    os.environ.setdefault("RC_PARAMS", PROPERTY_SEED)
    selection = [] if wanted is None else run_tests.select(chosen)
    return run_tests.main(build, [*arguments, *selection], needs_programs=level != "test" and not only_lists)


def main() -> int:
    groups = read_groups()
    parser = argparse.ArgumentParser(prog="scripts/test", description=__doc__, allow_abbrev=False)
    parser.add_argument("--all", action="store_true", help="the tests of all levels")
    parser.add_argument("--level", choices=LEVELS, action="append", default=[])
    parser.add_argument("--group", choices=[group.name for group in groups], action="append", default=[])
    parser.add_argument("--preset", default="release", help="the build whose tests are run")
    parser.add_argument("--check", action="store_true", help="run nothing; fail if a test belongs to no level")
    parser.add_argument("--check-arguments", action="store_true", help=argparse.SUPPRESS)
    given, arguments = parser.parse_known_args()
    if word := unknown_to_ctest(arguments):
        parser.error(f"unknown argument {word}. To select tests by name, write -R NAME.")
    if given.check_arguments:
        return 0
    build = ROOT / "build" / given.preset
    if given.check:
        wrong = problems(build, groups)
        print(*wrong, sep="\n")
        return 1 if wrong else 0
    if not given.all and not given.level and not given.group:
        given.all = any(argument.startswith(CTEST_SELECTIONS) for argument in arguments)
        given.level = ["test"]
    wanted = [group for group in groups if group.level in given.level or group.name in given.group]
    return run(build, None if given.all else wanted, groups, arguments)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except subprocess.CalledProcessError as error:
        sys.exit(error.returncode)  # the command has already printed its error
