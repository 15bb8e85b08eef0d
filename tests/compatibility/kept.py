"""Helpers for tests of stored data: unpack an archive and compare with the responses that its release gave."""

from __future__ import annotations

import json
import os
import subprocess
from typing import Any

import support

HERE = os.path.dirname(os.path.abspath(__file__))
# Stored data contains absolute paths under this folder, for host volumes, tasks and container mounts.
FOLDER = "/tmp/nomad-kept"
# The stored data gets older every day. With these thresholds of 100 years, nothing is rotated or collected for its age.
SERVER = """
server {
  enabled                     = true
  bootstrap_expect            = 1
  root_key_rotation_threshold = "876000h"
  root_key_gc_threshold       = "876000h"
  job_gc_threshold            = "876000h"
  eval_gc_threshold           = "876000h"
  batch_eval_gc_threshold     = "876000h"
  deployment_gc_threshold     = "876000h"
}
"""
CLIENT = "client {\n  enabled = true\n}\n"
ACL = "acl {\n  enabled = true\n}\n"
# These fields of a job list entry may have changed since the archive was written.
CHANGING = {"JobSummary", "ModifyIndex", "Status"}


def differences(was: Any, now: Any, place: str) -> list[str]:
    """Returns the differences between the JSON values `was` and `now`. New fields are allowed."""
    if isinstance(was, dict) and isinstance(now, dict):
        return [one for key in was
                for one in (differences(was[key], now[key], f"{place}.{key}") if key in now else [f"{place}.{key} is missing"])]
    if isinstance(was, list) and isinstance(now, list) and len(was) == len(now):
        return [one for i, pair in enumerate(zip(was, now)) for one in differences(*pair, f"{place}[{i}]")]
    return [] if was == now else [f"{place} was {was!r} and is {now!r}"]


class TestCase(support.TestCase):
    """Mounts the test's folder at FOLDER. Must run in a private mount namespace (`namespaces.isolate`)."""

    def setUp(self) -> None:
        super().setUp()
        os.makedirs(FOLDER, exist_ok=True)
        subprocess.run(["mount", "--bind", self.folder, FOLDER], check=True)
        self.folder = FOLDER
        self.kept = os.path.join(FOLDER, "kept")
        os.mkdir(self.kept)

    def unpack(self, name: str) -> None:
        subprocess.run(["tar", "-xJf", os.path.join(HERE, f"{name}.tar.xz"), "-C", self.kept], check=True)

    def read_kept(self, name: str) -> str:
        with open(os.path.join(self.kept, name), encoding="utf-8") as file:
            return file.read()

    def kept_agent(self, name: str, config: str, data: str = "data", first_port: int = 4646) -> Any:
        """Returns an unstarted agent for a stored data directory. Servers need their original ports to find each
        other."""
        agent = self.agent(name, data=os.path.join(self.kept, data))
        agent.http, agent.rpc, agent.serf = first_port, first_port + 1, first_port + 2
        agent.configure(config)
        return agent

    def command(self, agent: Any, *words: str, stdin: str | None = None) -> str:
        """Runs a command that must succeed, and returns its output."""
        code, output, errors = agent.nomad(*words, stdin=stdin)
        self.assertEqual(code, 0, f"{' '.join(words)}: {output}{errors}")
        return str(output)

    def events(self, agent: Any, alloc: Any, task: str) -> list[str]:
        return [event["Type"] for event in self.task_state(agent, alloc, task)["Events"]]

    def assert_jobs(self, agent: Any) -> None:
        """Asserts that every job is unchanged and that its list entry still has every field."""
        before = {job["ID"]: job for job in json.loads(self.read_kept("jobs.json"))}
        # Ignore new children of periodic jobs, because a launch may have become due since the archive was written.
        after = {job["ID"]: job for job in agent.read("/v1/jobs")
                 if job["ID"] in before or not before.get(job["ParentID"], {}).get("Periodic")}
        self.assertEqual(before.keys(), after.keys())
        for name, was in before.items():
            self.assertLessEqual(was.keys(), after[name].keys())
            for field in was.keys() - CHANGING:
                self.assertEqual(was[field], after[name][field], f"{field} of {name}")
