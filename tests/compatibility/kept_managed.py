"""Opens RELEASE-managed.tar.xz: the only machine of a managed cluster, and the home folder of its operator."""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
from typing import Any

import kept
import support

ADDRESS = "10.99.0.1"  # of the stored machine; its certificate, join token and connections name it
SETTINGS = """
name     = "%s"
data_dir = "%s"
client {
  network_interface = "lo"
  options = {
    "driver.allowlist"     = "raw_exec"
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
  }
}
plugin "raw_exec" {
  config { enabled = true }
}
"""


class Machine(support.Agent):
    """An agent whose files are below `root`. Its commands use the connection in `home`, and no variables."""

    def __init__(self, folder: str, name: str, root: str) -> None:
        super().__init__(folder, os.path.basename(root), data=os.path.join(root, "var/lib/nomad"))
        self.home = os.path.join(root, "var/lib/kept")
        self.config = os.path.join(root, "etc/nomad.d")
        os.makedirs(self.config, exist_ok=True)
        pathlib.Path(self.config, "zzz-test.hcl").write_text(SETTINGS % (name, self.data), encoding="utf-8")

    def nomad(self, *arguments: str, timeout: float = support.PATIENCE, stdin: str | None = None) -> tuple[int, str, str]:
        done = subprocess.run([support.NOMAD, *arguments], input=stdin, env={"HOME": self.home}, timeout=timeout, text=True,
                              capture_output=True, check=False)
        return done.returncode, done.stdout, done.stderr

    def type(self, *words: str) -> str:
        code, output, errors = self.nomad(*words)
        assert code == 0, f"nomad {' '.join(words)}: {output}{errors}"
        return output

    def read(self, path: str) -> Any:
        return json.loads(self.type("operator", "api", "-X", "GET", path))


class TestCase(kept.TestCase):
    """Must run in private network and mount namespaces (`namespaces.isolate`)."""

    def machine(self, name: str, root: str) -> Machine:
        subprocess.run(["ip", "address", "replace", f"{ADDRESS}/32", "dev", "lo"], check=True)
        machine = Machine(os.path.join(self.folder, "logs"), name, root)
        self.agents.append(machine)
        return machine

    def opened(self, commit: str) -> Machine:
        """Starts the stored machine. If its certificate has expired, commands work only after it has renewed it."""
        self.unpack(f"{commit}-managed")
        machine = self.machine("one", self.kept)
        machine.start().node_is("one", "ready")
        return machine
