"""Device plugins on a real client: fingerprints, reservations, statistics, restarts and plugins that misbehave."""

import pathlib
import signal
import time
import unittest

import plugins
from device_jobs import TELLS, DeviceCase, device_job
from plugins import device_group
from support import wait_until

NO_RETRY = 'reschedule {\n attempts = 0\n unlimited = false\n}'
TEMPLATE = """
env {
  ACME_VISIBLE_DEVICES = "all"
  COPY                 = "${ACME_VISIBLE_DEVICES}"
}
template {
  data        = "{{ env \\"ACME_VISIBLE_DEVICES\\" }}"
  destination = "local/devices"
}
"""


class DevicesTest(DeviceCase):
    def test_a_task_gets_its_devices_and_their_statistics(self):
        stats = {one: {"Memory": {"value": 0, "of": 16, "unit": "GiB"}, "Fan": {"Speed": 3.5}}
                 for one in ("a", "b", "c", "other")}
        plugin = self.gpus(device_group("cab", attributes={"memory": [16, "GiB"], "ecc": False}, unhealthy={"c": "hot"},
                                        stats=stats))
        self.begin(plugins.agent_config(plugin))
        self.health_is(a=True, b=True, c=False)
        group, = self.groups()
        self.assertEqual([group[key] for key in ("Vendor", "Type", "Name")], ["acme", "gpu", "g1"])
        self.assertEqual(group["Instances"][2],
                         {"ID": "c", "Healthy": False, "HealthDescription": "hot", "Locality": {"PciBusID": "0000:00:00.0"}})
        self.assertEqual((group["Attributes"]["memory"]["Int"], group["Attributes"]["memory"]["Unit"]), (16, "GiB"))
        self.assertIs(group["Attributes"]["ecc"]["Bool"], False)

        alloc = self.started("both", devices='device "gpu" {}\ndevice "acme/gpu" {}', task=TEMPLATE,
                             script="echo has $ACME_VISIBLE_DEVICES $COPY $(cat local/devices); exec sleep 3600")
        self.assertEqual(sorted(self.held(alloc)), ["a", "b"])
        self.assertEqual(self.said(alloc, "has").split(), 3 * [",".join(self.held(alloc))])
        self.assertEqual([call["ids"] for call in plugin.calls("Reserve")], [self.held(alloc)])

        of_host, = wait_until(lambda: self.server.read(f"/v1/client/stats?node_id={self.node_id}")["DeviceStats"], "statistics")
        self.assertEqual(sorted(of_host["InstanceStats"]), ["a", "b", "c"])
        memory = {"IntNumeratorVal": 0, "IntDenominatorVal": 16, "Unit": "GiB"}
        fan = {"Attributes": {"Speed": {"FloatNumeratorVal": 3.5}}, "Nested": {}}
        self.assertEqual(of_host["InstanceStats"]["a"]["Summary"], memory)
        self.assertEqual(of_host["InstanceStats"]["a"]["Stats"], {"Attributes": {"Memory": memory}, "Nested": {"Fan": fan}})
        usage = self.server.read(f"/v1/client/allocation/{alloc['ID']}/stats")
        for part in (usage, usage["Tasks"]["main"]):
            self.assertEqual([sorted(one["InstanceStats"]) for one in part["ResourceUsage"]["DeviceStats"]], [["a", "b"]])

        self.submit("third")
        wait_until(lambda: any(one["Status"] == "blocked" for one in self.server.read("/v1/job/third/evaluations")),
                   "the third job is blocked")
        plugin.set_devices(device_group("abc"))
        self.assertEqual(self.said(self.server.running("third")[0], "has"), "c")

    def test_restarts_keep_the_devices_and_need_no_plugin(self):
        plugin = self.gpus(device_group("ab"))
        self.begin(plugins.agent_config(plugin))
        self.health_is(a=True, b=True)
        alloc = self.started("each", kind="system", task=TEMPLATE)
        process, device = self.client.task_process(alloc), self.said(alloc, "has")

        def restart_client():
            self.client.crash()
            before = self.client.output().count("node registration complete")
            self.client.start()
            wait_until(lambda: self.client.output().count("node registration complete") > before, "the node registers")

        restart_client()
        self.assertEqual(self.health(), {"a": True, "b": True})
        plugin.fault("handshake", "crash")
        restart_client()
        self.assertEqual(self.health(), {"a": False, "b": False})
        self.submit("later")
        wait_until(lambda: all(one["Status"] != "pending" for one in self.server.read("/v1/evaluations")), "nothing is pending")
        self.assertEqual(self.server.allocs("later"), [])
        self.assertEqual([one["DesiredStatus"] for one in self.server.allocs("each")], ["run"])
        self.assertTrue(process.lives())

        process.kill()
        self.assertEqual(self.said(alloc, "has", start=2), device)
        self.assertEqual(len(plugin.calls("Reserve")), 1)
        plugin.repair("handshake")
        self.assertEqual({self.said(self.server.running("later")[0], "has"), device}, {"a", "b"})

    def test_a_device_passes_on_only_after_its_last_process(self):
        plugin = self.gpus(device_group("a"))
        self.begin(plugins.agent_config(plugin))
        first = self.started("first", script="trap '' INT TERM; " + TELLS, task='kill_timeout = "30s"')
        process = self.client.task_process(first)
        # One plan stops the old group and gives its device to the new one, which is not its replacement.
        script = f"kill -0 {process.pid} && echo old lives || echo old ended; exec sleep 3600"
        self.run_job(self.server, "first", device_job("first", script).replace('group "work"', 'group "other"'))
        second, = wait_until(lambda: [one for one in self.server.allocs("first") if one["TaskGroup"] == "other"], "it is placed")
        # A job without devices is not held up, and has gone through all steps by the time that it runs.
        self.started("plain", devices="")
        self.assertEqual(self.alloc(self.server, second)["ClientStatus"], "pending")
        process.kill()
        self.assertEqual(self.said(second, "old"), "ended")

    def test_a_reservation_outlasts_a_crash_but_not_a_refusal(self):
        plugin = self.gpus(device_group("abc"))
        self.begin(plugins.agent_config(plugin))
        plugin.fault("Reserve", "crash", once=True)
        alloc = self.started("patient")
        self.assertEqual([self.said(alloc, "has")], self.held(alloc))
        self.task_event("patient", "Waiting to reserve devices: device plugin nomad-device-gpus: the plugin exited")

        plugin.fault("Reserve", "fail", once=True)
        self.submit("refused", group=NO_RETRY)
        self.server.in_state("refused", "failed")
        self.task_event("refused", "failed to reserve devices: device plugin nomad-device-gpus: told to fail")
        plugin.set_devices(device_group("abc", nodes=[("/dev/x", "dev/x", "rw")]))
        self.submit("misled", group=NO_RETRY)
        self.server.in_state("misled", "failed")
        self.task_event("misled", '"dev/x" is not an absolute path')

    def test_invalid_and_conflicting_entries_are_left_out(self):
        odd = {"memory": [1, "parsecs"], "nan": float("nan"), "good": 1}
        first = self.gpus(device_group(["a", "a", "", "b\n", "k"], attributes=odd), device_group("x", vendor=""), name="first")
        second = self.gpus(device_group("z"), device_group("a", name="g2"), device_group("k", kind="fpga"), name="second")
        self.begin(plugins.agent_config(first, second))
        event = self.node_event("in group acme/gpu/g1, device a is listed a second time (and 5 more)")
        self.assertEqual((event["Subsystem"], event["Details"]), ("Device", {"plugin": "nomad-device-first"}))
        self.node_event("group acme/gpu/g1 of plugin nomad-device-second is already reported by "
                        "plugin nomad-device-first (and 1 more)")
        self.assertEqual([(one["Type"], [device["ID"] for device in one["Instances"]], sorted(one["Attributes"] or []))
                          for one in self.groups()], [("gpu", ["a", "k"], ["good"]), ("fpga", ["k"], [])])

        first.set_devices(device_group("a"), device_group(map(str, range(9000)), name="huge"),
                          device_group([f"m{number}" for number in range(2000)], name="many"))
        self.node_event("group acme/gpu/huge exceeds a plugin's limit")
        self.assertEqual({one["Name"]: len(one["Instances"]) for one in self.groups() if one["Type"] == "gpu"},
                         {"g1": 1, "many": 2000})

    def test_a_flapping_plugin_does_not_flood_the_servers(self):
        plugin = self.gpus(device_group("a"))
        self.begin(plugins.agent_config(plugin))
        self.health_is(a=True)
        flaps = 0
        before = self.client.output().count("node registration complete")
        began = time.monotonic()
        while time.monotonic() - began < 3:  # twice as long as the burst lasts
            flaps += 1
            plugin.set_devices(device_group("a", attributes={"round": flaps}))
            self.node()
        allowed = 6 + (time.monotonic() - began) // 10
        self.assertLessEqual(self.client.output().count("node registration complete") - before, allowed)
        # An outage is not delayed by the limit.
        plugin.fault("handshake", "crash")
        plugin.process().kill(signal.SIGKILL)
        self.health_is(a=False)

    def test_the_cause_of_repeated_restarts_stays_among_the_events(self):
        plugin = self.gpus(device_group("a"))
        self.begin(plugins.agent_config(plugin))
        self.health_is(a=True)
        plugin.fault("Fingerprint", "fail")
        plugin.end_fingerprint("lost")
        plugin.set_devices(device_group("ab"))
        plugin.called("Fault", 3)
        plugin.resume_fingerprint()
        plugin.repair("Fingerprint")
        self.health_is(a=True, b=True)
        self.node_event("fingerprinting failed: told to fail")
        self.node_event("failed: killed by the agent")

    def test_a_plugin_that_cannot_work_says_so_once(self):
        """NVIDIA's plugin refuses the stream on a host without the driver."""
        plugin = self.gpus(device_group("a"))
        plugin.end_fingerprint("failed to initialize: ERROR_LIBRARY_NOT_FOUND")
        plugin.fault("Stats", "garbage")
        self.begin(plugins.agent_config(plugin))
        plugin.called("Fingerprint", 3)
        self.node_event("ERROR_LIBRARY_NOT_FOUND")
        self.assertEqual([self.client.output().count("LIBRARY_NOT"), len(self.node()["Events"]), len(plugin.calls("Start"))],
                         [1, 2, 1])
        self.client.signal(signal.SIGHUP)
        plugin.called("Start", 2)
        plugin.resume_fingerprint()
        self.health_is(a=True)
        wait_until(lambda: "failed to collect device statistics" in self.client.output(), "the log tells of the statistics")
        self.assertIsNone(self.client.read("/v1/client/stats")["DeviceStats"])

        # Without its block, the plugin's devices are forgotten.
        self.client.crash()
        config = pathlib.Path(self.client.config)
        config.write_text(config.read_text().replace(plugin.block(), ""))
        self.client.start()
        self.health_is()

    def test_a_plugin_without_devices_is_left_alone(self):
        """A plugin may end the stream, and NVIDIA's refuses it with `enabled = false`."""
        lost, disabled = self.gpus(device_group("a"), name="lost"), self.gpus(name="disabled")
        disabled.end_fingerprint("device is not enabled")
        self.begin(plugins.agent_config(lost, disabled))
        self.health_is(a=True)
        lost.end_fingerprint()
        lost.set_devices()
        self.health_is()
        wait_until(lambda: "device plugin is disabled" in self.client.output(), "the log says so")
        self.assertEqual([len(plugin.calls("Start")) for plugin in (lost, disabled)], [1, 1])
        self.assertEqual({event["Subsystem"] for event in self.node()["Events"]}, {"Cluster"})


if __name__ == "__main__":
    unittest.main()
