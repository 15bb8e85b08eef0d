"""This program has every command of HashiCorp's Nomad, with the same flags.

The commands and flags come from the help and completion of OTHER_NOMAD_BIN. The test is skipped if it is not set."""

from __future__ import annotations

import os
import re
import subprocess
from typing import Iterator

from commands_test import OTHER, main, support

# Commands that Nomad's help does not list. Most are legacy aliases.
UNLISTED = ["alloc-status", "check", "client-config", "debug", "eval-status", "exec", "fs", "init", "inspect", "logs",
            "node-drain", "node-status", "plan", "run", "server-force-leave", "server-join", "server-members", "start", "stop",
            "validate", "operator client-state"]
NOT_COMPARED = ("-autocomplete", "-eventlog")  # top-level flags and Windows-only flags


class FlagsTest(support.TestCase):
    def printed(self, program: str, *arguments: str, **environment: str) -> str:
        return subprocess.run([program, *arguments], env={**os.environ, **environment}, cwd=self.folder, text=True, check=False,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              timeout=support.PATIENCE).stdout

    def completed_flags(self, program: str, words: list[str]) -> set[str]:
        offered = self.printed(program, COMP_LINE=" ".join(["nomad", *words, "-"])).split()
        return {word for word in offered if re.fullmatch(r"-\w[\w-]*", word)}

    def their_commands(self, words: list[str]) -> Iterator[tuple[list[str], set[str]]]:
        """Yields the command and all its subcommands, each with its flags."""
        text = self.printed(OTHER, *words, "-help")
        own, _, listed = text.partition("Subcommands:\n" if words else "commands:\n")
        named = set(re.findall(r"^\s+(-\w[\w-]*)", own, re.MULTILINE))
        if words:
            yield words, named if listed else named | self.completed_flags(OTHER, words)
        for word in re.findall(r"^    ([a-z][a-z-]*)  ", listed, re.MULTILINE):
            if word != "windows":
                yield from self.their_commands([*words, word])

    def refuses(self, program: str, words: list[str], flag: str) -> bool:
        """Returns True if the command rejects `flag` as undefined. An extra invalid flag prevents the command from
        running."""
        answer = self.printed(program, *words, flag + "=1", "-no-such-flag")
        return re.search(rf"not defined: {flag}(\s|$)", answer) is not None

    def test_no_command_and_no_flag_is_missing(self) -> None:
        theirs = [one for start in ["", *UNLISTED] for one in self.their_commands(start.split())]
        self.assertGreater(len(theirs), 200)
        missing = []
        for words, flags in theirs:
            # An unknown command prints its parent's usage, and an alias prints the usage of its target.
            usage = self.printed(support.NOMAD, *words, "-help").splitlines()[0]
            if not usage.startswith("Usage:") or (len(words) > 1 and words[-1] not in usage.split()):
                missing.append(" ".join(words))
                continue
            for flag in sorted(flags - self.completed_flags(support.NOMAD, words) - {"-h", "-help"}):
                if not flag.startswith(NOT_COMPARED) and self.refuses(support.NOMAD, words, flag) \
                        and not self.refuses(OTHER, words, flag):
                    missing.append(" ".join([*words, flag]))
        print(f"{len(theirs)} commands and {sum(len(flags) for _, flags in theirs)} flags were compared")
        self.assertFalse(missing)


if __name__ == "__main__":
    main()
