"""The outages that outages.py measures in a real cluster and in the simulator."""

import dataclasses

from tasks import web_job

BACKLOG = 600  # writes before the new job, because a follower applies the first few without its disk
PORTS = {"web": 8080, "late": 8081}
FIRST_CLIENT = '{\n attribute = "${node.unique.name}"\n value = "client-1"\n}'
# The service with one instance starts on client-1. `pool` has an instance on each client. `late` is the new work.
JOBS = {"web": web_job("web", port=PORTS["web"], more="affinity " + FIRST_CLIENT),
        "pool": web_job("pool", kind="system"),
        "late": web_job("late", port=PORTS["late"], more="constraint " + FIRST_CLIENT)}
FIGURES = {"writes": "writes succeed through every sound agent",
           "service": "a service with one instance answers",
           "unlisted": "its instances leave DNS and the serving lists",
           "work": "its client starts a new job",
           "votes": "it votes again"}


@dataclasses.dataclass(frozen=True)
class Outage:
    title: str
    shape: str
    victim: str  # "leader" and "follower" are the server that client-1 uses, in that role
    more_figures: tuple = ()
    drains: bool = False

    @property
    def figures(self):
        return ("writes", "service", *self.more_figures)


OUTAGES = {  # by the name of the fault
    "power_loss": Outage("the leader's combined machine dies", "combined", "leader", ("unlisted",)),
    "partition": Outage("the leader goes silent", "separate", "leader"),
    "forget_connections": Outage("a firewall forgets all connections", "separate", "all"),
    "disk_full": Outage("a node with a full disk is drained", "separate", "client-1", drains=True),
    "disk_hang": Outage("a follower's disk hangs", "separate", "follower", ("work",)),
    "new_address": Outage("a server has a new address", "separate", "follower", ("votes",)),
}
