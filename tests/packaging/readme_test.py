"""Runs the README's two commands on the current commit, in a minimal root that has only apt, git, and this machine's GCC,
CMake and Python.

The root shares this machine's compiler cache. It has network access only while packages are installed.
"""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "e2e"))

import namespaces  # noqa: E402
import roots  # noqa: E402
import skips  # noqa: E402
import traces  # noqa: E402
from support import ROOT, SIMULATOR  # noqa: E402

OWN_PROCESSES = ["unshare", "--pid", "--fork", "--kill-child"]
# A client assigns ports only on the default route's interface, so add a dummy route.
NO_NETWORK = ["unshare", "--net", "sh", "-ec", """
ip link set lo up
ip link add eth0 up type veth peer name unused
ip link set unused up
ip address add 10.0.0.2/24 dev eth0
ip route add default dev eth0
ip route add unreachable 169.254.0.0/16
exec "$@"
""", "no-network"]
ONE_JOB = """
scripts/run nomad agent -dev -config ../no-clouds.hcl &
agent=$!
until build/release/bin/nomad node status 2>/dev/null | grep -w ready; do kill -0 $agent; sleep 1; done
scripts/run nomad job run scenarios/jobs/hello.nomad
scripts/run nomad alloc logs -job hello | grep 'hello from hello.greeters'
kill -INT $agent
wait $agent || [ $? -eq 1 ] # an agent that is interrupted and does not leave exits with 1
"""


@unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)
class Readme(unittest.TestCase):
    def follow_the_readme(self, release: int) -> pathlib.Path:
        root = roots.make(self, release, "apt", "git")
        roots.add_toolchain(root)
        subprocess.run(["git", "clone", "--quiet", "--no-hardlinks", ROOT, root / "root/nomad"], check=True)
        (root / "root/no-clouds.hcl").write_text(roots.NO_CLOUDS, encoding="utf-8")
        cache = subprocess.run(["ccache", "--get-config", "cache_dir"], check=True, capture_output=True, text=True).stdout.strip()
        os.makedirs(cache, exist_ok=True)
        shell = [*OWN_PROCESSES, *roots.enter(root, cache, "/root/.cache/ccache"), "bash", "-exc"]
        for network, commands in (([], "scripts/run nomad version"), (NO_NETWORK, ONE_JOB),
                                  ([], "scripts/test -N >/dev/null"), (NO_NETWORK, "scripts/test")):
            done = subprocess.run([*network, *shell, f"cd nomad\n{commands}"], stdin=subprocess.DEVNULL)
            self.assertEqual(done.returncode, 0, commands)
        return root

    def test_debian_12(self) -> None:
        self.follow_the_readme(12)

    def test_debian_13(self) -> None:
        root = self.follow_the_readme(13)
        traces.assert_same(self, [SIMULATOR], [*roots.enter(root, ROOT), "nomad/build/release/bin/nomad-sim"])


if __name__ == "__main__":
    skips.main()
