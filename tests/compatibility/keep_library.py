"""Records the library files that a release installs, which later releases must also install.

    /usr/bin/python3 tests/compatibility/keep_library.py RELEASE BUILD

Writes RELEASE-library.txt, RELEASE-declarations.txt.xz and RELEASE-examples.tar.xz next to this file (README.md).
BUILD is a build folder of that release. It must be configured, but nothing needs to be compiled. Internal headers are
not exported, so they are not recorded.
"""

from __future__ import annotations

import pathlib
import re
import subprocess
import sys

import declarations

HERE = pathlib.Path(__file__).resolve().parent


def main(release: str, build: pathlib.Path) -> None:
    source, = re.findall(r"^CMAKE_HOME_DIRECTORY:INTERNAL=(.*)", (build / "CMakeCache.txt").read_text(encoding="utf-8"), re.M)
    exported = (build / "package/nomad-targets.cmake").read_text(encoding="utf-8")
    targets = re.findall(r'target_sources\((\S+)[^)]*FILES "', exported)  # those with an offered header
    headers = {str(pathlib.Path(path).relative_to(source))
               for line in re.findall(r"^ +FILES (.*)", exported, re.M) for path in re.findall(r'"([^"]+)"', line)}
    if not targets or not headers:
        sys.exit(f"{build} exports no targets or no headers")
    declared = declarations.read(sorted(headers), [source]).headers
    declarations.save(HERE / f"{release}-declarations.txt.xz", {fact: places & headers for fact, places in declared.items()})
    (HERE / f"{release}-library.txt").write_text("\n".join([*sorted(targets), *sorted(headers), ""]), encoding="utf-8")
    subprocess.run(["tar", "-cJf", HERE / f"{release}-examples.tar.xz", "-C", f"{source}/simulator/property/examples", "."],
                   check=True)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(sys.argv[1], pathlib.Path(sys.argv[2]))
