"""Links of Markdown files lead somewhere: to a file that is there and a heading that it has; so do paths that are named
in backticks. What a page quotes of a source is still there. Every page of the manual is in the table of the front page, whose
figures are those that were measured."""

from __future__ import annotations

import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
_FENCE = re.compile(r"^\s*```.*?^\s*```$", re.MULTILINE | re.DOTALL)
_CODE = re.compile(r"`([^`\n]*)`")
_QUOTE = re.compile(r"`([\w./-]+)`[^`\n]*:\n\n```(?:cpp|cmake)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
_FIGURE = re.compile(r"\*\*(\d[\d.,]* [^*\n]+)\*\*")  # on the front page: **22 ms**
_LINK = re.compile(r"\]\(([^)\s]+)\)")
_HEADING = re.compile(r"^#+ +(.*)$", re.MULTILINE)
# Notes from which the project was written, and which its readers do not have.
_NOT_OURS = re.compile(r"(?<![\w-])reference/[\w-]+|\b(?:DESIGN|STYLE)\.md")


def markdown_files() -> list[pathlib.Path]:
    listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard", "*.md"], cwd=ROOT, check=True,
                            capture_output=True, text=True).stdout.split()
    return [path for name in listed if (path := ROOT / name).exists()]


def anchors(text: str) -> set[str]:
    """The names that GitHub gives the headings of a page."""
    found: set[str] = set()
    for heading in _HEADING.findall(_FENCE.sub("", text)):
        plain = re.sub(r"\]\([^)]*\)", "", heading).lower()
        name = re.sub(r"[^\w\- ]", "", plain).replace(" ", "-")
        count = 0
        while (unique := name if count == 0 else f"{name}-{count}") in found:
            count += 1
        found.add(unique)
    return found


def wrong_links(path: pathlib.Path, text: str) -> list[str]:
    wrong = []
    for link in _LINK.findall(_CODE.sub("", text)):
        if re.match(r"[a-z]+:", link):
            continue
        name, _, anchor = link.partition("#")
        target = (path.parent / name).resolve() if name else path
        if not target.exists():
            wrong.append(f"there is no {link}")
        elif anchor and anchor not in anchors(target.read_text(encoding="utf-8")):
            wrong.append(f"{link}: there is no such heading")
    return wrong


def wrong_paths(path: pathlib.Path, text: str, folders: set[str]) -> list[str]:
    """Paths in backticks, from the project's folder or the page's on, that are not there."""
    wrong = []
    for code in _CODE.findall(text):
        if code.split("/")[0] in folders and re.fullmatch(r"[\w.-]+(/[\w.-]+)+/?", code):
            places = [(ROOT / code), (path.parent / code)]
            if not any(place.exists() or list(place.parent.glob(place.name + ".?pp")) for place in places):
                wrong.append(f"there is no {code}")
    return wrong


def wrong_quotes(text: str) -> list[str]:
    """Code that a page has "from `some/file.cpp`:" and that is not in that file."""
    return [f"{name} does not say this any more: {block.strip().splitlines()[0]}"
            for name, block in _QUOTE.findall(text)
            if (ROOT / name).is_file() and block.strip() not in (ROOT / name).read_text(encoding="utf-8")]


def main() -> int:
    folders = {entry.name for entry in ROOT.iterdir() if entry.is_dir()} - {"build"}
    failed = False
    for path in markdown_files():
        whole = path.read_text(encoding="utf-8")
        text = _FENCE.sub("", whole)
        wrong = wrong_links(path, text) + wrong_paths(path, text, folders) + wrong_quotes(whole)
        wrong += [f"{note}: its readers do not have that" for note in _NOT_OURS.findall(text)]
        for words in wrong:
            print(f"{path.relative_to(ROOT)}: {words}")
        failed = failed or bool(wrong)
    front = (ROOT / "README.md").read_text(encoding="utf-8")
    measured = (ROOT / "docs" / "performance.md").read_text(encoding="utf-8")
    for figure in _FIGURE.findall(front):
        if figure not in measured:
            print(f"README.md: docs/internals/performance.md does not say {figure}")
            failed = True
    for path in sorted((ROOT / "docs").rglob("*.md")):
        name = str(path.relative_to(ROOT))
        if f"({name})" not in front:
            print(f"README.md: its table lacks {name}")
            failed = True
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
