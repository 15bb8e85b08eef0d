"""Differences in system and sysbatch scheduling, and in garbage collection."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

from ..cluster import NODES
from ..generate import Step
from ..views import AllocView, View
from .case import ACTIVE, Case, Rule, current_deployment, held_deployment, is_blocked, job_of

NODES_IN_ZONE = Counter(NODES.values())


def _eligible_zone(steps: list[Step]) -> str:
    zone = "a"
    for step in steps:
        zone = {"drain": "ab".replace(step.name, ""), "switch": "ab".replace(step.name, ""), "close": "",
                "open": step.name}.get(step.action, zone)
    return zone


def _failed_again(case: Case) -> Case:
    """Ignores differing numbers of failed system allocations. Both sides must have failures of the same version in the
    zone, and our side may add at most two per node in one step."""
    def kind(one: AllocView) -> AllocView:
        return one._replace(canary=False, new=False)

    def failures(view: View) -> list[AllocView]:
        return [one for one in view.allocs if (one.desired, one.client) == ("run", "failed")]
    if case.type != "system":
        return case
    placed = Counter(kind(one) for one in failures(case.ours) if one.new)
    shared = {kind(one) for one in failures(case.ours)} & {kind(one) for one in failures(case.theirs)}
    shared = {one for one in shared if placed[one] <= 2 * NODES_IN_ZONE[one.zone]}
    return case.dropping([one for one in case.only_ours if kind(one) in shared],
                         [one for one in case.only_theirs if kind(one) in shared])


def _old_version_stays(case: Case, concerned: list[AllocView]) -> Case:
    """Ignores the `concerned` allocations if they still run an old job version on our side and Nomad has stopped
    them."""
    job = job_of(case.ours)
    changed = case.pairing(lambda mine, other: mine in concerned and mine.runs and job is not None and mine.version != job.version
                           and other == mine._replace(desired="stop", client="complete"))
    return changed.allowing_status("running/dead") if changed != case else case


def _on_ineligible_node(case: Case) -> Case:
    if case.type not in ("system", "sysbatch"):
        return case
    return _old_version_stays(case, [one for one in case.only_ours if one.zone != _eligible_zone(case.steps)])


def _without_room(case: Case) -> Case:
    if case.type not in ("system", "sysbatch"):
        return case
    full = [one for one in case.only_ours if case.group_was(one.group, lambda group: group.behaviour == "no-memory")]
    changed, theirs = _old_version_stays(case, full), current_deployment(case.their_points[-1])
    if changed != case and theirs and theirs.status == "successful":
        return changed.with_deployment_status(theirs.version, "successful").allowing_stable(ours=False)
    return changed


def _goes_on_after_failure(case: Case) -> Case:
    ours = current_deployment(case.our_points[-1])
    if case.type != "system" or ours is None or ours.status != "failed":
        return case
    failing = {one.group for one in case.ours.allocs if one.version == ours.version and one.client == "failed"}
    return _old_version_stays(case, [one for one in case.only_ours if one.group in failing])


def _no_deployment_after_failure(case: Case) -> Case:
    theirs, job = case.their_points[-1].deployments[-1:], job_of(case.theirs)
    if case.type != "system" or not job or not theirs or theirs[0].status != "failed" or theirs[0].version == job.version:
        return case
    if current_deployment(case.our_points[-1]) is None or not case.ours.deployments:
        return case
    return case.dropping_deployment(ours=True).allowing_stable(ours=True)


def _empty_deployment(case: Case) -> Case:
    theirs = current_deployment(case.their_points[-1])
    if case.type != "system" or theirs is None or current_deployment(case.our_points[-1]):
        return case
    if theirs.status != "successful" or any(group["DesiredTotal"] for group in theirs.groups.values()):
        return case
    return case.dropping_deployment(ours=False).allowing_stable(ours=False)


def _stopped_by_operator(case: Case) -> Case:
    if case.type != "system" or case.action != "stop-alloc":
        return case
    return case.dropping(ours=[one for one in case.only_ours if one.new and one.runs and one.group == case.steps[-1].name][:1])


def _joins_sysbatch(case: Case) -> Case:
    if case.type != "sysbatch" or case.action not in ("drain", "switch", "open"):
        return case
    alive = {one.job for one in case.our_points[-2].jobs if one.status != "dead"}
    return case.dropping(ours=[one for one in case.only_ours
                               if one.new and one.job in alive and one.zone == _eligible_zone(case.steps)])


def _sysbatch_changed_in_place(case: Case) -> Case:
    if case.type != "sysbatch" or case.action not in ("run", "revert", "start"):
        return case
    done = {(one.group, one.zone) for one in case.their_points[-1].allocs if one.client in ("complete", "failed")}
    again = {(one.group, one.zone) for one in case.theirs.allocs if one.new}
    rerun = [one for one in case.only_ours if one.new and (one.group, one.zone) in done - again]
    if not rerun:
        return case
    places = {(one.group, one.zone) for one in rerun}
    return case.dropping(ours=rerun).allowing_status("running/dead").pairing(
        lambda mine, other: (mine.group, mine.zone) in places and other.ended and mine == other._replace(desired="stop"))


def _no_node_left_to_wait_for(case: Case) -> Case:
    if case.type != "sysbatch" or case.action not in ("drain", "switch", "close") or not is_blocked(case.our_points[-2]):
        return case
    return case.allowing_status("dead/pending")


def _canary_nodes_left(case: Case) -> Case:
    ours, theirs = current_deployment(case.our_points[-1]), held_deployment(case.their_points[-1])
    if case.type != "system" or ours is None or theirs is None or (ours.status, theirs.status) != ("successful", "running"):
        return case
    if any(one.runs and (one.canary or one.version != ours.version) for one in case.ours.allocs):
        return case
    return case.with_deployment_status(ours.version, "running").allowing_stable(ours=True)


def _finished_work_is_kept(case: Case) -> Case:
    if case.type not in ("batch", "sysbatch") or case.action != "gc":
        return case
    versions = {one.job: one.version or 0 for one in case.ours.jobs}
    return case.dropping(ours=[one for one in case.only_ours if one.ended and versions.get(one.job) == one.version])


def _allocation_of_deployment_is_kept(case: Case) -> Case:
    ours = current_deployment(case.our_points[-1])
    if case.action != "gc" or ours is None or ours.status not in ACTIVE:
        return case
    return case.dropping(ours=[one for one in case.only_ours if one.ended and one.version == ours.version])


def _failed_deployment_is_kept(case: Case) -> Case:
    ours = current_deployment(case.our_points[-1])
    if ours is None or ours.status != "failed" or current_deployment(case.their_points[-1]):
        return case
    collected = any(one.version == ours.version for point in case.their_points for one in point.deployments)
    return case.dropping_deployment(ours=True) if collected else case


def _deployment_of_replaced(case: Case) -> Case:
    if case.action != "gc":
        return case
    held = {one.version for one in case.our_points[-1].allocs if one.client == "running"} - {
        one.version for one in case.ours.deployments}
    deployments = tuple(one for one in case.theirs.deployments if one.status != "successful" or one.version not in held)
    return replace(case, theirs=replace(case.theirs, deployments=deployments))


RULES = [Rule("how often a system allocation that cannot run is placed", _failed_again, lasting=False),
         Rule("a system allocation on an ineligible or draining node, when the job changes", _on_ineligible_node),
         Rule("a node without room for a system job's new version", _without_room),
         Rule("the other nodes when a system job's deployment fails", _goes_on_after_failure),
         Rule("a system job's next version after a failed deployment", _no_deployment_after_failure),
         Rule("a version of a system job that no node can run", _empty_deployment),
         Rule("`alloc stop` of a system allocation", _stopped_by_operator),
         Rule("a node joins while a sysbatch job is not dead yet", _joins_sysbatch),
         Rule("a new version of a sysbatch job that changes no task", _sysbatch_changed_in_place),
         Rule("a sysbatch job that waits for room only on nodes that become ineligible", _no_node_left_to_wait_for),
         Rule("a system job's deployment that has lost its canaries", _canary_nodes_left),
         Rule("finished batch or sysbatch allocations of the current version", _finished_work_is_kept),
         Rule("an ended allocation of a deployment that is not over", _allocation_of_deployment_is_kept),
         Rule("| a failed deployment |", _failed_deployment_is_kept),
         Rule("the deployment of an old version whose allocations have all been replaced", _deployment_of_replaced)]
