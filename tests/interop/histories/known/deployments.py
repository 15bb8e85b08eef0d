"""Differences in how the deployments of services begin and end."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

from ..jobs import SHORT_DEADLINE
from .case import Case, Rule, current_deployment, held_deployment, is_blocked


def _unplaced_deadline(case: Case) -> Case:
    theirs = current_deployment(case.their_points[-1])
    if theirs is None or theirs.status != "running":
        return case
    ours = next((one for one in reversed(case.our_points[-1].deployments) if one.version == theirs.version), None)
    unplaced = [name for name, group in theirs.groups.items() if group["PlacedAllocs"] == 0 and case.group_was(
        name, lambda one: one.update is not None and one.update.progress_deadline == SHORT_DEADLINE)]
    if not unplaced or ours is None or ours.status != "failed" or "progress deadline" not in ours.description:
        return case
    case = case.with_deployment_status(theirs.version, "running")
    if "rolling back" not in ours.description:
        return case
    # The newer version is the rollback. It replaces or updates the running allocations, so we must have no extra
    # allocation of the failed version.
    if any(one.version <= theirs.version and one.runs for one in case.only_ours):
        return case
    deployments = tuple(one for one in case.ours.deployments if one.version <= theirs.version)
    return replace(case, ours=replace(case.ours, jobs=case.theirs.jobs, allocs=case.theirs.allocs, deployments=deployments))


def _deadline_of_older(case: Case) -> Case:
    """Handles an older deployment that Nomad cancelled when the next job version arrived. Older deployments are
    compared again after garbage collection."""
    cancelled = {one.version for one in case.their_points[-1].deployments
                 if one.status == "cancelled" and any(group["PlacedAllocs"] == 0 for group in one.groups.values())}
    for one in case.our_points[-1].deployments:
        if case.action == "gc" and one.version in cancelled and "progress deadline" in one.description:
            case = case.with_deployment_status(one.version, "cancelled")
    return case


def _second_deployment(case: Case) -> Case:
    both = case.theirs.deployments[-2:]
    if case.type != "service" or [one.status for one in both] != ["successful", "running"] or both[0].version != both[1].version:
        return case
    if any(group["PlacedAllocs"] for group in case.their_points[-1].deployments[-1].groups.values()):
        return case
    return case.dropping_deployment(ours=False)


def _succeeds_without_room(case: Case) -> Case:
    ours, theirs = current_deployment(case.our_points[-1]), current_deployment(case.their_points[-1])
    if ours is None or theirs is None or (ours.status, theirs.status) != ("successful", "running"):
        return case
    done = all(group["HealthyAllocs"] >= group["DesiredTotal"] for group in theirs.groups.values())
    if done and is_blocked(case.our_points[-1]):
        return case.with_deployment_status(ours.version, "running").allowing_stable(ours=True)
    return case


def _plan_refused(case: Case) -> Case:
    ours = current_deployment(case.our_points[-1])
    if ours is None or "max-plan-attempts:blocked" not in case.their_points[-1].evals:
        return case
    version = ours.version
    changed = case.pairing(lambda mine, other: mine.runs and not mine.new and mine.version == version
                           and other == mine._replace(version=other.version))
    if changed != case and ours.status == "successful":
        return changed.with_deployment_status(ours.version, "running").allowing_stable(ours=True)
    return changed


def _failed_on_unfit_node(case: Case) -> Case:
    if case.type != "service" or case.action != "run" or len(case.files) < 2:
        return case
    old = {group.name: group for group in case.files[-2].groups}
    moved = {group.name for group in case.files[-1].groups if group.zone and old.get(group.name, group).zone != group.zone}
    stranded = any(one.group in moved and (one.desired, one.client) == ("run", "failed") for one in case.ours.allocs)
    if stranded and current_deployment(case.our_points[-1]) and not current_deployment(case.their_points[-1]):
        return case.dropping_deployment(ours=True)
    return case


def _moved_beside_canary(case: Case) -> Case:
    held = held_deployment(case.our_points[-1])
    if case.action != "drain" or held is None or held.status != "running":
        return case
    version = held.version
    changed = case.pairing(lambda mine, other: mine.new and mine.runs and mine.version == version > other.version
                           and mine == other._replace(version=version))
    images = [[group.image for group in job.groups] for job in case.files[-2:]]
    if changed == case or images[0] != images[-1]:
        return case
    return changed.dropping(ours=[one for one in changed.only_ours if one.new and one.canary])


def _canary_index_twice(case: Case) -> Case:
    canaries = Counter((one.group, one.version, one.number) for one in case.theirs.allocs if one.canary and one.new)
    return case.pairing(lambda mine, other: other.client == "failed" and canaries[other.group, other.version, other.number] > 1
                        and other.canary and mine._replace(number=other.number) == other)


def _lower_count_waits(case: Case) -> Case:
    held = held_deployment(case.our_points[-1])
    if case.type != "service" or held is None:
        return case
    version = held.version
    counts = {name: group["DesiredTotal"] for name, group in held.groups.items()
              if group["DesiredCanaries"] and not group["Promoted"]}
    return case.pairing(lambda mine, other: mine.group in counts and mine.number >= counts[mine.group] and mine.runs
                        and mine.version < version and other == mine._replace(desired="stop", client="complete"))


RULES = [Rule("a deployment that can place nothing", _unplaced_deadline),
         Rule("a deployment that can place nothing", _deadline_of_older, lasting=False),
         Rule("a group that has lost all its allocations and finds no room", _second_deployment),
         Rule("a deployment whose instances have all been healthy", _succeeds_without_room),
         Rule("an update in place on an ineligible node that also has a failed allocation", _plan_refused),
         Rule("a failed allocation on a node that a new constraint rules out", _failed_on_unfit_node),
         Rule("a drain moves an old allocation to where a new constraint wants it", _moved_beside_canary),
         Rule("a lower `count` in a version with canaries", _lower_count_waits),
         Rule("the indexes of canaries that are rescheduled", _canary_index_twice, lasting=False)]
