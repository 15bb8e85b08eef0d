"""The logs name the cause of a lasting fault once, with the machine's name, and name no false cause."""

import re

UNREACHABLE = r"failed to contact: .*server={0}\.|starting election: .*server={0}\."
# What another machine logs about a server, and about a client.
OF_SERVERS = {"crash": UNREACHABLE, "pause": UNREACHABLE, "power_loss": UNREACHABLE, "expired_certificate": UNREACHABLE,
              "disk_hang": r"another server is impaired: server={0}\.", "new_address": r"{0}\.global has a new address"}
OF_CLIENTS = {"disk_full": r"node is impaired.*node_name={0} ", "disk_hang": r"node is impaired.*node_name={0} "}
MISLEADING = r".*(name conflicts|Conflicting address|cas error).*"


class Logs:
    """Create it before the fault."""

    def __init__(self, cluster):
        self.offsets = {machine: len(machine.output()) for machine in cluster.machines}

    def judge(self, fault, victims, *, has_lasted):
        logs = {machine: machine.output()[offset:] for machine, offset in self.offsets.items()}
        for machine, log in logs.items():
            assert not (line := re.search(MISLEADING, log)), f"{machine.name} logs: {line[0]}"
            lines = re.findall(r"\[WARN\] +nomad\.raft: (.*)", log)
            assert all(one != then for one, then in zip(lines, lines[1:])), f"{machine.name} repeats a warning: {lines}"
        if not has_lasted or len(victims) > 1:
            return
        victim, = victims
        causes = [OF_SERVERS.get(fault)] * victim.is_server
        # A client notices its disk only when it writes.
        causes += [OF_CLIENTS.get(fault)] * ("this node is impaired" in logs[victim])
        for cause in filter(None, causes):
            assert any(re.search(cause.format(victim.name), logs[machine]) for machine in logs if machine.is_server), (
                f"no server logs /{cause.format(victim.name)}/")
