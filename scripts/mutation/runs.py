"""Runs nomad-sim once, with or without a mutant, and keeps a journal so that no run is repeated."""
import dataclasses
import json
import math
import os
import pathlib
import re
import resource
import signal
import subprocess
import tempfile
import threading

EXIT_FAILED, EXIT_REFUSED, EXIT_UNPROVEN, EXIT_INTERRUPTED = 1, 2, 4, 5  # exit codes of nomad-sim
MOST_MEMORY = 4 << 30  # bytes of address space
FIRST_PASS_SECONDS = 120  # CPU time
TRACE = re.compile(r"\btrace ([0-9a-f]{16})\b")
VIOLATION = re.compile(r"\b([A-Z][A-Z0-9_-]+) (?:fell|failed)\b.*")
COUNTS = re.compile(r"^mutant ([0-9a-f]{12}) (\d+) (\d+)$", re.MULTILINE)


class Interrupted(Exception):
    """A run was killed externally, so it has no result."""


@dataclasses.dataclass(frozen=True)
class Run:
    campaign: str
    scenario: str  # the scenario, or a command that needs no scenario
    arguments: str  # nomad-sim arguments, with paths relative to the project root


@dataclasses.dataclass
class Outcome:
    failure: str  # the failed invariant, or "crash", "no end" or "refused"; empty if the run passed
    detail: str
    trace: str  # empty when none was printed
    seconds: float  # CPU time
    # Set in the first pass: how many decisions each reached mutant would have changed.
    differed: dict[str, int]
    unproven: bool = False  # a job was never placed, or a `require` was not met


def failure_of(code: int, output: str) -> tuple[str, str]:
    last_line = output.strip().rpartition("\n")[2]
    if code in (EXIT_INTERRUPTED, -signal.SIGINT, -signal.SIGTERM, -signal.SIGHUP, -signal.SIGKILL):
        raise Interrupted(f"a run was killed externally (exit code {code})")
    if code in (0, EXIT_UNPROVEN):
        return "", ""
    if code == -signal.SIGXCPU or "std::bad_alloc" in output:
        return "no end", "CPU time limit exceeded" if code == -signal.SIGXCPU else "memory limit exceeded"
    if "without virtual time advancing" in output:
        return "no end", last_line
    if code < 0:
        return "crash", signal.Signals(-code).name
    if violation := VIOLATION.search(output):
        return violation[1], violation[0]
    return {EXIT_FAILED: "violation", EXIT_REFUSED: "refused"}.get(code, f"exit code {code}"), last_line


def play(program: pathlib.Path, root: pathlib.Path, run: Run, mutant: str, seconds: float) -> Outcome:
    with tempfile.TemporaryDirectory(prefix="nomad-mutate-") as replays:
        command = [str(program), *run.arguments.split()]
        command += ["--quiet", "--shrink-time", "0s", "--save", replays] if command[1] == "run" else ["--no-shrink"]
        # Clear GITHUB_ACTIONS, because nomad-sim would otherwise write a GitHub report for each run.
        environment = os.environ | {"NOMAD_MUTANT": mutant, "GITHUB_ACTIONS": ""}
        with subprocess.Popen(command, cwd=root, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, errors="replace") as child:
            resource.prlimit(child.pid, resource.RLIMIT_CPU, (math.ceil(seconds), math.ceil(seconds) + 10))
            resource.prlimit(child.pid, resource.RLIMIT_AS, (MOST_MEMORY, MOST_MEMORY))
            resource.prlimit(child.pid, resource.RLIMIT_CORE, (0, 0))
            assert child.stdout
            output = child.stdout.read()
            _, status, usage = os.wait4(child.pid, 0)
            child.returncode = os.waitstatus_to_exitcode(status)
    failure, detail = failure_of(child.returncode, COUNTS.sub("", output))
    return Outcome(failure, detail[:300], "".join(TRACE.findall(output)[-1:]), round(usage.ru_utime + usage.ru_stime, 4),
                   {found[1]: int(found[3]) for found in COUNTS.finditer(output)},
                   child.returncode == EXIT_UNPROVEN)


class Journal:
    """Stores the outcomes for one program and one set of scenarios as JSON lines. Thread-safe."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self.lock = threading.Lock()
        self.outcomes: dict[tuple[str, str], Outcome] = {}  # by mutant and arguments
        lines = path.read_text(encoding="utf-8").splitlines(keepends=True) if path.exists() else []
        whole = [line for line in lines if line.endswith("\n")]
        path.write_text("".join(whole), encoding="utf-8")
        for mutant, arguments, outcome in map(json.loads, whole):
            self.outcomes[mutant, arguments] = Outcome(**outcome)

    def find(self, mutant: str, run: Run) -> Outcome | None:
        return self.outcomes.get((mutant, run.arguments))

    def add(self, mutant: str, run: Run, outcome: Outcome) -> None:
        with self.lock, self.path.open("a", encoding="utf-8") as file:
            self.outcomes[mutant, run.arguments] = outcome
            file.write(json.dumps([mutant, run.arguments, dataclasses.asdict(outcome)]) + "\n")
