"""Tests `nomad cluster` with real agents on loopback addresses. tests/cluster adds faults, and tests/machine systemd."""

import os
import pathlib
import shutil
import ssl
import subprocess
import time

import namespaces
import skips
from managed import JOB, ManagedCase
from support import wait_until


class ManagedTest(ManagedCase):
    def test_init_can_be_repeated_after_a_crash_and_overwrites_no_cluster(self):
        one = self.machine("one")
        pathlib.Path(one.data, "server").mkdir(parents=True)
        self.fails(one.set_up("init"), "holds the state of another cluster")
        pathlib.Path(one.data, "server").rmdir()
        for obstacle in (f"{one.data}/cluster/cert.pem.new", f"{one.config}/zz-cluster.hcl.new"):
            os.makedirs(f"{obstacle}/full")
            self.fails(one.set_up("init"), "write ")
            shutil.rmtree(obstacle)
        self.succeeds(one.set_up("init"))
        self.first = one
        self.ready(one.start())
        authority = one.type("cluster", "ca", "show")
        self.assertEqual(self.succeeds(one.set_up("init")).count("nomad1."), 2)
        self.assertEqual(one.type("cluster", "ca", "show"), authority)
        self.fails(one.set_up("init", "-advertise", "127.0.0.99"), "was set up with the address")
        self.fails(one.attempt("acl", "bootstrap"), "already done")
        self.fails(one.attempt("job", "status", "-region", "other"), "cannot federate")
        self.fails(one.attempt("cluster", "leave", "one"), "quorum")
        one.crash()
        shutil.rmtree(f"{one.data}/server")
        self.fails(one.set_up("init"), "belongs to a cluster")
        one.type("cluster", "reset", "-config-dir", one.config, "-yes")
        self.succeeds(one.set_up("init"))

    def test_a_wrong_token_or_port_is_named_and_any_server_gives_the_same_answer(self):
        one, two, new = self.init(), self.join("two", "-server"), self.machine("new")
        wait_until(lambda: two.read("/v1/cluster/members"), "the second server has joined")
        once, short, revoked = self.token("-uses", "1"), self.token("-ttl", "1ms"), self.token()
        one.type("cluster", "token", "revoke", revoked.strip())
        self.fails(new.set_up("join", stdin=once[:-9]), "incomplete or mistyped")
        self.fails(new.set_up("join", "-via", "127.0.0.99", stdin=once), "TCP port 4646 of 127.0.0.99")
        for server in (one, two):
            self.fails(new.set_up("join", "-via", server.ip, stdin=short), "expired at")
            self.fails(new.set_up("join", "-via", server.ip, stdin=revoked), "revoked")
            self.fails(new.set_up("join", "-via", server.ip, "-server", stdin=once), "is for clients")
            self.fails(new.set_up("join", "-via", server.ip, "-name", "two", stdin=once), "is taken")
        self.succeeds(new.set_up("join", NOMAD_JOIN_TOKEN=once))
        os.remove(f"{new.data}/cluster/credentials.json")  # as if the answer had been lost
        self.succeeds(new.set_up("join", "-token-file", self.write("token", f"\ufeff{once[:40]}\r\n{once[40:]}")))
        self.assertEqual(sorted(os.listdir(f"{new.data}/cluster")),
                         ["ca.pem", "cert.pem", "credentials.json", "key.pem", "machine.json"])
        self.fails(self.machine("late").set_up("join", stdin=once), "used up")
        self.assertIn("1 of 1", two.type("cluster", "token", "list"))
        reusable = self.token()
        for name in ("scaled-1", "scaled-2"):
            self.succeeds(self.machine(name).set_up("join", stdin=reusable))
        other = self.machine("other")
        self.succeeds(other.set_up("init"))
        other.start().node_is("other", "ready")
        self.fails(self.machine("lost").set_up("join", "-via", other.ip, stdin=reusable), "for another cluster")

    def test_certificates_renew_and_a_machine_returns_after_its_certificate_and_ca_are_gone(self):
        one, running, away = self.init("-certificate-ttl", "1m"), self.join("running"), self.join("away")
        first_ca, began = one.type("cluster", "ca", "show"), time.time()
        ends = ssl.cert_time_to_seconds(away.served(first_ca)["notAfter"])
        away.crash()
        for _ in range(2):
            one.type("cluster", "ca", "rotate")
        new_ca, serials = one.type("cluster", "ca", "show"), set()
        self.assertNotIn(first_ca, new_ca)
        while time.time() < ends + 1 or len(serials) < 4:
            serials |= {machine.served(first_ca, f"{role}.global.nomad")["serialNumber"]
                        for machine, role in ((one, "server"), (running, "client"))}
            time.sleep(1)
        self.assertLessEqual(running.output().count("renewed the TLS certificate"), 3 + (time.time() - began) / 20)
        away.start()
        wait_until(lambda: away.served(new_ca), "the returned machine shows a valid certificate")
        self.ready(away)

    def test_leave_drains_shuts_out_and_keeps_the_quorum(self):
        one, client = self.init(), self.join("client")
        one.type("job", "run", "-", stdin=JOB % ("web", 2))
        two, three = self.join("two", "-server"), self.join("three", "-server")
        self.voters(3)
        one.type("cluster", "leave", "client")
        self.assertEqual(client.tasks(), [])
        wait_until(lambda: "removed from the cluster" in client.output(), "the client is refused")
        self.assertNotIn("client", one.nodes())
        self.fails(client.set_up("join", stdin=self.token()), "was removed")
        three.crash()
        wait_until(lambda: "Healthy: false" in one.attempt("operator", "autopilot", "health")[1], "the crash is noticed")
        self.fails(one.attempt("cluster", "leave", "two"), "quorum")
        one.type("cluster", "leave", "three")
        one.type("cluster", "leave", "-deadline", "1s", "one")  # the leader, asked on itself
        self.first = two
        self.voters(1)
        self.assertEqual([member["Name"] for member in two.read("/v1/cluster/members")], ["two"])
        self.assertEqual([token["Name"] for token in two.read("/v1/acl/tokens")], ["root on two"])

    def test_one_backup_brings_the_cluster_back_with_its_tasks(self):
        one = self.init(config='server {\n backup {\n interval = "1s"\n retain = 2\n }\n}')
        servers = [one, self.join("two", "-server"), self.join("three", "-server")]
        client, removed, spare_token = self.join("client"), self.join("removed"), self.token()
        self.voters(3)
        one.type("node", "eligibility", "-disable", one.nodes()["removed"]["ID"])
        one.type("job", "run", "-", stdin=JOB % ("web", 4))
        one.type("var", "put", "secret", "word=kept")
        older = set(one.backups())
        wait_until(lambda: len(one.backups()) == 2 and not older & set(one.backups()), "old backups are replaced")
        backup = shutil.copy(one.backups()[-1], self.folder)
        late, tasks = self.join("late"), [machine.tasks() for machine in (*servers, client)]
        one.type("cluster", "leave", "removed")
        self.fails(one.set_up("restore", backup), "has a leader")
        for server in servers:
            server.crash()
            shutil.rmtree(f"{server.data}/server")
        for server in servers[1:]:
            server.start()
        self.succeeds(one.set_up("restore", backup))
        one.start()
        self.voters(3)
        self.ready(late)
        wait_until(lambda: "late" in one.type("cluster", "members"), "the client that joined after the backup is readmitted")
        self.assertNotIn(removed.name, one.type("cluster", "members"))
        wait_until(lambda: removed.name not in one.nodes(), "the node of the removed machine is purged again")
        self.assertIn("kept", servers[1].type("var", "get", "secret"))
        self.fails(self.machine("new").set_up("join", stdin=spare_token), "revoked")
        one.type("job", "run", "-", stdin=JOB % ("after", 5))
        for machine, before in zip((*servers, client), tasks):
            self.assertLess(set(before), set(machine.tasks()))
            self.assertEqual((len(before), len(machine.tasks())), (1, 2))
        one.type("operator", "snapshot", "redact", backup)
        self.fails(one.set_up("restore", backup), "no CA key")

    def test_a_backup_that_fails_is_a_problem_until_one_succeeds(self):
        one = self.init(config='server {\n backup { interval = "1s" }\n}')
        wait_until(one.backups, "there is a backup")
        os.makedirs(f"{one.data}/backups/.new", exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "ro", "none", f"{one.data}/backups/.new"], check=True)
        try:
            wait_until(lambda: "backup" in one.attempt("operator", "problems")[1].lower(), "the failure is a problem")
        finally:
            subprocess.run(["umount", f"{one.data}/backups/.new"], check=True)
        wait_until(lambda: "backup" not in one.attempt("operator", "problems")[1].lower(), "the problem ends")


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
