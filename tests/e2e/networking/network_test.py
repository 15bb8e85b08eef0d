"""Tests that allocation networks have their own namespace, are reachable through host ports, and are cleaned up."""

from __future__ import annotations

import json
import os
import subprocess
import unittest
from typing import Any

import support
from host_network import fetch, left_of_networks, own_host
from support import wait_until

BRIDGE = """
network {
  mode = "bridge"
  port "http" {
    to = 8080
  }
}
"""
# A task script that serves its NOMAD_* environment variables over HTTP.
SERVER = """
cd "$NOMAD_TASK_DIR"
env | grep ^NOMAD_ | sort >index.html
exec python3 -m http.server "$NOMAD_PORT_http"
"""
LOOPBACK = """
client {
  enabled           = true
  network_interface = "lo"
}
"""
# Uses the exec driver, whose tasks have their own root file system.
TWO_TASKS = """
job "shop" {
  group "shop" {
    network {
      mode     = "bridge"
      hostname = "till"
      dns {
        servers  = ["10.0.0.53"]
        searches = ["lan"]
      }
      port "http" {
        to = 8080
      }
    }
    service {
      name         = "shop"
      provider     = "nomad"
      port         = "http"
      address_mode = "alloc"
    }
    task "server" {
      driver = "exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo from the server >/local/index.html; cd /local; exec python3 -m http.server 8080"]
      }
    }
    task "beside" {
      driver = "exec"
      config {
        command = "/bin/sh"
        args    = ["-c", <<EOF
echo name $(hostname); cat /etc/hosts /etc/resolv.conf
until python3 -c 'import urllib.request as r; print(r.urlopen("http://127.0.0.1:8080").read().decode())'; do sleep 0.1; done
echo end; exec sleep 1000
EOF
        ]
      }
    }
  }
}
"""


class NetworkTest(support.TestCase):
    def tearDown(self) -> None:
        # Leave no networks behind for the next test.
        for agent in self.agents:
            if agent.runs():
                for job in agent.read("/v1/jobs"):
                    agent.nomad("job", "stop", "-purge", "-detach", job["ID"])
                wait_until(lambda: left_of_networks() == [], f"nothing is left: {left_of_networks()}")

    def port_of(self, agent: Any, alloc: Any) -> dict[str, Any]:
        port: dict[str, Any] = self.alloc(agent, alloc)["AllocatedResources"]["Shared"]["Ports"][0]
        return port

    def test_a_task_is_reached_through_a_port_of_the_host(self) -> None:
        agent = self.dev_agent(local=True)
        wait_until(lambda: agent.read("/v1/node/" + agent.nodes()["dev"]["ID"])["Attributes"]
                   .get("plugins.cni.version.bridge"), "the node tells of its plugins")
        self.run_job(agent, "web", script=SERVER, group=BRIDGE)
        alloc = agent.running("web")[0]
        port = self.port_of(agent, alloc)
        said = wait_until(lambda: fetch(f"{port['HostIP']}:{port['Value']}"), "the task answers")
        status = self.alloc(agent, alloc)["NetworkStatus"]
        self.assertRegex(status["Address"], r"^172\.26\.64\.\d+$")
        self.assertEqual(status["InterfaceName"], "eth0")
        self.assertIn("NOMAD_PORT_http=8080", said)
        self.assertIn(f"NOMAD_HOST_PORT_http={port['Value']}", said)
        self.assertIn(f"NOMAD_ADDR_http={port['HostIP']}:{port['Value']}", said)
        self.assertIn(f"NOMAD_ALLOC_ADDR_http={status['Address']}:8080", said)
        self.assertEqual(said, fetch(f"{status['Address']}:8080"), "its host reaches it directly, too")
        self.assertNotEqual(left_of_networks(), [])
        agent.nomad("job", "stop", "-detach", "web")
        wait_until(lambda: left_of_networks() == [], "its network goes with it")

    def test_tasks_of_a_group_share_it_and_find_names_in_it(self) -> None:
        agent = self.dev_agent(local=True)
        self.run_job(agent, "shop", TWO_TASKS)
        alloc = agent.running("shop")[0]
        said = wait_until(lambda: "end" in agent.logs(alloc, "-task", "beside") and agent.logs(alloc, "-task", "beside"),
                          "a task has looked around")
        address = self.alloc(agent, alloc)["NetworkStatus"]["Address"]
        self.assertIn("name till\n", said)
        self.assertIn(f"{address} till\n", said)
        self.assertIn("search lan\nnameserver 10.0.0.53\n", said)
        self.assertIn("from the server\n", said, "it reaches the other task on the loopback interface")
        listed = wait_until(lambda: agent.read("/v1/service/shop"), "the service is listed")
        self.assertEqual((listed[0]["Address"], listed[0]["Port"]), (address, 8080))

    def test_a_network_as_its_operator_describes_it(self) -> None:
        folder = os.path.join(self.folder, "cni")
        os.makedirs(folder)
        with open(os.path.join(folder, "lan.conflist"), "w", encoding="utf-8") as file:
            json.dump({"cniVersion": "1.0.0", "name": "lan", "plugins": [
                {"type": "bridge", "bridge": "lan0", "isGateway": True, "ipam": {
                    "type": "host-local", "dataDir": "/run/cni", "subnet": "10.9.0.0/24"}}]}, file)
        agent = self.dev_agent(f'client {{\n cni_config_dir = "{folder}"\n}}', local=True)
        self.run_job(agent, "web", script=SERVER, group=BRIDGE.replace("bridge", "cni/lan"))
        alloc = agent.running("web")[0]
        address = self.alloc(agent, alloc)["NetworkStatus"]["Address"]
        self.assertRegex(address, r"^10\.9\.0\.\d+$")
        self.assertIn("NOMAD_PORT_http=8080", wait_until(lambda: fetch(f"{address}:8080"), "the task answers"))
        self.run_job(agent, "alone", script="ls /proc/self/net/; cat /proc/net/dev; exec sleep 1000",
                     group='network {\n mode = "none"\n}')
        alone = agent.running("alone")[0]
        devices = wait_until(lambda: agent.logs(alone).split("\n")[-2:-1], "it tells its interfaces")
        self.assertTrue(devices[0].strip().startswith("lo:"), devices)

    def test_a_port_can_be_one_of_a_single_address_of_the_host(self) -> None:
        subprocess.run(["ip", "address", "add", "10.77.0.1/32", "dev", "lo"], check=True)
        agent = self.dev_agent('client {\n host_network "office" {\n cidr = "10.77.0.0/24"\n}\n}', local=True)
        self.run_job(agent, "web", script=SERVER, group=BRIDGE.replace("to = 8080", 'to = 8080\n host_network = "office"'))
        port = self.port_of(agent, agent.running("web")[0])
        self.assertEqual(port["HostIP"], "10.77.0.1")
        wait_until(lambda: fetch(f"10.77.0.1:{port['Value']}"), "the task answers there")
        with self.assertRaises(OSError):
            fetch(f"127.0.0.1:{port['Value']}")

    def test_without_plugins_a_group_is_not_placed_and_told_why(self) -> None:
        agent = self.dev_agent('client {\n cni_path = "/nowhere"\n}')
        self.run_job(agent, "web", script=SERVER, group=BRIDGE)
        shown = wait_until(lambda: "semver" in agent.nomad("job", "status", "web")[1]
                           and agent.nomad("job", "status", "web")[1], "the status tells why")
        self.assertIn("${attr.plugins.cni.version.bridge} semver >= 0.4.0", shown)
        self.run_job(agent, "lan", script=SERVER, group=BRIDGE.replace("bridge", "cni/lan"))
        wait_until(lambda: "missing network" in agent.nomad("job", "status", "lan")[1], "the status tells why")

    @support.default_shape_only("starts a dev agent as another user")
    def test_without_root_it_is_not_placed_either(self) -> None:
        agent = self.agent("dev", dev=True)
        os.chmod(self.folder, 0o755)
        for folder, _, files in os.walk(self.folder):
            for name in [folder, *(os.path.join(folder, file) for file in files)]:
                os.chown(name, 65534, 65534)
        agent.start(through=("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")).answers()
        agent.node_is("dev", "ready")
        self.run_job(agent, "web", script=SERVER, group=BRIDGE)
        wait_until(lambda: "${attr.plugins.cni.version.bridge}" in agent.nomad("job", "status", "web")[1],
                   "the status tells why")


if __name__ == "__main__":
    own_host()
    unittest.main()
