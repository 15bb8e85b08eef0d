"""Jobs wait for devices, get them, and show them. The devices come from the test plugin."""

import os

import plugins
import skips
import support
from support import wait_until

TELLS = 'echo "pid $$"; echo "has $ACME_VISIBLE_DEVICES"; exec sleep 3600'
LARGE = 'constraint {\nattribute = "${device.attr.memory}"\noperator = ">="\nvalue = "32 GiB"\n}'


def device_job(name, block="", script=TELLS, label="acme/gpu", **parts):
    return support.job(name, script, **parts).replace("memory = 10", f'memory = 10\ndevice "{label}" {{\n{block}\n}}')


def small(ids, **more):
    return plugins.device_group(ids, name="small", attributes={"memory": [16384, "MiB"], "clock": [1.23456, "GHz"]}, **more)


def ids_of(alloc):
    return [one for held in alloc["AllocatedResources"]["Tasks"]["main"]["Devices"] for one in held["DeviceIDs"]]


class DevicePlacement(support.TestCase):
    def begin(self, *groups):
        self.plugin = plugins.Plugin(self.folder, "gpus", "device")
        self.plugin.set_devices(*groups)
        self.dev = self.dev_agent(plugins.agent_config(self.plugin), local=True)
        self.node = self.dev.nodes()["dev"]["ID"]
        wait_until(lambda: len(self.devices_at(self.dev) or []) == len(groups), "the node has its devices")

    def devices_at(self, agent):
        return agent.read(f"/v1/node/{self.node}")["NodeResources"]["Devices"]

    def typed(self, *arguments):
        return "".join(self.dev.nomad(*arguments)[1:])

    def waits(self, job, words):
        wait_until(lambda: words in self.typed("operator", "problems"), f"{job} waits because {words}")

    def held_by(self, job, count=1):
        return sorted(one for alloc in self.dev.running(job, count) for one in ids_of(self.alloc(self.dev, alloc)))

    def test_a_job_waits_until_a_device_is_added_recovers_or_is_freed(self):
        self.begin()
        self.run_job(self.dev, "first", device_job("first"))
        self.waits("first", "the devices (1 of acme/gpu) are missing or unhealthy on 1 node")
        self.plugin.set_devices(small(["a", "b"], unhealthy={"b": "too hot"}))
        self.assertEqual(self.held_by("first"), ["a"])

        # Health is not part of the node's class, which this job's blocked evaluation has ruled out.
        pinned = 'constraint {\nattribute = "${device.ids}"\nset_contains = "b"\n}'
        self.run_job(self.dev, "second", device_job("second", pinned))
        self.waits("second", "(1 of acme/gpu with constraints) are missing or unhealthy")
        self.plugin.set_devices(small(["a", "b"]))
        self.assertEqual(self.held_by("second"), ["b"])

        self.assertIn('Dimension "devices: no devices match request" exhausted on 1 nodes',
                      self.typed("job", "plan", self.write("third.nomad", device_job("third"))))
        self.run_job(self.dev, "third", device_job("third"))
        self.waits("third", "the devices (1 of acme/gpu) are in use on 1 node")
        self.typed("job", "stop", "-detach", "first")
        self.assertEqual(self.held_by("third"), ["a"])
        wait_until(lambda: "has a" in self.dev.logs(self.dev.running("third")[0]), "the task is told its device")

    def test_a_task_starts_only_after_the_last_holder_has_ended(self):
        self.begin(small(["a"]))
        lock = os.path.join(self.folder, "device-a")
        script = f'mkdir {lock} || echo shared; trap "sleep 1; rmdir {lock}; exit" INT; echo ready; while :; do sleep 0.1; done'
        text = device_job("train", script=script)
        # The renamed group is no successor of the old one, so only the device orders them.
        for version in (text, text.replace('group "work"', 'group "renamed"')):
            self.run_job(self.dev, "train", version)
            alloc = wait_until(lambda: [one for one in self.dev.running("train") if f'"{one["TaskGroup"]}"' in version],
                               "this version runs")[0]
            self.assertEqual(wait_until(lambda: self.dev.logs(alloc), "it has started"), "ready\n")

    def test_commands_routes_and_metrics_show_devices(self):
        stats = {"x": {"Memory": {"value": 3, "of": 80, "unit": "GiB"}, "Fan": {"Speed": 3.5}}}
        self.begin(small(["a", "b"], unhealthy={"b": "too hot"}),
                   plugins.device_group(["x"], name="large", attributes={"memory": [80, "GiB"]}, stats=stats))
        self.run_job(self.dev, "train", device_job("train", LARGE))
        alloc = self.alloc(self.dev, self.dev.running("train")[0])
        self.assertEqual(alloc["Resources"]["Devices"],
                         [{"Name": "acme/gpu/large", "Count": 1, "Constraints": None, "Affinities": None}])
        group = next(one for one in self.devices_at(self.dev) if one["Name"] == "large")
        self.assertEqual(group["Attributes"], {"memory": {"Float": None, "Int": 80, "String": None, "Bool": None, "Unit": "GiB"}})

        def shown(*arguments):
            return wait_until(lambda: "3 / 80 GiB" in (text := self.typed(*arguments)) and text, "there are statistics")
        node = shown("node", "status", "-verbose", "-stats", self.node)
        for line in (rf"acme/gpu/large\[x\] +true +{alloc['ID']}", r"acme/gpu/small\[b\] +false +<none> +too hot",
                     r"Device Resource Utilization\nacme/gpu/large\[x\]  3 / 80 GiB\n", r"Fan.Speed += 3.5\n",
                     r"Device Group = acme/gpu/small\nclock += 1.234 GHz\nmemory += 16384 MiB\n"):
            self.assertRegex(node, line)
        self.assertRegex(shown("alloc", "status", "-stats", alloc["ID"]),
                         r"(?s)Device Stats\nacme/gpu/large\[x\]  3 / 80 GiB\n.*Device Stats\nDevice += acme/gpu/large\[x\]")

        row = next(one for one in self.dev.read("/v1/nodes/topology?jobs=true") if one["ID"] == self.node)
        self.assertEqual((row["Devices"], row["FreeDevices"], row["Jobs"][0]["Devices"]), (3, 1, 1))
        expected = {("allocated", "large"): 1, ("unallocated", "small"): 1, ("unhealthy", "small"): 1}
        wait_until(lambda: expected == {(one["Name"].split(".")[-2], one["Labels"]["device"].split("/")[2]): one["Value"]
                                        for one in self.dev.read("/v1/metrics")["Gauges"]
                                        if one["Name"].endswith(".devices") and one["Value"]}, "the gauges count them")

    @support.default_shape_only("restores a snapshot on a server without ACLs")
    def test_an_archive_for_nomad_keeps_devices_and_their_holders(self):
        self.begin(small(["a", "b"]))
        self.run_job(self.dev, "train", device_job("train"))
        alloc = self.dev.running("train")[0]
        archive = os.path.join(self.folder, "back.snap")
        said = self.typed("operator", "snapshot", "save", "-format", "nomad", archive)
        code, output, errors = support.run(["operator", "migrate", "check", archive])
        self.assertEqual(code, 0, said + output + errors)
        self.assertIn("acme/gpu/small", output)
        server = self.agent("server", "server {\nenabled = true\nbootstrap_expect = 1\n}").start().answers()
        wait_until(server.leader, "there is a leader")
        code, output, errors = server.nomad("operator", "snapshot", "restore", archive)
        self.assertEqual(code, 0, output + errors)
        self.assertEqual(self.devices_at(server), self.devices_at(self.dev))
        self.assertEqual(ids_of(self.alloc(server, alloc)), ["a"])

    def test_mistakes_in_a_device_block_are_named(self):
        for block, label, code, words in (
                ("", "acme/gpu", 0, "Job validation successful"),
                ("", "", 1, "device name must be given"),
                ("constraint {\ndistinct_hosts = true\n}", "gpu", 1, 'using unsupported operand "distinct_hosts"'),
                ("count = 0", "gpu", 0, "has a count of 0"),
                (LARGE.replace("device.attr", "attr"), "gpu", 0, "refers to ${attr.memory}, which is never set")):
            got, output, errors = support.run(["job", "validate", self.write("job.nomad", device_job("j", block, label=label))],
                                              {"NOMAD_ADDR": f"http://127.0.0.1:{support.free_port()}"})
            self.assertEqual(got, code, output + errors)
            self.assertIn(words, output + errors)
            self.assertEqual("warning" in output + errors, code == 0 and block != "", output + errors)


if __name__ == "__main__":
    skips.main()
