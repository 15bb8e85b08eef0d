"""Tests the gossip key of a managed cluster, what it says about its members, and that it is quiet while healthy."""

import base64
import ctypes
import gzip
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import ssl
import subprocess

import namespaces
import skips
from managed import ManagedCase
from support import PATIENCE, wait_until

# On a busy machine a server can be late.
SERVER_IS_LATE = r"failed to contact: |timeout reached.* server="


def warnings_of(*machines):
    lines = [line for machine in machines for line in re.findall(r".*\[(?:WARN|ERROR)\].*", machine.output())]
    return {line for line in lines if not re.search(SERVER_IS_LATE, line)}


def listed_keys(server):
    return server.type("operator", "gossip", "keyring", "list").split()[5:]


def stored_keys(server):
    return json.loads(pathlib.Path(server.data, "server/serf.keyring").read_text())


def files_with(machine, key):
    return [path for path in pathlib.Path(machine.data).rglob("*") if path.is_file() and key.encode() in path.read_bytes()]


def contents_of(snapshot):
    """The archive, and each zstd frame in it, unpacked."""
    whole = gzip.decompress(pathlib.Path(snapshot).read_bytes())
    zstd, room = ctypes.CDLL("libzstd.so.1"), ctypes.create_string_buffer(1 << 22)
    out = whole
    for found in re.finditer(re.escape(b"\x28\xb5\x2f\xfd"), whole):
        rest = whole[found.start():]
        length = zstd.ZSTD_findFrameCompressedSize(rest, ctypes.c_size_t(len(rest)))
        unpacked = zstd.ZSTD_decompress(room, ctypes.c_size_t(len(room)), rest, ctypes.c_size_t(max(length, 0)))
        out += room.raw[:max(unpacked, 0)]
    return out


def gossip_of(server):
    return {one["Name"]: one["Status"] for one in server.read("/v1/agent/members")["Members"]}


def key_changes(server):
    return server.output().count("the gossip keys have changed")


def answer_to_key_request(asker, server):
    """Sends the RPC GossipKeysWanted with the asker's TLS key, and returns the reply's bytes."""
    context = ssl.create_default_context(cafile=f"{asker.data}/cluster/ca.pem")
    context.load_cert_chain(f"{asker.data}/cluster/cert.pem", f"{asker.data}/cluster/key.pem")
    hello, wanted = b"\x1a\x0a\x08\x01\x12\x06global", b"\x08\x01\xea\x01\x00"
    with socket.create_connection((server.ip, 4647), PATIENCE) as plain:
        plain.sendall(b"\x04")
        with context.wrap_socket(plain, server_hostname="localhost") as secure:
            secure.sendall(b"n" + b"".join(len(frame).to_bytes(4, "big") + frame for frame in (hello, wanted)))
            with secure.makefile("rb") as replies:
                return replies.read(int.from_bytes(replies.read(4), "big"))


class ManagedMembersTest(ManagedCase):
    def three(self):
        servers = self.init(), self.join("two", "-server"), self.join("three", "-server")
        self.voters(3)
        return servers

    def problems(self):
        return {one["Kind"]: one for one in self.first.read("/v1/overview")["RootCauses"]}

    def replace_key(self, server):
        (old,), new = listed_keys(server), base64.b64encode(os.urandom(32)).decode()
        for verb, key in (("install", new), ("use", new), ("remove", old)):
            server.type("operator", "gossip", "keyring", verb, key)
        return new

    def test_a_healthy_cluster_is_quiet_and_replaces_the_key_of_a_removed_server(self):
        one, two, three = self.three()
        client = self.join("client")
        self.assertEqual(warnings_of(one, two, three, client), set())
        for machine in (one, two, three, client):
            machine.signal(signal.SIGINT)
            machine.ended()
            machine.start()
            wait_until(lambda: not self.problems() and one.read("/v1/operator/autopilot/health")["Healthy"], "all is well")
        # Calls that are under way fail with their server.
        self.assertNotRegex("\n".join(warnings_of(one, two, three, client)),
                            r'-encrypt|Refuting|node allocations: error="rpc error: EOF')
        for machine in (one, two, three, client):
            wait_until(lambda: one.attempt("node", "meta", "read", "-node-id", one.nodes()[machine.name]["ID"])[0] == 0,
                       "it answers")
        of_restarts = warnings_of(one, two, three, client)
        one.type("cluster", "ca", "rotate")

        (old,) = listed_keys(two)
        self.assertIn(old.encode(), answer_to_key_request(three, one))
        self.assertIn(b"only a server", answer_to_key_request(client, one))
        said = one.type("cluster", "leave", "three")
        self.assertIn("two voting servers remain", said)
        wait_until(lambda: key_changes(one) and key_changes(two), "the others have dropped the old key")
        (new,) = listed_keys(two)
        self.assertNotEqual(new, old)
        self.assertEqual([stored_keys(one), stored_keys(two), stored_keys(three)], [[new], [new], [old]])
        self.assertEqual(files_with(three, new), [])
        wait_until(lambda: gossip_of(one) == gossip_of(two) == {"one.global": "alive", "two.global": "alive"}, "three is out")
        self.assertEqual(list(self.problems()), ["two-voters"])
        self.assertEqual(warnings_of(one, two, client) - of_restarts, set())

        snapshot = os.path.join(self.folder, "saved.snap")
        one.type("operator", "snapshot", "save", snapshot)
        self.assertIn(new.encode(), contents_of(snapshot))
        one.type("operator", "snapshot", "redact", snapshot)
        self.assertNotIn(new.encode(), contents_of(snapshot))

    def test_an_emptied_server_gets_the_current_key_and_a_closed_port_is_named(self):
        one, two, three = self.three()
        self.succeeds(self.machine("idle").set_up("join", stdin=self.token()))
        self.assertEqual(self.problems(), {})
        self.assertRegex(one.type("cluster", "members"), r"(?m)^idle .* no node$")
        three.crash()
        shutil.rmtree(f"{three.data}/server")
        self.replace_key(one)
        key = self.replace_key(two)
        self.fails(two.attempt("operator", "gossip", "keyring", "remove", key), "primary key")
        wait_until(lambda: key_changes(one) and key_changes(two), "the others have dropped the old keys")
        three.start()
        wait_until(lambda: three.attempt("node", "status")[0] == 0, "the emptied server is back")
        self.assertEqual(stored_keys(three), [key])

        rules = f"""table inet closed {{
          chain input {{
            type filter hook input priority 0
            ip daddr {two.ip} tcp dport 4648 drop
            ip daddr {three.ip} udp dport 4648 drop
          }}
        }}"""
        subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True)
        try:
            wait_until(lambda: 'Server "one" gets no answer on UDP port 4648 of "three", TCP port 4648 of "two"'
                       in " ".join(one.attempt("operator", "problems")[1].split()), "the ports are named", 4 * PATIENCE)
        finally:
            subprocess.run(["nft", "delete", "table", "inet", "closed"], check=True)
        wait_until(lambda: list(self.problems()) == ["member-without-node"], "only the idle machine is a problem", 4 * PATIENCE)
        self.assertIn("`nomad cluster leave idle`", self.problems()["member-without-node"]["Advice"])


if __name__ == "__main__":
    namespaces.isolate()
    del os.environ["CONSUL_HTTP_ADDR"]  # an agent warns if a Consul that was named is missing
    skips.main()
