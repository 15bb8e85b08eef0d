#!/usr/bin/env python3
"""Runs clang-tidy over C++ files:  tidy.py FILE...

Reading the headers takes longer than looking at a source, so that files are put together and looked at as one. What was
found clean is remembered in the user's cache folder, until the file, something that it includes, .clang-tidy, or a
package that it is compiled with changes.
"""
import bisect
import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parent.parent
BUILD = ROOT / "build/release"
TOOL = "clang-tidy-19"
# What the build says to Clang, too (CMakeLists.txt).
WARNINGS = ["-Wall", "-Wextra", "-Wno-missing-field-initializers", "-Wno-missing-designated-field-initializers",
            "-Wno-deprecated-declarations", "-Wno-ignored-gch"]
FILES_AT_ONCE = 160
REMEMBERED = 20_000
INCLUDE = re.compile(r'^\s*#\s*include\s*["<]([^">]+)[">]', re.MULTILINE)
FINDING = re.compile(r"^(/[^:]+):(\d+):\d+: (?:warning|error): ")


class Unit(NamedTuple):
    """Files that are looked at as one, and how they are compiled."""
    files: list[str]
    flags: tuple[str, ...]


def flags_by_folder() -> dict[str, tuple[str, ...]]:
    """How the sources of each folder are compiled, as the release build has it."""
    out: dict[str, tuple[str, ...]] = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        source = pathlib.Path(entry["file"])
        if "_verify_interface_header_sets" in entry["file"] or source.name.startswith("cmake_pch"):
            continue
        words = shlex.split(entry["command"])
        flags = [w for w in words if w.startswith(("-D", "-U", "-I", "-std="))]
        for name in ("-isystem", "-include"):
            flags += [f for i, w in enumerate(words) if w == name for f in (name, words[i + 1])]
        sources = [source]
        if source.name.startswith("unity_"):
            sources = [ROOT / name for name in INCLUDE.findall(source.read_text())]
        for one in sources:
            if one.is_relative_to(ROOT) and not one.is_relative_to(ROOT / "build"):
                # A folder may also hold a program of the build's own, which is told less.
                folder = str(one.parent.relative_to(ROOT))
                out[folder] = max(out.get(folder, ()), tuple(flags), key=len)
    return out


def flags_of(file: str, known: dict[str, tuple[str, ...]]) -> tuple[str, ...]:
    """Those of the nearest folder above the file; a folder of headers alone has those of a neighbour."""
    for folder in pathlib.PurePosixPath(file).parents:
        near = [name for name in known if name == str(folder) or name.startswith(f"{folder}/")]
        if near:
            return known[min(near)]
    return known[min(known)]


class Keys:
    """Names what a finding about a file depends on."""

    def __init__(self) -> None:
        packages = subprocess.run(["dpkg-query", "-W", "-f", "${Package} ${Version}\n", "*-dev", TOOL],
                                  capture_output=True, text=True).stdout
        own = pathlib.Path(__file__).read_text()
        self._common = packages + own + (ROOT / ".clang-tidy").read_text()
        self._includes: dict[str, tuple[str, list[str]]] = {}

    def _read(self, file: str) -> tuple[str, list[str]]:
        if file not in self._includes:
            text = (ROOT / file).read_bytes()
            names = INCLUDE.findall(text.decode(errors="replace"))
            self._includes[file] = (hashlib.sha256(text).hexdigest(), [n for n in names if (ROOT / n).is_file()])
        return self._includes[file]

    def of(self, file: str, flags: tuple[str, ...]) -> str:
        seen: set[str] = set()
        waiting = [file]
        while waiting:
            one = waiting.pop()
            if one not in seen:
                seen.add(one)
                waiting += self._read(one)[1]
        parts = [self._common, file, *(f.replace(str(ROOT), "") for f in flags)]
        parts += [f"{name} {self._read(name)[0]}" for name in sorted(seen)]
        return hashlib.sha256("\n".join(parts).encode()).hexdigest()


def look_at(unit: Unit) -> tuple[set[str], str]:
    """The files with findings, and the findings as text."""
    # Sources are copied into one file, for what is only included is looked at less closely.
    lines: list[str] = []
    starts: list[int] = []
    for file in unit.files:
        starts.append(len(lines))
        is_header = file.endswith(".hpp")
        lines += [f'#include "{file}"'] if is_header else (ROOT / file).read_text().split("\n")
    name = hashlib.sha256("\n".join(unit.files).encode()).hexdigest()[:16]
    together = ROOT / "build/lint" / f"{name}.cpp"
    together.parent.mkdir(parents=True, exist_ok=True)
    together.write_text("\n".join(lines) + "\n")
    headers = "|".join(re.escape(file) for file in unit.files if file.endswith(".hpp"))
    done = subprocess.run([TOOL, "--quiet", f"--config-file={ROOT / '.clang-tidy'}", f"--header-filter=/({headers})$",
                           str(together), "--", *unit.flags, *WARNINGS], capture_output=True, text=True, cwd=ROOT)
    if "[clang-diagnostic-error" in done.stdout and len(unit.files) > 1:
        # Two files that have the same names do not go together.
        half = len(unit.files) // 2
        first, second = (look_at(Unit(part, unit.flags)) for part in (unit.files[:half], unit.files[half:]))
        return first[0] | second[0], first[1] + second[1]

    def place(found: re.Match[str]) -> str:
        line = int(found.group(1)) - 1
        which = bisect.bisect_right(starts, line) - 1
        return f"{ROOT / unit.files[which]}:{line - starts[which] + 1}:"

    text = re.sub(re.escape(str(together)) + r":(\d+):", place, done.stdout)
    wrong = {os.path.relpath(found.group(1), ROOT) for line in text.splitlines() if (found := FINDING.match(line))}
    if done.returncode != 0 and not wrong:
        return set(unit.files), text + done.stderr
    return wrong, text.replace(f"{ROOT}/", "") if wrong else ""


def units_of(files: dict[str, tuple[str, ...]]) -> list[Unit]:
    groups: dict[tuple[str, ...], list[str]] = {}
    for file, flags in sorted(files.items()):
        # Tests of different folders have many names in common.
        apart = os.path.dirname(file) if file.startswith("tests/") else ""
        groups.setdefault((apart, *flags), []).append(file)
    out = []
    for (_, *words), group in groups.items():
        parts = -(-len(group) // FILES_AT_ONCE)
        out += [Unit(group[i * len(group) // parts:(i + 1) * len(group) // parts], tuple(words)) for i in range(parts)]
    return sorted(out, key=lambda unit: -len(unit.files))


def main() -> int:
    subprocess.run([ROOT / "scripts/build", "release", "build.ninja"], check=True, stdout=subprocess.DEVNULL,
                   stderr=subprocess.DEVNULL)
    known = flags_by_folder()
    flags = {file: flags_of(file, known) for file in sys.argv[1:]}
    keys = Keys()
    key_of = {file: keys.of(file, flags[file]) for file in flags}
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "nomad/lint"
    remembered = cache.read_text().split() if cache.exists() else []
    clean = set(remembered)
    units = units_of({file: flags[file] for file in flags if key_of[file] not in clean})
    wrong: set[str] = set()
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        for unit, (found, text) in zip(units, pool.map(look_at, units)):
            print(text, end="", flush=True)
            wrong |= found
            clean |= {key_of[file] for file in unit.files if file not in found}
    now = [key for file, key in key_of.items() if key in clean]
    cache.parent.mkdir(parents=True, exist_ok=True)
    new = cache.with_suffix(f".{os.getpid()}")
    new.write_text("\n".join(list(dict.fromkeys(now + remembered))[:REMEMBERED]))
    new.replace(cache)
    return 1 if wrong else 0


sys.exit(main())
