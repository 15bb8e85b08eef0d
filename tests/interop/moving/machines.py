"""Machines that move from HashiCorp's Nomad to this program. Each has a service manager and a Docker engine."""

from __future__ import annotations

import contextlib
import os
import pathlib
import signal
import subprocess
import threading
from typing import Any

from commands_test import OTHER, support
import docker_engine
from hosts import OWN_ADDRESS, ip

IMAGE = "box:1"
CONFIG = """
name                 = "{name}"
data_dir             = "{data}"
bind_addr            = "{ip}"
disable_update_check = true
server {{
  enabled          = true
  bootstrap_expect = {count}
  server_join {{
    retry_join     = [{peers}]
    retry_interval = "1s"
  }}
}}
client {{
  enabled                 = true
  network_interface       = "{interface}"
  cni_path                = "/usr/lib/cni"
  cpu_total_compute       = 4000
  gc_disk_usage_threshold = 100
  chroot_env {{ "{busybox}" = "/bin/busybox" }}
  meta {{ rack = "a" }}
  options = {{ "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }}
}}
plugin "raw_exec" {{
  config {{ enabled = true }}
}}
plugin "docker" {{
  config {{
    endpoint    = "{endpoint}"
    infra_image = "{image}"
    gc {{ image = false }}
    volumes {{ enabled = true }}
  }}
}}
"""
# Gives a machine its own named namespaces, address leases and cache of the CNI plugins.
OWN_FOLDERS = "mount -t tmpfs own /run && mount -t tmpfs own /var/lib && mount --make-rshared /"


class Engine(docker_engine.Engine):
    """An engine that has IMAGE, and no registry."""

    def __init__(self, through: tuple[str, ...]) -> None:
        self.through = through
        super().__init__()

    def start_registry(self) -> None:
        pass

    def _publish(self) -> None:
        forever = "CMD%20%5B%22tail%22,%22-f%22,%22/dev/null%22%5D"
        status, answer = self.call("POST", f"/images/create?fromSrc=-&repo=box&tag=1&changes={forever}",
                                   docker_engine.busybox_root())
        assert status == 200, answer

    def runs(self) -> dict[str, tuple[str, int, str]]:
        """Returns the ID, process and start time of each running container, by name."""
        found = (self.call("GET", f"/containers/{one['Id']}/json")[1] for one in self.containers() if one["State"] == "running")
        return {one["Name"][1:]: (one["Id"], one["State"]["Pid"], one["State"]["StartedAt"]) for one in found}


class Machine(support.Agent):
    """A server and client. Like systemd, it starts the installed program again whenever that has ended."""

    def __init__(self, test: support.TestCase, name: str, number: int, count: int, more: str = "") -> None:
        """With a `count` of 1, the machine is the test's own namespace, so it reaches the test's loopback."""
        super().__init__(test.folder, name, "")
        test.agents.append(self)
        self.program = OTHER
        self._stops = threading.Event()
        self._manager: threading.Thread | None = None
        self.ip = OWN_ADDRESS if count == 1 else f"10.7.0.{number + 1}"
        self.through: tuple[str, ...] = () if count == 1 else self._make_namespaces(test)
        self.engine = test.enterContext(Engine(self.through))
        test.addCleanup(self.stop)
        peers = ", ".join(f'"10.7.0.{peer + 2}"' for peer in range(count) if count > 1)
        pathlib.Path(self.config).write_text(CONFIG.format(
            name=name, data=self.data, ip=self.ip, count=count, peers=peers, interface="eth0" if count > 1 else "hosts",
            endpoint=self.engine.endpoint, image=IMAGE, busybox=os.path.realpath("/bin/busybox")) + more, encoding="utf-8")

    def _make_namespaces(self, test: support.TestCase) -> tuple[str, ...]:
        holder = test.enterContext(subprocess.Popen(
            ["unshare", "--net", "--mount", "sh", "-c", f"{OWN_FOLDERS} && echo ready && exec cat"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        assert holder.stdout is not None and holder.stdout.readline() == b"ready\n"
        ip(f"link add {self.name} type veth peer name eth0 netns {holder.pid}")
        test.addCleanup(ip, f"link delete {self.name}")
        ip(f"link set {self.name} master hosts up")
        through = ("nsenter", f"--target={holder.pid}", "--net", "--mount")
        for words in ("link set lo up", "link set eth0 up", f"address add {self.ip}/24 dev eth0",
                      f"route add default via {OWN_ADDRESS}"):
            subprocess.run([*through, "ip", *words.split()], check=True)
        return through

    @property
    def address(self) -> str:
        return f"http://{self.ip}:4646"

    def shell(self, script: str) -> str:
        return subprocess.run([*self.through, "sh", "-c", script], check=True, stdout=subprocess.PIPE, text=True).stdout

    def enable(self, program: str) -> None:
        """Installs the program and starts the service."""
        self.program = program
        self._stops.clear()
        self._manager = threading.Thread(target=self._manage, daemon=True)
        self._manager.start()

    def _manage(self) -> None:
        while not self._stops.is_set():
            if not self.runs():
                self.start(through=self.through, program=self.program)
            self._stops.wait(1)

    def stop(self) -> None:
        self._stops.set()
        if self._manager is not None:
            self._manager.join()
        if self.runs():
            self.signal(signal.SIGINT)
            self.ended()

    def install(self) -> None:
        """Does what installing our package over HashiCorp's does: it restarts the service with our program."""
        self.stop()
        seen = len(self.output())
        self.enable(support.NOMAD)
        support.wait_until(lambda: "nomad operator migrate adopt" in self.output()[seen:], "our agent refuses the directory")

    def type(self, *words: str, code: int = 0, program: str = support.NOMAD) -> str:
        """Runs a command on this machine, and returns all of its output."""
        done = subprocess.run([*self.through, program, *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              env={**os.environ, "NOMAD_ADDR": self.address, "NOMAD_TOKEN": self.token},
                              timeout=4 * support.PATIENCE)
        assert done.returncode == code, f"{words}: {done.returncode}\n{done.stdout}"
        return done.stdout

    def adopt(self, *flags: str, code: int = 0) -> str:
        return self.type("operator", "migrate", "adopt", "-config", self.config, *flags, code=code)

    def path(self, alloc: Any, *names: str) -> pathlib.Path:
        return pathlib.Path(self.data, "alloc", alloc["ID"], *names)


def nomad_helpers() -> list[str]:
    """Returns the kinds of Nomad's helper processes that run in the test's PID namespace."""
    lines = (support.command_line_of(pid).decode().split("\0") for pid in os.listdir("/proc") if pid.isdigit())
    return sorted(words[1] for words in lines if words[1:2] in (["logmon"], ["executor"], ["docker_logger"]))


class TestCase(support.TestCase):
    def setUp(self) -> None:
        if reason := docker_engine.missing():
            self.skipTest(reason)
        super().setUp()
        os.chmod(self.folder, 0o755)
        self.addCleanup(self._end_helpers)
        ip("link add hosts address 02:07:00:00:00:01 type bridge")
        self.addCleanup(ip, "link delete hosts")
        ip(f"address add {OWN_ADDRESS}/24 dev hosts")
        ip("link set hosts up")

    @staticmethod
    def _end_helpers() -> None:
        assert os.getpid() == 1, "only in namespaces of the test's own"
        for pid in filter(str.isdigit, os.listdir("/proc")):
            if support.command_line_of(pid).startswith(os.path.realpath(OTHER).encode() + b"\0"):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(pid), signal.SIGKILL)
