"""Measures the CPU and memory that a client uses to check 1,000 services once a second, compared with another Nomad
binary."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from typing import Any

import agents
import dev_agent
from programs import Failed
from table import Row

COMMAND = "scripts/benchmarks checks"
GROUPS = 10
SERVICES = 100  # per group
SETTLE_SECONDS = 10
MEASURE_SECONDS = 30
CPU = "1,000 services with an HTTP check each second, on one `agent -dev`: processor"
MEMORY = "... resident memory"

# Responds to every request with 200, and reports the request count once a second.
SERVER = """
import asyncio, os, sys
class Answer(asyncio.Protocol):
    count = 0
    def connection_made(self, transport): self.transport = transport
    def data_received(self, data):
        Answer.count += 1
        self.transport.write(b"HTTP/1.1 200 OK\\r\\nContent-Length: 2\\r\\nConnection: close\\r\\n\\r\\nok")
        self.transport.close()
async def main():
    server = await asyncio.get_running_loop().create_server(Answer, "127.0.0.1", 0, backlog=1024)
    print(server.sockets[0].getsockname()[1], flush=True)
    while True:
        await asyncio.sleep(1)
        with open(sys.argv[1] + ".new", "w") as out: out.write(str(Answer.count))
        os.replace(sys.argv[1] + ".new", sys.argv[1])
asyncio.run(main())
"""

# Cloud metadata fingerprints are not needed here and can take long to time out.
CONFIGURATION = """
client {
  options = {
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
  }
}
plugin "raw_exec" {
  config {
    enabled = true
  }
}
"""


def job(port: int) -> dict[str, Any]:
    second = 1_000_000_000

    def service(name: str) -> dict[str, Any]:
        return {"Name": name, "Provider": "nomad", "PortLabel": str(port),
                # Checks within a group need distinct names.
                "Checks": [{"Name": name, "Type": "http", "Path": "/", "Interval": second, "Timeout": second}]}

    groups = [{"Name": f"group-{group}", "Count": 1,
               "Services": [service(f"service-{group}-{number}") for number in range(SERVICES)],
               "Tasks": [{"Name": "sleep", "Driver": "raw_exec", "Config": {"command": "/bin/sleep", "args": ["3600"]},
                          "Resources": {"CPU": 20, "MemoryMB": 10}}]} for group in range(GROUPS)]
    return {"Job": {"ID": "checked", "Name": "checked", "Type": "service", "Datacenters": ["*"], "TaskGroups": groups}}


def measure_one(agent: agents.Agent, port: int, counter: str) -> tuple[float, float, float]:
    """Returns CPU usage in percent of a core, resident MiB, and requests per second."""
    dev_agent.start(agent, dev_agent.STALE)
    status, _ = agent.ask("POST", "/v1/jobs", json.dumps(job(port)))
    if status != 200:
        raise Failed(f"the job was refused: {status}")

    def runs() -> bool:
        _, allocs = agent.ask("GET", "/v1/job/checked/allocations")
        return sum(alloc["ClientStatus"] == "running" for alloc in allocs or []) == GROUPS

    def answered() -> int:
        with open(counter) as file:
            return int(file.read())

    agents.wait_until([agent], "all groups to run", runs)
    assert agent.process is not None
    time.sleep(SETTLE_SECONDS)
    requests, before, began = answered(), dev_agent.cpu_seconds(agent.process.pid), time.monotonic()
    time.sleep(MEASURE_SECONDS)
    took = time.monotonic() - began
    share = (dev_agent.cpu_seconds(agent.process.pid) - before) / took * 100
    return share, dev_agent.memory(agent.process.pid)[0], (answered() - requests) / took


def measure(nomad: str, folder: str, others: list[str]) -> list[Row]:
    counter = os.path.join(folder, "requests")
    server = subprocess.Popen([sys.executable, "-c", SERVER, counter], stdout=subprocess.PIPE, text=True)
    try:
        assert server.stdout is not None
        port = int(server.stdout.readline())
        time.sleep(1.5)
        rows = []
        for program in (nomad, *others):
            with agents.Agent(program, folder, "dev", ["-dev"], CONFIGURATION) as agent:
                share, resident, rate = measure_one(agent, port, counter)
            whose = "" if program == nomad else f", {program}"
            rows.append(Row(CPU + whose, COMMAND, value=share, unit="%", less_is_better=True,
                            note=f"100 % is one core; {rate:.0f} requests a second"))
            rows.append(Row(MEMORY + whose, COMMAND, value=resident, unit="MiB", less_is_better=True))
        return rows
    except (Failed, OSError) as failure:
        return [Row(CPU, COMMAND, note=str(failure))]
    finally:
        server.kill()
        server.wait()
