"""Consul for tests: the real binary if available, and a test double that imitates its responses.

`consul_answers.json` contains requests, the real Consul's responses and its version. A test sends the same requests to
the double. To record them again: python3 consul_double.py PATH/OF/consul
"""

from __future__ import annotations

import base64
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import support
from support import wait_until

ANSWERS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "consul_answers.json")
NODE = {"Node": "box", "Address": "127.0.0.1", "Datacenter": "dc1"}
_direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def ask(address: str, method: str, path: str, body: str | None = None) -> tuple[int, str]:
    """Returns the status and body of the response."""
    request = urllib.request.Request(address + path, data=None if body is None else body.encode(), method=method)
    try:
        with _direct.open(request, timeout=support.PATIENCE) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()


class Consul:
    """The interface shared by the real Consul and the double."""

    address: str

    def read(self, path: str) -> Any:
        status, text = ask(self.address, "GET", path)
        assert status == 200, f"GET {path}: {status} {text}"
        return json.loads(text)

    def services(self) -> dict[str, Any]:
        """Returns the services of tasks, keyed by ID."""
        return {key: one for key, one in self.read("/v1/agent/services").items() if key.startswith("_nomad-task-")}

    def agents(self) -> list[tuple[str, str]]:
        """Returns the name and first tag of each service that Nomad agents register for themselves."""
        return sorted((one["Service"], one["Tags"][0]) for key, one in self.read("/v1/agent/services").items()
                      if key.startswith(("_nomad-server-", "_nomad-client-")))

    def checks(self, service: str) -> dict[str, str]:
        """Returns the status of each check, keyed by name."""
        return {one["Name"]: one["Status"] for one in self.read("/v1/agent/checks").values()
                if one["ServiceName"] == service}

    def put_key(self, key: str, value: str) -> None:
        status, text = ask(self.address, "PUT", "/v1/kv/" + key, value)
        assert status == 200, text


class RealConsul(Consul):
    """Runs the real Consul on its own ports, in memory or with a data directory."""

    program = os.environ.get("CONSUL_BIN") or shutil.which("consul")

    def __init__(self, folder: str, keeps: bool = False):
        assert self.program
        names = ("http", "dns", "server", "serf_lan", "serf_wan", "grpc")
        ports = {name: support.free_port() for name in names}
        self.address = f"http://127.0.0.1:{ports['http']}"
        self.log = os.path.join(folder, "consul.log")
        settings = os.path.join(folder, "consul.json")
        with open(settings, "w", encoding="utf-8") as file:
            json.dump({"ports": ports, "node_name": "box", "disable_update_check": True}, file)
        self.command = [self.program, "agent", "-bind", "127.0.0.1", "-config-file", settings,
                        *(["-server", "-bootstrap-expect=1", "-data-dir", os.path.join(folder, "consul")] if keeps
                          else ["-dev"])]
        self.process: subprocess.Popen[bytes] | None = None

    def start(self, query: str = "") -> RealConsul:
        """Starts Consul and waits until it responds. If ACLs are enabled, `query` must be a query string with a
        token."""
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(self.command, stdout=log, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL)
        wait_until(lambda: self.read("/v1/catalog/nodes" + query), "Consul answers")
        return self

    def stop(self, number: int = signal.SIGKILL) -> None:
        if self.process and self.process.poll() is None:
            self.process.send_signal(number)
            self.process.wait(support.PATIENCE)


class ConsulDouble(Consul):
    """Imitates the recorded responses. Tests set the status of checks."""

    def __init__(self) -> None:
        self.port = support.free_port()
        self.address = f"http://127.0.0.1:{self.port}"
        self.server: ThreadingHTTPServer | None = None
        self.changed = threading.Condition()
        self.asked: list[tuple[str, str, dict[str, str]]] = []
        self.forget()

    def forget(self) -> None:
        with self.changed:
            self.index = 10
            self.listed: dict[str, dict[str, Any]] = {}
            self.results: dict[str, dict[str, Any]] = {}
            self.keys: dict[str, tuple[str, int]] = {}
            self.changed.notify_all()

    def start(self) -> ConsulDouble:
        double = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def handle_any(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", "0"))).decode()
                double.asked.append((self.command, self.path, dict(self.headers.items())))
                status, answer, index = double.answer(self.command, self.path, body)
                data = b"" if answer is None else answer.encode() if isinstance(answer, str) else json.dumps(answer).encode()
                self.send_response(status)
                if index:
                    self.send_header("X-Consul-Index", str(index))
                self.send_header("Content-Length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)

            do_GET = do_PUT = handle_any

            def log_message(self, format: str, *arguments: Any) -> None:
                pass

        class Server(ThreadingHTTPServer):
            daemon_threads = True
            allow_reuse_address = True

            def handle_error(self, request: Any, client_address: Any) -> None:
                pass  # the client disconnected

        self.server = Server(("127.0.0.1", self.port), Handler)
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def stop(self) -> None:
        if self.server:
            self.server.shutdown()
            self.server.server_close()
            self.server = None

    def set_check(self, service: str, name: str, status: str) -> None:
        """Sets the status of the named check."""
        with self.changed:
            for one in self.results.values():
                if (one["ServiceName"], one["Name"]) == (service, name):
                    one["Status"] = status
            self._change()

    def _change(self) -> None:
        self.index += 1
        self.changed.notify_all()

    def answer(self, method: str, target: str, body: str) -> tuple[int, Any, int]:
        parts = urllib.parse.urlsplit(target)
        path = urllib.parse.unquote(parts.path)
        query = dict(urllib.parse.parse_qsl(parts.query, keep_blank_values=True))
        with self.changed:
            if query.get("index", "0") != "0":
                limit = time.monotonic() + float(query.get("wait", "60s").rstrip("s"))
                while self.index <= int(query["index"]) and time.monotonic() < limit:
                    self.changed.wait(0.1)
            if method == "PUT":
                return self._put(path, body)
            return self._get(path, query)

    def _put(self, path: str, body: str) -> tuple[int, Any, int]:
        if path.startswith("/v1/kv/"):
            self._change()
            self.keys[path.removeprefix("/v1/kv/")] = (body, self.index)
            return 200, True, 0
        if path == "/v1/agent/service/register":
            asked = json.loads(body)
            for check in asked.get("Checks") or []:
                if not any(check.get(kind) for kind in ("HTTP", "TCP", "GRPC", "TTL")):
                    return 400, "Invalid check: TTL must be > 0 for TTL checks", 0
            self._register(asked)
        elif path.startswith("/v1/agent/service/deregister/"):
            name = path.rpartition("/")[2]
            self.listed.pop(name, None)
            self.results = {key: one for key, one in self.results.items() if one["ServiceID"] != name}
        elif path.startswith("/v1/agent/check/update/"):
            name = path.rpartition("/")[2]
            if name not in self.results:
                return 500, f'CheckID "{name}" does not have associated TTL', 0
            self.results[name].update({key: json.loads(body)[key] for key in ("Status", "Output")})
        else:
            return 404, None, 0
        self._change()
        return 200, None, 0

    def _register(self, asked: dict[str, Any]) -> None:
        name, address, port = asked["ID"], asked.get("Address", ""), asked.get("Port", 0)
        addresses = dict(asked.get("TaggedAddresses") or {})
        if address:
            addresses |= {label: {"Address": address, "Port": port} for label in ("lan_ipv4", "wan_ipv4")}
        self.listed[name] = {
            "ID": name, "Service": asked["Name"], "Tags": asked.get("Tags") or [], "Meta": asked.get("Meta") or {},
            "Port": port, "Address": address, "TaggedAddresses": addresses,
            "Weights": asked.get("Weights") or {"Passing": 1, "Warning": 1},
            "EnableTagOverride": asked.get("EnableTagOverride", False)}
        before = self.results
        self.results = {key: one for key, one in before.items() if one["ServiceID"] != name}
        for check in asked.get("Checks") or []:
            kept = before.get(check["CheckID"], {"Status": check.get("Status", "critical"), "Output": ""})
            self.results[check["CheckID"]] = {
                "Node": "box", "CheckID": check["CheckID"], "Name": check["Name"], "Status": kept["Status"],
                "Output": kept["Output"], "ServiceID": name, "ServiceName": asked["Name"],
                "ServiceTags": asked.get("Tags") or [], "Type": "ttl" if "TTL" in check else "tcp" if "TCP" in check else "http"}

    def _get(self, path: str, query: dict[str, str]) -> tuple[int, Any, int]:
        if path.startswith("/v1/kv/"):
            return self._get_keys(path.removeprefix("/v1/kv/"), "recurse" in query)
        last = path.rpartition("/")[2]
        of_name = [one for one in self.listed.values()
                   if one["Service"] == last and query.get("tag", "") in ["", *one["Tags"]]]
        routes: dict[str, Any] = {
            "/v1/agent/self": lambda: {"Config": {"Datacenter": "dc1", "NodeName": "box", "Server": True, "Version": "1.7.3"},
                                       "DebugConfig": {"ConnectEnabled": True, "GRPCPort": 8502, "DNSPort": 8600}},
            "/v1/agent/services": lambda: self.listed,
            "/v1/agent/checks": lambda: self.results,
            "/v1/catalog/datacenters": lambda: ["dc1"],
            "/v1/catalog/nodes": lambda: [NODE],
            "/v1/catalog/node/box": lambda: {"Node": NODE, "Services": self.listed},
            "/v1/catalog/services": lambda: {"consul": []} | {
                one["Service"]: sorted(one["Tags"]) for one in self.listed.values()},
            "/v1/health/service/" + last: lambda: [{"Node": NODE, "Service": one, "Checks": [
                check for check in self.results.values() if check["ServiceID"] == one["ID"]]} for one in of_name],
            "/v1/catalog/service/" + last: lambda: [{
                **NODE, "ServiceID": one["ID"], "ServiceName": one["Service"], "ServiceTags": one["Tags"],
                "ServiceAddress": one["Address"], "ServicePort": one["Port"]} for one in of_name]}
        if path.startswith("/v1/catalog/node/") and path not in routes:
            return 200, "null", self.index
        if path not in routes:
            return 404, None, 0
        blocks = path.startswith(("/v1/catalog/", "/v1/health/")) and path != "/v1/catalog/datacenters"
        return 200, json.loads(json.dumps(routes[path]())), self.index if blocks else 0

    def _get_keys(self, wanted: str, below: bool) -> tuple[int, Any, int]:
        found = [{"LockIndex": 0, "Key": key, "Flags": 0, "Value": base64.b64encode(value.encode()).decode(),
                  "CreateIndex": index, "ModifyIndex": index} for key, (value, index) in sorted(self.keys.items())
                 if key == wanted or (below and key.startswith(wanted))]
        return (200, found, self.index) if found else (404, None, self.index)


SERVICE = {"ID": "_nomad-task-a-web", "Name": "web", "Tags": ["b", "a"], "Port": 8080, "Address": "127.0.0.1",
           "Meta": {"external-source": "nomad"}, "TaggedAddresses": {"wan": {"Address": "1.2.3.4", "Port": 80}},
           "Checks": [{"CheckID": "_nomad-check-1", "Name": "alive", "Interval": "1h", "Timeout": "1s",
                       "TCP": "127.0.0.1:1", "Status": "passing"},
                      {"CheckID": "_nomad-check-2", "Name": "script", "TTL": "1h"}]}
REGISTER = "/v1/agent/service/register?replace-existing-checks=true"
QUESTIONS: list[tuple[str, str, str | None]] = [
    ("GET", "/v1/agent/self", None),
    ("PUT", REGISTER, json.dumps(SERVICE)),
    ("GET", "/v1/agent/services", None),
    ("GET", "/v1/agent/checks", None),
    ("PUT", "/v1/agent/check/update/_nomad-check-2", json.dumps({"Status": "warning", "Output": "so so"})),
    ("PUT", "/v1/agent/check/update/_nomad-check-3", json.dumps({"Status": "passing", "Output": ""})),
    ("PUT", REGISTER, json.dumps(SERVICE)),
    ("GET", "/v1/agent/checks", None),
    ("PUT", REGISTER, json.dumps({"ID": "x", "Name": "x", "Checks": [{"CheckID": "c", "Name": "none"}]})),
    ("GET", "/v1/kv/a/b", None),
    ("PUT", "/v1/kv/a/b", "one"),
    ("PUT", "/v1/kv/a/c/d", "two"),
    ("GET", "/v1/kv/a/b", None),
    ("GET", "/v1/kv/a/?recurse=true", None),
    ("GET", "/v1/kv/z/?recurse=true", None),
    ("GET", "/v1/catalog/datacenters", None),
    ("GET", "/v1/catalog/nodes", None),
    ("GET", "/v1/catalog/node/nobody", None),
    ("PUT", "/v1/agent/service/deregister/_nomad-task-a-web", None),
    ("PUT", "/v1/agent/service/deregister/_nomad-task-a-web", None),
    ("GET", "/v1/agent/services", None),
    ("GET", "/v1/agent/checks", None),
]


def answers_of(consul: Consul) -> list[dict[str, Any]]:
    out = []
    for method, path, body in QUESTIONS:
        status, text = ask(consul.address, method, path, body)
        try:
            said = json.loads(text)
        except ValueError:
            said = text
        if path == "/v1/agent/self":  # keep only the settings that the agent reads
            said = {"Config": {key: said["Config"][key] for key in ("Datacenter", "NodeName", "Server", "Version")}}
        out.append({"question": f"{method} {path}", "status": status, "answer": said})
    return out


def main() -> None:
    RealConsul.program = sys.argv[1]
    folder = tempfile.mkdtemp(prefix="consul-answers-")
    consul = RealConsul(folder).start()
    try:
        version = consul.read("/v1/agent/self")["Config"]["Version"]
        with open(ANSWERS, "w", encoding="utf-8") as file:
            json.dump({"version": version, "answers": answers_of(consul)}, file, indent=1, sort_keys=True)
            file.write("\n")
    finally:
        consul.stop()
        shutil.rmtree(folder)


if __name__ == "__main__":
    main()
