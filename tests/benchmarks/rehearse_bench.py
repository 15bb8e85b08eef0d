#!/usr/bin/env python3
"""Measures the CPU time of a rehearsal (1,000 nodes, 10,000 allocations) and a survey (100 nodes, 1,000 allocations).

    python3 tests/benchmarks/rehearse_bench.py build/release/bin [story] [survey] [--survey-nodes 100,200,400]

A dev agent runs one allocation. A fake HTTP API then serves copies of its node, job and allocation, so the figures
include parsing responses of realistic size. They exclude the servers' response time.
"""
import argparse
import contextlib
import http.server
import json
import os
import resource
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
import uuid
from typing import Any

NODES_A_RACK = 20
ALLOCS_A_NODE = 10
COUNT = 10  # allocations per job
JOB = {"ID": "JOB-NAME", "TaskGroups": [{
    "Name": "work", "Update": {"MinHealthyTime": 1_000_000_000}, "Networks": [{"DynamicPorts": [{"Label": "http"}]}],
    "Services": [{"Name": "work", "Provider": "nomad", "PortLabel": "http"}],
    "Tasks": [{"Name": "main", "Driver": "raw_exec", "Config": {"command": "/bin/sleep", "args": ["600"]},
               "Resources": {"CPU": 200, "MemoryMB": 512}}]}]}


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


def samples(nomad: str) -> dict[str, Any]:
    """Returns a real agent's responses for a node, a job, its allocation and its deployment."""
    port = free_port()
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def ask(path: str, body: Any = None) -> Any:
        with opener.open(f"http://127.0.0.1:{port}{path}", None if body is None else json.dumps(body).encode()) as answer:
            return json.load(answer)
    with tempfile.NamedTemporaryFile("w", suffix=".hcl") as config:
        config.write(f"ports {{\n http = {port}\n rpc = {free_port()}\n serf = {free_port()}\n}}\n"
                     "client {\n cpu_total_compute = 4000\n memory_total_mb = 8192\n}\n")
        config.flush()
        with subprocess.Popen([nomad, "agent", "-dev", "-config", config.name], stdout=subprocess.DEVNULL) as agent:
            try:
                for _ in range(120):
                    time.sleep(0.5)
                    with contextlib.suppress(OSError):
                        if not ask("/v1/jobs"):
                            ask("/v1/jobs", {"Job": JOB})
                        if deployments := [one for one in ask("/v1/deployments") if one["Status"] == "successful"]:
                            node = ask("/v1/node/" + ask("/v1/nodes")[0]["ID"])
                            return {"node": node, "job": ask("/v1/job/JOB-NAME"), "deployment": deployments[0],
                                    "alloc": ask(f"/v1/node/{node['ID']}/allocations")[0],
                                    "scheduler": ask("/v1/operator/scheduler/configuration")}
            finally:
                agent.terminate()
    sys.exit("the development agent did not run the job")


def answers(real: dict[str, Any], nodes: int) -> dict[str, bytes]:
    """Returns the response body for each path, for a cluster with five servers."""
    for spec in (real["job"], real["alloc"]["Job"]):
        spec["TaskGroups"][0]["Count"] = COUNT

    def copy(what: str, job: int) -> Any:
        text = json.dumps(real[what]).replace("JOB-NAME", f"job-{job}")
        return json.loads(text.replace(real["deployment"]["ID"], str(uuid.UUID(int=(job + 1) << 96))))
    jobs = range(nodes * ALLOCS_A_NODE // COUNT)
    ids = [str(uuid.uuid5(uuid.NAMESPACE_OID, f"node {number}")) for number in range(nodes)]
    out: dict[str, Any] = {f"/v1/job/job-{job}": copy("job", job) for job in jobs}
    for number, node in enumerate(ids):
        out[f"/v1/node/{node}"] = real["node"] | {"ID": node, "Name": f"n{number}",
                                                  "Datacenter": f"dc{number // NODES_A_RACK % 3 + 1}",
                                                  "Meta": {"rack": f"r{number // NODES_A_RACK}"}}
        out[f"/v1/node/{node}/allocations"] = []
    for job in jobs:
        for index in range(COUNT):
            number = (job + index * (nodes // COUNT + 1)) % nodes
            beside = out[f"/v1/node/{ids[number]}/allocations"]
            alloc = copy("alloc", job) | {"ID": str(uuid.uuid5(uuid.NAMESPACE_OID, f"{job} {index}")), "NodeID": ids[number],
                                          "NodeName": f"n{number}", "Name": f"job-{job}.work[{index}]"}
            shared = alloc["AllocatedResources"]["Shared"]
            shared["Ports"][0]["Value"] = shared["Networks"][0]["DynamicPorts"][0]["Value"] = 20000 + len(beside)
            beside.append(alloc)
    peers = [f"10.0.0.{number}" for number in range(1, 6)]
    out |= {"/v1/nodes": [{"ID": node} for node in ids],
            "/v1/jobs": [{"ID": f"job-{job}", "Namespace": "default", "Status": "running"} for job in jobs],
            "/v1/deployments": [copy("deployment", job) for job in jobs],
            "/v1/operator/scheduler/configuration": real["scheduler"],
            "/v1/status/peers": [f"{ip}:4647" for ip in peers], "/v1/status/leader": f"{peers[0]}:4647",
            "/v1/agent/members": {"Members": [{"Name": f"s{number}.global", "Addr": ip, "Status": "alive",
                                               "Tags": {"port": "4647", "region": "global", "dc": f"dc{number % 3 + 1}"}}
                                              for number, ip in enumerate(peers)]}}
    return {path: json.dumps(body).encode() for path, body in out.items()}


def measure(simulator: str, bodies: dict[str, bytes], flags: list[str]) -> tuple[float, Any]:
    """Returns the CPU seconds and the simulator's result."""
    class Api(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            body = bodies.get(self.path.partition("?")[0], b"[]")
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: Any) -> None:
            pass

    def used() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime
    with http.server.HTTPServer(("127.0.0.1", 0), Api) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        before = used()
        address = f"http://127.0.0.1:{server.server_port}"
        done = subprocess.run([simulator, "rehearse", "-from", address, "-json", "-for", "10m", *flags],
                              capture_output=True, text=True, check=False)
        server.shutdown()
    if done.returncode != 0:
        sys.exit(f"the rehearsal exited with {done.returncode}: {done.stderr}{done.stdout[-2000:]}")
    return used() - before, json.loads(done.stdout)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", help="the folder with nomad and nomad-sim")
    parser.add_argument("kinds", nargs="*", default=["story", "survey"], help="story, survey")
    parser.add_argument("--survey-nodes", default="100", help="the sizes of the surveyed clusters, with commas between them")
    arguments = parser.parse_args()
    real = samples(os.path.join(arguments.programs, "nomad"))
    simulator = os.path.join(arguments.programs, "nomad-sim")
    if "story" in arguments.kinds:
        seconds, answer = measure(simulator, answers(real, 1000), ["-kill", "meta.rack=r3", "-expect", "recovered"])
        print(f"10 minutes after the loss of a rack, {answer['Nodes']} nodes, {answer['Allocations']} allocations, "
              f"{len(answer['Outcome']['Moves'])} moves: {seconds:.1f} s (goal: 10 s)")
    for nodes in arguments.survey_nodes.split(",") if "survey" in arguments.kinds else []:
        seconds, answer = measure(simulator, answers(real, int(nodes)), ["-survey"])
        played = sum(not loss.get("SameAs") for loss in answer["Survey"])
        trials = sum((loss.get("Remedy") or {}).get("Trials", 0) for loss in answer["Survey"])
        print(f"a survey of {answer['Nodes']} nodes, {answer['Allocations']} allocations, "
              f"{len(answer['Survey'])} losses of 10 minutes, {played} simulated, {trials} trials of remedies: "
              f"{seconds:.1f} s (goal for 100 nodes: 60 s)")


if __name__ == "__main__":
    main()
