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
    """Returns whether this process can create namespaces. Ordinary users and root in an unprivileged container
    cannot."""
    return subprocess.run(["unshare", "--mount", "--net", "--pid", "--fork", "true"], stderr=subprocess.DEVNULL).returncode == 0


def isolate() -> bool:
    """Re-executes the program in private namespaces, or returns False if they are unavailable. Call this at the start
    of the test's `__main__`."""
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
