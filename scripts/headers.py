"""Checks that each header compiles alone, without the precompiled header.

    headers.py FILE...                      compiles them
    headers.py --changed COMMIT FILE...     lists those that differ from COMMIT in more than comments and layout
"""
import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys

from cpp_files import ROOT, CleanFiles, flags_for

COMPILER = "g++"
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


def errors_of(header: str, flags: tuple[str, ...]) -> str:
    """Returns the compiler errors, or an empty string if the header compiles."""
    done = subprocess.run([COMPILER, *flags, "-fsyntax-only", "-fmax-errors=3", "-x", "c++", "-"], cwd=ROOT, text=True,
                          input=f'#include "{header}"\n', stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    return f"{header} does not compile alone:\n{done.stdout}" if done.returncode != 0 else ""


def main() -> int:
    if sys.argv[1:2] == ["--changed"]:
        print(*(header for header in sys.argv[3:] if has_changed(header, sys.argv[2])), sep="\n")
        return 0
    flags = {file: without_precompiled_header(words) for file, words in flags_for(sys.argv[1:]).items()}
    clean = CleanFiles("headers", COMPILER, pathlib.Path(__file__).read_text(), flags)
    headers = [file for file in flags if file not in clean]
    failed = False
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for header, errors in zip(headers, pool.map(lambda one: errors_of(one, flags[one]), headers)):
            print(errors, end="", flush=True)
            failed |= bool(errors)
            clean.add([] if errors else [header])
    return 1 if failed else 0


sys.exit(main())
