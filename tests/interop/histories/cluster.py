"""Runs a cluster of one server and several clients, using this program or HashiCorp's Nomad. By default there are
three clients in two datacenters ("zones")."""

from __future__ import annotations

import contextlib
import os
import tempfile
from collections.abc import Iterator, Mapping
from typing import Any

import support

NODES = {"a1": "a", "a2": "a", "b1": "b"}  # maps each node name to its zone (datacenter)
NODE_MEMORY_MB = 100_000
FIRST_PORT, PORTS_PER_NODE = 2000, 100  # the clients share an address, so each has its own dynamic ports

# By default, HashiCorp's Nomad checks for updates, looks for Consul, and collects task statistics every second.
COMMON = """
disable_update_check = true
consul {
  auto_advertise   = false
  server_auto_join = false
  client_auto_join = false
}
telemetry {
  collection_interval = "30m"
}
"""
# Histories do not include node failures, so a long grace period keeps nodes from being marked down on a busy machine.
SERVER = """
server {
  enabled          = true
  bootstrap_expect = 1
  heartbeat_grace  = "30m"
}
"""
# Nodes have enough capacity that histories do not compete. Clients do not garbage collect allocations on their own.
CLIENT = """
datacenter = "%s"
client {
  enabled                  = true
  servers                  = ["127.0.0.1:%d"]
  network_interface        = "lo"
  cpu_total_compute        = 100000
  memory_total_mb          = %d
  min_dynamic_port         = %d
  max_dynamic_port         = %d
  gc_max_allocs            = 100000
  gc_disk_usage_threshold  = 100
  gc_inode_usage_threshold = 100
  host_network "ipv4" {
    cidr = "127.0.0.1/32"
  }
  options = {
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
    "driver.allowlist"     = "raw_exec"
  }
}
"""


class Api:
    """The HTTP API of a cluster's server."""

    def __init__(self, server: Any) -> None:
        self._server = server

    def read(self, path: str) -> Any:
        """Returns the JSON at `path`, or None for status 404."""
        answer = self._server.request("GET", path, timeout=120)
        if answer.status not in (200, 404):
            raise RuntimeError(f"GET {path}: {answer.status} {answer.text()}")
        return answer.json() if answer.status == 200 else None

    def write(self, path: str, body: object = None, method: str = "PUT") -> tuple[int, str]:
        """Returns the status and, on failure, the error message."""
        answer = self._server.request(method, path, body, timeout=120)
        return answer.status, "" if answer.status == 200 else answer.text()

    def must_write(self, path: str, body: object = None) -> None:
        status, text = self.write(path, body)
        if status != 200:
            raise RuntimeError(f"PUT {path}: {status} {text}")

    def applied_index(self) -> int:
        return int(self.read("/v1/agent/self")["stats"]["raft"]["applied_index"])


def _is_ready(node: Any) -> bool:
    return bool(node["Status"] == "ready" and node["Drivers"]["raw_exec"]["Healthy"])


@contextlib.contextmanager
def running_cluster(program: str, nodes: Mapping[str, str] = NODES) -> Iterator[Api]:
    os.environ.update(GOGC="400", GOMAXPROCS="1")  # halves the CPU time that HashiCorp's Nomad needs to start a task
    folder = tempfile.mkdtemp(prefix="nomad-histories-")
    quiet = ["-log-level=warn"]
    server = support.Agent(folder, "server", COMMON + SERVER, quiet)
    agents = [server]
    for number, (name, zone) in enumerate(nodes.items()):
        port = FIRST_PORT + number * PORTS_PER_NODE
        config = CLIENT % (zone, server.rpc, NODE_MEMORY_MB, port, port + PORTS_PER_NODE - 1)
        agents.append(support.Agent(folder, name, COMMON + config, quiet))
    try:
        server.start(program=program).answers()
        support.wait_until(server.leader, "the server leads", 120)
        for client in agents[1:]:
            client.start(program=program)
        support.wait_until(lambda: sum(map(_is_ready, server.read("/v1/nodes"))) == len(nodes), "all nodes are ready", 120)
        yield Api(server)
    except Exception:
        for agent in agents:
            print(f"--- the end of {agent.log}\n{agent.output()[-2000:]}", flush=True)
        raise
    finally:
        for agent in agents:
            if agent.runs():
                agent.crash()
        for process in support.processes_in(folder):
            with contextlib.suppress(ProcessLookupError):
                process.kill()
        support.remove_folder(folder)
