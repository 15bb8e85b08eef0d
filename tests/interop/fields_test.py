"""HTTP responses and -json output contain every field that HashiCorp's Nomad sets.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import json
import re
from typing import Any, Iterator

from commands_test import CAREFUL, LAUNCHED, OTHER, Comparison, Side, main, support

SERVICE = """network {
      port "http" {}
    }
    service {
      name     = "web"
      port     = "http"
      provider = "nomad"
    }
    scaling {
      max = 5
    }"""
# Method, target and body. ALLOC, EVAL, DEPLOYMENT and NODE are placeholders for each side's IDs.
REQUESTS = """
GET /v1/jobs?meta=true
GET /v1/jobs?per_page=1&reverse=true
GET /v1/jobs?filter=Type+==+batch
GET /v1/jobs?filter=Type+==
GET /v1/jobs/statuses
GET /v1/jobs/statuses?per_page=1
GET /v1/jobs/statuses?include_children=maybe
POST /v1/jobs/statuses {"Jobs":[{"ID":"web"}]}
POST /v1/jobs/statuses {"Jobs":[]}
GET /v1/job/web
GET /v1/job/web/versions?diffs=true
GET /v1/job/web/allocations
GET /v1/job/web/evaluations
GET /v1/job/web/deployments
GET /v1/job/web/summary
GET /v1/job/web/scale
GET /v1/job/web/services
GET /v1/job/web/actions
GET /v1/job/web/submission?version=0
PUT /v1/job/carry/dispatch/payload {}
GET /v1/nodes?resources=true&os=true
GET /v1/node/NODE
GET /v1/node/NODE/allocations
GET /v1/node/pools?per_page=1
GET /v1/node/pool/default/nodes
GET /v1/node/pool/default/jobs?per_page=1
GET /v1/node/pool/all/jobs
GET /v1/allocations?resources=true
GET /v1/allocation/ALLOC
GET /v1/allocation/ALLOC/checks
GET /v1/allocation/ALLOC/services
GET /v1/allocation/ALLOC/nothing
GET /v1/evaluations?filter=JobID+==+web
GET /v1/evaluations/count
GET /v1/evaluation/EVAL?related=true
GET /v1/deployments?reverse=true
GET /v1/deployment/allocations/DEPLOYMENT
GET /v1/services
GET /v1/service/web
GET /v1/scaling/policies
GET /v1/namespaces
GET /v1/client/gc
GET /v1/client/allocation/ALLOC/gc
GET /v1/client/allocation/ALLOC/pause?task=main
PUT /v1/client/allocation/ALLOC/pause {"ScheduleState":"pause"}
PUT /v1/client/allocation/ALLOC/pause {"ScheduleState":"later"}
GET /v1/client/fs/ls/ALLOC
GET /v1/client/metadata
GET /v1/agent/members
GET /v1/agent/health
GET /v1/agent/schedulers
GET /v1/operator/raft/configuration
GET /v1/operator/autopilot/configuration
GET /v1/operator/scheduler/configuration
GET /v1/operator/keyring/keys
GET /v1/operator/upgrade-check/vault-workload-identity
GET /v1/operator/upgrade-check/nothing
GET /v1/operator/license
PUT /v1/operator/license
POST /v1/operator/utilization
GET /v1/quotas
GET /v1/sentinel/policies
GET /v1/recommendations
POST /v1/search {"Prefix":"w","Context":"all"}
POST /v1/search/fuzzy {"Text":"web","Context":"all"}
GET /
GET /ui/jobs
"""
COMMANDS = """
alloc status -json
alloc status -json ALLOC
deployment list -json
deployment status -json DEPLOYMENT
eval list -json
eval status -json EVAL
job allocs -json web
job deployments -json web
job history -json web
job inspect web
job inspect -json
job inspect -json web
job status -json
namespace list -json
namespace status -json default
node meta read -json
node pool info -json default
node pool jobs -json default
node status -json
node status -json NODE
operator scheduler get-config -json
scaling policy list -json
server members -json
service info -json web
service list -json
setup vault -check -json
"""
NOT_COMPARED = re.compile(
    # Maps whose keys depend on the machine and on the drivers.
    r"\.(Attributes|Drivers|Meta|Static|Details)\."
    # Fields that we do not store, as listed in docs/reference/compatibility.md.
    r"|\.(Scaling\.(ID|\w+Index)|Services\[\]\.Namespace|Identity\.(Audience|Name)|PlanAnnotations|\w*SigningKeyID"
    r"|ReservableCpuCores|Processors|CgroupParent|Metrics\.(AllocationTime|NodePool)|Resources\.MemoryMaxMB"
    r"|SchedulerConfig\.\w+Index|NodeIdentityTTL)"
)


def fields(value: Any, path: str = "") -> Iterator[tuple[str, Any]]:
    """Yields each scalar value with its path. All items of a list have the same path."""
    if isinstance(value, dict):
        for key, one in value.items():
            yield from fields(one, f"{path}.{key}")
    elif isinstance(value, list):
        for one in value:
            yield from fields(one, path + "[]")
    else:
        yield path, value


def kinds(document: Any) -> set[str]:
    """Returns the path and type of each compared field that is not empty or zero."""
    return {f"{path}: {'number' if type(value) in (int, float) else type(value).__name__}"
            for path, value in fields(document) if value and not NOT_COMPARED.search(path)}


class FieldsTest(Comparison):
    def setUp(self) -> None:
        super().setUp()
        self.sides = [Side(self, "ours", support.NOMAD), Side(self, "theirs", OTHER)]
        for text in support.job("carry", "true", "batch", more=LAUNCHED), support.job("web", more=CAREFUL, group=SERVICE):
            for side in self.sides:
                side.type("job", "run", "-detach", self.write("job.nomad.hcl", text))
        self.both(lambda side: side.deployment("successful"), "it runs")

    def compare_fields(self, what: str, ours: Any, theirs: Any) -> None:
        if missing := kinds(theirs) - kinds(ours):
            self.differing.append("\n  ".join([what + " lacks", *sorted(missing)]))

    def compare_answers(self, line: str) -> None:
        method, target, *body = line.split()
        answers = [side.agent.request(method, side.with_ids(target), *map(json.loads, body)) for side in self.sides]
        ours, theirs = [(one.status, "x-nomad-nexttoken" in map(str.lower, one.headers)) for one in answers]
        if ours != theirs:
            self.differing.append(f"{line}: status and next page are {ours}, and in Nomad {theirs}")
        elif answers[1].body.startswith((b"{", b"[")):
            self.compare_fields(line, *[one.json() for one in answers])

    def test_answers_and_json_outputs(self) -> None:
        for line in REQUESTS.strip().splitlines():
            self.compare_answers(line)
        for line in COMMANDS.strip().splitlines():
            with self.subTest(line):
                outputs = [side.run(*side.with_ids(line).split()).stdout for side in self.sides]
                self.compare_fields("nomad " + line, *map(json.loads, outputs))
        self.are_the_same()


if __name__ == "__main__":
    main()
