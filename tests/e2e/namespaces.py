"""Runs a test in private network, PID and mount namespaces, which are destroyed when it exits."""

from __future__ import annotations

import functools
import os
import subprocess
import sys

import skips

_MARK = "NOMAD_TEST_ISOLATED"
NEEDED = "needs mounts and namespaces"  # the skip reason


@functools.cache
def possible() -> bool:
    """False for an ordinary user, and for root in a container that is not privileged."""
    return subprocess.run(["unshare", "--mount", "--net", "--pid", "--fork", "true"], stderr=subprocess.DEVNULL).returncode == 0


def isolate() -> bool:
    """Called first thing in a test's `__main__`: runs the program again in its namespaces, if that is possible."""
    if os.environ.get(_MARK):
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        subprocess.run(["mount", "-t", "tmpfs", "own", "/run"], check=True)  # named network namespaces live here
        return True
    if not possible():
        return False
    os.environ[_MARK] = "1"
    os.execvp("unshare", ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc",
                          sys.executable, *sys.argv])


def isolate_or_skip() -> None:
    """Like isolate(), but skips the test if namespaces are unavailable."""
    if not isolate():
        skips.skip_all(NEEDED)
