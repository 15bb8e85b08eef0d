"""Tests `nomad-sim load` against a real server: the simulated clients register, run jobs and reconnect after a
restart."""

import http.client
import json
import resource
import signal
import subprocess
import unittest

import support
from support import wait_until

SERVER = """
server {
  enabled           = true
  bootstrap_expect  = 1
  min_heartbeat_ttl = "1s"
}
"""


class LoadTest(support.TestCase):
    def server(self, limit):
        server = self.agent("server", SERVER + f"limits {{\n  rpc_max_conns_per_client = {limit}\n}}\n").start().answers()
        wait_until(lambda: server.get("/v1/jobs").status == 200, "the server leads")
        return server

    def start(self, *arguments, **how):
        process = subprocess.Popen([support.SIMULATOR, "load", *arguments], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                   text=True, **how)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def refusal(self, *arguments, **how):
        process = self.start(*arguments, **how)
        errors = process.communicate(timeout=support.PATIENCE)[1]
        self.assertEqual(process.returncode, 2, errors)
        return errors

    def test_clients_run_jobs_and_outlast_a_restart_of_the_server(self):
        server = self.server(0)
        load = self.start("-clients", "120", "-server", f"127.0.0.1:{server.rpc}", "-time", "4m", "-json")
        wait_until(lambda: [node["Status"] for node in server.nodes().values()] == ["ready"] * 120, "all nodes are ready")
        self.assertEqual({node["NodePool"] for node in server.nodes().values()}, {"load"})

        def run(name, **how):
            text = support.job(name, more='node_pool = "load"', **how)
            code, _, errors = server.nomad("job", "run", "-detach", "-", stdin=text)
            self.assertEqual(code, 0, errors)
        run("web", count=200)
        run("once", kind="batch", count=7, task='env {\n LOAD_RUN_FOR = "50ms"\n }')
        server.running("web", 200)
        server.in_state("once", "complete", 7)

        server.crash()
        server.start().answers()
        wait_until(lambda: server.get("/v1/jobs").status == 200, "the server leads again")
        run("later", count=3)
        wait_until(lambda: len(server.allocs("later", "running")) == 3, "clients take work again", timeout=120)

        load.send_signal(signal.SIGINT)
        output, errors = load.communicate(timeout=support.PATIENCE)
        self.assertEqual(load.returncode, 0, errors)
        summary = json.loads(output.splitlines()[-1])
        self.assertEqual([summary[key] for key in ("registered", "tasks_started", "tasks_running")], [120, 210, 203])
        self.assertGreaterEqual(summary["connections_lost"], 120)
        self.assertGreaterEqual(summary["heartbeats"], 120)
        self.assertTrue(0 < summary["heartbeat_p50_ms"] <= summary["heartbeat_p99_ms"] <= summary["heartbeat_max_ms"], summary)

    def test_light_clients_report_what_real_ones_do(self):
        server = self.server(0)
        for pool, flags in (("real", ()), ("light", ("-light",))):
            self.start("-clients", "3", "-server", f"127.0.0.1:{server.rpc}", "-time", "4m", "-name", pool, "-node-pool", pool,
                       *flags)
        wait_until(lambda: [node["Status"] for node in server.nodes().values()] == ["ready"] * 6, "all nodes are ready")

        def reported(name):
            allocs = [server.get("/v1/allocation/" + stub["ID"]).json() for stub in server.allocs(name)]
            return [(alloc["ClientStatus"], alloc["ClientDescription"], (alloc.get("DeploymentStatus") or {}).get("Healthy"),
                     [(task["State"], [(event["Type"], event["DisplayMessage"]) for event in task["Events"]])
                      for task in (alloc["TaskStates"] or {}).values()]) for alloc in allocs]

        for count in (4, 7):  # the second round arrives as changes to a list
            for pool in ("real", "light"):
                text = support.job(pool, count=count, more=f'node_pool = "{pool}"\nupdate {{\n min_healthy_time = "100ms"\n }}')
                code, _, errors = server.nomad("job", "run", "-", stdin=text)
                self.assertEqual(code, 0, errors)
                wait_until(lambda: [one[2] for one in reported(pool)] == [True] * count, "all are healthy")
            self.assertEqual(reported("light"), reported("real"))
        for pool in ("real", "light"):
            self.assertEqual(server.nomad("job", "stop", "-detach", pool)[0], 0)
            server.in_state(pool, "complete", 7)
        self.assertEqual(reported("light"), reported("real"))

    def test_an_event_stream_has_each_allocation_of_a_large_job_in_order(self):
        """So many events are serialized on a worker, while further commands are applied."""
        server = self.server(0)
        self.start("-clients", "40", "-server", f"127.0.0.1:{server.rpc}", "-time", "4m", "-light")
        wait_until(lambda: [node["Status"] for node in server.nodes().values()] == ["ready"] * 40, "all nodes are ready")
        connection = http.client.HTTPConnection("127.0.0.1", server.http, timeout=support.PATIENCE)
        self.addCleanup(connection.close)
        connection.request("GET", "/v1/event/stream?topic=Allocation")
        stream = connection.getresponse()
        text = support.job("web", more='node_pool = "load"', count=400)
        code, _, errors = server.nomad("job", "run", "-detach", "-", stdin=text)
        self.assertEqual(code, 0, errors)
        seen = {"pending": set(), "running": set()}
        indexes = []
        while len(seen["running"]) < 400:
            if batch := json.loads(stream.readline()):
                indexes.append(batch["Index"])
                for event in batch["Events"]:
                    if event["Type"] in ("PlanResult", "AllocationUpdated"):
                        seen[event["Payload"]["Allocation"]["ClientStatus"]].add(event["Key"])
        self.assertEqual(seen["pending"], seen["running"])
        self.assertEqual(indexes, sorted(set(indexes)))

    def test_it_ends_with_its_time_and_says_who_is_missing(self):
        server = self.server(0)
        load = self.start("--clients=1000", "--rate=1", f"--server=127.0.0.1:{server.rpc}", "--time=2s")
        output, errors = load.communicate(timeout=support.PATIENCE)
        self.assertEqual(load.returncode, 5, errors)
        self.assertRegex(output, r"clients +\d of 1000 registered")

    def test_the_limit_of_connections_for_one_address_is_named(self):
        server = self.server(30)
        errors = self.refusal("-clients", "60", "-server", f"127.0.0.1:{server.rpc}")
        self.assertIn("rpc_max_conns_per_client = 0", errors)
        self.assertIn(f"127.0.0.1:{server.rpc}", errors)

    def test_the_cause_is_named_when_nobody_can_register(self):
        server = self.server(0)
        cases = {"the peer is an HTTP server": ("-server", f"127.0.0.1:{server.http}"),
                 "Connection refused": ("-server", f"127.0.0.1:{support.free_port()}"),
                 "elsewhere": ("-server", f"127.0.0.1:{server.rpc}", "-region", "elsewhere")}
        for cause, arguments in cases.items():
            self.assertRegex(self.refusal("-clients", "2", *arguments), f"no client could register: .*{cause}")

    def test_bad_input_is_refused(self):
        address = f"127.0.0.1:{support.free_port()}"
        for words, arguments in (("--clients is required", ("-server", address)),
                                 ("--server is required", ("-clients", "1")),
                                 ("--clients expects a number from 1 to 100000, found 0", ("-clients", "0", "-server", address)),
                                 ("--server expects a server's RPC address as HOST or HOST:PORT",
                                  ("-clients", "1", "-server", f"http://{address}")),
                                 ("--server expects a server's RPC address as HOST or HOST:PORT",
                                  ("-clients", "1", "-server", "127.0.0.1:70000")),
                                 ("--time expects a duration", ("-clients", "1", "-server", address, "-time", "0s")),
                                 ("invalid client configuration", ("-clients", "1", "-server", address, "-node-pool", "all")),
                                 ("did you mean --clients?", ("-client", "1"))):
            self.assertIn(words, self.refusal(*arguments))
        errors = self.refusal("-clients", "400", "-server", address,
                              preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (256, 256)))
        self.assertIn("400 clients need 532 open files, but the hard limit is 256", errors)


if __name__ == "__main__":
    unittest.main()
