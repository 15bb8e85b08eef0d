"""The releases that the tests cover, oldest first. For a new release, add a row here and its files (README.md)."""

from __future__ import annotations

import os
import re
import subprocess
from typing import NamedTuple


class Release(NamedTuple):
    commit: str  # prefix of the release's file names
    version: str

    def before(self, other: Release) -> bool:
        return ALL.index(self) < ALL.index(other)


V0_1 = Release("291b285", "0.1.0")
V0_2 = Release("520e35f", "0.2.0")
V0_3 = Release("2255b62", "0.3.0")
V0_4 = Release("28ae62c6", "0.4.0")
V0_5 = Release("b594be3f", "0.5.0")
ALL = (V0_1, V0_2, V0_3, V0_4, V0_5)
# The first release had no ACLs, variables, deployments or Docker tasks, so it has fewer files and tests of its own.
AFTER_FIRST = ALL[1:]

# The path of the binary of one release in AFTER_FIRST, for the tests that run it. Empty if RELEASE_NOMAD_BIN is unset.
PROGRAM = os.environ.get("RELEASE_NOMAD_BIN", "")


def of_program(program: str) -> Release:
    """Runs `program version` and returns the matching release. Exits if the version is not in AFTER_FIRST."""
    output = subprocess.run([program, "version"], check=True, text=True, stdout=subprocess.PIPE).stdout
    for release in AFTER_FIRST:
        if re.search(rf"^Revision cpp-{re.escape(release.version)}$", output, re.MULTILINE):
            return release
    versions = " or ".join(release.version for release in AFTER_FIRST)
    raise SystemExit(f"{program} is not the program of release {versions}. Its version is:\n{output}")


def since(first: Release) -> tuple[Release, ...]:
    return ALL[ALL.index(first):]


def add_cases(module: dict[str, object], cases: type, base: type, first: Release = V0_2) -> None:
    """Adds a test class with `cases` to `module` for `first` and each later release, such as `TaskCases520e35f`."""
    for release in since(first):
        name = f"{cases.__name__}{release.commit}"
        module[name] = type(name, (cases, base), {"release": release, "__module__": module["__name__"]})
