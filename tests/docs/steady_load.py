"""Registers jobs and lists nodes through the local agent in a loop, and records unexpected failures.

    python3 tests/docs/steady_load.py FOLDER [ADDRESS...]

When FOLDER/stop exists, it writes FOLDER/load.json and exits. If FOLDER/token exists, requests carry that ACL token.
Two failures are expected. If the agent has switched to HTTPS, the request is retried and all later ones use HTTPS.
If FOLDER/restarts exists and the agent is unreachable, the request is retried at the other addresses.
"""

from __future__ import annotations

import json
import pathlib
import socket
import ssl
import sys
import time
import urllib.error
import urllib.request

FILES = pathlib.Path("/etc/nomad.d")
PAUSE = 0.05


class Agent:
    """An API client for the local agent. It falls back to other agents during a restart."""

    def __init__(self, folder: pathlib.Path, others: list[str]) -> None:
        self.scheme = "http"
        self._folder = folder
        self._others = others
        self._openers = {"http": urllib.request.build_opener(urllib.request.ProxyHandler({}))}

    def _opener(self) -> urllib.request.OpenerDirector:
        if self.scheme not in self._openers:
            context = ssl.create_default_context(cafile=str(FILES / "ca.pem"))
            context.check_hostname = False  # another agent's certificate does not name its address
            context.load_cert_chain(FILES / "agent.pem", FILES / "agent-key.pem")
            self._openers[self.scheme] = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                                                     urllib.request.HTTPSHandler(context=context))
        return self._openers[self.scheme]

    def ask(self, method: str, path: str, body: object = None) -> str:
        """Sends a request. Returns an error message, or an empty string on success."""
        wrong = ""
        for address in ["127.0.0.1", *self._others]:
            try:
                return self._ask(address, method, path, body)
            except OSError as error:
                wrong += f"{address}: {error!r} "
                if not (self._folder / "restarts").exists():
                    break
        return wrong

    def _ask(self, address: str, method: str, path: str, body: object) -> str:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"{self.scheme}://{address}:4646{path}", data=data, method=method)
        token = self._folder / "token"
        shows_token = token.exists()
        if shows_token:
            request.add_header("X-Nomad-Token", token.read_text(encoding="utf-8"))
        try:
            with self._opener().open(request, timeout=30) as answer:
                answer.read()
            return ""
        except urllib.error.HTTPError as error:
            words = error.read().decode(errors="replace")
            if error.code == 400 and "HTTP request to an HTTPS server" in words:
                self.scheme = "https"
                return self._ask(address, method, path, body)
            # Retry if the request was sent before the token existed.
            if error.code == 403 and not shows_token and token.exists():
                return self._ask(address, method, path, body)
            if words == "rpc error: EOF" and (self._folder / "restarts").exists():
                raise ConnectionError(words) from error  # the request was forwarded to an agent that stopped
            return f"{error.code} {words}"


def job(name: str) -> object:
    task = {"Name": "main", "Driver": "raw_exec", "Config": {"command": "/bin/true"}, "Resources": {"CPU": 1, "MemoryMB": 10},
            "LogConfig": {"MaxFiles": 1, "MaxFileSizeMB": 1}}
    group = {"Name": "work", "Count": 1, "EphemeralDisk": {"SizeMB": 10}, "Tasks": [task]}
    return {"Job": {"ID": name, "Name": name, "Type": "batch", "Datacenters": ["*"], "TaskGroups": [group]}}


def main() -> int:
    folder = pathlib.Path(sys.argv[1])
    agent = Agent(folder, sys.argv[2:])
    made, failed, slowest = [], [], 0.0
    while not (folder / "stop").exists():
        name = f"load-{socket.gethostname()}-{len(made)}"
        for method, path, body in (("PUT", "/v1/jobs", job(name)), ("GET", "/v1/nodes", None)):
            begun = time.monotonic()
            wrong = agent.ask(method, path, body)
            slowest = max(slowest, time.monotonic() - begun)
            if wrong:
                failed.append(f"{time.strftime('%H:%M:%S')} {agent.scheme} {method} {path}: {wrong}")
            elif body is not None:
                made.append(name)
        time.sleep(PAUSE)
    told = json.dumps({"made": made, "failed": failed, "slowest": slowest, "scheme": agent.scheme})
    (folder / "load.tmp").write_text(told, encoding="utf-8")
    (folder / "load.tmp").rename(folder / "load.json")
    return 0


if __name__ == "__main__":
    sys.exit(main())
