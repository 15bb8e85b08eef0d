"""How an agent loads, configures, supervises and chooses external plugins."""

import json
import re
import signal

import plugins
import skips
import support
from plugins import Plugin, attr_spec, block_spec, default_spec, object_spec
from support import wait_until

BOTH = """
server {
  enabled           = true
  bootstrap_expect  = 1
  min_heartbeat_ttl = "1s"
}
client {
  enabled           = true
  network_interface = "lo"
}
"""
MOUNT = object_spec(target=attr_spec("string", required=True), size=default_spec(attr_spec("number"), "max(1, 64)"))
SCHEMA = object_spec(
    ratio=attr_spec("number"), names=attr_spec("list(string)"), labels=attr_spec("list(map(string))"), token=attr_spec("string"),
    gc=default_spec(block_spec(object_spec(enabled=attr_spec("bool"))), "{ enabled = true }"),
    env={5: {2: "string"}}, mount={6: {4: MOUNT}}, pool={8: {2: ["name"], 3: MOUNT}})
HCL = """
ratio = 0.5
names = ["a", 2]
token = "hunter2"
labels { team = "shop" }
env { A = 1 }
mount { target = "/a" }
mount {
  target = "/b"
  size   = "8"
}
pool "fast" { target = "/c" }
pool "slow" { target = "/d" }
"""
JSON = {"ratio": 0.5, "names": ["a", 2], "token": "hunter2", "labels": {"team": "shop"}, "env": [{"A": 1}],
        "mount": [{"target": "/a"}, {"target": "/b", "size": "8"}], "pool": {"fast": {"target": "/c"}, "slow": {"target": "/d"}}}
RECEIVED = {"ratio": 0.5, "names": ["a", "2"], "token": "hunter2", "labels": [{"team": "shop"}], "env": {"A": "1"},
            "gc": {"enabled": True}, "mount": [{"target": "/a", "size": 64}, {"target": "/b", "size": 8}],
            "pool": {"fast": {"target": "/c", "size": 64}, "slow": {"target": "/d", "size": 64}}}


def node_of(agent):
    return agent.read(f"/v1/node/{agent.node_is(agent.name, 'ready')['ID']}")


def driver_of(agent, name):
    """Waits until the node has the driver, and it is healthy."""
    def look():
        driver = node_of(agent)["Drivers"].get(name)
        return driver and driver["Healthy"] and driver
    return wait_until(look, f"driver {name} is healthy")


def event_with(agent, words):
    def look():
        return [event for event in node_of(agent)["Events"] if event["Subsystem"] == "Plugin" and words in event["Message"]]
    return wait_until(look, f"a node event says {words}")[-1]["Message"]


def has_ended(plugin):
    return not support.Process(plugin.calls("Start")[-1]["pid"]).lives()


class PluginsTest(support.TestCase):
    def lasting_agent(self, config):
        return self.agent("both", BOTH + config).start().answers()

    def restart(self, agent, config=None):
        agent.signal(signal.SIGTERM)
        agent.ended()
        if config is not None:
            agent.configure(BOTH + config)
        agent.start().answers()

    def assert_controls(self, agent, alloc, process):
        """The task was never restarted, and the agent can stop it."""
        self.assertTrue(process.lives())
        self.assertEqual(self.task_state(agent, alloc)["Restarts"], 0)
        self.assertEqual(agent.nomad("job", "stop", "-detach", alloc["JobID"])[0], 0)
        agent.in_state(alloc["JobID"], "complete")
        self.assertFalse(process.lives())

    def test_the_configuration_arrives_with_its_defaults(self):
        written = Plugin(self.folder, "one", config=HCL, config_schema=SCHEMA, args=["-v", "-token=hunter2"])
        in_json = Plugin(self.folder, "two", config_schema=SCHEMA)
        more = self.write("more.json", json.dumps({"plugin": {in_json.program.name: {"config": JSON}}}))
        agent = self.dev_agent(written.block(), ["-plugin-dir", str(written.program.parent), "-config", more])
        for plugin in written, in_json:
            told, = plugin.called("SetConfig")
            self.assertEqual((told["config"], told["api_version"], told["ports"]), (RECEIVED, "v0.1.0", [14000, 14512]))
            self.assertEqual(told["cores"], int(node_of(agent)["Attributes"]["cpu.numcores"]))
        self.assertEqual(written.calls("Start")[0]["args"], ["-v", "-token=hunter2"])
        self.assertNotIn("hunter2", agent.get("/v1/agent/self").text() + agent.output())
        self.assertNotIn("WARNING: " + agent.config, agent.output())

    def test_the_agent_hides_credentials_in_a_block(self):
        shown = ["https://host:8443/a@b", "ssh://git@host:22", "http://[::1]:80?mail=a@b"]
        config = f'url = "https://ann:p@hunter2@host/x"\ncredentials = "hunter2"\nothers = {json.dumps(shown)}'
        plugin = Plugin(self.folder, "one", config=config, args=["-server=amqp://bob:hunter2@host"])
        text = json.dumps(self.dev_agent(plugins.agent_config(plugin)).read("/v1/agent/self"))
        self.assertEqual(text.count("hunter2"), 0)
        for url in *shown, "https://ann:<redacted>@host/x", "amqp://bob:<redacted>@host":
            self.assertIn(url, text)

    def test_a_plugin_that_cannot_start_is_reported_and_harms_no_other(self):
        good = Plugin(self.folder, "good")
        misspelt = Plugin(self.folder, "misspelt", config="levl = 3")
        newer = Plugin(self.folder, "newer", api_versions=["v0.2.0"])
        refusing = Plugin(self.folder, "refusing", "device")
        refusing.fault("SetConfig", "fail")
        unlinked = Plugin(self.folder, "unlinked", "device")
        unlinked.program.write_text("#!/bin/sh\necho 'libnvidia-ml.so.1: cannot open' >&2\nexit 127\n")
        agent = self.dev_agent(plugins.agent_config(good, misspelt, newer, refusing, unlinked) + 'plugin "absent" {}\n')
        self.assertIn('named "levl". Did you mean "level"?', event_with(agent, "nomad-driver-misspelt failed"))
        for words in "API versions [v0.2.0]", "rejected its configuration", "libnvidia-ml.so.1: cannot open", "plugin=absent":
            wait_until(lambda words=words: re.search(r"\[ERROR\].*" + re.escape(words), agent.output()), words)
        with open(agent.config, encoding="utf-8") as file:
            line = file.read().splitlines().index('plugin "nomad-driver-misspelt" {') + 1
        self.assertIn(f"configured_at={agent.config}:{line}:1", agent.output())
        self.run_job(agent, "built-in")
        self.run_job(agent, "external", good.job("external"))
        agent.running("built-in")
        agent.running("external")

    def test_a_plugin_returns_after_a_crash_and_ends_with_the_agent(self):
        plugin = Plugin(self.folder, "shell")
        agent = self.lasting_agent(plugins.agent_config(plugin))
        driver_of(agent, "shell")
        plugin.process().kill()
        event_with(agent, "nomad-driver-shell failed")
        event_with(agent, "nomad-driver-shell is running")
        plugin.called("Fingerprint", 2)
        driver_of(agent, "shell")
        before = len(agent.output())
        agent.signal(signal.SIGTERM)
        agent.ended()
        self.assertEqual([call["method"] for call in plugin.calls("Shutdown", "Exit")], ["Shutdown", "Exit"])
        self.assertTrue(has_ended(plugin))
        self.assertNotIn("[ERROR]", agent.output()[before:])

    def test_its_log_lines_join_the_agents(self):
        plugin = Plugin(self.folder, "shell")
        line = json.dumps({"@level": "warn", "@message": "disk is slow", "@module": "shell", "disk": "sda"})
        plugin.program.write_text(plugin.program.read_text().replace("\nexec", f"\necho '{line}' >&2\nexec"))
        agent = self.dev_agent(plugins.agent_config(plugin))
        self.assertRegex(agent.output(),
                         r"\[WARN\] +client.plugin: disk is slow: plugin=nomad-driver-shell @module=shell disk=sda")

    def test_the_newest_of_one_name_is_used_and_others_are_stopped(self):
        old = Plugin(self.folder, "shell", file="a", version="0.9.0")
        new = Plugin(self.folder, "shell", file="b", version="v0.10.0")
        early = Plugin(self.folder, "raw_exec", version="0.0.9")
        denied = Plugin(self.folder, "denied")
        denylist = 'client { options { "driver.denylist" = "denied" } }'
        agent = self.dev_agent(plugins.agent_config(old, new, early, denied) + denylist)
        event_with(agent, 'a is not used: plugin b (version v0.10.0) already provides "shell"')
        event_with(agent, 'is older than the built-in driver "raw_exec"')
        event_with(agent, 'driver.denylist excludes the driver "denied"')
        new.called("Fingerprint")
        for unused in old, early, denied:
            wait_until(lambda unused=unused: has_ended(unused), "an unused plugin ends")
            self.assertEqual(unused.calls("Fingerprint"), [])

    def test_a_plugin_replaces_a_built_in_driver_only_when_that_has_no_tasks(self):
        plugin = Plugin(self.folder, "raw_exec")
        agent = self.lasting_agent("")
        self.run_job(agent, "old")
        alloc, = agent.running("old")
        process = agent.task_process(alloc)
        self.restart(agent, plugins.agent_config(plugin))
        event_with(agent, 'the built-in driver "raw_exec" has tasks')
        self.assert_controls(agent, alloc, process)

        self.restart(agent)
        plugin.called("Fingerprint")
        self.run_job(agent, "new", plugin.job("new"))
        alloc, = agent.running("new")
        process = agent.task_process(alloc)
        self.assertEqual(len(plugin.calls("StartTask")), 1)

        # The built-in driver must not take over while the plugin is missing.
        plugin.program.chmod(0o644)
        self.restart(agent)
        event_with(agent, "nomad-driver-raw_exec failed")
        self.assertNotIn("raw_exec", node_of(agent)["Drivers"])
        self.assertIn('plugin of driver "raw_exec" is not running', agent.nomad("alloc", "exec", alloc["ID"], "true")[2])
        plugin.program.chmod(0o755)
        plugin.called("RecoverTask")
        self.assert_controls(agent, alloc, process)

    def test_the_podman_block_means_the_built_in_driver_unless_it_says_external(self):
        plugin = Plugin(self.folder, "podman")
        agent = self.lasting_agent(plugins.agent_config(plugin))
        node_of(agent)
        self.assertEqual(plugin.calls(), [])
        self.assertNotIn("podman\" ", agent.output())
        plugin.config = "level = 3"  # which the built-in driver would refuse
        self.restart(agent, plugins.agent_config(plugin).replace("args =", "external = true\nargs ="))
        self.assertEqual(plugin.called("SetConfig")[0]["config"]["level"], 3)
        wait_until(lambda: node_of(agent)["Attributes"].get("driver.podman.version") == "1.2.3", "the plugin's fingerprint")

    def test_tasks_wait_for_a_late_plugin_and_others_do_not(self):
        plugin = Plugin(self.folder, "shell")
        agent = self.lasting_agent(plugins.agent_config(plugin))
        self.run_job(agent, "external", plugin.job("external"))
        self.run_job(agent, "built-in")
        (external,), (built_in,) = agent.running("external"), agent.running("built-in")
        processes = agent.task_process(external), agent.task_process(built_in)
        plugin.fault("SetConfig", "hold")
        agent.crash()
        agent.start().answers()
        wait_until(lambda: "without waiting longer for a plugin" in agent.output(), "the client starts")
        self.assert_controls(agent, built_in, processes[1])
        self.assertEqual(plugin.calls("RecoverTask"), [])
        plugin.repair("SetConfig")
        plugin.called("RecoverTask")
        self.assert_controls(agent, external, processes[0])

    def test_config_validate_looks_at_the_directory(self):
        plugin = Plugin(self.folder, "shell")
        folder = plugin.program.parent
        (folder / "notes").write_text("")
        path = self.write("check.hcl", f'data_dir = "/srv/nomad"\nplugin_dir = "{folder}"\nclient {{ enabled = true }}\n'
                          'plugin "raw_exce" {}\nplugin "notes" {}\nplugin "../sh" {}\nplugin "docker" { args = ["-v"] }\n')
        code, _, errors = support.run(["config", "validate", path])
        self.assertEqual(code, 0, errors)
        for words in (f'{path}:4:1: plugin "raw_exce" cannot start: {folder}/raw_exce does not exist; did you mean "raw_exec"?',
                      f'{path}:5:1: plugin "notes" cannot start: {folder}/notes is not an executable file',
                      f'{path}:6:1: plugin "../sh" has no effect', f'{path}:7:1: plugin "docker" configures a built-in driver',
                      f"{plugin.program} is not started"):
            self.assertIn(words, errors)
        self.assertEqual(plugin.calls(), [])


if __name__ == "__main__":
    skips.main()
