"""Checks tasks from the inside for each driver in each network mode, with a private dockerd and CNI plugins."""

from __future__ import annotations

import json
import os
import pwd
import subprocess
import unittest
from typing import Any

import docker_engine
import skips
import support
from host_network import fetch, own_host
from support import wait_until

DRIVERS = ("docker", "exec", "raw_exec")
NETWORKS = {
    "lan": {"cniVersion": "1.0.0", "subnet": "10.9.0.0/24"},
    "old": {"cniVersion": "0.2.0", "subnet": "10.8.0.0/24"},
    "six": {"cniVersion": "1.0.0", "subnet": "fd00:6::/64"},
}
# The prefix of an allocation's address, by network mode.
MODES = {"host": None, "none": None, "bridge": "172.26.", "cni/lan": "10.9.", "cni/old": "10.8.", "cni/six": "fd00:6:"}

LOOK = """#!/bin/sh
echo "login=$USER $LOGNAME"
echo "user=$(id -un) home=$HOME"
echo "key=$(cat $NOMAD_TASK_DIR/key)"
echo "variables=$1 $(echo $TOKEN | cut -c1-3) $(echo $API | cut -c1-5)"
echo "hostname=$(hostname)"
cat /etc/hosts /etc/resolv.conf
echo end
exec sleep 1000
"""


def task(driver: str, config: str, more: str = "", name: str = "") -> str:
    return f"""
    task "{name or driver}" {{
      driver = "{driver}"
      config {{
        {config}
      }}
      resources {{
        cpu    = 20
        memory = 32
      }}
      {more}
    }}"""


def template(destination: str, data: str, more: str = "") -> str:
    return f'template {{\n destination = "{destination}"\n data = {json.dumps(data)}\n {more}\n}}\n'


def service(name: str, mode: str) -> str:
    return f'service {{\n name = "{name}"\n provider = "nomad"\n port = "http"\n address_mode = "{mode}"\n}}\n'


def job(name: str, group: str, kind: str = "service") -> str:
    return f"""
job "{name}" {{
  type = "{kind}"
  group "all" {{
    restart {{ attempts = 0 }}
    reschedule {{
      attempts  = 0
      unlimited = false
    }}
    {group}
  }}
}}
"""


class DriversAlikeTest(support.TestCase):
    engine: docker_engine.Engine

    @classmethod
    def setUpClass(cls) -> None:
        if docker_engine.missing():
            raise unittest.SkipTest(docker_engine.missing())
        cls.engine = docker_engine.Engine()
        cls.addClassCleanup(cls.engine.close)

    def setUp(self) -> None:
        super().setUp()
        os.chmod(self.folder, 0o755)
        networks = os.path.join(self.folder, "cni")
        os.makedirs(networks)
        for name, network in NETWORKS.items():
            with open(os.path.join(networks, f"{name}.conflist"), "w", encoding="utf-8") as file:
                json.dump({"cniVersion": network["cniVersion"], "name": name, "plugins": [
                    {"type": "bridge", "bridge": f"{name}0", "isGateway": True,
                     "ipam": {"type": "host-local", "dataDir": "/run/cni", "subnet": network["subnet"]}}]}, file)
        self.dev = self.dev_agent(f"""
client {{
  cni_config_dir             = "{networks}"
  bridge_network_subnet_ipv6 = "fd00:a110:c8::/80"
  cpu_total_compute          = 10000
  meta {{ resolver = "10.0.0.53" }}
}}
plugin "docker" {{
  config {{
    endpoint    = "{self.engine.endpoint}"
    infra_image = "{self.engine.image}"
  }}
}}
""", local=True)
        self.addCleanup(self.stop_jobs)

    def stop_jobs(self) -> None:
        for one in self.dev.read("/v1/jobs"):
            self.dev.nomad("job", "stop", "-detach", one["ID"])
        wait_until(lambda: all(one["ClientStatus"] in ("complete", "failed") for one in self.dev.read("/v1/allocations")),
                   "all has ended")

    def config(self, driver: str, command: str, *args: str) -> str:
        image = f'image = "{self.engine.image}"\n' if driver == "docker" else ""
        return f'{image}command = "{command}"\nargs = {json.dumps(args)}\n'

    def said(self, alloc: Any, name: str, last: str = "end\n") -> str:
        def look() -> str:
            text = str(self.dev.logs(alloc, "-task", name))
            return text if text.endswith(last) else ""
        return str(wait_until(look, f"{name} of {alloc['JobID']} has said {last!r}"))

    def listed(self, name: str) -> tuple[str, int]:
        instance = wait_until(lambda: self.dev.read(f"/v1/service/{name}"), f"{name} is listed")[0]
        return instance["Address"], instance["Port"]

    def looking_task(self, driver: str) -> str:
        more = (template("local/look.sh", LOOK, 'perms = "755"') + template("local/key", "secret", 'perms = "600"')
                + template("local/env", "SITE=shop\nNAS=10.0.0.7", "env = true") + """
      user         = "nobody"
      kill_timeout = "100ms"
      identity { env = true }
      env {
        TOKEN = "${NOMAD_TOKEN}"
        API   = "${NOMAD_UNIX_ADDR}"
      }""")
        extra = 'extra_hosts = ["nas:${NAS}"]' if driver == "docker" else ""
        return task(driver, self.config(driver, "/local/look.sh", "${SITE}") + extra, more)

    def test_each_driver_finds_the_same_in_each_network_mode(self) -> None:
        for mode, prefix in MODES.items():
            name = mode.replace("/", "-")
            hostname = "" if mode == "host" else 'hostname = "till-${NOMAD_ALLOC_INDEX}"'
            port = 'port "http" { to = 80 }' if prefix else ""
            self.run_job(self.dev, name, job(name, f"""
    network {{
      mode = "{mode}"
      {hostname}
      {port}
      dns {{ servers = ["${{meta.resolver}}"] }}
    }}
    {service(name, "alloc") if prefix else ""}
    {"".join(self.looking_task(driver) for driver in DRIVERS)}"""))
        for mode, prefix in MODES.items():
            name = mode.replace("/", "-")
            alloc = self.dev.running(name)[0]
            status = self.alloc(self.dev, alloc)["NetworkStatus"]
            address = status["Address"] if prefix else "127.0.0.1"
            if prefix:
                self.assertTrue(address.startswith(prefix), address)
                self.assertEqual(self.listed(name), (address, 80))
            if mode == "bridge":
                self.assertRegex(status["AddressIPv6"], "^fd00:a110:c8:")
            for driver in DRIVERS:
                with self.subTest(mode=mode, driver=driver):
                    self.judge(self.said(alloc, driver), driver, mode, address)

    def judge(self, said: str, driver: str, mode: str, address: str) -> None:
        home = "/" if driver == "docker" else pwd.getpwnam("nobody").pw_dir
        self.assertIn(f"user=nobody home={home}\nkey=secret\nvariables=shop eyJ unix:\n", said)
        self.assertEqual("login=nobody nobody\n" in said, driver != "docker", said)
        self.assertEqual("hostname=till-0\n" in said, mode != "host", said)
        has_root = driver != "raw_exec"
        self.assertEqual("nameserver 10.0.0.53\n" in said, has_root, said)
        self.assertEqual(f"\n{address} till-0\n" in said, has_root and mode != "host", said)
        if driver == "docker":
            self.assertRegex(said, r"\n10\.0\.0\.7\snas\n")

    def test_tasks_of_a_group_see_what_one_of_them_adds_to_etc_hosts(self) -> None:
        adds = task("docker", self.config("docker", "sh", "-c", "echo 10.0.0.8 added >>/etc/hosts"),
                    'lifecycle { hook = "prestart" }', "adds")
        reads = task("docker", self.config("docker", "sh", "-c", "hostname -i; cat /etc/hosts; echo end"), name="reads")
        self.run_job(self.dev, "shared", job("shared", f'network {{ mode = "bridge" }} \n{adds}\n{reads}', "batch"))
        said = self.said(self.dev.in_state("shared", "complete")[0], "reads")
        self.assertRegex(said, r"^172\.26\.")
        self.assertIn("10.0.0.8 added\n", said)

    def test_a_container_is_listed_where_it_answers(self) -> None:
        made, _ = self.engine.call("POST", "/networks/create",
                                   {"Name": "own", "IPAM": {"Config": [{"Subnet": "10.77.0.0/24"}]}})
        self.assertEqual(made, 201)
        cases = (("own", "auto", "10.77.0."), ("own", "host", "127.0.0.1"), ("bridge", "auto", "127.0.0.1"),
                 ("bridge", "driver", "172."))
        for network, mode, _ in cases:
            name = f"{network}-{mode}"
            config = self.config("docker", "sh", "-c", f"echo {name} >/tmp/index.html; exec httpd -f -h /tmp")
            server = task("docker", f'{config}network_mode = "{network}"\nports = ["http"]',
                          service(name, mode) + 'kill_timeout = "100ms"')
            self.run_job(self.dev, name, job(name, f'network {{\n port "http" {{ to = 80 }}\n}}\n{server}'))
        for network, mode, prefix in cases:
            address, port = self.listed(f"{network}-{mode}")
            self.assertTrue(address.startswith(prefix), f"{network} {mode}: {address}")
            where = f"{address}:{port}"
            self.assertEqual(wait_until(lambda where=where: fetch(where), "it answers"), f"{network}-{mode}\n")

    def test_a_kill_for_memory_is_reported_where_there_is_a_limit(self) -> None:
        for driver in DRIVERS:
            eats = self.config(driver, "/bin/dd", "if=/dev/zero", "of=/dev/null", "bs=100M", "count=1")
            self.run_job(self.dev, driver, job(driver, task(driver, eats), "batch"))
        child = self.config("exec", "/bin/sh", "-c", "dd if=/dev/zero of=/dev/null bs=100M count=1; true")
        self.run_job(self.dev, "child", job("child", task("exec", child), "batch"))
        for driver in DRIVERS:
            has_limit = driver != "raw_exec"
            alloc = self.dev.in_state(driver, "failed" if has_limit else "complete")[0]
            ended, = (one for one in self.task_state(self.dev, alloc, driver)["Events"] if one["Type"] == "Terminated")
            self.assertEqual((ended["Details"]["oom_killed"], ended["Details"]["exit_code"]),
                             ("true", "137") if has_limit else ("false", "0"), driver)
        self.dev.in_state("child", "complete")

    def test_an_exec_task_reads_the_new_text_of_a_template_in_its_etc(self) -> None:
        def put(value: str) -> None:
            self.assertEqual(self.dev.nomad("var", "put", "-force", "nomad/jobs/etc", f"v={value}")[0], 0)

        put("first")
        script = "trap 'cat /etc/app.conf' HUP; cat /etc/app.conf; while :; do sleep 0.1; done"
        follows = template("/etc/app.conf", '{{ with nomadVar "nomad/jobs/etc" }}{{ .v }}{{ end }}\n',
                           'change_mode = "signal"\nchange_signal = "SIGHUP"\nsplay = "0s"')
        self.run_job(self.dev, "etc", job("etc", task("exec", self.config("exec", "/bin/sh", "-c", script),
                                                      follows + 'kill_timeout = "100ms"')))
        alloc = self.dev.running("etc")[0]
        self.said(alloc, "exec", "first\n")
        put("second")
        self.assertEqual(self.said(alloc, "exec", "second\n"), "first\nsecond\n")
        self.assertEqual(self.dev.nomad("alloc", "fs", alloc["ID"], "exec/etc/app.conf")[1], "second\n")

    def test_raw_exec_hides_denied_variables_and_its_mounts_survive_the_garbage_collection(self) -> None:
        share = os.path.join(self.folder, "share")
        os.makedirs(share)
        photo = self.write("share/photo", "precious")
        script = f"env; mkdir local/share && mount --bind {share} local/share; echo $PWD/local/share; echo end"
        config = self.config("raw_exec", "/bin/sh", "-c", script) + 'denied_envvars = ["NOMAD_*_DIR"]'
        self.run_job(self.dev, "mounts", job("mounts", task("raw_exec", config), "batch"))
        said = self.said(self.dev.in_state("mounts", "complete")[0], "raw_exec")
        mounted = said.splitlines()[-2]
        self.addCleanup(subprocess.run, ["umount", mounted], check=True)
        self.assertIn("NOMAD_ALLOC_ID=", said)
        self.assertNotIn("NOMAD_TASK_DIR=", said)
        wait_until(lambda: self.dev.get("/v1/client/gc") and not os.path.exists(f"{mounted}/../../tmp"),
                   "the folder is collected")
        self.assertTrue(os.path.exists(photo))


if __name__ == "__main__":
    own_host()
    skips.main()
