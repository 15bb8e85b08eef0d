#!/usr/bin/env python3
"""Refuses new copies of the small helpers in the product's C++.

    scripts/helpers.py [COMMIT]

It checks the lines that were added after COMMIT (default: release 0.5.0). A line that was only moved is not new. Where
the helper cannot do the job, say why in a comment on the line or above it: `// Not a copy: REASON`.
"""
import collections
import dataclasses
import pathlib
import re
import subprocess
import sys

SINCE = "b594be3f"
SOURCES = [f"{folder}/*.{kind}" for folder in ("agent", "core", "io-real", "io-sim", "simulator") for kind in ("cpp", "hpp")]
HOMES = {"core/base/backoff.hpp", "core/base/text.hpp", "core/describe/loose_json.cpp", "core/describe/loose_json.hpp"}
EXCUSE = re.compile(r"// Not a copy: \S")
NO_CODE = re.compile(r"""//.*|"(?:\\.|[^"\\])*"|('(?:\\.|[^'\\])')""")
HUNK = re.compile(r"@@ -\S+ \+(\d+)")
NEARBY_LINES = 3


@dataclasses.dataclass(frozen=True)
class Rule:
    """A line that matches `line` is a copy if the lines around it match `nearby`, and do not call the helper."""
    helper: str
    line: str
    nearby: str = ""
    calls: str = ""


def text_function(name: str) -> str:
    """Returns a pattern for the first line of a function or lambda that makes strings from strings."""
    strings = r"(?:const )?(?:std::(?:vector|span)<(?:const )?)?std::string(?:_view)?>?&?"
    return rf"(?:{strings} (?:{name})|auto (?:{name})(?: = \[[^]]*\])?)\({strings} (?![^{{]*;$)"


TRIM = "base::trimmed (core/base/text.hpp)"
LOWER_CASE = "base::lower_case (core/base/text.hpp)"
BACKOFF = "base::Backoff (core/base/backoff.hpp)"
LOOSE_JSON = "describe::LooseJson (core/describe/loose_json.hpp)"
DELAY = r"[\w.>-]*(?:wait|delay|pause|back_?off|retry|interval|timeout)\w*"
RULES = [
    Rule(TRIM, text_function(r"\w*trim\w*|strip|stripped"), calls=r"base::trimmed\("),
    Rule(TRIM, r"\bfind_last_not_of\(", nearby=r"\bfind_first_not_of\("),
    Rule(TRIM, r"\bwhile\b.*\.back\(\) == ' '", nearby=r"\.front\(\) == ' '"),
    Rule("base::split (core/base/text.hpp)", text_function(r"split(?:_at|_by|_on)?"), calls=r"base::split\b"),
    Rule("fmt::join (fmt/ranges.h)", text_function(r"join|joined"), calls=r"fmt::join\("),
    Rule(LOWER_CASE, text_function(r"(?:to_)?lower(?:ed|_?case)?"), calls=r"base::lower_case\("),
    Rule(LOWER_CASE, r"\b(\w+) = .*(?:\b\1 - 'A' \+ 'a'|\btolower\(.*\b\1\))|\+= 'a' - 'A'|\btransform\(.*\btolower\b"),
    Rule("base::parse_number (core/base/text.hpp)",
         r"\b(?:from_chars|strto(?:u?ll?|l?d|f)|sto(?:i|u?ll?|l?d|f)|ato(?:i|ll?|f))\("),
    Rule(BACKOFF, rf"\bmin\((?:.*, )?(?:2 \* {DELAY}|{DELAY} \* 2)[,)]|{DELAY} (?:\*= 2|<<= 1)\b"),
    Rule(BACKOFF, r"\b1[uUlL]* << (?:std::min\b|[\w.>-]*(?:fail|tries|attempt))"),
    Rule(LOOSE_JSON, r"\bif_contains\(", nearby=r"&& \w+->is_(?:string|int64|bool|array|object)\(\)\s+\?"),
    Rule(LOOSE_JSON, r"is_object\(\) \? .*\bif_contains\("),
]


def new_lines(since: str) -> list[tuple[str, int]]:
    """Returns the file and number of each added line, except for as many as were removed somewhere with the same text."""
    diff = subprocess.run(["git", "diff", "--unified=0", "--no-renames", "--no-prefix", "--no-color", "--no-ext-diff", since,
                           "--", *SOURCES], check=True, stdout=subprocess.PIPE, encoding="utf-8", errors="replace").stdout
    added: list[tuple[str, int, str]] = []
    removed: collections.Counter[str] = collections.Counter()
    file, number = "", 0
    for line in diff.split("\n"):
        if line.startswith("+++ "):
            file = line[len("+++ "):]
        elif hunk := HUNK.match(line):
            number = int(hunk[1])
        elif line.startswith("+"):
            added.append((file, number, line[1:].strip()))
            number += 1
        elif line.startswith("-"):
            removed[line[1:].strip()] += 1
    new = []
    for file, number, text in added:
        removed[text] -= 1
        if removed[text] < 0:
            new.append((file, number))
    return new


def code_of(line: str) -> str:
    """Drops the comment and the string literals. Character literals stay."""
    return NO_CODE.sub(lambda found: found[1] or "", line).rstrip()


def copied_helper(lines: list[str], at: int) -> str | None:
    if any(map(EXCUSE.search, lines[max(at - 1, 0):at + 1])):
        return None
    code = code_of(lines[at])
    for rule in RULES:
        if not re.search(rule.line, code):
            continue
        nearby = " ".join(map(code_of, lines[max(at - NEARBY_LINES, 0):at + NEARBY_LINES + 1]))
        if re.search(rule.nearby, nearby) and not (rule.calls and re.search(rule.calls, nearby)):
            return rule.helper
    return None


def has_commit(commit: str) -> bool:
    """Prints what to do if the clone lacks it."""
    if subprocess.run(["git", "cat-file", "-e", f"{commit}^{{commit}}"], check=False, capture_output=True).returncode == 0:
        return True
    print(f"{sys.argv[0]}: cannot tell which lines are new: this clone lacks commit {commit}. Run: git fetch --unshallow")
    return False


def main(since: str = SINCE) -> int:
    if not has_commit(since):
        return 1
    texts: dict[str, list[str]] = {}
    copies = 0
    for file, number in new_lines(since):
        if file not in texts:
            texts[file] = pathlib.Path(file).read_text(encoding="utf-8", errors="replace").split("\n")
        if file not in HOMES and (helper := copied_helper(texts[file], number - 1)):
            print(f"{file}:{number}: use {helper}")
            copies += 1
    if copies:
        print("If the helper cannot do the job, say why on the line or above it: // Not a copy: REASON")
    return 1 if copies else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:2]))
