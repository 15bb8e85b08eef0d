"""Tests commands behind what stands between a desk and a cluster: an HTTP or SOCKS5 proxy, and a redirect."""

import base64
import select
import socket
import socketserver
import subprocess
import threading
import urllib.parse

import skips
import support
from support import wait_until

# Only the proxy knows this name. Loopback addresses never go through a proxy.
NAME = "agent.invalid"
JOB = """
job "quiet" {
  group "g" {
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo before; sleep 3600"]
      }
    }
  }
}
"""


class Proxy(socketserver.ThreadingTCPServer):
    """Speaks HTTP and SOCKS5, wants the password "p@ss", and leads every connection to one port."""

    daemon_threads = True

    def __init__(self, port):
        super().__init__(("127.0.0.1", 0), Connection)
        self.port, self.heads, self.returned, self.redirect = port, [], b"", None
        self.address = f"127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Connection(socketserver.BaseRequestHandler):
    def take(self, count):
        return self.request.recv(count, socket.MSG_WAITALL)

    def text(self):
        return self.take(self.take(1)[0]).decode()

    def socks(self):
        self.text()
        self.request.sendall(b"\5\2")
        self.take(1)
        if (self.text(), self.text()) != ("me", "p@ss"):
            return self.request.sendall(b"\1\1")
        self.request.sendall(b"\1\0")
        assert self.take(4) == b"\5\1\0\3"
        self.server.heads.append(f"SOCKS {self.text()}:{int.from_bytes(self.take(2), 'big')}")
        self.request.sendall(b"\5\0\0\1" + bytes(6))
        self.relay(b"")

    def handle(self):
        head = self.take(1)
        if head == b"\5":
            return self.socks()
        while not head.endswith(b"\r\n\r\n"):
            head += self.take(1)
        self.server.heads.append(head.decode())
        target = head.split()[1].decode()
        if self.server.redirect:
            location = f"http://127.0.0.1:{self.server.port}{target}"
            self.request.sendall(f"HTTP/1.1 {self.server.redirect} Moved\r\nLocation: {location}\r\n"
                                 "Content-Length: 0\r\n\r\n".encode())
            while self.request.recv(65536):
                pass
        elif b"Proxy-Authorization: Basic " + base64.b64encode(b"me:p@ss") not in head:
            self.request.sendall(b"HTTP/1.1 407 Who are you\r\nContent-Length: 0\r\n\r\n")
        elif head.startswith(b"CONNECT"):
            self.request.sendall(b"HTTP/1.1 200 Connected\r\n\r\n")
            self.relay(b"")
        else:
            self.relay(head.replace(f"http://{urllib.parse.urlsplit(target).netloc}".encode(), b"", 1))

    def relay(self, first):
        with socket.create_connection(("127.0.0.1", self.server.port)) as agent:
            agent.sendall(first)
            while True:
                for one in select.select([agent, self.request], [], [])[0]:
                    if not (data := one.recv(65536)):
                        return
                    if one is agent:
                        self.server.returned += data
                    (self.request if one is agent else agent).sendall(data)


class WebProxyTest(support.TestCase):
    def start(self):
        self.dev = self.dev_agent()
        code, _, errors = self.dev.nomad("job", "run", "-detach", "-", stdin=JOB)
        self.assertEqual(code, 0, errors)
        wait_until(lambda: "before" in self.dev.nomad("alloc", "logs", "-job", "quiet")[1], "the task runs")
        self.proxy = Proxy(urllib.parse.urlsplit(self.dev.address).port)
        self.addCleanup(self.proxy.server_close)
        self.addCleanup(self.proxy.shutdown)

    def variables(self, scheme="http://", password="p%40ss"):
        return {"NOMAD_ADDR": f"http://{NAME}:4646", "HTTP_PROXY": f"{scheme}me:{password}@{self.proxy.address}",
                "NO_PROXY": "", "no_proxy": ""}

    def test_commands_and_sessions_go_through_the_proxy(self):
        self.start()
        for scheme, first, session in (("http://", f"GET http://{NAME}:4646/v1/", f"CONNECT {NAME}:4646 "),
                                       ("", f"GET http://{NAME}:4646/v1/", f"CONNECT {NAME}:4646 "),
                                       ("socks5://", f"SOCKS {NAME}:4646", f"SOCKS {NAME}:4646")):
            self.proxy.heads.clear()
            code, output, errors = support.run(["alloc", "exec", "-i=false", "-job", "quiet", "/bin/echo", "inside"],
                                               self.variables(scheme))
            self.assertEqual((code, output), (0, "inside\n"), errors)
            self.assertTrue(self.proxy.heads[0].startswith(first), self.proxy.heads)
            self.assertTrue(self.proxy.heads[-1].startswith(session), self.proxy.heads)

    def test_a_refusal_names_the_proxy_and_not_the_password(self):
        self.start()
        for scheme, address, cause in (("http://", "https", f"refused to connect to {NAME}:4646, with status 407"),
                                       ("socks5://", "http", "refused the user name and password"),
                                       ("ftp://", "http", "must be http or socks5")):
            variables = self.variables(scheme, "wrong-secret")
            variables |= {"HTTPS_PROXY": variables["HTTP_PROXY"], "NOMAD_ADDR": f"{address}://{NAME}:4646"}
            code, _, errors = support.run(["job", "status"], variables)
            self.assertEqual(code, 1)
            self.assertIn(cause, errors)
            self.assertNotIn("wrong-secret", errors)

    def test_a_redirect_never_turns_a_write_into_a_read(self):
        self.start()
        moved = {"NOMAD_ADDR": f"http://{self.proxy.address}"}
        self.proxy.redirect = 301
        self.assertIn("quiet", support.run(["job", "status"], moved)[1])
        self.assertIn("User-Agent: Nomad/", self.proxy.heads[0])
        code, _, errors = support.run(["job", "stop", "-detach", "quiet"], moved)
        self.assertEqual(code, 1)
        self.assertIn(f"redirected to {self.dev.address}/v1/job/quiet", errors)
        self.assertFalse(self.dev.read("/v1/job/quiet")["Stop"])
        self.proxy.redirect = 308
        self.assertEqual(support.run(["job", "stop", "-detach", "quiet"], moved)[0], 0)
        self.assertTrue(self.dev.read("/v1/job/quiet")["Stop"])

    def test_the_log_of_a_quiet_task_has_heartbeats(self):
        self.start()
        with subprocess.Popen([support.NOMAD, "alloc", "logs", "-f", "-stdout", "-job", "quiet"], env=self.variables(),
                              stdout=subprocess.PIPE, text=True) as follower:
            try:
                self.assertEqual(follower.stdout.readline(), "before\n")
                wait_until(lambda: b"\r\n{}\r\n" in self.proxy.returned, "a heartbeat passes the proxy")
            finally:
                follower.kill()
            self.assertEqual(follower.stdout.read(), "")


if __name__ == "__main__":
    skips.main()
