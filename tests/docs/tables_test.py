"""Checks the generated parts of the manual. Each stands between two comments:

    <!-- table: settings -->
    ...
    <!-- end of table -->

    python3 tests/docs/tables_test.py            lists the pages that are out of date
    python3 tests/docs/tables_test.py --write    updates them (scripts/manual runs this)
"""

from __future__ import annotations

import itertools
import os
import pathlib
import re
import subprocess
import sys

import environment

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "packaging"))

import manual  # noqa: E402

_TABLE = re.compile(r"(?<=<!-- table: )([\w-]+)( -->\n)(.*?)(?=<!-- end of table -->)", re.DOTALL)


def library() -> str:
    """Returns a Markdown table of all scenarios, using each file's leading comment as its description."""
    rows = ["| scenario | description |", "| --- | --- |"]
    for path in sorted((ROOT / "scenarios").glob("*.yaml")):
        story = itertools.takewhile(lambda line: line.startswith("#"), path.read_text(encoding="utf-8").splitlines())
        rows.append(f"| `{path.stem}` | {' '.join(line.strip('# ') for line in story)} |")
    return "\n".join(rows)


def help_sections(program: str, names: list[str]) -> str:
    """Returns the help of the named commands and their subcommands as Markdown. The general options appear once."""
    general, sections = "", ""
    for name, own, shared in (one for words in names for one in manual.commands(program, words.split())):
        sections += f"## {name}\n\n```text\n{own.strip()}\n```\n\n"
        if shared:
            sections += "It also takes the [general options](#general-options).\n\n"
            general = "## General options\n\n```text\n" + shared.strip("\n") + "\n```\n\n"
    return general + sections


def output_of(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def generate(name: str) -> str:
    match name:
        case "library":
            return library()
        case "environment":
            return environment.tables(ROOT)
        case "help":
            return help_sections(os.environ["NOMAD_BIN"], re.findall(r"\[`nomad ([^`]+)`\]", generate("commands")))
        case "simulator-help":
            return help_sections(os.environ["NOMAD_SIM_BIN"], [""])
        case "scenarios":
            return output_of(os.environ["NOMAD_SIM_BIN"], "schema", "--tables")
        case _:
            return output_of(os.environ["MANUAL_TABLES_BIN"], name)


def main() -> int:
    write = "--write" in sys.argv[1:]
    stale = []
    for path in [*sorted((ROOT / "docs").rglob("*.md")), ROOT / "scenarios" / "README.md"]:
        text = path.read_text(encoding="utf-8")
        fresh = _TABLE.sub(lambda found: f"{found[1]}{found[2]}{generate(found[1]).strip()}\n", text)
        if fresh == text:
            continue
        stale.append(str(path.relative_to(ROOT)))
        if write:
            path.write_text(fresh, encoding="utf-8")
    if stale and not write:
        print(f"generated tables are out of date in {', '.join(stale)}; run scripts/manual")
    return 1 if stale and not write else 0


if __name__ == "__main__":
    sys.exit(main())
