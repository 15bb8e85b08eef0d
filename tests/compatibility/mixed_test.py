"""Servers and clients of an earlier release and of this one in one cluster, with either release leading (README.md)."""

from __future__ import annotations

import os
import signal
from typing import Any

import releases
import skips
import support
from cluster import SPREAD, Cluster
from support import wait_until

RELEASE = releases.PROGRAM
# Release 0.2.0 differs in three known ways. No differences are allowed for later releases.
BEFORE_0_3 = bool(RELEASE) and releases.of_program(RELEASE).before(releases.V0_3)
OF_THE_RELEASE = {"server0", "server2", "client0"}
UPDATE = 'update {\n max_parallel = 1\n min_healthy_time = "200ms"\n %s\n}'
MIGRATE = 'migrate {\n min_healthy_time = "200ms"\n}'
# When empty, these maps are `null` in 0.2.0, and `{}` in this release and in Nomad.
NODE_MAPS = (".CSIControllerPlugins", ".CSINodePlugins", ".HostVolumes", ".Links")


def program_of(name: str) -> str:
    return RELEASE if name in OF_THE_RELEASE else support.NOMAD


def differences(old: Any, new: Any, path: str) -> list[str]:
    """Returns the differences between two responses. Ignores fields that only one release has."""
    if BEFORE_0_3 and old is None and new == {} and path.startswith(".nodes[") and path.endswith(NODE_MAPS):
        return []
    if BEFORE_0_3 and (old, new) == ("AA==", None) and path.endswith(".Payload"):  # 0.2.0 encodes an empty payload
        return []
    if isinstance(old, dict) and isinstance(new, dict) and any(key in old for key in ("ID", "CreateIndex", "Name")):
        return [one for key in old.keys() & new.keys() for one in differences(old[key], new[key], f"{path}.{key}")]
    if isinstance(old, dict) and isinstance(new, dict) and old.keys() <= new.keys():
        return [one for key in old for one in differences(old[key], new[key], f"{path}.{key}")]
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        return [one for i, pair in enumerate(zip(old, new)) for one in differences(*pair, f"{path}[{i}]")]
    return [] if old == new else [f"{path}: {old!r} and {new!r}"]


def state_of(server: Any) -> dict[str, Any]:
    """Returns the server's local state, using stale reads."""
    out = {}
    for table, one in (("jobs", "job"), ("nodes", "node"), ("allocations", "allocation"), ("evaluations", "evaluation"),
                       ("deployments", "deployment")):
        ids = sorted(row["ID"].replace("/", "%2F") for row in server.read(f"/v1/{table}?stale"))
        out[table] = [server.read(f"/v1/{one}/{row}?stale") for row in ids]
        if table == "jobs":
            out["summaries"] = [server.read(f"/v1/job/{row}/summary?stale") for row in ids]
    return out


class MixedTest(support.TestCase):
    def begin(self, leader: int) -> None:
        self.cluster = Cluster(self, clients=3, leave=True, program=program_of)
        self.server = self.cluster.servers[leader]

        def leads() -> bool:
            if self.cluster.leader() is not self.server:
                self.server.nomad("operator", "raft", "transfer-leadership", f"-peer-address=127.0.0.1:{self.server.rpc}")
            return self.cluster.leader() is self.server
        wait_until(leads, f"{self.server.name} leads")

    def command(self, *arguments: str) -> str:
        code, output, errors = self.server.nomad(*arguments)
        self.assertEqual(code, 0, f"{arguments}: {output}{errors}")
        return output

    def assert_same_state(self) -> None:
        def look() -> bool:
            old, new, other = (state_of(server) for server in self.cluster.servers)
            self.assertEqual(differences(old, new, "") + differences(old, other, ""), [])
            return True
        wait_until(look, "all servers hold the same state")

    def runs_version(self, job: str, version: int, count: int) -> list[Any]:
        def look() -> Any:
            live = [alloc for alloc in self.server.allocs(job) if alloc["ClientStatus"] in ("pending", "running")]
            states = [(alloc["JobVersion"], alloc["DesiredStatus"], alloc["ClientStatus"]) for alloc in live]
            self.assertEqual(states, [(version, "run", "running")] * count)
            return live
        return wait_until(look, f"{count} allocations of version {version} of {job} run")

    def deployed(self, job: str, version: int) -> None:
        def look() -> bool:
            deployment = self.server.read(f"/v1/job/{job}/deployment") or {}
            return (deployment["JobVersion"], deployment["Status"]) == (version, "successful")
        wait_until(look, f"version {version} of {job} is deployed")

    def update_with_canaries(self) -> None:
        parts = {"count": 3, "more": SPREAD, "group": UPDATE % "canary = 1" + "\n" + MIGRATE}
        self.run_job(self.server, "web", script="exec sleep 3600", **parts)
        self.deployed("web", 0)
        self.run_job(self.server, "web", script="exec sleep 3601", **parts)
        wait_until(lambda: (self.server.read("/v1/job/web/deployment")["JobVersion"] == 1
                            and self.server.read("/v1/job/web/deployment")["TaskGroups"]["work"]["HealthyAllocs"] == 1),
                   "the canary is healthy")
        self.assertEqual(sorted(alloc["JobVersion"] for alloc in self.server.running("web", 4)), [0, 0, 0, 1])
        self.assert_same_state()
        self.command("job", "promote", "-detach", "web")
        self.deployed("web", 1)
        self.assertEqual(len({alloc["Name"] for alloc in self.runs_version("web", 1, 3)}), 3)

    def update_a_system_job(self) -> None:
        for version in range(2):
            self.run_job(self.server, "logs", kind="system", script=f"exec sleep 360{version}", group=UPDATE % "")
            self.runs_version("logs", version, 3)
            self.deployed("logs", version)

    def drain(self) -> None:
        for client in self.cluster.clients[:2]:
            node = self.server.nodes()[client.name]["ID"]
            self.command("node", "drain", "-enable", "-yes", "-detach", node)
            wait_until(lambda: self.server.read(f"/v1/node/{node}")["LastDrain"]["Status"] == "complete", "the drain ends")
            self.assertNotIn(node, [alloc["NodeID"] for alloc in self.runs_version("web", 1, 3)])
            self.runs_version("logs", 1, 2)
            self.command("node", "eligibility", "-enable", node)
            self.runs_version("logs", 1, 3)

    def run_batch_work(self) -> None:
        runs = os.path.join(self.folder, "runs")
        script = f"echo $NOMAD_JOB_NAME >>{runs}"
        self.run_job(self.server, "once", kind="batch", count=2, script=script)
        self.run_job(self.server, "each", kind="sysbatch", script=script)
        self.run_job(self.server, "asked", kind="batch", script=script, more="parameterized {}")
        # Dispatch through a server of each release.
        children = {server.request("PUT", "/v1/job/asked/dispatch?idempotency_token=t", {}).json()["DispatchedJobID"]
                    for server in self.cluster.servers}
        self.assertEqual(len(children), 1)
        for job, count in (("once", 2), ("each", 3), (children.pop().replace("/", "%2F"), 1)):
            self.server.in_state(job, "complete", count)
        self.assert_same_state()

        def is_collected() -> bool:
            self.command("system", "gc")
            return {job["ID"] for job in self.server.read("/v1/jobs")} <= {"web", "logs", "asked", "each"}
        wait_until(is_collected, "finished jobs are collected")
        with open(runs, encoding="utf-8") as file:
            self.assertEqual(sorted(line.strip().split("/")[0] for line in file), ["asked"] + ["each"] * 3 + ["once"] * 2)

    def leave_and_return(self) -> None:
        for client in self.cluster.clients[:2]:
            client.signal(signal.SIGTERM)
            self.assertEqual(client.ended(), 0)
            self.assertNotIn(client.name, [alloc["NodeName"] for alloc in self.runs_version("web", 1, 3)])
            client.start(program=program_of(client.name)).answers()
            node = self.server.node_is(client.name, "ready")
            if BEFORE_0_3 and self.server.name in OF_THE_RELEASE:  # 0.2.0 leaves the node ineligible
                self.command("node", "eligibility", "-enable", node["ID"])
            self.runs_version("logs", 1, 3)

    def go_back(self) -> None:
        """Downgrades a server. The older release would stop at a log entry or snapshot whose feature level it does not
        support."""
        newer = self.cluster.servers[1]
        newer.crash()
        newer.start(program=RELEASE).answers()
        self.cluster.caught_up(newer)

    def play(self, leader: int) -> None:
        self.begin(leader)
        for step in (self.update_with_canaries, self.update_a_system_job, self.drain, self.run_batch_work,
                     self.leave_and_return):
            step()
            self.assert_same_state()
        self.assertIs(self.cluster.leader(), self.server)
        self.go_back()
        self.assert_same_state()

    def test_the_release_leads(self) -> None:
        self.play(leader=0)

    def test_this_program_leads(self) -> None:
        self.play(leader=1)


if __name__ == "__main__":
    if not RELEASE:
        skips.skip_all("RELEASE_NOMAD_BIN is not set")
    skips.main()
