"""Runs stories on one program. They share a server, and each has a datacenter to itself while it runs."""

from __future__ import annotations

import json
import queue
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, NamedTuple

from histories.cluster import Api, running_cluster
from histories.jobs import HOUR, JOB_ID, SECOND, Json

from .generate import SUBMITTING, Step, Story
from .jobs import NODES_PER_STORY, Job, Shape, api_form

DATACENTERS = 10
OTHER_JOB_ID = "other"
# Time is counted in polls, which are a second apart. They slow down with the server on a busy machine.
QUIET_POLLS = 3  # without a change, until a step that has finished is recorded
STALLED_POLLS = 15  # the same for a step that has not finished
MAX_POLLS = 180


class Point(NamedTuple):
    """The state once a step has settled."""

    # "finished", "waits", "emptied" (a drain goes on although its node is empty), "refused", "no target", "restless",
    # or the status of a deployment that has failed or is cancelled
    outcome: str
    running: list[tuple[int, int]]  # the index and job version of each running allocation, sorted
    detail: str = ""  # not compared: it helps to explain a difference


def _index(alloc: Json) -> int:
    return int(alloc["Name"].rpartition("[")[2][:-1])


def _is_changing(alloc: Json) -> bool:
    return bool(alloc["ClientStatus"] == "pending" or (alloc["ClientStatus"] == "running" and alloc["DesiredStatus"] != "run"))


def _point(outcome: str, allocs: list[Json]) -> Point:
    return Point(outcome, sorted((_index(one), one["JobVersion"]) for one in allocs if one["ClientStatus"] == "running"),
                 ", ".join(f"{_index(one)}v{one['JobVersion']} {one['NodeName']} {one['DesiredStatus']}/{one['ClientStatus']}"
                           for one in allocs if one["ClientStatus"] != "complete"))


class Player:
    """Takes the steps of one story."""

    def __init__(self, api: Api, namespace: str, datacenter: str, pages: str) -> None:
        self._api, self._namespace, self._datacenter, self._pages = api, namespace, datacenter, pages
        self._drained = ""  # the ID of the node, from "drain" until "undrain"
        self._removed_page: Path | None = None

    def play(self, story: Story) -> list[Point]:
        self._api.must_write("/v1/namespace", {"Name": self._namespace})
        if story[0].job.shape is Shape.CROWDED:
            self._submit(Job(Shape.FULL, 1), OTHER_JOB_ID)
        points = []
        for step in story:
            failure = self._take(step)
            points.append(_point(failure, self._allocs()) if failure else self._settle(step))
        self._stop_jobs()
        return points

    def _read(self, path: str) -> Any:
        return self._api.read(f"/v1/{path}?namespace={self._namespace}")

    def _write(self, path: str, body: Json | None, method: str = "PUT") -> str:
        return "" if self._api.write(f"/v1/{path}?namespace={self._namespace}", body, method)[0] == 200 else "refused"

    def _allocs(self) -> list[Json]:
        return sorted(self._read(f"job/{JOB_ID}/allocations") or [], key=lambda one: (_index(one), one["JobVersion"], one["ID"]))

    def _submit(self, job: Job, name: str) -> str:
        made = api_form(job, self._namespace, self._datacenter, self._pages)
        return self._write("jobs", {"Job": {**made, "ID": name, "Name": name}})

    def _take(self, step: Step) -> str:
        """Returns the outcome if the step cannot be taken, and otherwise an empty string."""
        if step.action in SUBMITTING:
            return self._submit(step.job, JOB_ID)
        if step.action == "promote":
            deployment = self._read(f"job/{JOB_ID}/deployment")["ID"]
            return self._write(f"deployment/promote/{deployment}", {"DeploymentID": deployment, "All": True})
        if step.action == "undrain":
            node, self._drained = self._drained, ""
            return self._write(f"node/{node}/drain", {"NodeID": node, "MarkEligible": True}) if node else "no target"
        if step.action == "pass-check" and self._removed_page:
            self._removed_page.touch()
            return ""
        running = [one for one in self._allocs() if one["ClientStatus"] == "running"]
        if not running:
            return "no target"
        target = min(running, key=lambda one: abs(_index(one) - step.index))
        if step.action == "drain":
            self._drained = target["NodeID"]
            return self._write(f"node/{self._drained}/drain", {"NodeID": self._drained, "DrainSpec": {"Deadline": HOUR * SECOND}})
        if step.action == "kill":
            return self._write(f"client/allocation/{target['ID']}/signal", {"Signal": "SIGKILL", "Task": "main"})
        self._removed_page = Path(self._pages, target["ID"], "up")
        self._removed_page.unlink()
        return ""

    def _outcome(self, step: Step, allocs: list[Json]) -> str:
        if self._drained:
            if not self._read(f"node/{self._drained}")["DrainStrategy"]:
                return "finished"
            occupied = {one["NodeID"] for one in allocs if one["ClientStatus"] == "running"}
            return "waits" if self._drained in occupied else "emptied"
        deployment = self._read(f"job/{JOB_ID}/deployment")
        if step.action in ("kill", "undrain") or not deployment or deployment["Status"] == "successful":
            return "finished"
        if deployment["Status"] != "running":
            return str(deployment["Status"])
        group = deployment["TaskGroups"]["g"]
        return "finished" if not group["Promoted"] and 0 < group["DesiredCanaries"] <= group["HealthyAllocs"] else "waits"

    def _settle(self, step: Step) -> Point:
        before, unchanged = None, 0
        for _ in range(MAX_POLLS):
            time.sleep(1)
            allocs = self._allocs()
            outcome = self._outcome(step, allocs)
            state = outcome, [(one["ID"], one["ModifyIndex"]) for one in allocs]
            before, unchanged = state, unchanged + 1 if state == before else 0
            # The API does not show when the server has learned of a check's result.
            is_certain = outcome == "finished" and step.action not in ("fail-check", "pass-check")
            if unchanged < (QUIET_POLLS if is_certain else STALLED_POLLS) or any(map(_is_changing, allocs)):
                continue
            if all(one["Status"] != "pending" for one in self._read(f"job/{JOB_ID}/evaluations")) and self._allocs() == allocs:
                return _point(outcome, allocs)
        return _point("restless", self._allocs())

    def _stop_jobs(self) -> None:
        for job in self._read("jobs"):
            self._write(f"job/{job['ID']}", None, "DELETE")
        for _ in range(MAX_POLLS):
            time.sleep(1)
            if all(one["ClientStatus"] not in ("pending", "running") for one in self._read("allocations")):
                return
        raise RuntimeError(f"the jobs of {self._namespace} do not stop")


def play_all(program: str, stories: dict[int, Story]) -> dict[int, list[Point]]:
    names = [f"dc{number}" for number in range(min(DATACENTERS, len(stories)))]
    nodes = {f"{name}-{number}": name for name in names for number in range(NODES_PER_STORY)}
    free: queue.SimpleQueue[str] = queue.SimpleQueue()
    for name in names:
        free.put(name)
    with tempfile.TemporaryDirectory(prefix="nomad-stories-") as pages, running_cluster(program, nodes) as api:
        def play(number: int) -> list[Point]:
            datacenter = free.get()
            try:
                return Player(api, f"story-{number}", datacenter, pages).play(stories[number])
            finally:
                free.put(datacenter)

        longest_first = sorted(stories, key=lambda number: -len(stories[number]))
        with ThreadPoolExecutor(len(names)) as pool:
            return dict(zip(longest_first, pool.map(play, longest_first)))


def play_recorded(program: str, stories: dict[int, Story], record: Path) -> dict[int, list[Point]]:
    """Like play_all(), but plays only the stories that the file `record` lacks, and adds them to it."""
    stored = json.loads(record.read_text(encoding="utf-8")) if record.exists() else {}
    if missing := {number: story for number, story in stories.items() if repr(story) not in stored}:
        stored |= {repr(stories[number]): points for number, points in play_all(program, missing).items()}
        record.write_text(json.dumps(stored), encoding="utf-8")
    return {number: [Point(outcome, [(index, version) for index, version in running], detail)
                     for outcome, running, detail in stored[repr(story)]] for number, story in stories.items()}
