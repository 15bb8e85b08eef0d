#!/usr/bin/env python3
"""Parses job files with our `nomad` and optionally with HashiCorp's, and reports the differences by kind.

    compare_jobs.py --ours build/release/bin/nomad --nomad /usr/bin/nomad FOLDER_OR_FILE...

Both programs print the parsed job with `job run -output`, which needs no agent. Before the comparison, defaults are
filled in and empty values are dropped. Unset variables get the value "1". The exit code is 1 if anything differs.
"""
from __future__ import annotations

import argparse
import collections
import copy
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

MINUTE = 60 * 10**9
SECOND = 10**9
MOST_VARIABLES = 40
UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
SUFFIXES = {".nomad", ".hcl", ".job", ".json"}
JOB_BLOCK = re.compile(rb'^\s*(job\s+"?[^"\n{]+"?\s*\{|\{\s*"job"\s*:)', re.MULTILINE)

# The default values of each block, keyed by its path without indexes.
DEFAULTS: dict[str, dict[str, Any]] = {
    "Job": {"Region": "global", "Namespace": "default", "Type": "service", "Priority": 50},
    "Job.Periodic": {"Enabled": True, "SpecType": "cron", "TimeZone": "UTC"},
    "Job.ParameterizedJob": {"Payload": "optional"},
    "Job.TaskGroups": {"Count": 1},
    "Job.TaskGroups.Consul": {"Cluster": "default"},
    "Job.TaskGroups.EphemeralDisk": {"SizeMB": 300},
    "Job.TaskGroups.Scaling": {"Enabled": True, "Type": "horizontal"},
    "Job.TaskGroups.Disconnect": {"Replace": True, "Reconcile": "best_score"},
    "Job.TaskGroups.Tasks": {"KillTimeout": 5 * SECOND},
    "Job.TaskGroups.Tasks.ScalingPolicies": {"Enabled": True},
    "Job.TaskGroups.Tasks.Vault": {"ChangeMode": "restart", "Cluster": "default", "Env": True},
    "Job.TaskGroups.Tasks.Consul": {"Cluster": "default"},
    "Job.TaskGroups.Tasks.VolumeMounts": {"PropagationMode": "private"},
    "Job.TaskGroups.Tasks.Artifacts": {"GetterMode": "any", "RelativeDest": "local/"},
    "Job.TaskGroups.Tasks.Templates": {"ChangeMode": "restart", "Perms": "0644", "LeftDelim": "{{", "RightDelim": "}}",
                                       "Splay": 5 * SECOND},
    "Job.TaskGroups.Tasks.Templates.ChangeScript": {"Timeout": 5 * SECOND},
    "Job.TaskGroups.Tasks.CSIPluginConfig": {"MountDir": "/csi", "StagePublishBaseDir": "/local/csi",
                                             "HealthTimeout": 30 * SECOND},
}
ANYWHERE: dict[str, dict[str, Any]] = {
    "Affinities": {"Weight": 50},
    "Spreads": {"Weight": 50},
    "LogConfig": {"MaxFiles": 10, "MaxFileSizeMB": 10},
    "Resources": {"MemoryMB": 300},
    "Devices": {"Count": 1},
    "DynamicPorts": {"HostNetwork": "default"},
    "ReservedPorts": {"HostNetwork": "default"},
    "Services": {"AddressMode": "auto", "OnUpdate": "require_healthy", "Provider": "consul", "Cluster": "default"},
    "Proxy": {"ConnectTimeout": 5 * SECOND},
    "CheckRestart": {"Grace": SECOND},
    "SidecarTask": {"KillTimeout": 5 * SECOND, "Resources": {"CPU": 100}, "LogConfig": {}},
}
UPDATE = {"MaxParallel": 1, "Stagger": 30 * SECOND, "HealthCheck": "checks", "MinHealthyTime": 10 * SECOND,
          "HealthyDeadline": 5 * MINUTE, "ProgressDeadline": 10 * MINUTE}
MIGRATE = {"MaxParallel": 1, "HealthCheck": "checks", "MinHealthyTime": 10 * SECOND, "HealthyDeadline": 5 * MINUTE}
RESTART = {"service": {"Attempts": 2, "Interval": 30 * MINUTE, "Delay": 15 * SECOND, "Mode": "fail"},
           "batch": {"Attempts": 3, "Interval": 24 * 60 * MINUTE, "Delay": 15 * SECOND, "Mode": "fail"}}
RESCHEDULE = {"service": {"Delay": 30 * SECOND, "DelayFunction": "exponential", "MaxDelay": 60 * MINUTE, "Unlimited": True},
              "batch": {"Attempts": 1, "Interval": 24 * 60 * MINUTE, "Delay": 5 * SECOND, "DelayFunction": "constant"}}
# The server sets these fields at registration, so they are not compared.
SERVER_FIELDS = {"Status", "TaskName"}
OPAQUE = {"Config", "Meta", "Env", "Policy"}

Flat = dict[str, Any]


def fill(block: dict[str, Any], defaults: dict[str, Any]) -> None:
    for name, value in defaults.items():
        unsaid = block.get(name) is None or block[name] == "" or (name == "Priority" and block[name] == 0)
        if unsaid:
            block[name] = copy.deepcopy(value)


def fill_all(value: Any, place: str) -> None:
    """Recursively fills in the defaults of `value`, whose path is `place`."""
    if isinstance(value, list):
        for item in value:
            fill_all(item, place)
    elif isinstance(value, dict):
        name = place.rsplit(".", 1)[-1]
        fill(value, DEFAULTS.get(place, {}))
        fill(value, ANYWHERE.get(name, {}))
        for key, item in value.items():
            if key not in OPAQUE:
                fill_all(item, f"{place}.{key}")


def fill_policies(job: dict[str, Any]) -> None:
    """Fills in the policy blocks that groups inherit from their job and that tasks inherit from their group."""
    batch = "batch" in job["Type"]
    kind = "batch" if batch else "service"
    for name, defaults in (("Update", UPDATE), ("Migrate", MIGRATE), ("Reschedule", RESCHEDULE.get(job["Type"], {}))):
        if job.get(name) or job["Type"] == "service":
            job[name] = job.get(name) or {}
            fill(job[name], defaults)
    for group in job.get("TaskGroups") or []:
        if group.get("Update") or job.get("Update"):
            group["Update"] = group.get("Update") or {}
            fill(group["Update"], job.get("Update") or UPDATE)
        if group.get("Migrate") or job["Type"] == "service":
            group["Migrate"] = group.get("Migrate") or {}
            fill(group["Migrate"], job.get("Migrate") or MIGRATE)
        group["RestartPolicy"] = group.get("RestartPolicy") or {}
        fill(group["RestartPolicy"], RESTART[kind])
        if job["Type"] in RESCHEDULE:
            group["ReschedulePolicy"] = group.get("ReschedulePolicy") or {}
            fill(group["ReschedulePolicy"], job.get("Reschedule") or RESCHEDULE[kind])
        disk = group.setdefault("EphemeralDisk", None) or {}
        group["EphemeralDisk"] = disk
        if disk.get("Migrate"):
            disk["Sticky"] = True
        for task in group.get("Tasks") or []:
            task["RestartPolicy"] = task.get("RestartPolicy") or {}
            fill(task["RestartPolicy"], group["RestartPolicy"])
            for part in ("Resources", "LogConfig"):
                task[part] = task.get(part) or {}
            if not task["Resources"].get("Cores"):
                fill(task["Resources"], {"CPU": 100})
    for name in ("Migrate", "Reschedule"):
        job.pop(name, None)


def flat(value: Any, place: str) -> Iterator[tuple[str, Any]]:
    """Yields the path and value of each non-empty leaf."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield from flat(item, f"{place}.{key}")
    elif isinstance(value, list):
        for index, item in enumerate(value):
            yield from flat(item, f"{place}[{index}]")
    elif value not in (None, "", 0, False):
        yield place, value


def meaning(printed: str) -> Flat:
    job = json.loads(printed)["Job"]
    fill(job, DEFAULTS["Job"])
    fill_policies(job)
    fill_all(job, "Job")
    # `uuidv4()` returns a different value in each program.
    return {place: UUID.sub("<uuid>", value) if isinstance(value, str) else value
            for place, value in flat(job, "Job") if place.rsplit(".", 1)[-1] not in SERVER_FIELDS}


def read(program: str, path: Path, variables: list[str]) -> tuple[Flat | None, str]:
    """Returns the job as parsed by `program`, or the error."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("NOMAD_")}
    flags = [f"-var={name}=1" for name in variables]
    done = subprocess.run([program, "job", "run", "-output", *flags, path.name], cwd=path.parent, env=environment,
                          capture_output=True, timeout=60, check=False)
    if done.returncode == 0:
        return meaning(done.stdout.decode(errors="replace")), ""
    return None, " ".join(done.stderr.decode(errors="replace").split())


def read_with_variables(program: str, path: Path, variables: list[str]) -> tuple[Flat | None, str]:
    """Like read(), but sets each unset variable to "1" and adds its name to `variables`."""
    while True:
        job, error = read(program, path, variables)
        missing = re.search(r'Unset variable "([^"]+)"', error)
        if missing is None or missing[1] in variables or len(variables) == MOST_VARIABLES:
            return job, error
        variables.append(missing[1])


def kind_of(place: str) -> str:
    """Returns the path without indexes and user-defined names."""
    bare = re.sub(r"\[\d+\]", "", place)
    return re.sub(rf"\.({'|'.join(OPAQUE)})\..*", r".\1", bare)


def reason_of(error: str) -> str:
    """Strips file, positions and names from an error, so that similar errors are counted together."""
    after_place = re.sub(r"^.*?:\d+,\d+-[\d,]+: ", "", error)
    return re.sub(r'"[^"]*"', '"..."', after_place)[:120]


def job_files(folder: Path) -> list[Path]:
    """Returns the files in the folder that have a job block. Other files may be inputs of the jobs."""
    named = [path for path in sorted(folder.rglob("*")) if path.suffix in SUFFIXES and path.is_file()]
    return [path for path in named if JOB_BLOCK.search(path.read_bytes())]


def line_of(error: str) -> str:
    place = re.search(r":(\d+),\d+", error)
    return place[1] if place else ""


class Findings:
    def __init__(self) -> None:
        self.counts: collections.Counter[str] = collections.Counter()
        self.kinds: dict[str, list[str]] = collections.defaultdict(list)

    def add(self, kind: str, path: Path, example: str) -> None:
        self.kinds[kind].append(f"{path}: {example}")

    def print(self, examples: int) -> None:
        for kind, found in sorted(self.kinds.items(), key=lambda item: (-len(item[1]), item[0])):
            print(f"{len(found):5}  {kind}")
            for line in found[:examples]:
                print(f"       {line[:300]}")
        print(", ".join(f"{count} {what}" for what, count in self.counts.items()))


def compare(path: Path, ours: str, theirs: str | None, out: Findings) -> None:
    variables: list[str] = []
    job, error = read_with_variables(ours, path, variables)
    if theirs is None:
        out.counts["read" if job else "refused"] += 1
        if job is None:
            out.add("refused: " + reason_of(error), path, error)
        return
    expected, expected_error = read_with_variables(theirs, path, variables)
    if job is None and expected is not None and variables:
        job, error = read(ours, path, variables)
    if job is None or expected is None:
        same = job is None and expected is None
        out.counts["refused by both" if same else "refused by one"] += 1
        if job is None and expected is not None:
            out.add("refused here alone: " + reason_of(error), path, error)
        elif not same:
            out.add("refused by Nomad alone: " + reason_of(expected_error), path, expected_error)
        elif line_of(error) != line_of(expected_error):
            out.add("refused for another line", path, f"{error[-160:]} | in Nomad {expected_error[-160:]}")
        return
    places = sorted(place for place in job.keys() | expected.keys() if job.get(place) != expected.get(place))
    out.counts["differ" if places else "the same"] += 1
    for kind in sorted({kind_of(place) for place in places}):
        place = next(place for place in places if kind_of(place) == kind)
        out.add(kind, path, f"{place} is {job.get(place)!r} here and {expected.get(place)!r} in Nomad")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--ours", required=True, help="our program")
    parser.add_argument("--nomad", help="HashiCorp's program; without it, only what is refused is told")
    parser.add_argument("--examples", type=int, default=2, help="how many to show of each kind")
    parser.add_argument("paths", nargs="+", type=Path, help="job files, or folders of them")
    arguments = parser.parse_args()
    files = [path for given in arguments.paths for path in (job_files(given) if given.is_dir() else [given])]
    findings = Findings()
    ours = str(Path(arguments.ours).resolve())
    theirs = str(Path(arguments.nomad).resolve()) if arguments.nomad else None
    for path in files:
        compare(path, ours, theirs, findings)
    findings.print(arguments.examples)
    return 1 if findings.kinds else 0


if __name__ == "__main__":
    sys.exit(main())
