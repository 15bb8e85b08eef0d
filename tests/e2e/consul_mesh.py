"""Consul for Connect tests: the real 1.7.3 with ACLs, behind a test double that adds newer features.

The double reports a newer version, verifies the identities used to log in, stores gateways and their configuration
entries, and records requests. It issues real tokens, so the real Consul enforces their permissions.
"""

from __future__ import annotations

import base64
import hashlib
import http.client
import json
import os
import threading
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import support
from consul_double import RealConsul, ask
from support import wait_until

ROOT_TOKEN = "00000000-0000-4000-8000-000000000001"
POLICIES = {
    # The agent's token cannot read keys, so a template that renders a key must have used its task's token.
    "agent": 'agent_prefix "" { policy = "read" } node_prefix "" { policy = "read" } service_prefix "" { policy = "write" }',
    "tasks": 'key_prefix "reports/" { policy = "read" } node_prefix "" { policy = "read" } '
             'service_prefix "" { policy = "read" } service "auditor" { policy = "write" }'}
SHA256_PREFIX = bytes.fromhex("3031300d060960864801650304020105000420")
Answer = tuple[int, dict[str, str], bytes]


def decoded(part: str) -> bytes:
    return base64.urlsafe_b64decode(part + "==")


def claims_of(jwt: str, keys: list[dict[str, str]]) -> dict[str, Any] | None:
    """Returns the claims, or None if none of the RSA keys signed the token."""
    head, claims, signature = jwt.split(".")
    digest = SHA256_PREFIX + hashlib.sha256(f"{head}.{claims}".encode()).digest()
    for key in keys:
        if key["kty"] != "RSA":
            continue
        numbers = [int.from_bytes(decoded(one), "big") for one in (signature, key["e"], key["n"])]
        if pow(numbers[0], numbers[1], numbers[2]).to_bytes(len(decoded(key["n"])), "big").endswith(digest):
            return dict(json.loads(decoded(claims)))
    return None


class MeshConsul:
    def __init__(self) -> None:
        self.real: RealConsul | None = None
        self.nomad = ""  # address of the Nomad agent that serves the public keys
        self.refuses = ""  # requests for this path are rejected
        self.agent_token = ""
        self.tokens: dict[str, dict[str, Any]] = {}  # by secret: the login, its claims, and whether it is logged out
        self.entries: dict[str, Any] = {}  # by "KIND/NAME"
        self.gateways: dict[str, Any] = {}  # gateway fields that the real Consul does not store, by ID
        self.writes: list[tuple[str, str, Any]] = []  # path, token and body
        double = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def handle_any(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", "0")))
                status, headers, data = double.answer(self.command, self.path, self.headers.get("X-Consul-Token", ""), body)
                self.send_response(status)
                for name, value in {**headers, "Content-Length": str(len(data))}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(data)

            do_GET = do_PUT = do_POST = handle_any

            def log_message(self, format: str, *arguments: Any) -> None:
                pass

        class Server(ThreadingHTTPServer):
            request_queue_size = 128

            def handle_error(self, request: Any, client_address: Any) -> None:
                pass  # the client disconnected

        self.server = Server(("127.0.0.1", support.free_port()), Handler)
        self.address = f"127.0.0.1:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()

    def start_real(self, folder: str) -> None:
        self.real = RealConsul(folder)
        self.real.command += ["-hcl", f"""acl {{ enabled = true default_policy = "deny"
                                                tokens {{ master = "{ROOT_TOKEN}" agent = "{ROOT_TOKEN}" }} }}""",
                              "-log-level", "info"]
        self.real.start(f"?token={ROOT_TOKEN}")
        for name, rules in POLICIES.items():
            wait_until(lambda: self.as_root("PUT", "/v1/acl/policy", {"Name": name, "Rules": rules}), "Consul has ACLs")
        self.agent_token = self.as_root("PUT", "/v1/acl/token", {"Policies": [{"Name": "agent"}]})["SecretID"]

    def stop(self) -> None:
        self.server.shutdown()
        self.server.server_close()
        if self.real:
            self.real.stop()

    def as_root(self, method: str, path: str, body: Any = None) -> Any:
        status, _, data = self.pass_on(method, path, ROOT_TOKEN, b"" if body is None else json.dumps(body).encode())
        assert status == 200, f"{method} {path}: {status} {data!r}"
        return json.loads(data or "null")

    def services(self) -> list[str]:
        """Returns the sorted names of the tasks' services."""
        listed = self.as_root("GET", "/v1/agent/services")
        return sorted(one["Service"] for key, one in listed.items() if key.startswith("_nomad-task-"))

    def live_tokens(self) -> list[str]:
        return sorted(one["login"]["Meta"]["requested_by"] for one in list(self.tokens.values()) if not one["is_logged_out"])

    def pass_on(self, method: str, target: str, token: str, body: bytes) -> Answer:
        if not self.real:
            return 503, {}, b"no Consul"
        connection = http.client.HTTPConnection(self.real.address.removeprefix("http://"))
        try:
            connection.request(method, target, body, {"X-Consul-Token": token})
            got = connection.getresponse()
            return got.status, {name: value for name, value in got.getheaders() if name.startswith("X-Consul")}, got.read()
        finally:
            connection.close()

    def answer(self, method: str, target: str, token: str, body: bytes) -> Answer:
        path = urllib.parse.urlsplit(target).path
        asked = json.loads(body) if body.startswith(b"{") else None
        if path == self.refuses:
            return 403, {}, b"Permission denied"
        if method != "GET":
            self.writes.append((path, token, asked))
        if path == "/v1/acl/login":
            return self.log_in(json.loads(body))
        if path == "/v1/acl/logout" and token in self.tokens:
            self.as_root("DELETE", "/v1/acl/token/" + self.tokens[token]["accessor"])
            self.tokens[token]["is_logged_out"] = True
            return 200, {}, b"true"
        if path == "/v1/config" and asked:
            self.entries[f"{asked['Kind']}/{asked['Name']}"] = asked
            return 200, {}, b"true"
        if path.removeprefix("/v1/config/") in self.entries:
            return 200, {}, json.dumps(self.entries[path.removeprefix("/v1/config/")]).encode()
        if path == "/v1/agent/service/register":
            body = json.dumps(self.for_old_consul(json.loads(body))).encode()
        status, headers, data = self.pass_on(method, target, token, body)
        if status == 200 and method == "GET" and (path == "/v1/agent/self" or path.startswith("/v1/agent/service")):
            data = json.dumps(self.as_of_new_consul(path, json.loads(data))).encode()
        return status, headers, data

    def log_in(self, login: dict[str, Any]) -> Answer:
        claims = claims_of(login["BearerToken"], json.loads(ask(self.nomad, "GET", "/.well-known/jwks.json")[1])["keys"])
        if not claims or claims["aud"] != "consul.io" or login["AuthMethod"] != "nomad-workloads":
            return 403, {}, b"Permission denied"
        # Imitate the binding rules that `nomad setup consul` creates.
        rights = ({"ServiceIdentities": [{"ServiceName": claims["nomad_service"]}]} if "nomad_service" in claims
                  else {"Policies": [{"Name": "tasks"}]})
        made = self.as_root("PUT", "/v1/acl/token", rights)
        self.tokens[made["SecretID"]] = {"login": login, "claims": claims, "accessor": made["AccessorID"],
                                         "is_logged_out": False}
        return 200, {}, json.dumps(made).encode()

    def for_old_consul(self, service: dict[str, Any]) -> dict[str, Any]:
        if service.get("Kind"):
            self.gateways[service["ID"]] = {"Kind": service.pop("Kind"), "Proxy": service.pop("Proxy", None)}
        (service.get("Connect") or {}).get("SidecarService", {}).get("Proxy", {}).pop("Mode", None)
        return service

    def as_of_new_consul(self, path: str, said: dict[str, Any]) -> dict[str, Any]:
        if path == "/v1/agent/self":
            said["Config"]["Version"] = "1.21.0"
            said["DebugConfig"]["DNSAddrs"] = ["tcp://192.0.2.53:8600", "udp://192.0.2.53:8600"]
            said["DebugConfig"]["DNSPort"] = 8600
            said["xDS"] = {"SupportedProxies": {"envoy": ["1.33.2", "1.32.5"]}}
            return said
        for one in said.values() if path == "/v1/agent/services" else [said]:
            one.update(self.gateways.get(one["ID"], {}))
        return said


# Consul 1.7.3 has no -gateway flag, so this script writes the bootstrap file for gateways itself.
CONSUL_PROGRAM = """#!/bin/sh
case " $* " in *" -gateway "*) ;; *) exec {real} "$@" ;; esac
token=$CONSUL_HTTP_TOKEN
while [ $# -gt 0 ]; do
  case $1 in -proxy-id) id=$2 ;; -grpc-addr) socket=${{2#unix://}} ;; -token) token=$2 ;; esac
  shift
done
echo '{{"node": {{"id": "'$id'"}}, "path": "'$socket'", "key": "x-consul-token", "value": "'$token'"}}'
"""
# This plugin creates no rules. It records its arguments and returns the previous plugin's result.
CNI_PLUGIN = """#!/usr/bin/env python3
import json, os, sys
if "CNI_COMMAND" not in os.environ:
    print("CNI consul-cni plugin v1.8.0")
elif os.environ["CNI_COMMAND"] == "ADD":
    with open("{noted}", "w") as file:
        file.write(os.environ["CNI_ARGS"])
    print(json.dumps(json.load(sys.stdin)["prevResult"]))
"""


def install_programs(folder: str) -> None:
    """Installs `bin/consul`, `bin/envoy` and `cni/consul-cni`. The CNI plugin writes `cni-args`."""
    for path, text in (("bin/consul", CONSUL_PROGRAM.format(real=RealConsul.program)),
                       ("cni/consul-cni", CNI_PLUGIN.format(noted=os.path.join(folder, "cni-args")))):
        os.makedirs(os.path.dirname(os.path.join(folder, path)))
        with open(os.path.join(folder, path), "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(os.path.join(folder, path), 0o755)
    os.symlink(os.path.join(support.ROOT, "tests", "e2e", "connect", "envoy.py"), os.path.join(folder, "bin", "envoy"))
