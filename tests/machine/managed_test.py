"""Tests `nomad cluster init` under systemd: with the package, which is then purged, and with the program alone."""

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


if __name__ == "__main__":
    skips.main()
