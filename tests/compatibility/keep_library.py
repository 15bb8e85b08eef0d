"""Records the library files that a release installs, which later releases must also install.

    /usr/bin/python3 tests/compatibility/keep_library.py RELEASE BUILD

Writes RELEASE-library.txt and RELEASE-examples.tar.xz next to this file, and adds to declarations.txt.xz (README.md).
BUILD is a build folder of that release. It must be configured, but nothing needs to be compiled. Internal headers are
not exported, so they are not recorded.
"""

from __future__ import annotations

import pathlib
import re
import subprocess
import sys

import declarations
from library import Library

HERE = pathlib.Path(__file__).resolve().parent


def add_declarations(headers: set[str], folders: list[str]) -> None:
    declared = declarations.read(sorted(headers), folders)
    library = Library(declared, folders, set(declared.symbols.values()))
    released = declarations.load(declarations.RELEASED)
    if breaks := library.breaks(released):
        sys.exit("\n".join(["The release lacks declarations of earlier ones:", *map(str, breaks)]))
    facts = {fact: places & headers for fact, places in declared.headers.items()}
    for fact, header in library.carried_over(released):
        facts.setdefault(fact, set()).add(header)
    declarations.save(declarations.RELEASED, facts)


def main(release: str, build: pathlib.Path) -> None:
    source, = re.findall(r"^CMAKE_HOME_DIRECTORY:INTERNAL=(.*)", (build / "CMakeCache.txt").read_text(encoding="utf-8"), re.M)
    exported = (build / "package/nomad-targets.cmake").read_text(encoding="utf-8")
    targets = re.findall(r'target_sources\((\S+)[^)]*FILES "', exported)  # those with an offered header
    headers = {str(pathlib.Path(path).relative_to(source))
               for line in re.findall(r"^ +FILES (.*)", exported, re.M) for path in re.findall(r'"([^"]+)"', line)}
    if not targets or not headers:
        sys.exit(f"{build} exports no targets or no headers")
    moved = build.resolve() / "package/moved"
    headers |= {str(path.relative_to(moved)) for path in moved.rglob("*.hpp")}
    add_declarations(headers, [str(moved), source])
    (HERE / f"{release}-library.txt").write_text("\n".join([*sorted(targets), *sorted(headers), ""]), encoding="utf-8")
    subprocess.run(["tar", "-cJf", HERE / f"{release}-examples.tar.xz", "-C", f"{source}/simulator/property/examples", "."],
                   check=True)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(sys.argv[1], pathlib.Path(sys.argv[2]))
