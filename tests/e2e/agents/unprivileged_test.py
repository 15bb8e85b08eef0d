"""Tests agents that do not run as root: a server works fully, and a client reports its limitations. Only the owner can
access keys and state, regardless of the umask."""

from __future__ import annotations

import os
import shutil
import stat
import subprocess
import unittest
from typing import Any

import skips
from certificates import Authority, tls_block
from support import NOMAD, TestCase, wait_until

NOBODY = 65534
# Use the most permissive umask, so that any restriction must come from the program.
AS_NOBODY = ("setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups", "--no-new-privs", "--bounding-set=-all",
             "sh", "-c", 'umask 0; exec "$@"', "sh")
SERVER = """
log_file = "{folder}/log-files/"
server {{
  enabled          = true
  bootstrap_expect = 1
  encrypt          = "jlOSUkUd6B54BvUS3WMkS5lN0S2QKMFZENNv3LagTUo="
}}
"""
CLIENT = """
client {{
  enabled = true
  servers = ["127.0.0.1:{rpc}"]
  options = {{
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
  }}
}}
"""
SECOND_KEY = "tniAi2vqX5N9rPCYFbyhD+I2h4/ijTZm43X68b3PF3E="
LOST = ["the exec and java drivers are disabled", "CPU and memory limits are enforced only if",
        "volumes can be mounted only in containers", "task secrets directories are stored on disk",
        "the bridge and cni network modes are unavailable", "tasks run as the agent's user"]


def open_to_others(folder: str) -> list[str]:
    found = []
    for path, folders, files in os.walk(folder):
        for name in folders + files:
            status = os.lstat(os.path.join(path, name))
            if stat.S_IMODE(status.st_mode) & 0o077 and not stat.S_ISLNK(status.st_mode):
                found.append(f"{os.path.join(path, name)} {stat.filemode(status.st_mode)}")
    return found


@unittest.skipIf(os.geteuid() != 0, "needs root, to start programs as another user")
class UnprivilegedTest(TestCase):
    def setUp(self) -> None:
        super().setUp()
        os.chmod(self.folder, 0o755)
        # Copy the binary, because other users cannot access a checkout in root's home folder.
        self.program = shutil.copy(NOMAD, self.folder)
        os.chmod(self.program, 0o755)

    def start(self, agent: Any) -> Any:
        for path, folders, files in os.walk(self.folder):
            for name in (".", *folders, *files):
                os.chown(os.path.join(path, name), NOBODY, NOBODY)
        return agent.start(through=AS_NOBODY, program=self.program)

    def server(self) -> Any:
        server = self.agent("server")
        certificates = Authority(os.path.join(self.folder, "certificates"))
        files = certificates.make("server")
        server.configure(SERVER.format(folder=server.folder) + tls_block(certificates.ca, files, "rpc = true"))
        self.start(server).answers()
        wait_until(server.leader, "it leads")
        return server

    def test_a_server_loses_nothing(self) -> None:
        server = self.server()
        self.assertEqual(os.stat(f"/proc/{server.process.pid}").st_uid, NOBODY)
        archive = os.path.join(self.folder, "saved.snap")
        for command in (["var", "put", "app/db", "user=a"], ["operator", "snapshot", "save", archive],
                        ["operator", "root", "keyring", "rotate", "-now"], ["operator", "snapshot", "restore", archive],
                        ["operator", "gossip", "keyring", "install", SECOND_KEY],
                        ["operator", "gossip", "keyring", "use", SECOND_KEY]):
            code, output, errors = server.nomad(*command)
            self.assertEqual(code, 0, f"{command}: {output}{errors}")
        self.assertIn("user", server.nomad("var", "get", "app/db")[1])
        server.crash()
        self.start(server).answers()
        wait_until(server.leader, "it leads again")
        self.assertIn("user", server.nomad("var", "get", "app/db")[1])
        with open(os.path.join(server.folder, "log-files", "nomad.log"), encoding="utf-8") as log:
            said = log.read()
        for trouble in ("denied", "not permitted"):
            self.assertNotIn(trouble, said.lower())

        self.assertEqual(stat.S_IMODE(os.stat(server.data).st_mode), 0o700)
        self.assertEqual(open_to_others(server.data), [])
        self.assertEqual(stat.S_IMODE(os.stat(archive).st_mode), 0o600)

    def test_a_command_that_is_ended_leaves_no_half_of_a_file(self) -> None:
        folder = os.path.join(self.folder, "cut")
        os.mkdir(folder)
        done = subprocess.run(["sh", "-c", 'ulimit -f 0; exec "$@"', "sh", NOMAD, "tls", "ca", "create"], cwd=folder,
                              capture_output=True, check=False)
        self.assertNotEqual(done.returncode, 0)
        self.assertEqual([name for name in os.listdir(folder) if name.endswith(".pem")], [])

    def test_a_client_says_what_it_loses(self) -> None:
        server = self.agent("server", SERVER.format(folder=self.folder))
        self.start(server).answers()
        wait_until(server.leader, "it leads")
        client = self.start(self.agent("client", CLIENT.format(rpc=server.rpc)))
        server.node_is("client", "ready")
        for lost in LOST:
            lines = [line for line in client.output().splitlines() if lost in line]
            self.assertEqual(len(lines), 1, f"{lost}: {lines}")
            self.assertIn("[WARN]", lines[0])
        self.run_job(server, "steady", script="echo pid $$; stat -c %a $NOMAD_SECRETS_DIR; exec sleep 3600")
        alloc, = server.running("steady")
        wait_until(lambda: "700" in server.logs(alloc).split(), "its secrets are its own")
        self.assertEqual(open_to_others(os.path.join(client.data, "client")), [])


if __name__ == "__main__":
    skips.main()
