"""Executes a history step through the HTTP API. Targets are selected by their role, because IDs differ between runs."""

from __future__ import annotations

from .cluster import NODES, Api
from .generate import Step
from .jobs import JOB_ID, SECOND, Json, api_form
from .observe import Point

Answer = tuple[int, str]

NO_TARGET: Answer = (0, "the step has no target")
DRAIN_DEADLINE = 20 * SECOND


def _nodes(api: Api, zone: str) -> list[str]:
    return [node["ID"] for node in api.read("/v1/nodes") if NODES[node["Name"]] == zone]


def set_eligibility(api: Api, zone: str, eligibility: str) -> None:
    for node in _nodes(api, zone):
        api.must_write(f"/v1/node/{node}/eligibility", {"NodeID": node, "Eligibility": eligibility})


def operate_cluster(api: Api, step: Step) -> Answer:
    if step.action == "gc":
        return api.write("/v1/system/gc")
    set_eligibility(api, step.name, "eligible" if step.action == "open" else "ineligible")
    if step.action in ("drain", "switch"):
        set_eligibility(api, "b" if step.name == "a" else "a", "eligible")
    if step.action in ("drain", "close"):
        for node in _nodes(api, step.name):
            api.must_write(f"/v1/node/{node}/drain", {"NodeID": node, "DrainSpec": {"Deadline": DRAIN_DEADLINE}})
    return 200, ""


def _on_allocation(api: Api, namespace: str, step: Step, last: Point) -> Answer:
    running = [one for one in last.allocs if (one.group, one.desired, one.client) == (step.name, "run", "running")]
    if not running:
        return NO_TARGET
    target = sorted(running, key=lambda one: (one.job, one.version, one.number, one.zone))[step.number].id
    if step.action == "crash":
        return api.write(f"/v1/client/allocation/{target}/signal?namespace={namespace}", {"Signal": "SIGKILL", "Task": "main"})
    return api.write(f"/v1/allocation/{target}/stop?namespace={namespace}")


def _on_deployment(api: Api, namespace: str, step: Step, last: Point) -> Answer:
    if not last.deployments:
        return NO_TARGET
    target = last.deployments[-1].id
    bodies: dict[str, tuple[str, Json]] = {"promote": ("promote", {"All": True}), "fail": ("fail", {}),
                                           "pause": ("pause", {"Pause": True}), "resume": ("pause", {"Pause": False})}
    route, body = bodies[step.action]
    return api.write(f"/v1/deployment/{route}/{target}?namespace={namespace}", {"DeploymentID": target, **body})


def _on_stored_job(api: Api, namespace: str, step: Step) -> Answer:
    job = api.read(f"/v1/job/{JOB_ID}?namespace={namespace}")
    if job is None:
        return NO_TARGET
    if step.action == "start":
        return api.write(f"/v1/jobs?namespace={namespace}", {"Job": {**job, "Stop": False}})
    count = next((group["Count"] for group in job["TaskGroups"] if group["Name"] == step.name), None)
    if count is None:
        return NO_TARGET
    wanted = 1 - count if job["Type"] == "system" else max(0, count + step.number) if count else 1
    return api.write(f"/v1/job/{JOB_ID}/scale?namespace={namespace}", {"Count": wanted, "Target": {"Group": step.name}})


def operate_job(api: Api, namespace: str, step: Step, last: Point) -> Answer:
    """Executes a step on the job. `last` is the settled state before the step."""
    if step.job:
        return api.write(f"/v1/jobs?namespace={namespace}", {"Job": api_form(step.job, namespace)})
    if step.action in ("stop-alloc", "crash"):
        return _on_allocation(api, namespace, step, last)
    if step.action in ("promote", "fail", "pause", "resume"):
        return _on_deployment(api, namespace, step, last)
    if step.action in ("start", "scale"):
        return _on_stored_job(api, namespace, step)
    job, query = f"/v1/job/{JOB_ID}", f"?namespace={namespace}"
    if step.action in ("stop", "purge"):
        return api.write(f"{job}{query}&purge={str(step.action == 'purge').lower()}", method="DELETE")
    requests: dict[str, tuple[str, Json]] = {
        "revert": (f"{job}/revert{query}", {"JobVersion": step.number}),
        "evaluate": (f"{job}/evaluate{query}", {}),
        "reschedule": (f"{job}/evaluate{query}", {"EvalOptions": {"ForceReschedule": True}}),
        "force": (f"{job}/periodic/force{query}", {}),
        "dispatch": (f"{job}/dispatch{query}&idempotency_token={step.name}", {})}
    path, body = requests[step.action]
    return api.write(path, {"JobID": JOB_ID, **body})
