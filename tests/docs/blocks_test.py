"""Gives each HCL block of the manual to the program, and checks that each page about jobs begins with an example.

A block's first word says what it is. A part of a job is completed to a whole job, which must be valid without warnings."""

from __future__ import annotations

import pathlib
import re
import sys
import tempfile

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / "e2e")]

import machines  # noqa: E402
import page  # noqa: E402
import support  # noqa: E402
from examples_test import Reader  # noqa: E402
from namespaces import isolate_or_skip  # noqa: E402

BLOCK = re.compile(r"^ *```hcl\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)
IN_TASK = {"action", "artifact", "csi_plugin", "env", "identity", "resources", "secret", "template"}
IN_GROUP = {"constraint", "network", "restart", "service", "task", "update"}
COMMANDS = {"job": "job validate", "variable": "job validate", "name": "namespace apply", "node_pool": "node pool apply",
            "type": "volume create"}
POLICIES = {"namespace", "path"}  # the tests of their pages apply them
AGENT = 'data_dir = "/var/lib/nomad"\nclient { enabled = true }\n'


def task_with(text: str) -> str:
    return f'task "main" {{\ndriver = "docker"\nconfig {{ image = "example/main:1" }}\n{text}}}\n'


def job_with(group: str) -> str:
    port = "" if "network {" in group else 'network {\nport "http" {}\n}\n'
    task = "" if 'task "main"' in group else task_with("")
    return f'job "example" {{\ngroup "example" {{\n{group}{port}{task}}}\n}}\n'


def completed(block: str) -> tuple[str, str]:
    """Returns the command that checks the block, and the file for it. An unknown block is taken for an agent's settings."""
    word = block.split()[0]
    if word in COMMANDS:
        return COMMANDS[word], block
    if word in IN_TASK:
        return "job validate", job_with(task_with(block))
    if word in IN_GROUP:
        return "job validate", job_with(block)
    if word == "group":
        return "job validate", job_with(block[block.index("{") + 1:block.rindex("}")])
    return "config validate agent.hcl", f"client {{\n{block}}}\n" if word == "server_join" else block


def error_of(reader: Reader, block: str) -> str:
    command, text = completed(block)
    if error := reader.do(page.File(0, "block.hcl", text)):
        return error
    code, printed = reader.machine("").type(f"nomad {command} block.hcl")
    return f"exit code {code}:\n{printed}" if code or "Job Warnings" in printed else ""


def problems(reader: Reader) -> list[str]:
    for step in (page.File(0, "agent.hcl", AGENT), page.Command(0, "", "nomad agent -dev-vault", []),
                 page.Command(0, "", "nomad node status", ["...", "... ready"])):
        if error := reader.do(step):
            return [error]
    found = [f"an invalid block passes: {block}" for block in ('restart { mode = "never" }\n', "servr {}\n")
             if not error_of(reader, block)]
    for path in sorted((page.ROOT / "docs").rglob("*.md")):
        text = path.read_text(encoding="utf-8")
        if path.parent.name == "jobs" and path.name != "README.md" and "```" not in re.split(r"\n(?:## |\| )", text)[0]:
            found.append(f"{path}: no example comes before the first section or table")
        for block in BLOCK.finditer(text):
            if block[1].split()[0] not in POLICIES and (error := error_of(reader, block[1])):
                found.append(f"{path}:{len(text[:block.start(1)].splitlines())}: {error}")
    return found


def main() -> int:
    isolate_or_skip()
    machines.make_network()
    folder = pathlib.Path(tempfile.mkdtemp(prefix="nomad-docs-"))
    try:
        found = problems(Reader(page.ROOT / "docs/README.md", folder))
    finally:
        support.remove_folder(folder)
    for problem in found:
        print(problem)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
