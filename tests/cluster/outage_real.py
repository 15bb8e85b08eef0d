"""Measures one outage in a new cluster, and prints JSON. Usage: outage_real.py PROGRAM OUTAGE LIMIT_IN_SECONDS"""

import collections
import concurrent.futures
import contextlib
import functools
import http.client
import json
import re
import socket
import sys
import time
import unittest

import faults
import hosts
import namespaces
from machine import output_of
from managed_cluster import ManagedCluster
from outage_rows import AFTERMATH, BACKLOG, LATE, LATE_PORT, OUTAGES, VISITORS
from secure_cluster import DNS, SecureCluster, eventually
from users import NO_ANSWER
from visitor import PAUSE
from visits import WITH_ONE_INSTANCE, Visits
from website import PORTS, Website

TIMEOUT = 5
SERVED = 12  # seconds without a failed request after which an outage is over
DNS_QUERY = b"\0\1\1\0\0\1\0\0\0\0\0\0\4pool\7service\5nomad\0\0\1\0\1"


def seconds_until(look, began, limit):
    """Attempts overlap, so that one that hangs does not delay the next. Returns infinity after the limit."""
    times = []

    def attempt():
        with contextlib.suppress(*NO_ANSWER, AssertionError):
            if look():
                times.append(time.monotonic() - began)

    with concurrent.futures.ThreadPoolExecutor(64) as pool:
        attempts = []
        while not times and (elapsed := time.monotonic() - began) < limit:
            attempts.append(pool.submit(attempt))
            time.sleep(max(0.25, elapsed / 50))
    for one in attempts:
        one.result()
    return min(times, default=float("inf"))


def answers(machines, port):
    for machine in machines:
        connection = http.client.HTTPConnection(machine.ip, port, timeout=TIMEOUT)
        with contextlib.suppress(*NO_ANSWER), contextlib.closing(connection):
            connection.request("GET", "/")
            return connection.getresponse().status
    return None


def write(machine):
    return machine.put(f"/v1/var/{machine.name}", {"Items": {"at": str(time.time())}}, TIMEOUT)


class Measurement(hosts.HostsTest):
    def listings(self, machine):
        """Returns the clients that have an instance of `pool`, according to each source."""
        listed = {one["Address"] for one in machine.read("/v1/service/pool?serving=true")}
        found = [[client for client in self.cluster.clients if client.ip in listed]]
        if self.is_ours:
            with socket.socket(type=socket.SOCK_DGRAM) as resolver:
                resolver.settimeout(TIMEOUT)
                resolver.sendto(DNS_QUERY, (machine.ip, 53))
                reply = resolver.recv(512)
            found.append([client for client in self.cluster.clients if socket.inet_aton(client.ip) in reply])
        return found

    def lists(self, clients, machine):
        return all(listed == clients for listed in self.listings(machine))

    def server_of(self, client):
        """Finds the connection that grows when the client forwards a large request."""
        def sent():
            text = client.in_network("ss", "-HtinO", "state", "established", "dport", "=", "4647")
            return {server: sum(map(int, re.findall(rf"{server.ip}:4647 .*?bytes_sent:(\d+)", text))) for server in servers}
        servers = self.cluster.servers
        before = sent()
        client.put("/v1/var/large", {"Items": {"text": "x" * 50_000}})
        after = sent()
        return max(servers, key=lambda server: after[server] - before[server])

    def choose(self, outage):
        cluster, client, victim = self.cluster, self.cluster.clients[0], outage.victim
        for server in cluster.servers:  # as in any cluster of some age, all servers have connections to each other
            cluster.elect(server)
        if victim in ("all", "client-1"):
            return cluster.machines if victim == "all" else [client]
        server = client if client.is_server else eventually(lambda: self.server_of(client), "the client has a server")
        cluster.elect(server if victim == "leader" else cluster.others([server])[0])
        if outage.other_end:
            return [server, cluster.others([server])[outage.other_end == "follower"]]
        return [server]

    def write_backlog(self, leader):
        with contextlib.closing(http.client.HTTPSConnection(leader.ip, 4646, context=self.cluster.tls)) as connection:
            for number in range(BACKLOG):
                connection.request("PUT", f"/v1/var/backlog/{number}", b'{"Items": {"a": "b"}}', {"X-Nomad-Token": leader.token})
                answer = connection.getresponse()
                assert answer.read() and answer.status == 200

    def votes(self, server):
        peers = server.request("GET", "/v1/operator/raft/configuration?stale=true", timeout=TIMEOUT)
        return peers.status == 200 and any(
            peer["Address"] == f"{server.ip}:4647" and peer["Voter"] for peer in peers.json()["Servers"]) and write(server)

    def start(self, program, outage):
        self.is_ours = "cpp" in output_of(program, "version")
        if outage.is_managed and self.is_ours:
            self.cluster = ManagedCluster(self, outage.shape, program, certificate_ttl="24h")
        else:
            self.cluster = SecureCluster(self, outage.shape, program, client_config=DNS if self.is_ours else "")
        self.website = Website(self.cluster, is_ours=self.is_ours, has_visitors=outage.has_visitors)
        clients = self.cluster.clients
        eventually(lambda: answers(clients[:1], PORTS["db"]) and all(self.lists(clients, one) for one in clients),
                   "the services run")

    def time_the_cluster(self, outage, victims, limit):
        """Returns a function to call as soon as the fault is in force, which waits for the cluster's own figures."""
        cluster, client = self.cluster, self.cluster.clients[0]
        leader, node = cluster.leader(), client.nodes()[client.name]["ID"]
        late = leader.put("/v1/jobs/parse", {"JobHCL": LATE, "Canonicalize": True})
        sound = cluster.others(victims) or cluster.machines
        clients = [machine for machine in sound if machine.is_client]
        looks = {"writes": [functools.partial(write, machine) for machine in sound],
                 "service": [lambda: answers(clients, PORTS["db"])],
                 "unlisted": [functools.partial(self.lists, clients, machine) for machine in sound],
                 "work": [lambda: answers([client], LATE_PORT)],
                 "votes": [lambda: self.votes(victims[0])]}

        def wait():
            with concurrent.futures.ThreadPoolExecutor(16) as pool:
                began = time.monotonic()
                waits = {figure: [pool.submit(seconds_until, look, began, limit) for look in looks[figure]]
                         for figure in outage.figures if figure in looks}
                if outage.drains:
                    leader.put(f"/v1/node/{node}/drain", {"DrainSpec": {"Deadline": 3600 * 10**9}})
                if "work" in outage.figures:
                    self.write_backlog(leader)
                    leader.put("/v1/jobs", {"Job": late})
            return {figure: max(one.result() for one in each) for figure, each in waits.items()}
        return wait

    def time_the_visitors(self, visits, machines, since, began, until, limit):
        """Waits for `until` and for the end of the failures. Those after `since` count, in seconds after `began`."""
        def failures():
            return [(visitor, visit) for visitor, visit in visits.failures() if visitor.machine in names and visit.at >= since]

        def are_served():
            latest = [each[-1].at for visitor, each in visits.all().items() if visitor.machine in names]
            return min(latest) >= max([until, *(visit.at + SERVED for _, visit in failures())])

        names = {machine.name for machine in machines}
        while not (is_over := are_served()) and time.time() < max(began + limit, until + SERVED):
            time.sleep(1)
        by_way = collections.defaultdict(list)
        for visitor, visit in failures():
            by_way[visitor.service, visitor.way].append((visit.at - began, visitor.machine, visit.detail))
        figures = {"failures": {f"{service} by {way}": [len(each), min(each), max(each)]
                                for (service, way), each in sorted(by_way.items())}}
        for name, services in VISITORS.items():
            ways = [each for (service, _), each in by_way.items() if service in services]
            last = max((max(PAUSE, max(each)[0]) for each in ways), default=0)
            has_ended = is_over or (last and time.time() - began - last > SERVED)
            figures[f"{name}_last"] = last if has_ended else float("inf")
            figures[f"{name}_failed"] = max(map(len, ways), default=0) * PAUSE / len(names) if has_ended else float("inf")
        return figures

    def runTest(self):
        program, outage, limit = sys.argv[1], OUTAGES[sys.argv[2]], float(sys.argv[3])
        self.start(program, outage)
        cluster, victims = self.cluster, self.choose(outage)
        time.sleep(25)  # the deployments end, and each node sends the new leader a heartbeat
        cluster.wait_until_sound()
        for machine in cluster.machines:  # as on any machine of some age, the files of the first start are on disk
            output_of("sync", "--file-system", machine.disk)
        if outage.victim in ("leader", "follower"):
            assert (cluster.leader() is victims[0]) == (outage.victim == "leader"), "the leader has stayed"
        wait_for_cluster = self.time_the_cluster(outage, victims, limit)
        visits, tasks = Visits(self.website) if outage.has_visitors else None, len(self.website.tasks())
        # The visitors at the ends of a cut link cannot reach each other's instances, whatever is listed.
        visited = cluster.clients if outage.lasts and not outage.other_end else cluster.others(victims)
        visited = [machine for machine in visited if machine.is_client]
        before = time.time()
        with getattr(faults, outage.fault)(cluster, victims):
            began = time.time()
            since = began if outage.fault == "blackout" else before
            figures = wait_for_cluster()
            if outage.lasts:
                self.website.change_templates(cluster.machines[-1])
                time.sleep(max(0, began + outage.lasts - time.time()))
            elif visits:
                figures |= self.time_the_visitors(visits, visited, since, began, began + WITH_ONE_INSTANCE, limit)
        if outage.lasts:
            figures |= self.time_the_visitors(visits, visited, since, began, time.time() + AFTERMATH, limit)
            figures["tasks_started"] = len(self.website.tasks()) - tasks
        print(json.dumps(figures))


if __name__ == "__main__":
    namespaces.isolate_or_skip()
    sys.exit(not unittest.TextTestRunner().run(Measurement()).wasSuccessful())
