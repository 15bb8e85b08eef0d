"""Creates minimal Debian root file systems and runs commands in them."""

from __future__ import annotations

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

RELEASES = {12: "bookworm", 13: "trixie"}
# Disable the cloud fingerprinters, which would query the cloud metadata address.
NO_CLOUDS = 'client {\n  options = { "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }\n}\n'

# This script runs a command in a root file system. It mounts only in the command's own namespace, so deleting the root
# does not affect /dev or a shared folder. It moves the root to /, because a process in a plain chroot cannot create
# user namespaces.
_ENTER = """
set -e
root=$1 shared=$2 inside=$3
shift 3
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount --rbind /sys "$root/sys"
mount --rbind /dev "$root/dev"
mkdir -p "$root/$inside"
mount --bind "$shared" "$root/$inside"
cd "$root"
mount --no-mtab --move . /
exec chroot . env --chdir=/root -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 "$@"
"""


def make(test: unittest.TestCase, release: int, variant: str, *packages: str) -> pathlib.Path:
    """Creates a root file system with mmdebstrap's `variant` and the given packages. It is deleted after the test."""
    folder = tempfile.TemporaryDirectory(prefix="bare-debian-")
    test.addCleanup(folder.cleanup)
    root = pathlib.Path(folder.name, "root")
    subprocess.run(["mmdebstrap", "--quiet", f"--variant={variant}", "--dpkgopt=force-unsafe-io",
                    *(f"--include={package}" for package in packages), RELEASES[release], root], check=True)
    (root / "etc").mkdir(exist_ok=True)
    shutil.copy("/etc/hosts", root / "etc")
    return root


def add_toolchain(root: pathlib.Path) -> None:
    """Copies this machine's GCC, CMake and Python into `root`. Each must be installed in a folder of its own."""
    def gcc_file(name: str) -> pathlib.Path:
        return pathlib.Path(subprocess.check_output(["g++", f"-print-file-name={name}"], text=True).strip()).resolve()

    programs = {name: pathlib.Path(shutil.which(name) or name).resolve() for name in ("g++", "gcc", "cmake", "ctest")}
    programs["python3"] = pathlib.Path(sys.executable).resolve()
    # libgcc.a is in PREFIX/lib/gcc/TARGET/VERSION.
    prefixes = [gcc_file("libgcc.a").parents[4], programs["cmake"].parents[1], programs["python3"].parents[1]]
    for prefix in prefixes:
        if prefix in map(pathlib.Path, ("/", "/usr", "/usr/local")):
            raise RuntimeError(f"GCC, CMake or Python is installed in {prefix}, and cannot be copied alone")
        parent = root / prefix.parent.relative_to("/")
        parent.mkdir(parents=True, exist_ok=True)
        subprocess.run(["cp", "--archive", prefix, parent], check=True)
    for name, program in programs.items():
        if any(program.is_relative_to(prefix) for prefix in prefixes):
            (root / "usr/local/bin" / name).symlink_to(program)
        else:  # a wrapper script
            shutil.copy2(program, root / "usr/local/bin" / name)
    (root / "etc/ld.so.conf.d/00-gcc.conf").write_text(f"{gcc_file('libstdc++.so.6').parent}\n", encoding="utf-8")
    subprocess.run(["ldconfig", "-r", root], check=True)


def enter(root: pathlib.Path, shared: str, inside: str = "") -> list[str]:
    """Returns the prefix that runs a command in `root`. The host folder `shared` is mounted at `inside`, or at the same
    path."""
    return ["unshare", "--mount", "sh", "-c", _ENTER, "enter", str(root), shared, inside or shared]
