"""Tests the packaged service under systemd with cgroup v2, using tasks that need no container engine. CI runs this
test."""

from __future__ import annotations

import machine
import skips
from guest import wait_until
from machine import SLICE, Job, graceful

MIB = 2**20


class ServiceTest(machine.TestCase):
    def unit(self, name: str) -> str:
        return self.machine.run(f"systemctl show -P {name} nomad")

    def node_events(self) -> list[dict]:
        return self.machine.api("node/" + self.machine.api("nodes")[0]["ID"])["Events"]

    def test_1_a_start_that_fails_makes_systemctl_fail_and_is_an_error_in_the_journal(self) -> None:
        self.assertNotEqual(self.machine.attempt("systemctl start nomad-server")[0], 0, "there is a client.hcl")
        self.machine.write("/etc/nomad.d/wrong.hcl", "server { no_such_setting = 1 }")
        self.addCleanup(self.machine.run, "rm /etc/nomad.d/wrong.hcl; systemctl stop nomad; systemctl reset-failed")
        self.assertNotEqual(self.machine.attempt("systemctl start nomad")[0], 0)
        self.assertIn("no_such_setting", self.machine.run("journalctl -q -o cat -p err -u nomad"))

    def test_2_it_reports_ready_and_reloading_and_feeds_the_watchdog(self) -> None:
        self.machine.run("systemctl enable --quiet --now nomad")
        self.assertIsNotNone(self.machine.api("agent/self"))
        fed = self.unit("WatchdogTimestampMonotonic")
        self.machine.write("/etc/nomad.d/wrong.hcl", "server { no_such_setting = 1 }")
        self.machine.run("systemctl reload nomad")
        wait_until(lambda: "no_such_setting" in self.unit("StatusText"), "the status tells of the failed reload")
        wait_until(lambda: "stays in use" in self.machine.run("journalctl -q -o cat -p err -u nomad"), "it is an error")
        self.machine.run("rm /etc/nomad.d/wrong.hcl; systemctl reload nomad")
        wait_until(lambda: self.unit("StatusText") == "", "the status is cleared")
        wait_until(lambda: self.unit("WatchdogTimestampMonotonic") != fed, "the watchdog is fed")
        self.assertEqual(self.unit("ActiveState"), "active")

    def test_3_a_task_has_the_limits_and_the_environment_of_nomads_unit(self) -> None:
        self.machine.await_node("raw_exec", "exec")
        self.machine.submit(Job("told", "raw_exec", "echo $(ulimit -Sn) $HOME :$NOTIFY_SOCKET$WATCHDOG_USEC", type="batch"))
        self.machine.await_status("told", "complete")
        self.assertEqual(self.machine.output("told"), "65536 /root :")

    def test_4_other_units_and_reloads_of_systemd_change_no_limit(self) -> None:
        self.machine.start(graceful("held", "exec"), graceful("raw", "raw_exec"))
        wanted = {"held": {"memory.max": str(32 * MIB), "cpu.weight": "17"},
                  "raw": {"memory.max": "max", "cpu.weight": "17"}}
        self.machine.run("systemd-run --quiet --wait --slice=nomad.slice true; systemctl daemon-reload; systemctl restart nomad")
        self.machine.await_node()
        for job, limits in wanted.items():
            self.assertTrue(self.machine.cgroup(job).startswith(f"{SLICE}/nomad-tasks.scope/"), self.machine.events(job))
            self.assertLessEqual(limits.items(), self.machine.limits(job).items())
            self.assertEqual(self.machine.notes(job), ["began"])

    def test_5_reserved_cores_are_exclusive_until_they_are_given_back(self) -> None:
        def cores(job: str) -> str:
            return self.machine.limits(job)["cpuset.cpus.effective"]
        self.machine.start(Job("pinned", "raw_exec", task="resources { cores = 1 }"))
        other = {"0": "1", "1": "0"}[cores("pinned")]
        wait_until(lambda: cores("held") == cores("raw") == other, "the others have left the core")
        self.machine.stop("pinned")
        wait_until(lambda: cores("held") == cores("raw") == "0-1", "the others have all cores again")

    def test_6_a_reboot_stops_tasks_as_their_jobs_say_and_is_not_their_result(self) -> None:
        self.machine.submit(Job("listed", "raw_exec", group='service {\n name = "listed"\n provider = "nomad"\n}'))
        wait_until(lambda: self.machine.api("service/listed"), "the service is listed")
        self.machine.run("systemctl restart nomad")
        self.machine.await_node()
        wait_until(lambda: any(one["Message"] == "Node is responding again" for one in self.node_events()), "it is back")
        self.machine.reboot()
        self.machine.await_node()
        details = [event["Details"] or {} for event in self.node_events()]
        self.assertEqual([one["stop"] for one in details if "stop" in one], ["agent", "machine"])
        for job in ("held", "raw"):
            self.assertEqual(self.machine.await_run(job, 2), ["began", "stopped", "began"])
            self.assertEqual(self.machine.secret(job), ["tmpfs", "hunter2"])

    def test_7_nothing_is_left_of_tasks_that_have_ended(self) -> None:
        self.machine.stop("held", "raw", "listed")
        self.machine.run("systemctl stop nomad")
        wait_until(lambda: self.machine.attempt(f"test -e {SLICE}/nomad-tasks.scope")[0], "the scope has ended")
        self.assertEqual(self.machine.run("systemctl list-units --failed --no-legend --plain 'nomad*'"), "")


if __name__ == "__main__":
    skips.main()
