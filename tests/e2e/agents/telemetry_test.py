"""Tests the sinks, metric names and labels of the `telemetry` block, and tests the packaged dashboard and alerts in a
real Prometheus."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import socket
import subprocess
import unittest
import urllib.parse
import urllib.request
from typing import Any

import skips
import support
from support import wait_until

MONITORING = os.path.join(support.ROOT, "packaging", "monitoring")
# Expected promtool warnings about metric names inherited from Nomad.
OF_NOMADS_NAMES = ('nomad_.* counter metrics should have "_total" suffix|nomad_(raft|serf|memberlist|state)_.* .camelCase.|'
                   'nomad_.*_total_ticks_count .* "_count" suffix|nomad_serf_coordinate_adjustment_ms .* abbreviated units|'
                   'nomad_client_host_(cpu|memory)_total non-counter .*|'
                   "nomad_nomad_job_summary_.* should not include type 'summary'")


def series(agent: Any, name: str, **labels: str) -> list[Any]:
    body = agent.read("/v1/metrics")
    return [one for kind in ("Gauges", "Counters", "Samples") for one in body[kind]
            if one["Name"] == "nomad." + name and labels.items() <= one["Labels"].items()]


def value(agent: Any, name: str, **labels: str) -> float:
    (one,) = series(agent, name, **labels)
    return float(one["Value"] if "Value" in one else one["Count"])


class TelemetryCase(support.TestCase):
    def with_telemetry(self, *lines: str) -> Any:
        return self.dev_agent("telemetry {\n" + "\n".join(lines) + "\n}\n")

    def run_blocked_job(self, agent: Any) -> None:
        self.run_job(agent, "huge", support.job("huge", count=2).replace("memory = 10", "memory = 9000000"))


class SinksTest(TelemetryCase):
    def collector(self, address: Any, kind: int = socket.SOCK_DGRAM) -> socket.socket:
        made = socket.socket(socket.AF_UNIX if isinstance(address, str) else socket.AF_INET, kind)
        self.addCleanup(made.close)
        made.settimeout(support.PATIENCE)
        made.bind(address)
        return made

    def receives(self, collector: socket.socket, line: str) -> None:
        wait_until(lambda: line + "\n" in collector.recv(65536).decode(), f"the line {line}")

    def test_statsd_by_host_name_and_dogstatsd_by_unix_socket(self) -> None:
        port, path = support.free_port(), os.path.join(self.folder, "dsd.sock")
        statsd, datadog = self.collector(("127.0.0.1", port)), self.collector(path)
        agent = self.with_telemetry(f'statsd_address = "localhost:{port}"', f'datadog_address = "unix://{path}"',
                                    'datadog_tags = ["env:test"]', 'collection_interval = "200ms"', "use_node_name = true",
                                    "filter_default = false", 'prefix_filter = ["+nomad.nomad.job_summary"]')
        self.run_job(agent, "web")
        self.receives(statsd, "nomad.nomad.job_summary.running.web.work.default.dev:1.000000|g")
        self.receives(datadog, "nomad.nomad.job_summary.running:1.000000|g|#env:test,host:dev,job:web,namespace:default,"
                               "task_group:work")
        self.assertEqual(series(agent, "raft.apply"), [])

    def test_statsite_is_warned_of_and_connected_to_again(self) -> None:
        port = support.free_port()
        statsite = self.collector(("127.0.0.1", port), socket.SOCK_STREAM)
        agent = self.with_telemetry(f'statsite_address = "127.0.0.1:{port}"', 'collection_interval = "100ms"',
                                    "disable_hostname = true")
        wait_until(lambda: re.search("failed to send metrics.*refused", agent.output()), "a warning")
        statsite.listen()
        for _ in range(2):
            with statsite.accept()[0] as connection:
                self.receives(connection, "nomad.raft.peers:1.000000|g")

    def test_wrong_settings_are_refused_by_key(self) -> None:
        for line in ('statsd_address = "local host"', 'datadog_address = "localhost:99999"', 'prefix_filter = ["nomad.raft"]',
                     'in_memory_collection_interval = "2m"', 'problem_interval = "1ms"', 'problem_webhook_url = "chat"',
                     'problem_webhook_format = "irc"', 'problem_heartbeat_url = "ping"'):
            path = self.write("wrong.hcl", f'data_dir = "{self.folder}"\nserver {{ enabled = true }}\ntelemetry {{ {line} }}\n')
            code, output, errors = support.run(["config", "validate", path])
            self.assertEqual(code, 1, line)
            self.assertIn("telemetry." + line.split()[0], output + errors)


class FiguresTest(TelemetryCase):
    def test_figures_follow_the_jobs(self) -> None:
        agent = self.with_telemetry("include_alloc_metadata_in_metrics = true", 'allowed_metadata_keys_in_metrics = ["my-team"]')
        self.run_job(agent, "web", count=2, more='meta {\nmy-team = "red"\nother = "x"\n}')
        self.run_job(agent, "bad", script="exit 1", kind="batch", group="reschedule {\nattempts = 0\nunlimited = false\n}")
        self.run_blocked_job(agent)
        alloc = agent.running("web", 2)[0]
        agent.in_state("bad", "failed")
        for name, labels, wanted in (("client.allocated.cpu", {"node_status": "ready"}, 40),
                                     ("client.allocations.running", {}, 2),
                                     ("client.allocs.restart", {"job": "bad"}, 3),
                                     ("client.allocs.failed", {"job": "bad"}, 1),
                                     ("client.task_hook.prestart.failed", {"hook_name": "api"}, 0),
                                     ("nomad.heartbeat.active", {}, 1),
                                     ("nomad.blocked_evals.job.memory", {"job": "huge"}, 18000000),
                                     ("nomad.broker.wait_time", {"job": "web", "triggered_by": "job-register"}, 1),
                                     ("nomad.rpc.job.write", {}, 3)):
            wait_until(lambda: value(agent, name, **labels) == wanted, f"{name} is {wanted}")
        self.assertEqual(series(agent, "client.allocs.memory.allocated", alloc_id=alloc["ID"])[0]["Labels"],
                         {"alloc_id": alloc["ID"], "job": "web", "task_group": "work", "task": "main", "namespace": "default",
                          "my_team": "red", "host": socket.gethostname()})
        agent.nomad("node", "eligibility", "-disable", "-self")
        wait_until(lambda: series(agent, "client.uptime", node_scheduling_eligibility="ineligible"), "the label follows")

    def test_what_can_be_switched_off(self) -> None:
        agent = self.with_telemetry("disable_dispatched_job_summary_metrics = true", "disable_allocation_hook_metrics = true",
                                    "prometheus_metrics = false")
        self.run_job(agent, "parent", kind="batch", more="parameterized {}")
        child = agent.request("PUT", "/v1/job/parent/dispatch", {}).json()["DispatchedJobID"]
        wait_until(lambda: value(agent, "client.allocs.running", parent_id="parent", dispatch_id=child.split("-", 1)[1]),
                   "the child runs")
        self.assertEqual(series(agent, "nomad.job_summary.running", job=child), [])
        self.assertEqual(series(agent, "client.task_hook.prestart.success"), [])
        self.assertEqual(agent.get("/v1/metrics?format=prometheus").status, 415)

    def test_intervals_in_memory_and_sigusr1(self) -> None:
        agent = self.with_telemetry('in_memory_collection_interval = "200ms"')
        wait_until(lambda: not series(agent, "raft.state.leader"), "the election is not in the last interval")
        agent.signal(signal.SIGUSR1)
        wait_until(lambda: "[C] 'nomad.raft.state.leader." in agent.output(), "an earlier interval is printed")


@unittest.skipUnless(shutil.which("prometheus"), "prometheus is not installed")
class PrometheusTest(TelemetryCase):
    def start_prometheus(self, agent: Any) -> None:
        self.address = f"127.0.0.1:{support.free_port()}"
        config = {"global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": [f"{MONITORING}/alerts.yml"],
                  "scrape_configs": [{"job_name": "nomad", "metrics_path": "/v1/metrics", "params": {"format": ["prometheus"]},
                                      "static_configs": [{"targets": [f"127.0.0.1:{agent.http}"]}]}]}
        process = subprocess.Popen(["prometheus", "--config.file", self.write("prometheus.yml", json.dumps(config)),
                                    "--storage.tsdb.path", f"{self.folder}/tsdb", "--web.listen-address", self.address,
                                    "--log.level", "error"])
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

    def api(self, path: str) -> Any:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{self.address}/api/v1/{path}") as answer:
            return json.load(answer)["data"]

    def finds(self, query: str) -> Any:
        return wait_until(lambda: self.api("query?query=" + urllib.parse.quote(query))["result"], f"a result of {query}")

    def agent_with_certificate(self) -> Any:
        for words in (["ca", "create"], ["cert", "create", "-server", "-days", "2"]):
            subprocess.run([support.NOMAD, "tls", *words], cwd=self.folder, check=True, capture_output=True)
        return self.dev_agent(f"""
            telemetry {{
              include_alloc_metadata_in_metrics = true
              problem_interval                  = "500ms"
            }}
            tls {{
              rpc       = true
              ca_file   = "{self.folder}/nomad-agent-ca.pem"
              cert_file = "{self.folder}/global-server-nomad.pem"
              key_file  = "{self.folder}/global-server-nomad-key.pem"
            }}""")

    def test_the_linter_the_dashboard_and_the_alerts(self) -> None:
        agent = self.agent_with_certificate()
        self.start_prometheus(agent)
        self.run_job(agent, "web", more=r'meta = { "1 odd.key" = "a\"b\\c\nd" }')
        self.run_blocked_job(agent)
        self.run_job(agent, "nightly", script="exit 1", kind="batch", group="reschedule { attempts = 0 }",
                     more='periodic { crons = ["0 2 1 6 *"] }')
        agent.request("PUT", "/v1/job/nightly/periodic/force")
        agent.running("web")
        wait_until(lambda: series(agent, "nomad.problems.open", job="nightly"), "the failed run is a problem")
        lint = subprocess.run(["promtool", "check", "metrics"], input=agent.get("/v1/metrics?format=prometheus").text(),
                              capture_output=True, text=True)
        self.assertEqual([line for line in lint.stderr.splitlines() if not re.fullmatch(OF_NOMADS_NAMES, line)], [])

        with open(f"{MONITORING}/dashboard.json", encoding="utf-8") as file:
            targets = [target for panel in json.load(file)["panels"] for target in panel.get("targets", [])]
        self.assertGreater(len(targets), 20)
        for target in targets:
            labels = self.finds(target["expr"].replace("$__rate_interval", "1m"))[0]["metric"]
            self.assertLessEqual(set(re.findall(r"{{(\w+)}}", target.get("legendFormat", ""))), set(labels), target)
        rules = self.api("rules")["groups"][0]["rules"]
        self.assertEqual({rule["health"] for rule in rules}, {"ok"})
        for rule in rules:
            for name in re.findall(r"\b(?:nomad|process)_\w+", rule["query"]):
                self.finds(name)
        self.finds('ALERTS{alertname="NomadJobsBlocked"}')
        self.finds('ALERTS{alertname="NomadCertificateExpiring", alertstate="firing"}')
        self.finds('ALERTS{alertname="NomadRunFailed", exported_job="nightly", alertstate="firing"}')
        self.finds('ALERTS{alertname="NomadServiceDown", exported_job="huge"}')
        self.finds('ALERTS{alertname="NomadCriticalProblem", machine="dev"}')
        self.finds('absent(ALERTS{exported_job="web"})')
        self.finds('absent(ALERTS{alertname=~"NomadNoLeader|NomadAgentDown|NomadNoFailureTolerance"})')
        agent.crash()
        self.finds('ALERTS{alertname="NomadNoLeader"}')
        self.finds('ALERTS{alertname="NomadAgentDown"}')


if __name__ == "__main__":
    skips.main()
