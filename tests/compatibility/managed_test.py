"""The machine, CA, join token, connections and backups of an earlier release's managed cluster still work (README.md)."""

from __future__ import annotations

import datetime
import json
import os
import pathlib
import unittest

import kept_managed
import namespaces
import releases
from kept_managed import ADDRESS, Machine
from support import wait_until

# The second machine shares the first one's address.
OTHER_PORTS = "ports {\n http = 5646\n rpc = 5647\n serf = 5648\n}\nclient {\n dns { port = 5353 }\n}\n"


class ManagedCases:
    release: releases.Release

    def has_expired(self) -> bool:
        """The reader's connection and the join token last one year, and must be refused after it."""
        expires = datetime.datetime.fromisoformat(json.loads(self.read_kept("var/lib/kept/reader.connection"))["Expires"])
        return expires < datetime.datetime.now(datetime.UTC)

    def assert_secret(self, machine: Machine) -> None:
        self.assertEqual(wait_until(lambda: machine.read("/v1/var/kept/word"), "the key is ready")["Items"], {"value": "first"})

    def test_it_keeps_its_identity_and_secrets_and_runs_a_job(self) -> None:
        one = self.opened(self.release.commit)
        stored = json.loads(self.read_kept("var/lib/nomad/cluster/credentials.json"))
        self.assertEqual([member["KeyID"] for member in one.read("/v1/cluster/members")], [stored["KeyID"]])
        self.assertEqual([node["ID"] for node in one.read("/v1/nodes")], [self.read_kept("var/lib/nomad/client/client-id")])
        self.assert_secret(one)
        self.run_job(one, "once", script="echo done", kind="batch")
        self.assertEqual(one.logs(one.in_state("once", "complete")[0]), "done\n")

    def test_its_ca_is_replaced_again(self) -> None:
        one = self.opened(self.release.commit)
        before, = one.read("/v1/cluster/members")
        one.type("cluster", "ca", "rotate")
        after, = one.read("/v1/cluster/members")  # through a connection that has the cluster's first CA
        self.assertEqual((after["KeyID"], after["Generation"]), (before["KeyID"], before["Generation"] + 1))

    def test_its_join_token_admits_a_client(self) -> None:
        one = self.opened(self.release.commit)
        two = self.machine("two", os.path.join(self.folder, "two"))
        pathlib.Path(two.config, "ports.hcl").write_text(OTHER_PORTS, encoding="utf-8")
        join = ["cluster", "join", "-no-start", "-config-dir", two.config, "-advertise", ADDRESS, "-token-file"]
        token = os.path.join(one.home, "join-token.txt")
        if self.has_expired():
            self.assertIn("token", two.nomad(*join, token)[2])
            token = self.write("token.txt", one.type("cluster", "token", "create"))
        two.type(*join, token)
        two.start()
        one.node_is("two", "ready")

    def test_its_readers_connection_allows_what_it_allowed(self) -> None:
        one = self.opened(self.release.commit)
        file, one.home = os.path.join(one.home, "reader.connection"), os.path.join(self.folder, "reader")
        one.type("connection", "add", "kept", file)
        self.assertEqual(one.nomad("node", "status")[0], 1 if self.has_expired() else 0)
        self.assertIn("403", one.nomad("namespace", "apply", "shop")[2])

    def assert_restored(self, backup: pathlib.Path) -> None:
        machine = self.machine("one", os.path.join(self.folder, "new"))
        machine.type("cluster", "restore", "-no-start", "-config-dir", machine.config, "-advertise", ADDRESS, str(backup))
        machine.start()
        self.assert_secret(machine)
        self.assertEqual(machine.type("cluster", "ca", "show").strip(), self.read_kept("var/lib/nomad/cluster/ca.pem").strip())

    def test_a_saved_snapshot_is_restored_on_a_new_machine(self) -> None:
        self.unpack(f"{self.release.commit}-managed")
        self.assert_restored(pathlib.Path(self.kept, "var/lib/kept/backup.snap"))

    def test_its_own_backup_is_restored_on_a_new_machine(self) -> None:
        self.unpack(f"{self.release.commit}-managed")
        self.assert_restored(max(pathlib.Path(self.kept, "var/lib/nomad/backups").glob("*.snap")))


releases.add_cases(globals(), ManagedCases, kept_managed.TestCase, releases.V0_5)


if __name__ == "__main__":
    namespaces.isolate_or_skip()
    unittest.main()
