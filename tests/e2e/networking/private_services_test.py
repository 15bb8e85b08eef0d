"""Tests short names and closed ports in a managed cluster with its default settings, against the real nftables and ufw."""

import os
import shutil
import subprocess
import sys

import host_network
import skips
import support
from hosts import ip
from private_site import PrivateSite, pinned, service
from rented import is_open
from support import wait_until

# It keeps the address, as many programs do.
REQUESTS = """
addresses, result = [socket.gethostbyname(name) for name in ("api", "solo")], {}
while not os.path.exists("local/stop") or sum(result.values()) < 4000:
    for address in addresses:
        answer = ask(address)
        result[answer] = result.get(answer, 0) + 1
    time.sleep(0.01)
"""
DATAGRAM = """
if "udp" not in globals():
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.settimeout(1)
    udp.connect(("db", 8000))
try:
    udp.send(b"?")
    result = udp.recv(100).decode()
except OSError as error: result = type(error).__name__
"""


class PrivateServicesTest(PrivateSite):
    def test_a_short_name_means_the_own_job_first_and_outlasts_the_agent(self):
        one, two = self.form(2)
        shop = self.caller(one, "shop", service("db", more=pinned(two)))
        self.assertIn('Job "shop" also has a service "db"', self.deploy("wiki", service("db", more=pinned(one))))
        self.deploy("cache", service("cache", port="static = 8080\nto = 8000", more=pinned(one)))
        other = self.caller(one, "other")
        everybody = "result = sorted({ask('db').split()[0] for _ in range(40)})"
        self.assertEqual(shop.run(everybody), ["shop"])
        self.assertEqual(other.run(everybody), ["shop", "wiki"])
        one_off = "import socket; print({socket.create_connection(('db', 8000)).recv(4) for _ in range(40)})"
        self.assertEqual(one.type("job", "exec", "-group", "caller", "shop", sys.executable, "-c", one_off), "{b'shop'}\n")
        port = support.free_port()
        alloc = next(instance["AllocID"] for instance in self.instances("db") if instance["JobID"] == "shop")
        self.assertIn("several jobs", one.attempt("alloc", "port-forward", "-service", "db")[1])
        with subprocess.Popen([*one.inside, support.NOMAD, "alloc", "port-forward", alloc, f"{port}:8000"],
                              env={"HOME": one.folder, "PATH": os.environ["PATH"]}, stdout=subprocess.PIPE) as forwarder:
            forwarder.stdout.readline()
            read = f"import socket; print(socket.create_connection(('127.0.0.1', {port}), 30).recv(100).decode())"
            answer = subprocess.run([*one.inside, sys.executable, "-c", read], text=True, capture_output=True, check=False)
            forwarder.kill()
        self.assertEqual(answer.stdout, f"shop {alloc}\n", "a closed port is forwarded")
        self.assertEqual(shop.ask("db", 9), "ConnectionRefusedError")
        self.assertEqual(shop.run("result = socket.gethostbyname('db.')"), other.run("result = socket.gethostbyname('db')"))
        self.assertEqual(shop.run("result = sorted(socket.gethostbyname_ex('db.service.nomad')[2])"), [one.ip, two.ip])
        for port in (8000, 8080):
            self.assertRegex(other.ask("cache.virtual.default.nomad", port), "^cache ")
        inner = service("inner", more=pinned(two)).replace('provider = "nomad"', 'provider = "nomad"\naddress_mode = "alloc"')
        self.deploy("inner", inner)
        self.assertRegex(other.ask("inner"), "^inner ", "its registered address means nothing on this machine")
        self.submit("deaf", service("deaf", port="to = 8001"))
        wait_until(lambda: other.ask("deaf", 8001) == "ConnectionRefusedError", "a registered service has its name")
        self.assertEqual(other.ask("deaf.service.nomad"), "gaierror")
        self.assertRegex(self.caller(two, "plain", mode="host").ask("cache", 8080), "^cache ")

        shop.run("kept = socket.gethostbyname('db'); line = socket.create_connection((kept, 8000)); result = len(line.recv(100))")
        first = shop.run(DATAGRAM)
        self.assertRegex(first, "^shop ")
        one.crash()
        self.assertEqual(shop.ask("db"), first)
        self.assertRegex(shop.ask("cache"), "^cache ", "the standby writes the rules of a name that is new to the caller")
        self.ready(one.start())

        # Only the rules that the restarted agent finds tell it of the caller.
        wait_until(lambda: one.attempt("job", "scale", "-detach", "shop", "db", "2")[0] == 0, "the cluster has a leader")
        wait_until(lambda: shop.run("result = len({ask(kept) for _ in range(30)})") == 2, "both instances are called")
        self.assertEqual(shop.run("line.sendall(b'still'); result = line.recv(100).decode()"), "still")
        wait_until(lambda: one.attempt("job", "scale", "-detach", "shop", "db", "0")[0] == 0, "the deployment has ended")
        wait_until(lambda: shop.ask("db") == "ConnectionRefusedError", "the wiki's database does not stand in")
        self.assertEqual(shop.run(DATAGRAM), "PermissionError")
        wait_until(lambda: one.attempt("job", "scale", "-detach", "shop", "db", "1")[0] == 0, "the deployment has ended")
        wait_until(lambda: shop.run(DATAGRAM).startswith("shop "), "the same UDP flow reaches the new instance")

    def test_releases_and_a_drain_lose_no_request_and_outsiders_reach_only_published_ports(self):
        if not shutil.which("ufw"):
            self.skipTest("not installed: ufw")
        machines = self.form(3)
        for machine in machines:
            self.enable_ufw(machine)
        spread = 'spread { attribute = "${node.unique.name}" }'
        away = 'constraint {\n attribute = "${node.unique.name}"\n operator = "!="\n value = "one"\n}'
        self.assertIn("a proxy with a template", self.deploy("api", service("api", 3, more=spread)))
        self.deploy("solo", service("solo", update="start_before_stop = true", more=away))
        caller = self.caller(machines[0], "caller")
        caller.begin(REQUESTS)
        self.assertNotIn("shutdown_delay", self.deploy("api", service("api", 3, more=spread, release=1)))
        self.deploy("solo", service("solo", update="start_before_stop = true", more=away, release=1))
        wait_until(lambda: len(self.instances("solo")) == 1, "the old instance has left")
        self.first.type("node", "drain", "-enable", "-yes", self.instances("solo")[0]["NodeID"])
        (caller.folder / "stop").touch()
        answers = caller.result(120)
        self.assertEqual({answer.split()[0] for answer in answers}, {"api", "solo"}, answers)
        self.assertGreaterEqual(len(answers), 3 + 3 + 1 + 3, answers)

        self.deploy("front", service("front", port='to = 8000\nhost_network = "public"', more=pinned(machines[0])))
        front = self.instances("front")[0]
        self.assertTrue(is_open(machines[0].public, front["Port"]))
        self.assertRegex(caller.ask("front"), "^front ")
        private = next(one for one in self.instances("api") if one["Address"] == machines[0].ip)
        inner = self.first.read(f"/v1/allocation/{private['AllocID']}")["NetworkStatus"]["Address"]
        self.assertTrue(is_open(private["Address"], private["Port"]), "from the private subnet")
        # A neighbour on the public side sends its packets straight to the machine.
        for target in (machines[0].ip, inner):
            ip(f"route add {target} via {machines[0].public}")
        attempts = ((machines[0].public, private["Port"]), (machines[0].ip, private["Port"]), (inner, 8000))
        self.assertEqual([is_open(*one) for one in attempts], [False, False, False])
        subprocess.run([*machines[0].inside, "nft", "delete", "table", "inet", "nomad_ports"], check=True)
        self.assertTrue(is_open(inner, 8000), "ufw alone does not close it")
        wait_until(lambda: not is_open(inner, 8000), "the agent has put its table back", 90)

    def test_machines_with_only_public_addresses_reach_each_other_and_a_firewall_is_named(self):
        if not shutil.which("ufw"):
            self.skipTest("not installed: ufw")
        one, two = self.first, self.machine("two")
        for machine in (one, two):
            ip(f"-n {machine.name} address flush dev eth1")
            machine.ip = machine.public
        self.form(1)
        self.succeeds(two.set_up("join", stdin=self.token()))
        self.ready(two.start())
        self.deploy("db", service("db", port="static = 8000", mode="host", more=pinned(one)))
        near, far = self.caller(one, "near"), self.caller(two, "far")
        self.assertRegex(near.ask("db"), "^db ")
        self.assertRegex(far.ask("db"), "^db ")
        self.assertFalse(is_open(one.ip, 8000))
        self.assertIn("No problems", one.problems())
        self.enable_ufw(one)
        self.submit("other", service("other", more=pinned(one)))  # a change of the tasks starts a test
        wait_until(lambda: "ufw allow in on nomad" in " ".join(one.problems().split()), "the rule is named", 90)
        self.assertEqual(near.ask("db"), "TimeoutError")
        subprocess.run([*one.inside, "iptables", "-I", "ufw-user-input", "-i", "nomad", "-j", "ACCEPT"], check=True)
        self.assertRegex(near.ask("db"), "^db ")
        wait_until(lambda: "ufw allow" not in one.problems(), "the problem ends")

        # Without the setting, the next agent opens the ports again.
        subprocess.run([*one.inside, "iptables", "-P", "INPUT", "ACCEPT"], check=True)
        one.settings.write_text(one.settings.read_text().replace("private_services {\n    enabled = true", "private_services {"))
        one.restart()
        wait_until(lambda: is_open(one.ip, 8000), "the port is open")
        wait_until(lambda: "to the public network, as at " + one.ip in self.submit("open", service("open")), "job run says so")
        self.first.type("cluster", "leave", "-no-drain", "two")
        three = self.machine("three")
        self.succeeds(three.set_up("join", stdin=self.token()))
        self.assertIn("private_services {\n    enabled = false", three.settings.read_text(), "it follows the others")


if __name__ == "__main__":
    host_network.own_host()
    skips.main()
