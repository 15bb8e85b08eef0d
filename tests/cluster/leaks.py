"""Memory and descriptors stay level, and jobs leave nothing behind."""

import contextlib

from machine import CGROUPS
from secure_cluster import eventually

MIB = 1 << 20
# How far an agent may exceed what it had when the cluster was new. The users' writes and the Raft log need the memory.
MORE_MEMORY = 48 * MIB
MORE_FILES = 4
MORE_SOCKETS = 12


def is_socket(target):
    return target.startswith("socket:")


def usage_of(machine):
    descriptors = machine.descriptors()
    sockets = sum(map(is_socket, descriptors))
    return len(descriptors) - sockets, sockets, machine.allocated_bytes()


def leftovers_on(machine):
    commands = []
    for path in (machine.root / "proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            commands.append(f"process {path.name}: " + (path / "cmdline").read_text().replace("\0", " "))
    found = [one for one in commands if not one.startswith("process 1:") and f"agent -config {machine.config}" not in one]
    if machine.is_client:  # it has DNS, and so exactly one forwarder
        found.remove(next((one for one in found if one.endswith("nomad __dns ")), "the DNS forwarder"))
    found += [line for line in (machine.root / "proc/1/mounts").read_text().splitlines() if f" {machine.data}/" in line]
    return found + machine.paths_of_allocations(machine.disk) + machine.paths_of_allocations(CGROUPS)


class Leaks:
    """Create it before the first job."""

    def __init__(self, cluster, *, judges_memory):
        self.cluster, self.judges_memory, self.largest_growth = cluster, judges_memory, 0
        self.at_first = {machine: usage_of(machine) for machine in cluster.machines}

    def judge_memory(self):
        for machine, (_, _, before) in self.at_first.items():
            growth = machine.allocated_bytes() - before
            self.largest_growth = max(self.largest_growth, growth)
            assert growth <= MORE_MEMORY or not self.judges_memory, f"{machine.name} has grown by {growth // MIB} MiB"

    def _is_clean(self):
        server = self.cluster.servers[0]
        for job in server.read("/v1/jobs"):
            if not job["ParentID"]:
                server.request("DELETE", f"/v1/job/{job['ID']}")
        server.put("/v1/system/gc")
        for rows in ("jobs", "allocations", "evaluations", "deployments", "services"):
            assert not (left := server.read(f"/v1/{rows}")), left
        for machine, (files_before, sockets_before, _) in self.at_first.items():
            assert not (left := leftovers_on(machine)), f"left on {machine.name}: {left}"
            files, sockets, _ = usage_of(machine)
            assert files <= files_before + MORE_FILES and sockets <= sockets_before + MORE_SOCKETS, (
                f"{machine.name} had {files_before} files and {sockets_before} sockets open, and now has {files} and {sockets}: "
                f"{machine.descriptors()}")
        return True

    def judge(self):
        """Stops all jobs."""
        self.judge_memory()
        eventually(self._is_clean, "nothing is left of the jobs")
        more = max(len(machine.descriptors()) - files - sockets for machine, (files, sockets, _) in self.at_first.items())
        return f"nothing is left behind; agents grew by at most {self.largest_growth // MIB} MiB and {more} descriptors"
