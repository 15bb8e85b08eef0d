"""What the client finds out about containers on a private dockerd is named by `job status` and `operator problems`."""

from __future__ import annotations

import json
import unittest
import urllib.parse
from typing import Any

import docker_engine
import skips
import support
from support import wait_until

CHECKED_PORT = """
    network {
      port "http" { to = 8000 }
    }
    service {
      provider = "nomad"
      port     = "http"
      check {
        type     = "http"
        path     = "/"
        interval = "1s"
        timeout  = "1s"
      }
    }
"""
IDLE = "trap 'exit 0' TERM; sleep 3600 & wait"


class FindingsTest(support.TestCase):
    engine: docker_engine.Engine

    @classmethod
    def setUpClass(cls) -> None:
        if docker_engine.missing():
            raise unittest.SkipTest(docker_engine.missing())
        cls.engine = docker_engine.Engine()
        cls.addClassCleanup(cls.engine.close)

    def setUp(self) -> None:
        super().setUp()
        self.node = self.dev_agent(f"""
plugin "docker" {{
  config {{
    endpoint    = "{self.engine.endpoint}"
    infra_image = "{self.engine.image}"
  }}
}}
""", local=True)
        node_id = self.node.nodes()["dev"]["ID"]
        wait_until(lambda: self.node.read(f"/v1/node/{node_id}")["Drivers"]["docker"]["Healthy"], "Docker is healthy")

    def submit(self, name: str, script: str = IDLE, *, group: str = "", task: str = "", config: str = "",
               image: str = "", command: str = "sh") -> None:
        self.run_job(self.node, name, f"""
job "{name}" {{
  group "work" {{
    restart {{
      attempts = 20
      delay    = "200ms"
    }}
    update {{ min_healthy_time = "1s" }}
    {group}
    task "main" {{
      driver = "docker"
      config {{
        image   = "{image or self.engine.image}"
        command = "{command}"
        args    = ["-c", {json.dumps(script)}]
        {config}
      }}
      resources {{
        cpu    = 20
        memory = 32
      }}
      {task}
    }}
  }}
}}
""")

    def problems(self, job: str) -> list[Any]:
        return [one for one in self.node.read("/v1/overview")["Problems"] if one["JobID"] == job]

    def expect(self, job: str, words: str) -> None:
        for command in (("job", "status", job), ("operator", "problems")):
            wait_until(lambda asked=command: words in " ".join(self.node.nomad(*asked)[1].split()),
                       f"{' '.join(command)} says: {words}")

    def test_a_failing_check_names_the_addresses_of_the_task(self) -> None:
        for name, address in (("loopback", "127.0.0.1:8000"), ("other-port", "0.0.0.0:8080")):
            self.submit(name, f"httpd -p {address} -h /local; until [ -e /local/index.html ]; do sleep 0.2; done; "
                        f"killall httpd; sleep 1; httpd -p 8000 -h /local; {IDLE}",
                        group=CHECKED_PORT, config='ports = ["http"]')
        self.expect("loopback", 'Task "main" listens on 127.0.0.1:8000, which only its own container can reach.')
        self.expect("other-port", 'Task "main" listens on 0.0.0.0:8080, but not on port 8000.')
        alloc = self.node.running("loopback")[0]
        self.node.nomad("alloc", "exec", "-t=false", alloc["ID"], "touch", "/local/index.html", stdin="")
        wait_until(lambda: self.task_state(self.node, alloc)["Events"][-1]["Details"].get("finding.closed_port") == "",
                   "the finding is withdrawn")

    def test_a_reference_to_a_missing_key_is_named(self) -> None:
        self.assertEqual(self.node.nomad("var", "put", "nomad/jobs/db", "password=hidden-word")[0], 0)
        env = 'env { PASSWORD = "${secret.db.pasword}" }\n'
        self.submit("db", task=env + 'secret "db" {\nprovider = "nomad"\npath = "nomad/jobs/db"\n}')
        self.submit("no-block", "exit 3", task=env)
        for job in ("db", "no-block"):
            self.expect(job, "${secret.db.pasword} has no value")
        wait_until(lambda: [(one["Kind"], one["Severity"]) for one in self.problems("db")] == [("secret-missing", "warning")],
                   "the task runs with a warning")

    def test_a_missing_source_of_a_mount_is_named(self) -> None:
        self.submit("data", config='volumes = ["data:/data", "local:/again:ro"]')
        self.submit("runs", config='volumes = ["data:/data", "./conf.d:/conf.d:ro"]')
        self.submit("fails", "cat /settings.ini", config='volumes = ["./settings.ini:/settings.ini"]')
        self.expect("runs", 'The source "./conf.d" of a mount did not exist')
        wait_until(lambda: "Received" not in str(self.task_state(self.node, self.node.allocs("fails")[0])),
                   "the first events are dropped")
        self.expect("fails", 'The source "./settings.ini" of a mount did not exist')
        self.node.running("data")
        self.assertEqual(self.problems("data"), [], "the engine may create a directory for data")

    def test_the_health_check_of_an_image_is_followed(self) -> None:
        check = urllib.parse.quote('HEALTHCHECK --interval=1s --retries=1 CMD ["ls", "/local/ready"]')
        self.engine.call("POST", f"/images/create?fromSrc=-&repo={self.engine.registry}/checked&tag=1&changes={check}",
                         docker_engine.busybox_root())
        image = f"{self.engine.registry}/checked:1"
        self.submit("checked", image=image, config='network_mode = "none"')
        self.expect("checked", f'The health check of the image "{image}" fails in task "main".')
        alloc = self.node.running("checked")[0]
        self.assertIn("/local/ready: No such file", self.node.nomad("alloc", "status", alloc["ID"])[1])
        self.node.nomad("alloc", "exec", "-t=false", alloc["ID"], "touch", "/local/ready", stdin="")
        wait_until(lambda: not self.problems("checked"), "the warning ends", timeout=support.PATIENCE + 30)

    def test_the_cause_of_an_error_comes_first(self) -> None:
        self.submit("typo", command="httpd -f")
        self.expect("typo", 'cannot start: exec: "httpd -f": executable file not found')

    def test_a_task_that_its_engine_has_stopped_is_replaced(self) -> None:
        self.submit("worker", group='network { mode = "bridge" }')
        first = self.node.running("worker")[0]
        wait_until(lambda: (self.node.allocs("worker")[0]["DeploymentStatus"] or {}).get("Healthy"), "it is healthy")
        self.engine.stop()
        try:
            self.expect("worker", 'The docker engine of node "dev" does not respond, so task "main" cannot run there.')
            wait_until(lambda: self.node.allocs("worker", "complete"), "it is given up", timeout=support.PATIENCE + 30)
            self.expect("worker", 'Repair the driver "docker" on node "dev"')
        finally:
            self.engine.start()
        self.assertNotEqual(self.node.running("worker")[0]["ID"], first["ID"])


if __name__ == "__main__":
    docker_engine.isolate()
    skips.main()
