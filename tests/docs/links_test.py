"""Checks the Markdown files: links and anchors resolve, quoted paths exist, and quoted code is still in its file.
Also checks that every manual page is at most two clicks from the README, that the README's figures match the
performance page, and that the pages mentioned in source files exist."""

from __future__ import annotations

import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
_FENCE = re.compile(r"^\s*```.*?^\s*```$", re.MULTILINE | re.DOTALL)
_CODE = re.compile(r"`([^`\n]*)`")
_QUOTE = re.compile(r"`([\w./-]+)`[^`\n]*:\n\n```(?:cpp|cmake)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
_FIGURE = re.compile(r"\*\*(\d[\d.,]* [^*\n]+)\*\*")  # matches a figure in the README, such as **22 ms**
_LINK = re.compile(r"\]\(([^)\s]+)\)")
_HEADING = re.compile(r"^#+ +(.*)$", re.MULTILINE)
# Design notes that are not part of the repository.
_NOT_OURS = re.compile(r"\b(?:DESIGN|STYLE)\.md")
_REFERENCE = re.compile(r"(?<![\w-])reference/[\w-]+")
MAX_README_LINKS = 13  # the six sections, four pages for newcomers, and three with the methods of its figures


def markdown_files() -> list[pathlib.Path]:
    listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard", "*.md"], cwd=ROOT, check=True,
                            capture_output=True, text=True).stdout.split()
    return [path for name in listed if (path := ROOT / name).exists()]


def anchors(text: str) -> set[str]:
    """Returns the anchors that GitHub generates for the headings of a page."""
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
    """Reports paths in backticks that exist neither relative to the project root nor relative to the page."""
    wrong = []
    for code in _CODE.findall(text):
        if code.split("/")[0] in folders and re.fullmatch(r"[\w.-]+(/[\w.-]+)+/?", code):
            places = [(ROOT / code), (path.parent / code)]
            if not any(place.exists() or list(place.parent.glob(place.name + ".?pp")) for place in places):
                wrong.append(f"there is no {code}")
    return wrong


def wrong_quotes(text: str) -> list[str]:
    """Reports code blocks that are introduced by "`some/file.cpp`:" but do not appear in that file."""
    return [f"{name} does not contain this code: {block.strip().splitlines()[0]}"
            for name, block in _QUOTE.findall(text)
            if (ROOT / name).is_file() and block.strip() not in (ROOT / name).read_text(encoding="utf-8")]


def linked_pages(path: pathlib.Path) -> list[pathlib.Path]:
    names = [link.partition("#")[0] for link in _LINK.findall(path.read_text(encoding="utf-8"))]
    return [target for name in names if name.endswith(".md") and (target := (path.parent / name).resolve()).exists()]


def wrong_readme() -> list[str]:
    readme = ROOT / "README.md"
    pages = ("docs/internals/performance.md", "docs/operating/outages.md")
    measured = "".join((ROOT / page).read_text(encoding="utf-8") for page in pages)
    wrong = [f"the figure {figure} is not in {' or '.join(pages)}"
             for figure in _FIGURE.findall(readme.read_text(encoding="utf-8")) if figure not in measured]
    first = set(linked_pages(readme))
    if len(first) > MAX_README_LINKS:
        wrong.append(f"it links {len(first)} pages; the limit is {MAX_README_LINKS}")
    reached = {ROOT / "docs/README.md", *first, *(second for page in first for second in linked_pages(page))}
    return wrong + [f"{path.relative_to(ROOT)} is more than two clicks away; add it to its section's README.md"
                    for path in sorted((ROOT / "docs").rglob("*.md")) if path not in reached]


def missing_pages_in_sources() -> list[str]:
    found = subprocess.run(["git", "grep", "-IoE", r"\bdocs/[A-Za-z0-9/-]+\.md", "--", ":!*.md"], cwd=ROOT, check=True,
                           capture_output=True, text=True).stdout
    return [f"{source}: there is no {page}" for source, page in (line.split(":") for line in found.splitlines())
            if not (ROOT / page).exists()]


def main() -> int:
    folders = {entry.name for entry in ROOT.iterdir() if entry.is_dir()} - {"build"}
    problems = [f"README.md: {problem}" for problem in wrong_readme()] + missing_pages_in_sources()
    for path in markdown_files():
        whole = path.read_text(encoding="utf-8")
        text = _FENCE.sub("", whole)
        wrong = wrong_links(path, text) + wrong_paths(path, text, folders) + wrong_quotes(whole)
        notes = _NOT_OURS.findall(text) + [name for name in _REFERENCE.findall(text) if not (ROOT / f"docs/{name}.md").exists()]
        wrong += [f"{note} is not part of the repository" for note in notes]
        problems += [f"{path.relative_to(ROOT)}: {problem}" for problem in wrong]
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
