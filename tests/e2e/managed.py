"""Machines of a managed cluster: real agents on loopback addresses, in the test's own network namespace."""

import json
import os
import pathlib
import socket
import ssl
import subprocess

import namespaces
import support
from support import wait_until

JOB = """job "%s" {
  group "g" {
    count = %d
    constraint { distinct_hosts = true }
    migrate { min_healthy_time = "1s" }
    update { min_healthy_time = "1s" }
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo $$ >>local/pid; exec sleep 600"]
      }
    }
  }
}"""


class Member(support.Agent):
    def __init__(self, folder, name, number, config):
        super().__init__(folder, name)
        self.ip = f"127.0.0.{number}"
        self.config = os.path.join(self.folder, "etc")
        os.makedirs(self.config)
        pathlib.Path(self.config, "base.hcl").write_text(
            f'name = "{name}"\ndata_dir = "{self.data}"\nplugin "raw_exec" {{\n config {{ enabled = true }}\n}}\n'
            f'client {{\n network_interface = "lo"\n dns {{ port = {5300 + number} }}\n'
            f' options = {{ "driver.allowlist" = "raw_exec" }}\n}}\n{config}')

    def attempt(self, *words, stdin="", **variables):
        done = subprocess.run([support.NOMAD, *words], input=stdin, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env={"HOME": self.folder, **variables}, timeout=4 * support.PATIENCE, check=False)
        return done.returncode, done.stdout

    def type(self, *words, **how):
        code, output = self.attempt(*words, **how)
        assert code == 0, f"nomad {' '.join(words)}: {output}"
        return output

    def set_up(self, verb, *words, **how):
        return self.attempt("cluster", verb, "-config-dir", self.config, "-advertise", self.ip, *words, **how)

    def read(self, path):
        return json.loads(self.type("operator", "api", "-X", "GET", path))

    def served(self, authority, name="localhost"):
        """The certificate that its HTTP port presents, verified. Only a role's name gets the chain to all earlier CAs."""
        with socket.create_connection((self.ip, 4646)) as plain:
            with ssl.create_default_context(cadata=authority).wrap_socket(plain, server_hostname=name) as secure:
                return secure.getpeercert()

    def backups(self):
        return sorted(pathlib.Path(self.data, "backups").glob("*.snap"))

    def tasks(self):
        files = pathlib.Path(self.data, "alloc").glob("*/t/local/pid")
        return sorted(pid for file in files for pid in file.read_text().split() if os.path.exists(f"/proc/{pid}"))


class ManagedCase(support.TestCase):
    def setUp(self):
        if not namespaces.possible():
            self.skipTest(namespaces.NEEDED)
        super().setUp()

    def machine(self, name, config=""):
        self.agents.append(Member(self.folder, name, 11 + len(self.agents), config))
        return self.agents[-1]

    def init(self, *flags, config=""):
        self.first = self.machine("one", config)
        self.succeeds(self.first.set_up("init", *flags))
        self.ready(self.first.start())
        return self.first

    def token(self, *flags):
        return self.first.type("cluster", "token", "create", *flags)

    def join(self, name, *flags):
        machine = self.machine(name)
        self.succeeds(machine.set_up("join", *flags, stdin=self.token(*flags)))
        return self.ready(machine.start())

    def ready(self, machine):
        self.first.node_is(machine.name, "ready")
        return machine

    def voters(self, count):
        wait_until(lambda: count == sum(one["Voter"] for one in self.first.read("/v1/operator/raft/configuration")["Servers"]),
                   f"there are {count} voters")

    def succeeds(self, result):
        self.assertEqual(result[0], 0, result[1])
        return result[1]

    def fails(self, result, words):
        self.assertEqual(result[0], 1, result[1])
        self.assertIn(words, result[1])
