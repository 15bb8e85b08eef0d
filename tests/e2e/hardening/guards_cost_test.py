"""Expensive requests either succeed or fail with an error that names a limit, and the agent stays responsive."""

from __future__ import annotations

import gzip
import http.client
import json
import os
import select
import unittest
import urllib.parse
from pathlib import Path
from typing import Any

import advisories
import support
from support import wait_until


def batch_job(name: str, count: int = 1, task: dict[str, Any] | None = None, **fields: Any) -> dict[str, Any]:
    """Returns a batch job with restarts and rescheduling disabled."""
    main = {"Name": "main", "Driver": "raw_exec", "Config": {"command": "/bin/true"}, **(task or {})}
    group = {"Name": "work", "Count": count, "Tasks": [main], "RestartPolicy": {"Attempts": 0, "Mode": "fail"},
             "ReschedulePolicy": {"Attempts": 0, "Unlimited": False}}
    return {"Job": {"ID": name, "Type": "batch", "TaskGroups": [group], **fields}}


def filtered_jobs(condition: str, depth: int = 0) -> str:
    """Returns a path that lists the job `filtered` if it matches. A false condition is evaluated 10 ** depth times."""
    for level in range(depth):
        condition = f"any Datacenters as x{level} {{ {condition} }}"
    return "/v1/jobs?" + urllib.parse.urlencode({"prefix": "filtered", "filter": condition})


def processor_seconds(agent: support.Agent) -> float:
    fields = Path(f"/proc/{agent.process.pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


class CostTest(advisories.TestCase):
    def connect(self, agent: support.Agent) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection("127.0.0.1", agent.http, timeout=support.PATIENCE)
        self.addCleanup(connection.close)
        return connection

    def test_chained_locals(self) -> None:
        chain = "".join(f"a{number} = local.a{number + 1}\n" for number in range(10_000))
        text = f'locals {{\n{chain}a10000 = "last"\n}}\n' + support.job("chained", more="meta {\nfirst = local.a0\n}")
        self.assertEqual(self.put("/v1/jobs/parse", {"JobHCL": text})["Meta"], {"first": "last"})

    def test_nested_filter(self) -> None:
        self.put("/v1/jobs", batch_job("filtered", 0, Datacenters=[f"d{number}" for number in range(10)]))
        before, endless = processor_seconds(self.server), self.connect(self.server)
        endless.request("GET", filtered_jobs('ID == "no"', 12), headers={"X-Nomad-Token": self.server.token})
        wait_until(lambda: processor_seconds(self.server) > before + 0.2, "the server works on the filter")
        self.assertEqual(self.server.get("/v1/agent/health").status, 200)
        self.put("/v1/jobs", batch_job("meanwhile", 0))
        self.assertEqual(len(self.server.read(filtered_jobs('ID == "filtered"'))), 1)
        self.assertEqual(select.select([endless.sock], [], [], 0)[0], [], "the filter was answered before the others")
        endless.close()

        # This filter exceeds the budget for small requests, so it needs the slot that the endless request held.
        self.assertEqual(len(self.server.read(filtered_jobs(" and ".join(['ID matches "^f"'] * 20)))), 1)
        answer = self.server.get(filtered_jobs(" and ".join(['ID matches "^f"'] * 300)))
        self.assertEqual(answer.status, 400)
        self.assertRegex(answer.text(), r"too expensive: the limit is \d+ bytes of memory")

    def test_cron_specs(self) -> None:
        def periodic(specs: list[str]) -> dict[str, Any]:
            return batch_job("periodic", 0, Periodic={"SpecType": "cron", "Specs": specs})
        never = "0 0 30 2 *"
        for specs, refusal in (([never] * 257, "Too many cron specs: found 257, but the limit is 256"),
                               ([never] * 20_000, "Too many cron specs: found 20000, but the limit is 256"),
                               (["0," * 600 + never], "the limit is 1024 bytes")):
            answer = self.server.request("PUT", "/v1/jobs", periodic(specs))
            self.assertIn(refusal, answer.text())
            self.assertEqual(self.server.get("/v1/job/periodic").status, 404)
        plan = self.put("/v1/job/periodic/plan", periodic([never] * 255 + ["0 0 1 1 * 2090"]))
        self.assertEqual(plan["NextPeriodicLaunch"], "2090-01-01T00:00:00Z")
        self.put("/v1/jobs", periodic([never] * 256))
        self.assertEqual(len(self.server.read("/v1/job/periodic")["Periodic"]["Specs"]), 256)

    def test_a_job_that_cannot_be_stored_is_neither_valid_nor_planned(self) -> None:
        job = batch_job("large", 0, Meta={"text": "x" * (4 << 20)})
        self.assertIn("the limit is 4194304 bytes", self.put("/v1/validate/job", job)["Error"])
        for path in ("/v1/job/large/plan", "/v1/jobs"):
            self.assertEqual(self.server.request("PUT", path, job).status, 413)

    def test_metrics_of_many_groups_are_a_large_request(self) -> None:
        for name in ("wide", *(f"wide-{number}" for number in range(6))):  # a group is charged 2 KiB of a small 16 MiB
            job = batch_job(name, 0)
            group, = job["Job"]["TaskGroups"]
            job["Job"]["TaskGroups"] = [group | {"Name": f"g{number}"} for number in range(1200)]
            self.put("/v1/jobs", job)

        def large_requests() -> int:
            metrics = self.server.read("/v1/metrics")
            queued = [one for one in metrics["Gauges"]
                      if one["Name"].endswith("job_summary.queued") and one["Labels"]["job"] == "wide"]
            self.assertEqual(len(queued), 1200)
            return next(one["Count"] for one in metrics["Counters"] if one["Name"].endswith("http.large_requests"))
        before = large_requests()
        self.assertEqual(large_requests(), before + 1)

    def test_heavy_templates(self) -> None:
        # Each template generates and discards 16 MB of text, which is well below the rendering limit.
        heavy = '{{ range loop 16 }}{{ $text := sprig_repeat 1000 (sprig_repeat 1000 "x") }}{{ end }}done'
        for name, count in (("one-template", 1), ("many-templates", 40)):
            templates = [{"DestPath": f"local/{number}", "EmbeddedTmpl": heavy} for number in range(count)]
            self.put("/v1/jobs", batch_job(name, task={"Templates": templates}))
        self.assertEqual((self.task_folder(self.server.in_state("one-template", "complete")[0]) / "local/0").read_text(), "done")
        self.assertRegex(self.events_at_the_end("many-templates"), r"the limit is \d+ steps for all templates of a task")

    def events_at_the_end(self, name: str) -> str:
        alloc, = wait_until(lambda: self.server.allocs(name, "failed") + self.server.allocs(name, "complete"), f"{name} ends")
        return "\n".join(event["DisplayMessage"] for event in alloc["TaskStates"]["main"]["Events"])

    def test_environment_expansion(self) -> None:
        counts = {"command": "/bin/sh", "args": ["-c", "printenv LONG | wc -c"]}
        for name, times in (("expands", 3), ("overflows", 3000)):
            self.put("/v1/jobs", batch_job(name, Meta={"a": "x" * 30_000},
                                           task={"Config": counts, "Env": {"LONG": "${NOMAD_META_a}" * times}}))
        self.assertEqual(self.server.logs(self.server.in_state("expands", "complete")[0]), "90001\n")
        self.assertIn("references exceed the total limit of 4194304 bytes", self.events_at_the_end("overflows"))
        self.assertEqual(self.client.get("/v1/agent/health").status, 200)

    def test_long_answer_arrives_whole(self) -> None:
        text = "".join(f"{number:09} " for number in range(90_000))
        self.put("/v1/jobs", batch_job("long", 0, Meta={"text": text}))
        for agent in (self.server, self.client):
            # All requests share one connection, so each response must also be framed correctly.
            connection = self.connect(agent)
            for encoding in ("gzip", "identity", "gzip"):
                with self.subTest(agent=agent.name, encoding=encoding):
                    connection.request("GET", "/v1/job/long", headers={"X-Nomad-Token": agent.token, "Accept-Encoding": encoding})
                    answer = connection.getresponse()
                    body = answer.read()
                    self.assertEqual((answer.status, answer.getheader("Content-Encoding", "identity")), (200, encoding))
                    self.assertFalse(answer.will_close)
                    job = json.loads(gzip.decompress(body) if encoding == "gzip" else body)
                    self.assertTrue(job["Meta"]["text"] == text, "the text differs")


if __name__ == "__main__":
    unittest.main()
