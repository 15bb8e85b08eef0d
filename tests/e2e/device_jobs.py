"""What the tests of devices share: a client with device plugins, jobs with `device` blocks, and the node's devices."""

import plugins
import support
from support import wait_until

SERVER = 'server {\n enabled = true\n bootstrap_expect = 1\n min_heartbeat_ttl = "1s"\n heartbeat_grace = "1m"\n}\n'
CLIENT = """
client {{
  enabled           = true
  servers           = ["127.0.0.1:{rpc}"]
  network_interface = "lo"
  options = {{
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
    "driver.allowlist"     = "{drivers}"
  }}
}}
"""
TELLS = "echo pid $$; echo has $ACME_VISIBLE_DEVICES; exec sleep 3600"


def device_job(name, script=TELLS, devices='device "gpu" {}', driver="raw_exec", config="", **more):
    """`support.job` with `device` blocks, and with more keys for the driver."""
    text = support.job(name, script, **more).replace("memory = 10", f"memory = 64\n{devices}")
    return text.replace('"raw_exec"', f'"{driver}"').replace('command = "/bin/sh"', f'command = "/bin/sh"\n{config}')


class DeviceCase(support.TestCase):
    """`server` answers the API, and `client` has the plugins. The client can restart by itself."""

    def gpus(self, *groups, name="gpus", **settings):
        plugin = plugins.Plugin(self.folder, name, "device", **settings)
        plugin.set_devices(*groups)
        return plugin

    def begin(self, config, drivers="raw_exec", program=support.NOMAD):
        self.server = self.agent("server", SERVER).start(program=program)
        self.client = self.agent("client", CLIENT.format(rpc=self.server.rpc, drivers=drivers) + config)
        wait_until(self.server.leader, "there is a leader")
        self.client.start(program=program).answers()
        self.node_id = self.server.node_is("client", "ready")["ID"]

    def node(self):
        return self.server.read(f"/v1/node/{self.node_id}")

    def groups(self):
        return self.node()["NodeResources"].get("Devices") or []

    def health(self):
        return {device["ID"]: device["Healthy"] for group in self.groups() for device in group["Instances"]}

    def health_is(self, **wanted):
        def look():
            self.assertEqual(self.health(), wanted)
            return True
        wait_until(look, f"the devices' health is {wanted}")

    def node_event(self, part):
        return wait_until(lambda: [one for one in self.node()["Events"] if part in one["Message"]],
                          f"a node event says {part}")[-1]

    def submit(self, name, **parts):
        self.run_job(self.server, name, device_job(name, **parts))

    def started(self, name, **parts):
        self.submit(name, **parts)
        return self.server.running(name)[0]

    def held(self, alloc):
        groups = self.alloc(self.server, alloc)["AllocatedResources"]["Tasks"]["main"]["Devices"]
        return [device for group in groups for device in group["DeviceIDs"]]

    def said(self, alloc, word, start=1):
        """Waits for the task's line that begins with `word`, and returns the rest of it."""
        def look():
            lines = [line for line in self.client.logs(alloc).splitlines() if line.split()[:1] == [word]]
            return [lines[start - 1].removeprefix(word).strip()]
        return wait_until(look, f"the task says {word} (start {start})")[0]

    def task_event(self, job, part):
        def look():
            events = [event for alloc in self.server.allocs(job) for event in (alloc["TaskStates"] or {})["main"]["Events"]]
            return [event for event in events if part in event["DisplayMessage"]]
        return wait_until(look, f"an event of {job} says {part}")[0]
