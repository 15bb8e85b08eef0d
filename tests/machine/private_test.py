"""Tests short names and closed ports beside the real ufw, Docker and Podman, before and after a reboot."""

import pathlib

import machine
import skips
from guest import wait_until
from machine import Job
from managed_test import ManagedMachine

SERVE = "trap exit TERM; cd $NOMAD_TASK_DIR; echo hello >index.html; busybox httpd -f -p 8080 & wait"
CALL = "trap exit TERM; while sleep 2; do busybox wget -q -O - http://web:8080/ >>$NOMAD_TASK_DIR/notes; done"
# A host on a public network, which can send to the machine's own address.
OUTSIDER = """ip() { /usr/bin/ip "$@"; }  # not the one of BusyBox
ip netns add out; ip link add out type veth peer name eth0 netns out
ip address add 203.0.113.1/24 dev out; ip link set out up
ip -n out address add 203.0.113.2/24 dev eth0; ip -n out link set eth0 up; ip -n out route add default via 203.0.113.1"""


def web(name, port, network):
    return Job(name, "docker", SERVE, group=f'restart {{ delay = "1s" }}\nnetwork {{\n mode = "bridge"\n'
               f'port "p" {{\n static = {port}\n to = 8080\n host_network = "{network}"\n}}\n}}\n'
               f'service {{\n name = "{name}"\n provider = "nomad"\n port = "p"\n}}')


CALLERS = (Job("docker", "docker", CALL), Job("podman", "podman", CALL),
           Job("bridged", "exec", CALL, group='network { mode = "bridge" }'))


class PrivateTest(machine.TestCase):
    machine_type = ManagedMachine
    files = {"libldns.so.3": pathlib.Path("/usr/lib/x86_64-linux-gnu/libldns.so.3").resolve()}

    def all_holds(self):
        for name in (job.name for job in CALLERS):
            self.machine.await_status(name, "running")
            self.machine.run(f"rm -f {self.machine.folder(name)}/{name}/local/notes")
            wait_until(lambda job=name: "hello" in self.machine.notes(job),
                       lambda job=name: f"{job} is served: {self.machine.journal()}")
        self.machine.run(OUTSIDER)

        def fetch(port):
            return self.machine.attempt(f"/usr/bin/ip netns exec out curl -s -m 10 http://10.0.2.15:{port}/")[1]
        wait_until(lambda: fetch(8001) == "hello", "the published port answers")
        self.assertEqual(fetch(8000), "")

    def test_callers_are_served_and_outsiders_are_not(self):
        self.machine.run("cp /payload/libldns.so.3 /usr/lib/x86_64-linux-gnu; ufw allow from 10.0.2.0/24; ufw --force enable")
        for engine in ("docker", "podman"):
            self.machine.add_engine(engine)
        self.assertNotIn("Warning", self.machine.run("nomad cluster init"))
        self.machine.await_node("docker", "podman", "exec")
        self.machine.start(web("web", 8000, "default"), web("front", 8001, "public"), *CALLERS)
        for bridge in ("docker0", "podman0"):
            rule = f"ufw allow in on {bridge}"
            wait_until(lambda wanted=rule: wanted in " ".join(self.machine.attempt("nomad operator problems")[1].split()), rule)
            self.machine.run(rule)
        self.all_holds()
        self.machine.reboot()
        self.machine.await_node("docker", "podman", "exec")
        self.assertIn("Status: active", self.machine.run("ufw status"))
        self.all_holds()


if __name__ == "__main__":
    skips.main()
