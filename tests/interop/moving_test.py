"""Types the commands of docs/operating/migration.md: moves each shape of a HashiCorp Nomad cluster, and back again.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import collections
import json
import os
import re
import shlex
import signal
import urllib.request
from typing import Any

from commands_test import OTHER, main, support
from moving import shop

wait_until = support.wait_until
PAGE = os.path.join(support.ROOT, "docs", "operating", "migration.md")
FILES = ("web", "collector", "ledger", "setup", "backfill", "sweep", "convert", "report", "catalog", "mesh")
# Nomad marks a moved node down while the test still runs, also if that machine was its leader.
SHORT_HEARTBEATS = 'min_heartbeat_ttl = "2s"\nheartbeat_grace = "8s"\nfailover_heartbeat_ttl = "20s"\n'


def steps_of(heading: str) -> list[list[tuple[str, str]]]:
    """Returns each shell block of a section as a list of (machine, command)."""
    with open(PAGE, encoding="utf-8") as file:
        section = file.read().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [[(machine, command) for machines, commands in re.findall(r"# (on .*)\n((?:[^#].*\n)*)", block)
             for machine in re.findall(r"on ([\w-]+)", machines) for command in commands.splitlines()]
            for block in re.findall(r"```sh\n(.*?)```", section, re.DOTALL)]


class Moving(support.TestCase):
    heartbeats = SHORT_HEARTBEATS

    def setUp(self) -> None:
        super().setUp()
        self.journal = os.path.join(self.folder, "journal")
        self.volume_file = self.write("volume.hcl", shop.VOLUME)
        self.machines: dict[str, support.Agent] = {}

    def machine(self, name: str) -> support.Agent:
        self.machines[name] = self.agent(name)
        self.machines[name].token = shop.MANAGEMENT
        return self.machines[name]

    def client_config(self, name: str, servers: list[support.Agent]) -> str:
        config = shop.CLIENT.format(rpc=servers[0].rpc, volumes=os.path.join(self.folder, f"{name}-volumes"))
        return config.replace('"]\n', '"' + "".join(f', "127.0.0.1:{one.rpc}"' for one in servers[1:]) + "]\n", 1)

    def start_combined(self, count: int) -> shop.Cluster:
        agents = [self.machine(f"node-{number + 1}") for number in range(count)]
        peers = ", ".join(f'"127.0.0.1:{one.serf}"' for one in agents)
        settings = f'bootstrap_expect = {count}\n{self.heartbeats}encrypt = "{"A" * 43}="\n'
        settings += f'server_join {{\nretry_join = [{peers}]\nretry_interval = "1s"\n}}' if count > 1 else ""
        for agent in agents:
            client = self.client_config(agent.name, agents).replace("acl { enabled = true }", "")
            agent.configure(shop.QUIET + shop.SERVER.replace("bootstrap_expect = 1", settings) + client)
        for agent in agents[1:]:
            agent.start(program=OTHER)
        return self.fill(agents[0], count)

    def start_separate(self) -> tuple[shop.Cluster, shop.Cluster]:
        server = self.machine("old-server")
        server.configure(shop.QUIET + shop.SERVER.replace("bootstrap_expect", SHORT_HEARTBEATS + "bootstrap_expect"))
        for name in "node-1", "node-2":
            self.machine(name).configure(shop.QUIET + self.client_config(name, [server]))
            self.machines[name].start(program=OTHER)
        old = self.fill(server, 2)
        self.machine("new-server").configure(shop.SERVER)
        return old, shop.Cluster(support.NOMAD, self.machines["new-server"], self.journal)

    def fill(self, server: support.Agent, nodes: int) -> shop.Cluster:
        raise NotImplementedError

    # --- the operator

    def type(self, steps: list[tuple[str, str]], after_each_machine: Any = lambda name: None) -> None:
        starting: list[support.Agent] = []  # the manual asks to start them at the same moment
        for (name, command), (_, following) in zip(steps, [*steps[1:], ("", "")]):
            agent = self.machines[name]
            if command in ("dpkg -i --force-confold nomad.deb", "systemctl stop nomad"):
                agent.signal(signal.SIGINT)
                agent.ended()
            elif command == "dpkg -i --force-confold hashicorp-nomad.deb":
                self.assertFalse(agent.runs())
            elif command == "systemctl daemon-reload && systemctl start nomad":
                starting.append(agent.start(program=OTHER))
                while starting and following != command:
                    starting.pop().answers()
            elif found := re.fullmatch(r"sed -i s/[\w-]+/([\w-]+)/ /etc/nomad.d/nomad.hcl", command):
                agent.configure(shop.QUIET + self.client_config(name, [self.machines[found[1]]]))
            else:
                self.run_nomad(agent, command)
            if " adopt " in command and "-undo" not in command:
                agent.start().answers()  # as systemd would
                wait_until(lambda: agent.nodes()[agent.name]["Status"] == "ready", f"{name} has arrived", 2 * support.PATIENCE)
                after_each_machine(name)

    def run_nomad(self, agent: support.Agent, command: str) -> None:
        command = re.sub(r"http://([\w-]+):4646", lambda found: self.machines[found[1]].address, command)
        program, *arguments = shlex.split(command.replace("nomad.snap", os.path.join(self.folder, "nomad.snap")))
        self.assertIn(program, ("nomad", "./nomad"))
        arguments += ["-config", agent.config] if "adopt" in arguments else []
        if "resume" in arguments:  # it refuses until there is a leader and the nodes and servers are back
            wait_until(lambda: agent.nomad(*arguments)[0] == 0, "the old cluster is resumed", 5 * support.PATIENCE)
            return
        code, output, errors = agent.nomad(*arguments)
        self.assertEqual(code, 0, f"{command}\n{output}{errors}")


class MovingTest(Moving):
    def fill(self, server: support.Agent, nodes: int) -> shop.Cluster:
        old = shop.Cluster(OTHER, server, self.journal)
        self.reader = shop.fill_with_settings(old)
        # A client of Nomad that finds no leader waits for up to 30 seconds before it registers again.
        wait_until(lambda: [node["Status"] for node in server.nodes().values()] == ["ready"] * nodes, "all nodes are ready",
                   3 * support.PATIENCE)
        shop.fill_with_jobs(old, self.volume_file, nodes)
        self.keys = {key["kid"]: key["n"] for key in server.read("/.well-known/jwks.json")["keys"]}
        self.allocs, self.services = self.long_running(old), self.catalog(old)
        self.data = self.write(os.path.join(self.volume(old)["HostPath"], "data"), "42")
        return old

    # --- what must hold

    def entries(self) -> list[str]:
        with open(self.journal, encoding="utf-8") as file:
            return file.read().split()

    @staticmethod
    def volume(cluster: shop.Cluster) -> Any:
        volume, = cluster.server.read("/v1/volumes?type=host&namespace=*")
        return cluster.server.read(f"/v1/volume/host/{volume['ID']}?namespace=billing")

    @staticmethod
    def long_running(cluster: shop.Cluster) -> dict[str, tuple[str, str, str]]:
        return {one["ID"]: (one["NodeName"], one["DesiredStatus"], one["ClientStatus"])
                for one in cluster.server.read("/v1/allocations?namespace=*&stale")
                if one["JobID"] in ("web", "collector", "ledger")}

    @staticmethod
    def catalog(cluster: shop.Cluster) -> set[tuple[str, str, int]]:
        return {(one["ID"], one["Address"], one["Port"]) for one in cluster.server.read("/v1/service/web?stale")}

    def expect_the_same_work(self, cluster: shop.Cluster) -> None:
        def look() -> bool:
            self.assertEqual((self.long_running(cluster), self.catalog(cluster)), (self.allocs, self.services))
            self.assertEqual(self.volume(cluster)["State"], "ready")
            return True
        self.maxDiff = None
        wait_until(look, "the same allocations run on the same nodes", 3 * support.PATIENCE)
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        for _, address, port in self.services:
            wait_until(lambda: direct.open(f"http://{address}:{port}", timeout=support.PATIENCE).read() == b"Welcome",
                       "web answers", 3 * support.PATIENCE)
        self.assertEqual(self.volume(cluster)["HostPath"], os.path.dirname(self.data))
        self.assertTrue(os.path.exists(self.data))
        before = len(self.entries())
        wait_until(lambda: any(name.startswith("report/") for name in self.entries()[before:]), "the periodic job runs")
        # A batch task that is running when its machine moves starts over.
        saved = json.loads(support.run(["operator", "snapshot", "state", os.path.join(self.folder, "nomad.snap")])[1])
        unfinished = {one["JobID"] for one in saved["Allocs"] if one["ClientStatus"] in ("pending", "running")}
        runs = collections.Counter(name for name in self.entries() if name not in unfinished)
        self.assertEqual([name for name, count in runs.items() if count > 1], [])
        self.expect_the_settings(cluster)

    def expect_the_settings(self, cluster: shop.Cluster) -> None:
        self.assertEqual(cluster.server.read("/v1/var/bank?namespace=billing")["Items"]["note"], "größer\nals 1")
        config = cluster.server.read("/v1/operator/scheduler/configuration")["SchedulerConfig"]
        self.assertEqual((config["SchedulerAlgorithm"], config["PauseEvalBroker"]), ("spread", False))
        self.assertEqual({key["kid"]: key["n"] for key in cluster.server.read("/.well-known/jwks.json")["keys"]}, self.keys)
        self.assertIn("web", cluster.type("job", "status", f"-token={self.reader}"))
        self.assertIn("403", cluster.type("job", "stop", f"-token={self.reader}", "web", code=1))
        self.assertIn("already done", cluster.type("acl", "bootstrap", code=1))

    def expect_files_change_nothing(self, cluster: shop.Cluster, files: tuple[str, ...]) -> None:
        def look() -> tuple[dict[str, int], set[str]]:
            allocs = cluster.server.read("/v1/allocations?namespace=*")
            return ({name: job["JobModifyIndex"] for name, job in cluster.jobs().items() if name in files},
                    {alloc["ID"] for alloc in allocs if alloc["JobID"] in files})
        before = look()
        for name in files:
            cluster.run(name)
        wait_until(lambda: all(one["Status"] != "pending" for one in cluster.server.read("/v1/evaluations?namespace=*")),
                   "all evaluations are done")
        self.assertEqual(look(), before)

    def expect_nothing_is_replaced(self, moved: str, old: shop.Cluster, new: shop.Cluster) -> None:
        """Once the old cluster has given the first machine up for dead, both clusters still list all instances."""
        if moved == "node-1":
            wait_until(lambda: old.server.nodes()[moved]["Status"] == "down", "the old cluster marks the node down",
                       2 * support.PATIENCE)
            self.assertEqual((self.long_running(old), self.catalog(old)), (self.allocs, self.services))
        self.assertEqual((set(self.long_running(new)), self.catalog(new)), (set(self.allocs), self.services))

    # --- the shapes

    def test_one_machine(self) -> None:
        old = self.start_combined(1)
        there, back = steps_of("One machine")
        self.type(there)
        self.expect_the_same_work(old.at(old.server, support.NOMAD))
        self.type(back)
        self.expect_the_same_work(old)

    def test_three_machines_that_are_each_server_and_client(self) -> None:
        old = self.start_combined(3)
        new, rest = old.at(old.server, support.NOMAD), old.at(self.machines["node-3"], OTHER)
        there, back = steps_of("Three machines that are each server and client")

        def look(moved: str) -> None:
            self.expect_nothing_is_replaced(moved, rest, new)
            if moved == "node-2":
                wait_until(lambda: rest.server.get("/v1/jobs").status == 500, "the old cluster has no leader")
                said = new.type("operator", "migrate", "status", rest.server.address, os.path.join(self.folder, "nomad.snap"))
                self.assertRegex(said, r"Old Cluster += paused\nNodes Moved += 2\nNodes Waiting += 1")
                self.assertNotIn("Changed", said)
        self.type(there, look)
        wait_until(lambda: [one["Voter"] for one in new.server.read("/v1/operator/raft/configuration")["Servers"]] == [True] * 3,
                   "three servers vote", 2 * support.PATIENCE)
        self.expect_the_same_work(new)
        self.type(back)
        self.expect_the_same_work(old)

    def test_separate_servers(self) -> None:
        old, new = self.start_separate()
        there, back = steps_of("Separate servers")
        self.type(there, lambda moved: self.expect_nothing_is_replaced(moved, old, new))
        self.expect_the_same_work(new)
        self.expect_files_change_nothing(new, FILES)
        self.type(back)
        self.expect_the_same_work(old)

    def test_an_export_keeps_the_changes(self) -> None:
        old, new = self.start_separate()
        there, back = steps_of("Separate servers")
        self.type(there)
        self.write("journal.go", "")
        new.type("var", "put", "added/later", "a=b")
        token = new.put("/v1/acl/token", {"Type": "client", "Policies": ["read"]})["SecretID"]
        new.type("job", "hold", "report")
        old.type("job", "stop", "-detach", "report")
        wait_until(lambda: all(job["Status"] == "dead" for name, job in new.jobs().items()
                               if name.startswith(("report/", "backfill"))), "the batch work has ended")
        archive = os.path.join(self.folder, "back.snap")
        self.assertIn("it writes to a volume", new.type("operator", "snapshot", "save", "-format", "nomad", archive))
        old.type("operator", "snapshot", "restore", archive)
        wait_until(lambda: old.server.read("/v1/var/added/later")["Items"] == {"a": "b"}, "Nomad reads the variable")
        self.expect_the_settings(old)
        self.assertIn("web", old.type("job", "status", f"-token={token}"))
        exported = self.entries()
        for moved, name in enumerate(("node-1", "node-2"), 1):
            new.type("node", "drain", "-enable", "-yes", "-deadline=4s", new.server.nodes()[name]["ID"])
            self.type([step for step in back if step[0] == name])
            old.running("web", moved)
            old.running("collector", moved)
        self.assertEqual((old.jobs()["ledger"]["Status"], self.entries()), ("dead", exported))
        for name in "ledger", "report":
            old.run(name)
        old.running("ledger", 1)
        wait_until(lambda: len(self.entries()) > len(exported), "the periodic job runs in Nomad again")
        self.expect_files_change_nothing(old, FILES)


if __name__ == "__main__":
    main()
