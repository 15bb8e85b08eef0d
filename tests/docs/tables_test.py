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
_NO_SUBJECT = "## Without a subject"


def library(old: str) -> str:
    """Returns a table of scenarios for each subject, using each file's leading comment as its description. A scenario
    stays under the heading that it has in `old`."""
    stories = {}
    for path in (ROOT / "scenarios").glob("*.yaml"):
        story = itertools.takewhile(lambda line: line.startswith("#"), path.read_text(encoding="utf-8").splitlines())
        stories[path.stem] = " ".join(line.strip("# ") for line in story)
    subjects = {heading: re.findall(r"^\| `([^`]+)`", rows, re.MULTILINE)
                for heading, rows in re.findall(r"^(## .*)\n((?:(?!## ).*\n)*)", old, re.MULTILINE) if heading != _NO_SUBJECT}
    tables = ""
    for heading, names in [*subjects.items(), (_NO_SUBJECT, list(stories))]:
        if rows := "".join(f"| `{name}` | {stories.pop(name)} |\n" for name in sorted(names) if name in stories):
            tables += f"{heading}\n\n| scenario | description |\n| --- | --- |\n{rows}\n"
    return tables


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


def generate(name: str, old: str = "") -> str:
    match name:
        case "library":
            return library(old)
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
        fresh = _TABLE.sub(lambda found: f"{found[1]}{found[2]}{generate(found[1], found[3]).strip()}\n", text)
        if fresh == text:
            continue
        stale.append(str(path.relative_to(ROOT)))
        if write:
            path.write_text(fresh, encoding="utf-8")
    if stale and not write:
        print(f"generated tables are out of date in {', '.join(stale)}; run scripts/manual")
    has_strays = _NO_SUBJECT in (ROOT / "scenarios" / "README.md").read_text(encoding="utf-8")
    if has_strays:
        print(f'scenarios/README.md: move each row under "{_NO_SUBJECT}" to the table of its subject')
    return 1 if (stale or has_strays) and not write else 0


if __name__ == "__main__":
    sys.exit(main())
