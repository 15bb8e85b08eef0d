"""Tasks of an external driver start, stop and are used like those of a built-in one."""

from __future__ import annotations

import functools
import http.server
import json
import os
import pathlib
import re
import threading

import consul_double
import plugins
import skips
import support
from commands.alloc_exec_test import Terminal
from host_network import fetch, left_of_networks, own_host
from support import wait_until
from vault_double import VaultDouble
from tasks.vault_test import settings as vault_settings

CLUSTER = """
server {
  enabled           = true
  bootstrap_expect  = 1
  min_heartbeat_ttl = "1s" # a client is ready with its first heartbeat
}
client {
  enabled           = true
  network_interface = "lo"
  options           = { "driver.allowlist" = "shell,raw_exec" }
  MORE
}
"""
ACL = "acl { enabled = true }\n"
TRAPS = "trap 'echo got USR1' USR1; echo pid $$; while :; do sleep 0.05; done"
BRIDGE = 'network {\n mode = "bridge"\n hostname = "till"\n dns { servers = ["10.0.0.53"] }\n port "http" { to = 8080 }\n}'
SERVES = "echo pid $$; cd $NOMAD_TASK_DIR; echo page >index.html; exec python3 -m http.server 8080"


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class DriverCase(support.TestCase):
    """One agent with state on disk, and the driver `shell`."""

    def begin(self, client="", more="", shared="", **settings):
        os.chmod(self.folder, 0o755)
        self.driver = plugins.Plugin(self.folder, "shell", **settings)
        config = CLUSTER.replace("MORE", client) + more + plugins.agent_config(self.driver)
        self.node = self.combined_agent("node", config, shared)
        self.health_becomes(True)

    def health_becomes(self, healthy):
        wait_until(lambda: (self.node.nodes()["node"]["Drivers"] or {})["shell"]["Healthy"] == healthy, f"healthy: {healthy}")

    def submit(self, name, *script, **parts):
        self.run_job(self.node, name, self.driver.job(name, *script, **parts))
        return wait_until(lambda: self.node.allocs(name)[0]["TaskStates"] and self.node.allocs(name)[0], f"the client has {name}")

    def started(self, name, *script, **parts):
        alloc = self.submit(name, *script, **parts)
        self.node.running(name)
        return alloc, self.node.task_process(alloc)

    def stop(self, name):
        self.assertEqual(self.node.nomad("job", "stop", "-detach", name)[0], 0)

    def events(self, alloc):
        return self.task_state(self.node, alloc)["Events"]

    def event(self, alloc, kind, words=""):
        def look():
            every = self.events(alloc)
            found = [one for one in every if one["Type"] == kind and words in one["DisplayMessage"]]
            assert found, [(one["Type"], one["DisplayMessage"][:200]) for one in every]
            return found[0]
        return wait_until(look, f"an event {kind}: {words}")

    def prints(self, alloc, text):
        wait_until(lambda: text in self.node.logs(alloc), f"the task prints {text!r}")

    def attributes(self):
        """Leaves out those that other fingerprints add at their own pace."""
        every = self.node.read(f"/v1/node/{self.node.nodes()['node']['ID']}")["Attributes"]
        return {key: value for key, value in every.items() if key.startswith(("driver.", "kernel.", "unique.hostname"))}


class ExternalDriverTest(DriverCase):
    def test_a_task_from_start_to_stop(self):
        self.begin()
        self.assertEqual((self.attributes()["driver.shell"], self.attributes()["driver.shell.version"]), ("1", "1.2.3"))
        alloc, process = self.started("web", "trap '' TERM; " + TRAPS, group='network {\n port "http" { to = 80 }\n}',
                                      task='kill_signal = "SIGTERM"\nkill_timeout = "1s"\nenv { A = "${NOMAD_JOB_NAME}" }')
        given, = self.driver.calls("StartTask")
        self.assertRegex(given["id"], f"^{alloc['ID']}/main/[0-9a-f]{{8}}$")
        self.assertEqual([given[key] for key in ("name", "group", "job", "job_id", "namespace", "node", "node_id")],
                         ["main", "work", "web", "web", self.node.namespace, "node", alloc["NodeID"]])
        self.assertEqual(given["alloc_dir"], f"{self.node.data}/alloc/{alloc['ID']}")
        self.assertEqual((given["env"]["A"], given["env"]["NOMAD_TASK_DIR"]), ("web", f"{given['alloc_dir']}/main/local"))
        self.assertEqual((given["resources"]["cpu"], given["resources"]["memory_bytes"]), (20, 64 << 20))
        self.assertEqual([(port["label"], port["to"], port["ip"]) for port in given["ports"]], [("http", 80, "127.0.0.1")])
        self.node.nomad("alloc", "signal", "-s", "SIGUSR1", alloc["ID"])
        self.prints(alloc, "got USR1")
        self.driver.emit("Pulling the image", image="web:1")
        self.assertEqual(self.event(alloc, "Driver", "Pulling the image")["Details"]["image"], "web:1")
        self.check_statistics(alloc)
        self.check_exec(alloc)

        self.stop("web")
        self.node.in_state("web", "complete")
        self.assertEqual([(call["signal"], call["timeout"]) for call in self.driver.calls("StopTask")], [("SIGTERM", 1)])
        self.assertEqual((self.event(alloc, "Terminated")["ExitCode"], process.lives()), (137, False))
        self.assertEqual([call["id"] for call in self.driver.called("DestroyTask")], [given["id"]])

    def check_statistics(self, alloc):
        usage = self.node.read(f"/v1/client/allocation/{alloc['ID']}/stats")["Tasks"]["main"]["ResourceUsage"]
        self.assertEqual([round(usage["CpuStats"][key], 1) for key in ("Percent", "UserMode", "SystemMode")], [12.5, 10, 2.5])
        self.assertEqual(usage["MemoryStats"]["Measured"], ["RSS"])
        self.assertGreater(usage["MemoryStats"]["RSS"], 100_000)

    def check_exec(self, alloc):
        self.assertEqual(self.node.nomad("alloc", "exec", alloc["ID"], "sh", "-c", "read a; echo $a $A; echo bad >&2; exit 3",
                                         stdin="hello\n"), (3, "hello web\n", "bad\n"))
        large = "0123456789abcde\n" * 200_000  # more than the windows of flow control
        self.assertTrue(self.node.nomad("alloc", "exec", alloc["ID"], "cat", stdin=large) == (0, large, ""))
        terminal = Terminal(self.node, "alloc", "exec", alloc["ID"], "/bin/sh")
        terminal.type("test -t 0 && echo it is $((40 + 2))\r")
        terminal.shows("it is 42")
        terminal.type("exit 5\r")
        self.assertEqual(terminal.ended(), 5)

    @support.default_shape_only("starts its own server and client")
    def test_exec_without_isolation_needs_alloc_node_exec(self):
        os.chmod(self.folder, 0o755)
        self.driver = plugins.Plugin(self.folder, "shell")
        server = self.agent("server", "server {\n enabled = true\n bootstrap_expect = 1\n}\n" + ACL).start().answers()
        client = self.agent("client", f'client {{\n enabled = true\n servers = ["127.0.0.1:{server.rpc}"]\n}}\n' + ACL
                            + plugins.agent_config(self.driver)).start().answers()
        wait_until(server.leader, "a leader")
        self.node, server.token = server, server.request("PUT", "/v1/acl/bootstrap").json()["SecretID"]
        alloc, _ = self.started("web", TRAPS)
        for capability, is_allowed in (("alloc-exec", False), ("alloc-node-exec", True)):
            rules = f'namespace "default" {{ capabilities = ["read-job", "alloc-exec", "{capability}"] }}'
            server.request("PUT", f"/v1/acl/policy/{capability}", {"Name": capability, "Rules": rules})
            token = server.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": [capability]}).json()["SecretID"]
            for agent in (server, client):
                _, output, errors = agent.nomad("alloc", "exec", "-token", token, alloc["ID"], "echo", "in", stdin="")
                self.assertEqual((output == "in\n", "Permission denied" in errors), (is_allowed, not is_allowed), errors)

    def test_failures_and_restarts(self):
        self.begin(capabilities={"exec": False, "mounts": False, "networks": ["host"]},
                   client=f'host_volume "data" {{ path = "{self.folder}" }}')
        self.run_job(self.node, "typo", self.driver.job("typo", kind="batch").replace("args ", "argz "))
        self.assertIn("argz", self.event(self.node.in_state("typo", "failed")[0], "Failed Validation")["DisplayMessage"])
        volume = self.submit("volume", group='volume "data" {\n type = "host"\n source = "data"\n}',
                             task='volume_mount {\n volume = "data"\n destination = "/data"\n}')
        wait_until(lambda: "does not support host volumes" in json.dumps(self.events(volume)), "the volume is refused")
        self.event(self.submit("bridge", group=BRIDGE), "Driver Failure", 'does not support "bridge" networking mode')
        self.assertEqual(self.driver.calls("StartTask"), [])

        self.driver.fault("StartTask", "fail", once=True)
        self.event(self.submit("fatal", kind="batch"), "Not Restarting", "Error was unrecoverable")
        self.driver.fault("StartTask", "retry", once=True)
        alloc, process = self.started("again")
        self.event(alloc, "Driver Failure", "told to retry")
        self.assertIn("does not support exec", self.node.nomad("alloc", "exec", alloc["ID"], "true")[2])
        process.kill()
        self.node.task_process(alloc, 2)
        calls = [call for call in self.driver.calls("StartTask", "DestroyTask") if call["id"].startswith(alloc["ID"])]
        self.assertEqual([call["method"] for call in calls], ["DestroyTask", "StartTask"] * 2)  # a fault is not listed
        self.assertEqual(len({call["id"] for call in calls}), 3)

    def test_only_misspelt_drivers_are_warned_of(self):
        agent = self.dev_agent()
        for name, warns in (("shell", False), ("exec2", False), ("lxc", False), ("jail", False), ("dokcer", True),
                            ("exce", True), ("raw-exec", True)):
            said = agent.nomad("job", "validate", self.write("job.nomad", support.job("a").replace("raw_exec", name)))
            self.assertEqual((said[0], "Did you mean" in said[1] + said[2]), (0, warns), name)

    def test_templates_services_checks_and_actions(self):
        consul = consul_double.ConsulDouble().start()
        self.addCleanup(consul.stop)
        self.begin(more=f'consul {{ address = "{consul.address}" }}\n',
                   task_network={"address": "10.1.2.3", "ports": {"http": 8080}, "advertise": True})
        self.node.nomad("var", "put", "nomad/jobs/web", "word=one")
        template = 'template {\n data = "{{ with nomadVar \\"nomad/jobs/web\\" }}{{ .word }}{{ end }}"\n splay = "0s"\n' \
                   ' wait {\n min = "10ms"\n max = "20ms"\n }\n'
        alloc, _ = self.started("web", TRAPS, group='network {\n port "http" {}\n}', task=f"""
{template} destination = "local/a"\n change_mode = "signal"\n change_signal = "SIGUSR1"\n}}
{template} destination = "local/b"\n change_mode = "script"
  change_script {{\n command = "/bin/cp"\n args = ["${{NOMAD_TASK_DIR}}/b", "${{NOMAD_TASK_DIR}}/copy"]\n}}\n}}
action "greet" {{\n command = "/bin/echo"\n args = ["hello"]\n}}
service {{\n name = "web"\n port = "http"\n address_mode = "driver"
  check {{\n type = "script"\n command = "/bin/sh"\n args = ["-c", "echo low on $NOMAD_JOB_NAME; exit 1"]
    interval = "1s"\n timeout = "1s"\n}}\n}}""")
        wait_until(lambda: [(one["Address"], one["Port"]) for one in consul.read("/v1/agent/services").values()
                            if one["Service"] == "web"] == [("10.1.2.3", 8080)], "the service has the driver's address")
        wait_until(lambda: ("warning", "low on web\n") in [(one["Status"], one["Output"])
                                                           for one in consul.read("/v1/agent/checks").values()], "the check ran")
        self.node.nomad("var", "put", "-force", "nomad/jobs/web", "word=two")
        self.prints(alloc, "got USR1")
        copy = pathlib.Path(self.node.data, "alloc", alloc["ID"], "main/local/copy")
        wait_until(lambda: copy.read_text() == "two", "the change script ran")
        self.assertEqual(self.node.nomad("action", "-job", "web", "-group", "work", "-task", "main", "greet", stdin="")[:2],
                         (0, "hello\n"))

    def test_lifecycle_artifacts_vault_and_metrics(self):
        self.write("fetched", "from the server")
        files = http.server.HTTPServer(("127.0.0.1", 0), functools.partial(QuietFiles, directory=self.folder))
        threading.Thread(target=files.serve_forever, daemon=True).start()
        self.addCleanup(files.server_close)
        self.addCleanup(files.shutdown)
        vault = VaultDouble().start()
        self.addCleanup(vault.stop)
        self.begin(more="telemetry {\n publish_allocation_metrics = true\n}\n", shared=vault_settings(vault))
        vault.trust(self.node)
        hooks = "".join(f"""task "{hook}" {{\n driver = "shell"\n lifecycle {{ hook = "{hook}" }}
                            logs {{\n max_files = 1\n max_file_size = 1\n}}
                            config {{\n command = "sh"\n args = ["-c", "echo {hook} >>../alloc/order"]\n}}\n}}\n"""
                        for hook in ("prestart", "poststop"))
        alloc = self.submit("web", "cat local/fetched >>../alloc/order; echo >>../alloc/order; exec sleep 3600", group=hooks,
                            task='shutdown_delay = "100ms"\nvault {}\n'
                                 f'artifact {{ source = "http://127.0.0.1:{files.server_port}/fetched" }}')
        order = pathlib.Path(self.node.data, "alloc", alloc["ID"], "alloc/order")
        wait_until(lambda: order.read_text() == "prestart\nfrom the server\n", "the main task has run after the first")
        self.assertTrue(vault.is_valid(self.driver.calls("StartTask")[1]["env"]["VAULT_TOKEN"]))
        wait_until(lambda: [gauge for gauge in self.node.read("/v1/metrics")["Gauges"]
                            if gauge["Name"].endswith("allocs.cpu.total_percent") and round(gauge["Value"], 1) == 12.5],
                   "the metrics have the driver's figures")
        self.stop("web")
        self.node.in_state("web", "complete")
        self.event(alloc, "Waiting for shutdown delay")
        self.assertEqual(order.read_text(), "prestart\nfrom the server\npoststop\n")

    def test_a_task_with_an_image_gets_its_paths_volumes_and_secrets(self):
        data = pathlib.Path(self.folder, "volume")
        data.mkdir()
        (data / "file").write_text("in the volume\n")
        self.begin(capabilities={"files": "image"}, client=f'host_volume "data" {{ path = "{data}" }}')
        alloc, _ = self.started("web", "echo pid $$; cat /data/file; test -S /secrets/api.sock && echo socket; exec sleep 3600",
                                group='volume "data" {\n type = "host"\n source = "data"\n read_only = true\n}',
                                task='volume_mount {\n volume = "data"\n destination = "/data"\n}')
        self.prints(alloc, "in the volume\nsocket\n")
        given, = self.driver.calls("StartTask")
        self.assertEqual(given["mounts"], [{"task": "/data", "host": str(data), "read_only": True, "propagation": "private"}])
        self.assertEqual((given["env"]["NOMAD_TASK_DIR"], "NOMAD_BIN" in given["env"]), ("/local", False))

    def test_each_task_gets_a_dynamic_user_and_keeps_it(self):
        self.begin(capabilities={"files": "unveil", "dynamic_users": True},
                   client="users {\n dynamic_user_min = 70001\n dynamic_user_max = 70002\n}")
        script = "echo pid $$; echo $(id -u) $(cat $NOMAD_SECRETS_DIR/key); exec sleep 3600"
        secret = 'template {\n data = "secret"\n destination = "secrets/key"\n perms = "600"\n}'

        def user_of(alloc, start=1):
            return wait_until(lambda: re.findall(r"(\d+) secret", self.node.logs(alloc))[start - 1], "the task reads its secret")
        (first, process), (second, _) = self.started("one", script, task=secret), self.started("two", script, task=secret)
        self.assertEqual({user_of(first), user_of(second)}, {"70001", "70002"})
        self.node.crash()
        self.node.start().answers()
        process.kill()
        self.assertEqual(user_of(first, 2), user_of(first))
        third = self.submit("three", script, task=secret + '\nrestart {\n attempts = 1000\n delay = "200ms"\n}')
        self.event(third, "Setup Failure", "no user ID of client.users is free")
        self.stop("two")
        self.assertEqual(user_of(third), user_of(second))

    def check_bridge(self):
        alloc, process = self.started("web", SERVES, group=BRIDGE)
        address = self.alloc(self.node, alloc)["NetworkStatus"]["Address"]
        wait_until(lambda: fetch(f"{address}:8080") == "page\n", "the task serves in the group's network")
        given, = self.driver.calls("StartTask")
        self.assertEqual([given["network"][key] for key in ("mode", "hostname", "address")], ["group", "till", address])
        self.assertEqual((given["dns"]["servers"], given["mounts"]), (["10.0.0.53"], []))
        self.node.crash()
        self.node.start().answers()
        self.driver.called("WaitTask", 2)
        self.assertTrue(process.lives())
        self.node.nomad("alloc", "restart", alloc["ID"])
        self.node.task_process(alloc, 2)
        wait_until(lambda: fetch(f"{address}:8080") == "page\n", "the restarted task serves in the same network")
        self.assertEqual(self.driver.calls("StartTask")[1]["network"], given["network"])
        self.stop("web")
        self.node.in_state("web", "complete")
        wait_until(lambda: not left_of_networks(), "nothing is left of the network")
        return given["network"]

    def test_a_task_joins_the_network_of_its_group(self):
        self.begin()
        self.check_bridge()
        self.assertEqual(self.driver.calls("CreateNetwork", "DestroyNetwork"), [])

    def test_a_driver_creates_the_network_of_a_group(self):
        self.begin(capabilities={"creates_network": True})
        network = self.check_bridge()
        self.assertEqual((self.driver.calls("CreateNetwork")[0]["hostname"], network["labels"]), ("till", {"owner": "shell"}))
        destroyed = self.driver.calls("DestroyNetwork")[0]
        self.assertEqual((destroyed["path"], destroyed["labels"]), (network["path"], network["labels"]))


if __name__ == "__main__":
    own_host()
    skips.main()
