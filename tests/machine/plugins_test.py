"""Tests a task of an external driver under systemd with cgroup v2, across restarts of the agent and a reboot."""

import machine
import skips
from guest import wait_until
from machine import ROOT, SLICE, Job, graceful

INSTALL = """
mkdir -p /opt/double; cd /opt/double; cp -r /payload/plugin_double /payload/*.py .
python3 -c 'import plugins; print(plugins.agent_config(plugins.Plugin("/opt/double", "shell")))' >/etc/nomad.d/plugin.hcl
"""
TICK = "trap exit INT; while :; do echo tick; busybox sleep 1; done"


class PluginsTest(machine.TestCase):
    files = {name: ROOT / "tests/e2e" / name for name in ("plugin_double", "plugins.py", "support.py")}

    def calls(self, method: str) -> int:
        return int(self.machine.run(f"""grep -c '"method": "{method}"' /opt/double/plugin-stores/*/calls || true"""))

    def test_1_a_task_runs_in_the_scope_of_tasks(self) -> None:
        self.machine.run(INSTALL + "systemctl enable --quiet --now nomad")
        self.machine.await_node("shell")
        self.machine.start(graceful("plugged", "shell"), Job("ticking", "shell", TICK))
        self.assertEqual(self.machine.await_run("plugged", 1), ["began"])
        group = self.machine.cgroup("plugged")
        self.assertTrue(group.startswith(f"{SLICE}/nomad-tasks.scope/"), group)
        controllers = self.machine.run(f"cat {group}/cgroup.controllers").split()
        self.assertLessEqual({"cpu", "cpuset", "io", "memory", "pids"}, set(controllers))
        self.assertEqual(self.machine.run("cat /proc/$(ls /var/lib/nomad/client/plugin-processes)/oom_score_adj"), "0")

    def test_2_it_survives_a_restart_and_a_kill_of_the_agent(self) -> None:
        for command in "systemctl restart nomad", "systemctl kill --kill-whom=main --signal=KILL nomad":
            waits = self.calls("WaitTask")
            self.machine.run(command)
            wait_until(lambda: self.calls("WaitTask") == waits + 2, "both tasks are recovered")
            self.machine.await_node("shell")
            ticks = self.machine.output("ticking")
            wait_until(lambda: self.machine.output("ticking") != ticks, "the log goes on")
            self.assertEqual((self.machine.notes("plugged"), self.calls("StartTask")), (["began"], 2))
            self.assertEqual(self.machine.run("pgrep -cf 'plugin_double/[m]ain.py'"), "1")

    def test_3_it_leaves_the_cores_that_another_task_reserves(self) -> None:
        def cores(job: str) -> str:
            return self.machine.limits(job)["cpuset.cpus.effective"]
        self.machine.start(Job("pinned", "shell", task='kill_signal = "SIGTERM"\nresources { cores = 1 }'))
        other = {"0": "1", "1": "0"}[cores("pinned")]
        wait_until(lambda: cores("plugged") == other, "the other task has left the core")
        self.machine.stop("pinned")
        wait_until(lambda: cores("plugged") == "0-1", "it has all cores again")

    def test_4_a_reboot_stops_it_as_its_job_says_and_is_not_its_result(self) -> None:
        self.machine.reboot()
        self.machine.await_node("shell")
        self.assertEqual(self.machine.await_run("plugged", 2), ["began", "stopped", "began"])

    def test_5_nothing_is_left_of_tasks_that_have_ended(self) -> None:
        self.machine.stop("plugged", "ticking")
        wait_until(lambda: self.machine.attempt("pgrep nomad-supervise")[0], "the supervisors have ended")
        self.machine.run("systemctl stop nomad")
        wait_until(lambda: self.machine.attempt(f"test -e {SLICE}/nomad-tasks.scope")[0], "the scope has ended")


if __name__ == "__main__":
    skips.main()
