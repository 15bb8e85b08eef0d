"""Runs a release's binaries to record the data and interfaces that later releases must support.

    NOMAD_BIN=... NOMAD_SIM_BIN=... PYTHONPATH=tests/e2e python3 tests/compatibility/keep.py RELEASE

Writes RELEASE-cluster.tar.xz, RELEASE-tasks.tar.xz and RELEASE-calls.json next to this file (README.md), where
RELEASE-managed.tar.xz must already be. The list of routes comes from the manual, so this checkout must be at the release.
Requires root, because it creates namespaces.
"""

from __future__ import annotations

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from typing import Any

import features
import kept
import kept_managed
import kept_tasks
import namespaces
import releases
import support

HERE = os.path.dirname(os.path.abspath(__file__))
KEY = "cg8StVXbQJ0gPvMd9o7yrg=="


def configuration(i: int) -> str:
    peers = ", ".join(f'"127.0.0.1:{5002 + 10 * other}"' for other in range(3))
    return f"""
server {{
  enabled          = true
  bootstrap_expect = 3
  encrypt          = "{KEY}"
  server_join {{
    retry_join     = [{peers}]
    retry_interval = "1s"
  }}
}}
# server{i}
"""


def skeleton(value: Any) -> Any:
    """Returns the field names of a value, recursively. For a list, it uses the first element."""
    if isinstance(value, dict):
        # Keys that come from user data are not part of the API.
        return {key: skeleton(inner) for key, inner in value.items() if re.fullmatch(r"[A-Z][A-Za-z]*|stats", key)}
    if isinstance(value, list):
        return skeleton(value[0]) if value else None
    return None


def routes(agent: Any) -> list[str]:
    node = agent.read("/v1/nodes")[0]["ID"]
    alloc = agent.read("/v1/allocations")[0]["ID"]
    evaluation = agent.read("/v1/evaluations")[0]["ID"]
    return ["/v1/jobs", "/v1/job/steady", "/v1/job/steady/summary", "/v1/job/steady/allocations",
            "/v1/job/steady/evaluations", "/v1/job/steady/versions", "/v1/nodes", f"/v1/node/{node}",
            f"/v1/node/{node}/allocations", "/v1/allocations", f"/v1/allocation/{alloc}", "/v1/evaluations",
            f"/v1/evaluation/{evaluation}", "/v1/agent/self", "/v1/agent/members", "/v1/agent/health", "/v1/status/leader",
            "/v1/status/peers", "/v1/regions", "/v1/operator/raft/configuration", "/v1/operator/autopilot/configuration",
            "/v1/operator/autopilot/health", f"/v1/client/fs/ls/{alloc}"]


def all_routes() -> list[str]:
    """Returns every route as `METHOD PATH`. Reads the manual's route table, which tests/docs/tables_test.py checks
    against the code."""
    with open(os.path.join(support.ROOT, "docs/reference/http-api.md"), encoding="utf-8") as file:
        table = file.read().split("<!-- table: routes -->")[1].split("<!-- end of table -->")[0]
    return [f"{method} {path}" for path, methods in re.findall(r"^\| `(/[^`]*)` \|(.*)", table, re.M)
            for method in re.findall(r"\b(?:GET|PUT|DELETE)\b", methods)]


def commands() -> dict[str, list[str]]:
    """Returns the flags of every command, parsed from the program's help output."""
    found: dict[str, list[str]] = {}

    def look(words: list[str]) -> None:
        _, output, errors = support.run([*words, "-h"])
        text = output + errors
        inner = re.search(r"^(?:Subcommands|Commands):\n((?: .*\n|\n)+)", text, re.M)
        if inner and len(words) < 5:
            for name in re.findall(r"^ {2,4}([a-z][a-z-]+) ", inner.group(1), re.M):
                look([*words, name])
        else:
            found[" ".join(words)] = sorted(set(re.findall(r"^ +(-[a-zA-Z][a-z-]*)", text, re.M)))

    look([])
    return found


def scenario_keys() -> list[str]:
    done = subprocess.run([support.SIMULATOR, "schema", "--tables"], check=True, text=True, stdout=subprocess.PIPE)
    part, keys = "", []
    for line in done.stdout.splitlines():
        if heading := re.fullmatch(r"\*\*(.+)\*\*", line):
            part = heading.group(1)
        elif row := re.match(r"\| `([^`]+)` \|", line):
            keys.append(f"{part}: {row.group(1)}")
    return keys


class KeepTasks(kept_tasks.TestCase):
    def runTest(self) -> None:
        self.leave_tasks(self.client(), support.NOMAD)
        with open(os.path.join(self.kept, "container.json"), "w", encoding="utf-8") as file:
            container = self.only_container()
            json.dump({key: container[key] for key in ("Id", "Name", "Config", "HostConfig")}, file, indent=1)
        subprocess.run(["tar", "-cJf", os.path.join(HERE, f"{sys.argv[1]}-tasks.tar.xz"), "-C", self.kept, "."], check=True)


class KeepManaged(kept_managed.TestCase):
    def runTest(self) -> None:
        answers, outputs = features.managed_answers_and_outputs(self.opened(sys.argv[1]))
        path = pathlib.Path(HERE, f"{sys.argv[1]}-calls.json")
        calls = json.loads(path.read_text(encoding="utf-8"))
        calls["managed_routes"] = {route: skeleton(answer) for route, answer in answers.items()}
        calls["managed_outputs"] = outputs
        path.write_text(json.dumps(calls, indent=1) + "\n", encoding="utf-8")


class Keep(kept.TestCase):
    def runTest(self) -> None:
        release = sys.argv[1]
        servers = []
        for i in range(3):
            agent = self.agent(f"server{i}", data=os.path.join(self.folder, "out", f"server{i}"))
            agent.http, agent.rpc, agent.serf = 5000 + 10 * i, 5001 + 10 * i, 5002 + 10 * i
            agent.configure(configuration(i))
            servers.append(agent.start())
        client = self.agent("client", 'client {\n  enabled = true\n  servers = ["127.0.0.1:5001"]\n}\n').start().answers()
        leader = servers[0].answers()
        leader.node_is("client", "ready")
        for i in range(3):
            self.run_job(leader, f"kept-{i}", script="echo done", kind="batch")
            leader.in_state(f"kept-{i}", "complete")
        self.run_job(leader, "steady")
        leader.running("steady")
        answers = {re.sub(r"[0-9a-f]{8}-[0-9a-f-]{27}", "ID", path): skeleton(leader.read(path))
                   for path in routes(leader)}
        feature_answers, outputs = features.answers_and_outputs(self)
        calls = {"commands": commands(), "routes": answers, "scenarios": scenario_keys(), "all_routes": all_routes(),
                 "feature_routes": {path: skeleton(answer) for path, answer in feature_answers.items()},
                 "outputs": outputs}
        with open(os.path.join(HERE, f"{release}-calls.json"), "w", encoding="utf-8") as file:
            json.dump(calls, file, indent=1)
            file.write("\n")
        out = os.path.join(self.folder, "out")
        with open(os.path.join(out, "jobs.json"), "w", encoding="utf-8") as file:
            json.dump(leader.read("/v1/jobs"), file)
        client.crash()
        for i, server in enumerate(servers):
            server.crash()
            with open(os.path.join(out, f"server{i}.hcl"), "w", encoding="utf-8") as file:
                file.write(configuration(i))
        subprocess.run(["tar", "-cJf", os.path.join(HERE, f"{release}-cluster.tar.xz"), "-C", out, "."], check=True)


if __name__ == "__main__":
    if sys.argv[1:] != [commit := releases.of_program(support.NOMAD).commit]:
        sys.exit(f"NOMAD_BIN is the program of release {commit}, so the argument must be {commit}")
    if not namespaces.isolate():
        sys.exit("needs root")
    tempfile.tempdir = "/tmp"
    import unittest

    sys.exit(not unittest.TextTestRunner().run(unittest.TestSuite([Keep(), KeepManaged(), KeepTasks()])).wasSuccessful())
