"""Three servers as real processes under load, their leader killed again and again: how long nobody's write is answered,
and whether all that was acknowledged is there at the end."""
import statistics
import sys
import tempfile
import threading
import time

import agents
import beside
import cluster
from programs import Failed
from table import Row

COMMAND = "scripts/benchmarks failover"
KILLS = 50
OTHER_KILLS = 7  # each takes HashiCorp's Nomad several seconds
WRITERS = 4
BETWEEN_SECONDS = 0.5  # of writes with all servers there, before the next kill
LEVEL = 500            # entries: who is further behind than that still catches up after its restart
WHAT = f"leader killed (-9) under load to the next write answered, default settings: median of {KILLS}"


class Writer(threading.Thread):
    """Registers one job after the other with whatever server answers; remembers what was acknowledged, and when."""

    def __init__(self, number, servers, stop):
        super().__init__(daemon=True)
        self.number, self.servers, self.stop = number, servers, stop
        self.acknowledged = []  # (asked, answered, job)

    def run(self):
        count, at = 0, self.number
        while not self.stop.is_set():
            name, asked = f"writer-{self.number}-{count}", time.monotonic()
            if cluster.register(self.servers[at % len(self.servers)], name, timeout=2.0):
                self.acknowledged.append((asked, time.monotonic(), name))
                count += 1
            else:
                at += 1  # it may have been done all the same: the same name again is the same job
                time.sleep(0.001)


def first_after(writers, moment):
    """Milliseconds until the first answer to a write that was asked for after the kill."""
    deadline = moment + agents.PATIENCE_SECONDS
    while time.monotonic() < deadline:
        # One that was asked before may have been done by the leader that is dead.
        times = [answered for writer in writers for asked, answered, _ in writer.acknowledged[-200:] if asked > moment]
        if times:
            return (min(times) - moment) * 1e3
        time.sleep(0.0005)
    raise Failed(f"no write succeeded within {agents.PATIENCE_SECONDS} s of the leader's death")


def applied(server):
    status, agent = server.ask("GET", "/v1/agent/self", timeout=1.0)
    return int(agent["stats"]["raft"]["applied_index"]) if status == 200 else -1


def level(servers):
    """All are in use again: with one that still catches up, a majority of three waits for it, not for the election."""
    counts = [applied(server) for server in servers]
    return min(counts) >= max(counts) - LEVEL


def kill_leader(servers, writers):
    leader = cluster.leader_of(servers)
    if leader is None:
        raise Failed("the servers were not ready for another round")
    leader.kill()
    gap = first_after(writers, time.monotonic())
    leader.start()
    agents.wait_until(servers, "the killed server to come back", lambda: cluster.whole(servers))
    agents.wait_until(servers, "all servers to have applied what there is", lambda: level(servers))
    time.sleep(BETWEEN_SECONDS)
    return gap


def missing(servers, names):
    """Acknowledged jobs that a server does not know."""
    out = []
    for server in servers:
        status, jobs = server.ask("GET", "/v1/jobs?stale&prefix=writer-", timeout=60.0)
        if status != 200:
            raise Failed(f"{server.name} does not list its jobs")
        known = {job["ID"] for job in jobs}
        out += [f"{name} on {server.name}" for name in names if name not in known]
    return out


def gaps_after_kills(nomad, folder, kills):
    """The sorted milliseconds without a write after each kill, and the number of acknowledged writes."""
    servers = cluster.make(nomad, tempfile.mkdtemp(dir=folder))
    stop = threading.Event()
    writers = [Writer(number, servers, stop) for number in range(WRITERS)]
    try:
        for server in servers:
            server.start()
        agents.wait_until(servers, "a leader of three voters", lambda: cluster.whole(servers))
        for writer in writers:
            writer.start()
        time.sleep(BETWEEN_SECONDS)
        gaps = []
        for kill in range(kills):
            gaps.append(kill_leader(servers, writers))
            print(f"failover: {kill + 1} of {kills} kills, {gaps[-1]:.0f} ms", file=sys.stderr, flush=True)  # it takes minutes
        gaps.sort()
        stop.set()
        for writer in writers:
            writer.join()
        names = [name for writer in writers for _, _, name in writer.acknowledged]
        agents.wait_until(servers, "every acknowledged write on every server", lambda: not missing(servers, names))
        return gaps, len(names)
    finally:
        stop.set()
        for server in servers:
            server.kill()


def measure(nomad, folder, others=()):
    try:
        gaps, writes = gaps_after_kills(nomad, folder, KILLS)
    except (Failed, OSError) as failure:
        return [Row(WHAT, COMMAND, note=str(failure))]
    note = (f"99 % {gaps[int(len(gaps) * 0.99)]:.0f} ms, least {gaps[0]:.0f} ms; all of {writes:,} acknowledged writes "
            "are on every server")
    ours = Row(WHAT, COMMAND, value=statistics.median(gaps), unit="ms", less_is_better=True, note=note)
    if not others:
        return [ours]
    figure = beside.Figure(f"... against the median of {OTHER_KILLS} kills", "ms")
    try:
        theirs = [statistics.median(gaps_after_kills(other, folder, OTHER_KILLS)[0]) for other in others]
    except (Failed, OSError) as failure:
        return [ours, Row(figure.what, COMMAND, note=str(failure))]
    return [ours, beside.row_of(figure, COMMAND, ours.value, theirs)]
