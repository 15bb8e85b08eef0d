"""Runs the job files in tests/e2e/drivers/podman_jobs on a private rootful and rootless Podman."""

from __future__ import annotations

import functools
import http.server
import os
import pathlib
import shutil
import signal
import subprocess
import threading
import unittest
from typing import Any

import consul_double
import namespaces
import podman_engine
import skips
import support
from host_network import fetch
from support import wait_until

JOBS = pathlib.Path(__file__).resolve().with_name("podman_jobs")

# A typical configuration of a machine migrated from HashiCorp's Nomad.
CONFIG = """
plugin_dir = "/opt/nomad/plugins"
server {
  enabled           = true
  bootstrap_expect  = 1
  min_heartbeat_ttl = "1s" # a client is ready with its first heartbeat
}
client {
  enabled           = true
  network_interface = "lo"
  options = { "driver.allowlist" = "podman,raw_exec" }
  host_volume "data" {
    path = "DATA"
  }
}
plugin "nomad-driver-podman" {
  config {
    SOCKETS
    volumes {
      enabled      = true
      selinuxlabel = "z"
    }
    extra_labels = ["job_*"]
    dns_servers  = ["10.0.0.54"]
  }
}
"""
BOTH_SOCKETS = f"""
    socket {{
      name        = "shop"
      socket_path = "unix:///run/user/{podman_engine.USER_ID}/podman/podman.sock"
    }}
    socket {{
      socket_path = "unix:/run/podman/podman.sock"
    }}
"""
# The container reads the same rendered template from /alloc and through a mount.
LATE = """
job "late" {
  type = "batch"
  group "late" {
    restart { attempts = 0 }
    task "gate" {
      driver = "raw_exec"
      lifecycle { hook = "prestart" }
      config {
        command = "sh"
        args    = ["-c", "until [ -e GATE ]; do sleep 0.1; done"]
      }
    }
    task "main" {
      driver = "podman"
      config {
        socket  = "shop"
        image   = "docker.io/library/busybox:1"
        volumes = ["alloc/conf:/conf"]
        args    = ["cat", "/alloc/conf/app", "/conf/app"]
      }
      template {
        data        = "for all tasks\\n"
        destination = "alloc/conf/app"
      }
    }
  }
}
"""
REDIS = ("trap 'echo saving; exit 0' USR2; trap 'echo rotated' USR1; echo PONG > /tmp/index.html; httpd -p 6379 -h /tmp; "
         "echo ready; while true; do sleep 1 & wait; done")


class PodmanTest(support.TestCase):
    registry: podman_engine.Registry
    rootful: podman_engine.Service
    rootless: podman_engine.Service

    @classmethod
    def setUpClass(cls) -> None:
        if podman_engine.missing():
            raise unittest.SkipTest(podman_engine.missing())
        cls.registry = podman_engine.Registry()
        cls.registry.publish("library/busybox:1")
        cls.registry.publish("library/redis:7", Cmd=["sh", "-c", REDIS], StopSignal="SIGUSR2")
        cls.registry.publish("inhouse/tools:latest", Entrypoint=["false"])
        cls.registry.publish("private/billing:2", Cmd=["echo", "billed"])
        for version in "12":
            cls.registry.publish(f"shop/storefront:{version}",
                                 Cmd=["sh", "-c", f"echo version {version} > /tmp/index.html; exec httpd -f -h /tmp"])
        podman_engine.prepare_host(cls.registry)
        cls.rootful, cls.rootless = podman_engine.Service(rootless=False), podman_engine.Service(rootless=True)
        cls.addClassCleanup(podman_engine.remove_control_groups)
        for service in (cls.rootful, cls.rootless):
            service.start()
            cls.addClassCleanup(service.close)

    def config(self, sockets: str = "") -> str:
        return CONFIG.replace("SOCKETS", sockets).replace("DATA", str(self.data))

    def begin(self, sockets: str = "") -> Any:
        os.chmod(self.folder, 0o711)  # traversable like /var/lib, because rootless containers mount paths below it
        self.data = pathlib.Path(self.folder, "volume")
        self.data.mkdir()
        self.data.chmod(0o777)
        self.addCleanup(self.rootful.podman, "rm", "--all", "--force", "--time=0")
        self.addCleanup(lambda: self.node.runs() and self.node.crash())
        self.node = self.agent("node", self.config(sockets), flags=["-log-level=INFO"])
        self.node.start().answers().node_is("node", "ready")
        wait_until(lambda: self.driver()["Healthy"], "the driver is healthy")
        return self.node

    def driver(self) -> Any:
        return self.node.read(f"/v1/node/{self.node.nodes()['node']['ID']}")["Drivers"]["podman"]

    def submit(self, name: str, **changes: str) -> str:
        text = (JOBS / f"{name}.nomad.hcl").read_text()
        for old, new in changes.items():
            self.assertIn(old, text)
            text = text.replace(old, new)
        return str(self.run_job(self.node, name, text))

    def started(self, name: str, **changes: str) -> Any:
        self.submit(name, **changes)
        alloc = self.node.running(name)[0]
        wait_until(lambda: all(task["State"] == "running" for task in self.alloc(self.node, alloc)["TaskStates"].values()),
                   f"all tasks of {name} run")
        return alloc

    def nomad(self, *arguments: str) -> str:
        code, output, errors = self.node.nomad(*arguments)
        self.assertEqual(code, 0, output + errors)
        return str(output)

    def inside(self, alloc: Any, task: str, script: str) -> str:
        return self.nomad("alloc", "exec", "-task", task, alloc["ID"], "sh", "-c", script)

    def expect_log(self, alloc: Any, task: str, text: str) -> None:
        wait_until(lambda: self.assertEqual(self.node.logs(alloc, "-task", task), text) or True, f"{task} has written")

    def expect_page(self, alloc: Any, text: str) -> None:
        had = self.alloc(self.node, alloc)["AllocatedResources"]
        port = (had["Shared"]["Ports"] or had["Tasks"]["server"]["Networks"][0]["DynamicPorts"])[0]["Value"]
        wait_until(lambda: self.assertEqual(fetch(f"127.0.0.1:{port}"), text) or True, "the page is served")

    def listed(self, service: str) -> Any:
        one = wait_until(lambda: self.node.read(f"/v1/service/{service}"), f"{service} is listed")[0]
        return one["Address"], one["Port"]

    def failure_of(self, alloc: Any, task: str) -> str:
        events = self.task_state(self.node, alloc, task)["Events"]
        return str(next(event for event in events if event["Type"] == "Driver Failure")["DisplayMessage"])

    def stop(self, name: str) -> None:
        self.nomad("job", "stop", "-detach", name)
        wait_until(lambda: all(one["ClientStatus"] == "complete" for one in self.node.allocs(name)), f"{name} has stopped")

    def test_a_one_off_command_replaces_the_entrypoint(self) -> None:
        node = self.begin()
        self.run_job(node, "tools", support.job("tools", count=0, memory=32, task='env { COLOUR = "red" }').replace(
            "raw_exec", "podman").replace("config {", 'config {\n image = "tools"'))
        code, output, errors = node.nomad("job", "exec", "tools", "sh", "-c", "echo $COLOUR; exit 3")
        self.assertEqual((code, output), (3, "red\n"), errors)
        wait_until(lambda: not self.rootful.podman("ps", "--all", "--quiet").strip(), "the container is removed")

    def test_cache_with_logs_exec_signals_and_statistics(self) -> None:
        node = self.begin()
        self.assertEqual({key: self.driver()["Attributes"][f"driver.podman.{key}"] for key in ("rootless", "socketName")},
                         {"rootless": "false", "socketName": "default"})
        self.assertNotIn("Warning", self.submit("cache"))
        alloc = node.running("cache")[0]
        self.expect_page(alloc, "PONG\n")
        container = self.rootful.inspect(alloc, "redis")
        self.assertEqual(self.listed("cache"), (container["NetworkSettings"]["IPAddress"], 6379))
        self.assertEqual([container["Config"]["Labels"][key] for key in ("team", "com.hashicorp.nomad.job_name")],
                         ["shop", "cache"])
        self.assertEqual((container["HostConfig"]["Memory"], container["HostConfig"]["CpuShares"]), (64 << 20, 100))

        run = functools.partial(node.nomad, "alloc", "exec", alloc["ID"])
        self.assertEqual(run("sh", "-c", "echo $NOMAD_JOB_NAME; echo no >&2; cat; exit 7", stdin="hello\n"),
                         (7, "cache\nhello\n", "no\n"))
        self.assertEqual(run("wc", "-c", stdin="x" * 1_000_000), (0, "1000000\n", ""))
        self.assertIn("nameserver 10.0.0.54\n", self.inside(alloc, "redis", "cat /etc/resolv.conf"))
        use = node.read(f"/v1/client/allocation/{alloc['ID']}/stats")["Tasks"]["redis"]["ResourceUsage"]
        self.assertGreater(use["MemoryStats"]["RSS"], 0)

        self.nomad("alloc", "signal", "-s", "SIGUSR1", alloc["ID"])
        self.expect_log(alloc, "redis", "ready\nrotated\n")
        self.stop("cache")
        self.assertEqual(node.logs(alloc), "ready\nrotated\nsaving\n")
        wait_until(lambda: not self.rootful.containers(alloc), "the container is removed")

    def test_ingress_on_the_network_of_the_host(self) -> None:
        self.begin()
        self.nomad("var", "put", "nomad/jobs/ingress", "banner=open")
        alloc = self.started("ingress")
        self.expect_page(alloc, "open")
        self.nomad("var", "put", "-force", "nomad/jobs/ingress", "banner=closed")
        self.expect_page(alloc, "closed")
        self.expect_log(alloc, "proxy", "reloaded\n")
        self.assertIn("Read-only", self.inside(alloc, "proxy", "touch /srv/site/x 2>&1; true"))
        self.stop("ingress")
        self.assertEqual(self.node.logs(alloc), "reloaded\ndraining\n")

    def test_storefront_in_the_network_of_its_group_is_updated(self) -> None:
        node = self.begin()
        alloc = self.started("storefront")
        self.assertTrue(os.path.exists(f"/run/netns/{alloc['ID']}"))
        self.expect_page(alloc, "version 1\n")
        for task in ("exporter", "probe"):
            self.expect_log(alloc, task, "version 1\n")
        names = self.inside(alloc, "app", "hostname -i; cat /etc/hosts /etc/resolv.conf")
        self.assertTrue(names.startswith(self.alloc(node, alloc)["NetworkStatus"]["Address"] + "\n"), names)
        for line in ("10.0.0.7 db.shop.test\n", "nameserver 10.0.0.53\n"):
            self.assertIn(line, names)

        self.submit("storefront", **{"storefront:1": "storefront:2"})
        wait_until(lambda: [node.read("/v1/job/storefront/deployment")[key] for key in ("JobVersion", "Status")] ==
                   [1, "successful"], "the update succeeds")
        self.expect_page(node.running("storefront")[0], "version 2\n")
        self.stop("storefront")
        networks = [f"/run/netns/{one['ID']}" for one in node.allocs("storefront")]
        wait_until(lambda: not any(map(os.path.exists, networks)), "its networks are removed")

    def test_pod_whose_tasks_share_a_network_again_after_a_restart(self) -> None:
        self.begin()
        alloc = self.started("pod")
        self.expect_page(alloc, "3 waiting\n")
        self.assertEqual([self.task_state(self.node, alloc, task)["Restarts"] for task in ("server", "exporter")], [0, 0])
        self.nomad("alloc", "restart", alloc["ID"], "server")
        wait_until(lambda: self.task_state(self.node, alloc, "exporter")["Restarts"] == 1, "the exporter follows")
        self.expect_page(alloc, "3 waiting\n")
        self.stop("pod")
        wait_until(lambda: not self.rootful.containers(alloc), "both containers are removed")

    def test_database_has_its_volume_limits_and_no_rights(self) -> None:
        self.begin()
        alloc = self.started("database")
        state = self.data / "state"
        wait_until(lambda: state.read_text() == "hunter2\n", "it writes to its volume")
        self.assertEqual(state.stat().st_uid, 999)
        said = self.inside(alloc, "postgres", """
            ulimit -Hn; cat /proc/sys/net/core/somaxconn /proc/1/oom_score_adj
            grep -E 'CapBnd|NoNewPrivs' /proc/1/status | cut -f2
            touch /tmp/x /var/run/postgresql/lock 2>&1; df -k /dev/shm | awk 'END { print $2 }'""")
        self.assertEqual(said.splitlines(), ["1000", "1234", "200", "0" * 16, "1",
                                             "touch: /tmp/x: Read-only file system", "16384"])
        container = self.rootful.inspect(alloc, "postgres")
        limits = container["HostConfig"]
        self.assertEqual((limits["Memory"], limits["MemoryReservation"], limits["PidsLimit"], limits["CpuPeriod"]),
                         (64 << 20, 32 << 20, 50, 100_000))
        self.assertGreater(limits["CpuQuota"], 0)
        self.assertIn({"Name": "RLIMIT_NOFILE", "Soft": 512, "Hard": 1000}, limits["Ulimits"])

    def test_report_with_entrypoints_a_terminal_and_an_exit_code(self) -> None:
        node = self.begin()
        self.submit("report")
        alloc = node.in_state("report", "failed")[0]
        self.assertEqual(node.logs(alloc, "-task", "collect"), "/dev/pts/0\n")
        self.assertEqual(node.logs(alloc, "-task", "send"), "/alloc\n")
        self.assertEqual(node.logs(alloc, "-task", "send", "-stderr"), "no route to mail.shop.test\n")
        self.assertEqual(self.task_state(node, alloc, "send")["Events"][-2]["Details"]["exit_code"], "3")
        self.assertEqual(self.registry.pulled.count("inhouse/tools:latest"), 1, "`latest` is pulled only if it is missing")

    def test_output_of_a_task_that_ends_after_a_burst_is_whole(self) -> None:
        node = self.begin()
        self.submit("report", **{"cat /alloc/data/numbers": "busybox seq 1 150000"})
        alloc = node.in_state("report", "failed")[0]
        whole = "".join(f"{number}\n" for number in range(1, 150001))
        wait_until(lambda: node.logs(alloc, "-task", "send").endswith("150000\n"), "the last line has come")
        self.assertTrue(node.logs(alloc, "-task", "send") == whole, "lines are missing or doubled")

    def test_private_image_needs_its_login_each_time(self) -> None:
        node = self.begin()
        self.submit("private-image", REGISTRY=self.registry.address)
        self.assertEqual(node.logs(node.in_state("private-image", "complete")[0]), "billed\n")
        self.submit("private-image", REGISTRY=self.registry.address, swordfish="guess")
        self.assertRegex(self.failure_of(node.in_state("private-image", "failed")[0], "main"),
                         "Failed to pull `127.*/private/billing:2`: .*unauthorized")

    def test_rootless_wiki_and_cache_outlive_the_agent_and_the_services(self) -> None:
        node = self.begin(BOTH_SOCKETS)
        pages = pathlib.Path(podman_engine.HOME, "pages")
        pages.mkdir()
        os.chown(pages, podman_engine.USER_ID, podman_engine.USER_ID)
        wiki, cache = self.started("wiki", **{"/home/shop": podman_engine.HOME}), self.started("cache")
        self.expect_page(wiki, "Main page\n")
        self.expect_page(cache, "PONG\n")
        self.assertEqual((pages / "index.html").stat().st_uid, podman_engine.USER_ID)
        self.assertEqual(self.listed("wiki")[0], "127.0.0.1")
        self.assertEqual((self.rootless.containers(wiki), self.rootful.containers(wiki)), (["wiki"], []))

        node.crash()
        node.start().answers()
        wait_until(lambda: self.inside(cache, "redis", "echo here") == "here\n", "the cache is found again")
        self.nomad("alloc", "signal", "-s", "SIGCONT", cache["ID"])
        wait_until(lambda: self.task_state(node, cache, "redis")["Events"][-1]["Type"] == "Signaling", "its events are told")
        self.assertNotIn("Waiting for the container engine", str(self.task_state(node, cache, "redis")))

        self.rootless.stop()
        wait_until(lambda: self.driver()["HealthDescription"] == "Cannot fingerprint certain podman sockets: shop",
                   "the node tells which service is down")
        node.crash()
        self.rootful.stop()
        self.rootful.podman("kill", "--signal=USR1", f"redis-{cache['ID']}")
        node.start().answers()
        self.rootful.start()
        self.rootless.start()
        wait_until(lambda: self.driver()["Healthy"], "the driver is healthy again")
        wait_until(lambda: self.inside(wiki, "wiki", "id -u") == f"{podman_engine.USER_ID}\n", "the wiki is found again")
        self.expect_log(cache, "redis", "ready\nrotated\n")
        self.expect_log(wiki, "wiki", "Main page\n")
        self.assertEqual([self.task_state(node, *task)["Restarts"] for task in ((wiki, "wiki"), (cache, "redis"))], [0, 0])
        self.stop("wiki")
        self.stop("cache")
        self.assertEqual(node.logs(cache), "ready\nrotated\nsaving\n")
        wait_until(lambda: not self.rootless.containers(wiki), "the container is removed")

    def test_service_that_is_away_costs_no_task_an_attempt(self) -> None:
        node = self.begin(BOTH_SOCKETS)
        cache = self.started("cache", **{'task "redis" {': 'restart { attempts = 0 }\ntask "redis" {'})
        self.expect_log(cache, "redis", "ready\n")
        self.rootless.stop()
        self.addCleanup(self.rootless.start)
        wait_until(lambda: not self.driver()["Healthy"], "the other user's service is down")
        self.nomad("alloc", "restart", cache["ID"])
        self.expect_log(cache, "redis", "ready\nsaving\nready\n")

        # The next task's Podman service is down when the task should start.
        gate = pathlib.Path(self.folder, "gate")
        self.rootless.start()
        wait_until(lambda: self.driver()["Healthy"], "the driver is healthy again")
        self.run_job(node, "late", LATE.replace("GATE", str(gate)))
        late = wait_until(lambda: node.allocs("late"), "it is placed")[0]
        self.rootless.stop()
        wait_until(lambda: not self.driver()["Healthy"], "its service is down")
        gate.touch()
        wait_until(lambda: "Waiting for the container engine" in str(self.alloc(node, late)["TaskStates"]), "it waits")
        self.rootless.start()
        self.expect_log(late, "main", "for all tasks\nfor all tasks\n")
        self.rootless.stop()
        self.stop("cache")

    def test_other_users_do_not_read_the_secrets_of_a_container(self) -> None:
        self.begin(BOTH_SOCKETS)
        alloc = self.started("cache")
        secrets = pathlib.Path(self.node.data, "alloc", alloc["ID"], "redis/secrets")
        other = subprocess.run(["ls", secrets], user=podman_engine.USER_ID, group=podman_engine.USER_ID, extra_groups=[],
                               capture_output=True, text=True, check=False)
        self.assertIn("Permission denied", other.stderr)

    def test_service_that_keeps_no_events_is_left_in_peace_and_its_logs_go_on(self) -> None:
        self.rootful.stop()
        self.rootful.start("--events-backend=none", "--log-level=info")
        self.addCleanup(self.rootful.start)
        self.addCleanup(self.rootful.stop)
        self.begin()
        alloc = self.started("cache")
        self.expect_log(alloc, "redis", "ready\n")
        self.nomad("alloc", "restart", alloc["ID"])
        self.expect_log(alloc, "redis", "ready\nsaving\nready\n")
        self.assertIn(pathlib.Path(self.rootful.log).read_text().count("/libpod/info "), range(1, 5))

    def test_worker_of_an_agent_without_root_runs_scripts_after_a_restart(self) -> None:
        consul = consul_double.ConsulDouble().start()
        self.addCleanup(consul.stop)
        program = str(shutil.copy(support.NOMAD, self.folder))  # the user may not have access to the build folder
        self.data = pathlib.Path(self.folder)
        node = self.node = self.agent("node", self.config() + f'consul {{ address = "{consul.address}" }}')
        subprocess.run(["chown", "-R", str(podman_engine.USER_ID), self.folder], check=True)
        start = functools.partial(node.start, program=program, user=podman_engine.USER_ID, group=podman_engine.USER_ID,
                                  extra_groups=[])
        start().answers().node_is("node", "ready")
        self.nomad("var", "put", "nomad/jobs/worker", "queue=mail")
        alloc = self.started("worker")
        self.assertEqual(self.rootless.containers(alloc), ["worker"])
        wait_until(lambda: consul.checks("worker") == {"has a queue": "passing"}, "the script check passes")

        node.signal(signal.SIGTERM)
        node.ended()
        start().answers()
        wait_until(lambda: self.inside(alloc, "worker", "cat /tmp/queue") == "mail", "the worker is found again")
        self.nomad("var", "put", "-force", "nomad/jobs/worker", "queue=none")
        wait_until(lambda: consul.checks("worker") == {"has a queue": "critical"}, "the check sees the script's work")
        self.stop("worker")
        state = self.task_state(node, alloc, "worker")
        ends = [event["Details"]["exit_code"] for event in state["Events"] if event["Type"] == "Terminated"]
        self.assertEqual((ends, state["Restarts"]), (["137"], 0))
        wait_until(lambda: not self.rootless.containers(alloc), "the container is removed")

    def test_old_style_port_map(self) -> None:
        self.begin()
        self.expect_page(self.started("old-style"), "inside 5678\n")

    def test_resolver_at_a_fixed_address(self) -> None:
        self.rootful.podman("network", "create", "--subnet", "10.90.0.0/24", "lan")
        self.begin()
        alloc = self.started("resolver")
        self.expect_log(alloc, "dns", "02:00:00:00:00:53\n")
        self.assertEqual(self.listed("resolver")[0], "10.90.0.53")
        self.assertEqual(self.inside(alloc, "dns", "hostname; grep router /etc/hosts").split(),
                         ["resolver", "10.90.0.1", "router"])

    def test_offline_image_from_an_artifact(self) -> None:
        node = self.begin()
        image = podman_engine.Image(self.registry.root, {"Cmd": ["/bin/cat", "/proc/self/uid_map"]})
        image.write_archive(str(self.data / "app.tar"), "localhost/app:1")
        files = http.server.HTTPServer(("127.0.0.1", 0),
                                       functools.partial(http.server.SimpleHTTPRequestHandler, directory=str(self.data)))
        threading.Thread(target=files.serve_forever, daemon=True).start()
        self.addCleanup(files.server_close)
        self.addCleanup(files.shutdown)
        self.submit("offline", FILES=f"127.0.0.1:{files.server_port}")
        self.assertEqual(node.logs(node.in_state("offline", "complete")[0]).split(), ["0", "400000", "65536"])


if __name__ == "__main__":
    if not podman_engine.missing():
        namespaces.isolate()
    skips.main()
