"""Migrates a HashiCorp Nomad cluster as described in docs/operating/migration.md, and back again, under constant
traffic.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import collections
import http.client
import os
import shutil
import signal
import threading
from typing import Any

from commands_test import OTHER, main, support
from moving import shop

wait_until = support.wait_until
FILES = ("web", "collector", "ledger", "setup", "backfill", "sweep", "convert", "report", "catalog", "mesh")


class LoadBalancer(threading.Thread):
    """Takes its backends from the catalogs of both clusters, and tries them in turn for each request."""

    def __init__(self, catalogs: list[support.Agent]) -> None:
        super().__init__(daemon=True)
        self.catalogs = catalogs
        self.backends: dict[str, list[Any]] = {}
        self.answers: collections.Counter[str] = collections.Counter()  # counts by response body; "" means failure
        self.ends = threading.Event()

    def run(self) -> None:
        while not self.ends.wait(0.1):
            for catalog in list(self.catalogs):
                try:
                    self.backends[catalog.name] = catalog.read("/v1/service/web")
                except (OSError, http.client.HTTPException, AssertionError):
                    pass  # keep the previous backends
            tried = (self.ask(backend) for backends in self.backends.values() for backend in backends)
            self.answers[next((text for text in tried if text), "")] += 1

    @staticmethod
    def ask(backend: Any) -> str:
        connection = http.client.HTTPConnection(backend["Address"], backend["Port"], timeout=support.PATIENCE)
        try:
            connection.request("GET", "/")
            answer = connection.getresponse()
            return answer.read().decode() if answer.status == 200 else ""
        except (OSError, http.client.HTTPException):
            return ""
        finally:
            connection.close()


class MovingTest(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.journal = os.path.join(self.folder, "journal")
        self.volume_file = self.write("volume.hcl", shop.VOLUME)
        self.old = shop.Cluster(OTHER, self.agent("old", shop.QUIET + shop.SERVER), self.journal)
        self.machines = {name: self.client(self.old, name) for name in ("oak", "elm")}
        for client in self.machines.values():
            client.start(program=OTHER)
        self.reader = shop.fill_with_settings(self.old)
        for name in self.machines:
            self.old.server.node_is(name, "ready")
        shop.fill_with_jobs(self.old, self.volume_file)

    def client(self, cluster: shop.Cluster, machine: str) -> support.Agent:
        config = shop.CLIENT.format(rpc=cluster.server.rpc, volumes=os.path.join(self.folder, f"{machine}-volumes"))
        return self.agent(f"{machine}-{cluster.server.name}", shop.QUIET + config, flags=[f"-node={machine}"])

    def entries(self) -> list[str]:
        with open(self.journal, encoding="utf-8") as file:
            return file.read().split()

    @staticmethod
    def launches(cluster: shop.Cluster) -> list[int]:
        return sorted(int(name.rsplit("-", 1)[1]) for name in cluster.jobs() if name.startswith("report/"))

    def empty(self, cluster: shop.Cluster, machine: str, client: support.Agent) -> None:
        cluster.type("node", "drain", "-enable", "-yes", "-deadline=4s", "-detach", cluster.server.nodes()[machine]["ID"])
        wait_until(lambda: not [alloc for alloc in cluster.server.read("/v1/allocations?namespace=*")
                                if alloc["NodeName"] == machine and alloc["ClientStatus"] in ("pending", "running")]
                   and not cluster.server.nodes()[machine]["Drain"], f"{machine} is empty", 2 * support.PATIENCE)
        client.signal(signal.SIGINT)
        client.ended()

    def wait_for_backends(self, cluster: shop.Cluster, count: int) -> None:
        cluster.running("web", count)
        wait_until(lambda: sum(bool(LoadBalancer.ask(one)) for one in cluster.server.read("/v1/service/web")) == count,
                   f"{count} instances of web answer")

    def expect_the_settings(self, cluster: shop.Cluster) -> None:
        self.assertEqual(cluster.server.read("/v1/var/bank?namespace=billing")["Items"]["note"], "größer\nals 1")
        self.assertEqual(cluster.server.read("/v1/operator/scheduler/configuration")["SchedulerConfig"]["SchedulerAlgorithm"],
                         "spread")
        self.assertEqual({key["kid"]: key["n"] for key in cluster.server.read("/.well-known/jwks.json")["keys"]}, self.keys)
        self.assertIn("web", cluster.type("job", "status", f"-token={self.reader}"))
        self.assertIn("403", cluster.type("job", "stop", f"-token={self.reader}", "web", code=1))
        self.assertIn("already done", cluster.type("acl", "bootstrap", code=1))

    def expect_files_change_nothing(self, cluster: shop.Cluster, files: tuple[str, ...]) -> None:
        def look() -> tuple[dict[str, int], set[str]]:
            allocs = cluster.server.read("/v1/allocations?namespace=*")
            return ({name: job["JobModifyIndex"] for name, job in cluster.jobs().items() if name in files},
                    {alloc["ID"] for alloc in allocs if alloc["JobID"] in files})
        before = look()
        for name in files:
            cluster.run(name)
        wait_until(lambda: all(one["Status"] != "pending" for one in cluster.server.read("/v1/evaluations?namespace=*")),
                   "all evaluations are done")
        self.assertEqual(look(), before)

    def move(self, new: shop.Cluster) -> dict[str, support.Agent]:
        old, archive = self.old, os.path.join(self.folder, "nomad.snap")
        self.keys = {key["kid"]: key["n"] for key in old.server.read("/.well-known/jwks.json")["keys"]}
        alloc = old.running("web", 2)[0]
        identity = shop.identity_of(self.machines[alloc["NodeName"]], alloc)
        old.type("operator", "snapshot", "save", archive)
        self.assertIn("it is periodic", new.type("operator", "snapshot", "restore", archive))
        self.expect_the_settings(new)
        self.assertIn("Welcome", new.type("var", "get", f"-token={identity}", "nomad/jobs/web"))
        self.assertEqual({node["Status"] for node in new.server.nodes().values()}, {"down"})
        imported = self.launches(new)

        # The batch job finishes in the cluster where it started, and must not run again.
        self.write("journal.go", "")
        wait_until(lambda: old.jobs()["backfill"]["Status"] == "dead", "backfill has ended")
        volume, = old.server.read("/v1/volumes?type=host&namespace=*")
        data = os.path.join(old.server.read(f"/v1/volume/host/{volume['ID']}?namespace=billing")["HostPath"], "data")
        self.write(data, "42")
        clients = {}
        for machine, theirs in self.machines.items():
            if clients:
                self.hand_over_launches(new, imported)
            self.empty(old, machine, theirs)
            ours = clients[machine] = self.client(new, machine)
            os.makedirs(os.path.join(ours.data, "client"))
            for name in "client-id", "secret-id":
                shutil.copy(os.path.join(theirs.data, "client", name), os.path.join(ours.data, "client"))
            ours.start()
            self.assertEqual(new.server.node_is(machine, "ready")["ID"], old.server.nodes()[machine]["ID"])
            self.wait_for_backends(new, len(clients))
            new.running("collector", len(clients))
        self.assertEqual(new.jobs()["ledger"]["Status"], "pending")
        new.type("volume", "create", "-id", volume["ID"], self.volume_file)
        old.type("job", "stop", "-detach", "-namespace=billing", "ledger")
        new.type("job", "release", "-namespace=billing", "ledger")
        self.assertEqual(new.running("ledger", 1)[0]["NodeID"], volume["NodeID"])
        self.assertEqual(new.server.read(f"/v1/volume/host/{volume['ID']}?namespace=billing")["HostPath"], os.path.dirname(data))
        self.assertTrue(os.path.exists(data))
        self.expect_files_change_nothing(new, FILES)
        new.type("job", "stop", "-detach", "backfill")
        return clients

    def hand_over_launches(self, new: shop.Cluster, imported: list[int]) -> None:
        self.assertEqual(self.launches(new), imported, "a held job was launched")
        self.old.type("job", "stop", "-detach", "report")
        last = self.launches(self.old)[-1]
        new.type("job", "release", f"-since={last}", "report")
        wait_until(lambda: any(name.startswith("report/") and int(name.rsplit("-", 1)[1]) > last for name in self.entries()),
                   "the periodic job runs in the new cluster")
        self.assertEqual([time for time in self.launches(new) if time <= last], imported)

    def move_back(self, new: shop.Cluster, clients: dict[str, support.Agent]) -> None:
        old, archive = self.old, os.path.join(self.folder, "back.snap")
        new.type("var", "put", "added/later", "a=b")
        token = new.put("/v1/acl/token", {"Type": "client", "Policies": ["read"]})["SecretID"]
        new.type("job", "hold", "report")
        wait_until(lambda: all(job["Status"] == "dead" for name, job in new.jobs().items()
                               if name.startswith("report/") and not job["JobSummary"].get("Held")), "the launches have ended")
        self.assertIn("it writes to a volume", new.type("operator", "snapshot", "save", "-format", "nomad", archive))
        old.type("operator", "snapshot", "restore", archive)
        wait_until(lambda: old.server.read("/v1/var/added/later")["Items"] == {"a": "b"}, "Nomad reads the variable")
        self.expect_the_settings(old)
        self.assertIn("web", old.type("job", "status", f"-token={token}"))
        exported = self.launches(old)
        for moved, (machine, ours) in enumerate(clients.items(), 1):
            self.empty(new, machine, ours)
            self.machines[machine].start(program=OTHER)
            self.wait_for_backends(old, moved)
            old.running("collector", moved)
        self.assertEqual(old.jobs()["ledger"]["Status"], "dead")
        self.assertEqual(self.launches(old), exported, "a paused job was launched")
        for name in "ledger", "report":
            old.run(name)
        old.running("ledger", 1)
        entries = len(self.entries())
        wait_until(lambda: len(self.entries()) > entries, "the periodic job runs in Nomad again")
        self.expect_files_change_nothing(old, tuple(name for name in FILES if name != "backfill"))
        for alloc in old.server.read("/v1/allocations")[:5]:
            old.type("alloc", "status", "-stats=false", alloc["ID"])

    def test_there_and_back(self) -> None:
        balancer = LoadBalancer([self.old.server])
        self.wait_for_backends(self.old, 2)
        balancer.start()
        self.addCleanup(balancer.ends.set)
        new = shop.Cluster(support.NOMAD, self.agent("new", shop.SERVER), self.journal)
        balancer.catalogs.append(new.server)
        self.move_back(new, self.move(new))
        balancer.ends.set()
        balancer.join()
        print(f"answers: {dict(balancer.answers)}; runs of batch jobs: {len(self.entries())}", flush=True)
        self.assertEqual(list(balancer.answers), ["Welcome"])
        self.assertEqual([name for name, runs in collections.Counter(self.entries()).items() if runs > 1], [])


if __name__ == "__main__":
    main()
