"""NVIDIA's device plugin behaves the same under both programs, without NVIDIA's library and with a stand-in for it.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary and OTHER_NVIDIA_PLUGIN to nomad-device-nvidia, or the test is
skipped."""

import os
import re
import shutil
import subprocess
import time
import unittest.mock

from commands_test import OTHER, main, support

import skips
from device_jobs import DeviceCase

PLUGIN = os.environ.get("OTHER_NVIDIA_PLUGIN", "")
COMPLAINT = re.compile(r"\[(?:INFO|WARN|ERROR)\].*nvidia")
# Two GPUs. Result 2 is an invalid argument, and 3 an unsupported query.
LIBRARY = """
#include <stdio.h>
static int gpus[] = {0, 1};
#define GIVES(name, parameters, work) int nvml##name parameters { work; return 0; }
const char* nvmlErrorString() { return "error"; }
int nvmlDeviceGetDeviceHandleFromMigDeviceHandle() { return 2; }
GIVES(Init, (), ) GIVES(Shutdown, (), )
GIVES(SystemGetDriverVersion, (char* out), sprintf(out, "550.54.15"))
GIVES(DeviceGetCount, (int* out), *out = 2)
GIVES(DeviceGetHandleByIndex, (int index, int** out), *out = gpus + index)
GIVES(DeviceGetHandleByUUID, (char* id, int** out), *out = gpus + (id[4] - '0'))
GIVES(DeviceGetUUID, (int* gpu, char* out), sprintf(out, "GPU-%d", *gpu))
GIVES(DeviceGetName, (int* gpu, char* out), sprintf(out, *gpu ? "A100" : "Tesla T4"))
GIVES(DeviceGetPciInfo, (int* gpu, char* out), sprintf(out + 36, "00000000:0%d:00.0", *gpu))
""" + "".join(template % name + "\n" for template, names in (
    ("int nvmlDeviceGet%s() { return 3; }", "MigMode DetailedEccErrors MemoryErrorCounter"),
    ("GIVES(DeviceGet%s, (int* gpu, long* out), *out = (16L << 30) << *gpu)", "MemoryInfo BAR1MemoryInfo"),
    ("GIVES(DeviceGet%s, (int* gpu, int kind, int* out), *out = 40)", "ClockInfo Temperature"),
    ("GIVES(DeviceGet%s, (int* gpu, int* out), *out = 1)",
     "PowerUsage PowerManagementLimit MaxPcieLinkWidth MaxPcieLinkGeneration DisplayMode PersistenceMode UtilizationRates "
     "EncoderUtilization DecoderUtilization")) for name in names.split())


class NvidiaTest(DeviceCase):
    maxDiff = None

    def under_both(self, play):
        outer, results = self.folder, []
        os.mkdir(f"{outer}/plugins")
        shutil.copy(PLUGIN, f"{outer}/plugins/nomad-device-nvidia")
        for name, program in ("theirs", OTHER), ("ours", support.NOMAD):
            os.mkdir(f"{outer}/{name}")
            with unittest.mock.patch.object(self, "folder", f"{outer}/{name}"):
                self.begin(f'disable_update_check = true\nplugin_dir = "{outer}/plugins"\nplugin "nomad-device-nvidia" {{}}\n',
                           program=program)
                results.append(play())
            self.client.crash()
            self.server.crash()
        self.assertEqual(*results)
        return results[0]

    def test_without_the_library_it_complains_only_at_the_start(self):
        def play():
            support.wait_until(lambda: "LIBRARY_NOT_FOUND" in self.client.output(), "the log has the cause")
            time.sleep(2)
            before = COMPLAINT.findall(self.client.output()), self.node()["Events"]
            time.sleep(20)
            return self.groups(), before == (COMPLAINT.findall(self.client.output()), self.node()["Events"])
        self.assertEqual(self.under_both(play), ([], True))

    def test_a_task_gets_the_gpu_that_it_asks_for(self):
        subprocess.run(["gcc", "-shared", "-fPIC", "-o", f"{self.folder}/libnvidia-ml.so.1", self.write("nvml.c", LIBRARY)],
                       check=True)
        self.enterContext(unittest.mock.patch.dict(os.environ, LD_LIBRARY_PATH=self.folder))

        def play():
            self.health_is(**{"GPU-0": True, "GPU-1": True})
            alloc = self.started("train", devices='device "nvidia/gpu/A100" {}',
                                 script="echo has $NVIDIA_VISIBLE_DEVICES; exec sleep 3600")
            return self.said(alloc, "has"), sorted(self.groups(), key=lambda group: group["Name"])
        self.assertEqual(self.under_both(play)[0], "GPU-1")


if __name__ == "__main__":
    if not PLUGIN:
        skips.skip_all("OTHER_NVIDIA_PLUGIN is not set")
    main()
