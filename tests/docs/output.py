"""Compares a command's output with the output shown on a page.

`...` matches any part of a line or, alone on a line, any number of lines. An ID or the ACL reset index matches any
value, but must match the same value throughout the page. Ages and timestamps match any value. The amount of white
space is ignored, and so are the simulator's progress lines, which appear only on slow machines.
"""

from __future__ import annotations

import itertools
import re

_MOST_ROWS = 5
_ID = r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12})?\b|(?<=reset index: )\d+|(?<=echo )\d+(?= > )"
_VARIES = re.compile(
    r"(?P<gap>\.\.\.)"
    rf"|(?P<id>{_ID})"
    r"|(?P<age>\b(?:\d+[hms])+ ago\b)"
    r"|(?P<time>\b20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d))"
    r"|(?P<blank>\s+)")
_PROGRESS = re.compile(r"^  \d+/\d+ runs  .* left\n", re.MULTILINE)


class Ids:
    """Maps the IDs on the page to the actual IDs in this run."""

    def __init__(self) -> None:
        self._known: dict[str, str] = {}

    def learn(self, shown: str, seen: str) -> None:
        self._known[shown] = seen
        self._known.setdefault(shown[:8], seen[:8])

    def known(self, shown: str) -> str | None:
        return self._known.get(shown)

    def put_into(self, command: str) -> str:
        """Returns the command with the IDs shown on the page replaced by the actual IDs."""
        return re.sub(_ID, lambda found: self._known.get(found.group(), found.group()), command)


def _pattern(shown: list[str], ids: Ids) -> tuple[str, dict[str, str]]:
    parts: list[str] = []
    groups: dict[str, str] = {}  # maps an ID on the page to its capture group

    def varying(found: re.Match[str]) -> str:
        kind, text = found.lastgroup, found.group()
        if kind == "gap":
            return r"[^\n]*?"
        if kind == "blank":
            return r"[ \t]+"
        if kind == "age":
            return r"(?:\d+[hms])+ ago"
        if kind == "time":
            return r"20\d\d-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)"
        if known := ids.known(text):
            return re.escape(known)
        if text in groups:
            return f"(?P={groups[text]})"
        groups[text] = f"id{len(groups)}"
        if len(text) < 8:
            return rf"(?P<{groups[text]}>\d+)"
        return f"(?P<{groups[text]}>[0-9a-f]{{8}}{'-[0-9a-f-]{27}' if len(text) > 8 else ''})"

    for line in shown:
        if line.strip() == "...":
            parts.append(r"(?:[^\n]*\n)*?")
            continue
        made, end = "", 0
        for found in _VARIES.finditer(line.strip()):
            made += re.escape(line.strip()[end:found.start()]) + varying(found)
            end = found.end()
        parts.append(r"[ \t]*" + made + re.escape(line.strip()[end:]) + r"[ \t]*\n")
    return "".join(parts), groups


def fits(shown: list[str], printed: str, ids: Ids, beginning: bool = False) -> bool:
    """Returns whether the output matches, and records its IDs if so. With `beginning`, only a prefix must match."""
    if _fits(shown, printed, ids, beginning):
        return True
    # Tables are sorted by random IDs, so try every order of the rows.
    if len(shown) > _MOST_ROWS + 1 or beginning:
        return False
    return any(_fits([shown[0], *rows], printed, ids, beginning) for rows in itertools.permutations(shown[1:]))


def _fits(shown: list[str], printed: str, ids: Ids, beginning: bool) -> bool:
    pattern, groups = _pattern(shown, ids)
    text = _PROGRESS.sub("", printed.strip("\n") + "\n")
    found = re.match(pattern, text) if beginning else re.fullmatch(pattern, text)
    if found is None:
        return False
    for shown_id, group in groups.items():
        ids.learn(shown_id, found.group(group))
    return True
