"""Queries a client's DNS server with dig, glibc and BusyBox, from the host and from tasks."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import signal
import socket
import struct
import subprocess
import threading
from typing import Any

import dns_host
import docker_engine
import podman_engine
import skips
import support
from dns_host import ADDRESS, OUTSIDE
from drivers.drivers_alike_test import job, task
from host_network import own_host
from support import wait_until

# The first command runs at once, possibly before the engine has reported the container's address.
LOOK = ("busybox nslookup -type=a web.service.nomad; busybox nslookup -type=a example.test; "
        "getent hosts web.service.nomad | sed s/^/glibc=/; cat /etc/resolv.conf; echo end")
PORT = 'network {\n port "http" {}\n}\n'


def service(name: str, address: str, more: str = "") -> str:
    return f'service {{\n name = "{name}"\n provider = "nomad"\n port = "http"\n address = "{address}"\n {more}\n}}\n'


def dig(words: str) -> str:
    return subprocess.run(["dig", "-r", f"@{ADDRESS}", *words.split()], stdout=subprocess.PIPE, text=True).stdout


def short(words: str) -> list[str]:
    return sorted(dig("+short " + words).splitlines())


def standbys() -> list[support.Process]:
    return [support.Process(pid) for pid in os.listdir("/proc") if pid.isdigit() and b"__dns" in support.command_line_of(pid)]


class DnsTest(support.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        registry = podman_engine.Registry()
        registry.publish("library/busybox:1")
        podman_engine.prepare_host(registry)
        dns_host.prepare()

    def setUp(self) -> None:
        super().setUp()
        wait_until(lambda: not standbys(), "the standby of a deleted client has ended")

    def begin(self, dns: str = "", more: str = "") -> None:
        os.chmod(self.folder, 0o755)
        self.server = self.agent("server", "server {\n enabled = true\n bootstrap_expect = 1\n}\n" + more)
        self.client = self.agent("client", f"""
client {{
  enabled           = true
  servers           = ["127.0.0.1:{self.server.rpc}"]
  cpu_total_compute = 10000
  dns {{
    enabled = true
    {dns}
  }}
}}
{more}""")
        wait_until(self.server.start().answers().leader, "there is a leader")
        if more.startswith("acl"):
            self.client.token = self.server.token = self.server.request("POST", "/v1/acl/bootstrap").json()["SecretID"]
        self.client.start().answers()
        self.server.node_is("client", "ready")
        self.web = self.offer("web", service("web", "10.1.0.1", 'tags = ["Blue", "v1.2"]'))

    def offer(self, name: str, services: str) -> Any:
        self.run_job(self.server, name, group=PORT + services)
        return self.server.running(name)[0]

    def inside(self, alloc: Any, script: str, name: str = "main") -> str:
        _, output, errors = self.server.nomad("alloc", "exec", "-i=false", "-t=false", "-namespace", alloc["Namespace"],
                                              "-task", name, alloc["ID"], "/bin/sh", "-c", script)
        return str(output + errors)

    def test_records_and_negative_answers(self) -> None:
        self.begin('ttl = "3s"')
        self.offer("six", service("web", "fd00::1") + service("MixedCase", "db.example.test"))
        port = self.alloc(self.server, self.web)["AllocatedResources"]["Shared"]["Ports"][0]["Value"]
        wait_until(lambda: short("web.service.nomad AAAA") == ["fd00::1"], "the second instance is named")
        for name in ("web.service.nomad", "+tcp web.service.default.nomad", "+noedns bLUE.web.service.nomad",
                     "v1.2.web.service.nomad", "0a010001.addr.nomad"):
            self.assertEqual(short(name), ["10.1.0.1"], name)
        self.assertEqual(short("_web._blue.service.nomad SRV"), [f"1 1 {port} 0a010001.addr.nomad."])
        self.assertRegex(dig("_web._tcp.service.nomad SRV"), r"(?s)ANSWER: 2,.*addr.nomad.\s+3\s+IN\s+AAAA\s+fd00::1")
        self.assertEqual(short("nomad NS"), ["nomad."])
        self.assertRegex(dig("wEb.SerVice.NOMAD"), r"(?s)flags: qr aa.*wEb.SerVice.NOMAD.\s+3\s+IN\s+A\s+10.1.0.1")
        wait_until(lambda: "db.example.test." in dig("mixedcase.service.nomad SRV"), "a name in another case is found")
        for status, names in (("NXDOMAIN", ["no.service.nomad", "red.web.service.nomad", "web.service.other.nomad",
                                            "web.service.*.nomad", "0a01.addr.nomad"]),
                              ("NOERROR", ["blue.web.service.nomad AAAA", "web.service.nomad MX", "service.nomad",
                                           "_tcp.service.nomad", "default.nomad", "2.web.service.nomad"])):
            for name in names:
                self.assertRegex(dig(name), rf"(?s)status: {status}.*ANSWER: 0,.*\nnomad.\s+3\s+IN\s+SOA.* 3\n")
        for words, status in (("+edns=1 +noednsneg nomad", "BADVERS"), ("+opcode=5 nomad", "NOTIMP"),
                              ("+header-only nomad", "FORMERR"), ("version.bind TXT CH", "REFUSED")):
            self.assertIn("status: " + status, dig(words))
        self.server.nomad("job", "stop", "-detach", "six")
        wait_until(lambda: short("web.service.nomad AAAA") == [], "the stopped instance is gone")
        self.assertIn("nomad.client.dns.queries", self.client.get("/v1/metrics").text())
        for agent in (self.server, self.client):
            maps = pathlib.Path(f"/proc/{agent.process.pid}/maps").read_text()
            self.assertEqual("libldns" in maps, agent is self.client)

    def test_large_answers_and_malformed_queries(self) -> None:
        self.begin()
        groups = "".join(f'port "p{n}" {{}}\n' for n in range(40))
        services = "".join(service("many", f"10.2.0.{n}").replace("http", f"p{n}") for n in range(40))
        self.run_job(self.server, "many", group=f"network {{\n{groups}}}\n{services}")
        wait_until(lambda: len(short("+ignore many.service.nomad")) == 40, "all addresses fit with EDNS")
        self.assertRegex(dig("+noedns +ignore many.service.nomad"), r"flags: qr aa tc.*ANSWER: 29,")
        self.assertIn(" tc ", dig("+bufsize=1232 +ignore many.service.nomad SRV"))
        self.assertIn("ANSWER: 40, AUTHORITY: 0, ADDITIONAL: 41", dig("+bufsize=8192 +ignore many.service.nomad SRV"))
        self.assertEqual(len(short("many.service.nomad SRV")), 40)
        good = dns_host.query("web.service.nomad")
        with socket.socket(type=socket.SOCK_DGRAM) as udp:
            udp.settimeout(support.PATIENCE)
            udp.connect((ADDRESS, 53))
            for ignored in (b"", good[:11], b"\0\1\x80" + good[3:]):
                udp.send(ignored)
            for bad in (good[:20], good[:12] + b"\xc0\x0c\0\1\0\1", good[:5] + b"\2" + good[6:]):
                udp.send(bad)
                self.assertEqual(udp.recv(512), b"\0\7\x81\1" + bytes(8))
        with socket.create_connection((ADDRESS, 53), support.PATIENCE) as tcp, tcp.makefile("rb") as responses:
            tcp.sendall((struct.pack(">H", len(good)) + good) * 100)
            tcp.shutdown(socket.SHUT_WR)
            self.assertEqual(responses.read().count(socket.inet_aton("10.1.0.1")), 100)

    def test_an_instance_is_named_only_while_its_check_passes(self) -> None:
        self.begin()
        check = 'check {\n type = "tcp"\n interval = "1s"\n timeout = "1s"\n}'
        alloc = self.offer("db", service("db", ADDRESS, check))
        port = self.alloc(self.server, alloc)["AllocatedResources"]["Shared"]["Ports"][0]["Value"]
        self.assertIn("NXDOMAIN", dig("db.service.nomad"))
        with socket.create_server((ADDRESS, port)):
            wait_until(lambda: short("db.service.nomad") == [ADDRESS], "the instance is named")
        wait_until(lambda: "NXDOMAIN" in dig("db.service.nomad"), "the instance is gone")

    def test_only_tasks_get_forwarding_and_with_acls_services(self) -> None:
        self.begin(f'recursors = ["127.0.0.54:5353", "{dns_host.STUB}"]\n allow_from = ["10.77.0.3"]',
                   "acl {\n enabled = true\n}\n")
        for address in ("10.77.0.2", "10.77.0.3"):
            subprocess.run(["ip", "address", "add", address, "dev", "eth1"], check=True)
        for words in ("web.service.nomad", "+tcp web.service.nomad", "-b 10.77.0.2 web.service.nomad", "secret.test",
                      "+tcp secret.test", "-b 10.77.0.2 secret.test", "-b 10.77.0.3 secret.test"):
            self.assertIn("status: REFUSED", dig(words))
        self.assertNotIn(b"secret", b"".join(dns_host.asked))
        wait_until(lambda: short("-b 10.77.0.3 web.service.nomad") == ["10.1.0.1"], "an allowed address is served")
        self.assertEqual(self.inside(self.web, f"dig @{ADDRESS} +short a.test large.test").split(), [OUTSIDE] * 2)
        self.assertRegex(self.inside(self.web, f"dig @{ADDRESS} broken.test a.invalid"), "(?s)SERVFAIL.*NXDOMAIN")

        self.server.nomad("namespace", "apply", "team")
        self.run_job(self.server, "own", more='namespace = "team"', group=PORT + service("web", "10.3.0.1"),
                     task="identity { env = true }")
        own = wait_until(lambda: self.server.read("/v1/allocations?namespace=team"), "the job is placed")[0]
        both = f"dig @{ADDRESS} +short web.service.nomad web.service.default.nomad"
        wait_until(lambda: self.inside(own, both).split() == ["10.3.0.1", "10.1.0.1"], "both namespaces resolve")
        # All tasks share one copy, which is right only while the API lets any identity read any namespace's services.
        self.client.token = self.inside(own, "echo $NOMAD_TOKEN").strip()
        self.assertEqual(self.client.read("/v1/service/web?namespace=default")[0]["Address"], "10.1.0.1")
        self.server.nomad("job", "stop", "-detach", "web")
        wait_until(lambda: self.inside(own, both).split() == ["10.3.0.1"], "the client reads with another identity")

    def test_tasks_resolve_without_servers_and_after_a_restart(self) -> None:
        self.begin()
        loop = "while sleep 0.2; do getent hosts $(cat name) > new; mv new found; done"
        folders = {}
        for mode in ("host", "bridge"):
            self.run_job(self.server, mode, script=loop, group=f'network {{ mode = "{mode}" }}')
            folders[mode] = pathlib.Path(self.client.data, "alloc", self.server.running(mode)[0]["ID"], "main")

        def resolves(mode: str, name: str, address: str) -> None:
            (folders[mode] / "name").write_text(name)
            wait_until(lambda: address in (folders[mode] / "found").read_text(), f"{name} resolves in mode {mode}")

        stored = pathlib.Path(self.client.data, "client", "dns-services")
        wait_until(lambda: "10.1.0.1" in stored.read_text(), "a service that nobody asked for is stored")
        first, = standbys()
        first.kill()
        second, = wait_until(lambda: [one for one in standbys() if one != first], "the standby is replaced")
        self.client.answers()
        self.server.crash()
        self.client.crash()
        dns_host.write_stub_file()
        for mode in folders:
            resolves(mode, "web.service.nomad", "10.1.0.1")
            resolves(mode, "example.test", OUTSIDE)
        self.assertIn("NXDOMAIN", dig("unknown.service.nomad"))
        self.assertIn("REFUSED", dig("example.test"))
        second.kill()  # so that the next agent has only the disk
        wait_until(lambda: not second.lives(), "the standby has ended")
        self.client.start().answers()
        for mode in folders:
            resolves(mode, "web.service.nomad", "10.1.0.1")
        self.assertIn("NXDOMAIN", dig("unknown.service.nomad"))

    def test_no_look_up_fails_while_the_agent_restarts_without_a_stored_copy(self) -> None:
        self.begin(more="acl {\n enabled = true\n}\n")
        self.server.nomad("namespace", "apply", "team")
        # The tags make the copy larger than one message between the agent and its standby.
        tags = f"tags = {json.dumps([f'{number:060}' for number in range(200)])}"
        ask = f"dig @{ADDRESS} +tries=1 +time=60 +short web.service.nomad"
        loop = f"while sleep 0.02; do {ask} | grep . || echo failed; done >> found"
        self.run_job(self.server, "own", script=loop, more='namespace = "team"', group=PORT + service("web", "10.3.0.1", tags))
        own = wait_until(lambda: self.server.read("/v1/allocations?namespace=team"), "the job is placed")[0]
        found = pathlib.Path(self.client.data, "alloc", own["ID"], "main", "found")

        def resolves_again() -> None:
            count = wait_until(lambda: found.read_text().count("10.3.0.1"), "the task has resolved its service")
            wait_until(lambda: found.read_text().count("10.3.0.1") > count + 5, "the task goes on resolving")

        resolves_again()
        before = len(found.read_text().splitlines())
        self.server.crash()
        for _ in range(2):
            standby, = standbys()
            self.client.signal(signal.SIGTERM)
            self.client.ended()
            pathlib.Path(self.client.data, "client", "dns-services").unlink(missing_ok=True)
            resolves_again()
            self.assertIn("REFUSED", dig("web.service.nomad"))
            self.client.start()
            wait_until(lambda: not standby.lives(), "the standby has handed its sockets over")
            resolves_again()
        self.assertEqual(set(found.read_text().splitlines()[before:]), {"10.3.0.1"})

    def test_the_last_instance_keeps_its_name_while_its_node_is_down(self) -> None:
        self.begin()
        other = self.agent("other", f'client {{\n enabled = true\n servers = ["127.0.0.1:{self.server.rpc}"]\n}}\n')
        other.start().answers()
        self.server.node_is("other", "ready")
        there = 'constraint {\n attribute = "${node.unique.name}"\n value = "other"\n}\n'
        self.offer("db", there + service("db", "10.1.0.2"))
        wait_until(lambda: short("db.service.nomad") == ["10.1.0.2"], "the instance is named")
        other.crash()
        wait_until(lambda: self.server.read("/v1/service/db") == [], "the servers have given it up", timeout=120)
        self.client.crash()
        for standby in standbys():
            standby.kill()
        pathlib.Path(self.client.data, "client", "dns-services").unlink(missing_ok=True)
        self.client.start().answers()
        wait_until(lambda: short("db.service.nomad") == ["10.1.0.2"], "even a client without a copy names it")
        self.server.nomad("job", "stop", "-detach", "db")
        wait_until(lambda: "NXDOMAIN" in dig("db.service.nomad"), "the name has ended with its job")

    def test_a_task_can_neither_see_nor_take_the_handover(self) -> None:
        with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as squatter:
            squatter.bind(f"\0nomad-dns/{ADDRESS}:53/0/")  # the name of release 0.5.0
            squatter.listen()
            squatter.setblocking(False)
            self.begin()
            as_root = task("exec", 'command = "/bin/sleep"\n args = ["3600"]', 'user = "root"')
            self.run_job(self.server, "root", job("root", as_root))
            self.run_job(self.server, "bridge", group='network { mode = "bridge" }')
            self.server.running("bridge")
            alloc = self.server.running("root")[0]
            folder = pathlib.Path(self.client.data, "client", "dns-handover")
            seen = self.inside(alloc, f"id -u; ls {folder}; cat /proc/net/unix", "exec")
            self.assertRegex(seen, r"(?s)^0\n.*No such file")
            self.assertEqual([line.split()[-1] for line in seen.splitlines() if " @" in line], [f"@nomad-dns/{ADDRESS}:53/0/"])
            self.assertEqual((folder.stat().st_mode & 0o777, len(os.listdir(folder))), (0o700, 2))
            self.client.crash()
            self.client.start().answers()
            wait_until(lambda: short("web.service.nomad") == ["10.1.0.1"], "the next agent has the port")
            self.assertRaises(BlockingIOError, squatter.accept)
        self.server.nomad("job", "stop", "-detach", "bridge")
        wait_until(lambda: len(os.listdir(folder)) == 1, "the socket of the stopped group is removed")

    def test_a_port_in_use_is_a_problem_until_it_is_free(self) -> None:
        def problems() -> str:
            return str(self.server.nomad("operator", "problems")[1])

        # It also offers sockets of another address, as a standby of release 0.5.0 would offer the right ones.
        with (socket.socket(type=socket.SOCK_DGRAM) as other, socket.socket(type=socket.SOCK_DGRAM) as udp,
              socket.create_server(("127.0.0.1", 0)) as tcp, socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as squatter):
            other.bind((ADDRESS, 53))
            squatter.bind(f"\0nomad-dns/{ADDRESS}:53/0/")
            squatter.listen()

            def offer() -> None:
                with squatter.accept()[0] as agent:
                    socket.send_fds(agent, [b"1"], [udp.fileno(), tcp.fileno(), squatter.fileno()])

            threading.Thread(target=offer, daemon=True).start()
            self.begin()
            wait_until(lambda: f"{ADDRESS}:53: bind: address already in use" in problems(), "the problem names the cause")
            self.assertEqual(self.client.output().count("failed to start the DNS server"), 1)
        wait_until(lambda: short("web.service.nomad") == ["10.1.0.1"], "the agent has got the port")
        wait_until(lambda: "No problems" in problems(), "the problem is resolved")

    def test_a_standby_does_not_keep_a_port_that_it_cannot_give_back(self) -> None:
        self.begin()
        folder = pathlib.Path(self.client.data, "client", "dns-handover")
        standby, = wait_until(standbys, "there is a standby")
        self.client.crash()
        shutil.rmtree(folder)
        wait_until(lambda: not standby.lives(), "the standby has ended")
        folder.write_text("not a folder")
        for life in (1, 2):
            self.client.start().answers()
            wait_until(lambda: short("web.service.nomad") == ["10.1.0.1"], "the agent has the port")
            wait_until(lambda: self.client.output().count("will not be forwarded while") == life, "the agent warns")
            self.client.crash()

    def test_containers_keep_the_name_servers_of_their_engine(self) -> None:
        engine = self.enterContext(docker_engine.Engine(json.dumps({"dns": [dns_host.ENGINES], "dns-search": ["engine"]})))
        self.addCleanup(lambda: self.client.crash())
        self.begin(more=f'plugin "docker" {{\n config {{\n endpoint = "{engine.endpoint}"\n'
                        f'infra_image = "{engine.image}"\n}}\n}}\n')
        config = f'image = "{engine.image}"\n command = "/bin/sh"\n args = ["-c", "nslookup -type=a db; true"]'
        for mode in ("host", "bridge"):
            self.run_job(self.server, mode, job(mode, f'network {{ mode = "{mode}" }}{task("docker", config)}', "batch"))
            self.assertIn(OUTSIDE, self.server.logs(self.server.in_state(mode, "complete")[0], "-task", "docker"))
        self.assertIn("NXDOMAIN", self.inside(self.web, "dig db.engine"))

    def test_raw_exec_shares_all_mounts_with_the_host_except_resolv_conf(self) -> None:
        self.begin()
        self.assertEqual(self.inside(self.web, "mkdir /etc/own && mount -t tmpfs own /etc/own && cat /etc/resolv.conf"),
                         f"nameserver {ADDRESS}\noptions edns0 rotate\n")
        subprocess.run(["umount", "/etc/own"], check=True)
        self.assertNotIn(ADDRESS, pathlib.Path("/etc/resolv.conf").read_text())

    def test_each_driver_resolves_in_each_network_mode(self) -> None:
        engine = self.enterContext(docker_engine.Engine())
        engine.call("POST", "/networks/create", {"Name": "named"})
        podman = podman_engine.Service(rootless=False)
        podman.start()
        self.addCleanup(podman_engine.remove_control_groups)
        self.addCleanup(podman.close)
        self.addCleanup(lambda: self.client.crash())
        self.begin(more=f"""acl {{ enabled = true }}
plugin "nomad-driver-podman" {{}}
plugin "docker" {{
  config {{
    endpoint    = "{engine.endpoint}"
    infra_image = "{engine.image}"
  }}
}}
""")
        images = {"docker": f'image = "{engine.image}"\n', "podman": 'image = "docker.io/library/busybox:1"\n'}
        drivers = ["raw_exec", "exec", *images]
        cases = [(mode, f'mode = "{mode}"', drivers, "") for mode in ("host", "bridge", "none")] + [
            ("engine-host", "", list(images), 'network_mode = "host"'),
            ("named", "", ["docker"], 'network_mode = "named"\n dns_servers = ["${attr.unique.dns.address}"]'),
            ("port", 'mode = "bridge"\n port "dns" { to = 53 }', ["exec"], ""),
            ("search", 'dns { searches = ["service.nomad"] }', ["exec"], ""),
            ("own", f'dns {{ servers = ["{dns_host.STUB}"] }}', ["raw_exec", "exec"], "")]
        for name, network, used, more in cases:
            script = LOOK.replace("hosts web.service.nomad", "hosts web") if name == "search" else LOOK
            config = f'command = "/bin/sh"\n args = ["-c", {json.dumps(script)}]\n{more}'
            tasks = "".join(task(driver, images.get(driver, "") + config) for driver in used)
            self.run_job(self.server, name, job(name, f"network {{\n{network}\n}}{tasks}", "batch"))
            alloc = self.server.in_state(name, "complete")[0]
            for driver in used:
                with self.subTest(name=name, driver=driver):
                    said = self.server.logs(alloc, "-task", driver)
                    self.assertEqual("Address: 10.1.0.1" in said, name != "own", said)
                    self.assertEqual("glibc=10.1.0.1" in said, name != "own" and driver not in images, said)
                    self.assertEqual("nameserver 127.0.0.153" in said, name in ("bridge", "none"), said)
                    if name != "own":
                        self.assertEqual(OUTSIDE in said, name != "none", said)

    def test_bad_settings_stop_the_agent(self) -> None:
        for number, (setting, message) in enumerate((
                ('address = "0.0.0.0"', "client.dns.address must be"), ('domain = "a..b"', "client.dns.domain must be"),
                ("port = 70000", "client.dns.port must be"), ('ttl = "1500ms"', "client.dns.ttl must be"),
                ('recursors = ["ns.test"]', "client.dns.recursors must be"),
                ('allow_from = ["10.0.0.0/33"]', "client.dns.allow_from must be"))):
            agent = self.agent(f"bad{number}", f"client {{\n dns {{\n enabled = true\n {setting}\n}}\n}}\n", dev=True)
            self.assertEqual(agent.start().ended(), 1)
            self.assertIn(message, agent.output())


if __name__ == "__main__":
    own_host()
    if reason := docker_engine.missing() or podman_engine.missing() or ("" if shutil.which("dig") else "not installed: dig"):
        skips.skip_all(reason)
    skips.main()
