"""Plays an outage in the simulator, and reads its length from the run's event log."""

import json
import re
import subprocess
import tempfile

import support
from outage_rows import BACKLOG, JOBS, OUTAGES
from secure_cluster import SHAPES

BEGIN, END = 60, 120  # seconds
SEEDS = 8  # a scenario cannot choose a client's server, so the longest of these runs counts
FIRST_SERVER, SECOND_SERVER = "10.1.0.1", "10.1.0.2"
LIST, PEERS = "service info -serving pool", "operator raft list-peers -stale"


def scenario_of(fault, sound):
    outage = OUTAGES[fault]
    victim = {"all": "rest", "client-1": "client-1"}.get(outage.victim, "server-1")
    leader = SECOND_SERVER if outage.victim == "follower" else FIRST_SERVER
    timeline = [{"at": "15s", "run": "web"}, {"at": "15s", "run": "pool"},
                {"at": "20s", "operator": f"operator raft transfer-leadership -peer-address {leader}:4647", "may_fail": True},
                {"at": f"{BEGIN}s", fault: f"{victim} | rest" if fault == "partition" else victim}]
    if outage.drains:
        timeline.append({"at": f"{BEGIN}.01s", "drain": victim, "deadline": "1h"})
    if "work" in outage.figures:
        timeline.append({"at": f"{BEGIN}s..{BEGIN + 1}s", "times": BACKLOG, "operator": "var put -force a b=c", "on": "leader"})
        timeline.append({"at": f"{BEGIN + 1}s", "operator": "job run -detach late", "on": "leader"})
    commands = [(f"var put -force {name} a=b", name) for name in sound]
    commands += [(LIST, sound[0])] * ("unlisted" in outage.figures) + [(PEERS, "server-1")] * ("votes" in outage.figures)
    timeline += [{"every": "250ms", "from": f"{BEGIN}.01s", "to": f"{BEGIN + 20}s", "operator": command, "on": agent,
                  "may_fail": True, "show": True} for command, agent in commands]
    clients = sum("client" in name for name in SHAPES[outage.shape])
    return {"cluster": {"servers": 3, "clients": clients, "shape": outage.shape, "tls": True, "acls": True},
            "files": JOBS, "timeline": timeline, "until": f"{END}s", "settle": "5m"}


def events_of(log):
    """Returns (seconds since the fault, text with the command's output) for what happened during the fault."""
    events = []
    for minutes, seconds, text in re.findall(r"^ +(\d+)m([\d.]+)s +(.*)", log, re.MULTILINE):
        if text.startswith("|"):
            events[-1][1] += text
        else:
            events.append([int(minutes) * 60 + float(seconds) - BEGIN, text])
    return [(at, text) for at, text in events if 0 <= at < END - BEGIN]


def figures_of(log, sound):
    def first(beginning, without="\0"):
        return next((at for at, text in events if text.startswith(beginning) and without not in text), float("inf"))
    events = events_of(log)
    was_hit = "client-1" not in sound or first("job web:") < END
    return {"writes": max(first(f"nomad var put -force {name} a=b: exit code 0") for name in sound),
            "service": first("job web: 1 of 1 running") if was_hit else 0,
            "unlisted": first(f"nomad {LIST}: exit code 0", without=FIRST_SERVER),
            "work": first("job late: 1 of 1 running"),
            "votes": first(f"nomad {PEERS}: exit code 0", without=FIRST_SERVER)}


def forecast(fault):
    outage = OUTAGES[fault]
    names = SHAPES[outage.shape]
    sound = [name for name in names if name != (names[0] if outage.victim in ("leader", "follower") else outage.victim)]
    runs = []
    with tempfile.TemporaryDirectory() as folder:
        with open(f"{folder}/outage.yaml", "w", encoding="utf-8") as file:
            json.dump(scenario_of(fault, sound), file)
        for seed in range(1, SEEDS + 1):
            done = subprocess.run([support.SIMULATOR, "run", file.name, f"--seed={seed}", f"--save={folder}", "--shrink-time=0"],
                                  capture_output=True, text=True)
            assert done.returncode == 0, done.stdout[-2000:] + done.stderr
            runs.append(figures_of(done.stdout, sound))
    return {figure: max(run[figure] for run in runs) for figure in outage.figures}
