"""Machines move from HashiCorp's Nomad with `operator migrate adopt` while their containers run, and go back.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped. It also needs Docker."""

from __future__ import annotations

import collections
import http.client
import os
import pathlib
import subprocess
import threading
from typing import Any

from commands_test import OTHER, main, support
from consul_double import RealConsul
from consul_mesh import MeshConsul
from moving import machines, workloads
from moving.machines import Machine
import plugins
from drivers import plugins_test
from vault_double import AUDIENCE, VaultDouble

VOLUME = 'type = "host"\nname = "books"\nplugin_id = "mkdir"\n'
OUTSIDE = """
vault {{
  enabled = true
  address = "{vault.address}"
  default_identity {{
    aud = ["{audience}"]
    ttl = "1h"
  }}
}}
consul {{
  address          = "{consul.address}"
  token            = "{consul.agent_token}"
  auto_advertise   = false
  server_auto_join = false
  client_auto_join = false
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
USES_OUTSIDE = """
vault { role = "tasks" }
consul {}
identity {
  name = "shop"
  aud  = ["shop"]
  ttl  = "90s"
  file = true
}
service {
  name = "till"
  tags = ["${CURRENCY}"]
}
template {
  destination = "secrets/settings"
  env         = true
  data        = <<END
PIN={{ with secret "secret/data/till" }}{{ .Data.data.pin }}{{ end }}
CURRENCY={{ key "reports/currency" }}
END
}
"""
LONG = 4 * support.PATIENCE


def wait_until(look: Any, what: str) -> Any:
    return support.wait_until(look, what, LONG)


def page_of(backend: Any, path: str = "/") -> str:
    connection = http.client.HTTPConnection(backend["Address"], backend["Port"], timeout=support.PATIENCE)
    try:
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer.read().decode() if answer.status == 200 else ""
    except (OSError, http.client.HTTPException):
        return ""
    finally:
        connection.close()


class Traffic(threading.Thread):
    """Asks every backend in turn, without retries."""

    def __init__(self, backends: list[Any]) -> None:
        super().__init__(daemon=True)
        self.backends = backends
        self.answered: collections.Counter[bool] = collections.Counter()
        self.ends = threading.Event()

    def run(self) -> None:
        while not self.ends.wait(0.1):
            self.answered.update(bool(page_of(one, "/rows" if one["ServiceName"] == "db" else "/")) for one in self.backends)


class Moving(machines.TestCase):
    def start_cluster(self, count: int, more: str = "") -> None:
        self.journal = pathlib.Path(self.folder, "journal")
        (self.journal / "db").mkdir(parents=True)
        self.snapshot = os.path.join(self.folder, "nomad.snap")
        names = ["oak", "elm", "ash"][:count]
        self.machines = [Machine(self, name, number, count, more) for number, name in enumerate(names, 1)]
        self.first = self.machines[0]
        for machine in self.machines:
            machine.enable(OTHER)
        wait_until(self.first.leader, "Nomad has a leader")
        if "acl" in more:
            token = self.first.request("POST", "/v1/acl/bootstrap").json()["SecretID"]
            for machine in self.machines:
                machine.token = token
        self.await_nodes(self.first)

    def await_nodes(self, server: Machine) -> None:
        wait_until(lambda: [node["Status"] == "ready" and node["Drivers"]["docker"]["Healthy"]
                            for node in server.nodes().values()] == [True] * len(self.machines), "all nodes are ready")

    def submit(self, name: str, text: str) -> None:
        self.first.type("job", "run", "-detach", self.write(f"{name}.hcl", text), program=OTHER)

    def start_services(self) -> None:
        wait_until(lambda: self.first.type("var", "put", "-force", "nomad/jobs/web", "greeting=hello"), "the keyring is ready")
        count = len(self.machines)
        for name, text in workloads.services(str(self.journal), count).items():
            self.submit(name, text)
            wait_until(lambda: self.first.read(f"/v1/job/{name}/deployments")[0]["Status"] == "successful", f"{name} is deployed")
        wait_until(lambda: [page_of(one).count(":") for one in self.backends("web")] == [1 + count] * count,
                   "each web page lists all instances")
        wait_until(lambda: self.has_settled("web"), "no web instance is about to restart")
        for name, text in workloads.batches(str(self.journal)).items():
            self.submit(name, text)

    def has_settled(self, job: str) -> bool:
        """Returns whether each task has started since its template was last rendered."""
        return all(machine.path(alloc, "web/local/started").stat().st_mtime_ns
                   >= machine.path(alloc, "web/local/index.html").stat().st_mtime_ns
                   and alloc["TaskStates"]["web"]["Events"][-1]["Type"] == "Started"
                   for alloc in self.first.allocs(job) for machine in self.machines if machine.name == alloc["NodeName"])

    def dispatch(self, job: str, key: str) -> str:
        launched = self.first.request("POST", f"/v1/job/{job}/dispatch", {"Meta": {"key": key}}).json()["DispatchedJobID"]
        wait_until(lambda: key in self.starts() and self.first.allocs(launched)[0]["ClientStatus"] != "pending", f"{key} runs")
        return str(launched)

    def finish(self, key: str, code: int = 0) -> None:
        (self.journal / "next").write_text(str(code))
        (self.journal / "next").rename(self.journal / f"go-{key}")

    def await_status(self, job: str, status: str) -> Any:
        wait_until(lambda: [one["ClientStatus"] for one in self.first.allocs(job)] == [status], f"{job} is {status}")
        return self.first.allocs(job)[0]

    def starts(self, file: str = "starts") -> collections.Counter[str]:
        return collections.Counter((self.journal / file).read_text().split())

    def backends(self, name: str, server: Machine | None = None) -> list[Any]:
        keys = ("ID", "ServiceName", "Address", "Port", "NodeID", "AllocID")
        return [{key: one[key] for key in keys} for one in (server or self.first).read(f"/v1/service/{name}")]

    def containers(self) -> dict[str, Any]:
        return {name: run for machine in self.machines for name, run in machine.engine.runs().items()}

    def place_of(self, job: str) -> tuple[Machine, Any]:
        alloc = self.first.allocs(job, "running")[0]
        return next(machine for machine in self.machines if machine.name == alloc["NodeName"]), alloc

    def await_cache_runs(self, count: int, place: tuple[Machine, Any]) -> None:
        machine, alloc = place
        port = self.alloc(self.first, alloc)["AllocatedResources"]["Shared"]["Ports"][0]
        wait_until(lambda: page_of({"Address": port["HostIP"], "Port": port["Value"]}, "/runs") == "kept\n" * count,
                   f"the cache serves its data in run {count}")
        self.assertEqual(machine.path(alloc, "alloc/data/entries").read_text(), "filled\n")
        self.assertEqual(len(machine.path(alloc, "alloc/data/starts").read_text().split()), count)

    def assert_numbers_go_on(self, file: pathlib.Path) -> None:
        before = len((self.journal / "db/rows").read_text().split())
        wait_until(lambda: len(file.read_text().split()) > before + 5, f"{file} grows")
        numbers = file.read_text().split("\n")[:-1]
        self.assertEqual(numbers, [str(number + 1) for number in range(len(numbers))])


class ThreeMachinesTest(Moving):
    def test_the_cluster_moves_and_goes_back_under_traffic(self) -> None:
        self.start_cluster(3, "acl { enabled = true }")
        oak, elm, ash = self.machines
        self.start_services()
        self.finish("early")
        self.await_status(self.dispatch("convert", "early"), "complete")
        long = self.dispatch("convert", "long")
        wait_until(lambda: self.starts("launches"), "a periodic launch has run")
        self.assertEqual(len({one["NodeID"] for one in self.backends("web")}), 3)
        cache, (db_machine, db) = self.place_of("cache"), self.place_of("db")
        backends, containers, starts = self.backends("web") + self.backends("db"), self.containers(), self.starts()
        containers = {name: run for name, run in containers.items() if not name.startswith("convert-")}
        pages = [page_of(one) for one in self.backends("web")]
        traffic = Traffic(backends)
        traffic.start()
        self.addCleanup(traffic.ends.set)

        def assert_nothing_restarted() -> None:
            self.assertEqual(self.containers(), containers)
            self.assertEqual(self.backends("web") + self.backends("db"), backends)
            self.assertEqual([page_of(one) for one in self.backends("web")], pages)
            self.assertEqual(self.starts(), starts)
            self.assertEqual(set(self.starts("launches").values()), {1})
            self.assert_numbers_go_on(self.journal / "db/rows")
            self.assertEqual(traffic.answered[False], 0)

        # Two commands for the cluster, and two for each machine.
        oak.type("operator", "migrate", "prepare", ash.address, self.snapshot)
        for machine in self.machines:
            machine.install()
            if machine is elm:
                self.assertIn("already has a server", elm.adopt("-snapshot", self.snapshot, "-first-server", code=1))
            machine.adopt(*{oak: ["-snapshot", self.snapshot, "-first-server"], elm: ["-snapshot", self.snapshot],
                            ash: ["-address", oak.address]}[machine])
            wait_until(lambda: oak.nodes()[machine.name]["Status"] == "ready", f"{machine.name} has arrived")
        self.assertEqual(machines.nomad_helpers(), [])
        wait_until(lambda: [one["Voter"] for one in oak.read("/v1/operator/raft/configuration")["Servers"]] == [True] * 3,
                   "the new cluster has three voters")
        self.finish("long")
        self.await_status(long, "complete")
        self.await_cache_runs(2, cache)
        launches = len(self.starts("launches"))
        wait_until(lambda: len(self.starts("launches")) >= launches + 2, "periodic launches go on")
        self.assert_numbers_go_on(db_machine.path(db, "alloc/logs/db.stdout.0"))
        self.assertEqual(db_machine.path(db, "alloc/logs/db.stderr.0").read_text(), "ready\n")
        assert_nothing_restarted()

        # The way back. Nomad does not know that the dispatched job has finished, and runs it again.
        oak.type("operator", "scheduler", "set-config", "-pause-eval-broker=true")
        warnings = ""
        for machine in self.machines:
            machine.stop()
            warnings += machine.adopt("-undo")
        self.assertIn(long, warnings)
        for machine in self.machines:
            machine.enable(OTHER)
        self.await_nodes(oak)
        oak.type("operator", "migrate", "resume", oak.address)
        self.await_cache_runs(3, cache)
        self.await_status(long, "complete")
        starts["long"] += 1
        launches = len(self.starts("launches"))
        wait_until(lambda: len(self.starts("launches")) >= launches + 2, "periodic launches go on")
        assert_nothing_restarted()
        support.tell(f"{traffic.answered[True]} requests were answered, and {traffic.answered[False]} failed")


class OneMachineTest(Moving):
    def setUp(self) -> None:
        super().setUp()
        subprocess.run(["sh", "-c", machines.OWN_FOLDERS], check=True)

    def test_nomad_does_not_start_on_an_adopted_directory(self) -> None:
        """Its server would be empty, and its client would delete every allocation's data."""
        self.start_cluster(1)
        oak = self.first
        oak.type("operator", "migrate", "prepare", oak.address, self.snapshot)
        self.assertIn("HashiCorp's Nomad answers", oak.type("operator", "migrate", "status", oak.address, self.snapshot, code=1))
        oak.stop()
        oak.adopt("-snapshot", self.snapshot, "-first-server")

        def output_of_failed_start() -> str:
            seen = len(oak.output())
            self.assertEqual(oak.start(through=oak.through, program=OTHER).ended(), 1)
            return oak.output()[seen:]
        self.assertIn("keystore", output_of_failed_start())
        pathlib.Path(oak.data, "server/keystore").unlink()  # the client has a guard of its own
        self.assertIn("state database", output_of_failed_start())

    def test_a_task_of_an_external_driver_restarts_once_each_way_with_the_same_configuration(self) -> None:
        plugin = plugins.Plugin(self.folder, "shell", config=plugins_test.HCL, config_schema=plugins_test.SCHEMA)
        self.start_cluster(1, plugins.agent_config(plugin))
        oak = self.first
        self.submit("box", plugin.job("box"))
        alloc, = oak.running("box")
        first = oak.task_process(alloc)
        self.assertIn("note: Clients need the plugin", oak.type("operator", "migrate", "check", oak.address))
        oak.type("operator", "migrate", "prepare", oak.address, self.snapshot)
        oak.install()
        self.assertRegex(oak.adopt("-snapshot", self.snapshot, "-first-server"), r"main +shell +restarts in place")
        self.assertFalse(first.lives())
        self.await_nodes(oak)
        second = oak.task_process(alloc, 2)
        self.assertTrue(second.lives())
        for method in "SetConfig", "StartTask":
            self.assertEqual(plugin.calls(method)[-1]["config"], plugin.calls(method)[0]["config"], method)

        oak.stop()
        oak.adopt("-undo")
        self.assertFalse(second.lives())
        oak.enable(OTHER)
        self.await_nodes(oak)
        self.assertTrue(oak.task_process(alloc, 3).lives())

    def test_adopted_allocations_live_and_end_like_our_own(self) -> None:
        self.start_cluster(1)
        oak = self.first
        self.start_services()
        oak.type("node", "meta", "apply", "-unset", "rack", "owner=shop", program=OTHER)
        oak.type("volume", "create", self.write("volume.hcl", VOLUME), program=OTHER)
        sent, bounced = self.dispatch("mail", "sent"), self.dispatch("mail", "bounced")
        volumes = oak.read("/v1/node/" + oak.nodes()["oak"]["ID"])["HostVolumes"]
        (_, db), (_, web), cache = map(self.place_of, ("db", "web", "cache"))
        oak.type("operator", "migrate", "prepare", oak.address, self.snapshot)
        flags = ("-snapshot", self.snapshot, "-first-server")
        self.assertIn("Nomad is running", oak.adopt(*flags, code=1))
        plan = oak.adopt(*flags, "-dry-run")
        self.assertRegex(plan, r"db +docker +keeps running")
        self.assertRegex(plan, r"cache +exec +restarts in place")
        self.assertIn("has not finished and will start over", plan)

        # These tasks end while no agent runs, so only their executors know how.
        oak.install()
        tasks = [one for one in support.processes_in(self.folder) if b"go-" in support.command_line_of(one.pid)]
        self.finish("sent")
        self.finish("bounced", 3)
        wait_until(lambda: tasks and not any(one.lives() for one in tasks), "both tasks have exited")
        containers, starts = self.containers(), self.starts()
        oak.adopt(*flags)
        self.assertEqual(machines.nomad_helpers(), [])
        self.await_nodes(oak)
        self.await_status(sent, "complete")
        events = self.await_status(bounced, "failed")["TaskStates"]["mail"]["Events"]
        self.assertEqual([one["ExitCode"] for one in events if one["Type"] == "Terminated"], [3])
        self.await_cache_runs(2, cache)
        node = oak.read("/v1/node/" + oak.nodes()["oak"]["ID"])
        self.assertEqual((node["Meta"].get("rack"), node["Meta"]["owner"]), (None, "shop"))
        self.assertEqual(node["HostVolumes"], volumes)
        self.assert_numbers_go_on(oak.path(db, "alloc/logs/db.stdout.0"))
        self.assertIn("already adopted", oak.adopt(*flags))
        self.assertEqual(oak.type("alloc", "exec", "-i=false", "-task=web", web["ID"], "hostname").strip(),
                         containers[f"nomad_init_{web['ID']}"][0][:12])
        self.assertEqual((self.containers(), self.starts()), (containers, starts))

        # A real change restarts the container in its old network.
        oak.type("var", "put", "-force", "nomad/jobs/web", "greeting=welcome")
        wait_until(lambda: self.starts() == starts + collections.Counter(["web.main[0]/web"]), "web has restarted")
        wait_until(lambda: page_of(self.backends("web")[0]).startswith("welcome"), "web serves the new page")

        for name in ("report", "db", "web", "cache"):
            oak.type("job", "stop", "-purge", "-detach", name)

        def leftovers() -> list[Any]:
            oak.request("PUT", "/v1/system/gc")
            return [*oak.engine.containers(), *os.listdir(f"{oak.data}/alloc"), *os.listdir("/run/netns"),
                    *pathlib.Path("/run/cni/nomad").glob("172.*"), *oak.shell("iptables-save | grep -o 'id: .*' || true").split()]
        wait_until(lambda: self.assertEqual(leftovers(), []) or True, "containers, directories, addresses and rules are gone")

    def test_a_container_keeps_its_tokens_and_they_are_renewed(self) -> None:
        if not RealConsul.program:
            self.skipTest("not installed: consul")
        vault, consul = VaultDouble().start(), MeshConsul()
        self.addCleanup(vault.stop)
        self.addCleanup(consul.stop)
        consul.start_real(self.folder)
        consul.as_root("PUT", "/v1/kv/reports/currency", 978)
        vault.trust(None, "90s")
        vault.put_secret("till", pin="1234")
        self.start_cluster(1, OUTSIDE.format(vault=vault, consul=consul, audience=AUDIENCE))
        oak = self.first
        consul.nomad = oak.address
        self.submit("till", workloads.job("till", workloads.task(
            "till", "docker", workloads.FOR_EVER, str(self.journal), USES_OUTSIDE)))
        alloc = self.await_status("till", "running")
        wait_until(lambda: consul.services() == ["till"] and self.starts(), "the task runs with its service")

        def kept() -> Any:
            return (self.containers(), self.starts(), list(vault.tokens), consul.live_tokens(), list(consul.tokens),
                    [(one["ID"], one["Tags"]) for one in consul.as_root("GET", "/v1/agent/services").values()])
        before, identity = kept(), oak.path(alloc, "till/secrets/nomad_shop.jwt")
        oak.type("operator", "migrate", "prepare", oak.address, self.snapshot)
        oak.install()
        signed, expiry = identity.read_text(), dict(vault.tokens)
        oak.adopt("-snapshot", self.snapshot, "-first-server")
        self.await_nodes(oak)
        wait_until(lambda: vault.tokens != expiry and identity.read_text() != signed, "both tokens are renewed")
        self.assertEqual(kept(), before)
        self.assertEqual([path for path, _, _ in consul.writes if "/service/deregister/" in path], [])
        oak.type("job", "stop", "-detach", "till")
        wait_until(lambda: not consul.services() and not consul.live_tokens(), "the service and Consul's tokens are gone")

    def test_a_container_keeps_its_device(self) -> None:
        plugin = plugins.Plugin(self.folder, "gpus", "device")
        plugin.set_devices(plugins.device_group(["a", "b"], attributes={"memory": [16, "GiB"], "clock": [1.5, "GHz"]}))
        self.start_cluster(1, plugins.agent_config(plugin))
        oak = self.first

        def submit(name: str) -> None:
            task = workloads.task(name, "docker", workloads.FOR_EVER, str(self.journal),
                                  note="echo $ACME_VISIBLE_DEVICES >>$JOURNAL/starts")
            self.submit(name, workloads.job(name, task.replace("memory = 32", 'memory = 32\ndevice "acme/gpu" {}')))

        def kept() -> Any:
            group, = oak.read("/v1/node/" + oak.nodes()["oak"]["ID"])["NodeResources"]["Devices"]
            return group, self.alloc(oak, alloc)["AllocatedResources"]["Tasks"]["train"]["Devices"], self.containers()
        submit("train")
        alloc = self.await_status("train", "running")
        (device,), before = wait_until(self.starts, "the task runs"), kept()
        oak.type("operator", "migrate", "check", oak.address)
        oak.type("operator", "migrate", "prepare", oak.address, self.snapshot)
        oak.install()
        oak.adopt("-snapshot", self.snapshot, "-first-server")
        self.await_nodes(oak)
        self.assertEqual(kept(), before)
        submit("tune")
        wait_until(lambda: self.starts() == {"a": 1, "b": 1}, "another job gets the other device")
        oak.type("alloc", "restart", alloc["ID"])
        wait_until(lambda: self.starts()[device] == 2, "the restarted task has its device")


if __name__ == "__main__":
    main()
