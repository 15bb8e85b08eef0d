"""Creates minimal Debian root file systems and runs commands in them."""

from __future__ import annotations

import pathlib
import shutil
import subprocess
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
exec chroot . env --chdir=/root -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 "$@"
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


def enter(root: pathlib.Path, shared: str, inside: str = "") -> list[str]:
    """Returns the prefix that runs a command in `root`. The host folder `shared` is mounted at `inside`, or at the same
    path."""
    return ["unshare", "--mount", "sh", "-c", _ENTER, "enter", str(root), shared, inside or shared]
