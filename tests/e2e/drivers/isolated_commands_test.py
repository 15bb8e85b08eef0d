"""Tests `alloc port-forward` and `job exec` with the drivers that isolate: `exec`, and Docker on a private dockerd."""

import os
import unittest
import urllib.parse

import docker_engine
import skips
import support
from commands.alloc_exec_test import Terminal
from forwarding import Forwarder, in_background
from support import wait_until

ECHO = """
  group "%(name)s" {
    network {
      mode = "%(mode)s"
      port "echo" { %(to)s }
    }
    task "echo" {
      driver = "docker"
      config {
        image = "%(image)s"
        args  = ["nc", "-ll", "-p", "${NOMAD_PORT_echo}", "-e", "cat"]
        %(config)s
      }
      resources { memory = 32 }
    }
  }
"""
SHOP = """
job "shop" {
  group "web" {
    count = 0
    network {
      mode = "bridge"
      port "http" { static = 8080 }
    }
    volume "data" {
      type   = "host"
      source = "data"
    }
    volume "media" {
      type      = "host"
      source    = "media"
      read_only = true
    }
    task "server" {
      driver = "%(driver)s"
      config {
        %(config)s
      }
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
      volume_mount {
        volume      = "media"
        destination = "/media"
      }
      template {
        data        = "{{ with nomadVar \\"nomad/jobs/shop/web/server\\" }}{{ .password }}{{ end }}\\n"
        destination = "local/settings"
      }
      resources { memory = 32 }
    }
  }
}
"""


class IsolatedCommandsTest(support.TestCase):
    @classmethod
    def setUpClass(cls):
        if docker_engine.missing():
            raise unittest.SkipTest(docker_engine.missing())
        cls.engine = docker_engine.Engine()
        cls.addClassCleanup(cls.engine.close)

    def setUp(self):
        super().setUp()
        volumes = ""
        for name in ("data", "media"):
            os.mkdir(f"{self.folder}/{name}", 0o755)
            self.write(f"{name}/file", f"{name}\n")
            volumes += f'host_volume "{name}" {{ path = "{self.folder}/{name}" }}\n'
        self.dev = self.dev_agent(f"""
client {{
  {volumes}
}}
plugin "docker" {{
  config {{
    endpoint    = "{self.engine.endpoint}"
    infra_image = "{self.engine.image}"
    volumes {{ enabled = true }}
  }}
}}
""", local=True)
        node = self.dev.nodes()["dev"]["ID"]
        wait_until(lambda: self.dev.read(f"/v1/node/{node}")["Drivers"]["docker"]["Healthy"], "the driver is healthy")
        # A dev agent registers before its CNI plugins have answered, and `job exec` does not wait for a placement.
        wait_until(lambda: "plugins.cni.version.bridge" in self.dev.read(f"/v1/node/{node}")["Attributes"], "CNI is detected")
        self.assertEqual(self.dev.nomad("var", "put", "nomad/jobs/shop/web/server", "password=sesame")[0], 0)

    def test_a_port_is_reached_in_each_kind_of_network(self):
        groups = [{"name": "engine", "mode": "host", "to": "to = 5432", "config": 'ports = ["echo"]'},
                  {"name": "group", "mode": "bridge", "to": "to = 5432", "config": ""},
                  {"name": "host", "mode": "host", "to": "", "config": 'network_mode = "host"'}]
        text = "".join(ECHO % {**one, "image": self.engine.image} for one in groups)
        self.run_job(self.dev, "echo", f'job "echo" {{{text}}}')
        self.addCleanup(wait_until, lambda: not self.engine.containers(), "the containers are removed")
        self.addCleanup(self.dev.nomad, "job", "stop", "echo")
        data = bytes(range(256)) * 8192
        for alloc in self.dev.running("echo", 3):
            with self.subTest(alloc["TaskGroup"]):
                forwarder = Forwarder(self, self.dev, alloc["ID"], "0:echo" if alloc["TaskGroup"] == "host" else "0:5432")
                wait_until(lambda: forwarder.exchange(b"?") == b"?", "the server listens")
                self.assertTrue(forwarder.exchange(data) == data)

    def test_a_command_in_a_container_gets_no_entrypoint_port_label_or_writable_volume(self):
        repository = self.engine.image.rsplit(":", 1)[0]
        entrypoint = urllib.parse.quote('ENTRYPOINT ["false"]')
        status, answer = self.engine.call("POST", f"/images/create?fromSrc=-&repo={repository}&tag=server&changes={entrypoint}",
                                          docker_engine.busybox_root())
        self.assertEqual(status, 200, answer)
        self.run_job(self.dev, "shop", SHOP % {"driver": "docker", "config": f"""
          image   = "{repository}:server"
          command = "serve"
          ports   = ["http"]
          labels  = {{ route = "shop" }}
          volumes = ["local/settings:/etc/settings", "{self.folder}/data:/bound", "{self.folder}/media:/shown:ro"]
          mount {{
            source = "named"
            target = "/named"
          }}"""})
        script = "cat /etc/settings /media/file /shown/file; ls -d /data /bound /named; touch /media/new || exit 9"
        code, output, errors = self.dev.nomad("job", "exec", "shop", "sh", "-c", script)
        self.assertEqual((code, output), (9, "sesame\nmedia\nmedia\n"), errors)
        for volume in ("data", f"{self.folder}/data", "named"):
            self.assertIn(f'The volume "{volume}" is not mounted', errors)

        terminal = Terminal(self.dev, "job", "exec", "shop", "sh", "-c", "tty; read code; exit $code")
        terminal.shows("/dev/pts/")
        terminal.type("5\n")
        self.assertEqual(terminal.ended(), 5)

        cli = in_background(self, self.dev, "job", "exec", "shop", "sh", "-c", "echo started; exec sleep 3600")
        self.assertIn("started\n", iter(cli.stdout.readline, ""))
        self.assertEqual([one for one in self.engine.containers() if one["Ports"] or "route" in one["Labels"]], [])
        cli.kill()
        wait_until(lambda: not self.engine.containers() and not self.dev.read("/v1/jobs?prefix=shop/"), "nothing is left")

    def test_a_command_of_the_exec_driver_is_isolated(self):
        self.run_job(self.dev, "shop", SHOP % {"driver": "exec", "config": 'command = "local/server"'})
        script = f"id -un; cat /local/settings /media/file; test -e /data -o -e {self.folder} || exit 9"
        code, output, errors = self.dev.nomad("job", "exec", "shop", "sh", "-c", script)
        self.assertEqual((code, output), (9, "nobody\nsesame\nmedia\n"), errors)
        wait_until(lambda: not self.dev.read("/v1/jobs?prefix=shop/"), "the one-off job is purged")


if __name__ == "__main__":
    docker_engine.isolate()
    skips.main()
