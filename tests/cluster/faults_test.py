"""Runs real clusters under faults that a seed draws, and judges them from outside. README.md has the variables."""

import dataclasses
import os
import random
import subprocess
import sys
import time
from collections.abc import Callable

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

import faults  # noqa: E402
import hosts  # noqa: E402
import namespaces  # noqa: E402
import skips  # noqa: E402
import support  # noqa: E402
from leaks import Leaks  # noqa: E402
from logs import Logs  # noqa: E402
from managed_cluster import ManagedCluster  # noqa: E402
from secure_cluster import SecureCluster  # noqa: E402
from tasks import Causes, Dispatches, Services  # noqa: E402
from users import Ledger, Registers, working  # noqa: E402

SEED = int(os.environ.get("CLUSTER_SEED") or os.environ.get("NOMAD_SAMPLE") or 11)  # its first faults are many and short
SECONDS = float(os.environ.get("CLUSTER_SECONDS") or 150)
RELEASE = os.environ.get("RELEASE_NOMAD_BIN")
NEVER = float("inf")
SHORT, LONG = (1, 4), (12, 40)  # how long a fault lasts: well within the heartbeat's grace period, or beyond it
SILENT = 6


@dataclasses.dataclass
class Kind:
    fault: Callable
    ends_tasks_after: float = NEVER  # seconds
    restarts: bool = False
    who: tuple = ("leader", "1 random server", "1 random client")
    options: dict = dataclasses.field(default_factory=dict)


KINDS = [
    Kind(faults.crash, SILENT, restarts=True),
    Kind(faults.power_loss, 0, restarts=True),
    Kind(faults.new_address, 0, restarts=True),
    Kind(faults.upgrade, restarts=True, who=("all",)),
    Kind(faults.pause, SILENT),
    *(Kind(faults.partition, SILENT, options={"sides": sides}) for sides in ("it | rest", "it -> rest", "rest -> it")),
    Kind(faults.forget_connections, who=("all", "leader", "1 random client")),
    Kind(faults.flaky, options={"bandwidth": "1mbit"}),
    Kind(faults.disk_full),
    Kind(faults.disk_hang),
    Kind(faults.expired_certificate, SILENT),
]
BLACKOUT = Kind(faults.power_loss, 0, restarts=True, who=("servers",))  # only this shows whether servers sync


def drawn(chance, is_managed):
    """Yields each kind once before any comes again."""
    kinds = [kind for kind in KINDS if not is_managed or kind.fault is not faults.expired_certificate]
    if is_managed:
        yield Kind(faults.new_authority)
    elif RELEASE:
        yield next(kind for kind in KINDS if kind.fault is faults.upgrade)
    while True:
        yield BLACKOUT
        yield from chance.sample(kinds, len(kinds))


class FaultsTest(hosts.HostsTest):
    def test_combined(self):
        self.play("combined")

    def test_separate(self):
        self.play("separate")

    def test_managed(self):
        self.play("combined", is_managed=True)

    def play(self, shape, is_managed=False):
        print(f"\nCLUSTER_SEED={SEED}", flush=True)
        chance, users_chance = random.Random(f"{shape} {SEED}"), random.Random(SEED)
        form, program = (ManagedCluster, support.NOMAD) if is_managed else (SecureCluster, RELEASE or support.NOMAD)
        self.cluster = cluster = form(self, shape, program, records=True)
        # ThreadSanitizer's shadow memory is several times the agent's own.
        leaks = Leaks(cluster, judges_memory="TSAN_OPTIONS" not in os.environ)
        self.causes = Causes()
        self.services, ledger = Services(cluster, self.causes), Ledger(cluster, users_chance)
        users = [ledger, Registers(cluster, users_chance), self.services, Dispatches(cluster, self.causes, users_chance)]
        self.services.wait_for_counts()
        began = time.monotonic()
        with working([step for user in users for step in user.steps]) as check_users:
            for kind in drawn(chance, is_managed):
                if (share := (time.monotonic() - began) / SECONDS) > 1:
                    break
                if kind.restarts and share > 2 / 3:
                    continue  # a restart hides a leak
                time.sleep(chance.uniform(1, 3))
                cluster.servers[0].request("PUT", "/v1/system/gc")  # or finished dispatches would count as a leak
                leaks.judge_memory()
                self.inject(kind, chance)
                check_users()
                ledger.judge_writes()
                self.services.judge()
        for one in (*users, leaks):
            support.tell(one.judge())
        self.replay()

    def inject(self, kind, chance):
        cluster, who = self.cluster, chance.choice(kind.who)
        victims = {"leader": [cluster.leader()], "1 random server": [chance.choice(cluster.servers)],
                   "1 random client": [chance.choice(cluster.clients)], "servers": cluster.servers, "all": cluster.machines}[who]
        seconds = chance.uniform(*chance.choice((SHORT, SHORT, LONG)))
        print(f"{time.strftime('%T')} {kind.fault.__name__}: {who} ({', '.join(machine.name for machine in victims)})",
              *kind.options.values(), f"for {seconds:.1f} s", flush=True)
        began, logs = time.time(), Logs(cluster)
        with kind.fault(cluster, victims, **kind.options):
            time.sleep(seconds)
        healed = time.time()
        cluster.wait_until_sound()
        self.services.wait_for_counts()
        if healed - began >= kind.ends_tasks_after:
            cluster.wait_for_heartbeats(victims, healed)
            self.services.wait_for_counts()
            self.causes.add(victims, began, time.time())
        if kind.fault is not faults.upgrade:  # an earlier release has other logs
            logs.judge(kind.fault.__name__, victims, has_lasted=seconds >= LONG[0])
        print(f"         recovered after {time.time() - healed:.1f} s", flush=True)

    def replay(self):
        for machine in self.cluster.machines:
            machine.stop()
            self.assertNotIn("ThreadSanitizer", machine.output(), machine.name)
        recordings = [machine.recordings[-1] for machine in self.cluster.machines]
        done = subprocess.run([support.SIMULATOR, "replay", *recordings], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
