"""Checks that the manual's exposure scores for the packaged units match those from systemd."""

from __future__ import annotations

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
ROW = re.compile(r"^\| `(nomad[a-z-]*\.service)` \|.*\| ([0-9.]+) \|$", re.MULTILINE)


def exposure(unit: pathlib.Path) -> str:
    """Returns the unit's exposure score, from 0 (best) to 10."""
    said = subprocess.run(["systemd-analyze", "security", "--offline=true", "--no-pager", str(unit)], check=True,
                          capture_output=True, text=True).stdout
    found = re.search(r"Overall exposure level for \S+: ([0-9.]+)", said)
    assert found is not None, said
    return found.group(1)


def main() -> int:
    if shutil.which("systemd-analyze") is None:
        print("systemd-analyze is not installed: run scripts/setup")
        return 1
    found = {}
    with tempfile.TemporaryDirectory() as folder:
        for source in sorted((ROOT / "packaging" / "debian").glob("nomad.*.service")):
            unit = pathlib.Path(folder, source.name.removeprefix("nomad."))
            shutil.copy(source, unit)
            found[unit.name] = exposure(unit)
    told = dict(ROW.findall((ROOT / "docs/operating/security.md").read_text(encoding="utf-8")))
    if told != found:
        print(f"docs/operating/security.md has {told}, and systemd-analyze says {found}")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
