"""Turns the programs' help into the command references. An option that many commands share is described once."""

from __future__ import annotations

import collections
import dataclasses
import itertools
import pathlib
import re
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "packaging"))

import manual  # noqa: E402

# An option's flag, with its description on the same line or on deeper ones.
_OPTION = re.compile(r"^  (--?[a-zA-Z][\w-]*).*\n(?: {4}.*\n)*(?:\n(?=  -))?", re.MULTILINE)
_OPTIONS_TITLE = re.compile(r"^Options:?\n+", re.MULTILINE)
_USAGE_TITLE = re.compile(r"^(?:Usage: | {7})(?=nomad)", re.MULTILINE)
_MIN_COMMANDS = 3  # that share an option, for it to be a common one
_MIN_SHARED_OPTIONS = 3  # for a section to refer to an earlier one


@dataclasses.dataclass
class Command:
    name: str
    text: str
    general_options: str

    def options(self) -> dict[str, str]:
        """Returns the help of each option, by its flag."""
        return {option[1]: option[0].rstrip() for option in _OPTION.finditer(self.text)}


def read(program: str, names: list[str]) -> list[Command]:
    """Returns the named commands and their subcommands."""
    return [Command(name, own.strip() + "\n", general)
            for words in names for name, own, general in manual.commands(program, words.split())]


def link(name: str, text: str, page: str = "") -> str:
    return f"[`{text}`]({page}#{name.replace(' ', '-')})"


def index(names: list[str]) -> str:
    """Returns a list of links to the named commands of `nomad`, with one item for each first word."""
    items = ""
    for first, group in itertools.groupby(names, lambda name: name.split()[0]):
        below = {name.removeprefix(first).strip(): f"nomad {name}" for name in group}
        head = link(below.pop(""), first) if "" in below else f"`{first}`"
        items += f"- {head}{': ' if below else ''}{', '.join(link(name, rest) for rest, name in below.items())}\n"
    return items


def common_options(commands: list[Command]) -> dict[str, str]:
    """Returns the most frequent help of each flag, if enough commands have it."""
    counts = collections.Counter(option for command in commands for option in command.options().items())
    common: dict[str, str] = {}
    for (flag, text), count in counts.most_common():
        if count >= _MIN_COMMANDS:
            common.setdefault(flag, text)
    return dict(sorted(common.items()))


def fenced(text: str) -> str:
    return "```text\n" + text.strip("\n") + "\n```\n\n"


def listed(flags: list[str]) -> str:
    return ", ".join(f"`{flag}`" for flag in flags)


def section(command: Command, common: dict[str, str], described: list[tuple[str, dict[str, str]]]) -> str:
    """Returns a command's help without the options that are described elsewhere. `described` holds a link to each earlier
    section and the options that it describes, and gains this one."""
    own = command.options()

    def take(options: dict[str, str]) -> list[str]:
        return [flag for flag, text in list(own.items()) if options.get(flag) == text and own.pop(flag)]

    notes = ""
    if flags := take(common):
        notes = f"[Common options](#common-options): {listed(flags)}\n\n"
    where, options = max(described, key=lambda one: len(one[1].items() & own.items()), default=("", {}))
    if len(options.items() & own.items()) >= _MIN_SHARED_OPTIONS:
        notes = f"Options as for {where}: {listed(take(options))}\n\n{notes}"
    described.append((link(command.name, command.name), own))
    text = _OPTION.sub(lambda option: option[0] if option[1] in own else "", command.text)
    text = _USAGE_TITLE.sub("", _OPTIONS_TITLE.sub("", text))
    text = re.sub(rf"\A{command.name}(?: \[options\])?\n\n", "", text)  # a usage line that only repeats the heading
    return f"## {command.name}\n\n{fenced(text)}{notes}"


def general_options(commands: list[Command]) -> str:
    texts = {command.general_options for command in commands} - {""}
    if not texts:
        return ""
    (text,) = texts
    without = listed([command.name.partition(" ")[2] for command in commands if not command.general_options])
    return f"## General options\n\nEvery command takes these, except {without}.\n\n{fenced(text)}"


def sections(commands: list[Command], elsewhere: dict[str, Command]) -> str:
    """Returns the help of the commands as Markdown. It may refer to the commands in `elsewhere`, whose keys are pages."""
    described = [(link(other.name, other.name, page), other.options()) for page, other in elsewhere.items()]
    common = common_options(commands)
    between = "\n\n" if all("\n" in text for text in common.values()) else "\n"
    return (general_options(commands)
            + "## Common options\n\nA command takes these where its section names them.\n\n"
            + fenced(between.join(common.values()))
            + "".join(section(command, common, described) for command in commands))
