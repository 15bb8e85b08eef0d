"""Tests members of a managed cluster that get new addresses, and copies of their disks."""

import json
import pathlib
import shutil
import socket
import ssl
import subprocess

import namespaces
import skips
from managed import JOB, ManagedCase
from support import wait_until

QUICK = 'server {\n min_heartbeat_ttl = "1s"\n}'


def ip(*words):
    subprocess.run(["ip", *words], check=True)


class MovingTest(ManagedCase):
    def wired(self, name, config=""):
        """A machine with a network of its own, because all of them see the same interfaces."""
        machine = self.machine(name, config)
        machine.device, machine.ip = f"to-{name}", f"10.{len(self.agents)}.0.1"
        ip("link", "add", machine.device, "up", "type", "veth", "peer", "name", f"from-{name}")
        self.addCleanup(ip, "link", "delete", machine.device)
        self.renumber(machine, machine.ip)
        return machine

    def renumber(self, machine, *addresses):
        ip("address", "flush", "dev", machine.device)
        for address in addresses:
            ip("address", "add", f"{address}/24", "dev", machine.device)
        machine.ip = addresses[0]

    def found(self, *flags):
        self.first = self.wired("one", QUICK)
        self.succeeds(self.first.set_up("init", *flags))
        return self.ready(self.first.start())

    def stored_servers(self, machine):
        stored = json.loads(pathlib.Path(machine.data, "cluster/credentials.json").read_text())
        return sorted(server["RPCAddress"] for server in stored["Servers"])

    def copy_of(self, original, name):
        copy = self.machine(name)
        for folder in ("cluster", "client"):
            shutil.copytree(f"{original.data}/{folder}", f"{copy.data}/{folder}", ignore=shutil.ignore_patterns("tasks", "dns*"))
        settings = pathlib.Path(original.config, "zz-cluster.hcl").read_text()
        settings = settings.replace(original.data, copy.data).replace(original.ip, copy.ip)
        pathlib.Path(copy.config, "zz-cluster.hcl").write_text(settings)
        return copy

    def is_refused(self, copy, evidence):
        self.assertEqual(copy.start().ended(), 1)
        self.assertIn(evidence, copy.output())
        self.assertIn("nomad cluster join -name NEW", copy.output())

    def test_the_only_server_moves_and_its_client_certificate_and_backup_follow(self):
        self.fails(self.machine("typo").set_up("init", "-server-name", "https://lb"), "neither a DNS name")
        one = self.found("-server-name", "lb.example", "-server-name", "192.0.2.7")
        client, authority = self.join("client"), one.type("cluster", "ca", "show")
        one.type("job", "run", "-", stdin=JOB % ("web", 2))
        task, backups = client.tasks(), set(wait_until(one.backups, "there is a backup"))
        self.renumber(one, "10.2.0.2")
        self.assertEqual(one.ended(), 1)
        one.start()
        wait_until(lambda: self.stored_servers(client) == ["10.2.0.2:4647"], "the client has found the server")
        wait_until(lambda: set(one.backups()) - backups, "a backup has the new address")
        for name in ("10.2.0.2", "lb.example", "192.0.2.7"):
            with socket.create_connection((one.ip, 4646)) as plain:
                ssl.create_default_context(cadata=authority).wrap_socket(plain, server_hostname=name).close()
        self.assertNotIn(("DNS", "lb.example"), client.served(authority)["subjectAltName"])
        self.assertEqual(client.tasks(), task)
        self.join("late")

    def test_an_address_on_another_network_is_a_problem_until_the_move_is_confirmed(self):
        one, client = self.init(config=QUICK), self.wired("client")
        self.succeeds(client.set_up("join", stdin=self.token()))
        self.ready(client.start())
        client.crash()
        self.renumber(client, "10.99.0.1")
        client.start()
        wait_until(lambda: "nomad cluster move" in one.attempt("operator", "problems")[1], "the stale address is a problem")
        self.fails(client.attempt("cluster", "move", "-config-dir", client.config), "give the new one with -advertise")
        self.fails(client.set_up("move"), "stop it first")
        client.crash()
        self.succeeds(client.set_up("move"))
        client.start()
        node = f"/v1/node/{one.nodes()['client']['ID']}"
        wait_until(lambda: one.read(node)["HTTPAddr"] == "10.99.0.1:4646", "the node has the new address")
        wait_until(lambda: "nomad cluster move" not in one.attempt("operator", "problems")[1], "the problem ends")

    def test_a_moved_server_votes_only_once_every_voter_was_heard(self):
        one, others = self.found(), [self.wired(name) for name in ("two", "three")]
        for server in others:
            # Only one agent can also listen on 127.0.0.1.
            pathlib.Path(server.config, "http.hcl").write_text(f'addresses {{ http = "{server.ip}" }}')
            self.succeeds(server.set_up("join", "-server", stdin=self.token("-server")))
            self.ready(server.start())
        self.voters(3)
        two, three = others
        wait_until(lambda: all(len(self.stored_servers(server)) == 3 for server in self.agents), "all know each other")
        for server in self.agents:
            server.crash()
        self.renumber(two, "10.2.0.2")
        self.renumber(three, "10.3.0.2")
        one.start()
        two.start()
        wait_until(lambda: "withholding votes" in two.output(), "the moved server stays out of the election")
        self.assertEqual(one.read("/v1/status/leader?stale"), "")
        three.start()
        expected = ["10.1.0.1:4647", "10.2.0.2:4647", "10.3.0.2:4647"]
        wait_until(lambda: all(self.stored_servers(server) == expected for server in self.agents), "all have the new addresses")

    def test_a_copied_disk_is_refused_and_joins_as_a_new_member(self):
        one, original = self.init(config=QUICK), self.join("original")
        one.type("job", "run", "-", stdin=JOB % ("web", 2))
        task, node = original.tasks(), one.read(f"/v1/node/{one.nodes()['original']['ID']}")

        same_id = self.copy_of(original, "same-id")
        self.is_refused(same_id, f"running at {original.ip}")
        self.fails(same_id.set_up("move"), "is running at")
        self.fails(same_id.set_up("join", stdin=self.token()), "-name NEW")

        unrecorded = self.copy_of(original, "unrecorded")  # as 0.5.0 left a disk
        pathlib.Path(unrecorded.data, "cluster/machine.json").unlink()
        self.is_refused(unrecorded, "the leader has heard from the original")
        self.assertTrue(pathlib.Path(unrecorded.data, "cluster/copied").exists())

        self.fails(original.set_up("join", "-name", "renamed", stdin=self.token()), 'is the member "original"')
        self.succeeds(same_id.set_up("join", "-name", "same-id", stdin=self.token()))
        self.ready(same_id.start())
        self.assertEqual(len({member["KeyID"] for member in one.read("/v1/cluster/members")}), 3)
        self.assertEqual(len(one.read("/v1/nodes")), 3)
        self.assertEqual((original.tasks(), same_id.tasks()), (task, []))
        self.assertEqual(one.read(f"/v1/node/{node['ID']}")["HTTPAddr"], node["HTTPAddr"])


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
