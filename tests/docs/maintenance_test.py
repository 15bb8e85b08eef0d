"""Types docs/operating/maintenance.md, and the steps of docs/operating/upgrade.md, on machines with the single file.
A task on the client must outlast every chore.

A script replaces systemd here. tests/machine/managed_test.py has the real one.
"""

from __future__ import annotations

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
from production_test import run  # noqa: E402

PAGE = page.ROOT / "docs/operating/maintenance.md"
INSTALL = """
ip route add default dev eth0
rm -rf /etc/nomad.d /etc/machine-id
mkdir -p /run/systemd/system /etc/systemd/system /etc/nomad.d
tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
echo 'plugin "raw_exec" { config { enabled = true } }' >/etc/nomad.d/tasks.hcl
echo 'client { options = { "driver.allowlist" = "raw_exec" } }' >>/etc/nomad.d/tasks.hcl
ln -s build/release/bin bin
cat >bin/systemctl <<'END'
#!/bin/bash
start() {
  [ ! -e /run/wanted ] || return 0
  touch /run/wanted /run/running
  (while [ -e /run/wanted ]; do
     $(sed -n 's/^ExecStart=//p' /etc/systemd/system/nomad.service) & echo $! >/run/agent.pid
     wait $!; [ ! -e /run/wanted ] || sleep 2
   done; rm /run/running) >>~/journal 2>&1 </dev/null &
}
stop() {
  rm -f /run/wanted
  while [ -e /run/running ]; do
    kill -$1 $(cat /run/agent.pid) 2>/dev/null
    timeout 20 tail -s 0.1 --pid $(cat /run/agent.pid) -f /dev/null
  done
}
case "${*#--quiet}" in
  *"enable --now nomad.service") start ;;
  *"disable --now nomad.service") stop TERM ;;
  *"restart nomad"*) stop TERM; start ;;
  power-off) stop KILL ;;
  *) exit 1 ;;
esac
END
chmod +x bin/systemctl
"""
POWER_OFF = "systemctl power-off; ip link set eth0 down"
POWER_ON = "ip link set eth0 up; ip route replace default dev eth0; systemctl enable --now nomad.service"
JOB = support.job("steady", "echo $$ >>/run/task.pid; exec sleep 3600",
                  more='constraint {\n attribute = "${node.unique.name}"\n value = "node-4"\n}')
HEALTHY = ["Healthy: true", "FailureTolerance: 1", "..."]


class Operator(examples_test.Reader):
    """Also does what the page says in prose: enters tokens, and loses and moves machines."""

    token = ""

    def machine(self, name: str) -> machines.Machine:
        if name not in self._machines:
            new = super().machine(name)
            new.patience = 120
            run(new, f"(set -e{INSTALL})")
        return self._machines[name]

    def do(self, step: page.File | page.Command) -> str:
        assert isinstance(step, page.Command)
        self._before(f"{step.machine}$ {step.text}")
        if step.text.startswith("nomad cluster join"):
            step.text += f" <<<{self.token}"
        wrong = super().do(step)
        if token := re.search(r"nomad1\.\S+", self.machine(step.machine).last_output):
            self.token = token[0]
        return wrong

    def _before(self, line: str) -> None:
        first = self.machine("node-1")
        if line == "node-1$ nomad cluster leave node-3":
            run(first, f"nomad var put kept word=first && nomad job run -detach - <<'END'\n{JOB}\nEND")
            support.wait_until(lambda: run(self.machine("node-4"), "cat /run/task.pid"), "the task runs")
            self._machines.pop("node-3").destroy()
        elif line == "node-2$ nomad server members":
            run(self.machine("node-2"), f"{POWER_OFF}; ip address flush eth0; ip address add 10.0.0.22/24 dev eth0; {POWER_ON}")
        elif line.startswith("node-5$ nomad cluster move"):
            run(self.machine("node-5"), "ip address add 10.0.0.25/24 dev eth0")
        elif line.startswith("node-1$ nomad cluster recover"):
            for name in ("node-2", "node-5"):
                run(self.machine(name), POWER_OFF)
            support.wait_until(lambda: "10.0.0" not in first.type("nomad operator api -X GET /v1/status/leader?stale")[1],
                               "the quorum is lost")
        elif line == "node-1$ nomad operator problems":
            run(self.machine("node-2"), POWER_ON)
        elif line.startswith("node-1$ nomad cluster restore -check"):
            backup = self._folder / "backup.snap"
            run(first, f"cp $(ls /var/lib/nomad/backups/*.snap | tail -n 1) {backup}")
            for name in ("node-1", "node-2", "node-5"):
                self._machines.pop(name).destroy()
            self._folder /= "replacement"
            run(self.machine("node-1"), f"cp {backup} .")

    def diagnosis(self) -> str:
        return "".join(machine.type("hostname; tail -n 25 ~/journal")[1] for machine in self.all_machines())


def chores() -> list[page.File | page.Command]:
    """Returns the page's steps, with those of an upgrade while the cluster still has three servers."""
    steps = page.steps(PAGE)
    upgrade = [step for step in page.steps(PAGE.with_name("upgrade.md")) if step.after == PAGE.name]
    assert upgrade, f"upgrade.md has no steps for the machines of {PAGE.name}"
    recovery = next(at for at, step in enumerate(steps) if step.text.startswith("nomad cluster recover"))
    return steps[:recovery] + upgrade + steps[recovery:]


def main() -> int:
    isolate_or_skip()
    machines.make_network()
    folder = pathlib.Path(tempfile.mkdtemp(prefix="nomad-docs-"))
    creation = [page.Command(0, "node-1", "nomad cluster init", []), page.Command(0, "node-2", "nomad cluster join -server", []),
                page.Command(0, "node-3", "nomad cluster join -server", []),
                page.Command(0, "node-1", "nomad operator autopilot health", HEALTHY)]
    outcome = [page.Command(0, "node-1", "nomad var get -item word kept", ["first"]),
               page.Command(0, "node-1", "nomad job status steady", ["...", "... work ... run running ...", "..."]),
               page.Command(0, "node-4", "wc -l </run/task.pid && kill -0 $(cat /run/task.pid)", ["1"])]
    try:
        operator = Operator(PAGE, folder)
        for step in (*creation, *chores(), *outcome):
            begun = time.monotonic()
            wrong = operator.do(step)
            print(f"{PAGE.name}:{step.line}: {step.text}  [{time.monotonic() - begun:.1f} s]", flush=True)
            if wrong:
                print(wrong, operator.diagnosis(), sep="\n")
                return 1
    finally:
        support.remove_folder(folder)
    return 0


if __name__ == "__main__":
    sys.exit(main())
