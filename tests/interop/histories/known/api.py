"""Differences in API output that do not affect later behaviour."""

from __future__ import annotations

import re
from dataclasses import replace

from ..jobs import JOB_ID
from .case import ACTIVE, Case, Rule, current_deployment, job_of

REFUSALS = {400: re.compile(r"can't \w+ terminal deployment|has \d+/\d+ healthy allocations|no canaries to promote"
                            r"|can't revert to current version|can't evaluate (periodic|parameterized) job"),
            404: re.compile(r"not found")}


def _purged(case: Case) -> Case:
    ours = case.ours.with_allocs([one for one in case.ours.allocs if not (one.purged and one.ended)])
    deployments = tuple(one for one in ours.deployments if not one.purged or one.status in ACTIVE)
    return replace(case, ours=replace(ours, deployments=deployments))


def _refusal(case: Case) -> Case:
    words = REFUSALS.get(case.ours.status)
    if case.theirs.status == 500 and words and all(words.search(points[-1].refusal)
                                                   for points in (case.our_points, case.their_points)):
        return replace(case, ours=replace(case.ours, status=500))
    return case


def _child_version(case: Case) -> Case:
    allocs = [one if one.job == JOB_ID else one._replace(version=0) for one in case.theirs.allocs]
    return replace(case, theirs=case.theirs.with_allocs(allocs))


def _inherited_stable(case: Case) -> Case:
    job = job_of(case.ours)
    if job is None:
        return case
    reverted = any("rolling back" in one.description and one.version + 1 == job.version
                   for point in case.our_points for one in point.deployments)
    undeployed = current_deployment(case.their_points[-1]) is None
    return case.allowing_stable(ours=False) if job.stopped or (reverted and undeployed) else case


def _status_during_deployment(case: Case) -> Case:
    if any(one.status in ACTIVE for one in case.their_points[-1].deployments) and not any(one.runs for one in case.ours.allocs):
        return case.allowing_status("pending/running", "dead/running")
    return case


RULES = [Rule("the allocations and deployments of a purged job", _purged, lasting=False),
         Rule("a request that the state of a job or deployment does not allow", _refusal, lasting=False),
         Rule("`Version` of a dispatched or periodic child", _child_version, lasting=False),
         Rule("`Stable` of the version that `job stop` or `auto_revert` makes", _inherited_stable, lasting=False),
         Rule("a service with an unfinished deployment and nothing running", _status_during_deployment, lasting=False)]
