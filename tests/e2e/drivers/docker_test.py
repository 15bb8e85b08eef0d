"""Runs unmodified Docker job files on a private dockerd."""

from __future__ import annotations

import os
import shutil
import unittest
import urllib.request
from pathlib import Path
from typing import Any
from unittest import mock

import certificates
import docker_engine
import skips
import support
from host_network import fetch, left_of_networks
from support import wait_until

SHOP = """
job "shop" {
  datacenters = ["*"]
  group "web" {
    network {
      mode = "bridge"
      port "http" { to = 80 }
    }
    task "server" {
      driver = "docker"
      config {
        image   = "IMAGE"
        command = "sh"
        args    = ["-c", "echo welcome to $SHOP >$NOMAD_TASK_DIR/index.html; exec httpd -f -v -p 80 -h /local"]
        ports   = ["http"]
      }
      env { SHOP = "${NOMAD_JOB_NAME}" }
      resources {
        cpu    = 50
        memory = 32
      }
    }
    task "neighbour" {
      driver = "docker"
      config {
        image   = "IMAGE"
        command = "sh"
        args    = ["-c", "until wget -q -O - http://127.0.0.1:80/; do sleep 0.1; done; sleep 1000"]
      }
      resources {
        cpu    = 50
        memory = 32
      }
    }
  }
}
"""


READS_SECRETS = """
job "reader" {
  datacenters = ["*"]
  type        = "batch"
  group "work" {
    task "main" {
      driver = "docker"
      user   = "1000:1000"
      config {
        image   = "IMAGE"
        command = "sh"
        args    = ["-c", "id -u; cat /secrets/password; echo mine > /secrets/own && cat /secrets/own"]
      }
      template {
        data        = "hidden "
        destination = "secrets/password"
      }
      resources {
        cpu     = 50
        memory  = 32
        secrets = 2
      }
    }
  }
}
"""


REPLACES_LOCAL = """
job "linked" {
  type = "batch"
  group "work" {
    restart { attempts = 0 }
    reschedule { attempts = 0 }
    task "first" {
      lifecycle { hook = "prestart" }
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "rmdir ../main/local && ln -s OUTSIDE ../main/local"]
      }
    }
    task "main" {
      driver = "docker"
      config {
        image        = "IMAGE"
        network_mode = "none"
        args         = ["touch", "/local/written"]
      }
    }
  }
}
"""


class DockerTest(support.TestCase):
    engine: docker_engine.Engine

    @classmethod
    def setUpClass(cls) -> None:
        if docker_engine.missing():
            raise unittest.SkipTest(docker_engine.missing())
        cls.engine = docker_engine.Engine()
        cls.addClassCleanup(cls.engine.close)

    def docker_agent(self, more: str = "") -> Any:
        agent = self.dev_agent(f"""
plugin "docker" {{
  config {{
    endpoint    = "{self.engine.endpoint}"
    infra_image = "{self.engine.image}"
    {more}
  }}
}}
""", local=True)
        node = agent.nodes()["dev"]["ID"]
        wait_until(lambda: agent.read(f"/v1/node/{node}")["Drivers"]["docker"]["Healthy"], "the driver is healthy")
        return agent

    def containers_of(self, alloc: Any) -> list[Any]:
        return [one for one in self.engine.containers() if any(alloc["ID"] in name for name in one["Names"])]

    def test_a_service_is_reached_by_its_port_and_leaves_nothing_behind(self) -> None:
        agent = self.docker_agent()
        self.run_job(agent, "shop", SHOP.replace("IMAGE", self.engine.image))
        alloc = agent.running("shop")[0]
        port = self.alloc(agent, alloc)["AllocatedResources"]["Shared"]["Ports"][0]["Value"]

        def page() -> str:
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/", timeout=5) as answer:
                return str(answer.read().decode())

        self.assertEqual(wait_until(page, "the page is served"), "welcome to shop\n")
        wait_until(lambda: "welcome to shop\n" in agent.nomad("alloc", "logs", "-task", "neighbour", alloc["ID"])[1],
                   "the neighbour in the same network has read it, and its output is told")
        self.assertEqual(len(self.containers_of(alloc)), 3, "two tasks and their network")
        # Ignore Driver events, which occur only if the image had to be pulled.
        wait_until(lambda: [event["Type"] for event in self.task_state(agent, alloc, "server")["Events"]
                            if event["Type"] != "Driver"] == ["Received", "Task Setup", "Started"], "its events are told")
        self.assertRegex(self.alloc(agent, alloc)["NetworkStatus"]["Address"], r"^172\.26\.")

        self.runs_commands_in_containers(agent, alloc)
        code, output, errors = agent.nomad("job", "stop", "-detach", "shop")
        self.assertEqual(code, 0, output + errors)
        agent.in_state("shop", "complete")
        wait_until(lambda: not self.containers_of(alloc), "the containers are removed")

    def test_a_user_of_the_image_reads_the_secrets_of_its_task(self) -> None:
        agent = self.docker_agent()
        self.run_job(agent, "reader", READS_SECRETS.replace("IMAGE", self.engine.image))
        alloc = agent.in_state("reader", "complete")[0]
        self.assertEqual(agent.logs(alloc), "1000\nhidden mine\n")

    def test_a_volume_mount_has_its_selinux_label(self) -> None:
        agent = self.dev_agent(f"""
client {{
  host_volume "data" {{ path = "{self.folder}/dev/tmp" }}
}}
plugin "docker" {{
  config {{ endpoint = "{self.engine.endpoint}" }}
}}
""", local=True)
        text = READS_SECRETS.replace("IMAGE", self.engine.image).replace('id -u;', 'touch /data/x 2>&1; sleep 1000;')
        text = text.replace('    task "main" {', """
    volume "data" {
      type   = "host"
      source = "data"
    }
    task "main" {
      volume_mount {
        volume        = "data"
        destination   = "/data"
        read_only     = true
        selinux_label = "Z"
      }""")
        self.run_job(agent, "reader", text)
        alloc = agent.running("reader")[0]
        wait_until(lambda: "Read-only file system" in agent.logs(alloc), "the task has its volume")
        modes = {mount["Destination"]: mount["Mode"] for mount in self.containers_of(alloc)[0]["Mounts"]}
        self.assertEqual(modes["/data"], "ro,rprivate,Z")

    def test_local_that_became_a_link_is_refused(self) -> None:
        agent, outside = self.docker_agent(), Path(self.folder, "outside")
        outside.mkdir(mode=0o700)
        self.run_job(agent, "linked", REPLACES_LOCAL.replace("IMAGE", self.engine.image).replace("OUTSIDE", str(outside)))
        alloc, = wait_until(lambda: agent.allocs("linked", "failed") + agent.allocs("linked", "complete"), "the job ends")
        self.assertEqual(list(outside.iterdir()), [])
        self.assertIn('cannot mount "main/local": it is a symlink', str(self.task_state(agent, alloc)["Events"]))
        self.assertEqual(self.containers_of(alloc), [])

    def runs_commands_in_containers(self, agent: Any, alloc: Any) -> None:
        def run(*command: str, stdin: str = "") -> Any:
            return agent.nomad("alloc", "exec", "-task", "server", alloc["ID"], *command, stdin=stdin)
        self.assertEqual(run("sh", "-c", "echo $SHOP; echo no >&2; cat; exit 7", stdin="hello\n"),
                         (7, "shop\nhello\n", "no\n"))
        self.assertEqual(run("wc", "-c", stdin="x" * 3_000_000), (0, "3000000\n", ""))
        code, output, errors = run("head", "-c", "3000000", "/dev/zero")
        self.assertEqual((code, len(output), errors), (0, 3_000_000, ""))
        use = agent.read(f"/v1/client/allocation/{alloc['ID']}/stats")
        self.assertEqual(set(use["Tasks"]), {"server", "neighbour"})
        self.assertGreater(use["Tasks"]["server"]["ResourceUsage"]["MemoryStats"]["Usage"], 0)

    def test_a_container_and_a_program_of_the_host_share_a_network(self) -> None:
        agent = self.combined_agent("both", f"""
server {{
  enabled          = true
  bootstrap_expect = 1
}}
client {{
  enabled           = true
  network_interface = "lo"
}}
plugin "docker" {{
  config {{
    endpoint    = "{self.engine.endpoint}"
    infra_image = "{self.engine.image}"
  }}
}}
""")
        text = SHOP.replace("shop", "both").replace("IMAGE", self.engine.image)
        text = text[:text.index('    task "neighbour" {')] + """
    task "neighbour" {
      driver = "raw_exec"
      config {
        command = "busybox"
        args    = ["sh", "-c", "until busybox wget -q -O - http://127.0.0.1:80/; do sleep 0.1; done; exec sleep 1000"]
      }
    }
  }
}
"""
        self.run_job(agent, "both", text)
        alloc = agent.running("both")[0]

        def greetings() -> int:
            return str(agent.nomad("alloc", "logs", "-task", "neighbour", alloc["ID"])[1]).count("welcome to both\n")

        wait_until(lambda: greetings() == 1, "the program reads what the container serves")
        # The tasks keep running while the agent is down, and tasks started later join the same network.
        agent.crash()
        agent.start().answers()
        agent.running("both")
        for task in ("neighbour", "server"):
            code, _, errors = agent.nomad("alloc", "restart", alloc["ID"], task)
            self.assertEqual(code, 0, errors)
        wait_until(lambda: greetings() == 2, "it reads it again")
        port = self.alloc(agent, alloc)["AllocatedResources"]["Shared"]["Ports"][0]["Value"]
        wait_until(lambda: fetch(f"127.0.0.1:{port}") == "welcome to both\n", "the page is served")
        agent.nomad("job", "stop", "-detach", "both")
        wait_until(lambda: not self.containers_of(alloc), "the containers are removed")
        wait_until(lambda: left_of_networks() == [], "and their network")

    def test_an_image_that_was_pulled_by_two_names_is_removed(self) -> None:
        repository = f"{self.engine.registry}/twice"
        self.engine.call("POST", f"/images/create?fromSrc=-&repo={repository}&tag=1", docker_engine.busybox_root())
        self.engine.call("POST", f"/images/{repository}:1/tag?repo={repository}&tag=2")
        for tag in "12":
            self.assertNotIn("errorDetail", str(self.engine.call("POST", f"/images/{repository}/push?tag={tag}", b"")))
            self.assertEqual(self.engine.call("DELETE", f"/images/{repository}:{tag}")[0], 200)
        agent = self.docker_agent('gc { image_delay = "3s" }')
        tasks = "".join(f"""
    task "t{tag}" {{
      driver = "docker"
      config {{
        image = "{repository}:{tag}"
        args  = ["sh", "-c", "true"]
      }}
    }}""" for tag in "12")
        self.run_job(agent, "twice", f'job "twice" {{\n  type = "batch"\n  group "work" {{{tasks}\n  }}\n}}\n')
        agent.in_state("twice", "complete")
        wait_until(lambda: repository not in str(self.engine.call("GET", "/images/json")[1]), "the image is removed")

    def test_a_batch_job_and_one_whose_image_is_missing(self) -> None:
        agent = self.docker_agent()
        text = SHOP.replace("shop", "sums").replace("IMAGE", self.engine.image)
        text = text[:text.index("    network {")] + """
    restart { attempts = 0 }
    reschedule { attempts = 0 }
    task "add" {
      driver = "docker"
      config {
        image   = "IMAGE"
        command = "sh"
        args    = ["-c", "echo $((40 + 2)); exit 3"]
      }
    }
  }
  type = "batch"
}
"""
        self.run_job(agent, "sums", text.replace("IMAGE", self.engine.image))
        alloc = agent.in_state("sums", "failed")[0]
        self.assertEqual(agent.logs(alloc), "42\n")
        self.assertEqual(self.task_state(agent, alloc, "add")["Events"][-2]["Details"]["exit_code"], "3")

        missing = self.engine.image.replace("busybox", "missing")
        self.run_job(agent, "missing", text.replace('"sums"', '"missing"').replace("IMAGE", missing))
        alloc = agent.in_state("missing", "failed")[0]
        events = self.task_state(agent, alloc, "add")["Events"]
        failure = next(event for event in events if event["Type"] == "Driver Failure")
        self.assertIn(f"Failed to pull `{missing}`", failure["DisplayMessage"])


@support.default_shape_only("starts several dev agents")
@unittest.skipIf(docker_engine.missing(), docker_engine.missing())
class TlsEndpointTest(support.TestCase):
    def driver_of(self, agent: Any) -> Any:
        return agent.read(f"/v1/node/{agent.nodes()[agent.name]['ID']}")["Drivers"]["docker"]

    def test_tasks_logs_and_sessions_go_over_tls(self) -> None:
        authority = certificates.Authority(os.path.join(self.folder, "tls"))
        (cert, key), (own_cert, own_key) = authority.make("server"), authority.make("cli")
        endpoint = f"tcp://127.0.0.1:{support.free_port()}"

        class TlsEngine(docker_engine.Engine):
            flags = ("--host", endpoint, "--tlsverify", "--tlscacert", authority.ca, "--tlscert", cert, "--tlskey", key)

        engine = TlsEngine()
        self.addCleanup(engine.close)

        def agent_with(name: str, config: str) -> Any:
            agent = self.agent(name, f'plugin "docker" {{\n  config {{\n{config}\n}}\n}}\n', dev=True).start().answers()
            agent.node_is(name, "ready")
            return agent

        def settings(ca: str) -> str:
            return f'endpoint = "{endpoint}"\ntls {{\nca = "{ca}"\ncert = "{own_cert}"\nkey = "{own_key}"\n}}'

        doubting = agent_with("doubting", settings(certificates.Authority(os.path.join(self.folder, "other")).ca))
        wait_until(lambda: "signed by unknown authority" in doubting.output(), "it says why")

        for source, name in ((authority.ca, "ca.pem"), (own_cert, "cert.pem"), (own_key, "key.pem")):
            shutil.copy(source, os.path.join(self.folder, name))
        with mock.patch.dict(os.environ, DOCKER_HOST=endpoint, DOCKER_CERT_PATH=self.folder, DOCKER_TLS_VERIFY="1"):
            by_variables = agent_with("by-variables", "")
        wait_until(lambda: self.driver_of(by_variables)["Healthy"], "the driver is healthy")
        by_variables.crash()
        self.assertRaises(KeyError, self.driver_of, doubting)
        doubting.crash()
        self.assertLess(Path(engine.log).read_text(encoding="utf-8").count("TLS handshake error"), 20, "it retries with backoff")

        agent = agent_with("dev", settings(authority.ca))
        job = support.job("safe", "echo over TLS; exec sleep 3600").replace('"raw_exec"', '"docker"')
        job = job.replace("memory = 10", "memory = 32")
        self.run_job(agent, "safe", job.replace("command =", f'image = "{engine.image}"\ncommand ='))
        alloc = agent.running("safe")[0]
        wait_until(lambda: agent.logs(alloc) == "over TLS\n", "the output is collected")
        text = "".join(f"line {number}\n" for number in range(50_000))
        # The command writes only after its input has ended.
        command = ("sh", "-c", "cat >/tmp/a; cat /tmp/a")
        code, output, errors = agent.nomad("alloc", "exec", "-t=false", alloc["ID"], *command, stdin=text)
        self.assertEqual((code, errors), (0, ""))
        self.assertTrue(output == text, f"{len(output)} of {len(text)} bytes came back")


if __name__ == "__main__":
    docker_engine.isolate()
    skips.main()
