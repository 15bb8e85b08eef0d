"""Enables TLS and then ACLs on a running cluster, following docs/operating/tls.md and docs/operating/acl.md, while all
machines register jobs. No request may fail unexpectedly, and no task may restart."""

from __future__ import annotations

import json
import pathlib
import re
import sys
import tempfile
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / "e2e")]

import examples_test  # noqa: E402
import machines  # noqa: E402
import page  # noqa: E402
import support  # noqa: E402
from namespaces import isolate_or_skip  # noqa: E402

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/operating/tls.md"
ACL_PAGE = PAGE.with_name("acl.md")
# The load starts at this command. Earlier steps set up the cluster.
IN_USE_FROM = "nomad tls ca create"
LAST = "client-2"
SERVICE = """
job "steady" {
  group "work" {
    count = 2
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["3600"]
      }
    }
  }
}
"""
PATIENCE = 60
# These pauses imitate an operator's typing. Connections opened before a step stay usable for ten seconds after it.
BETWEEN_AGENTS = 1.0
BETWEEN_STEPS = 12.0


class Load:
    """The workload that runs during the change."""

    def __init__(self, reader: examples_test.Reader) -> None:
        addresses = page.machines(PAGE.read_text(encoding="utf-8"))
        self._machines = [reader.machine(name) for name in addresses]
        self._servers = " ".join(address for name, address in addresses.items() if name.startswith("server"))

    def begin(self) -> None:
        first = self._machines[0]
        (first.work / "steady.nomad").write_text(SERVICE, encoding="utf-8")
        code, printed = first.type("nomad job run steady.nomad")
        assert code == 0, printed
        self._tasks = self._running()
        assert len(self._tasks) == 2, self._tasks
        for machine in self._machines:
            machine.type(f"mkdir load; python3 tests/docs/steady_load.py load {self._servers} >load/output 2>&1 &")

    def expect_restarts(self) -> None:
        for machine in self._machines:
            machine.type("touch load/restarts")

    def show(self, token: str) -> None:
        for machine in self._machines:
            machine.type(f"printf %s {token} > load/new && mv load/new load/token")

    def _running(self) -> list[tuple[str, int, str]]:
        """Returns the ID, restart count and start time of each allocation of the steady job."""
        code, printed = self._machines[0].type("nomad job allocs -json steady")
        assert code == 0, printed
        found = []
        for alloc in json.loads(printed):
            task = (alloc.get("TaskStates") or {}).get("main") or {}
            found.append((alloc["ID"], task.get("Restarts", 0), task.get("StartedAt", "")))
        return sorted(found)

    def end(self) -> list[str]:
        """Stops the load and returns the failures."""
        wrong, made = [], []
        for machine in self._machines:
            machine.type("touch load/stop")
        for machine in self._machines:
            file = machine.work / "load" / "load.json"
            deadline = time.monotonic() + PATIENCE
            while not file.exists() and time.monotonic() < deadline:
                time.sleep(0.1)
            if not file.exists():
                wrong.append(f"{machine.name}: {(machine.work / 'load' / 'output').read_text(encoding='utf-8')}")
                continue
            told = json.loads(file.read_text(encoding="utf-8"))
            print(f"{machine.name}: {len(told['made'])} jobs, {len(told['failed'])} requests failed, the slowest took "
                  f"{told['slowest']:.2f} s, {told['scheme']} at the end", flush=True)
            wrong += [f"{machine.name}: {line}" for line in told["failed"]]
            if told["scheme"] != "https" or not told["made"]:
                wrong.append(f"{machine.name}: expected HTTPS and at least one job: {told['scheme']}, {len(told['made'])} jobs")
            made += told["made"]
        if self._running() != self._tasks:
            wrong.append(f"the running tasks changed from {self._tasks} to {self._running()}")
        return wrong + self._unfinished(made)

    def _unfinished(self, made: list[str]) -> list[str]:
        """Waits for all accepted jobs to finish. Returns an error message on timeout."""
        deadline = time.monotonic() + PATIENCE
        while True:
            code, printed = self._machines[0].type("nomad job status")
            states = {row[0]: row[3] for row in (line.split() for line in printed.splitlines()[1:]) if len(row) > 3}
            left = [name for name in made if states.get(name) != "dead"]
            if not left:
                return []
            if time.monotonic() > deadline:
                return [f"{len(left)} of {len(made)} jobs did not run: {left[:5]} {states.get(left[0])} {code}"]
            time.sleep(0.5)


def main() -> int:
    isolate_or_skip()
    machines.make_network()
    folder = pathlib.Path(tempfile.mkdtemp(prefix="nomad-docs-"))
    try:
        reader = examples_test.Reader(PAGE, folder)
        load = None
        for step in page.steps(PAGE) + [step for step in page.steps(ACL_PAGE) if step.after == PAGE.name]:
            if step.after and load is not None:
                load.expect_restarts()
            if isinstance(step, page.Command) and step.text == IN_USE_FROM:
                load = Load(reader)
                load.begin()
            wrong = reader.do(step)
            what = step.name if isinstance(step, page.File) else step.text or "^C"
            print(f"{ACL_PAGE.name if step.after else PAGE.name}:{step.line}: {what}", flush=True)
            if wrong:
                print(wrong)
                return 1
            if what.startswith("nomad acl token create") and load is not None:
                secret = re.search(r"Secret ID += (\S+)", "\n".join(step.shown if isinstance(step, page.Command) else []))
                assert secret is not None, "the page does not show the token's secret ID"
                load.show(reader.seen(secret.group(1)))
                time.sleep(BETWEEN_AGENTS)
            if "-HUP" in what:
                time.sleep(BETWEEN_STEPS if step.machine == LAST else BETWEEN_AGENTS)
        assert load is not None, f"{PAGE} lacks the step {IN_USE_FROM}"
        failures = load.end()
        print(*failures[:40], sep="\n")
        for machine in reader.all_machines():
            print(*[f"{machine.name}: {line}" for line in machine.shown().splitlines() if "[ERROR]" in line][:20], sep="\n")
        if failures:
            for machine in reader.all_machines():
                print(f"--- {machine.name}\n{machine.shown()[-3000:]}")
        return 1 if failures else 0
    finally:
        support.remove_folder(folder)


if __name__ == "__main__":
    sys.exit(main())
