"""A snapshot that is larger than any RPC frame is saved and restored through a client and a follower."""

import base64
import contextlib
import hashlib
import http.client
import os
import random
import socket
import unittest

import support
from cluster import Cluster
from support import wait_until

ROUTE = "/v1/operator/snapshot"
VARIABLES = 1100


class LargeSnapshotsTest(support.TestCase):
    def test_it_passes_through_other_agents_in_parts(self):
        cluster = Cluster(self, clients=1)
        leader, follower, client = cluster.leader(), cluster.followers()[0], cluster.clients[0]
        items = {"k": random.Random(1).randbytes(25_000).hex()}  # encrypted, each copy is different
        for number in range(VARIABLES):
            wait_until(lambda: leader.request("PUT", f"/v1/var/v{number}", {"Items": items}).status == 200, "a write")

        def connect(agent):
            return contextlib.closing(http.client.HTTPConnection("127.0.0.1", agent.http, timeout=4 * support.PATIENCE))

        with connect(follower) as link:
            link.request("GET", ROUTE)
            response = link.getresponse()
            archive = response.read()
        self.assertGreater(len(archive), 48 << 20, archive[:200])
        self.assertEqual(response.headers["Digest"], "sha-256=" + base64.b64encode(hashlib.sha256(archive).digest()).decode())
        path = os.path.join(self.folder, "large.snap")
        code, _, errors = client.nomad("operator", "snapshot", "save", path)
        self.assertEqual(code, 0, errors)

        # An upload that its caller abandons changes nothing, and does not hold up the next.
        self.assertEqual(leader.request("DELETE", "/v1/var/v0").status, 204)
        with socket.create_connection(("127.0.0.1", client.http)) as half:
            half.sendall(f"PUT {ROUTE} HTTP/1.1\r\nHost: h\r\nContent-Length: {len(archive)}\r\n\r\n".encode())
            half.sendall(archive[:30 << 20])

        def upload_damaged():
            with contextlib.suppress(OSError), connect(follower) as link:
                link.request("PUT", ROUTE, iter([archive[:100_000], archive[100_001:]]))  # chunked
                response = link.getresponse()
                return response.status == 400 and response.read().decode()

        self.assertIn("cannot restore this snapshot", wait_until(upload_damaged, "the damaged archive is refused"))
        self.assertEqual(leader.get("/v1/var/v0").status, 404)

        code, _, errors = client.nomad("operator", "snapshot", "restore", path)
        self.assertEqual(code, 0, errors)
        follower.crash()
        follower.start().answers()
        for server in cluster.servers:
            wait_until(lambda: server.get("/v1/var/v0?stale").status == 200, "the variable is back")
        self.assertEqual(client.read("/v1/var/v0")["Items"], items)
        self.assertEqual(len(client.read("/v1/vars")), VARIABLES)


if __name__ == "__main__":
    unittest.main()
