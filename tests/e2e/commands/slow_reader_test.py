"""A slow reader receives all of a long log, and no agent buffers the whole log."""

from __future__ import annotations

import socket
import time
import unittest
from typing import Any

import support
from support import wait_until

LINE = "0123456789" * 7 + "\n"
BYTES = 80_000_000  # more than an agent buffers for a reader
SCRIPT = f"yes {LINE.strip()} | head -c {BYTES}; exec sleep 3600"


def read_slowly(agent: Any, path: str) -> int:
    """Reads the body with a pause at the start, and returns the number of bytes received."""
    with socket.create_connection(("127.0.0.1", agent.http), timeout=support.PATIENCE) as connection:
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
        connection.sendall(f"GET {path} HTTP/1.0\r\nHost: x\r\n\r\n".encode())
        head = connection.recv(65536)
        count = len(head) - head.index(b"\r\n\r\n") - 4
        time.sleep(2)
        while more := connection.recv(1 << 20):
            count += len(more)
    return count


class SlowReaderTest(support.TestCase):
    def test_a_slow_reader_gets_the_whole_log(self) -> None:
        server = self.agent("server", "server {\n  enabled = true\n  bootstrap_expect = 1\n}").start().answers()
        client = self.agent("client", f'client {{\n  enabled = true\n  servers = ["127.0.0.1:{server.rpc}"]\n}}')
        client.start().answers()
        server.node_is("client", "ready")
        job = support.job("long", script=SCRIPT)
        for few, enough in (("max_files     = 2", "max_files     = 9"), ("max_file_size = 1", "max_file_size = 10"),
                            ("      size = 10\n", "      size = 100\n")):
            job = job.replace(few, enough)
        self.run_job(server, "long", job)
        alloc, = server.running("long")

        def written() -> int:
            files = server.read(f"/v1/client/fs/ls/{alloc['ID']}?path=alloc/logs")
            return sum(file["Size"] for file in files)
        wait_until(lambda: written() == BYTES, "the log is written")
        path = f"/v1/client/fs/logs/{alloc['ID']}?task=main&type=stdout&plain=true&follow=false"
        for agent in (client, server):
            before = agent.allocated_bytes()
            self.assertEqual(read_slowly(agent, path), BYTES)
            self.assertLess(agent.allocated_bytes() - before, 10_000_000, "what is not taken waits on the disk")


if __name__ == "__main__":
    unittest.main()
