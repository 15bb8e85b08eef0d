"""Selects the files to mutate and samples their mutants."""
import hashlib
import pathlib
import re

from . import sites, tokens
from .sites import Mutant

FOLDERS = ("core/acl", "core/api", "core/client", "core/raft", "core/scheduler", "core/server", "core/state")
PROGRAM_FOLDERS = ("core", "io-real", "io-sim", "agent", "simulator")
INCLUDE = re.compile(r'^#include "(.+)"', re.MULTILINE)


def sources_in(root: pathlib.Path, folders: tuple[str, ...]) -> dict[str, str]:
    paths = sorted(path for folder in folders for path in (root / folder).rglob("*.[ch]pp"))
    return {str(path.relative_to(root)): path.read_text(encoding="utf-8") for path in paths}


def shared_headers(root: pathlib.Path) -> set[str]:
    """Returns the headers that other libraries include. Those libraries are not recompiled, so they would keep the
    original inline functions."""
    sources = sources_in(root, PROGRAM_FOLDERS)
    waiting = [file for file in sources if file.endswith(".cpp") and not is_below(file, FOLDERS)]
    read: set[str] = set()
    while waiting:
        new = set(INCLUDE.findall(sources.get(waiting.pop(), ""))) - read
        read |= new
        waiting += new
    return read


def is_below(file: str, places: tuple[str, ...]) -> bool:
    return any(pathlib.PurePath(file).is_relative_to(place) for place in places)


def all_mutants(root: pathlib.Path) -> tuple[list[Mutant], list[Mutant]]:
    """Returns the mutants that can be compiled in, and the mutants in shared headers."""
    found: list[Mutant] = []
    for file, text in sources_in(root, FOLDERS).items():
        try:
            found += sites.find(file, text)
        except tokens.Unreadable as error:
            raise tokens.Unreadable(f"{file}: {error}; is it formatted?") from error
    shared = shared_headers(root)
    return [one for one in found if one.file not in shared], [one for one in found if one.file in shared]


def draw(mutants: list[Mutant], size: int, seed: int) -> list[Mutant]:
    """Returns a uniform sample in the given order. Each mutant gets its own random number, so a source edit preserves
    most of a sample, and a larger sample contains a smaller one."""
    drawn = set(sorted(mutants, key=lambda one: hashlib.sha256(f"{seed} {one.name}".encode()).digest())[:size])
    return [one for one in mutants if one in drawn]
