#!/usr/bin/env python3
"""Generates the manual pages nomad.1 and nomad-sim.1 from the programs' help output.

    manual.py NOMAD NOMAD_SIM FOLDER

It reads the help of every command, so new commands and options appear automatically.
"""
import datetime
import os
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

SHARED = "General options:"


def help_of(program: str, *words: str) -> str:
    """Returns the help output of a command."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("NOMAD_", "COMP_"))}
    return subprocess.run([program, *words, "--help"], capture_output=True, text=True, check=True, env=environment).stdout


def escaped(text: str) -> str:
    """Escapes text for troff."""
    text = text.replace("\\", "\\e").replace("-", "\\-")
    return "\\&" + text if text.startswith((".", "'")) else text


def usage(line: str, program: str) -> str:
    """Formats a usage line, with the program and command in bold."""
    known = re.match(rf"(?:Usage: +| +)?({re.escape(program)}(?: [a-z][a-z-]*)*)(.*)", line)
    return f"\\fB{escaped(known[1])}\\fR{escaped(known[2])}" if known else escaped(line.strip())


def body(lines: list[str]) -> list[str]:
    """Converts help text to troff. Option descriptions are indented, and tables are left unchanged."""
    out: list[str] = []
    in_table = in_option = False
    for number, line in enumerate(lines):
        option = re.match(r"  (--?[a-z][^ ]*(?: [A-Z]+)?)(?:  +(.*))?$", line)
        title = re.match(r"([A-Z][A-Za-z ]+):?$", line) and (number == 0 or not lines[number - 1].strip())
        in_option = bool(option) or (in_option and bool(line.strip()))
        is_table = line.startswith("  ") and not in_option
        if in_table and not is_table:
            out.append(".fi")
            in_table = False
        if option:
            out += [".TP", f"\\fB{escaped(option[1])}\\fR"] + ([escaped(option[2])] if option[2] else [])
        elif title:
            out += [".PP", f"\\fI{escaped(line.rstrip(':'))}\\fR"]
        elif is_table:
            out += ([] if in_table else [".PP", ".nf"]) + [escaped(line)]
            in_table = True
        elif line.strip():
            out.append(escaped(line.strip()))
        elif out and not out[-1].startswith(".PP"):
            out.append(".PP")
    return tidy(out + [".fi"] * in_table)


def tidy(lines: list[str]) -> list[str]:
    """Removes empty paragraphs."""
    return [line for at, line in enumerate(lines)
            if line != ".PP" or (at + 1 < len(lines) and lines[at + 1] not in (".PP", ".TP"))]


def subcommands(text: str, title: str) -> list[str]:
    """Returns the command names listed under `title`."""
    listed = re.search(rf"^{title}:?\n(.*?)(?:\n\n|\Z)", text, re.MULTILINE | re.DOTALL)
    return re.findall(r"^ +([a-z][a-z-]*)", listed[1], re.MULTILINE) if listed else []


def commands(program: str, words: list[str]) -> Iterator[tuple[str, str, str]]:
    """Yields the name, the help and the general options of each command that begins with `words`."""
    text = help_of(program, *words)
    below = subcommands(text, "Subcommands" if words else "Commands")
    for word in below:
        yield from commands(program, [*words, word])
    if not below:
        own, _, shared = text.partition(SHARED)
        yield " ".join([os.path.basename(program), *words]), own, shared


def section(command: str, own: str) -> list[str]:
    """Returns the troff for a command's help."""
    first, rest = re.match(r"(Usage:[^\n]*\n(?: {7}\S[^\n]*\n)*)(.*)", own, re.DOTALL).groups()  # type: ignore[union-attr]
    lines = [f'.SS "{escaped(command)}"']
    for line in first.splitlines():
        lines += [usage(line, command.split()[0]), ".br"]
    return lines[:-1] + [".PP"] + body(rest.splitlines())


def page(program: str, what: str, about: str, version: str, neighbour: str) -> str:
    """Returns the manual page of a program, in troff."""
    name = os.path.basename(program)
    moment = int(os.environ.get("SOURCE_DATE_EPOCH", pathlib.Path(program).stat().st_mtime))
    date = datetime.datetime.fromtimestamp(moment, datetime.timezone.utc).date()
    found = list(commands(program, []))
    sections = [line for command, own, _ in found for line in section(command, own)]
    shared = next((options for _, _, options in found if options), "")
    out = [f'.TH {name.upper()} 1 "{date}" "{version}" "User Commands"', ".SH NAME", f"{escaped(name)} \\- {what}",
           ".SH SYNOPSIS", f"\\fB{escaped(name)}\\fR \\fIcommand\\fR [\\fIoptions\\fR] [\\fIarguments\\fR]",
           ".SH DESCRIPTION", *about.splitlines(), ".SH COMMANDS", *sections]
    if shared:
        out += [".SH GENERAL OPTIONS", *body(shared.splitlines())]
    exits = re.search(r"^Exit codes\n(.*)", help_of(program), re.MULTILINE | re.DOTALL)
    if exits:
        out += [".SH EXIT STATUS", *body(exits[1].splitlines())]
    return "\n".join([*out, ".SH SEE ALSO", f"\\fB{escaped(neighbour)}\\fR(1)", ""])


def main() -> None:
    nomad, simulator, folder = sys.argv[1], sys.argv[2], pathlib.Path(sys.argv[3])
    version = subprocess.run([simulator, "--version"], capture_output=True, text=True, check=True).stdout.split()[1]
    (folder / "nomad.1").write_text(page(
        nomad, "run a Nomad agent and manage a cluster",
        "An agent runs on every machine of a cluster: as a server, which decides where jobs run, as a client, which runs\n"
        "them, or as both. Most other commands send requests to an agent, by default the local one.",
        f"nomad {version}", "nomad-sim"))
    (folder / "nomad-sim.1").write_text(page(
        simulator, "simulate Nomad clusters deterministically",
        "Runs clusters of real agents in one process, injects faults, and checks invariants throughout.\n"
        "The same seed gives the same run.", f"nomad {version}", "nomad"))


if __name__ == "__main__":
    main()
