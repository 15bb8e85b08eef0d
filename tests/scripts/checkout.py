"""A small git repository in which a copy of one of the project's scripts runs."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class TestCase(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix="nomad-scripts-")
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)
        # Remove the GIT_* variables, which point to the real repository when a git hook runs the tests.
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
        self.run_here("git", "init", "--quiet", code=0)
        self.write(".gitignore", "/build/\n")
        self.program("scripts/setup", "")

    def write(self, name: str, text: str) -> pathlib.Path:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
        return path

    def program(self, name: str, shell: str) -> None:
        """Writes a shell script that stands in for a program."""
        self.write(name, f"#!/bin/sh\n{shell}\n").chmod(0o755)

    def copy(self, *names: str) -> None:
        for name in names:
            shutil.copy(ROOT / name, self.root / name)

    def commit(self) -> str:
        """Commits all files and returns the commit hash."""
        self.run_here("git", "add", "--all", code=0)
        self.run_here("git", "-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgSign=false",
                      "commit", "--quiet", "--no-verify", "--allow-empty", "--message=change", code=0)
        return self.run_here("git", "rev-parse", "HEAD", code=0).strip()

    def run_here(self, *command: str, code: int) -> str:
        """Runs a command in the repository, checks its exit code, and returns all that it printed."""
        done = subprocess.run(command, cwd=self.root, env=self.environment, check=False, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout
