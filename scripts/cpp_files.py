"""Compiler flags for each C++ file, and a cache of files that passed a check. Used by tidy.py and headers.py."""
import functools
import hashlib
import json
import os
import pathlib
import re
import shlex
import subprocess
from collections.abc import Iterable

ROOT = pathlib.Path(__file__).resolve().parent.parent
BUILD = ROOT / "build/release"
REMEMBERED = 20_000
INCLUDE = re.compile(r'^\s*#\s*include\s*["<]([^">]+)[">]', re.MULTILINE)


def flags_by_folder() -> dict[str, tuple[str, ...]]:
    """Returns the compiler flags of each folder in the release build."""
    out: dict[str, tuple[str, ...]] = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        source = pathlib.Path(entry["file"])
        if source.name.startswith("cmake_pch"):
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
                # A folder may also contain a build tool with fewer flags, so keep the longest list.
                folder = str(one.parent.relative_to(ROOT))
                out[folder] = max(out.get(folder, ()), tuple(flags), key=len)
    return out


def flags_of(file: str, known: dict[str, tuple[str, ...]]) -> tuple[str, ...]:
    """Returns the flags of the nearest parent folder. A header-only folder uses the flags of a sibling."""
    for folder in pathlib.PurePosixPath(file).parents:
        near = [name for name in known if name == str(folder) or name.startswith(f"{folder}/")]
        if near:
            return known[min(near)]
    return known[min(known)]


def flags_for(files: Iterable[str]) -> dict[str, tuple[str, ...]]:
    """Returns the flags of each file. Configures the release build if necessary."""
    subprocess.run([ROOT / "scripts/build", "release", "build.ninja"], check=True, stdout=subprocess.DEVNULL,
                   stderr=subprocess.DEVNULL)
    known = flags_by_folder()
    out = {file: flags_of(file, known) for file in files}
    # These include generated tables, which the other targets of their folder do not see.
    for file in out.keys() & {"simulator/mutants/hunts.cpp", "simulator/mutants/known_bugs.cpp"}:
        subprocess.run([ROOT / "scripts/build", "release", "simulator_mutants_sources"], check=True, stdout=subprocess.DEVNULL)
        out[file] += (f"-I{BUILD / 'simulator/mutants'}",)
    return out


@functools.cache
def digest_and_includes(file: str) -> tuple[str, list[str]]:
    text = (ROOT / file).read_bytes()
    names = INCLUDE.findall(text.decode(errors="replace"))
    return hashlib.sha256(text).hexdigest(), [name for name in names if (ROOT / name).is_file()]


@functools.cache
def files_read_by(file: str) -> frozenset[str]:
    """Returns the file and the project's headers that it includes, directly or not."""
    seen: set[str] = set()
    waiting = [file]
    while waiting:
        one = waiting.pop()
        if one not in seen:
            seen.add(one)
            waiting += digest_and_includes(one)[1]
    return frozenset(seen)


class CleanFiles:
    """Records the files that passed a check, in the user's cache folder.

    An entry is invalidated by a change to the file, its includes, its flags, `settings`, or the version of `package` or
    of a library."""

    def __init__(self, name: str, package: str, settings: str, flags: dict[str, tuple[str, ...]]) -> None:
        packages = subprocess.run(["dpkg-query", "-W", "-f", "${Package} ${Version}\n", "*-dev", package],
                                  capture_output=True, text=True).stdout
        self._common = packages + settings
        self._keys = {file: self._key(file, flags[file]) for file in flags}
        self._path = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "nomad" / name
        self._remembered = self._path.read_text().split() if self._path.exists() else []
        self._clean = set(self._remembered)

    def __contains__(self, file: str) -> bool:
        return self._keys[file] in self._clean

    def add(self, files: Iterable[str]) -> None:
        """Records that `files` passed. Writes the cache immediately, so that an interrupted run keeps its results."""
        self._clean.update(self._keys[file] for file in files)
        current = [key for key in self._keys.values() if key in self._clean]
        self._path.parent.mkdir(parents=True, exist_ok=True)
        new = self._path.with_suffix(f".{os.getpid()}")
        new.write_text("\n".join(list(dict.fromkeys(current + self._remembered))[:REMEMBERED]))
        new.replace(self._path)

    def _key(self, file: str, flags: tuple[str, ...]) -> str:
        parts = [self._common, file, *(f.replace(str(ROOT), "") for f in flags)]
        parts += [f"{name} {digest_and_includes(name)[0]}" for name in sorted(files_read_by(file))]
        return hashlib.sha256("\n".join(parts).encode()).hexdigest()
