"""Tests `nomad cluster init` under systemd: with the package, which is then purged, and with the program alone.

Another machine reboots with a new address and a late network.
"""

import json
import pathlib
import shlex

import machine
import skips
from guest import wait_until
from machine import IMAGE, SETTINGS, Job, graceful

ENGINES = ("docker", "podman")
VOLUME = """type = "host"
name = "data"
plugin_id = "mkdir"
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}"""

# The cluster's network. QEMU's own carries the test's commands, so it has to stay as it is.
LAN = """[Unit]
After=nomad.service
[Service]
ExecStart=/bin/sh -c 'sleep 20; ip link add lan up type bridge; ip address add %s/24 dev lan'
[Install]
WantedBy=multi-user.target"""
ASKER = "trap exit TERM; while sleep 2; do busybox nslookup -type=a web.service.nomad >$NOMAD_TASK_DIR/notes; done"


class ManagedMachine(machine.Machine):
    def api(self, path, body=None, method=""):
        """Sends the request with the CLI, through the connection that `init` has saved."""
        command = f"nomad operator api -X {method or ('GET' if body is None else 'POST')} /v1/{path}"
        code, output = self.attempt(command if body is None else f"printf %s {shlex.quote(json.dumps(body))} | {command}")
        return json.loads(output) if code == 0 and output.startswith(("{", "[")) else None


class ManagedTest(machine.TestCase):
    machine_type = ManagedMachine
    files = {"libldns.so.3": pathlib.Path("/usr/lib/x86_64-linux-gnu/libldns.so.3").resolve()}

    def init(self, program):
        output = self.machine.run(f"{program} cluster init")
        self.assertIn("The cluster runs at https://10.0.2.15:4646", output)
        self.assertEqual(output.count("nomad1."), 2)
        return output

    def runs_a_job_across_a_reboot(self):
        self.machine.await_node("exec")
        self.machine.start(graceful("work", "exec"))
        self.machine.await_run("work", 1)
        authority = self.machine.run("nomad cluster ca show")
        self.machine.reboot()
        self.machine.await_node("exec")
        self.assertEqual(self.machine.await_run("work", 2), ["began", "stopped", "began"])
        self.assertEqual(self.machine.run("nomad cluster ca show | tee /tmp/ca.pem"), authority)
        self.assertIn("Permission denied", self.machine.run("curl -sS --cacert /tmp/ca.pem https://10.0.2.15:4646/v1/jobs"))

    def test_1_init_with_the_package(self):
        self.machine.run("cp /payload/libldns.so.3 /usr/lib/x86_64-linux-gnu; cp /usr/bin/nomad /root/download")
        output = self.init("nomad")
        self.assertNotIn("Warning", output)
        self.assertNotIn("/etc/systemd", output)
        self.runs_a_job_across_a_reboot()

    def test_2_a_purge_removes_containers_and_keeps_volumes_and_backups(self):
        for engine in ENGINES:
            self.machine.add_engine(engine)
        self.machine.await_node(*ENGINES)
        self.machine.start(*(Job(engine, engine, f"trap exit TERM; {machine.FOR_EVER}") for engine in ENGINES))
        self.machine.write("/tmp/volume.hcl", VOLUME)
        self.machine.run("nomad volume create /tmp/volume.hcl; cd /var/lib/nomad/host_volumes/*; echo kept >file")
        self.machine.run(f"docker create --name other --label com.hashicorp.nomad.alloc_id=of-another-agent {IMAGE}")
        wait_until(lambda: self.machine.attempt("ls /var/lib/nomad/backups/*.snap")[0] == 0, "there is a backup")

        output = self.machine.run("/usr/bin/dpkg --purge nomad")

        self.assertIn("/var/lib/nomad/backups\n/var/lib/nomad/host_volumes", output)
        self.assertEqual([self.machine.run(engine + " ps --all --format '{{.Names}}'") for engine in ENGINES], ["other", ""])
        self.assertEqual(self.machine.run("cd /var/lib/nomad; ls -A; cat host_volumes/*/file; ls backups/*.snap >/dev/null"),
                         "backups\nhost_volumes\nkept")
        wait_until(lambda: not self.machine.cgroup("work"), "the exec task has ended")
        # What was kept must not make the next installation look like an upgrade.
        self.machine.run("/usr/bin/dpkg -i /payload/nomad.deb; test -f /etc/nomad.d/guards.hcl; /usr/bin/dpkg --purge nomad")

    def test_3_init_with_the_program_alone(self):
        self.machine.run("systemctl disable --quiet --now docker docker.socket podman.socket\n"
                         "rm -r /var/lib/nomad /usr/lib/x86_64-linux-gnu/libldns.so.3")
        self.machine.write("/etc/nomad.d/tests.hcl", SETTINGS)
        output = self.init("/root/download")
        for words in ("Wrote /usr/local/bin/nomad", "Wrote /etc/systemd/system/nomad.service", "libldns3 is not installed"):
            self.assertIn(words, output)
        self.machine.run("rm /root/download")
        self.runs_a_job_across_a_reboot()


class MovedMachineTest(machine.TestCase):
    machine_type = ManagedMachine
    files = ManagedTest.files

    def serves_at(self, address):
        guest = self.machine
        for port in (8001, 8002):
            wait_until(lambda port=port: guest.attempt(f"wget -q -T 5 -O - http://{address}:{port}/")[1] == "hello",
                       lambda: f"the services answer at {address}:\n{guest.journal()}")
            self.assertFalse(guest.answers(port), "the port is open on the other network too")
        wait_until(lambda: f"Address: {address}" in " ".join(guest.notes("asker")), "a task resolves the service")
        # A task that a reboot has interrupted is listed for a while.
        wait_until(lambda: {one["Kind"] for one in json.loads(guest.attempt("nomad operator problems -json")[1])} <= {"restarts"},
                   lambda: "the problems have ended:\n" + guest.attempt("nomad operator problems")[1])

    def test_a_reboot_with_a_new_address_and_a_late_network(self):
        guest = self.machine
        guest.run("cp /payload/libldns.so.3 /usr/lib/x86_64-linux-gnu; sed -i /^addresses/d /etc/nomad.d/tests.hcl\n"
                  "/usr/bin/ip link add lan up type bridge; /usr/bin/ip address add 10.9.0.5/24 dev lan")
        guest.add_engine("docker")
        guest.run("nomad cluster init -advertise 10.9.0.5")
        guest.await_node("exec", "docker")
        web = machine.web("web", "exec", 8001)
        web.group += '\nservice {\n name = "web"\n provider = "nomad"\n port = "http"\n}'
        guest.start(web, machine.web("boxed", "docker", 8002), Job("asker", "raw_exec", ASKER))
        self.serves_at("10.9.0.5")

        guest.write("/etc/systemd/system/lan.service", LAN % "10.9.0.6")
        guest.run("systemctl enable --quiet lan")
        guest.reboot()
        self.serves_at("10.9.0.6")
        self.assertIn("no address for ports yet", guest.run("journalctl -q -b -o cat -u nomad"), "the network was late")


if __name__ == "__main__":
    skips.main()
