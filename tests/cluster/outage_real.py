"""Measures one outage in a new cluster, and prints JSON. Usage: outage_real.py PROGRAM FAULT LIMIT_IN_SECONDS"""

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
from outage_rows import BACKLOG, JOBS, OUTAGES, PORTS
from secure_cluster import SecureCluster, eventually
from users import NO_ANSWER

TIMEOUT = 5
DNS = f'dns {{\n enabled = true\n allow_from = ["{hosts.OWN_ADDRESS}/32"]\n}}'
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


def answers(machines, job):
    for machine in machines:
        connection = http.client.HTTPConnection(machine.ip, PORTS[job], timeout=TIMEOUT)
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
        if self.has_dns:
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

    def choose(self, victim):
        cluster, client = self.cluster, self.cluster.clients[0]
        for server in cluster.servers:  # as in any cluster of some age, all servers have connections to each other
            cluster.elect(server)
        if victim in ("all", "client-1"):
            return cluster.machines if victim == "all" else [client]
        server = client if client.is_server else eventually(lambda: self.server_of(client), "the client has a server")
        cluster.elect(server if victim == "leader" else cluster.others([server])[0])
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

    def runTest(self):
        program, fault, limit = sys.argv[1], sys.argv[2], float(sys.argv[3])
        outage = OUTAGES[fault]
        self.has_dns = "unlisted" in outage.figures and "cpp" in output_of(program, "version")
        self.cluster = cluster = SecureCluster(self, outage.shape, program, client_config=DNS if self.has_dns else "")
        client = cluster.clients[0]
        cluster.submit(JOBS["web"])
        cluster.submit(JOBS["pool"])
        eventually(lambda: answers([client], "web") and all(self.lists(cluster.clients, one) for one in cluster.clients),
                   "the services run")
        victims = self.choose(outage.victim)
        time.sleep(25)  # the deployments end, and each node sends the new leader a heartbeat
        cluster.wait_until_sound()
        leader, node = cluster.leader(), client.nodes()[client.name]["ID"]
        assert outage.victim == "all" or (leader in victims) == (outage.victim == "leader"), "the leader has stayed"
        late = leader.put("/v1/jobs/parse", {"JobHCL": JOBS["late"], "Canonicalize": True})
        sound = cluster.others(victims) or cluster.machines
        clients = [machine for machine in sound if machine.is_client]
        looks = {"writes": [functools.partial(write, machine) for machine in sound],
                 "service": [lambda: answers(clients, "web")],
                 "unlisted": [functools.partial(self.lists, clients, machine) for machine in sound],
                 "work": [lambda: answers([client], "late")],
                 "votes": [lambda: self.votes(victims[0])]}
        with getattr(faults, fault)(cluster, victims), concurrent.futures.ThreadPoolExecutor(16) as pool:
            began = time.monotonic()
            waits = {figure: [pool.submit(seconds_until, look, began, limit) for look in looks[figure]]
                     for figure in outage.figures}
            if outage.drains:
                leader.put(f"/v1/node/{node}/drain", {"DrainSpec": {"Deadline": 3600 * 10**9}})
            if "work" in outage.figures:
                self.write_backlog(leader)
                leader.put("/v1/jobs", {"Job": late})
        print(json.dumps({figure: max(wait.result() for wait in each) for figure, each in waits.items()}))


if __name__ == "__main__":
    namespaces.isolate_or_skip()
    sys.exit(not unittest.TextTestRunner().run(Measurement()).wasSuccessful())
