"""Checks that each header compiles alone, without the build's precompiled header.

    headers.py FILE...                      compiles them
    headers.py --changed COMMIT FILE...     lists those that differ from COMMIT in more than comments and layout

Most of the time would go into reading the same large headers again. So such a header is precompiled as a base, and used
only for headers that include it anyway.
"""
import collections
import concurrent.futures
import pathlib
import re
import subprocess
import sys
import tempfile

import capacity
from cpp_files import ROOT, CleanFiles, files_read_by, flags_for

COMPILER = "clang++-19"  # unlike GCC, it keeps instantiated templates in a precompiled header
PACKAGE = "clang-19"
MIN_USERS_OF_A_BASE = 8
# Literals and preprocessor lines are matched whole, because "//" and white space are significant in them.
PIECE = re.compile(r"""R"([^(\s]*)\(.*?\)\1"|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)'|/\*.*?\*/|(?://|\#)(?:\\\n|[^\n])*"""
                   r"""|\w+|[-+<>=&|:!*.%^]+|\S""", re.DOTALL)


def code_of(text: str) -> list[str]:
    return [piece[0] for piece in PIECE.finditer(text) if not piece[0].startswith("//")]


def has_changed(header: str, commit: str) -> bool:
    old = subprocess.run(["git", "show", f"{commit}:{header}"], cwd=ROOT, capture_output=True, text=True, check=False)
    return old.returncode != 0 or code_of(old.stdout) != code_of((ROOT / header).read_text())


def without_precompiled_header(flags: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(flag for before, flag in zip(("", *flags), flags) if "-include" not in (before, flag))


def groups_by_base(headers: list[str]) -> list[tuple[str, list[str]]]:
    """Groups the headers by the largest header that enough of them include. The base is empty for the others."""
    users = collections.defaultdict(set)
    for header in headers:
        for base in files_read_by(header):
            users[base].add(header)
    left = set(headers)
    groups = []
    for base in sorted(users, key=lambda one: (-len(files_read_by(one)), one)):
        if len(users[base] & left) >= MIN_USERS_OF_A_BASE:
            groups.append((base, sorted(users[base] & left)))
            left -= users[base]
    return groups + [("", [header]) for header in sorted(left)]


def compile_header(header: str, folder: str, *flags: str) -> str:
    """Returns the compiler errors, or an empty string if the header compiles."""
    source = pathlib.Path(folder, "base.hpp" if "-o" in flags else "alone.cpp")
    source.write_text(f'#include "{header}"\n')
    done = subprocess.run([COMPILER, *flags, "-w", "-ferror-limit=3", source], cwd=ROOT, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    return f"{header} does not compile alone:\n{done.stdout}" if done.returncode != 0 else ""


def errors_by_header(base: str, headers: list[str], flags: tuple[str, ...]) -> dict[str, str]:
    with tempfile.TemporaryDirectory(prefix="nomad-headers-") as folder:
        if base and not compile_header(base, folder, *flags, "-fpch-instantiate-templates", "-o", f"{folder}/base.pch"):
            flags += ("-include-pch", f"{folder}/base.pch")
        return {header: compile_header(header, folder, *flags, "-fsyntax-only") for header in headers}


def main() -> int:
    if sys.argv[1:2] == ["--changed"]:
        print(*(header for header in sys.argv[3:] if has_changed(header, sys.argv[2])), sep="\n")
        return 0
    flags = {file: without_precompiled_header(words) for file, words in flags_for(sys.argv[1:]).items()}
    clean = CleanFiles("headers", PACKAGE, pathlib.Path(__file__).read_text(), flags)
    groups = [(base, headers, words) for words in sorted(set(flags.values()))
              for base, headers in groups_by_base([file for file in flags if flags[file] == words and file not in clean])]
    failed = False
    with concurrent.futures.ThreadPoolExecutor(capacity.compilers()) as pool:
        for errors in pool.map(lambda group: errors_by_header(*group), groups):
            print(*errors.values(), sep="", end="", flush=True)
            failed |= any(errors.values())
            clean.add(header for header in errors if not errors[header])
    return 1 if failed else 0


sys.exit(main())
