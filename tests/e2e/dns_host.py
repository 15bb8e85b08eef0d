"""A host for DNS tests in private namespaces: its address, its resolv.conf and the name server that the file names."""

from __future__ import annotations

import os
import socket
import socketserver
import struct
import subprocess
import threading

ADDRESS = "10.77.0.1"
STUB = "127.0.0.53"
OUTSIDE = "192.0.2.7"  # the address of every name below .test
ENGINES = "10.77.0.54"  # a second name server, which alone knows the names below .engine
asked: list[bytes] = []


def query(name: str, kind: int = 1, number: int = 7) -> bytes:
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return struct.pack(">6H", number, 0x100, 1, 0, 0, 0) + labels + struct.pack(">BHH", 0, kind, 1)


def _response(message: bytes, is_tcp: bool, zone: bytes = b"\4test\0") -> bytes:
    question = message[12:message.index(0, 12) + 5]
    asked.append(question)
    flags, records = 0x8180, b""
    if zone not in question:
        flags |= 3
    elif question.startswith(b"\6broken"):
        flags |= 2
    elif question.startswith(b"\5large") and not is_tcp:
        flags |= 0x200
    elif question.endswith(b"\0\1\0\1"):
        records = struct.pack(">HHHIH", 0xc00c, 1, 1, 60, 4) + socket.inet_aton(OUTSIDE)
    return message[:2] + struct.pack(">5H", flags, 1, bool(records), 0, 0) + question + records


class _Udp(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        message, server = self.request
        # A response to another question comes first, and must be ignored.
        server.sendto(_response(message[:2] + query("other.invalid")[2:], False), self.client_address)
        zone = b"\6engine\0" if server.getsockname()[0] == ENGINES else b"\4test\0"
        server.sendto(_response(message, False, zone), self.client_address)


class _Tcp(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        response = _response(self.rfile.read(int.from_bytes(self.rfile.read(2), "big")), True)
        self.wfile.write(struct.pack(">H", len(response)) + response)


def write_stub_file() -> None:
    """Replaces the target of /etc/resolv.conf, as systemd-resolved does."""
    with open("/run/stub.new", "w", encoding="utf-8") as file:
        file.write(f"nameserver {STUB}\noptions edns0 rotate\n")
    os.rename("/run/stub.new", "/run/stub-resolv.conf")


def add_address() -> None:
    assert os.getpid() == 1, "only in namespaces of the test's own"
    for command in ("link add eth0 type veth peer name eth1", f"address add {ADDRESS}/24 dev eth0", "link set eth0 up",
                    "link set eth1 up", "route add default dev eth0"):
        subprocess.run(["ip", *command.split()], check=True)


def prepare() -> None:
    """Requires a private overlay on /etc, from podman_engine.prepare_host()."""
    assert os.path.isdir("/run/upper/etc")
    add_address()
    write_stub_file()
    os.symlink("/run/stub-resolv.conf", "/etc/resolv.new")
    os.rename("/etc/resolv.new", "/etc/resolv.conf")
    subprocess.run(["ip", "address", "add", ENGINES, "dev", "lo"], check=True)
    for server in (*(socketserver.UDPServer((ip, 53), _Udp) for ip in (STUB, ENGINES)), socketserver.TCPServer((STUB, 53), _Tcp)):
        threading.Thread(target=server.serve_forever, daemon=True).start()
