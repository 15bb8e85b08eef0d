"""Kills the agent, Consul and the host network at random while jobs start and stop, and checks for leaks.

The client, Docker and Consul run on the test's host. The server runs on a separate one."""

from __future__ import annotations

import json
import os
import pathlib
import random
import subprocess
import sys
import time
import unittest
from typing import Any

import consul_double
import docker_engine
import skips
import support
from host_network import fetch, left_of_networks, own_host
from networking.network_test import BRIDGE, SERVER
from support import wait_until

sys.path.insert(0, os.path.join(support.ROOT, "tests", "docs"))
import machines  # noqa: E402

KILLS = int(os.environ.get("NOMAD_KILLS", "20"))
OWN, BESIDE = "10.77.0.1", "10.77.0.10"

SERVICE = """
service {
  name     = "NAME"
  provider = "PROVIDER"
  port     = "http"
  check {
    type     = "tcp"
    interval = "1s"
    timeout  = "1s"
  }
}
"""
CONTAINER = """
job "NAME" {
  group "work" {
    GROUP
    task "main" {
      driver = "docker"
      config {
        image   = "IMAGE"
        command = "httpd"
        args    = ["-f", "-p", "8080"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
"""


class NetworkKillsTest(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        subprocess.run(["ip", "address", "add", f"{OWN}/24", "dev", "office"], check=True)
        self.chance = random.Random(int(os.environ.get("NOMAD_SEED", "1")))
        self.consul: Any = (consul_double.RealConsul(self.folder, keeps=True) if consul_double.RealConsul.program
                            else consul_double.ConsulDouble())
        self.consul.start()
        self.addCleanup(self.consul.stop)
        self.engine = None if docker_engine.missing() else docker_engine.Engine()
        if self.engine:
            self.addCleanup(self.engine.close)
        else:
            skips.report("containers", docker_engine.missing())
        self.server = self.beside()
        self.client = self.agent("client", f"""
client {{
  enabled           = true
  network_interface = "office"
  servers           = ["{BESIDE}"]
  min_dynamic_port  = 22000
  max_dynamic_port  = 25000
}}
consul {{
  address = "{self.consul.address}"
}}
plugin "docker" {{
  config {{
    endpoint    = "{self.engine.endpoint if self.engine else ''}"
    infra_image = "{self.engine.image if self.engine else ''}"
  }}
}}
""")
        self.client.start()
        wait_until(lambda: " ready" in self.typed("nomad node status"), "the client is ready")

    def beside(self) -> machines.Machine:
        server = machines.Machine("server", BESIDE, pathlib.Path(self.folder) / "server", {"nomad": support.NOMAD})
        server.type(f"""cat >agent.hcl <<'END'
data_dir  = "/var/lib/nomad"
bind_addr = "{BESIDE}"
server {{
  enabled           = true
  bootstrap_expect  = 1
  heartbeat_grace   = "60s"
}}
END""")
        server.start("nomad agent -config agent.hcl")
        server.type(f"export NOMAD_ADDR=http://{BESIDE}:4646")
        wait_until(lambda: server.type("nomad node status")[0] == 0, "the server leads")
        return server

    def typed(self, command: str) -> str:
        return self.server.type(command, patience=120)[1]

    def start_job(self, name: str, count: int = 1, container: bool = False) -> None:
        service = SERVICE.replace("NAME", name).replace("PROVIDER", self.chance.choice(["consul", "nomad"]))
        if container and self.engine:
            text = CONTAINER.replace("NAME", name).replace("GROUP", BRIDGE + service).replace("IMAGE", self.engine.image)
        else:
            text = support.job(name, script=SERVER, count=count, group=BRIDGE + service)
        path = self.server.work / f"{name}.nomad"
        path.write_text(text, encoding="utf-8")
        code, output = self.server.type(f"nomad job run -detach {name}.nomad", patience=120)
        self.assertEqual(code, 0, output)

    def stop_job(self, name: str) -> None:
        self.typed(f"nomad job stop -purge -detach {name}")

    def kill_something(self) -> str:
        victim = self.chance.choice(["agent", "consul", "network"])
        if victim == "agent":
            self.client.crash()
        elif victim == "consul":
            self.consul.stop()
        else:
            subprocess.run(["ip", "link", "set", "to10", "down"], check=True)
        time.sleep(self.chance.uniform(0, 0.8))
        return victim

    def mend(self, victim: str) -> None:
        if victim == "agent":
            self.client.start()
        elif victim == "consul":
            self.consul.start()
        else:
            subprocess.run(["ip", "link", "set", "to10", "up"], check=True)

    def networks(self) -> list[str]:
        return [one for one in left_of_networks() if "master office" not in one]

    def containers(self) -> list[str]:
        return [f"{one['Names']} {one['State']}" for one in self.engine.containers()] if self.engine else []

    def test_nothing_is_left(self) -> None:
        self.start_job("steady")
        wait_until(lambda: " running " in self.typed("nomad job status steady"), "it runs")
        steady = json.loads(self.typed("nomad alloc status -json $(nomad job allocs -t '{{ (index . 0).ID }}' steady)"))
        address = f"{OWN}:{steady['AllocatedResources']['Shared']['Ports'][0]['Value']}"
        wait_until(lambda: fetch(address), "the one that stays answers")
        killed: dict[str, int] = {}
        for kill in range(KILLS):
            name = f"short-{kill}"
            self.start_job(name, self.chance.randint(1, 3), container=kill % 3 == 0)
            time.sleep(self.chance.uniform(0, 1.2))
            if self.chance.random() < 0.5:
                self.stop_job(name)
                time.sleep(self.chance.uniform(0, 0.5))
            victim = self.kill_something()
            killed[victim] = killed.get(victim, 0) + 1
            self.stop_job(name)
            self.mend(victim)

        wait_until(lambda: len([one for one in self.networks() if one.startswith("/run/netns/")]) == 1,
                   "only the network of the one that stays is there", timeout=120)
        self.assertIn("NOMAD_PORT_http=8080", fetch(address))
        try:
            wait_until(lambda: not self.containers(), "no container is left")
        except AssertionError as late:
            raise AssertionError(f"{late}: {self.containers()}") from None
        listed = self.typed("nomad service list").count("short-")
        self.assertEqual(listed, 0, "no entry of the catalogue is stale")
        wait_until(lambda: {one["Service"] for one in self.consul.services().values()} <= {"steady"},
                   "nor one of Consul's", timeout=60)
        self.stop_job("steady")
        wait_until(lambda: self.networks() == [], "nothing is left")
        wait_until(lambda: not self.consul.services(), "nothing is registered")
        support.tell(f"killed and started again: {killed}")


if __name__ == "__main__":
    own_host()
    machines.make_network()
    unittest.main()
