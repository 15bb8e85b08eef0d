"""Machines of a managed cluster with a public and a private network, each in a network namespace of its own."""

import os
import pathlib
import socket
import subprocess
import sys

import managed
import support
from hosts import ip
from support import wait_until

NETWORKS = {"eth0": "203.0.113", "eth1": "10.7.0"}  # the test has the address .1 in both
JOB = """job "%s" {
  group "g" {
    network {
      mode = "%s"
      port "http" { host_network = "%s" }
    }
    service {
      name     = "${NOMAD_JOB_NAME}"
      provider = "nomad"
      port     = "http"
    }
    task "t" {
      driver = "raw_exec"
      config {
        command = "%s"
        args    = ["-m", "http.server", "-b", "%s", "${NOMAD_PORT_http}"]
      }
    }
  }
}"""


def is_open(address, port):
    with socket.socket() as probe:
        probe.settimeout(2)
        return probe.connect_ex((address, port)) == 0


class Rented(managed.Member):
    """Has the public network, with the default route, on eth0, and the private one on eth1."""

    def __init__(self, folder, name, number):
        super().__init__(folder, name, number, "")
        self.public, self.ip = (f"{network}.{number}" for network in NETWORKS.values())
        self.inside = ["nsenter", f"--net=/run/netns/{name}"]
        self.settings = pathlib.Path(self.config, "zz-cluster.hcl")
        base = pathlib.Path(self.config, "base.hcl")
        base.write_text("".join(line for line in base.read_text().splitlines(True)
                                if "network_interface" not in line and "dns {" not in line))
        ip(f"netns add {name}")
        ip(f"-n {name} link set lo up")
        for device, network in NETWORKS.items():
            ip(f"link add {name}-{device} up master {device} type veth peer name {device} netns {name}")
            ip(f"-n {name} link set {device} up")
            ip(f"-n {name} address add {network}.{number}/24 dev {device}")
        ip(f"-n {name} route add default via 203.0.113.1")

    def start(self, through=()):
        return super().start(through=[*self.inside, *through])

    def attempt(self, *words, stdin="", **variables):
        done = subprocess.run([*self.inside, support.NOMAD, *words], input=stdin, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, env={"HOME": self.folder, "PATH": os.environ["PATH"], **variables},
                              timeout=4 * support.PATIENCE, check=False)
        return done.returncode, done.stdout

    def set_up(self, verb, *words, **how):
        return self.attempt("cluster", verb, "-config-dir", self.config, *words, **how)

    def run_job(self, text):
        self.type("job", "run", "-detach", "-", stdin=text)

    def serve(self, name, mode="host", network="default"):
        self.run_job(JOB % (name, mode, network, sys.executable, "${NOMAD_IP_http}" if mode == "host" else "0.0.0.0"))

    def port_of(self, name, address):
        """Waits until the service's only instance answers at this address."""
        def look():
            listed = self.read(f"/v1/service/{name}")
            return [one["Address"] for one in listed] == [address] and is_open(address, listed[0]["Port"]) and listed[0]["Port"]
        return wait_until(look, f"{name} answers at {address}")

    def resolves(self, address):
        wait_until(lambda: any(address in file.read_text() for file in pathlib.Path(self.data).glob("alloc/*/t/local/answer")),
                   f"a task resolves the service to {address}")

    def problems(self):
        return self.attempt("operator", "problems")[1]

    def restart(self):
        self.crash()
        self.start()


class RentedCase(managed.ManagedCase):
    def setUp(self):
        super().setUp()
        for number, (device, network) in enumerate(NETWORKS.items()):
            ip(f"link add {device} up address 02:07:00:00:00:0{number} type bridge")
            self.addCleanup(ip, f"link delete {device}")
            ip(f"address add {network}.1/24 dev {device}")
        self.first = self.machine("one")

    def machine(self, name, config=""):
        self.agents.append(Rented(self.folder, name, 11 + len(self.agents)))
        self.addCleanup(ip, f"netns delete {name}")
        for device in NETWORKS:
            self.addCleanup(ip, f"link delete {name}-{device}")
        return self.agents[-1]
