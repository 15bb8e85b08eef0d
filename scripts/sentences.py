#!/usr/bin/env python3
"""Refuses new code in `core` and `simulator` that decides by searching a sentence.

    scripts/sentences.py [COMMIT]

It checks the lines that were added after COMMIT (default: release 0.5.0). Decide by a type, a field or an event's detail.
If the format has none, let writer and reader share a constant or a base::Phrase (core/base/phrase.hpp). Where the words are
another program's, or a user's, say so in a comment on the line or above it: `// Not our words: WHOSE`.
"""
import pathlib
import re
import sys

import helpers

FOLDERS = ("core/", "simulator/")
EXCUSE = re.compile(r"// Not our words: \S")
SEARCH = r"(?:\.|->)(?:starts_with|ends_with|contains|r?find)\("
SENTENCE = r'"(?:\\.|[^"\\])*[A-Za-z]{2} [a-z]{2}(?:\\.|[^"\\])*"'
TEXT_FOR_PEOPLE = r"\b(?:\w*message|\w*description|restart_reason|why|doubt|advice)"
PATTERNS = [re.compile(pattern) for pattern in (
    rf"{SEARCH}(?:fmt::format\()?{SENTENCE}",
    rf"{TEXT_FOR_PEOPLE}{SEARCH}(?!')",
    rf"(?:{TEXT_FOR_PEOPLE}|\btext) [=!]= {SENTENCE}",
)]


def searches_sentence(lines: list[str], at: int) -> bool:
    if lines[at].lstrip().startswith("//") or any(map(EXCUSE.search, lines[max(at - 1, 0):at + 1])):
        return False
    return any(pattern.search(lines[at]) for pattern in PATTERNS)


def main(since: str = helpers.SINCE) -> int:
    if not helpers.has_commit(since):
        return 1
    found = 0
    for file, number in helpers.new_lines(since):
        if not file.startswith(FOLDERS):
            continue
        if searches_sentence(pathlib.Path(file).read_text(encoding="utf-8", errors="replace").split("\n"), number - 1):
            print(f"{file}:{number}: decides by the words of a message")
            found += 1
    if found:
        print("Use a type or a field, or else a shared base::Phrase. If the words are not this program's, say so on the line or "
              "above it: // Not our words: WHOSE")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:2]))
