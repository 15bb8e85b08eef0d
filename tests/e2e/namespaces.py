"""Runs a test in network, process and mount namespaces of its own, which end with all that is in them."""

from __future__ import annotations

import os
import subprocess
import sys

import skips

_MARK = "NOMAD_TEST_ISOLATED"


def isolate() -> bool:
    """Called first thing in a test's `__main__`: runs the program again in its namespaces. False where only root can."""
    if os.environ.get(_MARK):
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        subprocess.run(["mount", "-t", "tmpfs", "own", "/run"], check=True)  # where networks have their names
        return True
    if os.geteuid() != 0:
        return False
    os.environ[_MARK] = "1"
    os.execvp("unshare", ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc",
                          sys.executable, *sys.argv])


def isolate_or_skip() -> None:
    """The same for a test that can do nothing without its namespaces."""
    if not isolate():
        skips.skip_all("needs root, for namespaces")
