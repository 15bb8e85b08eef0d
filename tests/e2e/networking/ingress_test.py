"""Tests HTTPS by host name in managed clusters, against the real HAProxy, lego and Pebble."""

import contextlib
import json
import shutil
import subprocess

import host_network
import skips
from hosts import ip
from https_site import VISITOR_ADDRESS, HttpsSite
from private_site import group
from support import wait_until

SHOP, WIKI, LOST = "shop.example.test", "wiki.example.test", "lost.example.test"
# It ends at once at a signal. After an upgrade to a websocket, it repeats each line.
WEB = """
import http.server, json, os
class Page(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    def do_GET(self):
        if self.headers["Upgrade"]:
            self.wfile.write(b"HTTP/1.1 101 Switching Protocols\\r\\nUpgrade: websocket\\r\\nConnection: Upgrade\\r\\n"
                             b"Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\\r\\n\\r\\n")
            while line := self.rfile.readline(): self.wfile.write(line)
            return
        text = json.dumps(self.headers.items()) if self.path == "/headers" else os.environ["NOMAD_NAMESPACE"] + " RELEASE"
        self.wfile.write(f"HTTP/1.1 200 OK\\r\\nContent-Length: {len(text)}\\r\\n\\r\\n{text}".encode())
    do_POST = do_GET
http.server.ThreadingHTTPServer(("", 8000), Page).serve_forever()
"""


def web(*names, count=1, release=1):
    pace = 'min_healthy_time = "1s"\nstart_before_stop = true'
    return group("web", WEB.replace("RELEASE", str(release)), port='port "http" { to = 8000 }', more=f"""count = {count}
    shutdown_delay = "10s"
    update {{\n{pace}\n}}
    migrate {{\n{pace}\n}}
    service {{
      name     = "web"
      provider = "nomad"
      port     = "http"
      tags     = {json.dumps([f"ingress.host={name}" for name in names])}
      check {{
        type     = "tcp"
        interval = "1s"
        timeout  = "1s"
      }}
    }}""")


class IngressTest(HttpsSite):
    def causes(self, kind):
        return [one for one in self.first.read("/v1/overview?namespace=*")["Problems"] if one["Kind"] == kind]

    def await_problem(self, kind):
        return wait_until(lambda: self.causes(kind), f"there is the problem {kind}", 60)[0]

    def follow(self, advice):
        self.first.type(*advice.split("`")[-2].split()[1:])

    def proxies(self):
        return sorted(one["ID"] for one in self.first.read("/v1/job/ingress/allocations?namespace=nomad-ingress"))

    def test_a_release_a_renewal_and_a_drain_lose_no_request(self):
        self.form(3)
        self.enable_ingress(lifetime=75)
        self.deploy("shop", web(SHOP))
        self.assertEqual(self.visitor.await_page(SHOP), "default 1")
        self.assertEqual(self.pebble.count("Issued certificate"), 1)
        self.assertIn("No problems", self.first.problems())
        self.assertRegex(self.agents[1].type("ingress", "status"), rf"= enabled\nProxies += 3\n(?s:.*){SHOP} +default +1 +20")

        moved = self.visitor.get(SHOP, "/a?b=c", secure=False)
        self.assertEqual((moved.status, moved.headers["Location"]), (308, f"https://{SHOP}/a?b=c"))
        forged = dict.fromkeys(("X-Forwarded-For", "X-Forwarded-Proto", "X-Forwarded-Prefix", "X-Real-IP", "Forwarded"), "forged")
        seen = json.loads(self.visitor.get(SHOP, "/headers", forged).text)
        self.assertEqual(sorted(one for one in seen if one[0] != "accept-encoding"), [
            ["host", SHOP], ["x-forwarded-for", VISITOR_ADDRESS], ["x-forwarded-host", SHOP], ["x-forwarded-port", "443"],
            ["x-forwarded-proto", "https"], ["x-real-ip", VISITOR_ADDRESS]])
        for host, status in (("SHOP.example.test.:443", [200]), ("successor", [404]), (f"other,{SHOP}", [400, 404])):
            self.assertIn(self.visitor.get(SHOP, headers={"Host": host}).status, status, host)
        curl = ["ip", "netns", "exec", "visitor", "curl", "-sS", "--noproxy", "*", "-w", " over HTTP/%{http_version}",
                "--cacert", self.write("root.pem", self.pebble.root), "--resolve", f"{SHOP}:443:{self.first.public}",
                f"https://{SHOP}/"]
        self.assertEqual(subprocess.check_output(curl, text=True), "default 1 over HTTP/2")

        proxies = self.proxies()
        with self.visitor.browsing(SHOP, method="POST") as visits:  # the proxy does not repeat these
            idle = self.enterContext(contextlib.closing(self.visitor.connect(SHOP)))
            idle.request("POST", "/")
            self.assertEqual(idle.getresponse().read(), b"default 1")
            self.deploy("shop", web(SHOP, release=2))
            wait_until(lambda: "complete" in [one["ClientStatus"] for one in self.first.read("/v1/job/shop/allocations")],
                       "the old instance has ended")
            idle.request("POST", "/")
            self.assertEqual(idle.getresponse().read(), b"default 2", "a connection from before the release gets the new routes")

            line = self.enterContext(contextlib.closing(self.visitor.connect(SHOP)))
            line.request("GET", "/", headers={"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
                                              "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ=="})
            self.assertIn(b" 101 ", line.sock.recv(1000))
            self.first.type("ingress", "enable", *self.ca_flags)
            before = len(visits.serials)
            wait_until(lambda: len(visits.serials) > before, "the certificate is renewed", 90)
            line.sock.sendall(b"still here\n")
            self.assertEqual(line.sock.recv(100), b"still here\n")
            line.close()
            self.assertEqual(self.proxies(), proxies)

            node = self.instances("web")[0]["NodeID"]
            staying = next(one for one in self.agents if one.name != self.first.read(f"/v1/node/{node}")["Name"])
            self.pebble.point(SHOP, staying.public)
            self.first.type("node", "drain", "-enable", "-yes", node)
            count = len(visits.pages)
            wait_until(lambda: len(visits.pages) > count + 40, "the visits go on")
        print(f"{len(visits.pages)} pages, {len(visits.failures)} failures, {len(visits.serials)} certificates")
        self.assertEqual(visits.failures, [])
        self.assertEqual(set(visits.pages), {"default 1", "default 2"})
        self.assertNotEqual(self.instances("web")[0]["NodeID"], node)
        self.assertLessEqual(self.pebble.count("Issued certificate"), len(visits.serials) + 1)
        self.assertEqual(self.pebble.count("accounts in memory"), 1)

    def test_the_second_day_of_a_machine_with_one_address(self):
        one = self.first
        ip("-n one address flush dev eth1")
        self.form(1)
        self.assertIn("No proxy serves", self.deploy("shop", web(SHOP)))
        self.await_problem("ingress-disabled")
        self.start_ca()
        self.fails(one.attempt("ingress", "enable", *self.ca_flags), "-email needs")
        self.fails(one.attempt("ingress", "enable", "-email", "../x@example.test", *self.ca_flags), "-email needs")
        self.fails(one.attempt("ingress", "enable", *self.ca_flags, "-acme-ca-file", str(one.settings)), "no PEM certificate")

        # The mounts are in the test's own namespace.
        programs = {"lego or curl": shutil.which("lego"), "haproxy": shutil.which("haproxy")}
        for path in programs.values():
            subprocess.run(["mount", "--bind", "/dev/null", path], check=True)
        try:
            one.type("ingress", "enable", "-detach", "-email", "ops@example.test", *self.ca_flags)
            self.assertRegex(self.await_problem("ingress-package")["Cause"], 'Node "one" lacks (haproxy|lego or curl)')
            self.assertIn("apt install haproxy lego curl", one.problems())
        finally:
            for path in programs.values():
                subprocess.run(["umount", path], check=True)
        self.assertEqual(self.visitor.await_page(SHOP), "default 1")

        self.pebble.point(LOST, VISITOR_ADDRESS)
        one.type("namespace", "apply", "other")
        said = self.submit("wiki", 'namespace = "other"', web(LOST, SHOP, WIKI, "a.test\n  server x"))
        self.assertIn(f'{SHOP} belongs to the namespace "default"', said)
        self.assertIn("must be a DNS name", self.await_problem("host-invalid")["Cause"])
        self.assertEqual(self.visitor.await_page(WIKI), "other 1")
        failed = self.await_problem("host-certificate")
        self.assertRegex(failed["Cause"], f"{LOST} has no certificate: .*connection refused")
        self.assertIn("connection refused", one.problems())
        self.assertIn("connection refused", one.type("ingress", "status"))
        self.pebble.point(LOST, one.public)
        self.follow(failed["Advice"])
        self.visitor.await_page(LOST)

        backup = f"{self.folder}/backup.snap"
        one.type("operator", "snapshot", "save", backup)
        one.type("job", "stop", "-purge", "-detach", "shop")
        wait_until(lambda: self.visitor.get(SHOP).status == 404, "the name is not served, by anybody")
        self.follow(self.await_problem("host-taken")["Advice"])
        self.assertEqual(self.visitor.await_page(SHOP), "other 1")
        one.type("operator", "snapshot", "restore", backup)
        wait_until(lambda: self.visitor.get(SHOP).text == "default 1", "the restored owner serves", 90)

        issued = self.pebble.count("Issued certificate")
        older = one.read("/v1/job/ingress?namespace=nomad-ingress")
        older["Meta"]["revision"] = "older"
        one.type("job", "run", "-json", "-", stdin=json.dumps({"Job": older}))
        self.assertIn("enabled by another release", one.type("ingress", "status"))
        one.type("ingress", "enable", *self.ca_flags)
        self.assertIn("= enabled\n", one.type("ingress", "status"))
        self.visitor.await_page(SHOP)
        one.type("ingress", "disable")
        self.assertIn("= disabled", one.type("ingress", "status"))
        self.await_problem("ingress-disabled")
        one.type("ingress", "enable", *self.ca_flags)
        two = self.machine("two")
        ip("-n two address flush dev eth1")
        self.succeeds(two.set_up("join", stdin=self.token()))
        self.ready(two.start())
        self.assertEqual(self.visitor.await_page(SHOP), "default 1")
        self.assertEqual(self.pebble.count("Issued certificate"), issued)


if __name__ == "__main__":
    host_network.own_host()
    skips.main()
