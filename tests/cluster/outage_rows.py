"""The outages that outages.py measures in a real cluster and in the simulator."""

import dataclasses

from website import FIRST_CLIENT, web_job

BACKLOG = 600  # writes before the new job, because a follower applies the first few without its disk
LATE_PORT = 9000
LATE = web_job("late", port=LATE_PORT, more="constraint " + FIRST_CLIENT)  # the new work
AFTERMATH = 20  # seconds for which visitors still count after a fault has ended
VISITORS = {"many": ("web", "pool"), "one": ("db",)}  # the services with several instances, and with one
FIGURES = {"many_last": "a service with other instances: the last failed request",
           "many_failed": "... seconds of failed requests",
           "one_last": "a service with one instance: the last failed request",
           "one_failed": "... seconds of failed requests",
           "writes": "writes succeed through every sound agent",
           "service": "a service with one instance answers",
           "unlisted": "its instances leave DNS and the serving lists",
           "work": "its client starts a new job",
           "votes": "it votes again"}
OF_VISITORS = tuple(figure for figure in FIGURES if figure.partition("_")[0] in VISITORS)
OF_CLUSTER = ("writes", "service")


@dataclasses.dataclass(frozen=True)
class Outage:
    """The service with one instance runs on client-1."""
    title: str
    fault: str
    shape: str
    victim: str  # "leader" and "follower" are the server that client-1 uses, in that role
    figures: tuple = OF_VISITORS
    lasts: int = 0  # seconds; with 0, the fault outlasts the measurement
    other_end: str = ""  # of a link: "leader" or "follower"
    is_managed: bool = False
    drains: bool = False

    @property
    def has_visitors(self):
        return OF_VISITORS[0] in self.figures


OUTAGES = {
    "leader-stopped": Outage("the leader's agent is stopped", "stop_agent", "combined", "leader", lasts=120, is_managed=True),
    "follower-stopped": Outage("a follower's agent is stopped", "stop_agent", "combined", "follower", lasts=120, is_managed=True),
    "leader-link": Outage("the link between a follower and the leader is cut", "cut_link", "combined", "follower", lasts=60,
                          other_end="leader"),
    "follower-link": Outage("the link between the followers is cut", "cut_link", "combined", "follower", lasts=60,
                            other_end="follower"),
    "disk-full": Outage("the leader's disk is full", "disk_full", "combined", "leader", lasts=45),
    "disk-hangs": Outage("the leader's disk hangs", "disk_hang", "combined", "leader", lasts=45),
    "all-disks-full": Outage("all disks are full", "disk_full", "combined", "all", lasts=45),
    "all-disks-hang": Outage("all disks hang", "disk_hang", "combined", "all", lasts=45),
    "leader-dies": Outage("the leader's machine dies", "power_loss", "combined", "leader",
                          (*OF_VISITORS, *OF_CLUSTER, "unlisted")),
    "follower-dies": Outage("a follower's machine dies", "power_loss", "combined", "follower"),
    "client-dies": Outage("a machine that is only a client dies", "power_loss", "separate", "client-1"),
    "blackout": Outage("all machines lose power, and one stays off", "blackout", "combined", "client-1"),
    "silent-leader": Outage("the leader goes silent", "partition", "separate", "leader", OF_CLUSTER),
    "firewall": Outage("a firewall forgets all connections", "forget_connections", "separate", "all", OF_CLUSTER),
    "drain": Outage("a node with a full disk is drained", "disk_full", "separate", "client-1", OF_CLUSTER, drains=True),
    "follower-hangs": Outage("a follower's disk hangs", "disk_hang", "separate", "follower", (*OF_CLUSTER, "work")),
    "new-address": Outage("a server has a new address", "new_address", "separate", "follower", (*OF_CLUSTER, "votes")),
}
