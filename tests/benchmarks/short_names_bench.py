"""Measures a short name against a direct connection to the same instance, and a change among 1,000 services.

    NOMAD_BIN=build/release/bin/nomad python3 tests/benchmarks/short_names_bench.py

It needs root. Three managed machines are network namespaces. Both ways take turns, and the figures are medians.
"""

import pathlib
import statistics
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "e2e"))

import host_network  # noqa: E402
import skips  # noqa: E402
from private_site import PrivateSite, pinned, service  # noqa: E402
from support import wait_until  # noqa: E402

COMPARE = """
import statistics
ways = [(socket.gethostbyname("db"), 8000), %r]
connects, rates, block = ([], []), ([], []), bytes(1 << 20)
for turn in range(6000):
    with socket.socket() as one:
        began = time.perf_counter()
        one.connect(ways[turn %% 2])
        connects[turn %% 2].append(time.perf_counter() - began)
        one.recv(100)
for turn in range(80):
    with socket.create_connection(ways[turn %% 2]) as one:
        one.recv(100)
        one.sendall(b"!")
        began = time.perf_counter()
        for _ in range(256): one.sendall(block)
        rates[turn %% 2].append(256 / (time.perf_counter() - began))
result = [[statistics.median(one) for one in both] for both in (connects, rates)]
"""
AWAIT_SECOND = """
seen = set()
while len(seen) < 2: seen.add(ask("s500"))
result = time.time()
"""


class ShortNames(PrivateSite):
    def test_against_a_direct_connection(self):
        one, two, _ = self.form(3)
        self.deploy("db", service("db", more=pinned(two)))
        instance = self.instances("db")[0]
        caller = self.caller(one, "caller")
        caller.begin(COMPARE % ((instance["Address"], instance["Port"]),))
        connects, rates = caller.result(600)
        print(f"\nconnect: {connects[0] * 1e6:.1f} against {connects[1] * 1e6:.1f} µs, {connects[0] / connects[1]:.3f}")
        print(f"throughput: {rates[0]:.0f} against {rates[1]:.0f} MiB/s, {rates[0] / rates[1]:.3f}")

    def test_a_change_among_a_thousand_services(self):
        one, two, _ = self.form(3)
        for job in range(10):
            names = [f"s{number}" for number in range(100 * job, 100 * job + 100) if number != 500]
            blocks = "".join(f'service {{\n name = "{name}"\n provider = "nomad"\n port = "p"\n}}\n' for name in names)
            self.deploy(f"many{job}", service(f"many{job}", more=pinned(two) + "\n" + blocks))
        self.deploy("changing", service("s500", more=pinned(two)))
        caller = self.caller(one, "caller")
        caller.begin("result = sum(ask(f's{number}').startswith(('many', 'changing')) for number in range(1000))")
        self.assertEqual(caller.result(600), 1000)
        delays = []
        for _ in range(5):
            caller.begin(AWAIT_SECOND)
            wait_until(lambda: one.attempt("job", "scale", "-detach", "changing", "2")[0] == 0, "it is scaled")
            unlisted = time.time()
            while (asked := time.time()) and len(self.instances("s500")) < 2:
                unlisted = asked
            delays.append(caller.result() - unlisted)
            wait_until(lambda: one.attempt("job", "scale", "-detach", "changing", "1")[0] == 0, "it is scaled back")
            time.sleep(4)
        print(f"\nto a caller of all 1,000: median {statistics.median(delays):.2f} s, at most {max(delays):.2f} s")


if __name__ == "__main__":
    host_network.own_host()
    skips.main()
