"""What the visitors saw, and its rule: a request may fail only while no working instance can be reached, or within the
manual's time for a fault (docs/operating/outages.md)."""

import collections
import dataclasses
import time

from secure_cluster import eventually
from visitor import PAUSE, TIMEOUT

# The manual's times, in seconds.
WITH_OTHER_INSTANCES, WITH_ONE_INSTANCE = 12, 35
AFTER_BLACKOUT = {WITH_OTHER_INSTANCES: 20, WITH_ONE_INSTANCE: 100}  # from the first leader
# Timers set those times, and the work between them takes less than a second. This is for machines that are far slower.
SLOW_MACHINE = 6

Visitor = collections.namedtuple("Visitor", "machine way service")
Visit = collections.namedtuple("Visit", "at outcome detail")  # the detail of a served one is the allocation's ID


@dataclasses.dataclass
class Excuse:
    """Requests that begin in this period may fail."""
    machine: str
    service: str
    first: float
    last: float
    except_way: str = ""

    def covers(self, visitor, visit):
        return ((visitor.machine, visitor.service) == (self.machine, self.service) and visitor.way != self.except_way
                and self.first <= visit.at <= self.last)


class Visits:
    """Counts from the moment at which the new site serves all visitors."""

    def __init__(self, website):
        self.website, self.excuses = website, []
        self._visits, self._offsets = collections.defaultdict(list), {}
        self.wait_until_served()
        self.began = time.time()

    def _add_absence(self, machine, until):
        """A visitor whose own task did not run has missed its requests."""
        for visitor, visits in self._visits.items():
            if visitor.machine == machine:
                last = max(visit.at for visit in visits)
                visits += [Visit(last + PAUSE * number, "failed", "the visitor's task does not run")
                           for number in range(1, int((until - last) / PAUSE) + 1)]

    def all(self):
        """Returns each visitor's requests that have ended."""
        for path in sorted(self.website.folder.glob("visits/*")):
            machine, started = path.name.split("_")
            if path not in self._offsets:
                self._add_absence(machine, float(started))
            with open(path, "rb") as file:
                file.seek(self._offsets.setdefault(path, 0))
                lines = [line for line in file if line.endswith(b"\n")]
            self._offsets[path] += sum(map(len, lines))
            for line in lines:
                at, way, service, outcome, detail = line.decode().rstrip().split(" ", 4)
                self._visits[Visitor(machine, way, service)].append(Visit(float(at), outcome, detail))
        return self._visits

    def failures(self):
        return [(visitor, visit) for visitor, visits in self.all().items() for visit in visits
                if visit.outcome != "served" and visit.at >= self.began]

    def wait_until_served(self):
        """Waits until each visitor's latest requests were served by all running instances, and by nothing else."""
        def are_served():
            running, found = self.website.running(), self.all()
            assert {visitor.machine for visitor in found} == {client.name for client in self.website.cluster.clients}
            for visitor, visits in found.items():
                instances = {task.alloc for task in running if task.job == visitor.service}
                latest = visits[-len(instances) - 2:]
                assert {visit.detail for visit in latest} == instances and latest[-1].at > began, (visitor, latest)
            return True
        began = time.time()
        eventually(are_served, "each visitor is served by all instances")

    def times_for(self, victims, *, in_blackout):
        """Returns the manual's time for each service, if these machines fail now."""
        names, running = {machine.name for machine in victims}, self.website.running()
        on_victims = {task.job for task in running if task.machine in names}
        elsewhere = {task.job for task in running if task.machine not in names}
        times = {service: WITH_ONE_INSTANCE if service in on_victims - elsewhere else WITH_OTHER_INSTANCES
                 for _, _, service in self.all()}
        return {service: AFTER_BLACKOUT[seconds] for service, seconds in times.items()} if in_blackout else times

    def excuse(self, machines, times, began, counted_from, except_way=""):
        """Call it when all are served again, which also ends the excuse. A request can be under way when a fault begins."""
        self.excuses += [Excuse(machine.name, service, began - TIMEOUT, min(time.time(), counted_from + seconds + SLOW_MACHINE),
                                except_way)
                         for machine in machines for service, seconds in times.items()]

    def judge(self):
        failures = self.failures()
        wrong = collections.defaultdict(list)
        for visitor, visit in failures:
            if visit.outcome == "failed" and not any(excuse.covers(visitor, visit) for excuse in self.excuses):
                wrong[visitor].append(visit)
        assert not wrong, "requests failed outside the manual's time, although an instance could be reached:" + "".join(
            f"\n  on {visitor.machine}, {visitor.service} by {visitor.way}: {len(visits)} from {_clock(min(visits).at)} "
            f"to {_clock(max(visits).at)}, such as {max(visits).detail}" for visitor, visits in sorted(wrong.items()))
        unreachable = sum(visit.outcome == "unreachable" for _, visit in failures)
        return (f"of {sum(map(len, self._visits.values()))} visits, {unreachable} failed while no instance could be reached, "
                f"and {len(failures) - unreachable} within the manual's time for a fault")


def _clock(at):
    return time.strftime("%T", time.localtime(at))
