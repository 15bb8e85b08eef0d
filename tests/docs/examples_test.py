"""Runs the examples on a page of the manual and compares their output with the page.

    python3 tests/docs/examples_test.py docs/operating/install.md
"""

from __future__ import annotations

import os
import pathlib
import re
import shutil
import sys
import tempfile
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / "e2e")]

import machines  # noqa: E402
import output  # noqa: E402
import page  # noqa: E402
import skips  # noqa: E402
import support  # noqa: E402
from namespaces import isolate_or_skip  # noqa: E402

PROGRAMS = {"nomad": "NOMAD_BIN", "nomad-sim": "NOMAD_SIM_BIN"}
VAULT = os.environ.get("VAULT_BIN") or shutil.which("vault")
# Read-only commands are retried until their output matches, because registrations, job starts and elections take time.
LOOKS = re.compile(r"^(scripts/run )?(nomad (\w+ )?status|nomad service |nomad server members|nomad alloc (logs|checks)|curl |"
                   r"grep |nomad operator .*(list-peers|health|problems))")
GOES_ON = re.compile(r"^(scripts/run( nomad agent .*)?|nomad agent .*)$")
PATIENCE = float(os.environ.get("DOCS_PATIENCE", "60"))


class Reader:
    """Runs the steps of one page."""

    def __init__(self, path: pathlib.Path, folder: pathlib.Path) -> None:
        self._path = path
        self._folder = folder
        # A page that uses only one machine does not name it.
        self._addresses = page.machines(path.read_text(encoding="utf-8")) or {"": "10.0.0.1"}
        self._machines: dict[str, machines.Machine] = {}
        self._ids = output.Ids()

    def machine(self, name: str) -> machines.Machine:
        if name not in self._machines:
            programs = {program: os.environ[variable] for program, variable in PROGRAMS.items()}
            if VAULT:
                programs["vault"] = VAULT
            self._machines[name] = machines.Machine(name or "debian", self._addresses[name],
                                                    self._folder / (name or "debian"), programs)
        return self._machines[name]

    def seen(self, shown: str) -> str:
        """Maps an ID shown on the page to the actual ID in this run."""
        return self._ids.put_into(shown)

    def all_machines(self) -> list[machines.Machine]:
        return list(self._machines.values())

    def do(self, step: page.File | page.Command) -> str:
        """Runs a step. Returns an error message, or an empty string on success."""
        if isinstance(step, page.File):
            return self._write(step)
        machine = self.machine(step.machine)
        if step.interrupt:
            machine.interrupt()
            return ""
        command = self._ids.put_into(step.text)
        if GOES_ON.match(command) and not command.endswith("&"):
            machine.start(command)
            step.shown = step.shown or ["...", "==> Nomad agent started! ..."]
            return self._wait(step, lambda: (0, machine.shown()), beginning=True)
        if LOOKS.match(command) and step.shown:
            return self._wait(step, lambda: machine.type(command))
        code, printed = machine.type(command)
        if step.shown and not output.fits(step.shown, printed, self._ids):
            return self._differs(step, printed)
        # `job plan` exits with 1 if something would change.
        fails_on_page = command.startswith("nomad job plan") or any("rror" in line for line in step.shown)
        return "" if code == 0 or fails_on_page else f"exit code {code}:\n{printed}"

    def _write(self, file: page.File) -> str:
        # The page does not specify which machine needs the file, so write it to all of them.
        for name in self._addresses:
            machine = self.machine(name)
            (machine.work / "written").write_text(file.text, encoding="utf-8")
            code, printed = machine.type(f"mkdir -p $(dirname {file.name}) && mv written {file.name}")
            if code:
                return printed
        return ""

    def _wait(self, step: page.Command, look, beginning: bool = False) -> str:  # type: ignore[no-untyped-def]
        end = time.monotonic() + PATIENCE
        while True:
            _, printed = look()
            if output.fits(step.shown, printed, self._ids, beginning):
                return ""
            if time.monotonic() > end:
                return self._differs(step, printed)
            time.sleep(0.2)

    @staticmethod
    def _differs(step: page.Command, printed: str) -> str:
        return "the page shows\n  " + "\n  ".join(step.shown) + "\nbut the output was\n  " + "\n  ".join(
            printed.strip("\n").split("\n")[-60:])


def main() -> int:
    path = pathlib.Path(sys.argv[1]).resolve()
    # Skip the steps that continue from another page. tls_under_load_test.py runs them.
    steps = [step for step in page.steps(path) if not step.after]
    if not any(isinstance(step, page.Command) for step in steps):
        print(f"{path} has no commands to run")
        return 1
    if not VAULT and any(isinstance(step, page.Command) and step.text.startswith("vault ") for step in steps):
        skips.skip_all("needs the program vault")
    isolate_or_skip()
    machines.make_network()
    folder = pathlib.Path(tempfile.mkdtemp(prefix="nomad-docs-"))
    try:
        reader = Reader(path, folder)
        for step in steps:
            begun = time.monotonic()
            wrong = reader.do(step)
            what = step.name if isinstance(step, page.File) else step.text or "^C"
            print(f"{path.name}:{step.line}: {what}  [{time.monotonic() - begun:.1f} s]", flush=True)
            if wrong:
                print(wrong)
                return 1
    finally:
        support.remove_folder(folder)
    return 0


if __name__ == "__main__":
    sys.exit(main())
