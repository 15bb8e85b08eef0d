"""Jobs with `connect` and `consul` blocks keep running after an upgrade from an earlier release (README.md)."""

from __future__ import annotations

import os
from typing import Any

import releases
import skips
import support
from consul_double import ConsulDouble
from host_network import own_host
from support import wait_until

RELEASE = releases.PROGRAM
# Release 0.2.0 stored `connect` blocks and started no proxies.
HAS_PROXIES = bool(RELEASE) and not releases.of_program(RELEASE).before(releases.V0_3)
SETTINGS = """
server {
  enabled          = true
  bootstrap_expect = 1
}
client {
  enabled           = true
  network_interface = "lo"
  cni_path          = "/opt/cni/bin:/usr/lib/cni"
}
consul {
  address        = "%s"
  auto_advertise = false
}
"""
AT_ONCE = "update { max_parallel = 0 }"  # avoids a deployment, which would block scaling
SERVICE = 'network {\nport "http" {}\n}\nservice {\nname = "%s"\nport = "http"\n%s\n}'
WITHOUT_PROXY = SERVICE % ("sidecar", 'identity { aud = ["consul.io"] }\nconnect {\nsidecar_service {}\n}')
# A shell replaces Envoy, because only the process lifetime matters here.
WITH_PROXY = """
network {
  mode = "bridge"
}
service {
  name = "sidecar"
  port = "8080"
  connect {
    sidecar_service {}
    sidecar_task {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo pid $$; exec sleep 3600"]
      }
      logs {
        max_files     = 2
        max_file_size = 1
      }
    }
  }
}
"""
SIDECAR_TASKS = ["connect-proxy-sidecar", "main"] if HAS_PROXIES else ["main"]
PROXY_SERVICES = ["sidecar-sidecar-proxy"] if HAS_PROXIES else []
GROUPS = {"sidecar": WITH_PROXY if HAS_PROXIES else WITHOUT_PROXY,
          "native": SERVICE % ("native", 'task = "main"\nconnect { native = true }'),
          "block": "consul {}\n" + SERVICE % ("block", "")}


class RecentConsul(ConsulDouble):
    """Imitates Consul 1.8 or later and lists sidecars as services, which a proxy needs before it starts."""

    def _register(self, asked: dict[str, Any]) -> None:
        super()._register(asked)
        if sidecar := (asked.get("Connect") or {}).get("SidecarService"):
            super()._register(sidecar | {key: f"{asked[key]}-sidecar-proxy" for key in ("ID", "Name")} | {"Checks": []})

    def _get(self, path: str, query: dict[str, str]) -> tuple[int, Any, int]:
        if service := self.listed.get(path.removeprefix("/v1/agent/service/")):
            return 200, service, 0
        status, value, index = super()._get(path, query)
        if path == "/v1/agent/self":
            value["Config"]["Version"] = "1.21.0"
        return status, value, index


class ConnectTest(support.TestCase):
    def task_process(self, agent: Any, alloc: Any, task: str) -> support.Process:
        return wait_until(lambda: support.Process(agent.logs(alloc, "-task", task).split()[1]), f"{task} prints its PID")

    def test_jobs_are_not_replaced_by_the_upgrade(self) -> None:
        consul = (RecentConsul() if HAS_PROXIES else ConsulDouble()).start()
        self.addCleanup(consul.stop)
        agent = self.agent("box", SETTINGS % consul.address)
        # The agent runs `consul connect envoy -bootstrap` before it starts a proxy.
        os.chmod(self.write("consul", "#!/bin/sh\necho '{}'\n"), 0o755)
        with_consul = ["env", f"PATH={self.folder}:{os.environ['PATH']}"]
        agent.start(program=RELEASE, through=with_consul).answers().node_is("box", "ready")
        for name, group in GROUPS.items():
            self.run_job(agent, name, group=group, more=AT_ONCE)

        def processes() -> dict[tuple[str, str], support.Process]:
            return {(alloc["ID"], task): self.task_process(agent, alloc, task) for name in GROUPS
                    for alloc in agent.running(name) for task in (SIDECAR_TASKS if name == "sidecar" else ["main"])}

        def listed() -> list[str]:
            return sorted(one["Service"] for one in consul.read("/v1/agent/services").values())
        before = processes()
        wait_until(lambda: listed() == sorted(GROUPS) + PROXY_SERVICES, "the release has registered the services")
        agent.crash()
        agent.start(through=with_consul).answers().node_is("box", "ready")
        for name in GROUPS:
            self.assertEqual(agent.nomad("job", "eval", "-detach", name)[0], 0)
        self.run_job(agent, "block", group=GROUPS["block"], more=AT_ONCE)
        wait_until(lambda: all(one["Status"] in ("complete", "canceled") for one in agent.read("/v1/evaluations")),
                   "all is scheduled")
        self.assertEqual(processes(), before)
        self.assertTrue(all(process.lives() for process in before.values()))

        # Scaling the stored job version must create an allocation with the same tasks and services as the old one.
        self.assertEqual(agent.nomad("job", "scale", "-detach", "sidecar", "2")[0], 0)
        self.assertEqual([sorted(alloc["TaskStates"]) for alloc in agent.running("sidecar", 2)], [SIDECAR_TASKS] * 2)
        wait_until(lambda: listed() == ["block", "native", "sidecar", "sidecar"] + PROXY_SERVICES * 2,
                   "the new one is registered")
        self.assertTrue(all(process.lives() for process in before.values()))


if __name__ == "__main__":
    if not RELEASE:
        skips.skip_all("RELEASE_NOMAD_BIN is not set")
    if HAS_PROXIES:
        own_host()
    skips.main()
