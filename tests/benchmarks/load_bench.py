#!/usr/bin/env python3
"""Measures CPU, memory and heartbeat latency of three real servers under `nomad-sim load`.

    NOMAD_BIN=build/release/bin/nomad NOMAD_SIM_BIN=build/release/bin/nomad-sim \\
        python3 tests/benchmarks/load_bench.py [--clients N] [--allocs N]

The phases are: clients register; service jobs are placed and become healthy; the cluster idles; a follower is killed
and restarted, then the leader, then all servers; a snapshot is saved and restored through a follower, without an election.
At the end, every node must be ready, every allocation must be
running, no task may have started twice, and no node may have missed a heartbeat. Otherwise the exit code is 1.
"""
import argparse
import contextlib
import json
import math
import os
import signal
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "measure"))
import agents  # noqa: E402
from programs import Failed  # noqa: E402

PATIENCE_SECONDS = 600
SERVER = """
name      = "{name}"
data_dir  = "{folder}/{name}"
bind_addr = "127.0.0.1"
advertise {{
  http = "127.0.0.1"
  rpc  = "127.0.0.1"
  serf = "127.0.0.1"
}}
limits {{
  rpc_max_conns_per_client = 0
}}
server {{
  enabled                   = true
  bootstrap_expect          = 3
  max_heartbeats_per_second = {heartbeats}
  server_join {{
    retry_join     = [{join}]
    retry_interval = "1s"
  }}
}}
"""


def job(name, count, allocs_a_node, **group):
    """Returns a job sized to fill 90 % of the nodes' memory, so that bin packing uses nearly all nodes."""
    task = {"Name": "main", "Driver": "raw_exec", "Config": {"command": "/bin/sleep", "args": ["86400"]},
            "Resources": {"CPU": 10, "MemoryMB": max(10, int(8192 * 0.9 / allocs_a_node))}}
    group.update(Name="g", Count=count, Tasks=[task])
    return json.dumps({"Job": {"ID": name, "NodePool": "load", "TaskGroups": [group]}})


def usage_of(process):
    """Returns CPU seconds, and current and peak resident memory in MiB."""
    with open(f"/proc/{process.pid}/stat") as file:
        ticks = file.read().rsplit(")", 1)[1].split()[11:13]
    with open(f"/proc/{process.pid}/status") as file:
        fields = dict(line.split(":", 1) for line in file)
    now, most = (int(fields[name].split()[0]) // 1024 for name in ("VmRSS", "VmHWM"))
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK"), now, most


class Load:
    """The `nomad-sim load` process and its output."""

    def __init__(self, program, servers, clients, light):
        addresses = [word for server in servers for word in ("-server", f"127.0.0.1:{server.rpc}")]
        self.name = "nomad-sim load"
        self.process = subprocess.Popen([program, "load", "-clients", str(clients), *addresses, "-time", "2h", "-json",
                                         "-every", "200ms", "-cpu", "16000", *(["-light"] if light else [])],
                                        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.last = {"registered": 0, "watching": 0, "tasks_running": 0, "heartbeats_failed": 0, "connections_lost": 0}
        self.heartbeat_us = []
        self.reader = threading.Thread(target=self.read)
        self.reader.start()

    def read(self):
        for line in self.process.stdout:
            self.last = json.loads(line)
            self.heartbeat_us += self.last.get("heartbeat_us", [])

    def alive(self):
        return self.process.poll() is None

    def last_words(self):
        return self.process.stderr.read().strip()

    def stop(self):
        if self.alive():
            self.process.send_signal(signal.SIGINT)
        self.process.wait()
        self.reader.join()


class Bench:
    def __init__(self, arguments, servers, load):
        self.arguments, self.servers, self.load = arguments, servers, load
        self.jobs = math.ceil(arguments.allocs / arguments.count)
        self.cpu_of_killed = {server.name: 0.0 for server in servers}

    def wait(self, what, condition, pause=0.1):
        agents.wait_until([self.load] + [server for server in self.servers if server.process], what, condition, pause,
                          self.arguments.patience)

    def leader(self):
        """Returns the leader if it is serving requests, or None."""
        for server in self.servers:
            if server.alive() and server.ask("GET", "/v1/status/leader?stale")[1] == f"127.0.0.1:{server.rpc}":
                return server if server.ask("GET", "/v1/namespaces")[0] == 200 else None
        return None

    def read(self, path):
        return (self.leader() or self.servers[0]).ask("GET", path, timeout=60)[1]

    def nodes_ready(self):
        return sum(node["Status"] == "ready" for node in self.read("/v1/nodes") or [])

    def allocs_running(self):
        return sum(one["JobSummary"]["Summary"]["g"]["Running"] for one in self.read("/v1/jobs") or [])

    def nodes_marked_down(self):
        count = 0
        for server in self.servers:
            with open(server.log, errors="replace") as log:
                count += sum("node TTL expired" in line for line in log)
        return count

    def write(self):
        """Waits until a write is committed, and returns that moment."""
        body = json.dumps({"Name": "written", "Description": str(time.time())})
        self.wait("a write", lambda: any(server.ask("PUT", "/v1/namespace/written", body, timeout=1)[0] == 200
                                         for server in self.servers if server.alive()), pause=0.01)
        return time.monotonic()

    def applied_index(self, server):
        found = server.ask("GET", "/v1/agent/self")[1]
        return int(found["stats"]["raft"]["applied_index"]) if found and "raft" in found["stats"] else 0

    def kill(self, server):
        self.cpu_of_killed[server.name] += usage_of(server.process)[0]
        server.kill()
        server.process = None

    def recover(self, index):
        """Waits until the servers have recovered their state and every client has a blocking query open again."""
        self.wait("the servers to catch up", lambda: all(self.applied_index(server) >= index for server in self.servers))
        caught_up = time.monotonic()
        self.wait("the clients to return", lambda: self.load.last["watching"] == self.arguments.clients)
        return caught_up

    def register(self):
        self.wait("registrations", lambda: self.load.last["registered"] == self.arguments.clients)
        self.wait("ready nodes", lambda: self.nodes_ready() == self.arguments.clients, pause=2)

    def place(self):
        allocs, count = self.arguments.allocs, self.arguments.count
        ports = [{"Label": f"port{number}"} for number in range(self.arguments.ports)]
        began = time.monotonic()
        for number in range(self.jobs):
            self.wait("tasks", lambda: number * count - self.load.last["tasks_running"] <= self.arguments.window, pause=0.02)
            body = job(f"job-{number}", min(count, allocs - number * count), allocs / self.arguments.clients,
                       Networks=[{"DynamicPorts": ports}] if ports else None)
            self.wait("a job's registration", lambda: self.servers[0].ask("PUT", "/v1/jobs", body, timeout=30)[0] == 200)
        self.wait("tasks", lambda: self.load.last["tasks_running"] >= allocs)
        self.wait("running allocations", lambda: self.allocs_running() >= allocs, pause=1)
        running = time.monotonic()
        self.wait("deployments", lambda: sum(one["Status"] == "successful" for one in self.read("/v1/deployments") or [])
                  == self.jobs, pause=1)
        most = max(usage_of(server.process)[2] for server in self.servers)
        return (f"all run after {running - began:.0f} s: {allocs / (running - began):,.0f} a second; "
                f"at most {most * 1024 / allocs:.2f} KiB each")

    def idle(self):
        time.sleep(self.arguments.idle)

    def follower(self):
        self.wait("a leader", self.leader)
        return next(server for server in self.servers if server is not self.leader())

    def restart_one(self):
        server, own = self.follower(), os.environ["NOMAD_BIN"]
        seconds = {program: [] for program in (self.arguments.other, own) if program}
        for program in list(seconds) * 3:
            index = self.applied_index(server)
            self.kill(server)
            server.command[0] = program
            began = server.start()
            self.wait("the server's state", lambda: self.applied_index(server) >= index)
            seconds[program].append(time.monotonic() - began)
        self.recover(index)
        return "; ".join(f"{'it' if program == own else 'the other program'} has caught up after "
                         f"{', '.join(f'{one:.1f}' for one in times)} s" for program, times in seconds.items())

    def snapshot(self, verb):
        server, term = self.follower(), self.term()
        path = os.path.join(os.path.dirname(server.log), "saved.snap")
        before = [usage_of(one.process)[1] for one in self.servers]
        began = time.monotonic()
        done = subprocess.run([server.command[0], "operator", "snapshot", verb, f"-address=http://127.0.0.1:{server.http}", path],
                              capture_output=True, text=True, check=False)
        took = time.monotonic() - began
        if verb == "restore":
            # The clients fetch all allocations again: 2,000 a second from each server, or when their queries time out.
            time.sleep(10 + min(self.arguments.allocs / 2000, 300))
        if done.returncode != 0 or self.term() != term:
            raise Failed(f"snapshot {verb}: {self.term() - term} elections. {done.stderr}")
        growth = " / ".join(f"{usage_of(one.process)[2] / size:.2f}" for one, size in zip(self.servers, before))
        return f"{os.path.getsize(path) / 1e6:.0f} MB in {took:.0f} s; peak memory is {growth} of that before"

    def kill_leader(self):
        self.wait("a leader", self.leader)
        leader = self.leader()
        index = self.applied_index(leader)
        began = time.monotonic()
        self.kill(leader)
        elected = self.write()
        leader.start()
        return f"a write is answered after {elected - began:.2f} s; all caught up after {self.recover(index) - began:.0f} s"

    def restart_all(self):
        index = max(map(self.applied_index, self.servers))
        for server in self.servers:
            self.kill(server)
        began = min([server.start() for server in self.servers])
        written = self.write()
        return f"a write is answered after {written - began:.1f} s; all caught up after {self.recover(index) - began:.0f} s"

    def cpu(self):
        return [self.cpu_of_killed[server.name] + usage_of(server.process)[0] for server in self.servers]

    def term(self):
        found = self.servers[0].ask("GET", "/v1/agent/self", timeout=60)[1]
        return int(found["stats"]["raft"]["term"])

    def measure(self, name, phase):
        began, cpu, load_cpu, term = time.monotonic(), self.cpu(), usage_of(self.load.process)[0], self.term()
        first, failed = len(self.load.heartbeat_us), self.load.last["heartbeats_failed"]
        for server in self.servers:
            with open(f"/proc/{server.process.pid}/clear_refs", "w") as file:
                file.write("5")  # resets the peak
        note = phase() or ""
        times = sorted(self.load.heartbeat_us[first:])
        ranks = " / ".join(f"{times[math.ceil(len(times) * share) - 1] / 1000:.1f}" for share in (0.5, 0.99, 1)) if times else ""
        used = sorted((after - before for before, after in zip(cpu, self.cpu())), reverse=True)
        memory = [usage_of(server.process) for server in self.servers]
        print(f"| {name} | {time.monotonic() - began:.0f} | {' / '.join(f'{one:.1f}' for one in used)} "
              f"| {max(one[1] for one in memory)} / {max(one[2] for one in memory)} "
              f"| {len(times)} / {self.load.last['heartbeats_failed'] - failed} | {ranks} | {self.term() - term} "
              f"| {usage_of(self.load.process)[0] - load_cpu:.1f} | {note} |", flush=True)

    def run(self):
        print("| phase | seconds | CPU seconds of each server | MiB of a server: now / at most | heartbeats: answered / failed "
              "| ms: p50 / p99 / max | elections | CPU seconds of the load | |\n" + "| --- " * 9 + "|")
        phases = {"register": self.register, "place": self.place, "idle": self.idle, "restart a follower": self.restart_one}
        if not self.arguments.other:
            phases |= {"kill the leader": self.kill_leader, "restart all servers": self.restart_all,
                       "save a snapshot": lambda: self.snapshot("save"), "restore it": lambda: self.snapshot("restore")}
        for name, phase in phases.items():
            self.measure(name, phase)
        found = {"ready nodes": (self.nodes_ready(), self.arguments.clients),
                 "running allocations": (self.allocs_running(), self.arguments.allocs),
                 "task starts": (self.load.last["tasks_started"], self.arguments.allocs),
                 "nodes marked down": (self.nodes_marked_down(), 0)}
        self.load.stop()
        print("\n" + json.dumps(self.load.last))
        for what, (count, wanted) in found.items():
            if count != wanted:
                raise Failed(f"{count} {what}, wanted {wanted}")


def main(bench=Bench, description=__doc__, **defaults):
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--clients", type=int, default=10_000)
    parser.add_argument("--allocs", type=int, help="default: 20 for each client")
    parser.add_argument("--light", action="store_true", help="clients only report on their allocations: nomad-sim load -light")
    parser.add_argument("--count", type=int, default=1000, help="allocations of one job")
    parser.add_argument("--ports", type=int, default=1, help="dynamic ports of each allocation")
    parser.add_argument("--window", type=int, default=20_000, help="the next job waits while more allocations are starting")
    parser.add_argument("--heartbeats", type=int, default=50, help="the servers' max_heartbeats_per_second")
    parser.add_argument("--idle", type=float, default=30, help="seconds of the phase in which nothing happens")
    parser.add_argument("--patience", type=float, default=PATIENCE_SECONDS, help="seconds that each wait may take")
    parser.add_argument("--other", help="restart the follower with this newer program too, and end there")
    parser.add_argument("--folder", help="keep the servers' logs and data here")
    parser.set_defaults(**defaults)
    arguments = parser.parse_args()
    arguments.allocs = arguments.allocs or 20 * arguments.clients
    if not {"NOMAD_BIN", "NOMAD_SIM_BIN"} <= set(os.environ):
        parser.error("set NOMAD_BIN and NOMAD_SIM_BIN to the programs")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    print(f"{arguments.clients} clients, {arguments.allocs} allocations. Load average: {os.getloadavg()[0]:.1f}\n")
    with contextlib.ExitStack() as stack:
        folder = arguments.folder or stack.enter_context(tempfile.TemporaryDirectory())
        os.makedirs(folder, exist_ok=True)
        servers = [agents.Agent(os.environ["NOMAD_BIN"], folder, f"server{i}", [], "") for i in range(3)]
        join = ", ".join(f'"127.0.0.1:{server.serf}"' for server in servers)
        try:
            for server in servers:
                server.configuration = SERVER.format(name=server.name, folder=folder, join=join, heartbeats=arguments.heartbeats)
                stack.callback(server.kill)
                server.start()
            agents.wait_until(servers, "a leader", lambda: all(server.ask("GET", "/v1/jobs")[0] == 200 for server in servers))
            load = Load(os.environ["NOMAD_SIM_BIN"], servers, arguments.clients, arguments.light)
            stack.callback(load.process.kill)
            bench(arguments, servers, load).run()
        except Failed as error:
            print(f"not measured: {error}")
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
