"""A minimal Debian system that boots with systemd in private namespaces, for installation tests."""

from __future__ import annotations

import pathlib
import shutil
import subprocess
import tempfile
import time


class BareMachine:
    """Contains only Debian's essential packages and `packages`, installed from the mirror."""

    def __init__(self, packages: list[str]) -> None:
        self._folder = pathlib.Path(tempfile.mkdtemp(prefix="bare-debian-"))
        self.root = self._folder / "root"
        self._machine: subprocess.Popen[bytes] | None = None
        release = subprocess.run(["sh", "-c", ". /etc/os-release && echo $VERSION_CODENAME"], check=True,
                                 capture_output=True, text=True).stdout.strip()
        # Writes do not need to be durable, because the machine is temporary.
        subprocess.run(["mmdebstrap", "--quiet", "--variant=essential", f"--include={','.join(packages)}",
                        "--dpkgopt=force-unsafe-io", release, str(self.root)], check=True)

    def boot(self) -> None:
        with open(self._folder / "console", "wb") as console:
            self._machine = subprocess.Popen(
                ["systemd-nspawn", "--quiet", "--register=no", "--keep-unit", "--private-network", "--boot",
                 "--directory", str(self.root)],
                stdin=subprocess.DEVNULL, stdout=console, stderr=subprocess.STDOUT)
        end = time.monotonic() + 60
        while self.run("systemctl is-system-running", check=False).strip() not in ("running", "degraded"):
            if time.monotonic() > end or self._machine.poll() is not None:
                raise AssertionError("it does not start:\n" + (self._folder / "console").read_text(errors="replace")[-4000:])
            time.sleep(0.1)

    def enter(self, folder: str) -> list[str]:
        """Returns the prefix that runs a command on the machine, in `folder`."""
        assert self._machine is not None
        waits = self._machine.pid
        systemd = pathlib.Path(f"/proc/{waits}/task/{waits}/children").read_text(encoding="utf-8").split()[0]
        return ["nsenter", "--target", systemd, "--all", f"--wdns={folder}"]

    def run(self, command: str, check: bool = True, patience: float = 60) -> str:
        """Runs a command as root on the machine and returns its output."""
        try:
            enter = self.enter("/root")
        except (IndexError, FileNotFoundError):
            return ""  # the machine is still booting
        done = subprocess.run([*enter, "sh", "-c", command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=patience)
        if check and done.returncode != 0:
            raise AssertionError(f"{command}: exit code {done.returncode}\n{done.stdout[-4000:]}")
        return done.stdout

    def remove(self) -> None:
        if self._machine is not None and self._machine.poll() is None:
            self.run("systemctl poweroff --force --force", check=False)
            try:
                self._machine.wait(20)
            except subprocess.TimeoutExpired:
                self._machine.kill()
                self._machine.wait()
        shutil.rmtree(self._folder, ignore_errors=True)
