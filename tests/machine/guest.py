"""A Debian machine under QEMU software emulation. Tests can run commands on it, reboot it and reset it.

No packet leaves QEMU. Two ports on 127.0.0.1 are forwarded to the guest: a root shell and the agent's API.
"""

from __future__ import annotations

import fcntl
import hashlib
import os
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable
from typing import TypeVar

HERE = pathlib.Path(__file__).resolve().parent
IMAGES = HERE.parents[1] / "build/machine"
SUITE = os.environ.get("GUEST_SUITE", "trixie")
# Seconds after which a guest is considered hung. This is far more than a slow, busy host needs.
HANGS_AFTER = 1500
END_MARK = "\n--- exit code "
KERNEL_OPTIONS = ("root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet mitigations=off nowatchdog no_timer_check tsc=reliable "
                  "cryptomgr.notests init_on_alloc=0 norandmaps")
# Disable the CMPXCHG16B instruction. Under QEMU 7.2, the guest kernel has crashed with corrupt CPU flags right after
# executing it.
CPU = "Nehalem,-cx16"
# The guest's command server. Each request starts with a line that gives the script's length, because QEMU does not
# forward a TCP half-close.
SHELL = f"""#!/bin/sh
read -r length
script=$(busybox head -c "$length")
HOME=/root busybox sh -ec "$script" </dev/null 2>&1
printf '{END_MARK}%s\\n' $?
"""
T = TypeVar("T")


class GuestError(AssertionError):
    pass


def image() -> pathlib.Path:
    """Returns the folder with the disk image and kernel. They are built once per Debian suite and version of
    `make-image`."""
    script = HERE / "make-image"
    folder = IMAGES / f"{SUITE}-{hashlib.sha256(script.read_bytes()).hexdigest()[:12]}"
    IMAGES.mkdir(parents=True, exist_ok=True)
    with open(IMAGES / "lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "disk.img").exists():
            subprocess.run([script, folder, SUITE], check=True)
    return folder


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


def wait_until(what: Callable[[], T | None], name: str | Callable[[], str], timeout: float = HANGS_AFTER) -> T:
    """Waits until `what` returns a true value, and returns that value. Polls infrequently, because each poll uses the
    emulated CPU."""
    end = time.monotonic() + timeout
    while not (found := what()):
        if time.monotonic() > end:
            raise GuestError(f"gave up waiting until {name if isinstance(name, str) else name()}")
        time.sleep(1)
    return found


class Guest:
    def __init__(self, files: dict[str, pathlib.Path]) -> None:
        """`files` appear under their names in the guest's /payload. Disk writes are discarded when the guest exits."""
        disk = image()
        self._work = pathlib.Path(tempfile.mkdtemp(prefix="nomad-guest-"))
        self._shell_port, self.api_port = free_port(), free_port()
        self._make_payload(files)
        forwards = f"hostfwd=tcp:127.0.0.1:{self._shell_port}-:4000,hostfwd=tcp:127.0.0.1:{self.api_port}-:4646"
        # With -icount, the guest's clock advances with executed instructions, so a busy host does not cause timeouts in
        # the guest.
        self._qemu = subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", "qemu-system-x86_64", "-nodefaults", "-display", "none", "-machine", "q35",
             "-accel", "tcg", "-cpu", CPU, "-icount", "shift=1", "-rtc", "clock=vm", "-smp", "2", "-m", "1024",
             "-kernel", disk / "vmlinuz", "-append", KERNEL_OPTIONS,
             "-drive", f"file={disk}/disk.img,format=raw,if=none,id=root,snapshot=on", "-device", "nvme,drive=root,serial=root",
             "-drive", f"file={self._work}/payload.img,format=raw,if=virtio,readonly=on",
             "-netdev", f"user,id=net,restrict=on,{forwards}", "-device", "virtio-net-pci,netdev=net,romfile=",
             "-device", "virtio-rng-pci", "-serial", f"file:{self._work}/console", "-monitor", "stdio"],
            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, env=os.environ | {"TMPDIR": str(self._work)})
        self.boot_id = ""

    def _make_payload(self, files: dict[str, pathlib.Path]) -> None:
        folder = self._work / "payload"
        folder.mkdir()
        for name, file in files.items():
            (shutil.copytree if file.is_dir() else shutil.copy)(file, folder / name)
        (folder / "boot").write_text("exec busybox nc -ll -p 4000 -e /payload/shell\n", encoding="utf-8")
        (folder / "shell").write_text(SHELL, encoding="utf-8")
        (folder / "shell").chmod(0o755)
        megabytes = sum(file.stat().st_size for file in folder.rglob("*")) * 11 // 10 // 2**20 + 16
        subprocess.run(["mke2fs", "-q", "-t", "ext2", "-d", folder, self._work / "payload.img", f"{megabytes}M"], check=True,
                       stdout=subprocess.DEVNULL)
        shutil.rmtree(folder)

    def close(self) -> None:
        self._qemu.kill()
        self._qemu.communicate()
        shutil.rmtree(self._work)

    def _console(self) -> str:
        file = self._work / "console"
        return file.read_text(errors="replace") if file.exists() else ""

    def _check_is_alive(self) -> None:
        said = self._console()
        if self._qemu.poll() is not None or "Kernel panic" in said:
            raise GuestError("the guest has crashed:\n" + said[-4000:])

    def _ask(self, script: str, timeout: float) -> tuple[int, str] | None:
        """Runs `script` in the guest and returns the exit code and output, or None if the guest's shell does not
        respond."""
        self._check_is_alive()
        said = b""
        try:
            with socket.create_connection(("127.0.0.1", self._shell_port), timeout) as shell:
                shell.sendall(b"%d\n%s" % (len(script.encode()), script.encode()))
                while not (said.endswith(b"\n") and END_MARK.encode() in said) and (more := shell.recv(65536)):
                    said += more
        except OSError:
            return None
        output, mark, code = said.decode(errors="replace").rpartition(END_MARK)
        return (int(code), output.strip()) if mark else None

    def attempt(self, script: str) -> tuple[int, str]:
        """Runs a script in the guest's BusyBox shell and returns the exit code and output. The script stops at the
        first command that fails."""
        answer = self._ask(script, HANGS_AFTER)
        if answer is None:
            raise GuestError(f"the guest has not answered to: {script}")
        return answer

    def run(self, script: str) -> str:
        code, output = self.attempt(script)
        if code != 0:
            raise GuestError(f"exit code {code} of: {script}\n{output}")
        return output

    def write(self, path: str, text: str) -> None:
        self.run(f"mkdir -p {os.path.dirname(path)}; cat >{path} <<'END_OF_FILE'\n{text}\nEND_OF_FILE")

    def await_boot(self) -> None:
        """Waits until the guest responds with a new boot ID."""
        def new_boot() -> str | None:
            answer = self._ask("cat /proc/sys/kernel/random/boot_id", 10)
            return answer[1] if answer and answer[1] != self.boot_id else None
        self.boot_id = wait_until(new_boot, "the guest has booted")

    def reboot(self) -> None:
        self._ask("systemctl --no-block reboot", HANGS_AFTER)
        self.await_boot()
        if waited := re.search(r"Waiting for process: .*\(nomad.*", self._console()):
            raise GuestError(f"a process ignored SIGTERM and delayed the shutdown: {waited[0]}")

    def reset(self) -> None:
        """Imitates a power loss. Data that the kernel has not written to disk is lost."""
        assert self._qemu.stdin is not None
        self._qemu.stdin.write(b"system_reset\n")
        self._qemu.stdin.flush()
        self.await_boot()
