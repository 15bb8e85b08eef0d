"""Makes the Debian package of the build under test."""

from __future__ import annotations

import atexit
import fcntl
import os
import pathlib
import shutil
import subprocess
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]


def make_package() -> pathlib.Path:
    """Returns NOMAD_PACKAGE, or a new package beside its tarball. They are copies, because other tests use build/package too."""
    if given := os.environ.get("NOMAD_PACKAGE"):
        return pathlib.Path(given)
    build = pathlib.Path(os.environ["NOMAD_BIN"]).resolve().parents[1]
    folder = tempfile.mkdtemp(prefix="nomad-package-")
    atexit.register(shutil.rmtree, folder)
    with open(ROOT / "build/package.lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        subprocess.run([ROOT / "scripts/package", "--programs", build], check=True, stdout=subprocess.DEVNULL)
        shutil.copytree(ROOT / "build/package", folder, dirs_exist_ok=True)
    return next(pathlib.Path(folder).glob("*.deb"))
