"""The same device jobs give the same plans, failures and output with this program and with HashiCorp's Nomad.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import os
import re
from typing import Any

from commands_test import OTHER, QUIET, Comparison, Side, main, support, wait_until
import plugins
from drivers.device_placement_test import device_job

ATTRIBUTES = {"memory": [16384, "MiB"], "clock": [1.23456, "GHz"], "driver": "535.104.05", "ecc": True, "cores": 40}
STATS = {"x": {"Memory": {"value": 3, "of": 80, "unit": "GiB"}, "Fan": {"Speed": 3.14159}}}
GROUPS = (plugins.device_group(["a", "b", "c"], name="small", attributes=ATTRIBUTES, unhealthy={"c": "too hot"}),
          plugins.device_group(["x"], name="large", attributes={"memory": [80, "GiB"]}, stats=STATS))
RULES = """
vendor = acme; type != gpu; model regexp ^sm; model is large; attr.memory >= 80 GiB; attr.memory > 80 GiB; attr.memory = 16GiB;
attr.memory < 17 GB; attr.memory < 17.5 GB; attr.memory > 1; attr.memory != 1; attr.clock > 1200 MHz; attr.clock > 1 GiB;
attr.cores > 9; attr.cores <= 39.5; attr.cores version >= 40; attr.driver version >= 535.100; attr.driver semver > 536.0.0;
attr.driver > 500; attr.ecc = true; attr.ecc = false; attr.none != 1; attr.none = 1; attr.ecc is_set; attr.memory is_not_set;
ids set_contains a,b; ids set_contains a,x; ids set_contains_any x,y; ids = x; ids != x
"""


def rule(text: str, kind: str = "constraint", more: str = "") -> str:
    name, operator, value = [*text.strip().split(" ", 2), ""][:3]
    return f'{kind} {{\nattribute = "${{device.{name}}}"\noperator = "{operator}"\nvalue = "{value}"\n{more}\n}}\n'


class Devices(Comparison):
    def setUp(self) -> None:
        super().setUp()
        for name, program in (("ours", support.NOMAD), ("theirs", OTHER)):
            self.sides.append(Side(self, name, program, QUIET + self.plugin_config(os.path.join(self.folder, name + "-plugin"))))
        for side in self.sides:
            wait_until(lambda: self.devices_of(side), "the node has its devices")

    def plugin_config(self, folder: str) -> str:
        os.mkdir(folder)
        plugin = plugins.Plugin(folder, "gpus", "device")
        plugin.set_devices(*GROUPS)
        return str(plugins.agent_config(plugin))

    @staticmethod
    def devices_of(side: Side) -> Any:
        groups = side.read(side.with_ids("/v1/node/NODE"))["NodeResources"]["Devices"] or []
        return sorted(({**one, "Instances": sorted(one["Instances"], key=lambda device: device["ID"])} for one in groups),
                      key=lambda one: one["Name"])

    def job_file(self, name: str, block: str, **parts: Any) -> str:
        text = device_job(name, block, **parts).replace('driver = "raw_exec"', 'driver = "raw_exec"\nshutdown_delay = "1ms"')
        return str(self.write(f"{name}.nomad", text))

    def compare_sections(self, *arguments: str) -> None:
        """Compares the paragraphs whose heading starts with the word Device, except ours on devices' holders."""
        def sections(side: Side) -> list[str]:
            text = side.run(*map(side.with_ids, arguments)).stdout
            return sorted(one.strip().removeprefix("Device Stats\n") for one in text.split("\n\n") if re.match("Device ", one))
        for side in self.sides:
            wait_until(lambda: " / " in "".join(sections(side)), "there are statistics")
        self.assertEqual(*map(sections, self.sides))

    def test_plans(self) -> None:
        for text in RULES.split(";"):
            self.compare("job", "plan", "-diff=false", self.job_file(re.sub(r"\W+", "-", text.strip()), rule(text)))
        for label in ("gpu", "acme", "acme/gpu/large", "acme/gpu/none", "other/gpu"):
            self.compare("job", "plan", "-diff=false", self.job_file("named", "", label=label))
        for count, each in ((1, 2), (1, 4), (3, 1), (5, 1), (2, 2)):
            self.compare("job", "plan", "-diff=false", self.job_file(f"count-{count}-{each}", f"count = {each}", count=count))
        self.are_the_same()

    def test_what_a_running_job_shows(self) -> None:
        self.assertEqual(*map(self.devices_of, self.sides))
        wishes = rule("attr.memory > 32 GiB", "affinity", "weight = 75") + rule("model = small", "affinity", "weight = 25")
        seen = []
        for side in self.sides:
            side.type("job", "run", "-detach", self.job_file("web", wishes))
            alloc = side.read(f"/v1/allocation/{side.agent.running('web')[0]['ID']}")
            seen.append((alloc["AllocatedResources"]["Tasks"]["main"]["Devices"], alloc["Resources"]["Devices"],
                         alloc["TaskResources"]["main"]["Devices"], alloc["Metrics"]["ScoreMetaData"][0]["Scores"]["devices"]))
        self.assertEqual(*seen)
        self.compare_sections("node", "status", "-verbose", "-stats", "NODE")
        self.compare_sections("alloc", "status", "-stats", "ALLOC")
        self.compare("job", "plan", self.job_file("web", wishes + "count = 2"))
        self.compare("job", "plan", "-diff=false", self.job_file("other", "", label="acme/gpu/large"))
        self.are_the_same()


if __name__ == "__main__":
    main()
