"""Tests Docker and Podman tasks across engine restarts, reboots and power losses, under systemd with cgroup v2."""

from __future__ import annotations

import machine
import skips
from guest import wait_until
from machine import Job, graceful, web

MIB = 2**20
ENGINES = ("docker", "podman")


class EnginesTest(machine.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        for engine in ENGINES:
            cls.machine.add_engine(engine)
        cls.machine.run("systemctl enable --quiet --now nomad")
        cls.machine.await_node("exec", *ENGINES)

    def await_web(self) -> None:
        wait_until(lambda: self.machine.answers(8081), lambda: f"the port answers: {self.machine.events('web')}")

    def test_1_the_end_of_a_podman_task_takes_no_limit_away(self) -> None:
        self.machine.start(graceful("held", "exec"))
        self.machine.submit(Job("short", "podman", "true", type="batch"))
        self.machine.await_status("short", "complete")
        self.machine.run("systemctl daemon-reload")
        self.assertEqual(self.machine.limits("held")["memory.max"], str(32 * MIB))

    def test_2_containers_leave_reserved_cores_and_keep_their_other_limits(self) -> None:
        def cores() -> set[str]:
            return {self.machine.limits(job)["cpuset.cpus.effective"] for job in ENGINES}
        self.machine.start(*(graceful(engine, engine) for engine in ENGINES))
        before = {job: self.machine.limits(job) for job in ENGINES}
        self.machine.start(Job("pinned", "exec", task="resources {\n cores = 1\n memory = 32\n}"))
        other = {"0": "1", "1": "0"}[self.machine.limits("pinned")["cpuset.cpus.effective"]]
        wait_until(lambda: cores() == {other}, lambda: f"they have left the core: {self.machine.events('podman')}")
        self.machine.run("systemctl daemon-reload")
        self.assertEqual(cores(), {other})
        self.machine.stop("pinned")
        wait_until(lambda: cores() == {"0-1"}, "they have all cores again")
        self.assertEqual({job: self.machine.limits(job) for job in ENGINES}, before)

    def test_3_a_restart_of_docker_completes_no_work_and_groups_get_their_network_back(self) -> None:
        self.machine.start(web("web", "docker", 8081))
        self.await_web()
        for run, units in enumerate(("docker", "docker nomad"), 2):
            self.machine.run(f"systemctl restart {units}")
            self.assertEqual(self.machine.await_run("docker", run), ["began", "stopped"] * (run - 1) + ["began"])
            self.await_web()
        self.assertEqual(self.machine.notes("podman"), ["began"])

    def test_4_a_reboot_completes_no_work_and_tasks_wait_for_an_engine_that_starts_late(self) -> None:
        runs = {job: self.machine.notes(job).count("began") for job in ENGINES}
        self.machine.run("systemctl disable --quiet docker docker.socket")
        self.machine.reboot()
        self.assertEqual(self.machine.await_run("podman", runs["podman"] + 1), ["began", "stopped", "began"])
        self.machine.run("systemctl enable --quiet --now docker")
        self.assertEqual(self.machine.await_run("docker", runs["docker"] + 1)[-2:], ["stopped", "began"])
        self.await_web()

    def test_5_after_a_power_loss_secrets_are_in_memory_again(self) -> None:
        self.machine.stop(*ENGINES)
        self.machine.start(graceful("fresh", "exec"))
        # wait until the journal has committed the names of new files, but not their contents
        self.machine.run("sleep 6")
        self.machine.reset()
        self.machine.await_node()
        wait_until(lambda: self.machine.cgroup("fresh"), lambda: f"the task runs again: {self.machine.events('fresh')}")
        self.assertEqual(self.machine.secret("fresh"), ["tmpfs", "hunter2"])
        self.await_web()


if __name__ == "__main__":
    skips.main()
