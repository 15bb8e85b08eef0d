"""A small HashiCorp Nomad cluster with one object of each kind, as the starting point of the migration tests."""

from __future__ import annotations

import copy
import os
import subprocess
from typing import Any

import support
from support import wait_until

JOBS = os.path.join(support.ROOT, "tests", "core", "migration", "data", "jobs")
MANAGEMENT = "5a0c1f3e-0000-4000-8000-000000000001"
SERVER = """
acl { enabled = true }
server {
  enabled          = true
  bootstrap_expect = 1
}
vault {
  enabled = true
  address = "unix:///nowhere/vault.sock"
  default_identity {
    aud = ["vault.io"]
    ttl = "1h"
  }
}
"""
CLIENT = """
acl {{ enabled = true }}
client {{
  enabled           = true
  servers           = ["127.0.0.1:{rpc}"]
  network_interface = "lo"
  host_volumes_dir  = "{volumes}"
  options = {{
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,host,cgroup,cni,bridge,landlock"
    "driver.allowlist"     = "raw_exec"
  }}
}}
"""
QUIET = "disable_update_check = true\n"
VOLUME = """
type      = "host"
name      = "ledger"
namespace = "billing"
plugin_id = "mkdir"
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}
"""


class Cluster:
    """One server and its matching CLI, from either this program or HashiCorp's Nomad."""

    def __init__(self, program: str, server: support.Agent, journal: str) -> None:
        self.program, self.server, self.journal = program, server, journal
        server.token = ""
        server.start(program=program).answers()
        wait_until(server.leader, "there is a leader")
        self.type("acl", "bootstrap", "-", stdin=MANAGEMENT)
        server.token = MANAGEMENT

    def at(self, server: support.Agent, program: str) -> Cluster:
        """Returns the cluster as another agent or program serves it."""
        other = copy.copy(self)
        other.server, other.program = server, program
        return other

    def type(self, *arguments: str, stdin: str = "", code: int = 0) -> str:
        environment = {**os.environ, "NOMAD_ADDR": self.server.address, "NOMAD_TOKEN": self.server.token}
        done = subprocess.run([self.program, *arguments], env=environment, timeout=2 * support.PATIENCE, input=stdin,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        assert done.returncode == code, f"nomad {' '.join(arguments)}: exit code {done.returncode}\n{done.stdout}"
        return done.stdout

    def run(self, name: str) -> str:
        path = os.path.join(JOBS, f"{name}.nomad.hcl")
        with open(path, encoding="utf-8") as file:
            variables = [f"-var=journal={self.journal}"] if 'variable "journal"' in file.read() else []
        return self.type("job", "run", "-detach", *variables, path)

    def put(self, path: str, body: object) -> Any:
        answer = self.server.request("PUT", path, body)
        assert answer.status == 200, f"PUT {path}: {answer.status} {answer.text()}"
        return answer.json() if answer.body else None

    def jobs(self) -> dict[str, Any]:
        return {job["ID"]: job for job in self.server.read("/v1/jobs?namespace=*")}

    def running(self, job: str, count: int) -> list[Any]:
        def look() -> list[Any] | None:
            found = [alloc for alloc in self.server.read("/v1/allocations?namespace=*")
                     if (alloc["JobID"], alloc["ClientStatus"], alloc["DesiredStatus"]) == (job, "running", "run")]
            return found if len(found) == count else None
        return list(wait_until(look, f"{count} allocations of {job} run", 2 * support.PATIENCE))


def fill_with_settings(cluster: Cluster) -> str:
    """Creates the cluster's namespace, node pool, ACL objects and other settings. Returns the secret ID of a token
    whose role can read jobs."""
    cluster.put("/v1/namespace/billing", {"Name": "billing", "Description": "Invoices", "Meta": {"owner": "finance"}})
    cluster.put("/v1/node/pool/edge", {"Name": "edge", "Description": "Near the customers"})
    cluster.put("/v1/acl/policy/read", {"Name": "read", "Rules": 'namespace "*" {\n  policy = "read"\n}\n'})
    role = cluster.put("/v1/acl/role", {"Name": "support", "Policies": [{"Name": "read"}]})
    token = cluster.put("/v1/acl/token", {"Name": "help desk", "Type": "client", "Roles": [{"ID": role["ID"]}]})
    cluster.put("/v1/acl/auth-method", {"Name": "staff", "Type": "JWT", "TokenLocality": "local", "MaxTokenTTL": "1h",
                                        "Config": {"JWKSURL": "https://example.com/keys", "BoundAudiences": ["shop"]}})
    cluster.put("/v1/acl/binding-rule", {"AuthMethod": "staff", "BindType": "role", "BindName": "support"})
    cluster.type("operator", "scheduler", "set-config", "-scheduler-algorithm=spread", "-memory-oversubscription=true")
    wait_until(lambda: cluster.type("var", "put", "-force", "nomad/jobs/web", "greeting=Welcome"), "the keyring is ready")
    cluster.type("operator", "root", "keyring", "rotate", "-now")
    cluster.put("/v1/var/bank?namespace=billing", {"Items": {"account": "DE00 1234", "note": "größer\nals 1"}})
    return str(token["SecretID"])


def fill_with_jobs(cluster: Cluster, volume_file: str, nodes: int = 2) -> None:
    """Creates the volume and the jobs. Waits until the services and `backfill` are running, and the other batch jobs
    have finished."""
    cluster.type("volume", "create", volume_file)
    for name in "web", "collector", "ledger", "setup", "backfill", "sweep", "convert", "catalog", "mesh":
        cluster.run(name)
    cluster.type("job", "dispatch", "-detach", "convert", "-", stdin="a payload")
    for name, count in ("web", min(nodes, 2)), ("collector", nodes), ("ledger", 1), ("backfill", 1):
        cluster.running(name, count)
    wait_until(lambda: all(job["Status"] == "dead" for name, job in cluster.jobs().items()
                           if name in ("setup", "sweep") or name.startswith("convert/")), "the batch jobs have ended")
    wait_until(lambda: all(one["Status"] == "successful" for one in cluster.server.read("/v1/deployments?namespace=*")
                           if one["JobID"] in ("collector", "ledger", "web" if nodes > 1 else "")), "the deployments have ended")
    # Fail the remaining deployments. Their jobs do not fit on any node, so they would never finish.
    for one in cluster.server.read("/v1/deployments"):
        if one["Status"] == "running":
            cluster.put(f"/v1/deployment/fail/{one['ID']}", {"DeploymentID": one["ID"]})
    cluster.run("report")
    wait_until(lambda: any(name.startswith("report/") for name in cluster.jobs()), "the periodic job is launched")


def identity_of(client: support.Agent, alloc: Any) -> str:
    with open(os.path.join(client.data, "alloc", alloc["ID"], "httpd", "secrets", "nomad_token"), encoding="utf-8") as file:
        return file.read()
