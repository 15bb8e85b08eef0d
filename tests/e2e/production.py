"""The cluster of NOMAD_E2E_SHAPE=production: three combined agents with mutual TLS and ACLs. See tests/README.md."""

from __future__ import annotations

import os
import pathlib
import ssl
import urllib.parse
import urllib.request
from collections.abc import Sequence
from typing import Any

import certificates
import support
from support import wait_until

NAMESPACE = "shop"
TLS = "http = true\n  rpc = true\n  verify_server_hostname = true\n  verify_https_client = true"
# A client that runs no tasks must not use the container engine of the test.
IDLE = 'client { options = { "driver.allowlist" = "raw_exec" } }\n'
# The policy grants nothing in `default`, so a request that loses its namespace is refused.
POLICY = f"""
namespace "{NAMESPACE}" {{
  policy       = "write"
  capabilities = ["alloc-node-exec", "csi-register-plugin", "host-volume-write"]
  variables {{
    path "*" {{ capabilities = ["list", "read", "write", "destroy"] }}
  }}
}}
host_volume "*" {{ policy = "write" }}
node_pool "*" {{ policy = "read" }}
agent {{ policy = "read" }}
node {{ policy = "write" }}
operator {{ policy = "write" }}
plugin {{ policy = "read" }}
"""


class Machine(support.Agent):
    """A server and client. Requests and commands use a client certificate, a token and the namespace."""

    namespace = NAMESPACE

    def set_up(self, machines: Sequence[Machine], ca: str, agent_files: Sequence[str], cli_files: Sequence[str]) -> None:
        """Writes the cluster's settings to a second file, which overrides the test's configuration."""
        addresses = ", ".join(f'"127.0.0.1:{machine.serf}"' for machine in machines)
        path = pathlib.Path(self.folder, "production.hcl")
        path.write_text(certificates.tls_block(ca, agent_files, TLS) + f"""
acl {{ enabled = true }}
server {{
  enabled           = true
  bootstrap_expect  = {len(machines)}
  min_heartbeat_ttl = "1s" # a new node is ready after its first heartbeat, which by default takes up to 10 s
  server_join {{ retry_join = [{addresses}] }}
}}
client {{
  enabled           = true
  network_interface = "lo"
}}
""", encoding="utf-8")
        self.flags += ["-config", str(path)]
        certificate, key = cli_files
        self._tls_variables = {"NOMAD_CACERT": ca, "NOMAD_CLIENT_CERT": certificate, "NOMAD_CLIENT_KEY": key}
        context = ssl.create_default_context(cafile=ca)
        context.load_cert_chain(certificate, key)
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))

    @property
    def address(self) -> str:
        return f"https://127.0.0.1:{self.http}"

    def url(self, path: str) -> str:
        if "namespace" not in urllib.parse.parse_qs(path.partition("?")[2]):
            path += f"{'&' if '?' in path else '?'}namespace={self.namespace}"
        return self.address + path

    def cli_variables(self) -> dict[str, str]:
        return {**super().cli_variables(), **self._tls_variables, "NOMAD_NAMESPACE": self.namespace}

    def put(self, path: str, body: object = None) -> Any:
        answer = self.request("PUT", path, body)
        assert answer.status == 200, f"PUT {path}: {answer.status} {answer.text()}"
        return answer.json() if answer.body else None

    def is_follower(self) -> bool:
        return self.leader() not in ("", f"127.0.0.1:{self.rpc}")


def start(test: support.TestCase, name: str, config: str, flags: Sequence[str],
          *, local: bool, management: bool, shared: str) -> Machine:
    """Starts the cluster and returns the follower `name`. `support.TestCase.dev_agent` describes the arguments."""
    follower = Machine(test.folder, name, config + shared, flags)
    peer_config, peer_flags = (IDLE, ()) if local else (config, flags)
    others = [Machine(test.folder, f"peer{number}", peer_config + shared, peer_flags) for number in (1, 2)]
    machines = [*others, follower]
    test.agents += machines
    authority = certificates.Authority(os.path.join(test.folder, "production-tls"))
    agent_files, cli_files = authority.make("server"), authority.make("cli")
    for machine in machines:
        machine.set_up(machines, authority.ca, agent_files, cli_files)
        machine.start()
        # The next machine must find this one at once, because it retries a join only after 30 seconds.
        wait_until(lambda: machine.get("/v1/status/leader?stale"), f"{machine.name} listens")

    wait_until(follower.leader, "the cluster has a leader")
    token = follower.put("/v1/acl/bootstrap")["SecretID"]
    for machine in machines:
        machine.token = token
    nodes = {machine: machine.node_is(machine.name, "ready")["ID"] for machine in machines}
    if not follower.is_follower():
        follower.put(f"/v1/operator/raft/transfer-leadership?address=127.0.0.1:{others[0].rpc}")
        wait_until(follower.is_follower, f"{name} is a follower")
    for machine in others if local else [follower]:
        follower.put(f"/v1/node/{nodes[machine]}/eligibility", {"Eligibility": "ineligible"})
    follower.put(f"/v1/namespace/{NAMESPACE}", {"Name": NAMESPACE})
    if not management:
        follower.put("/v1/acl/policy/team", {"Name": "team", "Rules": POLICY})
        follower.token = follower.put("/v1/acl/token", {"Type": "client", "Policies": ["team"]})["SecretID"]
    return follower
