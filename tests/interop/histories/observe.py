"""Waits until the histories of a cluster have settled, and reads the state of each."""

from __future__ import annotations

import time
from collections import defaultdict
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple

from .cluster import NODES, Api
from .jobs import JOB_ID, SECOND, SHORT_DEADLINE, Json

STILL = 4.0  # seconds without a change until a history is settled; exceeds min_healthy_time and the restart delay
STILL_BEFORE_HEALTH = 13.0  # replaces STILL while health is undecided; min_healthy_time defaults to 10 s
HORIZON = 120.0  # seconds; timers further in the future do not fire during a history
PATIENCE = 100.0  # seconds to wait for a history to settle before setting Point.restless


class Alloc(NamedTuple):
    id: str
    job: str  # "job", or "launch N" for the Nth child
    group: str
    number: int  # the index in its name
    version: int
    desired: str
    client: str
    canary: bool
    healthy: bool | None
    zone: str
    rescheduled: int  # number of reschedules before this allocation
    description: str


class JobState(NamedTuple):
    job: str
    status: str
    stopped: bool
    version: int | None  # not read for children
    stable: bool | None


class Deployment(NamedTuple):
    id: str
    version: int
    status: str
    description: str
    groups: Json


@dataclass
class Point:
    """The response to a step, and the state once the cluster has settled. Lists are in order of creation."""

    status: int = 0
    refusal: str = ""
    restless: bool = False
    jobs: list[JobState] = field(default_factory=list)
    allocs: list[Alloc] = field(default_factory=list)
    deployments: list[Deployment] = field(default_factory=list)
    evals: list[str] = field(default_factory=list)  # not compared: they help to explain a difference


Lists = dict[str, list[Json]]  # the entries of each API list for one namespace
PATHS = {"allocs": "/v1/allocations?task_states=false&", "deployments": "/v1/deployments?", "jobs": "/v1/jobs?",
         "evals": "/v1/evaluations?status=pending&"}


def _read_lists(api: Api, paths: dict[str, str]) -> dict[str, Lists]:
    found: dict[str, Lists] = defaultdict(lambda: defaultdict(list))
    for kind, path in paths.items():
        for one in sorted(api.read(f"{path}namespace=*"), key=lambda one: int(one["CreateIndex"])):
            found[one["Namespace"]][kind].append(one)
    return found


def _seconds_until(text: str | None) -> float:
    return datetime.fromisoformat(text).timestamp() - time.time() if text and not text.startswith("0001") else -HORIZON


def _is_at_rest(lists: Lists, still: float) -> bool:
    if any(_seconds_until(one.get("WaitUntil")) < HORIZON for one in lists["evals"]):
        return False
    if any(one["ClientStatus"] == "pending" or (one["ClientStatus"] == "running" and one["DesiredStatus"] != "run")
           for one in lists["allocs"]):
        return False
    groups = [group for one in lists["deployments"] if one["Status"] == "running" for group in one["TaskGroups"].values()]
    if any(-STILL < _seconds_until(group.get("RequireProgressBy")) < HORIZON for group in groups):
        return False
    if any(group["PlacedAllocs"] == 0 and 0 < group["ProgressDeadline"] < HORIZON * SECOND for group in groups):
        return still >= SHORT_DEADLINE + STILL  # RequireProgressBy is unset before the first placement
    undecided = any(group["PlacedAllocs"] > group["HealthyAllocs"] + group["UnhealthyAllocs"] for group in groups)
    return still >= (STILL_BEFORE_HEALTH if undecided else STILL)


def wait_for_rest(api: Api, namespaces: list[str]) -> set[str]:
    """Waits for the namespaces to settle, and returns any that did not. Reads the API lists again only when the applied
    Raft index has changed."""
    began = time.monotonic()
    index, found = -1, _read_lists(api, {})
    changed = dict.fromkeys(namespaces, began)
    while True:
        time.sleep(STILL)
        asked, before, index_before = time.monotonic(), found, index
        index = api.applied_index()
        if index != index_before:
            found = _read_lists(api, PATHS)
        draining = any(node["Drain"] for node in api.read("/v1/nodes"))
        for name in namespaces:
            if draining or any(found[name][kind] != before[name][kind] for kind in PATHS):
                changed[name] = asked
        busy = {name for name in namespaces if not _is_at_rest(found[name], asked - changed[name])}
        if not busy or asked - began > PATIENCE:
            return busy


def _alloc(stub: Json, job: str) -> Alloc:
    health = stub.get("DeploymentStatus") or {}
    return Alloc(stub["ID"], job, stub["TaskGroup"], int(stub["Name"].rpartition("[")[2][:-1]), stub["JobVersion"],
                 stub["DesiredStatus"], stub["ClientStatus"], bool(health.get("Canary")), health.get("Healthy"),
                 NODES[stub["NodeName"]], len((stub.get("RescheduleTracker") or {}).get("Events") or []),
                 stub["DesiredDescription"])


def _deployment(one: Json) -> Deployment:
    keys = ("DesiredTotal", "DesiredCanaries", "Promoted", "PlacedAllocs", "HealthyAllocs", "UnhealthyAllocs")
    return Deployment(one["ID"], one["JobVersion"], one["Status"], one["StatusDescription"],
                      {name: {key: group[key] for key in keys} for name, group in one["TaskGroups"].items()})


class Observer:
    """Reads the settled state after each step. Labels child jobs by launch order, because their IDs differ between
    runs."""

    def __init__(self, api: Api) -> None:
        self._api = api
        self._children: dict[str, dict[str, str]] = defaultdict(dict)

    def _label(self, namespace: str, job: str) -> str:
        children = self._children[namespace]
        return job if job == JOB_ID else children.setdefault(job, f"launch {len(children)}")

    def _job(self, namespace: str, stub: Json) -> JobState:
        whole = self._api.read(f"/v1/job/{JOB_ID}?namespace={namespace}") if stub["ID"] == JOB_ID else {}
        label = self._label(namespace, stub["ID"])
        return JobState(label, stub["Status"], stub["Stop"], whole.get("Version"), whole.get("Stable"))

    def points(self, namespaces: list[str]) -> dict[str, Point]:
        found = _read_lists(self._api, {**PATHS, "evals": "/v1/evaluations?"})
        return {name: Point(jobs=[self._job(name, one) for one in found[name]["jobs"]],
                            allocs=[_alloc(one, self._label(name, one["JobID"])) for one in found[name]["allocs"]],
                            deployments=[_deployment(one) for one in found[name]["deployments"]],
                            evals=[f"{one['TriggeredBy']}:{one['Status']}" for one in found[name]["evals"]])
                for name in namespaces}
