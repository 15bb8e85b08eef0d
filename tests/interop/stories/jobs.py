"""The job shapes of stories, in the HTTP API's format."""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum

from histories import jobs
from histories.cluster import NODE_MEMORY_MB
from histories.jobs import HOUR, SECOND, Json

NODES_PER_STORY = 3
OVER_HALF_A_NODE_MB = NODE_MEMORY_MB * 6 // 10
# The default network also has the address ::1, on which Nomad would give out a static port a second time.
PORT = {"Label": "http", "HostNetwork": "ipv4"}
# Every instance has the page /up. Only instance 0 has /primary.
WEB_SERVER = """d="$PAGES/$NOMAD_ALLOC_ID"; mkdir -p "$d"; : >"$d/up"
[ $NOMAD_ALLOC_INDEX != 0 ] || : >"$d/primary"
exec busybox httpd -f -p 127.0.0.1:$NOMAD_PORT_http -h "$d"
"""


class Shape(Enum):
    STANDBYS = "standbys with an ignored role check"
    STANDBYS_BY_TASKS = "standbys under task_states"
    STATIC_PORT = "a static port on each node"
    DISTINCT_HOSTS = "distinct_hosts on each node"
    FULL = "a cluster that the job fills"
    CROWDED = "a cluster that another job fills"
    FAILED = "a failed instance without rescheduling"
    SPREAD = "a spread"
    SYSTEM = "a system job"
    FAILING_CHECK = "an instance that fails its check"
    THRESHOLDS = "a check with thresholds"  # never drawn, because Nomad refuses it


# How many instances fit, for the shapes that limit it.
ROOM = {Shape.STATIC_PORT: NODES_PER_STORY, Shape.DISTINCT_HOSTS: NODES_PER_STORY, Shape.FULL: NODES_PER_STORY,
        Shape.CROWDED: NODES_PER_STORY - 1}


@dataclass(frozen=True)
class Job:
    shape: Shape
    count: int
    max_parallel: int = 1  # of updates and of migrations
    canary: int = 0
    image: int = 0  # changing it causes a destructive update
    kill_timeout: int = 5  # changing it causes an in-place update


def _service(page: str, **check: object) -> Json:
    return {"Name": page, "Provider": "nomad", "PortLabel": "http",
            "Checks": [{"Name": page, "Type": "http", "Path": f"/{page}", "Interval": SECOND, "Timeout": 10 * SECOND, **check}]}


SERVICES = {Shape.STANDBYS: [_service("up"), _service("primary", OnUpdate="ignore")],
            Shape.STANDBYS_BY_TASKS: [_service("up"), _service("primary")],
            Shape.FAILING_CHECK: [_service("up")],
            Shape.THRESHOLDS: [_service("up", FailuresBeforeCritical=2, SuccessBeforePassing=2)]}


def _plain_job(job: Job) -> jobs.Job:
    is_system = job.shape is Shape.SYSTEM
    update = jobs.Update(job.max_parallel, job.canary, auto_promote=False, auto_revert=False, progress_deadline=HOUR)
    group = jobs.Group("g", job.count, "runs", update, migrate=0 if is_system else job.max_parallel,
                       restarts=10 if is_system else 0, reschedules={Shape.SYSTEM: None, Shape.FAILED: 0}.get(job.shape, 10),
                       distinct_hosts=job.shape is Shape.DISTINCT_HOSTS, spread=100 if job.shape is Shape.SPREAD else 0,
                       image=job.image, kill_timeout=job.kill_timeout)
    return jobs.Job("system" if is_system else "service", "", (group,))


def api_form(job: Job, namespace: str, datacenter: str, pages: str) -> Json:
    """`pages` is the folder in which each web server creates a folder with the ID of its allocation."""
    made = {**jobs.api_form(_plain_job(job), namespace), "Datacenters": [datacenter]}
    group = made["TaskGroups"][0]
    task = group["Tasks"][0]
    health_check = "task_states" if job.shape is Shape.STANDBYS_BY_TASKS else "checks"
    for block in {"Update", "Migrate"} & group.keys():
        group[block].update(MinHealthyTime=SECOND, HealthCheck=health_check)
    if job.shape in SERVICES:
        group.update(Networks=[{"DynamicPorts": [PORT]}], Services=SERVICES[job.shape])
        task["Config"] = {"command": "/bin/sh", "args": ["-c", WEB_SERVER]}
        task["Env"]["PAGES"] = pages
    if job.shape is Shape.STATIC_PORT:  # nothing listens on it, because the clients share an address
        group["Networks"] = [{"ReservedPorts": [{**PORT, "Value": 1080}]}]
    if job.shape in (Shape.FULL, Shape.CROWDED):
        task["Resources"]["MemoryMB"] = OVER_HALF_A_NODE_MB
    return made
