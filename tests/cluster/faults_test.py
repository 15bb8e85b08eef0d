"""Runs real clusters under faults that a seed draws, and judges them from outside. README.md has the variables."""

import contextlib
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
from visits import Visits  # noqa: E402
from website import Website  # noqa: E402

SEED = int(os.environ.get("CLUSTER_SEED") or os.environ.get("NOMAD_SAMPLE") or 1287)  # its first faults are of many kinds
SECONDS = float(os.environ.get("CLUSTER_SECONDS") or 150)
RELEASE = os.environ.get("RELEASE_NOMAD_BIN")
NEVER = float("inf")
SHORT, LONG = (1, 4), (12, 40)  # how long a fault lasts: well within the heartbeat's grace period, or beyond it
SILENT = 6
OVERLAPS = 1 / 3  # the share of faults during which another begins


@dataclasses.dataclass
class Kind:
    fault: Callable
    ends_tasks_after: float = NEVER  # seconds; visitors may notice only a fault that can end tasks
    restarts: bool = False
    who: tuple = ("leader", "1 random server", "1 random client")
    options: dict = dataclasses.field(default_factory=dict)
    lengths: tuple = (SHORT, SHORT, LONG)


# These can also begin during another fault, on other machines. They need nothing of the cluster, and keep its networks.
SECOND_KINDS = [
    Kind(faults.crash, SILENT, restarts=True),
    Kind(faults.pause, SILENT),
    *(Kind(faults.partition, SILENT, options={"sides": sides}) for sides in ("it | rest", "it -> rest", "rest -> it")),
    Kind(faults.flaky, options={"bandwidth": "1mbit"}),
    Kind(faults.disk_full),
    Kind(faults.disk_hang),
]
KINDS = [
    *SECOND_KINDS,
    Kind(faults.stop_agent, restarts=True, lengths=(SHORT, LONG)),
    Kind(faults.power_loss, 0, restarts=True),
    Kind(faults.blackout, 0, restarts=True, who=("1 random server", "1 random client"), lengths=((30, 40),)),
    Kind(faults.new_address, 0, restarts=True),
    Kind(faults.upgrade, restarts=True, who=("all",)),
    Kind(faults.cut_link, who=("leader + 1 random follower", "followers"), options={"only_agents": True}, lengths=(LONG,)),
    Kind(faults.forget_connections, who=("all", "leader", "1 random client")),
    Kind(faults.disk_full, who=("all",)),
    Kind(faults.disk_hang, who=("all",)),
    Kind(faults.expired_certificate, SILENT),
]
SERVERS_LOSE_POWER = Kind(faults.power_loss, 0, restarts=True, who=("servers",))  # this shows whether servers sync


@dataclasses.dataclass
class Fault:
    kind: Kind
    who: str
    seconds: float
    victims: list = dataclasses.field(default_factory=list)
    began: float = 0
    in_force: float = 0
    healed: float = 0

    def __str__(self):
        return " ".join([f"{self.kind.fault.__name__}: {self.who} ({', '.join(machine.name for machine in self.victims)})",
                         *(f"{key}={value}" for key, value in self.kind.options.items()), f"for {self.seconds:.1f} s"])


def drawn(chance, is_managed):
    """Yields a fault, or two that overlap. Each kind comes first once before any comes again."""
    def draw(kind):
        return Fault(kind, chance.choice(kind.who), chance.uniform(*chance.choice(kind.lengths)))

    kinds = [kind for kind in KINDS if not is_managed or kind.fault is not faults.expired_certificate]
    if is_managed:
        yield [draw(Kind(faults.new_authority))]
    elif RELEASE:
        yield [draw(next(kind for kind in KINDS if kind.fault is faults.upgrade))]
    while True:
        yield [draw(SERVERS_LOSE_POWER)]
        for first in map(draw, chance.sample(kinds, len(kinds))):
            if first.who != "all" and first.kind.fault is not faults.blackout and chance.random() < OVERLAPS:
                yield [first, Fault(chance.choice(SECOND_KINDS), "another machine", first.seconds * chance.uniform(0.3, 0.9))]
            else:
                yield [first]


class FaultsTest(hosts.HostsTest):
    def test_combined(self):
        self.play("combined")

    def test_separate(self):
        self.play("separate")

    def test_managed(self):
        self.play("combined", is_managed=True)

    def play(self, shape, is_managed=False):
        print(f"\nCLUSTER_SEED={SEED}", flush=True)
        self.chance, users_chance, self.is_managed = random.Random(f"victims {SEED}"), random.Random(SEED), is_managed
        form, program = (ManagedCluster, support.NOMAD) if is_managed else (SecureCluster, RELEASE or support.NOMAD)
        self.cluster = cluster = form(self, shape, program, records=True)
        # ThreadSanitizer's shadow memory is several times the agent's own.
        leaks = Leaks(cluster, judges_memory="TSAN_OPTIONS" not in os.environ)
        self.causes, self.website = Causes(), Website(cluster)
        self.visits = Visits(self.website)
        services, ledger = Services(self.website, self.causes), Ledger(cluster, users_chance)
        users = [ledger, Registers(cluster, users_chance), services, Dispatches(cluster, self.causes, users_chance)]
        began = time.monotonic()
        with working([step for user in users for step in user.steps]) as check_users:
            for together in drawn(random.Random(f"{shape} {SEED}"), is_managed):
                if (share := (time.monotonic() - began) / SECONDS) > 1:
                    break
                if any(fault.kind.restarts for fault in together) and share > 2 / 3:
                    continue  # a restart hides a leak
                time.sleep(self.chance.uniform(0, 2))
                cluster.servers[0].request("PUT", "/v1/system/gc")  # or finished dispatches would count as a leak
                leaks.judge_memory()
                self.inject(together)
                check_users()
                ledger.judge_writes()
                self.visits.judge()
                services.judge()
        for one in (self.visits, *users, leaks):
            support.tell(one.judge())
        self.replay()

    def choose_victims(self, together):
        cluster, pick, leader = self.cluster, self.chance.choice, self.cluster.leader()
        followers = [server for server in cluster.servers if server is not leader]
        first = together[0]
        first.victims = {"leader": [leader], "1 random server": [pick(cluster.servers)], "servers": cluster.servers,
                         "1 random client": [pick(cluster.clients)], "all": cluster.machines, "followers": followers,
                         "leader + 1 random follower": [leader, pick(followers)]}[first.who]
        for second in together[1:]:
            second.victims = [pick(cluster.others(first.victims))]
        # Outside of managed clusters, only the leader's machine gets more time than its heartbeat.
        if first.kind.fault is faults.stop_agent and not self.is_managed and first.victims != [leader]:
            first.kind = dataclasses.replace(first.kind, ends_tasks_after=SILENT)

    @contextlib.contextmanager
    def in_force(self, fault):
        print(time.strftime("%T"), fault, flush=True)
        fault.began = time.time()
        with fault.kind.fault(self.cluster, fault.victims, **fault.kind.options):
            fault.in_force = time.time()
            self.website.change_templates(self.chance.choice(self.cluster.others(fault.victims) or fault.victims))
            yield
            time.sleep(max(0, fault.in_force + fault.seconds - time.time()))
        fault.healed = time.time()

    def inject(self, together):
        """The second fault begins and ends while the first is in force."""
        cluster, first = self.cluster, together[0]
        self.choose_victims(together)
        victims = [machine for fault in together for machine in fault.victims]
        is_blackout = first.kind.fault is faults.blackout
        times = self.visits.times_for(victims, in_blackout=is_blackout)
        # The manual's times are this release's. Until 0.5.0, a stopped agent's tasks resolve no service.
        had_earlier_release, logs = any(machine.program != support.NOMAD for machine in victims), Logs(cluster)
        with self.in_force(first):
            for second in together[1:]:
                time.sleep((first.seconds - second.seconds) / 2)
                with self.in_force(second):
                    pass
        cluster.wait_until_sound()
        recovered = time.time()
        self.website.wait_for_counts()
        for fault in together:
            if fault.healed - fault.began >= fault.kind.ends_tasks_after:
                hit = cluster.machines if is_blackout else fault.victims
                cluster.wait_for_heartbeats(hit, first.healed)
                self.website.wait_for_counts()
                if fault.kind.fault is faults.new_address:  # a task that is being replaced for it still counts as running
                    self.visits.wait_until_served()
                self.causes.add(hit, fault.began, time.time())
        self.visits.wait_until_served()
        if had_earlier_release or any(fault.kind.ends_tasks_after < NEVER for fault in together):
            # A machine with a fault cannot follow the lists. Nor can any other while two faults may cost the quorum.
            behind = cluster.machines if len(together) > 1 or first.who == "servers" else victims
            spared = "balancer" if first.kind.fault is faults.upgrade else ""
            self.visits.excuse(behind, times, first.began, counted_from=recovered, except_way=spared)
            self.visits.excuse(cluster.others(behind), times, first.began, counted_from=first.in_force, except_way=spared)
        if first.kind.fault is not faults.upgrade:  # an earlier release has other logs
            logs.judge(first.kind.fault.__name__, victims, has_lasted=first.seconds >= LONG[0])
        print(f"         recovered after {time.time() - first.healed:.1f} s", flush=True)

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
