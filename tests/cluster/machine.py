"""A machine for one agent, with its own network, processes, mounts and disk."""

import contextlib
import fcntl
import os
import pathlib
import re
import signal
import struct
import subprocess
import uuid

import hosts
import support
from hosts import ip
from support import wait_until

CGROUPS = "/sys/fs/cgroup"
EXT4_IOC_SHUTDOWN = 0x8004587D
EXT4_GOING_FLAGS_NOLOGFLUSH = 2
# The shell stays as the machine's init, and reaps the tasks of an agent that was killed.
BOOT = """mount -o loop,noinit_itable disk.img data && mount --bind boot_id /proc/sys/kernel/random/boot_id &&
          rm -rf data/lost+found && echo up && exec bash -c 'read -r'"""


def output_of(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def child_of(process):
    children = pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children")
    return int(wait_until(children.read_text, f"{process.args[0]} starts its program"))


class Machine(hosts.Host):
    """The agent's log and recordings are outside its disk, so they survive every fault."""

    def __init__(self, folder, name, number, *, is_server, is_client, program):
        self.hardware_address = f"02:07:00:00:01:{number:02x}"
        super().__init__(folder, name, number, "")
        self.is_server, self.is_client, self.program = is_server, is_client, program
        self.recordings = None  # a list makes the agent record, one file for each start
        self.image = os.path.join(self.folder, "disk.img")
        self._power = None
        os.makedirs(self.data)
        output_of("mkfs.ext4", "-q", "-m0", "-E", "lazy_journal_init=1", self.image, "2G")

    @property
    def address(self):
        return f"https://{self.ip}:4646"

    @property
    def root(self):
        """The machine's view of the file system."""
        return pathlib.Path(f"/proc/{self._init}/root")

    @property
    def disk(self):
        return self.root / self.data.lstrip("/")

    def move(self, number):
        self.number = number
        ip(f"-n {self.name} link set eth0 address {self.hardware_address}")
        super().move(number)
        ip(f"-n {self.name} route replace default via {hosts.OWN_ADDRESS}")

    def in_network(self, *command):
        return output_of("nsenter", f"--net=/run/netns/{self.name}", *command)

    @property
    def inside(self):
        """The command that runs another on this machine."""
        return ["nsenter", f"--target={self._init}", "--net", "--mount", "--pid"]

    def boot(self):
        self.power_on()
        return self.start()

    def power_on(self):
        if self._power is not None:
            # The sockets of its last life must not send their last packets.
            ip(f"link delete {self.name}")
            ip(f"netns delete {self.name}")
            self.plug_in(self.number)
        pathlib.Path(self.folder, "boot_id").write_text(f"{uuid.uuid4()}\n")
        self._power = subprocess.Popen(
            ["nsenter", f"--net=/run/netns/{self.name}", "unshare", "--pid", "--kill-child", "--mount-proc", "sh", "-c", BOOT],
            cwd=self.folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert self._power.stdout.readline() == "up\n", f"{self.name} cannot mount its disk"
        self._init = child_of(self._power)

    def cut_power(self):
        """Makes the machine silent, and discards what its disk has not synced. power_off() must follow."""
        ip(f"link set {self.name} nomaster")
        disk = os.open(self.disk, os.O_RDONLY)
        try:
            fcntl.ioctl(disk, EXT4_IOC_SHUTDOWN, struct.pack("I", EXT4_GOING_FLAGS_NOLOGFLUSH))
        finally:
            os.close(disk)
        self._power.kill()

    def power_off(self):
        if self._power is None or self._power.returncode is not None:
            return
        self._power.kill()
        self._power.communicate()
        self.process.wait(support.PATIENCE)
        wait_until(lambda: not output_of("losetup", "--associated", self.image), f"the disk of {self.name} is free")
        for cgroup in self.paths_of_allocations(CGROUPS):  # a real machine loses them with its kernel
            with contextlib.suppress(OSError):
                os.rmdir(cgroup)

    def start(self):
        if self.recordings is not None:
            self.recordings.append(os.path.join(self.folder, f"start-{len(self.recordings) + 1}.rec"))
            self.flags = ["-record", self.recordings[-1]]
        support.Agent.start(self, through=self.inside, program=self.program)
        self.pid = child_of(self.process)
        return self

    def signal(self, number):
        os.kill(self.pid, number)
        if number == signal.SIGCONT:
            self.process.send_signal(number)  # nsenter stops when its child stops

    def crash(self):
        self.signal(signal.SIGKILL)
        self.ended()

    def stop(self):
        self.signal(signal.SIGINT)
        self.ended()

    def put(self, path, body=None, timeout=support.PATIENCE):
        answer = self.request("PUT", path, body, timeout)
        assert answer.status == 200, f"PUT {path} at {self.name}: {answer.status} {answer.text()}"
        return answer.json() if answer.body else None

    def paths_of_allocations(self, top):
        """The files and folders below `top` that are named for an allocation which this machine has had."""
        allocs = set(re.findall(r"alloc_id=([0-9a-f-]{36})", self.output()))
        return [os.path.join(folder, name) for folder, folders, files in os.walk(top) for name in folders + files
                if allocs.intersection(re.findall(r"[0-9a-f]{8}-[0-9a-f-]{27}", name))]

    def descriptors(self):
        """What the agent has open."""
        found = []
        for link in pathlib.Path(f"/proc/{self.pid}/fd").iterdir():
            with contextlib.suppress(FileNotFoundError):
                found.append(os.readlink(link))
        return sorted(found)

    def allocated_bytes(self):
        status = pathlib.Path(f"/proc/{self.pid}/status").read_text()
        return 1024 * sum(map(int, re.findall(r"(?:RssAnon|VmSwap):\s*(\d+)", status)))
