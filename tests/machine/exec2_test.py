"""HashiCorp's exec2 driver, which needs cgroup v2 and Landlock: its tasks end as under Nomad, resolve services, and get
their kill signal at a reboot.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary and OTHER_EXEC2_PLUGIN to nomad-driver-exec2, or the test is
skipped."""

import os
import pathlib

import dns_test
import machine
import skips
from guest import wait_until
from machine import Job

PROGRAMS = {"their-nomad": "OTHER_NOMAD_BIN", "nomad-driver-exec2": "OTHER_EXEC2_PLUGIN"}
RESOURCES = "resources { cpu = 2000 }"  # the driver makes this a hard limit
ONCE = "restart { attempts = 0 }\nreschedule { attempts = 0 }"
TELL = "[ $(id -u) -ge 80000 ] && echo dynamic user; cat /etc/passwd >/dev/null || echo confined; echo $NOMAD_TASK_NAME; exit 3"
NOTE = ">>$NOMAD_TASK_DIR/notes"
STAY = f"trap 'echo stopped {NOTE}; sync; exit' INT; while :; do {dns_test.LOOK_UP} {NOTE}; sleep 3; done"


class Exec2Test(machine.TestCase):
    files = {**dns_test.DnsTest.files, **{name: pathlib.Path(os.environ.get(key, "")) for name, key in PROGRAMS.items()}}

    def result(self):
        self.machine.await_node("exec2")
        self.machine.submit(Job("tell", "exec2", TELL, task=RESOURCES, group=ONCE, type="batch"))
        self.machine.await_status("tell", "failed")
        return [(event["Type"], event["ExitCode"]) for event in self.machine.task("tell")["Events"]]

    def test_1_a_task_ends_as_under_nomad(self):
        self.machine.write("/etc/nomad.d/exec2.hcl", 'plugin_dir = "/opt/plugins"\nplugin "nomad-driver-exec2" {}\n')
        self.machine.run("install -D /payload/nomad-driver-exec2 /opt/plugins/nomad-driver-exec2; "
                         "install /payload/their-nomad /opt/their-nomad; cp /payload/libldns.so.3 /usr/lib/x86_64-linux-gnu; "
                         "systemd-run --unit theirs /opt/their-nomad agent -config /etc/nomad.d -data-dir /opt/theirs")
        theirs = self.result(), self.machine.run("cat /opt/theirs/alloc/*/alloc/logs/tell.stdout.0").split()
        self.assertIn("dynamic", theirs[1])
        self.machine.write("/etc/nomad.d/dns.hcl", "client {\n dns { enabled = true }\n}")
        self.machine.run("systemctl stop theirs; systemctl enable --quiet --now nomad")
        self.assertEqual((self.result(), self.machine.output("tell").split()), theirs)

    def test_2_tasks_resolve_services_and_are_stopped_at_a_reboot(self):
        modes = ("host", "bridge")
        self.machine.start(*(Job(mode, "exec2", STAY, task=RESOURCES + '\nkill_timeout = "20s"\nkill_signal = "SIGINT"',
                                 group=f'network {{ mode = "{mode}" }}\n{dns_test.SERVICE}') for mode in modes))
        wait_until(lambda: all("10.1.2.3" in self.machine.notes(mode) for mode in modes), "both tasks resolve the service")
        self.machine.reboot()
        self.machine.await_node("exec2")
        for mode in modes:
            self.assertIn("stopped", self.machine.notes(mode))


if __name__ == "__main__":
    for variable in PROGRAMS.values():
        if not os.environ.get(variable):
            skips.skip_all(f"{variable} is not set")
    skips.main()
