#!/usr/bin/env python3
"""Replaces Envoy, which Debian does not package: `envoy -c BOOTSTRAP` runs Consul's built-in proxy.

Like Envoy, it gets only the proxy ID, a token and a socket from the bootstrap file. It reads the rest from Consul
through that socket and watches for changes. The built-in proxy uses Consul's HTTP API instead of xDS, so the tests
point the agent's `grpc_address` at the HTTP port.
"""

from __future__ import annotations

import http.client
import json
import os
import re
import socket
import subprocess
import sys
import threading
import time
from typing import Any


def read(path: str, where: str, token: str) -> Any:
    connection = http.client.HTTPConnection("consul")
    connection.sock = socket.socket(socket.AF_UNIX)
    try:
        connection.sock.connect(where)
        connection.request("GET", path, headers={"X-Consul-Token": token})
        return json.load(connection.getresponse())
    finally:
        connection.close()


def copy(source: socket.socket, target: socket.socket) -> None:
    try:
        while data := source.recv(65536):
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)
    except OSError:
        pass


def forward(listener: socket.socket, port: int) -> None:
    while True:
        outer = listener.accept()[0]
        try:
            inner = socket.create_connection(("127.0.0.1", port))
        except OSError:
            outer.close()
            continue
        for pair in ((outer, inner), (inner, outer)):
            threading.Thread(target=copy, args=pair, daemon=True).start()


def plan_of(service: dict[str, Any], ingress: Any) -> tuple[list[str], dict[int, int]]:
    """Returns the flags of the built-in proxy, and the ports to forward to local ports."""
    proxy = service["Proxy"]
    if service["Kind"] == "connect-proxy":
        flags = ["-service", proxy["DestinationServiceName"]]
        if proxy.get("LocalServicePort"):
            flags += ["-listen", f"{proxy['Config']['bind_address']}:{proxy['Config']['bind_port']}",
                      "-service-addr", f"127.0.0.1:{proxy['LocalServicePort']}"]
        for one in proxy.get("Upstreams") or []:
            flags += ["-upstream", f"{one['DestinationName']}:{one['LocalBindPort']}"]
        return flags, {one["ListenerPort"]: one["LocalPathPort"] for one in proxy.get("Expose", {}).get("Paths") or []}
    binds = {one["Port"]: one["Port"] + 1000 for one in proxy["Config"]["envoy_gateway_bind_addresses"].values()}
    if ingress is None:
        return [], binds
    flags = ["-service", service["Service"]]
    for one in ingress["Listeners"]:
        flags += ["-upstream", f"{one['Services'][0]['Name']}:{binds[one['Port']]}"]
    return flags, binds


def main() -> None:
    with open(sys.argv[2], encoding="utf-8") as file:
        text = file.read()
    proxy_id = json.loads(text)["node"]["id"]
    where, = re.findall(r'"path": "([^"]*\.sock)"', text)
    token, = re.findall(r'"x-consul-token",\s*"value": "([^"]*)"', text)
    os.chdir(os.path.dirname(os.environ["NOMAD_ALLOC_DIR"]))  # corresponds to `/` in a container
    child: subprocess.Popen[bytes] | None = None
    running: list[str] = []
    listening: set[int] = set()
    while True:
        try:
            service = read("/v1/agent/service/" + proxy_id, where, token)
            is_ingress = service["Kind"] == "ingress-gateway"
            flags, ports = plan_of(service, read("/v1/config/ingress-gateway/" + service["Service"], where, token)
                                   if is_ingress else None)
        except (OSError, ValueError, http.client.HTTPException):
            time.sleep(0.5)  # the proxy keeps its last configuration
            continue
        for port in ports.keys() - listening:
            listening.add(port)
            threading.Thread(target=forward, args=(socket.create_server(("", port)), ports[port]), daemon=True).start()
        if flags != running:
            if child:
                child.kill()
                child.wait()
            child = subprocess.Popen(["consul", "connect", "proxy", "-http-addr", "unix://" + where, *flags],
                                     env={**os.environ, "CONSUL_HTTP_TOKEN": token})
            running = flags
        time.sleep(2)


if __name__ == "__main__":
    main()
