"""A plugin that crashes, hangs, floods or breaks the protocol harms only its own tasks, and an event says so."""

import os
import signal
import socket
from pathlib import Path

import namespaces
import plugins
import skips
import support
from plugins import Plugin
from drivers.plugins_test import BOTH, driver_of, event_with
from support import Process, wait_until

RAW = f"exec /usr/bin/python3 -B -S {plugins.MAIN.with_name('raw.py')}"
GROWTH_LIMIT = 16 << 20


def written_by(process):
    return int(Path(f"/proc/{process.pid}/io").read_text().split("wchar:")[1].split()[0])


class PluginFaultsTest(support.TestCase):
    def script(self, name, text):
        """A plugin that is only a shell script."""
        plugin = Plugin(self.folder, name)
        plugin.program.write_text(f"#!/bin/sh\necho $$ >>{plugin.store}/pids\n{text}\n")
        return plugin

    def start_task(self, agent, name, plugin=None):
        self.run_job(agent, name, plugin and plugin.job(name))
        alloc, = agent.running(name)
        return alloc, agent.task_process(alloc)

    def assert_unharmed(self, agent, alloc, process):
        state = self.task_state(agent, alloc)
        self.assertEqual((process.lives(), state["State"], state["Restarts"]), (True, "running", 0))

    def provoke(self, agent, alloc, plugin, fault):
        plugin.fault("SignalTask", fault, once=True)
        agent.nomad("alloc", "signal", "-s", "SIGCONT", alloc["ID"])
        wait_until(lambda: plugin.calls("Fault")[-1]["kind"] == fault, f"the plugin plays {fault}")

    def test_without_plugins_nothing_is_loaded_or_created(self):
        agent = self.agent("both", BOTH).start().answers()
        self.start_task(agent, "built-in")
        self.assertNotIn("nghttp2", Path(f"/proc/{agent.process.pid}/maps").read_text())
        self.assertEqual(list(Path(agent.data).rglob("plugin-*")), [])

    def test_a_wrong_handshake_is_explained_and_the_process_is_killed(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        cases = {
            "chatty": ("echo Hello; exec sleep 3600", "the program is not a Nomad plugin"),
            "endless": ("exec cat /dev/zero", "longer than 4096 bytes"),
            "early": ("exit 3", "exited before the handshake: exit status 3"),
            "mute": ("exec sleep 3600 >&-", "closed its standard output"),
            "tcp": (f"echo '1|2|tcp|127.0.0.1:{listener.getsockname()[1]}|grpc|'; exec sleep 3600", "on a Unix socket"),
            "nowhere": (f"echo '1|2|unix|{self.folder}/none|grpc|'; exec sleep 3600", f"dial unix {self.folder}/none"),
            "http1": (f"{RAW} http1", "invalid HTTP/2"),
            "pings": (f"{RAW} pings", "invalid HTTP/2")}
        installed = [self.script(name, text) for name, (text, _) in cases.items()]
        agent = self.dev_agent(plugins.agent_config(*installed))
        for plugin in installed:
            words = cases[plugin.name][1]
            wait_until(lambda: any(plugin.program.name in line and words in line for line in agent.output().splitlines()), words)
            self.assertFalse(Process((plugin.store / "pids").read_text().split()[0]).lives(), plugin.name)
        event_with(agent, "failed")
        self.start_task(agent, "built-in")
        listener.setblocking(False)
        self.assertRaises(BlockingIOError, listener.accept)

    def test_tasks_survive_a_plugin_that_breaks_its_connection(self):
        bad, good = Plugin(self.folder, "bad"), Plugin(self.folder, "good")
        agent = self.dev_agent(plugins.agent_config(bad, good))
        tasks = [self.start_task(agent, "own", bad), self.start_task(agent, "other", good)]
        faults = {"crash": "exit status 2", "bad-frames": "invalid HTTP/2", "disconnect": "closed its connection"}
        for count, (fault, words) in enumerate(faults.items(), 2):
            process = bad.process()
            self.provoke(agent, tasks[0][0], bad, fault)
            self.assertIn("nomad-driver-bad failed", event_with(agent, words))
            self.assertFalse(process.lives())
            bad.called("WaitTask", count)
        self.assertIn("panic: told to crash", agent.output())
        for task in tasks:
            self.assert_unharmed(agent, *task)
        self.assertEqual(len(good.calls("Start")), 1)

    def test_a_bad_answer_fails_only_its_call(self):
        plugin = Plugin(self.folder, "bad")
        agent = self.dev_agent(plugins.agent_config(plugin))
        task = self.start_task(agent, "first", plugin)
        plugin.fault("StartTask", "oversized", once=True)
        self.run_job(agent, "second", plugin.job("second"))
        wait_until(lambda: "a message of 5242880 bytes; the limit is 4194304" in str(agent.allocs("second")), "an event says why")
        self.assert_unharmed(agent, *task)
        self.assertEqual(len(plugin.calls("Start")), 1)

    def test_a_stream_that_floods_is_ended(self):
        plugin = Plugin(self.folder, "bad")
        plugin.set_health("healthy", "x" * 20_000)
        plugin.fault("Fingerprint", "flood", once=True)
        agent = self.dev_agent(plugins.agent_config(plugin))
        node = agent.nodes()["dev"]["ID"]
        wait_until(lambda: "sent messages too quickly" in str(agent.read(f"/v1/node/{node}")["Drivers"]), "the node says why")
        self.start_task(agent, "built-in")

    def test_endless_output_is_drained_in_bounded_memory(self):
        plugin = Plugin(self.folder, "loud")
        agent = self.dev_agent(plugins.agent_config(plugin))
        task = self.start_task(agent, "first", plugin)
        wait_until((plugin.store / "printed").exists, "go-plugin's stream of prints is read")
        before, process = agent.allocated_bytes(), plugin.process()
        for fault in "flood-log", "endless-line", "flood-stdout":
            self.provoke(agent, task[0], plugin, fault)
        wait_until(lambda: written_by(process) > 10 * GROWTH_LIMIT, "the plugin has written 160 MiB")
        self.start_task(agent, "second", plugin)
        self.assertLess(agent.allocated_bytes() - before, GROWTH_LIMIT)
        self.assertLess(len(agent.output()), written_by(process) / 10)
        self.assertRegex(agent.output(), r"\[WARN\].*nomad-driver-loud.*dropped|\[WARN\].*dropped.*nomad-driver-loud")
        self.assert_unharmed(agent, *task)

    def test_a_plugin_that_is_frozen_or_floods_frames_delays_no_other(self):
        frozen, good = Plugin(self.folder, "frozen"), Plugin(self.folder, "good")
        frames = self.script("frames", f"{RAW} unknown-frames")
        agent = self.agent("both", BOTH + plugins.agent_config(frozen, good, frames)).start().answers()
        task = self.start_task(agent, "first", frozen)
        before, process = agent.allocated_bytes(), frozen.process()
        process.kill(signal.SIGSTOP)
        self.run_job(agent, "waiting", frozen.job("waiting"))
        self.start_task(agent, "other", good)
        self.assertLess(agent.allocated_bytes() - before, GROWTH_LIMIT)
        flooding = Process((frames.store / "pids").read_text().split()[-1])
        agent.signal(signal.SIGTERM)
        agent.ended()
        self.assertEqual((process.lives(), flooding.lives(), task[1].lives()), (False, False, True))

    def test_the_plugin_of_a_killed_agent_is_replaced_even_with_a_long_data_dir(self):
        plugin, removed = Plugin(self.folder, "shell"), Plugin(self.folder, "removed", "device")
        data = Path(self.folder, "d" * 120)
        agent = self.agent("both", BOTH + plugins.agent_config(plugin, removed), data=str(data)).start().answers()
        task = self.start_task(agent, "first", plugin)
        old = [plugin.process(), removed.process()]
        agent.crash()
        self.assertTrue(all(process.lives() for process in old))
        # These records name the task's PID, as if it had been reused since, or since a reboot.
        boot = Path("/proc/sys/kernel/random/boot_id").read_text().strip()
        records = data / "client/plugin-processes"
        (records / "reused").write_text(f"{boot} {task[1].pid} 1 0 0 {plugin.program.name}")
        (records / "rebooted").write_text(f"other {task[1].pid} {task[1].started} 0 0 {plugin.program.name}")
        agent.configure(BOTH + plugins.agent_config(plugin))
        agent.start().answers()
        start = plugin.called("Start", 2)[-1]
        self.assertFalse(any(process.lives() for process in old))
        driver_of(agent, "shell")
        plugin.called("WaitTask", 2)
        self.assert_unharmed(agent, *task)
        self.assertEqual(os.listdir(records), [str(start["pid"])])
        agent.signal(signal.SIGTERM)
        agent.ended()
        self.assertFalse(os.path.exists(start["env"]["PLUGIN_UNIX_SOCKET_DIR"]))


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
