"""A client's certificate reads allocations only together with the credential of their node."""

from __future__ import annotations

import contextlib
import itertools
import os
import pathlib
import socket
import ssl
import unittest
from collections.abc import Callable, Iterator

from certificates import Authority, tls_block
from support import PATIENCE, TestCase, wait_until

# Field numbers of Envelope in proto/wire/rpc.proto.
HELLO, NODE_ALLOCS_WANTED, ALLOCS_WANTED = 3, 8, 10
PASSWORD = b"only-for-its-node"


def text(number: int, value: str | bytes) -> bytes:
    data = value.encode() if isinstance(value, str) else value
    assert len(data) < 128
    return bytes([number << 3 | 2, len(data)]) + data


class ClientReadsTest(TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.authority = Authority(os.path.join(self.folder, "ca"))
        self.server = self.agent("server", "server {\n enabled = true\n bootstrap_expect = 1\n}\n"
                                 + tls_block(self.authority.ca, self.authority.make("server")))
        wait_until(self.server.start().answers().leader, "there is a leader")
        self.files = self.authority.make("client")
        self.owner = self.node("owner")
        self.run_job(self.server, "ledger", task='env { PASSWORD = "%s" }' % PASSWORD.decode())
        self.alloc_id = self.server.running("ledger")[0]["ID"]
        self.other = self.node("other")

    def node(self, name: str) -> tuple[str, str]:
        """Starts a client, and returns its node's ID and secret."""
        client = self.agent(name, f'client {{\n enabled = true\n servers = ["127.0.0.1:{self.server.rpc}"]\n}}\n'
                            + tls_block(self.authority.ca, self.files)).start()
        self.server.node_is(name, "ready")
        state = pathlib.Path(client.data, "client")
        return (state / "client-id").read_text().strip(), (state / "secret-id").read_text().strip()

    @contextlib.contextmanager
    def connection(self, node_id: str) -> Iterator[Callable[[int, bytes], bytes]]:
        """Yields a function that makes one call and returns the bytes of the reply."""
        context = ssl.create_default_context(cafile=self.authority.ca)
        context.load_cert_chain(*self.files)
        plain = socket.create_connection(("127.0.0.1", self.server.rpc), PATIENCE)
        plain.sendall(b"\4")
        with context.wrap_socket(plain, server_hostname="server.global.nomad") as peer, peer.makefile("rb") as replies:
            numbers = itertools.count(1)

            def send(frame: bytes) -> None:
                peer.sendall(len(frame).to_bytes(4, "big") + frame)

            def call(kind: int, body: bytes) -> bytes:
                start = bytes([8, next(numbers)])
                send(start + text(kind, body))
                while not (reply := replies.read(int.from_bytes(replies.read(4), "big"))).startswith(start):
                    self.assertTrue(reply, "the server has closed the connection")
                return reply

            peer.sendall(b"n")
            send(text(HELLO, b"\x08\1" + text(2, "global") + text(5, node_id)))
            yield call

    def test_only_the_credential_of_its_node_reads_an_allocation(self) -> None:
        cases = {"its node": self.owner, "another node": self.other, "another's secret": (self.owner[0], self.other[1]),
                 "no secret": (self.owner[0], ""), "an unknown node": ("f" * 36, self.other[1]), "nobody": ("", "")}
        wanted = text(1, self.alloc_id)
        for name, (node_id, secret) in cases.items():
            with self.subTest(name), self.connection(node_id) as call:
                reply = call(ALLOCS_WANTED, wanted + text(3, node_id) + text(4, secret))
                self.assertEqual(PASSWORD in reply, name == "its node")
            with self.subTest(name, release="0.5.0"), self.connection(node_id) as call:
                self.assertNotIn(PASSWORD, call(ALLOCS_WANTED, wanted))
                call(NODE_ALLOCS_WANTED, text(1, node_id) + text(2, secret))
                self.assertEqual(PASSWORD in call(ALLOCS_WANTED, wanted), name == "its node")


if __name__ == "__main__":
    unittest.main()
