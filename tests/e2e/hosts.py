"""Runs agents in separate network namespaces on one bridge, with a real DNS server. Call namespaces.isolate() first."""

from __future__ import annotations

import contextlib
import os
import socket
import subprocess

import namespaces
import support

OWN_ADDRESS = "10.7.0.1"  # the test's address on the bridge


def ip(words: str) -> None:
    subprocess.run(["ip", *words.split()], check=True)


def replace_file(test: support.TestCase, path: str, text: str) -> None:
    """Replaces a system file for this test and its agents only."""
    subprocess.run(["mount", "--bind", test.write(os.path.basename(path), text), path], check=True)
    test.addCleanup(subprocess.run, ["umount", path], check=False)


class Host(support.Agent):
    """An agent that uses the default ports on its own host, with the addresses 10.7.0.`number` and fd07::`number`."""

    def __init__(self, folder: str, name: str, number: int, config: str) -> None:
        super().__init__(folder, name, config)
        self.plug_in(number)

    def plug_in(self, number: int) -> None:
        """Creates the host's network namespace and connects it to the bridge."""
        ip(f"netns add {self.name}")
        ip(f"link add {self.name} type veth peer name eth0 netns {self.name}")
        ip(f"link set {self.name} master hosts up")
        ip(f"-n {self.name} link set lo up")
        ip(f"-n {self.name} link set eth0 up")
        self.move(number)

    def move(self, number: int) -> None:
        self.ip, self.ip6 = f"10.7.0.{number}", f"fd07::{number}"
        ip(f"-n {self.name} address flush dev eth0 scope global")
        ip(f"-n {self.name} address add {self.ip}/24 dev eth0")
        ip(f"-n {self.name} address add {self.ip6}/64 dev eth0 nodad")

    def configure(self, config):
        with open(self.config, "w", encoding="utf-8") as file:
            file.write(f'name = "{self.name}"\ndata_dir = "{self.data}"\n{config}')

    def start(self, through=()):
        return super().start(through=["nsenter", f"--net=/run/netns/{self.name}", *through])

    @property
    def address(self):
        return f"http://{self.ip}:4646"


class HostsTest(support.TestCase):
    def setUp(self):
        if not namespaces.possible():
            self.skipTest(namespaces.NEEDED)
        super().setUp()
        ip("link add hosts address 02:07:00:00:00:01 type bridge")
        self.addCleanup(ip, "link delete hosts")
        ip(f"address add {OWN_ADDRESS}/24 dev hosts")
        ip("link set hosts up")
        replace_file(self, "/etc/resolv.conf", f"nameserver {OWN_ADDRESS}\noptions timeout:1\n")
        self._name_server = self.enterContext(contextlib.ExitStack())

    def host(self, name: str, number: int, config: str) -> Host:
        host = Host(self.folder, name, number, config)
        self.addCleanup(ip, f"netns delete {name}")
        self.addCleanup(ip, f"link delete {name}")
        self.agents.append(host)
        return host

    def publish(self, *records: str) -> None:
        """Replaces all DNS records. Each is a dnsmasq option such as "host-record=a.test,10.7.0.2"."""
        self._name_server.close()
        process = self._name_server.enter_context(subprocess.Popen(
            ["dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/test/",
             f"--host-record=up.test,{OWN_ADDRESS}", *(f"--{record}" for record in records)], stderr=subprocess.DEVNULL))
        self._name_server.callback(process.kill)
        support.wait_until(lambda: socket.gethostbyname("up.test"), "the name server answers")
