"""A managed cluster of three servers that a release has made is upgraded one machine at a time (README.md)."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import signal
import subprocess
from typing import Any

import namespaces
import releases
import skips
import support
from support import wait_until

JOB = support.job("web", "echo $$ >>local/pid; exec sleep 3600", count=3, more="constraint { distinct_hosts = true }")


class Machine(support.Agent):
    """It has a network namespace, since a release listens on all addresses."""

    def __init__(self, folder: str, name: str, number: int, program: str) -> None:
        super().__init__(folder, name)
        self.ip, self.program, self.config = f"10.0.0.{number}", program, f"{self.folder}/etc"
        self.inside = ["nsenter", f"--net=/run/netns/{name}"]
        os.makedirs(self.config)
        pathlib.Path(self.config, "base.hcl").write_text(
            f'name = "{name}"\ndata_dir = "{self.data}"\nplugin "raw_exec" {{\n config {{ enabled = true }}\n}}\n'
            'client {\n options = { "driver.allowlist" = "raw_exec" }\n}\n')
        subprocess.run(["sh", "-ec", f"""ip netns add {name}
            ip link add to{number} up master office type veth peer eth0 netns {name}
            ip -n {name} link set lo up; ip -n {name} link set eth0 up; ip -n {name} address add {self.ip}/24 dev eth0
            ip -n {name} route add default dev eth0"""], check=True)

    def type(self, *words: str, stdin: str = "", **variables: str) -> str:
        done = subprocess.run([*self.inside, self.program, *words], input=stdin, text=True, capture_output=True, check=False,
                              env={"HOME": self.folder, "PATH": os.environ["PATH"], **variables}, timeout=4 * support.PATIENCE)
        assert done.returncode == 0, f"{self.name}$ nomad {' '.join(words)}: {done.stdout}{done.stderr}"
        return done.stdout

    def set_up(self, verb: str, *words: str, token: str = "") -> Machine:
        self.type("cluster", verb, "-config-dir", self.config, *words, stdin=token)
        return self.boot()

    def boot(self) -> Machine:
        self.start(through=self.inside, program=self.program)
        return self

    def read(self, path: str) -> Any:
        return json.loads(self.type("operator", "api", "-X", "GET", path))

    def tasks(self) -> list[str]:
        files = pathlib.Path(self.data, "alloc").glob("*/main/local/pid")
        return sorted(pid for file in files for pid in file.read_text().split() if os.path.exists(f"/proc/{pid}"))

    def is_healthy(self) -> bool:
        return "Healthy: true\nFailureTolerance: 1" in self.type("operator", "autopilot", "health")


class ManagedUpgradeTest(support.TestCase):
    def machine(self, name: str, program: str = releases.PROGRAM) -> Machine:
        machine = Machine(self.folder, name, 11 + len(self.agents), program)
        self.agents.append(machine)
        return machine

    def test_tasks_tokens_connections_and_backups_outlast_the_upgrade(self) -> None:
        one = self.machine("one").set_up("init")
        one.node_is("one", "ready")
        servers = [one, *(self.machine(name).set_up("join", "-server", token=one.type("cluster", "token", "create", "-server"))
                          for name in ("two", "three"))]
        wait_until(one.is_healthy, "there are three voters", 2 * support.PATIENCE)
        token = one.type("cluster", "token", "create")
        one.type("connection", "create", "-access=write", "-out", file := f"{self.folder}/ada.connection", "ada")
        old_laptop, new_laptop = self.machine("old-laptop"), self.machine("new-laptop", support.NOMAD)
        for laptop in (old_laptop, new_laptop):
            laptop.type("connection", "add", "shop", file)
        old_laptop.type("job", "run", "-detach", "-", stdin=JOB)
        allocs = {alloc["ID"] for alloc in one.running("web", 3)}
        tasks = [wait_until(server.tasks, "the task has started") for server in servers]
        one.type("var", "put", "kept", "word=first")
        for _ in range(2):  # each saves a backup, and the connections' CA is then too old for a short chain
            one.type("cluster", "ca", "rotate")
        index = one.read("/v1/var/kept")["ModifyIndex"]
        wait_until(lambda: json.loads(pathlib.Path(one.data, "backups/.list/list.json").read_text())["TrustIndex"] > index,
                   "a backup has the variable")
        backup = shutil.copy(max(pathlib.Path(one.data, "backups").glob("*.snap")), self.folder)

        for number, server in enumerate(servers):
            new_laptop.type("job", "status")
            server.signal(signal.SIGINT)
            server.ended()
            wait_until(lambda: new_laptop.type("job", "status", "web"), f"the connection works without {server.name}")
            server.program = support.NOMAD
            server.boot()
            for each in servers:
                wait_until(each.is_healthy, f"{each.name} finds all servers healthy", 2 * support.PATIENCE)
                each.type("var", "put", "-force", f"by/{each.name}", f"round={number}")
            # A machine of either release joins the mixed cluster.
            self.machine(f"client-{number}", (releases.PROGRAM, support.NOMAD)[number % 2]).set_up("join", token=token)
            one.node_is(f"client-{number}", "ready")
            old_laptop.type("job", "status", "web")
            self.assertEqual({alloc["ID"] for alloc in one.allocs("web")}, allocs)
            self.assertEqual([each.tasks() for each in servers], tasks)

        one.type("cluster", "ca", "rotate")
        self.machine("late", support.NOMAD).set_up("join", token=token)
        one.node_is("late", "ready")
        one.program = releases.PROGRAM  # a downgraded CLI reads what the new one has saved
        one.type("job", "status")

        for server in servers:
            server.crash()
        one.program = support.NOMAD
        shutil.rmtree(f"{one.data}/server")
        one.type("cluster", "restore", "-check", backup)
        one.set_up("restore", backup)
        self.assertEqual(wait_until(lambda: one.read("/v1/var/kept"), "the backup is restored")["Items"], {"word": "first"})
        for laptop in (old_laptop, new_laptop):
            self.assertIn("web", laptop.type("job", "status"))
        one.node_is("client-0", "ready")
        self.assertEqual(one.tasks(), tasks[0])


if __name__ == "__main__":
    if not releases.PROGRAM:
        skips.skip_all("RELEASE_NOMAD_BIN is not set")
    if releases.of_program(releases.PROGRAM).before(releases.V0_5):
        skips.skip_all("RELEASE_NOMAD_BIN has no managed clusters")
    namespaces.isolate_or_skip()
    subprocess.run(["ip", "link", "add", "office", "up", "type", "bridge"], check=True)
    skips.main()
