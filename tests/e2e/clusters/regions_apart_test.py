"""Tests a network partition between two regions of three servers, each server on its own host."""

import concurrent.futures
import statistics
import time

import skips
import support
from hosts import HostsTest, ip
from namespaces import isolate
from support import wait_until


class RegionsApartTest(HostsTest):
    def region(self, name, first):
        return [self.host(f"{name}{i}", first + i, f"""
region = "{name}"
server {{
  enabled          = true
  bootstrap_expect = 3
  server_join {{
    retry_join     = ["10.7.0.10"]
    retry_interval = "300ms"
  }}
}}
""").start() for i in range(3)]

    def write_time(self, server):
        times = []
        for number in range(20):
            began = time.monotonic()
            self.assertEqual(server.request("PUT", f"/v1/var/v{number}", {"Items": {"at": str(began)}}).status, 200)
            times.append(time.monotonic() - began)
        return statistics.median(times)

    def test_both_go_on_and_find_each_other_again(self):
        east, west = self.region("east", 10), self.region("west", 20)
        for server in east + west:
            wait_until(lambda server=server: server.read("/v1/regions") == ["east", "west"] and server.leader(), "one pool")
        self.run_job(east[1], "web", count=0, more='region = "west"')
        self.assertEqual((west[2].get("/v1/job/web").status, east[2].get("/v1/job/web").status), (200, 404))
        wait_until(lambda: self.write_time(west[0]), "the region has its root key")
        before = wait_until(lambda: self.write_time(east[0]), "the region has its root key")

        # Partition the regions by sending their packets to an unused MAC address, so that the sender gets no error.
        pairs = [pair for one in east for other in west for pair in ((one, other), (other, one))]
        for one, other in pairs:
            ip(f"-n {one.name} neighbour replace {other.ip} lladdr 02:07:00:00:00:ff dev eth0")
        with concurrent.futures.ThreadPoolExecutor(20) as pool:
            waiting = [pool.submit(east[0].request, "GET", "/v1/jobs?region=west", timeout=90) for _ in range(20)]
            support.tell(f"a write beside 20 requests to a region that is cut off: {self.write_time(east[0]) / before:.2f} "
                         "times as long as before")
            self.write_time(west[0])
            self.assertEqual({request.result().status for request in waiting}, {500})
        self.assertEqual(len(east[0].member_states()), 6)

        for one, other in pairs:
            ip(f"-n {one.name} neighbour delete {other.ip} dev eth0")
        wait_until(lambda: east[0].get("/v1/job/web?region=west").status == 200, "west answers again", timeout=120)
        wait_until(lambda: west[0].get("/v1/var/v0?region=east").status == 200, "east answers again", timeout=120)


if __name__ == "__main__":
    isolate()
    skips.main()
