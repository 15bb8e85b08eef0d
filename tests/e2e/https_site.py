"""A managed cluster of rented machines, with Pebble as its CA, and a visitor on a host outside it.

    class SiteTest(HttpsSite):
        def test_page(self):
            self.form(3)
            self.enable_ingress()
            ...                                       # run a job with the tag ingress.host=shop.example.test
            self.visitor.await_page("shop.example.test")
            with self.visitor.browsing("shop.example.test") as visits: ...
            self.assertEqual(visits.failures, [])

The file's `__main__` must call host_network.own_host(), so that nothing here reaches a real network.
"""

import concurrent.futures
import contextlib
import ctypes
import dataclasses
import http.client
import itertools
import json
import os
import pathlib
import socket
import ssl
import subprocess
import threading

from hosts import ip
from private_site import PrivateSite
from support import wait_until

CA_ADDRESS = "203.0.113.1"
VISITOR_ADDRESS = "203.0.113.99"
CLONE_NEWNET = 0x40000000


class Pebble:
    """An ACME server that validates on port 80. For it, every name resolves to `address`, unless point() says otherwise."""

    def __init__(self, case, address, lifetime):
        folder = pathlib.Path(case.folder, "pebble")
        folder.mkdir()
        self.directory = f"https://{CA_ADDRESS}:14000/dir"
        self.ca_file, key, config, self.log = (str(folder / name) for name in ("ca.pem", "key.pem", "config.json", "log"))
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=pebble", "-addext", f"subjectAltName=IP:{CA_ADDRESS}", "-keyout", key,
                        "-out", self.ca_file], check=True, capture_output=True)
        pathlib.Path(config).write_text(json.dumps({"pebble": {
            "listenAddress": f"{CA_ADDRESS}:14000", "managementListenAddress": f"{CA_ADDRESS}:15000",
            "certificate": self.ca_file, "privateKey": key, "httpPort": 80, "tlsPort": 443,
            "certificateValidityPeriod": lifetime}}))
        for command in (["pebble-challtestsrv", "-dns01", "127.0.0.1:8053", "-management", "127.0.0.1:8055", "-http01", "",
                         "-https01", "", "-tlsalpn01", "", "-defaultIPv4", address, "-defaultIPv6", ""],
                        ["pebble", "-config", config, "-dnsserver", "127.0.0.1:8053"]):
            with open(self.log, "ab") as log:
                process = subprocess.Popen(command, stdout=log, stderr=log, env={
                    "PATH": os.environ["PATH"], "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_AUTHZREUSE": "0"})
            case.addCleanup(process.wait)
            case.addCleanup(process.kill)
        self.root = wait_until(self._read_root, "Pebble answers")

    def _read_root(self):
        context = ssl.create_default_context(cafile=self.ca_file)
        with contextlib.closing(http.client.HTTPSConnection(CA_ADDRESS, 15000, context=context)) as line:
            line.request("GET", "/roots/0")
            return line.getresponse().read().decode()

    def point(self, name, address):
        for path, body in (("/clear-a", {"host": name}), ("/add-a", {"host": name, "addresses": [address]})):
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", 8055)) as line:
                line.request("POST", path, json.dumps(body))
                assert line.getresponse().status == 200

    def count(self, words):
        return pathlib.Path(self.log).read_text().count(words)


@dataclasses.dataclass
class Visits:
    pages: list = dataclasses.field(default_factory=list)
    failures: list = dataclasses.field(default_factory=list)
    serials: set = dataclasses.field(default_factory=set)  # of the certificates that were seen


class Visitor:
    """A host on the public network alone. It verifies certificates. As with a DNS record for each machine, it takes
    their addresses in turn, and tries the next one if a connection is refused. It never repeats a request."""

    def __init__(self, case, root):
        ip("netns add visitor")
        case.addCleanup(ip, "netns delete visitor")
        ip("link add visitor up master eth0 type veth peer name eth0 netns visitor")
        case.addCleanup(ip, "link delete visitor")
        ip("-n visitor link set eth0 up")
        ip(f"-n visitor address add {VISITOR_ADDRESS}/24 dev eth0")
        self.machines = case.agents
        self.context = ssl.create_default_context(cadata=root)
        self.turns = itertools.count()
        self.threads = concurrent.futures.ThreadPoolExecutor(4, initializer=self._enter)
        case.addCleanup(self.threads.shutdown)

    @staticmethod
    def _enter():
        with open("/run/netns/visitor", "rb") as namespace:
            assert ctypes.CDLL(None).setns(namespace.fileno(), CLONE_NEWNET) == 0

    def connect(self, name, machine=None, secure=True):
        turn = next(self.turns) % len(self.machines)
        machines = [machine] if machine else self.machines[turn:] + self.machines[:turn]
        for one in machines:
            try:
                plain = self.threads.submit(socket.create_connection, (one.public, 443 if secure else 80), 20).result()
                break
            except ConnectionRefusedError:
                if one is machines[-1]:
                    raise
        line = http.client.HTTPConnection(name)
        line.auto_open = False
        line.sock = self.context.wrap_socket(plain, server_hostname=name) if secure else plain
        return line

    def get(self, name, path="/", headers=None, **where):
        """Returns the response, with its `text`."""
        with contextlib.closing(self.connect(name, **where)) as line:
            line.request("GET", path, headers=headers or {})
            answer = line.getresponse()
            answer.text = answer.read().decode()
            return answer

    def await_page(self, name, path="/", timeout=90):
        """Waits until every machine serves the page, and returns its text."""
        def look():
            answers = [self.get(name, path, machine=one) for one in self.machines]
            assert [one.status for one in answers] == [200] * len(answers), [one.text for one in answers]
            return answers
        return wait_until(look, f"every machine serves {name}", timeout)[0].text

    @contextlib.contextmanager
    def browsing(self, name, path="/", method="GET"):
        """Sends about 20 requests a second on new connections, and as many on one that it keeps open."""
        visits, ends = Visits(), threading.Event()

        def browse(keeps_alive):
            line = None
            while not ends.wait(0.05):
                try:
                    if line is None or line.sock is None:
                        line = self.connect(name)
                        visits.serials.add(line.sock.getpeercert()["serialNumber"])
                    line.request(method, path, headers={} if keeps_alive else {"Connection": "close"})
                    answer = line.getresponse()
                    (visits.pages if answer.status == 200 else visits.failures).append(answer.read().decode())
                except (OSError, http.client.HTTPException) as error:
                    visits.failures.append(repr(error))
                    keeps = False
                else:
                    keeps = keeps_alive
                if line and not keeps:
                    line.close()
            if line:
                line.close()
        threads = [threading.Thread(target=browse, args=(keeps_alive,)) for keeps_alive in (False, True)]
        for thread in threads:
            thread.start()
        try:
            yield visits
        finally:
            ends.set()
            for thread in threads:
                thread.join()


class HttpsSite(PrivateSite):
    drivers = "exec,raw_exec"

    def machine(self, name, config=""):
        machine = super().machine(name, config)
        base = pathlib.Path(machine.config, "base.hcl")
        base.write_text(base.read_text().replace('"driver.allowlist" = "raw_exec"', f'"driver.allowlist" = "{self.drivers}"'))
        return machine

    def enable_ingress(self, *flags, lifetime=86400):
        """Starts `self.pebble` and `self.visitor`, and types the command. Certificates last `lifetime` seconds."""
        self.start_ca(lifetime)
        return self.first.type("ingress", "enable", "-email", "ops@example.test", *self.ca_flags, *flags)

    def start_ca(self, lifetime=86400):
        self.pebble = Pebble(self, self.agents[-1].public, lifetime)
        self.visitor = Visitor(self, self.pebble.root)
        self.ca_flags = ["-acme-directory", self.pebble.directory, "-acme-ca-file", self.pebble.ca_file]
