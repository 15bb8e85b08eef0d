"""Runs the job files in tests/e2e/tasks/job_files in the simulator and returns their task events."""

import json
import os
import re
import subprocess

import support

WORLD = os.path.join(support.ROOT, "tests", "e2e", "tasks", "job_files", "simulated.yaml")
ALLOCATIONS = "operator api /v1/allocations"


def event_text(event, is_stopping):
    """Formats the event without host-specific parts, such as numbers and the messages of other programs."""
    kind, message = event["Type"], event["DisplayMessage"]
    if kind == "Terminated":
        # The exit status after a stop depends on the program, so it is not compared.
        return kind if is_stopping else f"{kind}: {message}"
    if kind in ("Driver Failure", "Failed Artifact Download"):
        message = message.split(": ")[0]
    return f"{kind}: {re.sub(r'[0-9][0-9.]*(ms|s)?', 'N', message)}"


def events_of(allocations, job):
    """Returns the ordered events, keyed by allocation name and task."""
    out = {}
    for allocation in allocations:
        if allocation["JobID"] != job:
            continue
        for task, state in (allocation["TaskStates"] or {}).items():
            texts = out.setdefault(f"{allocation['Name']} {task}", [])
            for event in state["Events"]:
                texts.append(event_text(event, any(text.startswith("Killing") for text in texts)))
    return out


def simulate(folder, commands, unplaced):
    """Simulates the jobs in `commands`, which maps each job to its `job run` arguments. Returns the allocations from
    before and after the jobs are stopped."""
    timeline = [{"at": "40s", "operator": f"job run -detach {' '.join(words)}", "exit": 0} for words in commands.values()]
    timeline.append({"at": "60s", "operator": ALLOCATIONS, "show": True})
    timeline += [{"at": "61s", "operator": f"job stop -detach {job}", "exit": 0} for job in commands]
    timeline.append({"at": "90s", "operator": ALLOCATIONS, "show": True})
    scenario = os.path.join(folder, "job-files.yaml")
    with open(scenario, "w", encoding="utf-8") as file:
        json.dump({"include": WORLD, "timeline": timeline, "until": "91s",
                   "expect": [{"job": job, "unplaced": True} for job in unplaced]}, file)
    ran = subprocess.run([support.SIMULATOR, scenario, "--save", folder], capture_output=True, text=True, check=False)
    assert ran.returncode == 0, f"the simulator exits with {ran.returncode}:\n{ran.stdout[-3000:]}{ran.stderr}"
    settled, stopped = (json.loads(line) for line in re.findall(r"^ *\S+ +\| (\[.*)$", ran.stdout, re.M))
    return settled, stopped
