"""Parses a page of the manual into steps: files to write and commands to run."""

from __future__ import annotations

import dataclasses
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]
# Matches the file name for a code block: the last word in backticks before the colon that introduces the block.
_NAMED = re.compile(r"`([^`\s]+\.\w+)`[^`]*:$")
# Matches a command line: `$ nomad ...`, or `server-1$ nomad ...` on a page with several machines.
_PROMPT = re.compile(r"^([a-z][a-z0-9-]*)?\$ (.*)$")
# A command that the page assumes is already running: "<!-- running: nomad agent -dev -->".
_RUNNING = re.compile(r"^<!-- running: (.*) -->$")
# The steps up to the next heading continue on another page's machines: "<!-- machines of: tls.md -->".
_GOES_ON = re.compile(r"^<!-- machines of: (\S+\.md) -->$")
# A table row with a machine's address: "| `server-1` | 10.0.0.11 | ...".
_MACHINE = re.compile(r"^\| *`([a-z][a-z0-9-]*)` *\| *`?(10\.0\.0\.\d+)`? *\|", re.MULTILINE)


@dataclasses.dataclass
class File:
    """A block that the page tells its reader to write to a file."""
    line: int
    name: str
    text: str
    after: str = ""  # the page that this step continues, if any


@dataclasses.dataclass
class Command:
    """A command and its expected output. An `interrupt` sends Ctrl-C to the running program."""
    line: int
    machine: str
    text: str
    shown: list[str]
    interrupt: bool = False
    after: str = ""


def machines(text: str) -> dict[str, str]:
    return dict(_MACHINE.findall(text))


def steps(path: pathlib.Path) -> list[File | Command]:
    """Returns the page's steps in order. `console` blocks are run; `sh` blocks are not."""
    out: list[File | Command] = []
    before, start, indent = "", 0, 0
    language: str | None = None
    after = ""
    block: list[str] = []
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
        if language is None:
            if fence := re.match(r"^( *)```(\w*)$", line):
                language, block, start, indent = fence.group(2), [], number, len(fence.group(1))
            elif other := _GOES_ON.match(line):
                after = other.group(1)
            elif line.startswith("#"):
                after, before = "", line
            elif running := _RUNNING.match(line):
                out.append(Command(number, "", running.group(1), []))
            elif line.strip():
                before = line.strip()
        elif line.strip() != "```":
            block.append(line[indent:])
        else:
            if language == "console":
                out += [dataclasses.replace(command, after=after) for command in _commands(block, start)]
            # If the named file exists in the repository, the page only quotes it, so do not write it.
            elif (named := _NAMED.search(before)) and not (ROOT / named.group(1)).exists():
                out.append(File(start, named.group(1), "\n".join(block) + "\n", after))
            language, before = None, ""
    return out


def _commands(block: list[str], start: int) -> list[Command]:
    found: list[Command] = []
    last: Command | None = None
    for number, line in enumerate(block, start + 1):
        if prompt := _PROMPT.match(line):
            last = Command(number, prompt.group(1) or "", prompt.group(2), [])
            found.append(last)
        elif last is None:
            raise ValueError(f"line {number}: output without a command")
        elif line == "^C":
            found.append(Command(number, last.machine, "", [], interrupt=True))
        elif line.startswith("> ") and not last.shown:
            last.text += "\n" + line[2:]
        else:
            last.shown.append(line)
    return found
