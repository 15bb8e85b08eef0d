"""Tests the client's DNS server under systemd with cgroup v2, across a restart of the agent and a reboot."""

import pathlib

import machine
import skips
from guest import wait_until
from machine import Job

LOOK_UP = "busybox nslookup -type=a db.service.nomad"
ASK = f"trap exit TERM INT; while :; do {LOOK_UP} >>$NOMAD_TASK_DIR/notes 2>&1; busybox sleep 3; done"
SERVICE = 'service {\n name = "db"\n provider = "nomad"\n address = "10.1.2.3"\n only_serving = true\n}'
JOBS = (Job("raw", "raw_exec", ASK, group=SERVICE), Job("held", "exec", ASK),
        Job("bridged", "exec", ASK, group='network { mode = "bridge" }'))


class DnsTest(machine.TestCase):
    files = {"libldns.so.3": pathlib.Path("/usr/lib/x86_64-linux-gnu/libldns.so.3").resolve()}

    def all_resolve(self):
        for job in JOBS:
            self.machine.run(f"rm -f {self.machine.folder(job.name)}/{job.name}/local/notes")
        for name in (job.name for job in JOBS):
            wait_until(lambda: "10.1.2.3" in self.machine.notes(name), lambda: f"{name} resolves: {self.machine.notes(name)}")
        self.assertEqual(self.machine.run("cat /etc/resolv.conf"), "nameserver 127.0.0.1")

    def test_tasks_resolve_services(self):
        self.machine.write("/etc/nomad.d/dns.hcl", "client {\n dns { enabled = true }\n}")
        self.machine.run("cp /payload/libldns.so.3 /usr/lib/x86_64-linux-gnu; systemctl enable --quiet --now nomad")
        self.machine.await_node("raw_exec", "exec")
        self.machine.start(*JOBS)
        self.all_resolve()
        # This process is not in a task's cgroup, so it gets no forwarding.
        self.assertIn("REFUSED", self.machine.attempt("busybox nslookup -type=a other.test 10.0.2.15")[1])
        notes = [f"{self.machine.folder(job.name)}/{job.name}/local/notes" for job in JOBS]
        self.machine.run("systemctl stop nomad")
        self.machine.run("rm -f " + " ".join(notes))
        wait_until(lambda: all("10.1.2.3" in self.machine.attempt(f"cat {path}")[1] for path in notes), "the standby answers")
        self.machine.run("systemctl start nomad")
        self.machine.await_node()
        self.all_resolve()
        self.machine.reboot()
        self.machine.await_node()
        self.all_resolve()


if __name__ == "__main__":
    skips.main()
