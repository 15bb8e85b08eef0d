"""Tests the results of runs and the history of changes with real tasks."""

from __future__ import annotations

import json
import time
import unittest
from typing import Any

import support
from support import wait_until

NO_RESTART = "restart { attempts = 0 }"
ONCE = "reschedule { attempts = 0 }\n"
REVERTS = 'update {\n min_healthy_time = "500ms"\n progress_deadline = "0s"\n auto_revert = true\n}'
SOLO = 'server {\n enabled = true\n bootstrap_expect = 1\n}\nclient { enabled = true }\n'


class HistoryTest(support.TestCase):
    def done(self, agent: Any, *arguments: str, code: int = 0) -> str:
        got, output, errors = agent.nomad(*arguments)
        self.assertEqual(got, code, f"{arguments}: {output}{errors}")
        return str(output + errors)

    def dispatch(self, agent: Any, *codes: int) -> list[Any]:
        """Runs one dispatch for each exit code, and returns the runs in that order."""
        self.run_job(agent, "dump", kind="batch", group=ONCE, script="echo dumping; exit $NOMAD_META_code",
                     more='parameterized { meta_required = ["code"] }', task=NO_RESTART)
        for code in codes:
            self.done(agent, "job", "dispatch", "-wait", f"-meta=code={code}", "dump", code=2 if code else 0)
        return list(reversed(agent.read("/v1/job/dump/runs")["Runs"]))

    def test_a_repeated_dispatch_waits_for_the_same_result(self) -> None:
        agent = self.dev_agent()
        self.dispatch(agent)
        for _ in range(2):
            self.done(agent, "job", "dispatch", "-wait", "-idempotency-token=once", "-meta=code=1", "dump", code=2)

    def test_run_wait_exits_with_the_result(self) -> None:
        agent = self.dev_agent()
        stops = f"trap 'exit 0' TERM INT; NOMAD_ADDR={agent.address} {support.NOMAD} job stop -detach job4; sleep 60 & wait"
        retries = 'reschedule {\n attempts = 1\n interval = "1h"\n delay = "5s"\n}'
        for code, script, group, words in (
                (0, f"! mkdir {self.folder}/tried", retries, "succeeded"),
                (2, "exit 7", ONCE, 'failed: Task "main" failed: Exit Code: 7'),
                (3, "exec sleep 60", 'max_run_duration = "1s"', 'timed out: Group "work" exceeded its max_run_duration of 1s'),
                (4, stops, ONCE, "cancelled: The job was stopped")):
            path = self.write("job.nomad", support.job(f"job{code}", script, "batch", group=group, task=NO_RESTART))
            self.assertIn(f'Job "job{code}" {words}', self.done(agent, "job", "run", "-wait", path, code=code))
            self.assertIn(f"Result\n{words}", self.done(agent, "job", "status", f"job{code}"))
        self.assertEqual(len(agent.allocs("job0")), 2)
        self.done(agent, "job", "run", "-wait", self.write("web.nomad", support.job("web")), code=1)
        self.assertEqual(agent.get("/v1/job/web").status, 404)

    def test_results_outlast_garbage_collection(self) -> None:
        agent = self.dev_agent('server {\n job_gc_interval = "500ms"\n job_gc_threshold = "5s"\n}\n'
                               "telemetry { prometheus_metrics = true }")
        runs = self.dispatch(agent, 0, 1, 5)
        wait_until(lambda: [run["Collected"] for run in agent.read("/v1/job/dump/runs")["Runs"]] == [False, True, False],
                   "only the last success and the last failure are left")
        self.assertEqual(agent.logs({"ID": runs[0]["AllocID"]}), "dumping\n")
        self.done(agent, "system", "gc")
        status = self.done(agent, "job", "status", "dump")
        self.assertIn("= +FF (newest last)", status)
        self.assertRegex(status, r'Last Failure = .* \(allocation collected\): Task "main" failed: Exit Code: 5')
        gauges = {line.split("{")[0]: float(line.split()[-1])
                  for line in agent.get("/v1/metrics?format=prometheus").text().splitlines() if 'job="dump"' in line}
        self.assertEqual(gauges["nomad_nomad_job_runs_last_failed"], 1)
        age = gauges["nomad_nomad_job_runs_last_success_age_seconds"]
        self.assertTrue(5 <= age <= time.time() - runs[0]["EndTime"] / 1e9 + 0.5, age)

    def test_a_client_deletes_the_last_failures_logs_last(self) -> None:
        agent = self.dev_agent("client { gc_max_allocs = 3 }")
        runs = self.dispatch(agent, 1, 0, 0, 0)
        wait_until(lambda: "garbage collected this allocation's logs" in agent.nomad("alloc", "logs", runs[1]["AllocID"])[2],
                   "the oldest success loses its logs")
        self.assertEqual(agent.logs({"ID": runs[0]["AllocID"]}), "dumping\n")

    def test_skipped_launches_are_one_entry(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "hangs", kind="batch", more='periodic {\n crons = ["* * * * * * *"]\n prohibit_overlap = true\n}')
        wait_until(lambda: agent.read("/v1/job/hangs/runs")["Runs"][0]["Count"] >= 3, "three launches are skipped")
        self.assertRegex(self.done(agent, "job", "status", "hangs"), r"skipped \d+ times .* An earlier run had not finished")

    def test_changes_have_their_authors_after_a_purge_and_a_restart(self) -> None:
        agent = self.agent("solo", SOLO + "acl { enabled = true }").start().answers()
        root = agent.token = wait_until(lambda: agent.request("PUT", "/v1/acl/bootstrap").json()["SecretID"], "ACLs start")
        node = agent.node_is("solo", "ready")["ID"]
        tokens = {}
        for name, rules in (("ann", 'namespace "default" { policy = "write" }'), ("bob", 'node { policy = "write" }'),
                            ("eve", 'namespace "other" { policy = "read" }')):
            agent.request("PUT", f"/v1/acl/policy/{name}", {"Name": name, "Rules": rules})
            tokens[name] = agent.request("PUT", "/v1/acl/token", {"Name": name, "Type": "client", "Policies": [name]}).json()

        def changes(*flags: str) -> list[tuple[str, Any]]:
            code, output, errors = agent.nomad("operator", "history", "-json", *flags)
            self.assertEqual(code, 0, errors)
            entries = json.loads(output)
            return [(one["Kind"], one["Author"] and one["Author"]["Name"]) for one in reversed(entries)]

        def deployed(times: int) -> None:
            wait_until(lambda: changes().count(("deployed", None)) == times, f"{times} deployments have succeeded")

        agent.token = tokens["ann"]["SecretID"]
        self.run_job(agent, "web", group=REVERTS, task='env { PASSWORD = "hunter2" }')
        deployed(1)
        self.run_job(agent, "web", group=REVERTS.replace("500ms", "1m"), script="exit 1", task=NO_RESTART)
        deployed(2)
        self.assertEqual(agent.read("/v1/job/web")["NomadTokenID"], "")
        self.done(agent, "job", "scale", "-detach", "web", "2")
        self.done(agent, "job", "revert", "-detach", "web", "0")
        agent.token, before = root, time.time_ns()
        self.done(agent, "job", "stop", "-detach", "web")
        self.assertGreater(agent.read("/v1/job/web")["SubmitTime"], before - 1e6)
        self.assertRegex(self.done(agent, "job", "history", "web"),
                         r"(?s)Bootstrap Token.*stopped.*ann \(token .*from 1 to 2.*= cluster\nChange += .* to version 0")
        stops = [row for row in agent.read("/v1/overview")["Activity"] if row["Text"] == "The job was stopped"]
        self.assertEqual([row["Author"]["Name"] for row in stops], ["Bootstrap Token"])
        self.done(agent, "job", "stop", "-detach", "-purge", "web")
        agent.token = tokens["bob"]["SecretID"]
        self.done(agent, "node", "drain", "-enable", "-yes", "-detach", node)
        wait_until(lambda: changes() == [("drain-started", "bob"), ("drain-completed", None)], "bob sees only his drain")

        agent.token = root
        self.done(agent, "system", "gc")
        agent.crash()
        agent.start().answers()
        kept = wait_until(lambda: changes("-job=web"), "the history is back")
        self.assertEqual([one for one in kept if one[0] not in ("deployed", "rescheduled")],
                         [("submitted", "ann"), ("submitted", "ann"), ("deployment-failed", None), ("reverted", None),
                          ("scaled", "ann"), ("reverted", "ann"), ("stopped", "Bootstrap Token"), ("purged", "Bootstrap Token")])
        feed = {row["Text"]: row["Author"]["Name"] for row in agent.read("/v1/overview")["Activity"] if row.get("Author")}
        self.assertEqual((feed["The job was purged"], feed["Node drain strategy set"]), ("Bootstrap Token", "bob"))
        for secret in ("hunter2", root, tokens["ann"]["SecretID"]):
            self.assertNotIn(secret, agent.get("/v1/history").text())
        agent.token = tokens["eve"]["SecretID"]
        self.assertEqual((changes(), agent.read("/v1/overview?namespace=*")["Activity"]), ([], []))
        self.assertEqual(agent.get("/v1/history?job=web").status, 403)


if __name__ == "__main__":
    unittest.main()
