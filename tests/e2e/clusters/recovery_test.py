"""Tests `cluster recover`, `restore` and `rejoin` with real agents: no two generations of a cluster accept writes."""

import os
import pathlib
import pty
import shutil
import subprocess
import time

import namespaces
import skips
import support
from managed import JOB, ManagedCase
from support import wait_until


class RecoveryTest(ManagedCase):
    def three(self):
        servers = [self.init(), self.join("two", "-server"), self.join("three", "-server")]
        self.voters(3)
        return servers

    def backup(self):
        path = os.path.join(self.folder, "backup.snap")
        self.first.type("operator", "snapshot", "save", path)
        return path

    def is_superseded(self, server, kind):
        """Waits until it has stopped, and starts it as systemd would."""
        self.assertEqual(server.ended(), 1)
        self.assertIn(f"it knows the {kind} generation", server.output())
        # It may have stopped before it added anything to the snapshot that a recovery writes.
        self.assertTrue([path for path in pathlib.Path(server.data, "server/raft").glob("*/*") if path.is_file()])
        return server.start()

    def rejoin(self, server):
        server.crash()
        self.assertIn("Moved the previous state", server.type("cluster", "rejoin", "-config-dir", server.config))
        server.start()

    def test_a_survivor_keeps_its_own_state_and_the_others_stop_when_they_return(self):
        one, two, three = self.three()
        backup = self.backup()
        one.type("var", "put", "secret", "word=newer")
        one.type("job", "run", "-", stdin=JOB % ("web", 3))
        tasks = one.tasks()
        self.fails(one.set_up("recover"), "has a leader")
        for server in (two, three, one):
            server.crash()

        terminal, line = pty.openpty()
        os.write(terminal, b"n\n")
        asked = subprocess.run([support.NOMAD, "cluster", "restore", "-config-dir", one.config, backup], stdin=line, text=True,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env={"HOME": one.folder}, check=True).stdout
        os.close(terminal)
        os.close(line)
        self.assertRegex(asked, r"(?s)newer than the backup.*nomad cluster recover.*Nothing was changed")
        self.fails(two.attempt("cluster", "rejoin", "-config-dir", two.config), "has not met a newer generation")

        self.assertIn("generation 1", self.succeeds(one.set_up("recover")))
        self.ready(one.start())
        self.assertIn("newer", one.type("var", "get", "secret"))
        self.assertEqual((len(tasks), one.tasks()), (1, tasks))
        for server in (two, three):
            server.start()
        for server in (two, three):
            self.is_superseded(server, "newer")
        wait_until(lambda: one.attempt("operator", "problems")[1].count("cluster rejoin") >= 2, "both servers are problems")
        two.type("var", "put", "through-two", "word=new")
        self.assertIn("new", one.type("var", "get", "through-two"))
        for server in (two, three):
            self.rejoin(server)
        self.voters(3)

    def test_a_restore_at_a_new_address_stops_old_servers_that_were_removed(self):
        one, two, three = self.three()
        backup = self.backup()
        for server in (one, two, three):
            server.crash()
        self.first = self.machine("new")
        self.succeeds(self.first.set_up("restore", backup))
        self.ready(self.first.start())
        self.first.type("cluster", "leave", "-no-drain", "two")
        for server in (two, three):
            server.start()
        for server in (two, three):
            self.is_superseded(server, "newer")
        self.fails(two.attempt("cluster", "rejoin", "-config-dir", two.config), "no member of the cluster")
        self.rejoin(three)
        self.voters(2)

    def test_an_only_server_that_returns_at_another_address_meets_its_successor_at_its_old_one(self):
        one = self.init()
        backup = self.backup()
        one.crash()
        self.first = self.machine("new")
        self.first.ip, one.ip = one.ip, "127.0.0.31"
        self.assertIn("takes the place of one", self.succeeds(self.first.set_up("restore", backup)))
        self.ready(self.first.start())
        self.assertEqual([member["Name"] for member in self.first.read("/v1/cluster/members")], ["new"])
        self.succeeds(one.set_up("move"))
        self.is_superseded(one.start(), "newer")

    def test_a_second_restore_of_one_backup_outranks_the_generation_that_the_clients_have(self):
        self.init()
        client, backup = self.join("client"), self.backup()
        for number in (1, 2):
            self.first.crash()
            self.first = self.machine(f"new-{number}")
            printed = self.succeeds(self.first.set_up("restore", backup))
            self.assertIn(f"only server of generation {number}", printed)
            self.assertEqual("has reached generation 1" in printed, number == 2)
            self.ready(self.first.start())
            authority = self.first.type("cluster", "ca", "show")
            wait_until(lambda n=number, ca=authority: f"generation {n}" in str(client.served(ca)["subject"]),
                       "the client has come over", 2 * support.PATIENCE)

    def test_a_survivor_without_a_quorum_is_told_to_recover_and_may_take_another_address(self):
        one, two, three = self.three()
        for server in (two, three):
            server.crash()
        wait_until(lambda: "nomad cluster recover" in one.attempt("operator", "problems")[1], "the error has advice")
        self.assertIn("no server answers at 127.0.0.1", one.attempt("job", "status")[1])
        one.crash()
        self.assertIn("No server answers", one.type("connection", "env"))
        one.ip = "127.0.0.31"
        self.succeeds(one.set_up("recover"))
        self.ready(one.start())
        self.assertEqual(one.read("/v1/status/peers"), ["127.0.0.31:4647"])

    def test_rivals_both_stop_until_an_operator_chooses(self):
        one, two, three = self.three()
        for server in (one, two, three):
            server.crash()
        for server in (one, two):
            self.succeeds(server.set_up("recover"))
        for server in (one, two):
            server.start()
        for server in (one, two):
            self.is_superseded(server, "rival")
        wait_until(lambda: "rival generation" in one.attempt("job", "status")[1], "a command says why there is no server")
        two.crash()
        self.assertIn("generation 2", self.succeeds(two.set_up("recover")))
        self.first = two
        self.ready(two.start())
        self.rejoin(one)
        self.voters(2)

    def test_a_restore_and_a_recovery_name_the_launches_that_they_skip(self):
        one = self.init()
        one.type("job", "run", "-", stdin=support.job("tick", "true", "batch", more='periodic { crons = ["*/5 * * * * * *"] }'))
        backup, drill = self.backup(), self.machine("drill")
        one.crash()
        time.sleep(5)  # a launch becomes due
        for machine, words in ((drill, ("restore", "-new-cluster", backup)), (one, ("recover", "-yes"))):
            self.assertIn('job periodic force JOB".\n  * tick\n', self.succeeds(machine.set_up(*words)))

    def test_a_drill_and_a_check_leave_production_alone(self):
        one = self.init()
        one.type("job", "run", "-", stdin=JOB % ("web", 1))
        backup, tasks, drill = self.backup(), one.tasks(), self.machine("drill")
        self.assertIn("with 1 job and 1 machine", drill.type("cluster", "restore", "-check", backup))
        damaged = bytearray(pathlib.Path(backup).read_bytes())
        damaged[len(damaged) // 2] ^= 1
        pathlib.Path(backup + ".damaged").write_bytes(damaged)
        self.fails(drill.attempt("cluster", "restore", "-check", backup + ".damaged"), "backup.snap.damaged: ")
        self.assertFalse(os.path.exists(f"{drill.data}/cluster"))

        self.fails(drill.set_up("restore", backup), "-new-cluster")
        self.fails(one.set_up("restore", "-new-cluster", backup), "belongs to a cluster")
        self.succeeds(drill.set_up("restore", "-new-cluster", backup))
        drill.start()
        wait_until(drill.tasks, "the job runs in the drill")
        self.assertEqual([member["Name"] for member in drill.read("/v1/cluster/members")], ["drill"])
        self.assertEqual([token["Name"] for token in drill.read("/v1/acl/tokens")], ["root on drill"])
        self.assertNotEqual(drill.type("cluster", "ca", "show"), one.type("cluster", "ca", "show"))
        self.assertEqual((one.tasks(), list(one.nodes())), (tasks, ["one"]))

    def test_a_reinstalled_machine_takes_the_place_of_its_former_self(self):
        one = self.init()
        one.type("job", "run", "-", stdin=JOB % ("web", 1))
        backup, former = self.backup(), one.nodes()["one"]["ID"]
        one.crash()
        for folder in ("client", "cluster", "server"):
            shutil.rmtree(f"{one.data}/{folder}")
        os.remove(f"{one.config}/zz-cluster.hcl")
        self.succeeds(one.set_up("restore", backup))
        self.ready(one.start())
        nodes = [node["ID"] for node in one.read("/v1/nodes")]
        self.assertEqual((len(nodes), former in nodes), (1, False))
        self.assertEqual(one.running("web")[0]["NodeID"], nodes[0])


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
