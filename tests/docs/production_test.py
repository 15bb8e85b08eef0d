"""Types docs/operating/production.md on three machines. No request to the shop may fail while it is updated.
The shop must then outlast the replacement of a machine.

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

GUIDE = page.ROOT / "docs/operating/production.md"
PACKAGING = page.ROOT / "packaging"
INSTALL = f"""
ip route add default dev eth0
mkdir -p /run/systemd/system /etc/systemd/system
rm -rf /etc/nomad.d
cp -r {PACKAGING}/debian/nomad.d /etc
sed '1,/END_OF_GUARDS/d; /^END_OF_GUARDS/,$d' {PACKAGING}/debian/nomad.postinst >/etc/nomad.d/guards.hcl
cp {PACKAGING}/debian/nomad.nomad.service /etc/systemd/system/nomad.service
echo 'nameserver 127.0.0.1' >/etc/resolv.new && mv /etc/resolv.new /etc/resolv.conf
cat >build/release/bin/systemctl <<'END'
#!/bin/sh -e
[ "$*" = "--quiet enable --now nomad.service" ]
nomad agent -config /etc/nomad.d >>~/journal 2>&1 &
END
chmod +x build/release/bin/systemctl
"""
TRAFFIC = "while sleep 0.2; do curl -sS -m 10 http://10.0.0.13/; done >~/answers 2>&1 &"


def replacement() -> list[page.Command]:
    """Returns the steps that replace node-3 as docs/operating/maintenance.md says, and then visit the shop there."""
    return [page.Command(0, "node-1", "nomad cluster leave node-3", ["...", "Removed node-3 and revoked its key", "..."]),
            page.Command(0, "node-1", "nomad cluster token create -server", []),
            page.Command(0, "node-3", "nomad cluster join -server", []),
            page.Command(0, "node-1", "nomad operator autopilot health", ["Healthy: true", "FailureTolerance: 1", "..."]),
            page.Command(0, "node-1", "curl -s http://10.0.0.13/", ["shop v2, orders: 1"])]


def run(machine: machines.Machine, command: str) -> str:
    code, printed = machine.type(command)
    assert code == 0, f"{command}\n{printed}"
    return printed


class Operator(examples_test.Reader):
    """Also does what the page says in prose: installs the package, enters tokens, and loses a machine."""

    token = ""

    def machine(self, name: str) -> machines.Machine:
        if name not in self._machines:
            new = super().machine(name)
            new.patience = 180  # for a whole deployment
            run(new, f"(set -e{INSTALL})")
        return self._machines[name]

    def do(self, step: page.File | page.Command) -> str:
        assert isinstance(step, page.Command)
        step.text = step.text.replace("/usr/share/nomad", str(PACKAGING))
        if step.text.startswith("nomad cluster join"):
            step.text += f" <<<{self.token}"
        if step.text.startswith("nomad cluster leave"):
            self._lose(step.text.split()[-1])
        wrong = self._update(step) if "release=v2" in step.text else super().do(step)
        if token := re.search(r"nomad1\.\S+", self.machine(step.machine).last_output):
            self.token = token[0]
        return wrong

    def _update(self, step: page.Command) -> str:
        customer = self.machine("node-2")
        run(customer, TRAFFIC)
        wrong = super().do(step)
        answers = set(run(customer, "kill $!; cat ~/answers").splitlines())
        return wrong or ("" if answers == {"shop v1, orders: 1", "shop v2, orders: 1"} else f"the shop answered {answers}")

    def _lose(self, name: str) -> None:
        self._machines.pop(name).destroy()
        self._folder /= "replacement"

    def diagnosis(self) -> str:
        return "".join(machine.type("hostname; tail -n 15 ~/journal /var/lib/nomad/alloc/*/alloc/logs/*.stderr.0")[1]
                       for machine in self.all_machines())


def main() -> int:
    isolate_or_skip()
    machines.make_network()
    folder = pathlib.Path(tempfile.mkdtemp(prefix="nomad-docs-"))
    try:
        operator = Operator(GUIDE, folder)
        for step in (*page.steps(GUIDE), *replacement()):
            begun = time.monotonic()
            wrong = operator.do(step)
            print(f"{GUIDE.name}:{step.line}: {step.text}  [{time.monotonic() - begun:.1f} s]", flush=True)
            if wrong:
                print(wrong, operator.diagnosis(), sep="\n")
                return 1
    finally:
        support.remove_folder(folder)
    return 0


if __name__ == "__main__":
    sys.exit(main())
