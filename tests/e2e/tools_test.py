"""What other programs need of a running agent: streams that stay open, searches, and the machine's time zones."""

from __future__ import annotations

import json
import os
import pathlib
import socket
import struct
import unittest
from unittest import mock

import support


def fixed_zone(hours: int) -> bytes:
    """A file of tzdata for a zone that is always so far ahead of UTC."""
    block = b"TZif2" + bytes(15) + struct.pack(">6i", 0, 0, 0, 0, 1, 4) + struct.pack(">iBB", hours * 3600, 0, 0) + b"AAA\0"
    return block + block + f"\nAAA{-hours}\n".encode()


class ToolsTest(support.TestCase):
    def test_a_followed_log_stays_open_after_its_task_has_ended(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "say", script="echo hello", kind="batch")
        alloc, = agent.in_state("say", "complete")
        host, port = agent.address.removeprefix("http://").split(":")
        with socket.create_connection((host, int(port)), timeout=support.PATIENCE) as stream:
            stream.sendall(f"GET /v1/client/fs/logs/{alloc['ID']}?task=main&type=stdout&follow=true HTTP/1.1\r\n"
                           "Host: agent\r\n\r\n".encode())
            seen = b""
            while b"{}" not in seen:  # the first heartbeat
                seen += stream.recv(4096) or self.fail("closed")
                self.assertFalse(seen.endswith(b"\r\n0\r\n\r\n"), "the stream has ended")
            self.assertIn(b'"Data":"aGVsbG8K"', seen)
        self.assertEqual(agent.nomad("alloc", "fs", "-f", alloc["ID"], "alloc/logs/main.stdout.0"), (0, "hello\n", ""))
        stat = agent.read(f"/v1/client/fs/stat/{alloc['ID']}?path=alloc/logs/main.stdout.0")
        self.assertEqual(stat["ContentType"], "text/plain; charset=utf-8")

    def test_variables_are_searched_by_prefix(self) -> None:
        agent = self.dev_agent()
        for path in ("app/a", "other"):
            self.assertEqual(agent.nomad("var", "put", path, "k=v")[0], 0)
        found = agent.request("POST", "/v1/search", {"Prefix": "ap", "Context": "vars"}).json()
        self.assertEqual(found["Matches"], {"vars": ["app/a"]})

    def test_time_zones_come_from_the_machine(self) -> None:
        zones = pathlib.Path(self.folder, "zoneinfo")
        for name in ("Europe/Berlin", "New/Place"):
            (zones / name).parent.mkdir(parents=True)
            (zones / name).write_bytes(fixed_zone(5))
        with mock.patch.dict(os.environ, ZONEINFO=str(zones)):
            agent = self.dev_agent()
        for zone, hour in (("Europe/Berlin", "07"), ("New/Place", "07"), ("Asia/Tokyo", "03")):
            text = support.job("noon", kind="batch", more=f'periodic {{\ncrons = ["0 12 * * *"]\ntime_zone = "{zone}"\n}}')
            job = json.loads(agent.nomad("job", "run", "-output", self.write("noon.nomad", text))[1])
            plan = agent.request("POST", "/v1/job/noon/plan", job).json()
            self.assertIn(f"T{hour}:00:00", plan["NextPeriodicLaunch"], zone)


if __name__ == "__main__":
    unittest.main()
