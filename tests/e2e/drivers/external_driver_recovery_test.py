"""Tasks of an external driver survive their plugin and their agent, and never run twice."""

from __future__ import annotations

import json
import pathlib
import signal
import subprocess

import skips
import support
from drivers.external_driver_test import TRAPS, DriverCase
from namespaces import isolate_or_skip
from support import wait_until

# A second copy of the task would fail to get the lock.
ALONE = "exec 9>$NOMAD_ALLOC_DIR/lock; flock -n 9 || echo twice; echo pid $$; exec sleep 3600"


class RecoveryTest(DriverCase):
    def restart_agent(self):
        self.node.crash()
        self.node.start().answers()

    def test_a_task_outlives_its_plugin_and_its_agent(self):
        self.begin()
        alloc, process = self.started("web", TRAPS)
        self.driver.process().kill()
        self.event(alloc, "Driver", "Driver plugin exited")
        self.event(alloc, "Driver", "recovered the task")
        self.node.signal(signal.SIGINT)
        self.node.ended()
        self.node.start().answers()
        self.driver.called("WaitTask", 3)
        self.restart_agent()
        self.driver.called("WaitTask", 4)
        wait_until(lambda: self.node.nomad("alloc", "signal", "-s", "SIGUSR1", alloc["ID"])[0] == 0, "the signal is accepted")
        self.prints(alloc, "got USR1")
        self.assertEqual((process.lives(), len(self.driver.calls("StartTask")), self.driver.calls("DestroyTask")), (True, 1, []))

    def test_an_exit_while_the_agent_is_down_is_reported(self):
        self.begin()
        alloc, process = self.started("once", "trap 'echo last words; exit 0' TERM; " + TRAPS, kind="batch")
        self.node.crash()
        process.kill(signal.SIGTERM)
        wait_until(lambda: not process.lives(), "the task exits")
        self.node.start().answers()
        self.node.in_state("once", "complete")
        self.prints(alloc, "last words")
        self.assertEqual(len(self.driver.calls("StartTask")), 1)

    def test_signals_stops_and_starts_wait_for_the_plugin(self):
        self.begin()
        (kept, _), (stopped, process) = self.started("kept", TRAPS), self.started("stopped")
        self.driver.fault("Init", "hold")
        self.driver.process().kill()
        self.health_becomes(False)
        self.node.nomad("alloc", "signal", "-s", "SIGUSR1", kept["ID"])
        self.stop("stopped")
        self.event(stopped, "Killing")
        self.assertIn('plugin of driver "shell" is not running', self.node.nomad("alloc", "exec", kept["ID"], "true")[2])
        self.assertEqual((process.lives(), self.task_state(self.node, stopped)["State"]), (True, "running"))
        self.driver.repair("Init")
        self.node.in_state("stopped", "complete")
        self.assertFalse(process.lives())
        self.prints(kept, "got USR1")

    def test_tasks_wait_for_a_plugin_that_fails_when_the_agent_starts(self):
        self.begin()
        alloc, process = self.started("web")
        self.driver.fault("handshake", "crash")
        self.restart_agent()
        self.event(alloc, "Driver", "Waiting for the driver's plugin")
        self.assertIn('plugin of driver "shell" is not running', self.node.nomad("alloc", "exec", alloc["ID"], "true")[2])
        self.stop("web")
        self.event(alloc, "Killing")
        self.assertTrue(process.lives())
        self.driver.repair("handshake")
        self.node.in_state("web", "complete")
        self.event(alloc, "Driver", "plugin has started")
        self.assertEqual((process.lives(), len(self.driver.calls("StartTask"))), (False, 1))

    def check_started_again(self, alloc, first):
        second = self.node.task_process(alloc, 2)
        self.assertEqual((first.lives(), second.lives(), "twice" in self.node.logs(alloc)), (False, True, False))
        one, other = [call["id"] for call in self.driver.calls("StartTask")]
        self.assertNotEqual(one, other)
        self.assertEqual([call["id"] for call in self.driver.calls("DestroyTask")], [one])

    def test_a_run_without_a_stored_handle_is_destroyed(self):
        self.begin()
        self.driver.fault("after-StartTask", "hang", once=True)
        alloc = self.submit("web", ALONE)
        log = pathlib.Path(self.node.data, "alloc", alloc["ID"], "alloc/logs/main.stdout.0")
        first = wait_until(lambda: support.Process(log.read_text().split()[1]), "the task runs")
        self.restart_agent()
        self.check_started_again(alloc, first)

    def test_a_start_that_the_plugin_does_not_survive_is_repeated(self):
        self.begin()
        self.driver.fault("after-StartTask", "crash", once=True)
        alloc = self.submit("web", ALONE, task="restart { attempts = 0 }")
        self.event(alloc, "Driver", "The start was interrupted")
        self.node.running("web")
        self.assertEqual([call["method"] for call in self.driver.calls("StartTask", "DestroyTask")],
                         ["StartTask", "DestroyTask", "StartTask"])
        wait_until(lambda: support.Process(self.node.logs(alloc).split()[-1]).lives(), "the second run prints")
        self.assertNotIn("twice", self.node.logs(alloc))

    def test_a_task_that_cannot_be_recovered_is_killed_before_it_restarts(self):
        self.begin()
        alloc, first = self.started("web", ALONE)
        self.driver.fault("RecoverTask", "fail")
        self.driver.process().kill()
        self.check_started_again(alloc, first)
        self.event(alloc, "Driver", "Failed to recover the task: told to fail")

    def test_a_task_that_the_plugin_fails_to_stop_is_destroyed(self):
        self.begin()
        alloc, process = self.started("web", task='kill_timeout = "100ms"')
        self.driver.fault("StopTask", "fail")
        self.stop("web")
        self.node.in_state("web", "complete")
        self.event(alloc, "Driver", "Failed to stop the task: told to fail")
        self.assertFalse(process.lives())

    def test_after_a_reboot_a_task_starts_again_without_using_an_attempt(self):
        self.begin()
        alloc, first = self.started("web", ALONE, task="restart { attempts = 0 }")
        self.node.crash()
        wait_until(lambda: [process.kill() for process in support.processes_in(self.folder)] == [], "no process is left")
        boot_id = "/proc/sys/kernel/random/boot_id"
        subprocess.run(["mount", "--bind", self.write("boot_id", "00000000-0000-4000-8000-000000000000\n"), boot_id], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", boot_id], check=True)
        self.node.start().answers()
        self.check_started_again(alloc, first)

    def test_a_plugin_that_lies_or_floods_harms_only_itself(self):
        self.begin()
        before = self.attributes()
        self.driver.set_health("healthy", "x" * 100_000, {
            "kernel.name": "plan9", "unique.hostname": "other", "driver.docker": "1", "driver.raw_exec": "0",
            "driver.raw_exec.version": "9", "driver.shell.huge": "x" * 100_000, "driver.sh.alias": 3,
            **{f"driver.shell.many.{number}": True for number in range(1000)}})
        after = wait_until(lambda: "driver.sh.alias" in self.attributes() and self.attributes(), "the fingerprint arrives")
        changed = {key for key in {*before, *after} if before.get(key) != after.get(key)}
        self.assertEqual({key for key in changed if not key.startswith("driver.shell.many.")},
                         {"driver.sh.alias", "driver.shell.version"})
        self.assertLess(len(json.dumps(self.node.nodes()["node"]["Drivers"])), 20_000)
        self.driver.set_health("unhealthy", "The engine is gone")
        wait_until(lambda: ("Driver", "The engine is gone", {"driver": "shell"}) in [
            (event["Subsystem"], event["Message"], event["Details"])
            for event in self.node.read(f"/v1/node/{self.node.nodes()['node']['ID']}")["Events"]], "a node event says so")
        self.driver.set_health("healthy")
        wait_until(lambda: self.attributes() == before, "the attributes are removed again")

        alloc, process = self.started("web")
        for number in range(40):
            self.driver.emit(f"event {number} " + "x" * 10_000)
        self.event(alloc, "Driver", "too many events")
        self.assertLess(max(len(event["DisplayMessage"]) for event in self.events(alloc)), 3000)
        self.driver.fault("StartTask", "garbage", once=True)
        self.event(self.submit("garbage", kind="batch"), "Driver Failure", "invalid response from the plugin")
        self.assertEqual((len(self.driver.calls("DestroyTask")), process.lives()), (1, True))


if __name__ == "__main__":
    isolate_or_skip()
    skips.main()
