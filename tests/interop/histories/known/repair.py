"""Differences in when service and batch allocations are replaced, and in the job version of the replacements."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable

from ..jobs import HOUR, Group
from ..views import AllocView
from .case import Case, Rule, current_deployment, held_deployment, is_blocked, job_of

MIGRATED = "alloc is being migrated"  # the description after a drain or an `alloc stop`


def _has_no_deployments(group: Group) -> bool:
    return group.update is not None and group.update.max_parallel == 0


def _placed_while_held(case: Case, were_placed_before: bool) -> Case:
    """Ignores our new allocations for group instances that have no allocation in Nomad."""
    held = held_deployment(case.our_points[-1])
    if case.type != "service" or held is None or (not were_placed_before and held.status != "failed"):
        return case
    taken = {(one.group, one.number) for one in case.theirs.allocs if one.desired == "run" and not one.canary and one.number >= 0}
    short = Counter(one.group for one in case.ours.allocs if one.desired == "run") - Counter(
        one.group for one in case.theirs.allocs if one.desired == "run")
    left = {one.group for point in case.their_points for one in point.allocs
            if (one.desired, one.client, one.canary) == ("stop", "complete", False) and one.description == MIGRATED}
    extra = [one for one in case.only_ours if one.new and not one.canary and (one.group, one.number) not in taken
             and one.group in short and (one.group in left) == were_placed_before]
    return case.dropping(ours=extra).allowing_status("running/dead") if extra else case


def _waits_for_room_after_failure(case: Case) -> Case:
    held = held_deployment(case.our_points[-1])
    return case.allowing_status("pending/dead") if held and held.status == "failed" and is_blocked(case.our_points[-1]) else case


def _own_version(case: Case) -> Case:
    held = held_deployment(case.our_points[-1])
    if case.type != "service" or held is None:
        return case
    ours = [one for one in case.only_ours if one.new and one.version < held.version]
    places = {(one.group, one.number) for one in ours}
    theirs = [one for one in case.only_theirs if one.new and one.version == held.version and (one.group, one.number) in places]
    replaced = {(one.group, one.number) for one in theirs}
    ours = [one for one in ours if (one.group, one.number) in replaced]
    return case.dropping(ours, theirs).allowing_status("running/dead") if ours else case


def _started_again(case: Case) -> Case:
    before, job = job_of(case.our_points[-2]) if len(case.steps) > 1 else None, job_of(case.ours)
    if case.type != "service" or not before or not before.stopped or not job or job.stopped:
        return case
    failed = {(one.group, one.number) for one in case.ours.allocs
              if not one.new and (one.desired, one.client) == ("run", "failed")}
    if not failed:
        return case
    case = case.pairing(lambda mine, other: not mine.new and mine.client == "failed" and other == mine._replace(desired="stop"))
    case = case.pairing(lambda mine, other: mine.new and (mine.group, mine.number) in failed
                        and mine == other._replace(rescheduled=0))
    case = case.dropping(ours=[one for one in case.only_ours if one.new and (one.group, one.number) in failed])
    if current_deployment(case.our_points[-1]) and not current_deployment(case.their_points[-1]):
        case = case.dropping_deployment(ours=True).allowing_stable(ours=True)
        return case.allowing_status("pending/dead", "running/dead", "running/pending")
    return case


def _further_attempts(case: Case, is_concerned: Callable[[AllocView], bool], here: bool) -> Case:
    """Drops the failed attempts that one side made after the other side's last attempt."""
    longer, shorter = (case.only_ours, case.only_theirs) if here else (case.only_theirs, case.only_ours)
    for last in shorter:
        if (last.desired, last.client) != ("run", "failed") or not last.new or not is_concerned(last):
            continue
        for more in 1, 2:
            chain = [last._replace(desired="run" if step == more else "stop", rescheduled=last.rescheduled + step)
                     for step in range(more + 1)]
            if all(one in longer for one in chain):
                return _further_attempts(case.dropping(*((chain, [last]) if here else ([last], chain))), is_concerned, here)
    return case


def _rescheduled_beside_deployment(case: Case) -> Case:
    if current_deployment(case.their_points[-1]) is None:
        return case
    return _further_attempts(case, lambda one: case.group_was(one.group, _has_no_deployments), here=True)


def _rescheduled_apart(case: Case) -> Case:
    """Handles the case where one instance used up its reschedule attempts and failed the deployment before another
    instance's reschedule delay ended."""
    ours = current_deployment(case.our_points[-1])
    if ours is None or ours.status != "failed":
        return case
    retried = set.intersection(*({(one.group, one.version) for one in view.allocs if one.new and one.rescheduled}
                                 for view in (case.ours, case.theirs)))
    for here in True, False:
        case = _further_attempts(case, lambda one: (one.group, one.version) in retried, here)
    return case


def _failed_without_room(case: Case) -> Case:
    if not is_blocked(case.our_points[-1]) or not is_blocked(case.their_points[-1]):
        return case
    return case.pairing(lambda mine, other: (mine.desired, mine.client) == ("run", "failed")
                        and other == mine._replace(desired="stop"))


def _rescheduled_above_count(case: Case) -> Case:
    given_up = {(one.group, one.number) for one in case.ours.allocs if (one.desired, one.client) == ("stop", "failed")}
    given_up -= {(one.group, one.number) for one in case.ours.allocs if one.desired == "run" or one.new}
    return case.dropping(theirs=[one for one in case.only_theirs if one.new and one.rescheduled and one.desired == "stop"
                                 and (one.group, one.number) in given_up])


def _update_past_failed(case: Case) -> Case:
    job = job_of(case.ours)
    if job is None or not is_blocked(case.their_points[-1]):
        return case
    groups = {one.group for one in case.theirs.allocs if (one.desired, one.client) == ("run", "failed")
              and case.group_was(one.group, lambda group: group.distinct_hosts and _has_no_deployments(group))}
    changed = case.pairing(lambda mine, other: other.group in groups and other.runs
                           and mine == other._replace(desired="stop", client="complete"))
    updated = [one for one in changed.only_ours if one.group in groups and one.new and one.version == job.version]
    return changed.dropping(ours=updated[:len(case.ours.allocs) - len(changed.ours.allocs)])


def _needless_evaluation(case: Case) -> Case:
    waits = [any(one.endswith(":pending") for one in points[-1].evals) for points in (case.our_points, case.their_points)]
    delayed = any(group.reschedule_delay == HOUR for job in case.files for group in job.groups)
    return case.allowing_status("dead/pending") if delayed and waits == [False, True] else case


RULES = [Rule("an old allocation that fails, is lost or is drained while a rolling update is paused or has failed", _own_version),
         Rule("an allocation that ends otherwise", lambda case: _placed_while_held(case, were_placed_before=True)),
         Rule("instances that a failed deployment has not placed",
              lambda case: _placed_while_held(case, were_placed_before=False)),
         Rule("a job whose failed deployment has left instances without room", _waits_for_room_after_failure, lasting=False),
         Rule("when its job is stopped or purged and run again unchanged", _started_again),
         Rule("a failed allocation of a group with `max_parallel = 0`", _rescheduled_beside_deployment),
         Rule("failures a few seconds apart", _rescheduled_apart),
         Rule("a failed allocation whose replacement finds no room", _failed_without_room),
         Rule("a failed allocation above a lower `count`", _rescheduled_above_count, lasting=False),
         Rule("an update of a group in which a failed allocation finds no node", _update_past_failed),
         Rule("a delayed evaluation that nothing waits for any more", _needless_evaluation, lasting=False)]
