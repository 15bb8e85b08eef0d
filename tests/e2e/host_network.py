"""Inspects the host side of allocation networks in private namespaces, and finds leaked resources."""

from __future__ import annotations

import os
import re
import subprocess
import urllib.request

import skips
from namespaces import isolate_or_skip

ADDRESSES = "/run/cni/nomad"


def own_host() -> None:
    """Enters private namespaces, or skips the test if namespaces or CNI plugins are unavailable. Call this at the start
    of the test's `__main__`."""
    isolate_or_skip()
    if not os.path.exists("/usr/lib/cni/bridge") and not os.path.exists("/opt/cni/bin/bridge"):
        skips.skip_all("needs the CNI plugins")


def _said(*command: str) -> list[str]:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines()


def left_of_networks() -> list[str]:
    """Lists the resources of all allocation networks: namespaces, rules, bridge ports, addresses and mounts."""
    found = []
    for folder in ("/run/netns", "/run/nomad/networks", ADDRESSES):
        if os.path.isdir(folder):
            found += [f"{folder}/{name}" for name in os.listdir(folder) if name != "lock" and "last_reserved" not in name]
    found += [line for line in _said("iptables-save")
              if re.match(r":CNI-(DN-)?[0-9a-f]{10}|-A CNI-FORWARD -[sd] ", line) or "id: " in line]
    found += _said("ip", "-o", "link", "show", "type", "veth")
    with open("/proc/self/mounts", encoding="utf-8") as mounts:
        found += [line for line in mounts if "nsfs" in line]
    return found


def fetch(address: str, timeout: float = 2) -> str:
    """Returns the body of an HTTP response, without using a proxy."""
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with direct.open(f"http://{address}/", timeout=timeout) as answer:
        return str(answer.read().decode())
