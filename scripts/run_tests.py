"""Runs ctest and checks the skipped and retried tests against the rules in tests/README.md.

    python3 scripts/run_tests.py BUILD_DIR [ctest arguments]

The last line is a summary in ctest's format. A skip that tests/allowed_skips.toml does not allow fails its test.
"""

from __future__ import annotations

import collections
import dataclasses
import enum
import functools
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
import tomllib
from collections.abc import Iterable, Sequence
from typing import Any
from xml.etree import ElementTree

import capacity

ROOT = pathlib.Path(__file__).resolve().parents[1]
ALLOWED_SKIPS = "tests/allowed_skips.toml"
RETRY_LABEL = "processes"
REQUIRE_PRIVILEGES = "REQUIRE_PRIVILEGES"  # environment variable set by .ci/run and scripts/long-run
# The responses of these versions of Consul and Vault are recorded for the test doubles in tests/e2e.
PROGRAMS = {"consul": "1.7.3", "ntfy": "2.21.0", "seaweedfs": "4.18", "traefik": "3.7.1", "vault": "2.0.1"}
COMMANDS = {"seaweedfs": "weed"}  # where the command is not named after its package
# ctest keeps 1 KiB of a passed test's output by default, and a skip can be reported anywhere in it.
MAX_OUTPUT_BYTES = 1 << 28
MAX_REPEATED_LINES = 200
PROGRESS_SECONDS = 30
VERBOSE = {"-V", "--verbose", "-VV", "--extra-verbose"}

CTEST_START = re.compile(r" +Start +\d+: (?P<name>.*)")
CTEST_END = re.compile(r" *(?:(?P<done>\d+)/(?P<total>\d+) )?Test +#\d+: (?P<name>.*) \.{3,}"
                       r"[ *]*(?P<status>.*?) +(?P<time>[\d.]+) sec$")
REPORTED_SKIP = re.compile(r"^SKIPPED \[(.*?)\] (.*)$", re.MULTILINE)  # written by tests/e2e/skips.py
GTEST_SKIP = re.compile(r"^\S+:\d+: Skipped\n(.*)$", re.MULTILINE)
UNITTEST_SKIP_COUNT = re.compile(r"^OK \(.*\bskipped=(\d+)", re.MULTILINE)


class Status(enum.Enum):
    PASSED = enum.auto()
    SKIPPED = enum.auto()
    FAILED = enum.auto()


@dataclasses.dataclass(frozen=True)
class Result:
    """One run of one ctest test."""
    test: str
    status: Status
    output: str


@dataclasses.dataclass(frozen=True)
class Skip:
    test: str
    case: str  # empty if the whole test was skipped
    reason: str


@dataclasses.dataclass(frozen=True)
class AllowedSkip:
    """An entry of tests/allowed_skips.toml. The comment at the top of that file explains the fields."""
    reason: str
    when: str
    why: str
    tests: str = ".*"
    privilege: bool = False


def read_allowed_skips() -> list[AllowedSkip]:
    with open(ROOT / ALLOWED_SKIPS, "rb") as file:
        return [AllowedSkip(**entry) for entry in tomllib.load(file).get("skip", [])]


def provide_programs(prefix: pathlib.Path) -> None:
    """Sets CONSUL_BIN, NTFY_BIN, SEAWEEDFS_BIN, TRAEFIK_BIN and VAULT_BIN, unless they are already set or micromamba is missing.

    A failed installation does not stop the run. The tests that need the programs are skipped, which counts as a
    failure."""
    micromamba = shutil.which("micromamba")
    if micromamba is None:
        return
    for name, version in PROGRAMS.items():
        variable, folder = f"{name.upper()}_BIN", prefix / f"{name}-{version}"
        if os.environ.get(variable):
            continue
        complete = folder / "installed"
        if not complete.exists():
            print(f"Installing {name} {version} from conda-forge into {folder}", flush=True)
            shutil.rmtree(folder, ignore_errors=True)
            command = [micromamba, "create", "--quiet", "--yes", "--prefix", str(folder), "--override-channels",
                       "--channel", "conda-forge", f"{name}={version}"]
            if subprocess.run(command, stdin=subprocess.DEVNULL, check=False).returncode != 0:
                print(f"micromamba could not install {name}; set {variable} to use another copy", flush=True)
                continue
            complete.touch()
        os.environ[variable] = str(folder / "bin" / COMMANDS.get(name, name))


def list_tests(build: pathlib.Path, arguments: Sequence[str] = ()) -> list[dict[str, Any]]:
    """Returns ctest's JSON description of the tests that `arguments` select."""
    listed = subprocess.run(["ctest", "--test-dir", str(build), *arguments, "--show-only=json-v1"], check=True,
                            stdout=subprocess.PIPE)
    return list(json.loads(listed.stdout)["tests"])


def select(numbers: Iterable[int]) -> list[str]:
    """Returns ctest arguments that select these test numbers. Numbers start at 1 within the tests already selected."""
    return ["-I", ",".join(["0,0,0", *map(str, numbers)])]


def retryable_tests(build: pathlib.Path) -> dict[str, int]:
    """Returns the ctest number of each test that may be retried, keyed by test name."""
    return {test["name"]: number for number, test in enumerate(list_tests(build), 1)
            if any(one["name"] == "LABELS" and RETRY_LABEL in one["value"] for one in test.get("properties", []))}


def result_of(case: ElementTree.Element) -> Result:
    output = case.findtext("system-out", "")
    skipped = case.find("skipped")
    status = Status.FAILED
    if case.get("status") == "run":
        status = Status.PASSED
    elif case.get("status") == "disabled":
        status, output = Status.SKIPPED, "SKIPPED [] the test is disabled"
    # Two kinds of <skipped> count as failures: ctest could not find the program, or GoogleTest skipped a case because
    # its suite's set-up failed.
    elif skipped is not None and skipped.get("message", "").startswith("SKIP_") and "[  FAILED  ]" not in output:
        status = Status.SKIPPED
    return Result(case.attrib["name"], status, output)


def print_briefly(lines: Iterable[str], tests: set[str]) -> None:
    """Prints ctest's output with a line of progress now and then, in place of its two lines for each of `tests`."""
    began = printed_at = time.monotonic()
    failed = tenths = 0
    for line in lines:
        if (start := CTEST_START.match(line)) and start["name"] in tests:
            continue
        if not (end := CTEST_END.match(line)) or end["name"] not in tests:
            print(line, end="", flush=True)
            continue
        if end["status"] not in ("Passed", "Skipped"):
            failed += 1
            print(f"\nFAILED: {end['name']} ({end['status']}, {end['time']} s)", flush=True)
        elif end["done"]:
            done, total, now = int(end["done"]), int(end["total"]), time.monotonic()
            if 10 * done // total > tenths or now - printed_at >= PROGRESS_SECONDS:
                tenths, printed_at = 10 * done // total, now
                print(f"{done} of {total} tests done after {now - began:.0f} s, {failed} failed", flush=True)


def run_ctest(build: pathlib.Path, report_name: str, arguments: list[str]) -> tuple[int, list[Result]]:
    """Runs ctest, and returns its exit code and results."""
    report = build / "Testing" / f"{os.getpid()}-{report_name}"  # other tests may be running in the same build
    report.unlink(missing_ok=True)
    tests = {test["name"] for test in list_tests(build)}
    # Files that tests leave in testing::TempDir() must not conflict with another run or user.
    with tempfile.TemporaryDirectory(prefix="nomad-tests-") as folder:
        command = ["ctest", "--test-dir", str(build), "--output-on-failure", "--no-tests=error", "--no-label-summary", *arguments,
                   "--output-junit", str(report), "--test-output-size-passed", str(MAX_OUTPUT_BYTES),
                   "--test-output-size-failed", str(MAX_OUTPUT_BYTES)]
        with subprocess.Popen(command, env=os.environ | {"TEST_TMPDIR": folder + "/"}, text=True, errors="replace",
                              stdout=None if VERBOSE & {*arguments} else subprocess.PIPE) as ctest:
            print_briefly(ctest.stdout or [], tests)
    if not report.exists():
        return ctest.returncode, []
    results = [result_of(case) for case in ElementTree.parse(report).iter("testcase")]
    report.replace(report.with_name(report_name))
    return ctest.returncode, results


def skips_of(result: Result) -> list[Skip]:
    if result.status is Status.FAILED:
        return []
    found = [Skip(result.test, case, reason) for case, reason in REPORTED_SKIP.findall(result.output)]
    if sum(map(int, UNITTEST_SKIP_COUNT.findall(result.output))) > len(found):
        found.append(Skip(result.test, "", "unittest skipped cases without reporting them: call skips.main()"))
    found += [Skip(result.test, "", reason or "no reason given") for reason in GTEST_SKIP.findall(result.output)]
    if result.status is Status.SKIPPED and not found:
        found.append(Skip(result.test, "", "no reason given"))
    return found


@functools.cache
def holds(condition: str, *arguments: str) -> bool:
    return subprocess.run(["sh", "-c", condition, "sh", *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                          check=False).returncode == 0


def judge(skip: Skip, allowed: list[AllowedSkip]) -> tuple[bool, str]:
    """Returns whether the skip is allowed on this machine, and the reason."""
    refusal = f"It is not in {ALLOWED_SKIPS}."
    for entry in allowed:
        match = re.fullmatch(entry.reason, skip.reason)
        if match and re.fullmatch(entry.tests, skip.test):
            if entry.privilege and os.environ.get(REQUIRE_PRIVILEGES):
                refusal = f"{REQUIRE_PRIVILEGES} is set: run as root, on a machine or in a privileged container."
            elif holds(entry.when, *match.groups("")):
                return True, entry.why
            else:
                refusal = f"The condition in {ALLOWED_SKIPS} is false on this machine: {entry.when}"
    return False, refusal


def print_skips(skips: list[Skip], allowed: list[AllowedSkip]) -> set[str]:
    """Prints the skips grouped by reason, disallowed skips last. Returns the tests that have a disallowed skip."""
    groups: dict[tuple[bool, str, str], dict[str, list[str]]] = collections.defaultdict(dict)
    for skip in skips:
        is_allowed, why = judge(skip, allowed)
        groups[not is_allowed, skip.reason, why].setdefault(skip.test, []).append(skip.case)
    refused: set[str] = set()
    for (is_refused, reason, why), tests in sorted(groups.items()):
        print(f"\nSkipped, {'NOT ALLOWED' if is_refused else 'allowed'}: {reason}\n  {why}")
        for test, cases in sorted(tests.items()):
            print(f"    {test}: {', '.join(filter(None, cases))}" if any(cases) else f"    {test}")
        if is_refused:
            refused.update(tests)
    return refused


def print_retry(first: Result, second: Result) -> None:
    lines, half = first.output.splitlines(), MAX_REPEATED_LINES // 2
    if len(lines) > MAX_REPEATED_LINES:
        lines[half:-half] = [f"[{len(lines) - MAX_REPEATED_LINES} more lines are in ctest's output above]"]
    print(f"\nRetried, and {second.status.name.lower()}: {first.test}\n  The output of its first run:")
    for line in lines:
        print(f"  | {line}")


def retry(build: pathlib.Path, failures: list[Result], numbers: dict[str, int]) -> dict[str, Result]:
    """Reruns the failed tests one at a time. A skip during the retry counts as a failure."""
    print(f"\nRetrying {len(failures)} failed test(s) with the label `{RETRY_LABEL}`, one at a time\n", flush=True)
    _, results = run_ctest(build, "retry.xml", ["-j", "1", *select(numbers[failure.test] for failure in failures)])
    passed = {result.test: result for result in results if result.status is Status.PASSED}
    return {failure.test: passed.get(failure.test, failure) for failure in failures}


def main(build: pathlib.Path, arguments: list[str], needs_programs: bool = True) -> int:
    allowed = read_allowed_skips()
    retryable = retryable_tests(build)
    os.environ["PYTHONDONTWRITEBYTECODE"] = "1"  # C++ tests start Python, too, and must not write to the checkout
    if needs_programs:
        provide_programs(build.parent / "programs")
    os.environ["CMAKE_BUILD_PARALLEL_LEVEL"] = str(capacity.compilers())  # for the tests that build a project
    # Run two tests per CPU, because many tests spend most of their time waiting for child processes.
    code, first = run_ctest(build, "results.xml", ["-j", str(2 * capacity.processors()), *arguments])
    failures = [result for result in first if result.status is Status.FAILED]
    if code != 0 and not failures:
        return code  # ctest itself failed and has printed its error
    if not first:
        if {"-N", "--print-labels"} & {*arguments} or any(one.startswith(("--show-only", "--help")) for one in arguments):
            return 0
        print("ctest reported no results")
        return 1

    # Retrying is pointless if a test that cannot be retried has failed.
    may_retry = failures and all(failure.test in retryable for failure in failures)
    second = retry(build, failures, retryable) if may_retry else {}
    results = [second.get(result.test, result) for result in first]

    for failure in failures:
        if failure.test in second:
            print_retry(failure, second[failure.test])
    skips = [skip for result in results for skip in skips_of(result)]
    refused = print_skips(skips, allowed)
    failed = sorted(refused | {result.test for result in results if result.status is Status.FAILED})
    if failed:
        print("\nFailed:", *(test + (" (skip not allowed)" if test in refused else "") for test in failed), sep="\n    ")
    whole = sum(result.status is Status.SKIPPED for result in results)
    print(f"\nTests skipped: {whole}, skipped in part: {len({skip.test for skip in skips}) - whole}, retried: {len(second)}")
    print(f"{100 * (len(results) - len(failed)) // len(results)}% tests passed, {len(failed)} tests failed out of {len(results)}")
    return 1 if failed else 0


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    sys.exit(main(pathlib.Path(sys.argv[1]).resolve(), sys.argv[2:]))
