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

import command_pages
import environment
import key_tables

ROOT = pathlib.Path(__file__).resolve().parents[2]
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


def output_of(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def table_of(name: str) -> str:
    return output_of(os.environ["MANUAL_TABLES_BIN"], name)


def command_names() -> list[str]:
    return re.findall(r"\[`nomad ([^`]+)`\]", table_of("commands"))


def generate(name: str, old: str = "") -> str:
    match name:
        case "library":
            return library(old)
        case "environment":
            return environment.tables(ROOT)
        case "commands":
            unsupported = table_of(name).splitlines()[-1]
            return f"{command_pages.index(command_names())}\n{unsupported}"
        case "help":
            (rehearse,) = command_pages.read(os.environ["NOMAD_SIM_BIN"], ["rehearse"])
            commands = command_pages.read(os.environ["NOMAD_BIN"], command_names())
            return command_pages.sections(commands, {"simulator-commands.md": rehearse})
        case "simulator-help":
            return command_pages.sections(command_pages.read(os.environ["NOMAD_SIM_BIN"], [""]), {})
        case "scenarios":
            # The page says how to print the long list of coverage points.
            tables, _ = output_of(os.environ["NOMAD_SIM_BIN"], "schema", "--tables").split("**coverage points**")
            return key_tables.shortened(tables)
        case "settings" | "driver-settings" | "driver-tasks":
            return key_tables.shortened(table_of(name))
        case "routes":
            return key_tables.routes(table_of(name))
        case _:
            return table_of(name)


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
