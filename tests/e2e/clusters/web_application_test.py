"""Runs a three-job web application on four machines, each with its own network, host name and folders. It has a load
balancer configured by a template, backends with their own networks and health checks, and a store on a host volume."""

from __future__ import annotations

import os
import pathlib
import sys
import time
import unittest

import support
from namespaces import isolate_or_skip
from support import wait_until

sys.path.insert(0, os.path.join(support.ROOT, "tests", "docs"))
import machines  # noqa: E402

BACKEND = """
job "backend" {
  datacenters = ["*"]
  group "web" {
    count = COUNT
    constraint {
      operator = "distinct_hosts"
      value    = "true"
    }
    network {
      mode = "bridge"
      port "http" { to = 8080 }
    }
    task "server" {
      driver = "raw_exec"
      # A group's service would stay in the list while its task restarts.
      service {
        name     = "backend"
        provider = "nomad"
        port     = "http"
        check {
          type     = "http"
          path     = "/"
          interval = "1s"
          timeout  = "1s"
        }
      }
      config {
        command = "/bin/sh"
        args    = ["-c", "cd $NOMAD_TASK_DIR; echo on $(hostname) >index.html; exec python3 -m http.server 8080"]
      }
      resources {
        cpu    = 20
        memory = 32
      }
    }
  }
}
"""

# Forwards requests to the listed backends in turn.
BALANCER = """
job "balancer" {
  datacenters = ["*"]
  group "front" {
    network {
      port "http" { static = 8000 }
    }
    task "balancer" {
      driver = "raw_exec"
      config {
        command = "python3"
        args    = ["local/balancer.py"]
      }
      template {
        destination = "local/backends"
        change_mode = "noop"
        data        = "{{ range nomadService \\"backend\\" }}{{ .Address }}:{{ .Port }}\\n{{ end }}"
        wait {
          min = "200ms"
          max = "1s"
        }
      }
      template {
        destination = "local/balancer.py"
        data        = <<PROGRAM
import http.server, itertools, urllib.request
turn = itertools.count()
class Balancer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        backends = open("local/backends").read().split()
        try:
            if self.path == "/backends":
                said = " ".join(backends).encode()
            else:
                said = urllib.request.urlopen("http://" + backends[next(turn) % len(backends)], timeout=2).read()
            self.send_response(200)
        except Exception as error:
            said = str(error).encode()
            self.send_response(502)
        self.end_headers()
        self.wfile.write(said)
http.server.ThreadingHTTPServer(("", 8000), Balancer).serve_forever()
PROGRAM
      }
      resources {
        cpu    = 20
        memory = 32
      }
    }
  }
}
"""

STORE = """
job "store" {
  datacenters = ["*"]
  group "data" {
    volume "data" {
      type   = "host"
      source = "data"
    }
    service {
      name     = "store"
      provider = "nomad"
    }
    task "store" {
      driver = "exec"
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
      config {
        command = "/bin/sh"
        args    = ["-c", "echo begun >>/data/log; exec sleep 3600"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
"""

SERVER = "10.77.0.10"


class WebApplicationTest(support.TestCase):
    def machine(self, name: str, address: str, config: str) -> machines.Machine:
        one = machines.Machine(name, address, pathlib.Path(self.folder) / name, {"nomad": support.NOMAD})
        one.type(f"mkdir -p /srv/data && cat >agent.hcl <<'END'\n{config}\nEND")
        one.start("nomad agent -config agent.hcl")
        return one

    def cluster(self) -> machines.Machine:
        """Starts the cluster and returns the server's machine. Only the first client has a `data` volume."""
        common = 'data_dir = "/var/lib/nomad"\nplugin "raw_exec" {\n  config {\n    enabled = true\n  }\n}\n'
        server = self.machine("server", SERVER, common + f'bind_addr = "{SERVER}"\nserver {{\n  enabled = true\n'
                              "  bootstrap_expect = 1\n}")
        self.clients = []
        for number in (1, 2, 3):
            address = f"10.77.0.{10 + number}"
            volume = '  host_volume "data" {\n    path = "/srv/data"\n  }\n' if number == 1 else ""
            self.clients.append(self.machine(
                f"client{number}", address, common + f'bind_addr = "{address}"\nclient {{\n  enabled = true\n'
                '  network_interface = "eth0"\n'
                f'  servers = ["{SERVER}"]\n{volume}}}'))
        server.type(f"export NOMAD_ADDR=http://{SERVER}:4646")
        wait_until(lambda: server.type("nomad node status")[1].count(" ready") == 3, "three clients are ready")
        return server

    def run_on(self, machine: machines.Machine, name: str, text: str) -> None:
        machine.type(f"cat >{name}.hcl <<'END_OF_JOB'\n{text}\nEND_OF_JOB")
        code, output = machine.type(f"nomad job run {name}.hcl", patience=120)
        self.assertEqual(code, 0, output)

    def test_the_balancer_follows_its_backends(self) -> None:
        server = self.cluster()
        self.run_on(server, "store", STORE)
        self.run_on(server, "backend", BACKEND.replace("COUNT", "3"))
        self.run_on(server, "balancer", BALANCER)
        _, node = server.type("nomad job allocs -t '{{ range . }}{{ .NodeName }}{{ end }}' balancer")
        front = f"http://10.77.0.1{node.strip()[-1]}:8000"

        def said(path: str) -> str:
            return server.type(f"curl -s --noproxy '*' {front}{path}")[1]

        def backends() -> list[str]:
            return said("/backends").split()
        wait_until(lambda: len(backends()) == 3, f"the balancer knows three backends: {backends()}")

        def all_answer() -> bool:
            return {said("/").split()[-1] for _ in range(3)} == {"client1", "client2", "client3"}
        wait_until(all_answer, "each of three requests goes to another backend")

        checks = server.type("nomad alloc checks $(nomad job allocs -t '{{ (index . 0).ID }}' backend)")[1]
        wait_until(lambda: "success" in server.type(
            "nomad alloc checks $(nomad job allocs -t '{{ (index . 0).ID }}' backend)")[1], f"checks succeed: {checks}")

        for count in (1, 3):
            began = time.monotonic()
            server.type(f"sed -i 's/count = .*/count = {count}/' backend.hcl; nomad job run -detach backend.hcl")
            wait_until(lambda: len(backends()) == count, f"the balancer knows {count}")
            support.tell(f"scaled to {count}: the balancer knows after {time.monotonic() - began:.1f} s")
        wait_until(all_answer, "all three answer again")

        # Until the deployment finishes, too few allocations are known to be healthy, and the drain would wait.
        wait_until(lambda: " running " not in server.type("nomad job deployments backend")[1], "the deployment is over")
        # Choose a client that has neither the load balancer nor the volume.
        drained = next(client for client in self.clients[1:] if client.name != node.strip())
        drain = f"nomad node drain -yes -detach $(nomad node status -filter 'Name == \"{drained.name}\"' -quiet)"
        began = time.monotonic()
        code, output = server.type(drain.replace("-yes", "-enable -yes"))
        self.assertEqual(code, 0, output)
        wait_until(lambda: len(backends()) == 2, "the backend of a drained machine is not in the list")
        support.tell(f"drained: the balancer knows after {time.monotonic() - began:.1f} s")
        code, output = server.type(drain.replace("-yes -detach", "-disable -yes"))
        self.assertEqual(code, 0, output)
        wait_until(all_answer, "the machine takes a backend again")

        killed = next(client for client in self.clients if client.name != node.strip())
        address = next(one for one in backends() if one.startswith(f"10.77.0.1{killed.name[-1]}:"))
        began = time.monotonic()
        killed.type("kill -9 $(pgrep -f 'http.server 8080')")  # each machine has its own PID namespace
        wait_until(lambda: address not in backends(), "a backend that was killed is not in the list")
        support.tell(f"killed: the balancer knows after {time.monotonic() - began:.1f} s")
        wait_until(all_answer, "it runs again, and answers")
        self.assertIn("begun", self.clients[0].type("cat /srv/data/log")[1])


if __name__ == "__main__":
    isolate_or_skip()
    machines.make_network()
    unittest.main()
