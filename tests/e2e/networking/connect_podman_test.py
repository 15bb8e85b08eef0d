"""Tests default sidecars on a real Podman. The image for Consul's Envoy version is pulled, and its user can access the
bootstrap file and the socket. The image runs Consul's built-in proxy instead of Envoy (connect/envoy.sh)."""

from __future__ import annotations

import unittest

import podman_engine
import skips
from connect_stage import JOBS, Stage, own_host_with_address
from consul_double import RealConsul
from support import wait_until

PODMAN = 'plugin "nomad-driver-podman" {\nconfig {\nvolumes { enabled = true }\n}\n}\n'


@unittest.skipUnless(RealConsul.program, "needs the program consul")
@unittest.skipIf(podman_engine.missing(), podman_engine.missing())
class PodmanMeshTest(Stage):
    def test_two_groups_talk_through_their_sidecars(self) -> None:
        registry = podman_engine.Registry()
        registry.publish("library/busybox:1")
        registry.publish("envoyproxy/envoy:v1.33.2", User="101",
                         Entrypoint=["sh", "-c", (JOBS / "envoy.sh").read_text(), "envoy"])
        podman_engine.prepare_host(registry)
        podman = podman_engine.Service(rootless=False)
        self.addCleanup(podman_engine.remove_control_groups)
        podman.start()
        self.addCleanup(podman.close)
        self.set_up(has_client=True, driver="podman", more=PODMAN)
        self.consul.as_root("POST", "/v1/connect/intentions",
                            {"SourceName": "counter", "DestinationName": "stock", "Action": "allow"})
        wait_until(lambda: self.nomad.nomad("var", "put", "nomad/jobs/kiosk", "goods=newspapers")[0] == 0, "the keyring is ready")

        self.submit("kiosk", "-var", f"consul={RealConsul.program}")
        counter, = (alloc for alloc in wait_until(lambda: self.nomad.running("kiosk", 2), "both run", 90)
                    if alloc["TaskGroup"] == "counter")
        wait_until(lambda: self.nomad.logs(counter, "-task", "counter") == "newspapers", "the counter has the stock's page", 90)
        self.assertEqual(self.nomad.logs(counter, "-task", "connect-proxy-counter").splitlines()[0], "user 101")
        self.assertEqual(podman.containers(counter), ["connect-proxy-counter", "counter"])

        self.nomad.nomad("job", "stop", "-detach", "kiosk")
        wait_until(lambda: not self.consul.services() and not self.consul.live_tokens(), "Consul has nothing left", 90)


if __name__ == "__main__":
    own_host_with_address()
    skips.main()
