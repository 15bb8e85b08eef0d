"""Tests the Debian package with dpkg on a minimal Debian system: installation, use, an upgrade while a task runs,
removal and purge."""

from __future__ import annotations

import json
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import namespaces
import skips
from bare_machine import BareMachine
from debian_package import make_package
from support import ROOT, wait_until

sys.path.append(f"{ROOT}/tests/docs")

import examples_test  # noqa: E402
import machines  # noqa: E402
import page  # noqa: E402

# The introductory pages of the manual. With the package, their examples run in FOLDER instead of a source checkout.
FIRST_PAGES = ["start.md", "simulator/start.md"]
FOLDER = "/usr/share/nomad"
SECOND_KEY = "tniAi2vqX5N9rPCYFbyhD+I2h4/ijTZm43X68b3PF3E="
MORE_OF_A_SERVER = """
log_file = "/var/lib/nomad/log/"

server {
  encrypt = "jlOSUkUd6B54BvUS3WMkS5lN0S2QKMFZENNv3LagTUo="
}

tls {
  rpc       = true
  ca_file   = "/etc/nomad.d/nomad-agent-ca.pem"
  cert_file = "/etc/nomad.d/global-server-nomad.pem"
  key_file  = "/etc/nomad.d/global-server-nomad-key.pem"
}
"""
RAW_EXEC = 'plugin "raw_exec" {\n  config { enabled = true }\n}\n'


def next_version(package: pathlib.Path, out: pathlib.Path) -> None:
    """Copies the package with a higher version number."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["dpkg-deb", "--raw-extract", str(package), f"{folder}/tree"], check=True)
        control = pathlib.Path(folder, "tree", "DEBIAN", "control")
        control.write_text(re.sub(r"^(Version: .*)$", r"\1+next", control.read_text(encoding="utf-8"), flags=re.MULTILINE),
                           encoding="utf-8")
        subprocess.run(["dpkg-deb", "--root-owner-group", "-Znone", "--build", f"{folder}/tree", str(out)], check=True,
                       stdout=subprocess.DEVNULL)


def needed_packages(package: pathlib.Path) -> list[str]:
    depends = subprocess.run(["dpkg-deb", "--field", str(package), "Depends"], check=True, capture_output=True, text=True)
    return [one.split()[0] for one in depends.stdout.split(",")]


class Terminal(machines.Machine):
    """A root shell on a bare machine."""

    def __init__(self, machine: BareMachine) -> None:
        self.work = machine.root / FOLDER[1:]
        self._enter = machine.enter(FOLDER)
        self._log = machine.root / "root" / "terminal"
        self._foreground = None
        self._environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "LC_ALL": "C.UTF-8"}
        self._shell = subprocess.Popen([*self._enter, "bash", "--norc", "--noprofile"], env=self._environment,
                                       stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def start(self, command: str) -> None:
        with open(self._log, "wb") as log:
            self._foreground = subprocess.Popen([*self._enter, "bash", "-c", "exec " + command], env=self._environment,
                                                stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT)

    def close(self) -> None:
        if self._foreground is not None:
            self.interrupt()
        self._shell.communicate(timeout=60)


class Reader(examples_test.Reader):
    """Follows one page of the manual with only the package installed."""

    def __init__(self, path: pathlib.Path, terminal: Terminal) -> None:
        super().__init__(path, terminal.work)
        self._terminal = terminal

    def machine(self, name: str) -> machines.Machine:
        return self._terminal


@unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)
class PackageTest(unittest.TestCase):
    """The tests run in name order, and each continues from the state that the previous one left."""

    machine: BareMachine
    package: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.package = make_package()
        # The example job in the manual needs Python.
        cls.machine = BareMachine([*needed_packages(cls.package), "systemd", "python3"])
        cls.addClassCleanup(cls.machine.remove)
        (cls.machine.root / "root" / "nomad.deb").write_bytes(cls.package.read_bytes())
        next_version(cls.package, cls.machine.root / "root" / "next.deb")
        cls.machine.boot()

    def run_there(self, command: str, check: bool = True) -> str:
        return self.machine.run(command, check)

    def has_leader(self) -> bool:
        return "alive   true" in self.run_there("nomad server members", check=False)

    def agent(self) -> str:
        return self.run_there("systemctl show --property MainPID --value nomad").strip()

    def task(self) -> str:
        """Returns the PID and start time of the running job's process."""
        # Other processes may exit during the scan.
        pid = self.run_there("{ grep -lz '^GREETING=hello$' /proc/[0-9]*/environ | while read -r file; do"
                             " grep -qz 'while true' ${file%environ}cmdline && echo $file; done; } 2>/dev/null",
                             check=False).split()
        self.assertEqual(len(pid), 1, pid)
        return self.run_there(f"cut -d' ' -f1,22 {pid[0].replace('environ', 'stat')}")

    def test_1_is_as_debian_wants_it(self) -> None:
        said = subprocess.run(["lintian", "--fail-on=error,warning", str(self.package)], capture_output=True, text=True)
        self.assertEqual((said.returncode, said.stdout), (0, ""))

    def test_2_installs(self) -> None:
        self.run_there("dpkg --install nomad.deb")
        self.assertIn("Nomad v", self.run_there("nomad version"))
        self.assertIn("HELD", self.run_there("nomad-sim --quiet /usr/share/nomad/scenarios/first-election.yaml"))
        self.assertEqual(self.run_there("COMP_LINE='nomad job ru' nomad"), "run\n")
        self.assertEqual(self.run_there("stat -c '%U %G %a' /etc/nomad.d /var/lib/nomad"),
                         "root nomad 750\nnomad nomad 711\n")
        self.assertIn('"user.denylist" = "root"', self.run_there("cat /etc/nomad.d/guards.hcl"))
        self.assertEqual(self.run_there("systemctl is-active nomad nomad-server", check=False), "inactive\ninactive\n")

    def test_3_does_what_the_manual_says(self) -> None:
        for name in FIRST_PAGES:
            path = pathlib.Path(ROOT, "docs", name)
            terminal = Terminal(self.machine)
            self.addCleanup(terminal.close)
            reader = Reader(path, terminal)
            for step in page.steps(path):
                with self.subTest(f"{name}:{step.line}"):
                    self.assertEqual(reader.do(step), "")
                if isinstance(step, page.File):
                    self.addCleanup(self.run_there, f"rm {FOLDER}/{step.name}")

    def test_4_runs_a_server_without_privileges(self) -> None:
        # The server must be able to use data written by an agent that ran as root.
        self.run_there("mv /etc/nomad.d/client.hcl . && systemctl start nomad")
        wait_until(self.has_leader, "a leader")
        self.run_there("nomad job run -detach /usr/share/nomad/scenarios/jobs/hello.nomad && systemctl stop nomad")
        self.run_there("systemctl start nomad-server")
        wait_until(self.has_leader, "a leader")
        self.assertEqual(self.run_there("stat -c %U /proc/$(systemctl show --property MainPID --value nomad-server)"), "nomad\n")
        self.do_what_operators_do()
        self.run_there("nomad job stop -purge -detach hello")
        self.run_there("systemctl stop nomad-server && rm -r /var/lib/nomad && systemctl start nomad-server")
        self.run_there("systemctl stop nomad-server && mv client.hcl /etc/nomad.d && rm /etc/nomad.d/more.hcl /etc/nomad.d/*.pem")
        self.assertEqual(self.run_there("systemctl is-failed nomad-server", check=False), "inactive\n")

    def do_what_operators_do(self) -> None:
        """Runs common operator commands against a server with the hardened systemd unit."""
        # Create TLS files that only root and the `nomad` group can read.
        self.run_there("cd /etc/nomad.d && nomad tls ca create && nomad tls cert create -server && chgrp nomad *.pem"
                       " && chmod 640 *.pem")
        (self.machine.root / "etc" / "nomad.d" / "more.hcl").write_text(MORE_OF_A_SERVER, encoding="utf-8")
        self.run_there("systemctl restart nomad-server")
        wait_until(self.has_leader, "a leader")
        self.assertEqual(self.run_there("stat -c '%U %a' /var/lib/nomad/log/nomad.log /var/lib/nomad/server"),
                         "nomad 640\nnomad 700\n")
        for command in ("nomad operator snapshot save state.snap", "nomad var put app/db user=a",
                        "nomad operator root keyring rotate -now", "nomad operator snapshot restore state.snap",
                        f"nomad operator gossip keyring install {SECOND_KEY}", f"nomad operator gossip keyring use {SECOND_KEY}",
                        "systemctl reload nomad-server"):
            self.run_there(command)
        wait_until(lambda: "configuration reloaded" in self.run_there("cat /var/lib/nomad/log/nomad.log"), "it reads its files")
        wait_until(self.has_leader, "a leader")
        denied = self.run_there("grep -iE 'denied|not permitted|read-only' /var/lib/nomad/log/nomad.log", check=False)
        self.assertEqual(denied, "")

    def test_5_goes_on_over_an_upgrade(self) -> None:
        (self.machine.root / "etc" / "nomad.d" / "tasks.hcl").write_text(RAW_EXEC, encoding="utf-8")
        self.run_there("systemctl enable --now nomad")
        wait_until(lambda: "ready" in self.run_there("nomad node status", check=False), "a node that is ready")
        self.run_there("nomad job run /usr/share/nomad/scenarios/jobs/hello.nomad")
        task = wait_until(self.task, "the task")
        agent = self.agent()

        self.run_there("rm /etc/nomad.d/guards.hcl && dpkg --install next.deb")

        self.assertNotIn(self.agent(), (agent, "0"))
        self.assertEqual(self.task(), task)
        (allocation,) = wait_until(lambda: json.loads(self.run_there("nomad job allocs -json hello", check=False)), "an answer")
        self.assertEqual(allocation["ClientStatus"], "running")
        before = len(self.run_there(f"nomad alloc logs {allocation['ID']}"))
        wait_until(lambda: len(self.run_there(f"nomad alloc logs {allocation['ID']}")) > before, "more of the task's output")
        self.assertEqual(self.task(), task)

    def test_6_is_removed(self) -> None:
        self.run_there("dpkg --remove nomad")
        self.assertEqual(self.run_there("command -v nomad nomad-sim", check=False), "")
        self.assertEqual(self.run_there("ls /etc/nomad.d"), "client.hcl\nnomad.hcl\nserver.hcl\ntasks.hcl\n",
                         "the upgrade has not brought guards.hcl back")

    def test_7_is_purged(self) -> None:
        # tests/machine/managed_test.py purges a machine with containers.
        self.run_there("cd /var/lib/nomad && rm -rf log && mkdir -p backups host_volumes static && mount -t tmpfs disk static"
                       " && touch backups/file host_volumes/file static/file")
        self.assertIn("Host volumes, backups and logs are kept", self.run_there("dpkg --purge nomad"))
        self.run_there("cd /var/lib/nomad && rm backups/file host_volumes/file static/file && umount static"
                       " && rmdir backups host_volumes static /var/lib/nomad")
        self.assertEqual(self.run_there("find / -xdev -name '*nomad*' -not -path '/root/*' -not -path '/proc/*'"), "")
        self.assertEqual(self.run_there("dpkg --list nomad 2>/dev/null | grep ^[a-z]i", check=False), "")
        wait_until(lambda: not self.run_there("grep -lz '^GREETING=hello$' /proc/[0-9]*/environ", check=False),
                   "the end of the task, whose records are gone")

    def test_8_runs_from_the_tarball(self) -> None:
        tarball = next(self.package.parent.glob("*-amd64.tar.gz"))
        subprocess.run(["tar", "--extract", "--file", str(tarball), "--directory", str(self.machine.root / "opt")], check=True)
        run = "cd /opt/nomad-* && bin/nomad-sim --quiet share/nomad/scenarios/first-election.yaml"
        self.assertIn("HELD", self.run_there(run))
        # The program depends only on glibc.
        libraries = self.run_there("ldd /opt/nomad-*/bin/nomad | grep '=>'")
        self.assertLessEqual(set(re.findall(r"(\S+) =>", libraries)), {"libc.so.6", "libm.so.6", "libresolv.so.2"})


if __name__ == "__main__":
    skips.main()
