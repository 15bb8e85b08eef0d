"""The programs from scripts/package depend only on glibc. Tested on Debian 12 and 13, and on arm64 under emulation.

NOMAD_PACKAGES may name a folder with the output of scripts/package. Otherwise the test runs that script on the build
under test.
"""

from __future__ import annotations

import atexit
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "e2e"))

import namespaces  # noqa: E402
import roots  # noqa: E402
import skips  # noqa: E402
import support  # noqa: E402
import traces  # noqa: E402
from support import NOMAD, ROOT, SIMULATOR, wait_until  # noqa: E402

WORK = pathlib.Path(tempfile.mkdtemp(prefix="nomad-single-file-"))
atexit.register(shutil.rmtree, WORK)
MAX_BYTES = {"nomad": 29_000_000, "nomad-sim": 35_000_000}  # the budgets of docs/internals/performance.md
OLDEST_GLIBC = 34  # minor version: glibc 2.34
GLIBC_FILES = {"libc.so.6", "libm.so.6", "libresolv.so.2", "ld-linux-x86-64.so.2", "ld-linux-aarch64.so.1"}
ARM64_GLIBC = "/usr/aarch64-linux-gnu"  # installed with the cross-compiler
ALONE = "server {\n  enabled = true\n  bootstrap_expect = 1\n}\nclient {\n  enabled = true\n}\n" + roots.NO_CLOUDS
NO_RETRY = "reschedule {\n  attempts = 0\n}"
# The binfmt_misc pattern for arm64 ELF files. The mask ignores the OS ABI and accepts both fixed and
# position-independent executables.
ARM64_MAGIC = r"\x7fELF\x02\x01\x01" + r"\x00" * 9 + r"\x02\x00\xb7\x00"
ARM64_MASK = r"\xff" * 7 + r"\x00" + r"\xff" * 8 + r"\xfe\xff\xff\xff"
# The arm64 agent starts other arm64 programs, so this script registers the emulator with binfmt_misc. It runs in a new
# user namespace, so the host's handlers never change. That requires Linux 6.7; on older kernels the mount fails.
WITH_EMULATOR = """
set -e
until grep -q . /proc/self/gid_map; do sleep 0.1; done
mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
printf %s "$1" | tee /proc/sys/fs/binfmt_misc/register >/dev/null
shift
exec "$@"
"""


def output_of(*command: str | pathlib.Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def setUpModule() -> None:
    """Makes the packages, and unpacks the tarballs into WORK."""
    packages = pathlib.Path(os.environ.get("NOMAD_PACKAGES") or f"{ROOT}/build/package")
    if "NOMAD_PACKAGES" not in os.environ:
        output_of(f"{ROOT}/scripts/package", "--programs", pathlib.Path(NOMAD).resolve().parents[1], "--arm64")
    (package,) = packages.glob("*.deb")
    shutil.copy(package, WORK / "nomad.deb")
    for tarball in packages.glob("*.tar.gz"):
        folder = WORK / tarball.name.removesuffix(".tar.gz").rpartition("-")[2]
        folder.mkdir()
        output_of("tar", "--extract", "--strip-components=1", "--file", tarball, "--directory", folder)


class Files(unittest.TestCase):
    def check(self, architecture: str, machine: str) -> None:
        for name in ("nomad", "nomad-sim"):
            program = WORK / architecture / "bin" / name
            support.tell(f"{name} for {architecture}: {program.stat().st_size} bytes")
            with self.subTest(f"size of {name}"):
                self.assertLessEqual(program.stat().st_size, MAX_BYTES[name])
            self.assertIn(machine, output_of("readelf", "--file-header", program))
            needed = set(re.findall(r"\(NEEDED\).*\[(.*)\]", output_of("readelf", "--dynamic", program)))
            self.assertIn("libc.so.6", needed)
            self.assertLessEqual(needed, GLIBC_FILES)
            # Search the raw bytes instead of readelf's output, to include the supervisor that is embedded in `nomad`.
            versions = {int(minor) for minor in re.findall(rb"GLIBC_2\.(\d+)", program.read_bytes())}
            self.assertEqual(max(versions), OLDEST_GLIBC)
        licences = WORK / architecture / "share/doc/nomad/licences"
        self.assertIn("OpenSSL", (licences / "libssl-dev").read_text(encoding="utf-8"))
        self.assertIn("Apache License", (licences / "Apache-2.0").read_text(encoding="utf-8"))

    def test_amd64(self) -> None:
        self.check("amd64", "X86-64")

    def test_arm64(self) -> None:
        self.check("arm64", "AArch64")


class AgentCase(support.TestCase):
    def run_batch_job(self, server: support.Agent, name: str, driver: str = "raw_exec") -> dict:
        text = support.job(name, "echo hello from $NOMAD_JOB_NAME", "batch", group=NO_RETRY).replace("raw_exec", driver)
        self.run_job(server, name, text)
        (alloc,) = server.in_state(name, "complete")
        self.assertEqual(server.logs(alloc), f"hello from {name}\n")
        return alloc


@unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)
class Amd64(AgentCase):
    def runs_jobs_alone(self, release: int) -> None:
        root = roots.make(self, release, "essential")
        for name in ("nomad", "nomad-sim"):
            shutil.copy(WORK / "amd64/bin" / name, root / "opt")
        self.assertIn("HELD", output_of(*roots.enter(root, ROOT), "/opt/nomad-sim", "--quiet",
                                        f"{ROOT}/scenarios/first-election.yaml"))
        agent = self.agent("alone", ALONE).start(through=roots.enter(root, self.folder), program="/opt/nomad").answers()
        agent.node_is("alone", "ready")
        self.run_batch_job(agent, "plain")
        self.run_batch_job(agent, "isolated", "exec")

        # Artifacts need libcurl, which is not installed. A task event reports this, and no request is made.
        self.run_job(agent, "fetching", kind="batch", group=NO_RETRY,
                     task=f'artifact {{\n  source = "{agent.address}/v1/status/leader"\n}}')
        (alloc,) = agent.in_state("fetching", "failed")
        self.assertIn("libcurl.so.4 cannot be loaded; install libcurl4", str(self.task_state(agent, alloc)["Events"]))
        agent.crash()

    def installs_with_dpkg_alone(self, release: int) -> None:
        there = roots.enter(roots.make(self, release, "essential", "adduser"), str(WORK))
        output_of(*there, "dpkg", "--install", WORK / "nomad.deb")
        self.assertIn("Nomad v", output_of(*there, "nomad", "version"))

    def test_runs_jobs_on_debian_12(self) -> None:
        self.runs_jobs_alone(12)

    def test_runs_jobs_on_debian_13(self) -> None:
        self.runs_jobs_alone(13)

    def test_package_installs_on_debian_12(self) -> None:
        self.installs_with_dpkg_alone(12)

    def test_package_installs_on_debian_13(self) -> None:
        self.installs_with_dpkg_alone(13)

    def test_gives_the_same_traces(self) -> None:
        traces.assert_same(self, [SIMULATOR], [str(WORK / "amd64/bin/nomad-sim")])


@unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)
class Arm64(AgentCase):
    def emulator(self) -> list[str]:
        """Returns the command for Debian 13's static qemu-aarch64. Debian 12's version lacks openat2, which a client
        needs."""
        program = WORK / "qemu-aarch64"
        if not program.exists():
            shutil.copy(roots.make(self, 13, "extract", "qemu-user") / "usr/bin/qemu-aarch64", program)
        return [str(program), "-L", ARM64_GLIBC]

    def start_emulated(self, agent: support.Agent) -> None:
        script = f'#!/bin/bash\nexec {" ".join(self.emulator())} "$@"\n'
        interpreter = pathlib.Path(self.write(f"{agent.name}-emulator", script))
        interpreter.chmod(0o755)
        rule = f":arm64:M::{ARM64_MAGIC}:{ARM64_MASK}:{interpreter}:"
        agent.start(through=["unshare", "--user", "--mount", "sh", "-c", WITH_EMULATOR, "emulated", rule],
                    program=str(WORK / "arm64/bin/nomad"))
        # Map this machine's users into the namespace, because a client changes the owner of directories to `nobody`.
        process = pathlib.Path(f"/proc/{agent.process.pid}")
        wait_until(lambda: os.readlink(process / "ns/user") != os.readlink("/proc/self/ns/user"), "a new user namespace")
        for name in ("uid_map", "gid_map"):
            (process / name).write_text("0 0 65536", encoding="ascii")

    def test_forms_a_cluster_with_amd64_servers_and_runs_jobs(self) -> None:
        arm, *amd = servers = [self.agent(name) for name in ("arm", "amd1", "amd2")]
        join = ", ".join(f'"127.0.0.1:{server.serf}"' for server in servers)
        for server in servers:
            server.configure(f"server {{\n  enabled = true\n  bootstrap_expect = 3\n"
                             f'  server_join {{\n    retry_join = [{join}]\n    retry_interval = "1s"\n  }}\n}}\n')
        addresses = ", ".join(f'"127.0.0.1:{server.rpc}"' for server in servers)
        client = self.agent("client", f"client {{\n  enabled = true\n  servers = [{addresses}]\n}}\n{roots.NO_CLOUDS}")
        for server in amd:
            server.start(program=str(WORK / "amd64/bin/nomad"))
        self.start_emulated(arm)
        self.start_emulated(client)
        wait_until(lambda: sorted(arm.peers().values()) == ["follower", "follower", "leader"], "three peers")
        node = arm.node_is("client", "ready")
        self.assertEqual(arm.read(f"/v1/node/{node['ID']}")["Attributes"]["cpu.arch"], "arm64")

        # Make a server of each architecture the leader in turn, and check replication to the other architecture.
        for leader, follower in ((amd[0], arm), (arm, amd[1])):
            def leads() -> bool:
                if follower.leader() == f"127.0.0.1:{leader.rpc}":
                    return True
                follower.nomad("operator", "raft", "transfer-leadership", f"-peer-address=127.0.0.1:{leader.rpc}")
                return False
            wait_until(leads, f"{leader.name} leads")
            name = f"under-{leader.name}"
            path = f"/v1/allocation/{self.run_batch_job(follower, name)['ID']}?stale=true"
            wait_until(lambda: follower.read(path) == leader.read(path), "both have the same allocation")

    def test_gives_the_same_traces(self) -> None:
        traces.assert_same(self, [SIMULATOR], [*self.emulator(), str(WORK / "arm64/bin/nomad-sim")])


if __name__ == "__main__":
    skips.main()
