"""Tests how the pages show devices, with a client of their own that has the test plugin."""

import json

import plugins
import stage


def gpu_job(name):
    return stage.job(name, more='node_pool = "edge"').replace("memory = 64", 'memory = 64\ndevice "acme/gpu" {}')


class Devices(stage.Case):
    def start_client(self, plugin):
        servers = json.dumps([f"127.0.0.1:{server.rpc}" for server in self.stage.servers])
        config = f'client {{\nenabled = true\nservers = {servers}\nnode_pool = "edge"\nnetwork_interface = "lo"\n}}\n'
        client = self.stage.launch(self.stage.agent("gpu-1"), config + plugins.agent_config(plugin),
                                   self.stage.authority.make("client"))
        node = self.api.node_is("gpu-1", "ready")["ID"]
        self.addCleanup(self.stage.put, f"/v1/node/{node}/purge")
        self.addCleanup(client.crash)
        return node

    def run_job(self, name):
        self.stage.run(gpu_job(name))
        self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?purge=true")

    def test_health_usage_holders_and_waiting_jobs(self):
        plugin = plugins.Plugin(self.stage.folder, "gpus", "device")
        plugin.set_devices(plugins.device_group(
            ["GPU-0", "<b>GPU-1</b>"], attributes={"memory": [16, "GiB"], "ecc": False}, unhealthy={"<b>GPU-1</b>": "too hot"},
            stats={"GPU-0": {"Memory": {"value": 0, "of": 16, "unit": "GiB"}}}))
        node = self.start_client(plugin)
        self.run_job("train")
        self.api.running("train")
        self.ui.go(f"/clients/{node}")
        self.ui.see("2 devices of acme/gpu/g1", "1 unhealthy", "ecc = false", "memory = 16 GiB", "<b>GPU-1</b>", "too hot",
                    "0 / 16 GiB", "train.work[0] task main", where=".device-card")
        self.ui.screenshots("client-devices")
        self.ui.click("train.work[0]", near="GPU-0")
        self.ui.see("GPU-0", "acme/gpu/g1", "0 / 16 GiB", where=".task-card")
        self.ui.screenshots("task-devices")
        self.ui.go("/topology")
        self.ui.see("0 free of 2")
        self.run_job("tune")
        self.ui.go("/jobs/tune")
        self.ui.see("the devices (1 of acme/gpu) are in use")
