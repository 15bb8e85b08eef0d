"""Plays an outage in the simulator, and reads its length from the run's event log and report."""

import json
import pathlib
import re
import subprocess
import tempfile

import support
import website
from outage_rows import AFTERMATH, BACKLOG, LATE, VISITORS
from secure_cluster import SHAPES
from visitor import PAUSE

BEGIN, LENGTH = 60, 120  # seconds; the length is that of a fault that outlasts the measurement
SEEDS = 8
SERVERS = {"combined": ("10.1.0.1", "10.1.0.2"), "separate": ("10.0.0.1", "10.0.0.2")}  # the first two
LIST, PEERS = "service info -serving pool", "operator raft list-peers -stale"
WAYS = [(service, way) for service in website.BALANCED for way in ("balancer", "template")]
WAYS += [(service, "dns") for service in website.PORTS]


def victims_of(outage):
    names = SHAPES[outage.shape]
    if outage.victim in ("leader", "follower"):
        return [names[0], *{"": [], "leader": [names[1]], "follower": [names[2]]}[outage.other_end]]
    return list(names) if outage.victim == "all" else [outage.victim]


def sound_of(outage):
    return [name for name in SHAPES[outage.shape] if name not in victims_of(outage) or outage.victim == "all"]


def fault_of(outage):
    """Returns entries of the timeline."""
    victims, when = victims_of(outage), {"at": f"{BEGIN}s"} | ({"for": f"{outage.lasts}s"} if outage.lasts else {})
    if outage.fault == "blackout":
        return [when | {"power_loss": victims[0]}, when | {"power_loss": " + ".join(sound_of(outage)), "for": "1s"}]
    if outage.fault in ("partition", "cut_link"):
        return [when | {"partition": " | ".join([*victims, "rest"][:2])}]
    return [when | {outage.fault: " + ".join(victims)}]


def visitors_of(outage):
    machines = SHAPES[outage.shape] if outage.lasts and not outage.other_end else sound_of(outage)
    return {f"{service}-by-{way}": {"service": service, "via": way, "job": "balancer" if way == "balancer" else "visitor",
                                    "on": [name for name in machines if "client" in name],
                                    "every": f"{PAUSE}s", "from": f"{BEGIN - 1}s"} for service, way in WAYS}


def scenario_of(outage):
    sound, jobs = sound_of(outage), website.jobs("/evidence")
    leader = SERVERS[outage.shape][outage.victim == "follower"]
    # The range varies the time between the last heartbeat and the fault.
    timeline = [{"at": "12s..15s", "run": name} for name in jobs if name != "visitor" or outage.has_visitors]
    timeline += [{"at": "25s", "operator": f"operator raft transfer-leadership -peer-address {leader}:4647"}, *fault_of(outage)]
    if outage.lasts:
        timeline.append({"at": f"{BEGIN}.1s", "operator": "var put -force nomad/jobs edition=2", "on": sound[-1],
                         "may_fail": True})
    if outage.drains:
        timeline.append({"at": f"{BEGIN}.01s", "drain": outage.victim, "deadline": "1h"})
    if "work" in outage.figures:
        timeline.append({"at": f"{BEGIN}s..{BEGIN + 1}s", "times": BACKLOG, "operator": "var put -force a b=c", "on": "leader"})
        timeline.append({"at": f"{BEGIN + 1}s", "operator": "job run -detach late", "on": "leader"})
    commands = [(f"var put -force {name} a=b", name) for name in sound] * ("writes" in outage.figures)
    commands += [(LIST, sound[0])] * ("unlisted" in outage.figures) + [(PEERS, "server-1")] * ("votes" in outage.figures)
    timeline += [{"every": "250ms", "from": f"{BEGIN}.01s", "to": f"{BEGIN + 20}s", "operator": command, "on": agent,
                  "may_fail": True, "show": True} for command, agent in commands]
    client = {"dns": {"enabled": True}} | ({"stop_grace": "5m"} if outage.is_managed else {})
    cluster = {"servers": 3, "clients": sum("client" in name for name in SHAPES[outage.shape]), "shape": outage.shape,
               "tls": True, "acls": True, "config": {"client": client}}
    return {"cluster": cluster, "files": jobs | {"late": LATE}, "variables": {"nomad/jobs": {"edition": "1"}},
            "tasks": {"balancer": {"handles": [website.RELOAD]}},
            "visitors": visitors_of(outage) if outage.has_visitors else {}, "timeline": timeline,
            "until": f"{BEGIN + (outage.lasts + AFTERMATH if outage.lasts else LENGTH)}s", "settle": "5m"}


def events_of(log):
    """Returns (seconds since the fault, text with the command's output) for what happened during the fault."""
    events = []
    for minutes, seconds, text in re.findall(r"^ +(\d+)m([\d.]+)s +(.*)", log, re.MULTILINE):
        if text.startswith("|"):
            events[-1][1] += text
        else:
            events.append([int(minutes) * 60 + float(seconds) - BEGIN, text])
    return [(at, text) for at, text in events if 0 <= at < LENGTH]


def figures_of(outage, log, visitors):
    def first(beginning, without="\0"):
        return next((at for at, text in events if text.startswith(beginning) and without not in text), float("inf"))
    events, sound, address = events_of(log), sound_of(outage), SERVERS[outage.shape][0]
    was_hit = "client-1" not in sound or first("job db:") < LENGTH
    figures = {"writes": max(first(f"nomad var put -force {name} a=b: exit code 0") for name in sound),
               "service": first("job db: 1 of 1 running") if was_hit else 0,
               "unlisted": first(f"nomad {LIST}: exit code 0", without=address),
               "work": first("job late: 1 of 1 running"),
               "votes": first(f"nomad {PEERS}: exit code 0", without=address)}
    began = BEGIN + (next(at for at, text in events if "is elected leader" in text) if outage.fault == "blackout" else 0)
    for name, services in VISITORS.items():
        failing = [one for key, one in visitors.items() if key.partition("-")[0] in services and one["failed_seconds"]]
        figures[f"{name}_last"] = max((max(PAUSE, one["last_failure_seconds"] - began) for one in failing), default=0)
        figures[f"{name}_failed"] = max((one["failed_seconds"] for one in failing), default=0)
    return figures


def forecast(outage):
    """Returns the figures of each run."""
    runs = []
    with tempfile.TemporaryDirectory() as folder:
        scenario, report = pathlib.Path(folder, "outage.yaml"), pathlib.Path(folder, "report.json")
        scenario.write_text(json.dumps(scenario_of(outage)))
        for seed in range(1, SEEDS + 1):
            done = subprocess.run([support.SIMULATOR, "run", scenario, f"--seed={seed}", f"--save={folder}", "--shrink-time=0",
                                   f"--json={report}"], capture_output=True, text=True)
            assert done.returncode == 0, done.stdout[-2000:] + done.stderr
            runs.append(figures_of(outage, done.stdout, json.loads(report.read_text())["scenarios"][0].get("visitors", {})))
    if outage.shape == "separate" and outage.victim in ("leader", "follower"):
        # A scenario cannot choose a client's server, so only the longest run counts.
        return [{figure: max(run[figure] for run in runs) for figure in outage.figures}]
    return runs
