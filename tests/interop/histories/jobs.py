"""The job model for histories, and its conversion to the HTTP API's format."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

Json = dict[str, Any]

JOB_ID = "job"
GROUPS = ("g", "h")
SECOND = 1_000_000_000
HOUR = 3600
SHORT_DEADLINE = 20  # seconds; allows one reschedule, which is delayed by at least 5 s

# Maps each Group.behaviour to the command of the group's main task.
COMMANDS = {"runs": "/bin/sleep", "completes": "/bin/true", "exits": "/bin/false", "cannot-start": "/bin/no-such-program",
            "no-node": "/bin/sleep", "no-memory": "/bin/sleep"}
# The kinds of helper task, each as (lifecycle hook, whether it is a sidecar, behaviour).
HELPERS = {"prestart": ("prestart", False, "completes"), "sidecar": ("prestart", True, "runs"),
           "poststart": ("poststart", False, "completes"), "poststop": ("poststop", False, "completes")}


@dataclass(frozen=True)
class Update:
    max_parallel: int
    canary: int
    auto_promote: bool
    auto_revert: bool
    progress_deadline: int  # seconds; with 0 the first unhealthy allocation fails the deployment


@dataclass(frozen=True)
class Group:
    name: str
    count: int
    behaviour: str  # a key of COMMANDS
    update: Update | None = None
    migrate: int = 0  # max_parallel; 0 leaves the block out
    restarts: int = 0
    reschedules: int | None = None  # attempts; None leaves the block out
    reschedule_delay: int = 5
    zone: str = ""  # a constraint on the datacenter
    distinct_hosts: bool = False
    spread: int = 0  # the weight; 0 leaves the block out
    helper: str = ""  # a key of HELPERS
    image: int = 0  # set in the task's environment, so changing it causes a destructive update
    kill_timeout: int = 5  # changing it causes an in-place update


@dataclass(frozen=True)
class Job:
    type: str
    launch: str  # "", "periodic" or "parameterized"
    groups: tuple[Group, ...]


def _task(name: str, behaviour: str, group: Group) -> Json:
    return {"Name": name, "Driver": "raw_exec", "Config": {"command": COMMANDS[behaviour], "args": ["86400"]},
            "Env": {"IMAGE": str(group.image)}, "KillTimeout": group.kill_timeout * SECOND, "LogConfig": {"Disabled": True},
            "Resources": {"CPU": 10, "MemoryMB": 900_000 if behaviour == "no-memory" else 32}}


def _tasks(group: Group) -> list[Json]:
    tasks = [_task("main", group.behaviour, group)]
    if group.helper:
        hook, sidecar, behaviour = HELPERS[group.helper]
        tasks.append({**_task("helper", behaviour, group), "Lifecycle": {"Hook": hook, "Sidecar": sidecar}})
    return tasks


def _constraints(group: Group) -> list[Json]:
    zone = "nowhere" if group.behaviour == "no-node" else group.zone
    return [*([{"LTarget": "${node.datacenter}", "Operand": "=", "RTarget": zone}] if zone else []),
            *([{"Operand": "distinct_hosts", "RTarget": "true"}] if group.distinct_hosts else [])]


def _update(update: Update) -> Json:
    healthy_deadline = SHORT_DEADLINE - 1 if update.progress_deadline == SHORT_DEADLINE else 300
    return {"MaxParallel": update.max_parallel, "Canary": update.canary, "AutoPromote": update.auto_promote,
            "AutoRevert": update.auto_revert, "HealthCheck": "task_states", "MinHealthyTime": 2 * SECOND, "Stagger": SECOND,
            "HealthyDeadline": healthy_deadline * SECOND, "ProgressDeadline": update.progress_deadline * SECOND}


def _group(group: Group) -> Json:
    made: Json = {
        "Name": group.name, "Count": group.count, "Tasks": _tasks(group), "Constraints": _constraints(group),
        "EphemeralDisk": {"SizeMB": 150},
        "RestartPolicy": {"Attempts": group.restarts, "Interval": HOUR * SECOND, "Delay": SECOND // 2, "Mode": "fail"}}
    if group.update:
        made["Update"] = _update(group.update)
    if group.migrate:
        made["Migrate"] = {"MaxParallel": group.migrate, "HealthCheck": "task_states", "MinHealthyTime": SECOND,
                           "HealthyDeadline": 300 * SECOND}
    if group.reschedules is not None:
        made["ReschedulePolicy"] = {"Attempts": group.reschedules, "Interval": 24 * HOUR * SECOND, "Unlimited": False,
                                    "Delay": group.reschedule_delay * SECOND, "DelayFunction": "constant"}
    if group.spread:
        made["Spreads"] = [{"Attribute": "${node.unique.name}", "Weight": group.spread}]
    return made


def api_form(job: Job, namespace: str) -> Json:
    made: Json = {"ID": JOB_ID, "Name": JOB_ID, "Namespace": namespace, "Type": job.type, "Datacenters": ["*"],
                  "TaskGroups": [_group(group) for group in job.groups]}
    if job.launch == "periodic":
        # rarely due, so tests force each launch
        made["Periodic"] = {"Enabled": True, "SpecType": "cron", "Specs": ["0 0 29 2 *"]}
    if job.launch == "parameterized":
        made["ParameterizedJob"] = {"Payload": "optional"}
    return made
