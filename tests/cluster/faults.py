"""The faults, named as in the scenario language. Each is a context that takes the cluster and a list of its machines."""

import contextlib
import errno
import itertools
import os
import signal
import time

import support
from machine import output_of
from secure_cluster import eventually

AGENT_PORTS = range(4646, 4649)
_tables = itertools.count()  # faults may overlap, so each has its own


@contextlib.contextmanager
def _dropping(rules):
    """`rules` has nftables matches by machine. Packets are dropped on arrival, because a sender would get an error."""
    table = f"ip fault{next(_tables)}"
    for machine, matches in rules.items():
        machine.in_network("nft", f"add table {table}; add chain {table} in {{ type filter hook prerouting priority -300; }}"
                           + "".join(f"; add rule {table} in {match} drop" for match in matches))
    yield
    for machine in rules:
        machine.in_network("nft", f"delete table {table}")


@contextlib.contextmanager
def stop_agent(cluster, victims):
    for machine in victims:
        machine.stop()
    yield
    for machine in victims:
        machine.start()


@contextlib.contextmanager
def crash(cluster, victims):
    for machine in victims:
        machine.crash()
    yield
    for machine in victims:
        machine.start()


@contextlib.contextmanager
def pause(cluster, victims):
    for machine in victims:
        machine.signal(signal.SIGSTOP)
    try:
        yield
    finally:
        for machine in victims:
            machine.signal(signal.SIGCONT)


@contextlib.contextmanager
def power_loss(cluster, victims):
    for machine in victims:
        machine.cut_power()
    yield
    for machine in victims:
        machine.power_off()
        machine.boot()


@contextlib.contextmanager
def blackout(cluster, victims):
    """All machines lose power, and all but the victims return. The context begins with their first leader."""
    rest = cluster.others(victims)
    with power_loss(cluster, victims):
        with power_loss(cluster, rest):
            time.sleep(1)
        eventually(next(machine for machine in rest if machine.is_server).leader, "there is a leader")
        yield


def cut_link(cluster, victims, only_agents=False):
    """A partition between two machines, which all others still reach. With `only_agents`, their tasks still reach each other."""
    ports = f"{AGENT_PORTS[0]}-{AGENT_PORTS[-1]}"
    matches = [f"meta l4proto {{ tcp, udp }} th {end} {ports}" for end in ("sport", "dport")] if only_agents else [""]
    return _dropping({machine: [f"ip saddr {other.ip} {match}" for match in matches]
                      for machine, other in itertools.permutations(victims)})


def partition(cluster, victims, sides="it | rest"):
    """The test itself reaches both sides."""
    rest, rules = cluster.others(victims), {}
    if sides != "it -> rest":
        rules |= {machine: [f"ip saddr {other.ip}" for other in rest] for machine in victims}
    if sides != "rest -> it":
        rules |= {machine: [f"ip saddr {other.ip}" for other in victims] for machine in rest}
    return _dropping(rules)


def forget_connections(cluster, victims):
    """Only those of agents, because a visitor's connection is too short to be forgotten."""
    rules = {}
    for machine in cluster.machines:
        peers = {other.ip for other in (cluster.others([machine]) if machine in victims else victims)}
        for line in machine.in_network("ss", "-Htn", "state", "established").splitlines():
            (_, port), (peer, peer_port) = (end.rsplit(":", 1) for end in line.split()[2:4])
            peer = peer.removeprefix("[::ffff:").rstrip("]")
            if peer in peers and (int(port) in AGENT_PORTS or int(peer_port) in AGENT_PORTS):
                rules.setdefault(machine, []).append(f"ip saddr {peer} tcp sport {peer_port} tcp dport {port}")
    assert rules, "there are connections to forget"
    return _dropping(rules)


@contextlib.contextmanager
def flaky(cluster, victims, bandwidth="1mbit"):
    def change(verb, *limit):
        for machine in victims:
            output_of("tc", "qdisc", verb, "dev", machine.name, "root", *limit)
            machine.in_network("tc", "qdisc", verb, "dev", "eth0", "root", *limit)
    change("add", "tbf", "rate", bandwidth, "burst", "8kb", "latency", "400ms")
    yield
    change("delete")


def _fill(path):
    with open(path, "ab") as file:
        size = 1 << 30
        while size >= 4096:
            try:
                os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, size)
            except OSError as error:
                if error.errno != errno.ENOSPC:
                    raise
                size //= 8


@contextlib.contextmanager
def disk_full(cluster, victims):
    for machine in victims:
        _fill(machine.disk / "filler")
        output_of("sync", "--file-system", machine.disk)  # this frees the blocks of deleted files
        _fill(machine.disk / "filler")
    yield
    for machine in victims:
        (machine.disk / "filler").unlink()


@contextlib.contextmanager
def disk_hang(cluster, victims):
    with contextlib.ExitStack() as thaw:  # nothing can kill a process that waits for a frozen disk
        for machine in victims:
            assert machine.disk.stat().st_dev != os.stat(machine.image).st_dev, "only the machine's own disk is frozen"
            output_of("fsfreeze", "--freeze", machine.disk)
            thaw.callback(output_of, "fsfreeze", "--unfreeze", machine.disk)
        yield


@contextlib.contextmanager
def new_authority(cluster, victims):
    """Replaces the CA of a managed cluster. The test's own requests keep trusting only the first one."""
    victims[0].put("/v1/cluster/ca/rotate")
    yield


@contextlib.contextmanager
def expired_certificate(cluster, victims):
    """Open connections outlive a certificate, so they are forgotten too. Scenarios do not have this fault."""
    def reload(expires_at):
        for machine in victims:
            cluster.give_certificate(machine, expires_at)
            machine.signal(signal.SIGHUP)
    reload(time.time() + 2)
    time.sleep(3)
    with forget_connections(cluster, victims):
        yield
    reload(None)


@contextlib.contextmanager
def new_address(cluster, victims):
    for machine in victims:
        machine.move(11 + (machine.number - 1) % 240)
        machine.crash()
        cluster.publish_addresses()
        machine.start()
    yield


@contextlib.contextmanager
def upgrade(cluster, victims):
    """Restarts the agents one at a time with the program under test."""
    for machine in victims:
        machine.stop()
        machine.program = support.NOMAD
        machine.start()
        cluster.wait_until_sound()
    yield
