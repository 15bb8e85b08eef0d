"""Builds nomad-sim with mutants. Mutated libraries are compiled from copies, and the rest come from the release
build."""
import concurrent.futures
import pathlib
import shlex
import shutil
import subprocess

from . import sample, sites
from .sites import Mutant

SWITCH = "simulator/mutants/mechanical.hpp"


class Failed(Exception):
    """A compiler or linker error."""


def write_copies(root: pathlib.Path, copies: pathlib.Path, mutants: list[Mutant]) -> None:
    """Writes the rewritten sources to `copies`. Files without mutants are copied too, because the compiler cache would
    not notice if a copy appeared later and shadowed its original."""
    shutil.rmtree(copies, ignore_errors=True)
    for file, text in sample.sources_in(root, sample.FOLDERS).items():
        (copies / file).parent.mkdir(parents=True, exist_ok=True)
        (copies / file).write_text(sites.rewrite(text, [one for one in mutants if one.file == file]), encoding="utf-8")


def output_of(command: list[str]) -> str:
    return command[command.index("-o") + 1] if "-o" in command else ""


def compile_command(original: list[str], root: pathlib.Path, out: pathlib.Path) -> list[str]:
    """Adapts the release build's command for a unity source to compile the rewritten copies."""
    name = "_".join(pathlib.PurePath(output_of(original)).parts[:2]) + "_" + pathlib.PurePath(original[-1]).stem
    includes = sample.INCLUDE.findall(pathlib.Path(original[-1]).read_text(encoding="utf-8"))
    files = [SWITCH, *(str(pathlib.Path(file).resolve().relative_to(root)) for file in includes)]
    (out / f"{name}.cpp").write_text("".join(f'#include "{file}"\n' for file in files), encoding="utf-8")
    command = [word.replace(output_of(original), str(out / f"{name}.o")) for word in original[:-1]]
    first_include = next(at for at, word in enumerate(command) if word.startswith("-I"))
    command[first_include:first_include] = [f"-I{out / 'sources'}", "-w"]
    return [*command, str(out / f"{name}.cpp")]


def link_command(original: list[str], objects: list[str], program: pathlib.Path) -> list[str]:
    archives = [word for word in original if word.endswith(".a") and sample.is_below(word, sample.FOLDERS)]
    command = [word for word in original if word not in (":", "&&", *archives)]
    at = command.index("-o")
    command[at:at + 2] = [*objects, "-o", str(program)]
    return command


def build(root: pathlib.Path, out: pathlib.Path, mutants: list[Mutant], jobs: int) -> pathlib.Path:
    """Builds nomad-sim with the mutants and returns its path. The release build must be up to date."""
    release = root / "build/release"

    def run(command: list[str]) -> str:
        done = subprocess.run(command, cwd=release, capture_output=True, text=True, errors="replace", check=False)
        if done.returncode != 0:
            errors = [line for line in done.stderr.splitlines() if "error" in line or "required from here" in line]
            raise Failed("\n".join(errors[:40]) or done.stderr)
        return done.stdout

    commands = [shlex.split(line) for line in run(["ninja", "-t", "commands", "nomad-sim"]).splitlines()]
    write_copies(root, out / "sources", mutants)
    compiles = [compile_command(command, root, out) for command in commands
                if "/Unity/" in output_of(command) and sample.is_below(output_of(command), sample.FOLDERS)]
    if not compiles:
        raise Failed("build/release is not a unity build")
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        list(pool.map(run, reversed(compiles)))  # the largest library first
    program = out / "nomad-sim"
    link = next(command for command in commands if output_of(command) == "bin/nomad-sim")
    run(link_command(link, [output_of(command) for command in compiles], program))
    return program
