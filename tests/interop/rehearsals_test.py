"""Rehearses clusters of HashiCorp's Nomad as docs/operating/rehearse-nomad.md describes, and checks the verdicts.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
from typing import Any

from commands_test import OTHER, main, support
import verdict_trials

# By default, HashiCorp's Nomad asks for updates, cloud metadata and the machine's Docker.
QUIET = """
disable_update_check = true
plugin "docker" {
  config {
    endpoint = "unix:///nowhere/docker.sock"
  }
}
"""
CLIENT_OPTIONS = """
network_interface = "lo"
options = {
  "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
  "driver.allowlist"     = "raw_exec"
}
"""


class RehearsalsTest(verdict_trials.VerdictTrials):
    program = OTHER
    common = QUIET
    client_options = CLIENT_OPTIONS

    def test_what_is_held_is_true(self) -> None:
        self.play(self.STORIES)

    def test_an_archive_gives_the_same_groups_as_the_api(self) -> None:
        self.start_cluster("archive")
        self.moved_dependency()
        path = os.path.join(self.folder, "state.snap")
        subprocess.run([OTHER, "operator", "snapshot", "save", f"-address={self.server.address}", path], check=True)

        def groups(*flags: str) -> list[Any]:
            code, output, errors = self.server.nomad("operator", "rehearse", "-json", "-kill", "a,c", *flags, timeout=120)
            self.assertIn(code, (0, 4), output + errors)
            return [[group[key] for key in ("Job", "Before", "Lost", "Lowest", "After", "Unplaced")]
                    for group in json.loads(output)["Outcome"]["Groups"]]
        self.assertEqual(groups("-from", path), groups())
        self.assertIn(["other", 1, 1, 0, 0, 1], groups("-from", path))

    def test_the_manuals_policy_and_the_simulator_alone_suffice(self) -> None:
        config = f"{self.common}acl {{\n enabled = true\n}}\nclient {{\n {self.client_options}\n}}\n"
        self.server = self.agent("dev", config, dev=True).start(program=OTHER).answers()
        first = support.wait_until(lambda: self.server.request("POST", "/v1/acl/bootstrap").json(), "a first token")
        self.server.token = first["SecretID"]
        self.server.node_is("dev", "ready")
        self.server.request("PUT", "/v1/node/pool/gpu", {"Name": "gpu"})
        self.run_job(self.server, "web", support.job("web", group=verdict_trials.POLICIES))
        support.wait_until(lambda: self.statuses("web") == ["successful"], "web is deployed", verdict_trials.PATIENCE)
        with open(os.path.join(support.ROOT, "docs/operating/rehearse-nomad.md"), encoding="utf-8") as page:
            rules = re.findall(r"```hcl\n(.*?)```", page.read(), re.DOTALL)[0]
        self.assertEqual(self.server.request("PUT", "/v1/acl/policy/r", {"Name": "r", "Rules": rules}).status, 200)
        token = self.server.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": ["r"]}).json()["SecretID"]
        command = [shutil.copy(support.SIMULATOR, self.folder), "rehearse", "-drain", "dev", "-add", "1", "-like", "dev",
                   "-expect", "recovered"]
        done = subprocess.run(command, env={"NOMAD_ADDR": self.server.address, "NOMAD_TOKEN": token}, text=True,
                              capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("HashiCorp's Nomad 2.", done.stdout)
        self.assertNotRegex(done.stdout, "token (lacks|cannot)|agent:read")
        self.server.token = token
        self.assertEqual(self.server.request("DELETE", "/v1/job/web").status, 403)
        self.assertEqual(self.server.get("/v1/operator/snapshot").status, 403)


if __name__ == "__main__":
    main()
