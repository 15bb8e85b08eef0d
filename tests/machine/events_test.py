"""Checks that jobs on four task drivers survive a random, seeded series of restarts, reboots and faults.

MACHINE_SEED selects the series, and MACHINE_EVENTS sets its length. With NOMAD_SAMPLE, they default to that seed and to
one round. After each event, the test reads the state from the kernel instead of trusting the agent."""

from __future__ import annotations

import os
import random
import re
import sys

import machine
import skips
from guest import wait_until
from machine import ALLOCS, SECRET, SECRET_TEXT, Job

PORTS = {"raw_exec": 8081, "exec": 8082, "docker": 8083, "podman": 8084}
# The events of one round, which run in random order. Events that take minutes under emulation occur only once per
# round.
ROUND = (["restart_agent", "kill_agent", "reload_systemd"] * 3 + ["step_clock", "replace_job"] * 3
         + ["restart_docker", "restart_podman", "reboot", "reset", "fill_disk"])
SAMPLE = os.environ.get("NOMAD_SAMPLE")
SEED = int(os.environ.get("MACHINE_SEED", SAMPLE or 1))
EVENTS = int(os.environ.get("MACHINE_EVENTS", len(ROUND) if SAMPLE else 100))
MEMORY = str(32 * 2**20)
# The accepted cgroup CPU weights for 100 MHz. Docker and Podman have two values, because container runtimes convert CPU
# shares to weights in different ways.
WEIGHTS = {"raw_exec": {"17"}, "exec": {"17"}, "docker": {"4", "17"}, "podman": {"4", "17"}}
# Prints the guest's tasks, cgroups, mounts and network state. The first word of each line names the kind of item. This
# is a single script, because each command is slow under emulation.
SURVEY = f"""
for pid in $(pgrep -f '^busybox httpd' || true); do
  group=$(cut -d: -f3 /proc/$pid/cgroup) && cd /sys/fs/cgroup${{group%/container}} || continue
  echo task $(tr '\\0' '\\n' </proc/$pid/environ | sed -n 's/^NOMAD_ALLOC_ID=//p') $(cat memory.max cpu.weight || true)
done 2>/dev/null
cd /sys/fs/cgroup
for group in nomad.slice/*.*.scope nomad.slice/*/*.*.scope; do [ ! -d $group ] || echo cgroup $group; done
for group in */docker-*.scope */libpod-[0-9a-f][0-9a-f][0-9a-f]*.scope; do [ ! -d $group ] || echo container $group; done
sed -n 's,^[^ ]* \\(/run/netns/[^ ]*\\) .*,namespace \\1,p; s,^[^ ]* \\([^ ]*/secrets\\) tmpfs .*,memory \\1,p' /proc/mounts
iptables-save -t nat | sed -n 's/^-A CNI-HOSTPORT-DNAT /rule /p'
for port in {" ".join(map(str, PORTS.values()))}; do echo port $port $(wget -q -T 5 -O - http://10.0.2.15:$port/ 2>&1); done
"""
# Searches the disk for the secret. A non-recursive bind mount of / exposes the files hidden under each tmpfs.
FIND_SECRET = f"""
unshare -m sh -c 'mount --make-rprivate /; mount --bind / /mnt; grep -rls {SECRET_TEXT} /mnt/var/lib/nomad /mnt/var/log' || true
"""


def work(driver: str) -> Job:
    """Returns a batch job that never finishes, listens on a port, and exits with 0 on SIGTERM."""
    port = PORTS[driver]
    mode = "host" if driver == "raw_exec" else "bridge"
    return Job(driver, driver, f"trap 'exit 0' TERM INT; cd $NOMAD_TASK_DIR; busybox httpd -f -p {port} & wait", type="batch",
               task='template {\n data = "{{ env \\"NOMAD_ALLOC_ID\\" }}"\n destination = "local/index.html"\n}\n' + SECRET,
               group=f'restart {{\n attempts = 100\n delay = "2s"\n}}\n'
                     f'network {{\n mode = "{mode}"\n port "http" {{ static = {port} }}\n}}')


def alloc_ids(lines: list[str]) -> list[str]:
    return sorted(set(re.findall(r"[0-9a-f]{8}-[0-9a-f-]{27}", "\n".join(lines))))


class EventsTest(machine.TestCase):
    def restart_agent(self) -> None:
        self.machine.run("systemctl restart nomad")

    def kill_agent(self) -> None:
        pid = self.machine.run("systemctl show -P MainPID nomad")
        self.machine.run(f"[ {pid} -gt 1 ]; kill -KILL {pid}")

    def reload_systemd(self) -> None:
        self.machine.run(f"systemctl {self.random.choice(['daemon-reload', 'daemon-reexec'])}")

    def step_clock(self) -> None:
        self.machine.run(f"date -s @$(($(date +%s) + {self.random.choice([-86400, -600, 600, 86400])}))")

    def replace_job(self) -> None:
        driver = self.random.choice(list(PORTS))
        self.machine.stop(driver)
        self.machine.api(f"job/{driver}?purge=true", method="DELETE")
        self.machine.start(work(driver))
        self.allocs[driver] = self.machine.alloc(driver)["ID"]

    def restart_docker(self) -> None:
        self.machine.run("systemctl restart docker")

    def restart_podman(self) -> None:
        self.machine.run("systemctl restart podman.socket podman.service")

    def reboot(self) -> None:
        self.machine.reboot()

    def reset(self) -> None:
        self.machine.reset()

    def fill_disk(self) -> None:
        """Fills the disk, then kills a task and restarts the agent."""
        port = self.random.choice(list(PORTS.values()))
        self.machine.run(f"""
            fallocate -l $(($(stat -f -c '%a * %S' /))) /filler; cat /dev/zero >/filler2 || true
            kill -KILL $(ps -o pid,ppid,args | awk '/ busybox httpd -f -p {port}$/ {{ print $2 }}')
            sleep 5; systemctl restart --no-block nomad; sleep 20; rm /filler /filler2""")

    def problems(self) -> list[str]:
        """Returns the expectations that are not met yet. Fails immediately if a job has ended."""
        for driver, alloc in self.allocs.items():
            status = (self.machine.api(f"allocation/{alloc}") or {}).get("ClientStatus")
            self.assertNotIn(status, ("complete", "failed", "lost"), f"{driver}: {self.machine.events(driver)}")
            if status != "running":
                return [f"{driver} is {status}: {self.machine.events(driver)}"]
        lines = self.machine.run(SURVEY).splitlines()

        def of(kind: str) -> list[str]:
            return [line.removeprefix(kind + " ") for line in lines if line.startswith(kind + " ")]

        def ids(*drivers: str) -> list[str]:
            return sorted(self.allocs[driver] for driver in drivers)

        tasks = {words[0]: words[1:] for words in map(str.split, of("task")) if words}
        limits_hold = all(tasks.get(alloc) in (["max" if driver == "raw_exec" else MEMORY, weight] for weight in WEIGHTS[driver])
                          for driver, alloc in self.allocs.items())
        bridged = ids("exec", "docker", "podman")
        holds = {
            "each task runs once": alloc_ids(of("task")) == ids(*PORTS) and len(of("task")) == len(PORTS),
            "limits hold": limits_hold,
            "ports answer": of("port") == [f"{PORTS[driver]} {self.allocs[driver]}" for driver in PORTS],
            "secrets are in memory": set(ids(*PORTS)) <= set(alloc_ids(of("memory"))),
            "no cgroup is left": alloc_ids(of("cgroup")) == ids("raw_exec", "exec"),
            "no container is left": len(of("container")) == 3,  # two tasks and Docker's pause container
            "no namespace is left": alloc_ids(of("namespace")) == bridged,
            "no packet rule is left": alloc_ids(of("rule")) == bridged,
        }
        wrong = [f"not true: {rule}" for rule, does in holds.items() if not does]
        return wrong and [*wrong, f"allocations: {self.allocs}", *lines]

    def check(self) -> None:
        self.machine.await_node(*PORTS)
        wait_until(lambda: not self.problems(), lambda: "all is well:\n" + "\n".join(self.problems() + [self.machine.journal()]))
        self.assertEqual(self.machine.run(FIND_SECRET), "", "a secret is on the disk")
        keys = " ".join(f"{ALLOCS}/{alloc}/{driver}/secrets/key" for driver, alloc in self.allocs.items())
        self.assertEqual(self.machine.run(f"cat {keys}"), SECRET_TEXT * len(PORTS))

    def test_promises_hold_after_each_event(self) -> None:
        self.random = random.Random(SEED)
        for engine in ("docker", "podman"):
            self.machine.add_engine(engine)
        self.machine.run("systemctl enable --quiet --now nomad")
        self.machine.await_node(*PORTS)
        self.machine.start(*map(work, PORTS))
        self.machine.run("sync")
        self.allocs = {driver: self.machine.alloc(driver)["ID"] for driver in PORTS}
        self.check()
        waiting: list[str] = []
        for number in range(1, EVENTS + 1):
            waiting = waiting or self.random.sample(ROUND, len(ROUND))
            event = waiting.pop()
            print(f"seed {SEED}, event {number}: {event}", file=sys.stderr, flush=True)
            getattr(self, event)()
            self.check()


if __name__ == "__main__":
    skips.main()
