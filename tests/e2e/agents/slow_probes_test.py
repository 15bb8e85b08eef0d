"""One program that hangs while the client starts costs the node neither the others nor, for good, itself."""

import os
import pathlib

import skips
import support
from host_network import own_host


class SlowProbesTest(support.TestCase):
    def program(self, name, says, trouble="true"):
        path = pathlib.Path(self.folder, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"#!/bin/sh\n[ -e {self.folder}/well ] || {trouble}\necho '{says}'\n")
        path.chmod(0o755)

    def test_it_is_named_and_tried_again(self):
        for name in "bridge", "firewall", "host-local", "loopback", "portmap":
            self.program(f"cni/{name}", f"CNI {name} plugin v1.5.1")
        self.program("cni/bandwidth", "CNI bandwidth plugin v1.5.1", "sleep 99")
        self.program("bin/java", 'openjdk version "17.0.1"\nOpenJDK Runtime Environment\nOpenJDK VM', "sleep 99")
        agent = self.agent("agent", f'client {{ cni_path = "{self.folder}/cni" }}\n', dev=True)
        agent.start(through=["env", f"PATH={self.folder}/bin:{os.environ['PATH']}"]).answers()

        def attributes():
            return agent.read(f"/v1/node/{agent.node_is('agent', 'ready')['ID']}")["Attributes"]
        support.wait_until(lambda: "plugins.cni.version.portmap" in attributes(), "the other plugins are found")
        support.wait_until(lambda: "bandwidth did not print its version" in agent.output(), "the log names the plugin")
        support.wait_until(lambda: "timed out, retrying: driver=java" in agent.output(), "the log names the driver")
        self.write("well", "")
        support.wait_until(lambda: {"plugins.cni.version.bandwidth", "driver.java.version"} <= set(attributes()), "both appear")


if __name__ == "__main__":
    own_host()
    skips.main()
