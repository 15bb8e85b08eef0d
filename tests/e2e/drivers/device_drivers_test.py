"""Reserved variables, mounts and device nodes arrive in tasks of exec, docker and podman. No real GPU takes part."""

import os
import pathlib
import shutil
import stat
import unittest
import uuid

import docker_engine
import namespaces
import plugins
import podman_engine
import skips
import support
from device_jobs import DeviceCase
from plugins import attr_spec, default_spec, device_group, object_spec
from support import wait_until

NO_RETRY = 'reschedule {\n attempts = 0\n unlimited = false\n}'
USES = """
echo pid $$; echo has $ACME_VISIBLE_DEVICES; echo nodes $(ls /dev/acme); echo read $(head -c 3 /dev/acme/card-* | wc -c)
echo library $(cat /opt/acme/version) $(touch /opt/acme/new 2>/dev/null || echo read-only)
echo control $( (: < /dev/acme/control) 2>/dev/null && echo opens) $( (true > /dev/acme/control) 2>/dev/null && echo writes)
exec sleep 3600"""

GPU_IDS = ["GPU-0a1b2c3d-0000-4000-8000-00000000000" + digit for digit in "12"]
NVIDIA_SCHEMA = object_spec(enabled=default_spec(attr_spec("bool"), "true"),
                            ignored_gpu_ids=default_spec(attr_spec("list(string)"), "[]"),
                            fingerprint_period=default_spec(attr_spec("string"), '"1m"'))
NVIDIA_GROUP = device_group(
    GPU_IDS, "nvidia", "gpu", "NVIDIA A100-SXM4-40GB", env={"NVIDIA_VISIBLE_DEVICES": "{ids}"},
    attributes={"memory": [40960, "MiB"], "power": [400, "W"], "bar1": [65536, "MiB"], "cores_clock": [1410, "MHz"],
                "memory_clock": [1215, "MHz"], "pci_bandwidth": [31504, "MB/s"], "driver_version": "550.54.15",
                "display_state": "Disabled", "persistence_mode": "Enabled"},
    stats={one: {"Memory state": {"value": 4, "of": 40960, "unit": "MiB"}, "ECC L1 errors": {"value": "N/A", "unit": "#"}}
           for one in GPU_IDS})
TWO_LARGE_GPUS = """
device "nvidia/gpu" {
  count = 2
  constraint {
    attribute = "${device.attr.memory}"
    operator  = ">="
    value     = "16 GiB"
  }
}"""


class EngineWithRuntime(docker_engine.Engine):
    """Has runc under the name of NVIDIA's runtime."""
    through = ("sh", "-c", f'exec "$@" --add-runtime nvidia={shutil.which("runc")}', "-")


class DeviceDriversTest(DeviceCase):
    def setUp(self):
        super().setUp()
        os.chmod(self.folder, 0o711)
        library = pathlib.Path(self.folder, "library")
        library.mkdir()
        library.chmod(0o777)
        (library / "version").write_text("7")
        # The nodes are on a file system of their own, because the test's folder may be mounted with `nodev`.
        self.nodes = pathlib.Path("/run/acme")
        self.nodes.mkdir()
        self.addCleanup(shutil.rmtree, self.nodes)
        # No driver allows the loop control device by default, and opening it has no effect.
        for name, number in (("a", os.makedev(1, 5)), ("b", os.makedev(1, 5)), ("control", os.makedev(10, 237))):
            os.mknod(self.nodes / name, stat.S_IFCHR, number)
            (self.nodes / name).chmod(0o666)
            shutil.chown(self.nodes / name, "daemon")
        self.group = device_group("ab", mounts=[("/opt/acme", str(library), True)],
                                  nodes=[("/dev/acme/card-{id}", f"{self.nodes}/{{id}}", "rw"),
                                         ("/dev/acme/control", f"{self.nodes}/control", "r")])

    def assert_arrive(self, alloc):
        device, = self.held(alloc)
        self.assertEqual([self.said(alloc, word) for word in ("has", "nodes", "read", "library")],
                         [device, f"card-{device} control", "3", "7 read-only"])
        try:
            os.close(os.open(self.nodes / "control", os.O_RDONLY))
        except OSError as error:
            return skips.report("control device", f"this machine cannot open the loop control device: {error}")
        self.assertEqual(self.said(alloc, "control").split()[:1], ["opens"])
        if os.path.exists("/sys/fs/cgroup/devices/devices.list"):
            self.assertNotIn("writes", self.said(alloc, "control"))

    def test_exec(self):
        plugin = self.gpus(self.group)
        self.begin(plugins.agent_config(plugin), "exec")
        script = f"chmod 600 /dev/acme/card-* 2>/dev/null; echo mode $(stat -c %a /dev/acme/card-*); {USES}"
        alloc = self.started("app", driver="exec", script=script, task='user = "daemon"')
        self.assert_arrive(alloc)
        self.assertEqual(self.said(alloc, "mode"), "666")
        code, output, errors = self.client.nomad("alloc", "exec", "-i=false", "-t=false", alloc["ID"], "/bin/sh", "-c",
                                                 "echo $ACME_VISIBLE_DEVICES $(head -c 3 /dev/acme/card-* | wc -c)")
        self.assertEqual((code, output.split()), (0, [*self.held(alloc), "3"]), errors)

        # After a reboot the plugin is asked again, and may name other nodes.
        self.client.crash()
        wait_until(lambda: [process.kill() for process in self.task_processes(alloc)] == [], "the task has ended")
        plugin.set_devices({**self.group, "nodes": [("/dev/acme/card-new", f"{self.nodes}/{{id}}", "")]})
        boot_id = self.write("boot_id", f"{uuid.uuid4()}\n")
        self.client.start(through=["sh", "-c", f'mount --bind {boot_id} /proc/sys/kernel/random/boot_id && exec "$@"', "-"])
        self.addCleanup(os.system, "umount /proc/sys/kernel/random/boot_id")
        self.assertEqual(self.said(alloc, "nodes", start=2), "card-new")

        plugin.set_devices({**self.group, "nodes": [("/dev/acme/x", "/etc/passwd", "r")]})
        self.submit("misled", driver="exec", group=NO_RETRY)
        self.task_event("misled", "/etc/passwd is not a device node")

    @staticmethod
    def task_processes(alloc):
        """The task and its supervisor."""
        def is_of_task(pid):
            command = support.command_line_of(pid)
            return alloc["ID"].encode() in command or command == b"sleep\x003600\x00"
        return [support.Process(pid) for pid in os.listdir("/proc") if pid.isdigit() and is_of_task(pid)]

    def test_docker_with_the_answers_of_nvidias_plugin(self):
        if docker_engine.missing():
            raise unittest.SkipTest(docker_engine.missing())
        engine = EngineWithRuntime()
        self.addCleanup(engine.close)
        self.addCleanup(lambda: self.client.runs() and self.client.crash())
        nvidia = self.gpus(NVIDIA_GROUP, name="nvidia", config_schema=NVIDIA_SCHEMA, config='fingerprint_period = "5s"')
        docker = f'plugin "docker" {{\nconfig {{\nendpoint = "{engine.endpoint}"\n}}\n}}\n'
        self.begin(plugins.agent_config(self.gpus(self.group), nvidia) + docker, "docker")
        image = f'image = "{engine.image}"'

        def runtime_of(alloc):
            return engine.call("GET", f"/containers/main-{alloc['ID']}/json")[1]["HostConfig"]["Runtime"]

        # The variable alone does not select the runtime. Only a plugin can.
        alloc = self.started("app", driver="docker", config=image, script=USES, devices='device "acme/gpu" {}',
                             task='env { NVIDIA_VISIBLE_DEVICES = "all" }')
        self.assert_arrive(alloc)
        self.assertEqual(runtime_of(alloc), "runc")

        gpu_job = {"driver": "docker", "devices": TWO_LARGE_GPUS, "group": NO_RETRY,
                   "script": "echo has $NVIDIA_VISIBLE_DEVICES; exec sleep 3600", "task": 'kill_signal = "SIGKILL"'}
        self.submit("torn", config=image + '\nruntime = "runc"', **gpu_job)
        self.task_event("torn", 'conflicting runtime requests: gpu runtime "nvidia" conflicts with task runtime "runc"')
        alloc = self.started("train", config=image, **gpu_job)
        self.assertEqual(sorted(self.said(alloc, "has").split(",")), GPU_IDS)
        self.assertEqual(runtime_of(alloc), "nvidia")
        path = f"/v1/client/allocation/{alloc['ID']}/stats"
        usage, = wait_until(lambda: self.client.read(path)["ResourceUsage"]["DeviceStats"], "the allocation has statistics")
        self.assertEqual(usage["InstanceStats"][GPU_IDS[0]]["Stats"]["Attributes"]["ECC L1 errors"],
                         {"StringVal": "N/A", "Unit": "#"})

        config = pathlib.Path(self.client.config)
        original = config.read_text()
        self.server.request("DELETE", "/v1/job/train")
        self.server.in_state("train", "complete")
        for name, setting, error in (("absent", 'nvidia_runtime = "other"', 'requested docker runtime "other" was not found'),
                                     ("denied", 'allow_runtimes = ["runc"]', 'requested runtime "nvidia" is not allowed')):
            self.client.crash()
            config.write_text(original.replace("endpoint =", f"{setting}\nendpoint ="))
            self.client.start()
            self.submit(name, config=image, **gpu_job)
            self.task_event(name, error)

    def test_podman(self):
        if podman_engine.missing():
            raise unittest.SkipTest(podman_engine.missing())
        registry = podman_engine.Registry()
        self.addCleanup(registry.server_close)
        registry.publish("library/busybox:1")
        podman_engine.prepare_host(registry)
        service = podman_engine.Service(rootless=False)
        self.addCleanup(podman_engine.remove_control_groups)
        service.start()
        self.addCleanup(service.close)
        self.addCleanup(lambda: self.client.runs() and self.client.crash())
        podman = 'plugin "nomad-driver-podman" {\nconfig {\nallow_privileged = false\nvolumes { enabled = false }\n}\n}\n'
        self.begin(plugins.agent_config(self.gpus(self.group)) + podman, "podman")
        self.assert_arrive(self.started("app", driver="podman", script=USES,
                                        config='image = "docker.io/library/busybox:1"\nnetwork_mode = "host"'))


if __name__ == "__main__":
    namespaces.isolate_or_skip()
    skips.main()
