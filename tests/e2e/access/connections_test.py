"""Named connections, connection files and the proxy of `nomad ui`, with mutual TLS and ACLs."""
import http.client
import http.server
import json
import os
import pathlib
import socket
import subprocess
import threading
import unittest
import urllib.parse

import support
from certificates import Authority, tls_block

NOBODY = 65534


class Connections(support.TestCase):
    def setUp(self):
        super().setUp()
        authority = Authority(os.path.join(self.folder, "ca"))
        self.ca_key = authority.ca.replace(".pem", "-key.pem")
        tls = tls_block(authority.ca, authority.make("server"), "http = true\nverify_https_client = true")
        agent = self.agent("dev", "acl { enabled = true }\n" + tls, dev=True).start()
        certificate, self.key = authority.make("cli")
        variables = {"NOMAD_ADDR": f"https://127.0.0.1:{agent.http}", "NOMAD_CACERT": authority.ca,
                     "NOMAD_CLIENT_CERT": certificate, "NOMAD_CLIENT_KEY": self.key}
        first = support.wait_until(lambda: self.type("admin", "acl", "bootstrap", "-json", **variables), "a first token")
        self.token = json.loads(first)["SecretID"]
        self.type("admin", "connection", "add", "prod", NOMAD_TOKEN=self.token, **variables)
        self.job = self.write("web.nomad", support.job("web"))

    def type(self, person, *words, code=0, **variables):
        done = subprocess.run([support.NOMAD, *words], env={"HOME": f"{self.folder}/{person}", **variables}, cwd=self.folder,
                              text=True, capture_output=True, stdin=subprocess.DEVNULL, timeout=support.PATIENCE, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr if code else done.stdout

    def test_another_person_gets_limited_rights_and_an_own_key(self):
        self.assertIn("-ca-key", self.type("admin", "connection", "create", "ada", code=1))
        self.type("admin", "namespace", "apply", "shop")
        said = self.type("admin", "connection", "create", "-ca-key", self.ca_key, "-access=write", "-namespace=shop", "ada")
        file = pathlib.Path(self.folder, "ada.connection")
        self.assertEqual(file.stat().st_mode & 0o777, 0o600)
        self.assertNotEqual(json.loads(file.read_text())["ClientKey"], pathlib.Path(self.key).read_text())
        file.write_bytes(file.read_text().replace("\n", "\r\n").encode("utf-8-sig"))
        self.type("ada", "connection", "add", "work", "ada.connection")
        self.assertTrue(json.loads(self.type("ada", "connection", "list", "-json"))[0]["Expires"])
        self.type("ada", "job", "run", "-detach", self.job)
        self.assertIn("403", self.type("ada", "job", "run", "-namespace=default", self.job, code=1))
        self.type("ada", "acl", "token", "list", NOMAD_TOKEN=self.token)
        self.type("admin", *said.split("To revoke it: nomad ")[1].split())
        self.assertIn("403", self.type("ada", "job", "status", code=1))

    def test_the_token_goes_to_no_other_address(self):
        tokens = []

        class Recorder(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                tokens.append(self.headers["X-Nomad-Token"])

        other = http.server.HTTPServer(("127.0.0.1", 0), Recorder)
        self.addCleanup(other.server_close)
        threading.Thread(target=other.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(other.shutdown)
        address = f"http://127.0.0.1:{other.server_port}"
        self.type("admin", "node", "status", NOMAD_ADDR=address, code=1)
        for code, words in ((1, "node status -address"), (1, "operator api"), (1, "operator migrate check"),
                            (1, "operator migrate resume"), (2, "operator rehearse -survey -from")):
            self.type("admin", *words.split(), address, code=code)
        self.type("admin", "node", "status", NOMAD_ADDR=address, NOMAD_CONNECTION="prod", code=1)
        self.assertEqual(tokens, [None] * 6 + [self.token])

    def test_bad_input_loses_nothing(self):
        for words, *arguments in (("exists", "add", "prod"), ("invalid name", "remove", ".."), ("no connection", "use", "x"),
                                  ("a name", "add", "ada.connection"),
                                  ("Adress", "add", "x", self.write("bad", '{"Adress": "x"}'))):
            self.assertIn(words, self.type("admin", "connection", *arguments, code=1))
        self.type("admin", "acl", "token", "list")
        pathlib.Path(self.folder, "admin/.config/nomad/connections/prod/connection.json").write_text("{")
        self.assertIn("connection.json", self.type("admin", "node", "status", code=1))
        self.type("admin", "connection", "remove", "prod")
        self.assertEqual(self.type("admin", "connection", "list"), "No connections\n")

    def open_proxy(self):
        proxy = self.enterContext(subprocess.Popen([support.NOMAD, "ui"],
                                                   env={"HOME": f"{self.folder}/admin", "PATH": "/nowhere"},
                                                   stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True))
        self.addCleanup(proxy.kill)
        self.url = urllib.parse.urlsplit(proxy.stdout.readline().split()[-1])
        entrance = self.ask(self.url.path, {})
        self.assertEqual((entrance.status, entrance.headers["Location"]), (303, "/ui/"))
        return {"Cookie": "other=1; " + entrance.headers["Set-Cookie"].split(";")[0]}

    def ask(self, path, headers, body=None):
        line = http.client.HTTPConnection(self.url.netloc, timeout=support.PATIENCE)
        self.addCleanup(line.close)
        line.request("PUT" if body else "GET", path, body, headers)
        return self.enterContext(line.getresponse())

    def test_the_proxy_serves_only_its_own_pages(self):
        own = self.open_proxy()
        self.assertEqual(json.load(self.ask("/v1/acl/token/self", own))["Type"], "management")
        events = self.ask("/v1/event/stream?topic=Job", own)
        job = self.type("admin", "job", "run", "-output", self.job)
        self.assertEqual(self.ask("/v1/jobs", own | {"Origin": f"http://{self.url.netloc}"}, job).status, 200)
        self.assertTrue(any(b"JobRegistered" in line for line in events))
        for headers in ({}, {"Cookie": own["Cookie"] + "0"}, own | {"Host": "example.com"}, own | {"Origin": "null"},
                        own | {"Origin": "http://127.0.0.1:1"}, own | {"Sec-Fetch-Site": "same-site"}):
            self.assertIn(self.ask("/v1/status/leader", headers).status, (401, 403), headers)
        upgrade = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
                   "Sec-WebSocket-Key": "A" * 22 + "=="}
        self.assertEqual(self.ask("/v1/client/allocation/x/exec?ws_handshake=true", own | upgrade).status, 101)

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_the_proxy_refuses_another_user(self):
        self.open_proxy()
        os.seteuid(NOBODY)
        try:
            line = self.enterContext(socket.socket())
        finally:
            os.seteuid(0)
        line.settimeout(support.PATIENCE)
        line.connect(("127.0.0.1", self.url.port))
        self.assertIn(b"another user", line.recv(1000))


if __name__ == "__main__":
    unittest.main()
