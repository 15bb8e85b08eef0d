"""Machines for the manual's examples. Each is a shell with its own host name, network and system directories."""

from __future__ import annotations

import os
import pathlib
import select
import shutil
import signal
import subprocess
import time

import skips

ROOT = pathlib.Path(__file__).resolve().parents[2]
_MARK = "\x01"
# Each of these gets a tmpfs, so that the examples do not write to the host.
_OWN_FOLDERS = ("/opt", "/run", "/srv", "/usr/local", "/var/lib")
# Replaces scripts/run, without the build step.
_RUN = '#!/bin/sh\n[ $# -gt 0 ] || set -- nomad agent -dev\nexec "$@"\n'

# The machines share a disk, so a local copy replaces scp.
_SCP = '''#!/bin/bash
to=${!#}
cp "${@:1:$#-1}" "MACHINES/${to%%:*}/etc/${to#*:/etc/}"
'''


def _project_folder(place: pathlib.Path, programs: dict[str, str]) -> None:
    """Fills a writable folder with symlinks so that it looks like a built checkout."""
    for entry in ROOT.iterdir():
        if entry.name not in ("build", "scripts", ".git"):
            (place / entry.name).symlink_to(entry)
    binaries = place / "build" / "release" / "bin"
    binaries.mkdir(parents=True)
    for name, path in programs.items():
        (binaries / name).symlink_to(path)
    (place / "scripts").mkdir()
    (place / "scripts" / "run").write_text(_RUN, encoding="utf-8")
    (place / "scripts" / "run").chmod(0o755)
    (binaries / "scp").write_text(_SCP.replace("MACHINES", str(place.parent.parent)), encoding="utf-8")
    (binaries / "scp").chmod(0o755)


class Machine:
    """One machine. `address` is its IP address on the page's shared network."""

    patience = 60.0  # seconds for one command
    last_output = ""

    def __init__(self, name: str, address: str, folder: pathlib.Path, programs: dict[str, str]) -> None:
        self.name = name
        self.work = folder / "project"
        self.work.mkdir(parents=True)
        _project_folder(self.work, programs)
        (folder / "tmp").mkdir()
        shutil.copytree("/etc", folder / "etc", symlinks=True, ignore_dangling_symlinks=True)
        self._log = folder / "terminal"
        self._foreground: subprocess.Popen[bytes] | None = None
        environment = {**os.environ, "PATH": f"{self.work}/build/release/bin:{os.environ['PATH']}",
                       "TMPDIR": str(folder / "tmp"), "HOME": str(folder), "LC_ALL": "C.UTF-8"}
        environment.pop("NOMAD_ADDR", None)
        self._shell = subprocess.Popen(
            ["unshare", "--mount", "--uts", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
             "bash", "--norc", "--noprofile"],
            cwd=self.work, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self._environment = environment
        self.type("hostname " + name)
        self.type(f"mount --bind {folder}/etc /etc")
        self.type(f"mount --bind {ROOT} {ROOT}; mount -o remount,bind,ro {ROOT}")  # makes the source tree read-only
        for own in _OWN_FOLDERS:
            self.type(f"mount -t tmpfs tmpfs {own}")
        self.type("mkdir /usr/local/bin")
        self._connect(address)

    def _connect(self, address: str) -> None:
        process = str(self._shell.pid)
        end = "to" + address.rsplit(".", 1)[1]
        for command in (["ip", "link", "add", end, "type", "veth", "peer", "name", "eth0", "netns", process],
                        ["ip", "link", "set", end, "master", "office", "up"]):
            subprocess.run(command, check=True)
        self.type(f"ip link set lo up; ip address add {address}/24 dev eth0; ip link set eth0 up")

    def type(self, command: str, patience: float | None = None) -> tuple[int, str]:
        """Runs a command and returns its exit code and output."""
        assert self._shell.stdin is not None and self._shell.stdout is not None
        text = f"{{ {command}\n}} </dev/null\nprintf '\\1%d\\1' $?\n"
        self._shell.stdin.write(text.encode())
        self._shell.stdin.flush()
        printed, end = b"", time.monotonic() + (patience or self.patience)
        while printed.count(_MARK.encode()) < 2:
            ready, _, _ = select.select([self._shell.stdout], [], [], max(0, end - time.monotonic()))
            more = os.read(self._shell.stdout.fileno(), 65536) if ready else b""
            if not more:
                return -1, printed.decode(errors="replace") + "\n(the command did not finish)"
            printed += more
        self.last_output, code, _ = printed.decode(errors="replace").split(_MARK)
        return int(code), self.last_output

    def destroy(self) -> None:
        """Unplugs the machine and kills all its processes."""
        self.type("ip link delete eth0")
        self._shell.kill()
        self._shell.communicate()

    def start(self, command: str) -> None:
        """Starts a long-running command in a second terminal, after stopping the previous one."""
        if self._foreground is not None and self._foreground.poll() is None:
            self.interrupt()
        outside = self._shell.pid  # the PID of unshare; its child is the shell
        inside = pathlib.Path(f"/proc/{outside}/task/{outside}/children").read_text(encoding="utf-8").split()[0]
        with open(self._log, "wb") as log:
            self._foreground = subprocess.Popen(
                ["nsenter", "-t", inside, "--mount", "--uts", "--net", "--pid", f"--wd={self.work}", "bash", "-c",
                 "exec " + command],
                env=self._environment, stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT)

    def shown(self) -> str:
        """Returns the output of the long-running command so far."""
        return self._log.read_text(encoding="utf-8", errors="replace")

    def interrupt(self) -> int:
        assert self._foreground is not None
        # Signal the child of nsenter, which is the actual program.
        outside = self._foreground.pid
        for child in pathlib.Path(f"/proc/{outside}/task/{outside}/children").read_text(encoding="utf-8").split():
            os.kill(int(child), signal.SIGINT)
        return self._foreground.wait(60)


def make_network() -> None:
    """Creates the machines' bridge in the test's network namespace. Skips the test if the kernel lacks bridges."""
    if subprocess.run(["ip", "link", "add", "office", "type", "bridge"], check=False).returncode != 0:
        skips.skip_all("needs network bridges")
    subprocess.run(["ip", "link", "set", "office", "up"], check=True)
