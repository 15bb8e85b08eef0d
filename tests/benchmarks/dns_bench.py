"""Measures the DNS server of an agent on one core, with dnsperf in private namespaces. Needs root.

Usage: NOMAD_BIN=build/release/bin/nomad python3 tests/benchmarks/dns_bench.py [SECONDS]

The queries come from the host's network, which is the slowest case: the agent looks up the cgroup of each sender.
"""

import os
import pathlib
import re
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "e2e"))
os.environ["NOMAD_BIN"] = os.path.abspath(os.environ["NOMAD_BIN"])

import namespaces  # noqa: E402
import support  # noqa: E402

SERVICES, INSTANCES = 20, 3


def cpu_seconds(pid: int) -> float:
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


class DnsBench(support.TestCase):
    def test_queries_a_second(self) -> None:
        cores = sorted(os.sched_getaffinity(0))
        agent = self.agent("dev", "client {\n dns {\n enabled = true\n}\n}\n", ["-log-level=WARN"], dev=True)
        agent.start(through=["taskset", "-c", str(cores[0])]).answers().node_is("dev", "ready")
        for number in range(INSTANCES):
            services = "".join(f'service {{\n name = "s{name}"\n provider = "nomad"\n port = "http"\n'
                               f' address = "10.1.{name}.{number}"\n}}\n' for name in range(SERVICES))
            self.run_job(agent, f"job{number}", group='network {\n port "http" {}\n}\n' + services)
            agent.running(f"job{number}")
        for kind, protocol in (("A", "udp"), ("SRV", "udp"), ("A", "tcp")):
            names = self.write("names", "".join(f"s{name}.service.nomad {kind}\n" for name in range(SERVICES)))
            before = cpu_seconds(agent.process.pid)
            output = subprocess.run(["taskset", "-c", str(cores[-1]), "dnsperf", "-s", "127.0.0.1", "-m", protocol,
                                     "-d", names, "-l", (sys.argv + ["5"])[1]],
                                    check=True, stdout=subprocess.PIPE, text=True).stdout
            used = cpu_seconds(agent.process.pid) - before
            self.assertRegex(output, r"NOERROR \d+ \(100.00%\)")
            figures = {key: float(value) for key, value in re.findall(r"Queries ([a-z ]+):\s+([\d.]+)", output)}
            support.tell(f"{kind} over {protocol}: {figures['per second']:,.0f} queries a second, "
                         f"{figures['completed'] / used:,.0f} per CPU second, {figures['lost']:.0f} lost")


if __name__ == "__main__":
    namespaces.isolate_or_skip()
    unittest.main(argv=sys.argv[:1])
