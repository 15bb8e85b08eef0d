"""What the agent provides on the host for a task of an external driver: log FIFOs, cgroups, a chroot and unveil mounts."""

import os
import re
import unittest
from pathlib import Path

import namespaces
import plugins
import skips
import support
from plugins import Plugin
from drivers.plugins_test import BOTH
from support import Process, wait_until

needs_root = unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)
# It prints the lines that the test puts into local/say.
ECHO = ("trap '' PIPE; trap exit INT; echo pid $$; cd $NOMAD_TASK_DIR; "
        "while :; do if [ -e say ] && cat say; then rm say; fi; sleep 0.05; done")


def supervisor_of(alloc):
    def look():
        wanted = f"__supervise\0{alloc['ID']}\0".encode()
        return [Process(pid) for pid in os.listdir("/proc") if pid.isdigit() and wanted in support.command_line_of(pid)]
    return wait_until(look, "the task has a supervisor")[0]


def mounts_of(alloc):
    """The secrets directory and the allocation's own mount are left out, because they last until its removal."""
    points = [line.split()[1] for line in Path("/proc/self/mounts").read_text().splitlines() if alloc["ID"] in line.split()[1]]
    return [point for point in points if not point.endswith((alloc["ID"], alloc["ID"] + "/main/secrets"))]


class PluginHostTest(support.TestCase):
    def start(self, script, task="", group="", client="", **capabilities):
        self.plugin = Plugin(self.folder, "shell", capabilities=capabilities)
        config = BOTH.replace("client {", "client {\n" + client) + plugins.agent_config(self.plugin)
        self.node = self.agent("both", config).start().answers()
        self.run_job(self.node, "job", self.plugin.job("job", script, task=task, group=group))
        self.one, = self.node.running("job")
        self.home = Path(self.node.data, "alloc", self.one["ID"])
        self.logs = self.home / "alloc/logs"
        return self.task(1)

    def task(self, start):
        def look():
            told = re.findall(r"^pid (\d+)$", (self.logs / "main.stdout.0").read_text(), re.MULTILINE)
            return Process(told[start - 1])
        return wait_until(look, f"the task tells its process (start {start})")

    def say(self, text):
        (self.home / "main/local/new").write_text(text)
        (self.home / "main/local/new").rename(self.home / "main/local/say")
        wait_until(lambda: max(self.logs.glob("main.stdout.*")).read_text().endswith(text[-100:]), "the output is in the log")

    def restart_agent(self):
        count = len(self.plugin.calls("WaitTask"))
        if self.node.runs():
            self.node.crash()
        self.node.start().answers()
        self.plugin.called("WaitTask", count + 1)

    def stop(self):
        self.assertEqual(self.node.nomad("job", "stop", "-detach", "job")[0], 0)
        self.node.in_state("job", "complete")

    def test_logs_are_rotated_while_the_agent_and_the_plugin_are_down(self):
        task = self.start(ECHO)
        self.assertEqual(self.plugin.calls("StartTask")[0]["stdout"], str(self.logs / ".main.stdout.fifo"))
        supervisor = supervisor_of(self.one)
        self.node.crash()
        self.plugin.process().kill()
        lines = "".join(f"line {number:07}\n" for number in range(200_000))
        self.say(lines)
        files = sorted(self.logs.glob("main.stdout.*"))
        self.assertEqual([file.name for file in files], ["main.stdout.1", "main.stdout.2"])
        self.assertTrue(lines.endswith("".join(file.read_text() for file in files)))

        self.restart_agent()
        self.say("after the restart\n")
        self.assertEqual(supervisor_of(self.one), supervisor)
        supervisor.kill()
        wait_until(lambda: supervisor_of(self.one) != supervisor, "the supervisor is replaced")
        self.say("with a new supervisor\n")
        self.assertTrue(task.lives())
        supervisor = supervisor_of(self.one)
        self.stop()
        wait_until(lambda: not os.path.exists(f"/proc/{supervisor.pid}"), "the supervisor is reaped")
        self.assertEqual(list(self.logs.glob(".*.fifo")), [])

    def test_a_link_in_place_of_a_fifo_is_replaced(self):
        target = Path(self.write("target", "untouched"))
        self.start("echo pid $$; exec sleep 3600", group=f"""task "before" {{
          driver = "raw_exec"
          logs {{
            max_files     = 1
            max_file_size = 1
          }}
          lifecycle {{ hook = "prestart" }}
          config {{
            command = "ln"
            args    = ["-s", "{target}", "${{NOMAD_ALLOC_DIR}}/logs/.main.stdout.fifo"]
          }}
        }}""")
        self.assertTrue((self.logs / ".main.stdout.fifo").is_fifo())
        self.assertEqual(target.read_text(), "untouched")

    @needs_root
    def test_the_cgroup_is_removed_with_what_is_left_in_it(self):
        task = self.start("setsid sleep 3600 & echo $! >$NOMAD_TASK_DIR/left; echo pid $$; exec sleep 3600")
        named = Path(self.plugin.calls("StartTask")[0]["resources"]["cgroup"])
        self.assertIn(str(task.pid), (named / "cgroup.procs").read_text().split())
        left = Process((self.home / "main/local/left").read_text())
        self.restart_agent()
        self.assertTrue(left.lives())
        self.stop()
        wait_until(lambda: not left.lives() and not named.exists(), "the process and the cgroup are gone")
        wait_until(lambda: not list(Path("/sys/fs/cgroup").glob(f"*/nomad/{self.one['ID']}*")), "its other cgroups are gone")

    @needs_root
    @unittest.skipIf(len(os.sched_getaffinity(0)) < 2, "needs two cores")
    def test_a_task_leaves_the_cores_that_another_reserves(self):
        shared = self.start("echo pid $$; exec sleep 3600")
        everywhere = os.sched_getaffinity(shared.pid)
        self.run_job(self.node, "pinned", self.plugin.job("pinned").replace("cpu    = 20", "cores = 1"))
        own = os.sched_getaffinity(self.node.task_process(self.node.running("pinned")[0]).pid)
        self.assertEqual(len(own), 1)
        wait_until(lambda: os.sched_getaffinity(shared.pid) == everywhere - own, "the first task has the other cores")
        self.node.nomad("job", "stop", "-detach", "pinned")
        wait_until(lambda: os.sched_getaffinity(shared.pid) == everywhere, "it has all cores again")

    @needs_root
    def test_a_chroot_has_the_hosts_programs_but_not_its_secrets(self):
        host = Path(self.folder, "host")
        host.mkdir()
        (host / "public").write_text("public\n")
        (host / "private").write_text("private\n")
        (host / "private").chmod(0o600)
        paths = {**{path: path for path in ("/bin", "/lib", "/lib64", "/usr")}, str(host): "/host"}
        task = self.start("cat /host/public /host/private /secrets/key; echo changed >/host/public; echo shared >/alloc/file; "
                          + ECHO, task='template {\ndata = "secret\\n"\ndestination = "secrets/key"\n}', files="chroot",
                          client="chroot_env {\n" + "".join(f'"{key}" = "{value}"\n' for key, value in paths.items()) + "}")
        self.assertEqual(self.node.logs(self.one).split()[:3], ["public", "secret", "pid"])
        self.assertEqual([(host / "public").read_text(), (self.home / "alloc/file").read_text()], ["public\n", "shared\n"])
        mounts = mounts_of(self.one)
        self.restart_agent()
        self.say("still here\n")
        self.assertEqual(mounts_of(self.one), mounts)

        task.kill()
        self.task(2)
        self.assertIn("changed\nsecret\n", self.node.logs(self.one))
        self.stop()
        wait_until(lambda: not mounts_of(self.one), "the root is unmounted")
        self.node.nomad("system", "gc")
        wait_until(lambda: not self.home.exists(), "the allocation's directory is removed")
        self.assertEqual(sorted(os.listdir(host)), ["private", "public"])

    @needs_root
    def test_an_unveiled_task_reaches_its_files_as_a_dynamic_user(self):
        os.chmod(self.folder, 0o711)
        mounts = Path(self.folder, "mounts")
        self.start("id -u; cat $NOMAD_SECRETS_DIR/key; echo shared >$NOMAD_ALLOC_DIR/file; " + ECHO, files="unveil",
                   task='template {\ndata = "secret\\n"\ndestination = "secrets/key"\n}', dynamic_users=True,
                   client=f'alloc_mounts_dir = "{mounts}"')
        told = self.plugin.calls("StartTask")[0]
        point = mounts / f"{self.one['ID']}-main"
        self.assertEqual(told["env"]["NOMAD_TASK_DIR"], str(point / "local"))
        self.assertEqual(self.node.logs(self.one).split()[:2], [told["user"].removeprefix("nomad-"), "secret"])
        self.assertEqual((point.stat().st_mode & 0o777, f"nomad-{point.stat().st_uid}"), (0o710, told["user"]))
        self.assertEqual((self.home / "alloc/file").read_text(), "shared\n")
        before = mounts_of(self.one)
        self.restart_agent()
        self.say("still here\n")
        self.assertEqual(mounts_of(self.one), before)
        self.stop()
        wait_until(lambda: not os.listdir(mounts), "the mount point is removed")
        self.assertEqual((self.home / "main/secrets/key").read_text(), "secret\n")


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
