"""Tests features that external tools rely on: long-lived streams, search, and system time zones."""

from __future__ import annotations

import json
import os
import pathlib
import struct
import unittest
from unittest import mock

import support


def fixed_zone(hours: int) -> bytes:
    """Returns a TZif file for a zone with a fixed UTC offset of `hours`."""
    block = b"TZif2" + bytes(15) + struct.pack(">6i", 0, 0, 0, 0, 1, 4) + struct.pack(">iBB", hours * 3600, 0, 0) + b"AAA\0"
    return block + block + f"\nAAA{-hours}\n".encode()


class ToolsTest(support.TestCase):
    def test_a_followed_log_stays_open_after_its_task_has_ended(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "say", script="echo hello", kind="batch")
        alloc, = agent.in_state("say", "complete")
        with agent.stream("GET", f"/v1/client/fs/logs/{alloc['ID']}?task=main&type=stdout&follow=true") as stream:
            seen = b""
            while b"{}" not in seen:  # the first heartbeat
                seen += stream.read1(4096) or self.fail("the stream has ended")
            self.assertIn(b'"Data":"aGVsbG8K"', seen)
        self.assertEqual(agent.nomad("alloc", "fs", "-f", alloc["ID"], "alloc/logs/main.stdout.0"), (0, "hello\n", ""))
        stat = agent.read(f"/v1/client/fs/stat/{alloc['ID']}?path=alloc/logs/main.stdout.0")
        self.assertEqual(stat["ContentType"], "text/plain; charset=utf-8")

    def test_a_service_without_a_main_task_is_not_placed_again_and_again(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "hook", script="true", group="update { max_parallel = 0 }", task='lifecycle { hook = "prestart" }')
        agent.in_state("hook", "complete")
        # The client update and any evaluation that it causes are in the same log entry.
        self.assertNotIn("alloc-failure", [one["TriggeredBy"] for one in agent.read("/v1/job/hook/evaluations")])

    def test_a_namespace_is_deleted_right_after_its_job_is_purged(self) -> None:
        agent = self.dev_agent(management=True)
        self.assertEqual(agent.nomad("namespace", "apply", "team")[0], 0)
        self.run_job(agent, "slow", more='namespace = "team"',
                     script="trap '' INT TERM; exec sleep 3600", task='kill_timeout = "2s"')

        def status() -> str:
            return str(agent.read("/v1/allocations?namespace=*")[0]["ClientStatus"])

        support.wait_until(lambda: status() == "running", "it runs")
        self.assertIn("non-terminal allocations", agent.nomad("namespace", "delete", "team")[2])
        self.assertEqual(agent.nomad("job", "stop", "-purge", "-detach", "-namespace", "team", "slow")[0], 0)
        self.assertEqual(agent.nomad("namespace", "delete", "team")[0], 0)
        support.wait_until(lambda: status() == "complete", "its task is stopped all the same")

    def test_variables_are_searched_by_prefix(self) -> None:
        agent = self.dev_agent()
        for path in ("app/a", "other"):
            self.assertEqual(agent.nomad("var", "put", path, "k=v")[0], 0)
        found = agent.request("POST", "/v1/search", {"Prefix": "ap", "Context": "vars"}).json()
        self.assertEqual(found["Matches"], {"vars": ["app/a"]})

    def test_time_zones_come_from_the_machine(self) -> None:
        zones = pathlib.Path(self.folder, "zoneinfo")
        for name in ("Europe/Berlin", "New/Place"):
            (zones / name).parent.mkdir(parents=True)
            (zones / name).write_bytes(fixed_zone(5))
        with mock.patch.dict(os.environ, ZONEINFO=str(zones)):
            agent = self.dev_agent()
        for zone, hour in (("Europe/Berlin", "07"), ("New/Place", "07"), ("Asia/Tokyo", "03")):
            text = support.job("noon", kind="batch", more=f'periodic {{\ncrons = ["0 12 * * *"]\ntime_zone = "{zone}"\n}}')
            job = json.loads(agent.nomad("job", "run", "-output", self.write("noon.nomad", text))[1])
            plan = agent.request("POST", "/v1/job/noon/plan", job).json()
            self.assertIn(f"T{hour}:00:00", plan["NextPeriodicLaunch"], zone)

    def test_a_launch_is_shown_in_the_zone_of_its_job(self):
        agent = self.dev_agent()
        more = 'periodic {\ncrons = ["0 16 * * *"]\ntime_zone = "Asia/Kolkata"\n}'
        path = self.write("tea.nomad", support.job("tea", kind="batch", more=more))
        with mock.patch.dict(os.environ, TZ="XXX4"):
            for command in (("plan", path), ("run", path), ("status", "tea")):
                self.assertIn("T16:00:00+05:30", agent.nomad("job", *command)[1], command)


if __name__ == "__main__":
    unittest.main()
