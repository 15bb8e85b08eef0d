"""Tasks resolve outside names throughout an upgrade from a release that has a DNS server (README.md)."""

from __future__ import annotations

import os
import pathlib
import signal
import subprocess

import dns_host
import podman_engine
import releases
import skips
import support
from dns_host import ADDRESS, OUTSIDE
from host_network import own_host
from support import wait_until

SETTINGS = """
server {
  enabled          = true
  bootstrap_expect = 1
}
client {
  enabled  = true
  cni_path = "/opt/cni/bin:/usr/lib/cni"
  dns {
    enabled = true
  }
}
"""
SERVICE = 'network {\n mode = "%s"\n port "http" {}\n}\nservice {\n name = "%s"\n provider = "nomad"\n port = "http"\n}'
LOOK_UP = "while sleep 0.05; do getent ahostsv4 example.test | head -n 1 | grep . || echo failed; done >> found"


def abstract_sockets() -> list[str]:
    return [line for line in pathlib.Path("/proc/net/unix").read_text().splitlines() if " @nomad" in line]


class DnsTest(support.TestCase):
    def test_names_resolve_during_an_upgrade_and_the_next_restart(self) -> None:
        podman_engine.prepare_host(podman_engine.Registry())
        dns_host.prepare()
        os.chmod(self.folder, 0o755)
        agent = self.agent("one", SETTINGS)
        agent.start(program=releases.PROGRAM).answers().node_is("one", "ready")
        files = []
        for mode in ("host", "bridge"):
            self.run_job(agent, mode, script=LOOK_UP, group=SERVICE % (mode, mode))
            files.append(pathlib.Path(agent.data, "alloc", agent.running(mode)[0]["ID"], "main", "found"))

        def resolves_again() -> None:
            for file in files:
                count = wait_until(lambda: file.read_text().count(OUTSIDE), "the task has resolved a name")
                wait_until(lambda: file.read_text().count(OUTSIDE) > count + 5, "the task goes on resolving")

        def names_a_service() -> bool:
            return ADDRESS in subprocess.run(["dig", "-r", "+short", f"@{ADDRESS}", "host.service.nomad"], text=True,
                                             stdout=subprocess.PIPE).stdout.split()

        resolves_again()
        failures = [file.read_text().count("failed") for file in files]
        for _ in range(2):
            agent.signal(signal.SIGTERM)
            agent.ended()
            resolves_again()
            agent.start().answers()
            wait_until(names_a_service, "the new agent answers")
            wait_until(lambda: not abstract_sockets(), "the release's standby has ended")
            resolves_again()
        self.assertEqual([file.read_text().count("failed") for file in files], failures)
        self.assertNotRegex(agent.output(), "failed to (start the DNS server|listen in a group network)")


if __name__ == "__main__":
    if not releases.PROGRAM:
        skips.skip_all("RELEASE_NOMAD_BIN is not set")
    own_host()
    skips.main()
