"""What a managed cluster offers to people and other programs: connections, certificate chains, guards and copies of backups."""

import json
import os
import pathlib
import re
import subprocess

import namespaces
import skips
import support
from managed import ManagedCase, Member
from support import wait_until

COPY = """#!/bin/sh
cd "$(dirname "$0")"
[ ! -e hangs ] || exec sleep 600
[ ! -e fails ] || { echo "the remote is full" >&2; exit 7; }
cp "$2" "$1" && echo "$2" >>copied
"""


class ManagedToolsTest(ManagedCase):
    def test_a_file_works_with_streams_and_exec_although_its_server_died_before_its_first_use(self) -> None:
        one, laptop = self.init(), self.machine("laptop")
        for name in ("two", "three"):
            self.join(name, "-server")
        self.voters(3)
        one.type("acl", "policy", "apply", "exec", "-", stdin='namespace "default" { capabilities = ["alloc-node-exec"] }')
        one.type("connection", "create", "-access=write", "-policy=exec", "-out", file := f"{self.folder}/ada.connection", "ada")
        one.type("node", "eligibility", "-disable", "-self")
        one.crash()
        laptop.type("connection", "add", "shop", file)
        wait_until(lambda: laptop.type("job", "run", "-detach", "-", stdin=support.job("web")), "there is a leader again")
        wait_until(lambda: "pid " in laptop.type("alloc", "logs", "-job", "web"), "the log is read")
        self.assertEqual(laptop.type("alloc", "exec", "-job", "web", "/bin/echo", "inside"), "inside\n")
        self.assertIn("web", one.type("job", "status"))

    def test_gnutls_and_old_connections_accept_the_agent_after_twelve_new_cas(self) -> None:
        one, laptop = self.init(), self.machine("laptop")

        def chain_length(authority: int, *flags: str) -> int:
            done = subprocess.run(["gnutls-cli", "--x509cafile", authorities[authority], *flags, f"{one.ip}:4646"], text=True,
                                  stdin=subprocess.DEVNULL, capture_output=True, check=False)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            return int(re.findall(r"list of (\d+) certificates", done.stdout)[0])

        authorities = [self.write("ca-0.pem", one.type("cluster", "ca", "show"))]
        for number in range(1, 13):
            # The connection has to learn CAs, since a chain reaches back only nine. Only the command waits for retirement.
            one.type(*("cluster ca rotate" if number == 12 else "operator api -X PUT /v1/cluster/ca/rotate").split())
            authorities.append(self.write(f"ca-{number}.pem", one.read("/v1/cluster/ca")["Authorities"][-1]["Certificate"]))
            if number == 3:
                token = one.type("cluster", "token", "create")
            for authority in (-1, -2):
                self.assertEqual(wait_until(lambda: chain_length(authority), f"GnuTLS accepts CA {number}"), 2)
        self.assertEqual(chain_length(3, "--sni-hostname=server.global.nomad"), 10)  # the most that Java accepts
        laptop.type("operator", "api", "-X", "GET", "/v1/status/leader", NOMAD_ADDR=f"https://{one.ip}:4646",
                    NOMAD_CACERT=authorities[3])
        self.succeeds((two := self.machine("two")).set_up("join", stdin=token))
        self.ready(two.start())
        one.type("connection", "create", "-out", file := f"{self.folder}/ada.connection", "ada")
        self.assertEqual(json.loads(pathlib.Path(file).read_text())["CACert"].strip(), one.type("cluster", "ca", "show").strip())

    def test_init_and_join_install_the_packages_guards_and_keep_the_operators(self) -> None:
        one = self.init()
        packaged = pathlib.Path(support.ROOT, "packaging/debian/nomad.postinst").read_text(encoding="utf-8")
        self.assertIn(f"<<'END_OF_GUARDS'\n{pathlib.Path(one.config, 'guards.hcl').read_text()}END_OF_GUARDS\n", packaged)
        os.remove(f"{one.config}/guards.hcl")
        self.succeeds(one.set_up("init"))
        self.assertNotIn("guards.hcl", os.listdir(one.config))
        token = one.type("cluster", "token", "create")
        self.assertRegex(self.succeeds(self.machine("new").set_up("join", stdin=token)), r"Wrote \S+/guards.hcl")
        own = self.machine("own")
        (file := pathlib.Path(own.config, "guards.hcl")).write_text("# none\n")
        self.succeeds(own.set_up("join", stdin=token))
        self.assertEqual(file.read_text(), "# none\n")
        strict = self.machine("strict")
        pathlib.Path(strict.config, "client.hcl").write_text('client { options = { "user.denylist" = "root,admin" } }')
        self.assertIn("Did not write", self.succeeds(strict.set_up("join", stdin=token)))
        self.assertNotIn("guards.hcl", os.listdir(strict.config))

    def test_a_command_without_a_connection_gets_advice_only_on_a_member(self) -> None:
        subprocess.run(["mount", "-t", "tmpfs", "none", "/var/lib"], check=True)
        self.addCleanup(subprocess.run, ["umount", "/var/lib"], check=True)
        person = self.machine("person")
        self.assertNotIn("nomad connection", person.attempt("node", "status")[1])
        os.makedirs("/var/lib/nomad/cluster")
        self.assertIn("nomad connection add", person.attempt("node", "status")[1])
        self.assertNotIn("nomad connection", person.attempt("node", "status", "-address", "http://127.0.0.1:4646")[1])

    def test_a_backup_whose_first_member_is_a_client_passes_the_check(self) -> None:
        def key_id(*words: str, token: str = "") -> str:
            machine = self.machine(f"machine-{len(self.agents)}")
            self.succeeds(machine.set_up(*words, stdin=token))
            return str(json.loads(pathlib.Path(machine.data, "cluster/credentials.json").read_text())["KeyID"])

        # Members are in the order of their random keys.
        wait_until(lambda: key_id("init") > "8", "a server has a high key")
        one = self.first = self.agents[-1]
        self.ready(one.start())
        wait_until(lambda: key_id("join", token=self.token()) < "8", "a client has a low key")
        one.type("operator", "snapshot", "save", file := f"{self.folder}/backup.snap")
        one.type("cluster", "restore", "-check", file)

    def test_a_copy_that_fails_or_hangs_is_a_problem_and_is_made_up_for_after_a_restart(self) -> None:
        script, remote = self.write("copy", COPY), pathlib.Path(self.folder, "far away")
        os.chmod(script, 0o755)
        remote.mkdir()
        fails = pathlib.Path(self.write("fails", ""))
        settings = f'server {{\n backup {{\n copy_command = {json.dumps([script, str(remote)])}\n copy_timeout = "2s"\n }}\n}}'
        one = self.first = Member(f"{self.folder}/it's $(odd); *", "one", 11, settings)
        self.agents.append(one)
        self.succeeds(one.set_up("init"))
        self.ready(one.start())

        def problems() -> str:
            return str(one.attempt("operator", "problems")[1])

        wait_until(lambda: "exit code 7" in problems(), "the failure is a problem")
        self.assertIn("the remote is full", one.output())
        self.assertNotIn(script, one.type("operator", "api", "-X", "GET", "/v1/agent/self"))
        one.crash()
        hangs = fails.rename(f"{self.folder}/hangs")
        one.start()
        wait_until(lambda: "timed out" in problems(), "the hanging command is a problem")
        hangs.unlink()
        wait_until(lambda: "copied a backup" in one.output() and "No problems" in problems(), "the problem ends")
        self.assertEqual(pathlib.Path(self.folder, "copied").read_text().splitlines(), [str(one.backups()[0])])
        one.type("cluster", "restore", "-check", str(remote / one.backups()[0].name))


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
