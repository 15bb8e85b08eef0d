"""Runs an agent against a Consul with Connect and ACLs, and normalizes its jobs and requests for comparison.

`connect/nomad_answers.json` has the same data from HashiCorp's Nomad. To record it again, run as root:
NOMAD_BIN=PATH/OF/nomad python3 connect_stage.py
"""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import unittest
from typing import Any

import support
from consul_mesh import MeshConsul, install_programs
from host_network import own_host
from support import wait_until

JOBS = pathlib.Path(__file__).parent / "connect"
ANSWERS = JOBS / "nomad_answers.json"
RUNNING = {"shop": 2, "ledger": 1, "edge": 3, "search": 1}  # expected number of allocations per job
ALL_JOBS = [*RUNNING, "report", "forms"]
EMPTY_BLOCKS = ("SidecarService", "TransparentProxy", "Mesh")  # blocks that have an effect even when empty
HOST = "10.77.0.1"
SETTINGS = """
disable_update_check = true
server {{
  enabled          = true
  bootstrap_expect = 1
}}
client {{
  enabled           = {has_client}
  network_interface = "office"
  cni_path          = "/opt/cni/bin:/usr/lib/cni:{folder}/cni"
  cpu_total_compute = 4000
  memory_total_mb   = 8000
  options           = {{
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
    "driver.allowlist"     = "{driver}"
  }}
}}
consul {{
  address        = "{consul.address}"
  grpc_address   = "{consul.address}"
  token          = "{consul.agent_token}"
  auto_advertise = false
  service_identity {{
    aud = ["consul.io"]
    ttl = "1h"
  }}
  task_identity {{
    aud = ["consul.io"]
    ttl = "1h"
  }}
}}
"""


def own_host_with_address() -> None:
    own_host()
    for command in ("link add office type bridge", f"address add {HOST}/24 dev office", "link set office up"):
        subprocess.run(["ip", *command.split()], check=True)


def what_is_set(value: Any, without: tuple[str, ...] = ()) -> Any:
    """Removes unset values, which Go writes as null, "", 0, false, [] or {}."""
    if isinstance(value, list):
        return [what_is_set(one, without) for one in value]
    if not isinstance(value, dict):
        return value
    kept = {key: what_is_set(one, without) for key, one in value.items() if key not in without}
    return {key: one for key, one in kept.items() if one or (one == {} and key in EMPTY_BLOCKS)}


def without_defaults(service: dict[str, Any]) -> dict[str, Any]:
    """Removes Consul's default weights of 1, and the timeouts of checks that Consul does not run itself."""
    checks = [{key: value for key, value in check.items() if key != "Timeout" or "TTL" not in check}
              for check in service["Checks"]]
    weights = service.get("Weights")
    return {**service, "Checks": checks, "Weights": None if weights == {"Passing": 1, "Warning": 1} else weights}


class Stage(support.TestCase):
    maxDiff = None

    def set_up(self, has_client: bool, driver: str = "raw_exec", more: str = "") -> None:
        self.consul = MeshConsul()
        self.addCleanup(self.consul.stop)
        if has_client:
            self.consul.start_real(self.folder)
            install_programs(self.folder)
        settings = SETTINGS.format(has_client=str(has_client).lower(), folder=self.folder, consul=self.consul, driver=driver)
        self.nomad = self.agent("box", settings + more)
        self.consul.nomad = self.nomad.address
        self.start_agent()
        wait_until(self.nomad.leader, "there is a leader")

    def start_agent(self) -> None:
        self.nomad.start(through=["env", f"PATH={self.folder}/bin:{os.environ['PATH']}"]).answers()

    def submit(self, name: str, *flags: str) -> str:
        code, output, errors = self.nomad.nomad("job", "run", "-detach", *flags, str(JOBS / f"{name}.nomad.hcl"))
        self.assertEqual(code, 0, output + errors)
        return str(output + errors)

    def inspect(self, name: str) -> Any:
        code, output, errors = self.nomad.nomad("job", "inspect", name)
        self.assertEqual(code, 0, errors)
        return json.loads(output)

    def stored_groups(self, name: str) -> Any:
        return what_is_set(self.inspect(name)["Job"]["TaskGroups"])

    def run_all(self) -> None:
        for name in RUNNING:
            self.submit(name)
        for name, count in RUNNING.items():
            wait_until(lambda: [all(task["State"] == "running" for task in alloc["TaskStates"].values())
                                for alloc in self.nomad.allocs(name, "running")] == [True] * count,
                       f"all tasks of {name} run", timeout=90)
        wait_until(lambda: any("/check/update/" in path for path, _, _ in self.consul.writes), "the script has reported")

    def file_of(self, job: str, group: str, path: str) -> pathlib.Path:
        alloc, = (one for one in self.nomad.allocs(job, "running") if one["TaskGroup"] == group)
        return pathlib.Path(self.nomad.data, "alloc", alloc["ID"], path)

    def whose(self, token: str) -> str:
        if token == self.consul.agent_token:
            return "the agent"
        return str(self.consul.tokens[token]["login"]["Meta"]["requested_by"])

    def requests(self) -> Any:
        """Returns the calls to Consul's API, CLI and CNI plugin. IDs and dynamic ports are replaced by names."""
        out: dict[str, Any] = {"logins": {}, "services": {}, "bootstraps": {}, "entries": self.consul.entries}
        for one in self.consul.tokens.values():
            claims = {key: value for key, value in one["claims"].items() if key not in ("exp", "iat", "nbf", "jti")}
            out["logins"][one["login"]["Meta"]["requested_by"]] = [one["login"]["AuthMethod"], one["login"]["Meta"], claims]
        for path, token, body in list(self.consul.writes):
            if path == "/v1/agent/service/register":
                out["services"][body["Name"]] = {"by": self.whose(token), **without_defaults(body)}
            elif "/check/update/" in path:
                out["script"] = self.whose(token)
        for file in pathlib.Path(self.nomad.data, "alloc").glob("*/*/secrets/.envoy_bootstrap.cmd"):
            token = (file.parent / "si_token").read_text()
            flags = file.read_text().strip().replace(f" -token {token}", "")  # our agent passes it in the environment
            self.assertIn(token, (file.parent / "envoy_bootstrap.json").read_text())
            out["bootstraps"][file.parent.parent.name] = [flags, self.whose(token)]
        arguments = dict(one.split("=", 1) for one in pathlib.Path(self.folder, "cni-args").read_text().split(";"))
        out["consul-cni"] = json.loads(arguments["CONSUL_IPTABLES_CONFIG"])
        self.assertTrue(os.path.exists(out["consul-cni"].pop("NetNS")))
        # Our check IDs use a different hash, and our services have two extra meta keys (core/consul/README.md).
        text = json.dumps(what_is_set(out, ("CheckID", "nomad-node", "nomad-proxy")))
        return json.loads(self.with_names(text))

    def with_names(self, text: str) -> str:
        text = text.replace(self.consul.address, "CONSUL").replace(self.nomad.nodes()["box"]["ID"], "NODE")
        allocs = self.nomad.read("/v1/allocations?resources=true")
        for alloc in allocs:
            text = text.replace(alloc["ID"], alloc["Name"])
        for alloc in allocs:
            for port in alloc["AllocatedResources"]["Shared"]["Ports"]:
                if port["Value"] >= 20000:
                    text = text.replace(f": {port['Value']}", f": \"{port['Label']}\"")
                    text = text.replace(str(port["Value"]), port["Label"])
        return text


class Recording(Stage):
    def test_record(self) -> None:
        self.set_up(has_client=True)
        self.run_all()
        answers = {"version": support.run(["version"])[1].splitlines()[0], "requests": self.requests()}
        self.submit("report")
        self.submit("forms")
        answers |= {"jobs": {name: self.stored_groups(name) for name in ALL_JOBS}, "entries": what_is_set(self.consul.entries)}
        ANSWERS.write_text(json.dumps(answers, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    own_host_with_address()
    unittest.main()
