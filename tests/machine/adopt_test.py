"""Moves a machine from a package like HashiCorp's to ours with two commands, while its containers run, and back.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import machine
import namespaces
import skips
from guest import wait_until
from takeover_test import UNIT

# What matters in HashiCorp's package: its name, its paths, its conffile, and the restart after an upgrade.
PACKAGE = {
    "DEBIAN/control": "Package: nomad\nVersion: 2.0.5-1\nArchitecture: amd64\nMaintainer: Test <test@example.com>\n"
                      "Description: HashiCorp's Nomad for a test\n",
    "DEBIAN/conffiles": "/etc/nomad.d/nomad.hcl\n",
    "DEBIAN/postrm": '#!/bin/sh\n[ "$1" != upgrade ] || { systemctl daemon-reload; systemctl restart nomad; } || true\n',
    "usr/lib/systemd/system/nomad.service": UNIT.format(type="notify", program="/usr/bin/nomad", more="RestartSec=2"),
    "etc/nomad.d/nomad.hcl": 'data_dir = "/opt/nomad/data"\nserver {\n  enabled = true\n  bootstrap_expect = 1\n}\n'
                             'client {\n  enabled = true\n  cni_path = "/usr/lib/cni"\n}\n'}
# The full path selects Debian's dpkg. The guest's BusyBox shell prefers its own, which runs the scripts in another order.
INSTALL = "/usr/bin/dpkg -i --force-confold /payload/nomad.deb"
ADOPT = "nomad operator migrate adopt"


def make_their_package(folder: pathlib.Path) -> pathlib.Path:
    for name, text in PACKAGE.items():
        (folder / "root" / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / "root" / name).write_text(text, encoding="utf-8")
    (folder / "root/DEBIAN/postrm").chmod(0o755)
    (folder / "root/usr/bin").mkdir()
    shutil.copy(os.environ["OTHER_NOMAD_BIN"], folder / "root/usr/bin/nomad")
    subprocess.run(["dpkg-deb", "-Znone", "--root-owner-group", "--build", folder / "root", folder / "theirs.deb"], check=True,
                   stdout=subprocess.DEVNULL)
    return folder / "theirs.deb"


@unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)
class AdoptTest(unittest.TestCase):
    def setUp(self) -> None:
        theirs = make_their_package(pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())))
        self.machine = machine.Machine({"nomad.deb": machine.make_package(), "theirs.deb": theirs})
        self.addCleanup(self.machine.close)
        self.machine.await_boot()
        self.machine.run("/usr/bin/dpkg -i /payload/theirs.deb")
        self.machine.write("/etc/nomad.d/tests.hcl", machine.SETTINGS)
        self.machine.add_engine("docker")
        self.machine.run("systemctl enable --quiet --now nomad")
        self.machine.await_node("docker", "exec")

    def containers(self) -> str:
        return self.machine.run("docker inspect -f '{{.Name}} {{.State.Pid}} {{.State.StartedAt}}' $(docker ps -q) | sort")

    def await_notes(self, *notes: str) -> None:
        def read() -> list[str]:
            return self.machine.attempt("cat /opt/nomad/data/alloc/*/held/local/notes")[1].split()
        wait_until(lambda: len(read()) >= len(notes), lambda: f"the task has noted {notes}: {self.machine.events('held')}")
        self.assertEqual(read(), list(notes))

    def test_the_machine_moves_and_goes_back(self) -> None:
        guest = self.machine
        guest.start(machine.web("web", "docker", 8081), machine.graceful("held", "exec"))
        wait_until(lambda: guest.answers(8081), "the container answers")
        self.await_notes("began")
        containers, allocs = self.containers(), [guest.alloc(job)["ID"] for job in ("web", "held")]
        configuration = "cd /etc/nomad.d; sha256sum *.hcl"
        before = guest.run(configuration)

        guest.run("dpkg-deb -x /payload/nomad.deb /root/new; "
                  "/root/new/usr/bin/nomad operator migrate prepare http://127.0.0.1:4646 /root/nomad.snap")
        guest.run(INSTALL)
        self.assertEqual(guest.run(configuration), before)
        wait_until(lambda: ADOPT in guest.journal(), lambda: "the agent refuses the directory:\n" + guest.journal())
        self.assertTrue(guest.answers(8081))
        guest.run(f"{ADOPT} -snapshot /root/nomad.snap -first-server")

        guest.await_node("docker", "exec")
        self.assertIn("cpp-", guest.api("agent/self")["config"]["Version"]["Revision"])
        self.await_notes("began", "stopped", "began")
        self.assertEqual(guest.attempt("pgrep -fa 'nomad [led]'")[1], "")  # logmon, executor, docker_logger
        self.assertEqual(guest.run("/usr/bin/find /sys/fs/cgroup/nomad.slice -name '*.held.scope' -printf '%h'"),
                         f"{machine.SLICE}/nomad-tasks.scope")
        self.assertEqual(guest.limits("held")["memory.max"], str(32 * 2**20))
        self.assertEqual([guest.alloc(job)["ID"] for job in ("web", "held")], allocs)
        self.assertEqual((self.containers(), guest.answers(8081)), (containers, True))
        self.assertEqual(guest.run("systemctl is-enabled nomad"), "enabled")

        guest.run(f"systemctl stop nomad; {ADOPT} -undo")
        guest.run("/usr/bin/dpkg -i --force-confold /payload/theirs.deb; systemctl daemon-reload; systemctl restart nomad")
        self.assertEqual(guest.run(configuration), before)
        guest.await_node("docker", "exec")
        resume = "/root/new/usr/bin/nomad operator migrate resume http://127.0.0.1:4646"
        wait_until(lambda: guest.attempt(resume)[0] == 0, "the old cluster is resumed")
        self.await_notes("began", "stopped", "began", "stopped", "began")
        self.assertEqual((self.containers(), guest.answers(8081)), (containers, True))


if __name__ == "__main__":
    if not os.environ.get("OTHER_NOMAD_BIN"):
        skips.skip_all("OTHER_NOMAD_BIN is not set")
    skips.main()
