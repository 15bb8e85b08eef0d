"""Nomad's example device plugin behaves the same under both programs, also across restarts of the agent and the plugin.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, and EXAMPLE_DEVICE_BIN to the program that
`go build ./plugins/device/cmd/example/cmd` makes in Nomad's source. Otherwise the test is skipped."""

from __future__ import annotations

import os
import pathlib
import shutil
import signal
import subprocess

from commands_test import OTHER, main, support

import skips
from device_jobs import DeviceCase

wait_until = support.wait_until
EXAMPLE = os.environ.get("EXAMPLE_DEVICE_BIN", "")
CONFIG = """
disable_update_check = true
telemetry {{
  publish_allocation_metrics = true # otherwise Nomad has no statistics of tasks
}}
plugin_dir = "{folder}/plugins"
plugin "example-device" {{
  config {{
    dir         = "{folder}/devices"
    list_period = "200ms"
  }}
}}
"""
JOB = {"driver": "exec", "devices": 'device "nomad/file/mock" {}',
       "script": "echo sees $(cd /tmp/task-mounts; grep -H . *); exec sleep 3600"}


def without_times(groups):
    for group in groups:
        for device in group["InstanceStats"].values():
            assert device.pop("Timestamp").startswith("20") and device["Stats"]["Attributes"]["modify_time"].pop("StringVal")
    return groups


class ExampleDeviceTest(DeviceCase):
    def add_device(self, name, mode=0o644):
        """The plugin calls a file with all permissions unhealthy."""
        path = pathlib.Path(self.folder, "new")
        path.write_text(f"content of {name}\n")
        path.chmod(mode)
        path.rename(self.devices / name)

    def plugin_processes(self):
        program = f"{self.folder}/plugins/example-device".encode()
        return [support.Process(pid) for pid in os.listdir("/proc") if pid.isdigit()
                and support.command_line_of(pid).split(b"\0")[0] == program]

    def sorted_groups(self):
        return [{**group, "Instances": sorted(group["Instances"], key=lambda device: device["ID"])} for group in self.groups()]

    def statistics(self, alloc):
        def look():
            host = self.client.read("/v1/client/stats")["DeviceStats"]
            usage = self.client.read(f"/v1/client/allocation/{alloc['ID']}/stats")
            found = [host, usage["ResourceUsage"]["DeviceStats"], usage["Tasks"]["main"]["ResourceUsage"]["DeviceStats"]]
            return all(found) and sorted(host[0]["InstanceStats"]) == sorted(self.health()) and list(map(without_times, found))
        return wait_until(look, "all devices have statistics")

    def story(self, alloc):
        state = self.task_state(self.server, alloc)
        return self.alloc(self.server, alloc)["ClientStatus"], state["Restarts"], [event["Type"] for event in state["Events"]]

    def play(self, name, program):
        outer, seen = self.folder, {}
        self.folder = f"{outer}/{name}"
        self.devices = pathlib.Path(self.folder, "devices")
        self.devices.mkdir(parents=True)
        os.mkdir(f"{self.folder}/plugins")
        shutil.copy(EXAMPLE, f"{self.folder}/plugins/example-device")
        self.add_device("one")
        self.add_device("two", 0o777)
        chroot = "".join(f'"{os.path.realpath(path)}" = "{path}"\n' for path in self.small_root())
        self.begin(CONFIG.format(folder=self.folder) + f"client {{\nchroot_env {{\n{chroot}}}\n}}\n", "exec", program)
        self.health_is(one=True, two=False)
        seen["node"] = self.sorted_groups()

        first = self.started("first", **JOB)
        seen["first"] = self.said(first, "sees"), self.alloc(self.server, first)["AllocatedResources"]["Tasks"]["main"]["Devices"]
        seen["statistics"] = self.statistics(first)

        self.submit("second", **JOB)
        failed = wait_until(lambda: [one["FailedTGAllocs"] for one in self.server.read("/v1/job/second/evaluations")
                                     if one.get("FailedTGAllocs")], "the second job is not placed")
        seen["no device"] = failed[0]["work"]["DimensionExhausted"]
        (self.devices / "two").chmod(0o644)
        second = self.server.running("second")[0]
        seen["second"] = self.said(second, "sees")
        (self.devices / "one").chmod(0o777)
        self.health_is(one=False, two=True)
        seen["unhealthy in use"] = self.story(first)
        (self.devices / "one").chmod(0o644)
        self.health_is(one=True, two=True)

        plugin, = self.plugin_processes()
        plugin.kill()
        self.add_device("three")
        self.health_is(one=True, two=True, three=True)
        third = self.started("third", **JOB)
        seen["after a kill of the plugin"] = self.said(third, "sees"), self.story(first), self.statistics(first)

        for how, device in ((signal.SIGKILL, "four"), (signal.SIGINT, "five")):
            health = self.health()
            self.client.signal(how)
            self.client.ended()
            self.add_device(device)
            self.client.start(program=program).answers()
            self.health_is(**health, **{device: True})
            wait_until(lambda: len(self.plugin_processes()) == 1, "one plugin runs")
            seen[f"after {how.name}"] = self.sorted_groups(), self.story(first), self.statistics(first)

        self.assertEqual(self.client.nomad("alloc", "restart", first["ID"])[0], 0)
        seen["after a restart of the task"] = self.said(first, "sees", start=2)
        for job in ("first", "second", "third"):
            self.server.request("DELETE", f"/v1/job/{job}")
        for job in ("first", "second", "third"):
            self.server.in_state(job, "complete")
        for agent in (self.client, self.server):
            agent.crash()
        self.folder = outer
        return seen

    @staticmethod
    def small_root():
        """The files that the task needs. Nomad would copy all of /usr for each task."""
        programs = ["/bin/sh", "/bin/grep", "/bin/sleep"]
        libraries = {word for word in subprocess.check_output(["ldd", *programs], text=True).split() if word.startswith("/lib")}
        return sorted({*programs, *libraries, "/etc/passwd"})

    def test_both_agree(self):
        os.chmod(self.folder, 0o711)
        theirs = self.play("theirs", OTHER)
        self.assertEqual(theirs["first"][0], "one:content of one")
        self.assertEqual(theirs["after SIGKILL"][1], ("running", 0, ["Received", "Task Setup", "Started"]))
        ours = self.play("ours", support.NOMAD)
        self.maxDiff = None
        # Nomad stores only a reservation's variables, so this run of the task has lost its mounts.
        self.assertEqual(theirs.pop("after a restart of the task"), "")
        self.assertEqual(ours["after a restart of the task"], "one:content of one")
        for step, value in theirs.items():
            with self.subTest(step):
                self.assertEqual(ours[step], value)


def continue_below_a_reaper():
    """The test is process 1 of its namespace, and inherits a killed agent's children. Nomad waits until they are reaped."""
    if child := os.fork():
        while (ended := os.wait())[0] != child:
            pass
        os._exit(os.waitstatus_to_exitcode(ended[1]))


if __name__ == "__main__":
    if not EXAMPLE:
        skips.skip_all("EXAMPLE_DEVICE_BIN does not name Nomad's example device plugin")
    if os.getpid() == 1:
        continue_below_a_reaper()
    main()
