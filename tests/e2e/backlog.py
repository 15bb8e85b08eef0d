"""Fills an agent with waiting batch jobs, for the counting test and the benchmark."""

import http.client
import json
from typing import Any

import support

SLOT_MB = 1000


def client_with(slots: int) -> str:
    return f"client {{\n memory_total_mb = {slots * SLOT_MB}\n cpu_total_compute = 100000\n}}\n"


def batch_job(name: str, memory: int = SLOT_MB, command: tuple[str, ...] = ("/bin/true",), **more: Any) -> dict[str, Any]:
    task = {"Name": "main", "Driver": "raw_exec", "Config": {"command": command[0], "args": command[1:]},
            "Resources": {"CPU": 10, "MemoryMB": memory}, "LogConfig": {"MaxFiles": 1, "MaxFileSizeMB": 1}}
    group = {"Name": "work", "Tasks": [task], "EphemeralDisk": {"SizeMB": 10}}
    return {"Job": {"ID": name, "Type": "batch", "TaskGroups": [group], **more}}


def put_all(agent: support.Agent, path: str, bodies: list[dict[str, Any]]) -> None:
    connection = http.client.HTTPConnection("127.0.0.1", agent.http)
    for body in bodies:
        connection.request("PUT", path, json.dumps(body))
        answer = connection.getresponse()
        text = answer.read()
        assert answer.status == 200, text
    connection.close()


def occupy(agent: support.Agent, slots: int) -> None:
    put_all(agent, "/v1/jobs", [batch_job("occupant", slots * SLOT_MB, ("/bin/sleep", "3600"))])
    agent.running("occupant")


def has_evaluations(agent: support.Agent, status: str) -> bool:
    return bool(agent.read(f"/v1/evaluations?status={status}&per_page=1"))
