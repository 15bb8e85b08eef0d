"""Tests an upgrade from release 0.3.0 while tasks are running, with a systemd unit like the one in HashiCorp's
package."""

from __future__ import annotations

import os
import pathlib
import re
import subprocess
import tempfile

import machine
import skips
from guest import wait_until
from machine import graceful

MIB = 2**20
# Unlike our packaged unit, this unit has no watchdog or cgroup delegation, and is not ordered after the container
# engines.
UNIT = """[Unit]
Wants=network-online.target
After=network-online.target
[Service]
User=root
Type={type}
ExecStart={program} agent -config /etc/nomad.d
KillMode=process
KillSignal=SIGINT
LimitNOFILE=65536
Restart=on-failure
TasksMax=infinity
OOMScoreAdjust=-1000
{more}
[Install]
WantedBy=multi-user.target
"""


class TakeoverTest(machine.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        old = pathlib.Path(os.environ["RELEASE_NOMAD_BIN"])
        libraries = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        needed = subprocess.run(["ldd", old], check=True, capture_output=True, text=True).stdout
        for name, path in re.findall(r"(\S+) => (/\S+)", needed):
            if not name.startswith(("libc.", "libm.")):
                (libraries / name).symlink_to(path)
        cls.files = {"old": old, "libraries": libraries}
        super().setUpClass()

    def use_unit(self, **settings: str) -> None:
        self.machine.write("/etc/systemd/system/nomad.service", UNIT.format(**settings))
        self.machine.run("systemctl daemon-reload; systemctl enable --quiet nomad; systemctl restart nomad")
        self.machine.await_node("exec", "raw_exec")

    def test_running_tasks_get_their_limits_back_and_are_stopped_in_good_order(self) -> None:
        self.use_unit(type="simple", program="/payload/old", more="Environment=LD_LIBRARY_PATH=/payload/libraries")
        self.machine.start(graceful("held", "exec"), graceful("raw", "raw_exec"))
        take_limits = "systemd-run --quiet --wait --slice=nomad.slice true; systemctl daemon-reload"
        self.machine.run(take_limits)
        self.assertNotEqual(self.machine.limits("held")["memory.max"], str(32 * MIB), "that release loses the limit")

        self.use_unit(type="notify", program="/usr/bin/nomad", more="")
        wait_until(lambda: self.machine.attempt("pgrep -c nomad-guardian")[1] == "2", "both tasks are taken over")
        self.machine.run(f"systemctl stop nomad; {take_limits}")
        self.assertEqual(self.machine.limits("held")["memory.max"], str(32 * MIB))
        self.assertEqual(self.machine.limits("raw")["cpu.weight"], "17")
        self.machine.run("systemctl start nomad")

        self.machine.reboot()
        for job in ("held", "raw"):
            self.assertEqual(self.machine.await_run(job, 2), ["began", "stopped", "began"])


if __name__ == "__main__":
    if not os.environ.get("RELEASE_NOMAD_BIN"):
        skips.skip_all("RELEASE_NOMAD_BIN is not set")
    skips.main()
