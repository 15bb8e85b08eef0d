"""A connection chooses among the servers of a managed cluster. The servers are mocks; managed_tools_test.py has real ones."""

import http.server
import json
import pathlib
import socket
import ssl
import subprocess
import threading
import unittest
import urllib.request

import namespaces
import skips
import support
from certificates import Authority

PROBE = "GET /v1/cluster/ca"


class Server(http.server.ThreadingHTTPServer):
    """`mood` is "well", "leaderless", "frozen" (no handshake), "dead" (refuses) or "dying" (hangs up after a request)."""

    def __init__(self, files: list[str], cluster: list["Server"]) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(*files)
        self.cluster, self.mood, self.address = cluster, "well", f"127.0.0.1:{self.server_port}"
        self.requests: list[str] = []
        self.tokens: set[str] = set()
        self.held: list[socket.socket] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def process_request(self, request, client_address):  # type: ignore[no-untyped-def]
        if self.mood == "frozen":
            self.held.append(request)
        elif self.mood == "dead":
            request.close()
        else:
            super().process_request(self.tls.wrap_socket(request, server_side=True), client_address)

    def handle_error(self, request, client_address):  # type: ignore[no-untyped-def]
        pass  # a caller has refused the certificate

    def work(self) -> list[str]:
        return [request for request in self.requests if request != PROBE]


class Handler(http.server.BaseHTTPRequestHandler):
    server: Server

    def do_GET(self) -> None:
        request = f"{self.command} {self.path.split('?')[0]}"
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append(request)
        self.server.tokens.update(self.headers.get_all("X-Nomad-Token", []))
        if self.server.mood == "dying" and request != PROBE:
            self.server.mood = "dead"
            return
        listed = {"Authorities": [], "Servers": [{"HTTPAddress": one.address} for one in self.server.cluster]}
        body = json.dumps(listed if request == PROBE else []).encode()
        self.send_response(200)
        self.send_header("X-Nomad-KnownLeader", "false" if self.server.mood == "leaderless" else "true")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_PUT = do_GET

    def log_message(self, *_: object) -> None:
        pass


class ServerList(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.authority = Authority(f"{self.folder}/ca")
        self.files = self.authority.make("server")
        self.cluster: list[Server] = []
        self.cluster += [self.server(self.files) for _ in range(3)]
        self.one, self.two, self.three = self.cluster

    def server(self, files: list[str]) -> Server:
        server = Server(files, self.cluster)
        self.addCleanup(server.server_close)
        return server

    def type(self, *words: str, code: int = 0, **variables: str) -> str:
        done = subprocess.run([support.NOMAD, *words], env={"HOME": self.folder, **variables}, text=True, capture_output=True,
                              stdin=subprocess.DEVNULL, timeout=support.PATIENCE, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr if code else done.stdout

    def connect(self, server: Server, name: str = "shop", code: int = 0, **more: object) -> str:
        file = {"Address": f"https://{server.address}", "Token": "secret", "TLSServerName": "server.global.nomad",
                "CACert": pathlib.Path(self.authority.ca).read_text(encoding="utf-8"), **more}
        return self.type("connection", "add", name, self.write(f"{name}.connection", json.dumps(file)), code=code)

    def learn(self) -> None:
        self.connect(self.one)
        self.type("job", "status")
        self.one.requests.clear()

    def test_a_cluster_that_lists_no_server_yet_is_asked_again(self) -> None:
        self.cluster.clear()
        self.learn()
        self.cluster += [self.one, self.two, self.three]
        self.type("job", "status")
        self.one.mood = "dead"
        self.type("job", "status")

    def test_only_the_first_command_waits_for_a_frozen_server(self) -> None:
        self.learn()
        self.one.mood = "frozen"
        for _ in range(3):
            self.type("system", "gc")
        self.assertEqual((len(self.one.held), self.two.work()), (1, ["PUT /v1/system/gc"] * 3))

    def test_a_write_is_never_sent_twice_but_a_read_is(self) -> None:
        self.learn()
        self.one.mood = "dying"
        self.assertIn("EOF", self.type("system", "gc", code=1))
        self.assertEqual([server.work() for server in self.cluster], [["PUT /v1/system/gc"], [], []])
        self.two.mood = "dying"
        self.type("job", "status")
        self.assertEqual([self.two.work(), self.three.work()], [["GET /v1/jobs"]] * 2)

    def test_a_server_without_a_leader_is_the_last_resort(self) -> None:
        self.learn()
        self.one.mood = "leaderless"
        self.type("job", "status")
        self.assertEqual((self.one.work(), self.two.work()), ([], ["GET /v1/jobs"]))
        self.two.mood = self.three.mood = "dead"
        self.type("job", "status")
        self.assertEqual(self.one.work(), ["GET /v1/jobs"])

    def test_it_follows_the_servers_until_none_of_the_first_is_left(self) -> None:
        self.learn()
        self.cluster[:] = [self.three, new := self.server(self.files)]
        self.one.mood = self.two.mood = "dead"
        self.type("job", "status")
        self.one.mood, self.three.mood = "well", "dead"
        self.type("operator", "api", "/v1/nodes")
        self.assertEqual((self.one.requests, new.work()), ([], ["GET /v1/nodes"]))
        self.assertIn(new.address, self.type("connection", "list"))

    def test_a_stranger_at_a_servers_address_gets_no_token_and_teaches_nothing(self) -> None:
        self.learn()
        self.one.tls.load_cert_chain(*Authority(f"{self.folder}/other").make("server"))
        self.one.cluster = [lure := self.server(self.files)]
        self.type("job", "status")
        self.type("job", "status", "-tls-skip-verify", "-token", "other")
        self.type("job", "status")
        self.assertEqual((self.one.requests, lure.requests), (["GET /v1/jobs"], []))
        self.assertEqual(self.two.work(), ["GET /v1/jobs"] * 2)

    def test_a_load_balancer_stays_the_only_address(self) -> None:
        self.connect(balancer := self.server(self.files))
        for _ in range(2):
            self.type("job", "status")
        self.assertEqual(balancer.requests, [PROBE, "GET /v1/jobs", "GET /v1/jobs"])
        balancer.mood = "dead"
        self.type("job", "status", code=1)
        self.assertEqual([server.requests for server in self.cluster], [[], [], []])

    def test_a_named_address_and_a_question_about_the_agent_itself_go_nowhere_else(self) -> None:
        self.learn()
        self.one.mood = "dead"
        self.type("job", "status")
        self.two.requests.clear()
        self.type("job", "status", code=1, NOMAD_ADDR=f"https://{self.one.address}")
        self.assertIn(self.one.address, self.type("node", "drain", "-self", "-enable", "-yes", code=1))
        self.assertEqual((self.two.work(), self.three.work()), ([], []))

    @unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)
    def test_a_file_brings_the_servers_along_and_a_read_only_home_does_no_harm(self) -> None:
        self.assertIn("Servers must be", self.connect(self.one, code=1, Servers=["http://plain:80"]))
        self.connect(self.one, Servers=[f"https://{server.address}" for server in self.cluster])
        self.one.mood = "dead"
        home = f"{self.folder}/.config"
        subprocess.run(["mount", "--bind", "-o", "ro", home, home], check=True)
        self.type("job", "status")
        self.assertEqual((self.two.work(), self.two.tokens), (["GET /v1/jobs"], {"secret"}))

    def test_the_proxy_of_the_ui_changes_the_server_while_it_runs(self) -> None:
        self.learn()
        with subprocess.Popen([support.NOMAD, "ui", "-show-url"], env={"HOME": self.folder}, stdout=subprocess.PIPE,
                              text=True) as ui:
            try:
                assert ui.stdout is not None
                url = ui.stdout.readline().split()[-1]
                browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor())
                browser.open(url).close()
                self.one.mood = "dead"
                support.wait_until(lambda: browser.open(url).read(), "the proxy answers again")
                self.assertEqual(self.two.work(), ["GET /ui/"])
            finally:
                ui.kill()

    def test_env_survives_eval_and_replaces_an_earlier_one(self) -> None:
        awkward = "it's $(exit 1) `x` \"a\\b\"\n; exit 2"
        self.connect(self.one, Namespace="first")
        self.connect(self.two, "other", Token=awkward)
        script = 'eval "$("$0" connection env)"; eval "$("$0" connection env other)"; exec env -0'
        shown = subprocess.run(["sh", "-ec", script, support.NOMAD], env={"HOME": self.folder, "NOMAD_SKIP_VERIFY": "true"},
                               check=True, stdout=subprocess.PIPE, text=True).stdout
        variables = dict(pair.split("=", 1) for pair in shown.split("\0") if pair.startswith("NOMAD_"))
        self.assertEqual(variables, {"NOMAD_ADDR": f"https://{self.two.address}", "NOMAD_TOKEN": awkward,
                                     "NOMAD_CACERT": f"{self.folder}/.config/nomad/connections/other/ca.pem",
                                     "NOMAD_TLS_SERVER_NAME": "server.global.nomad"})
        self.assertEqual(json.loads(self.type("connection", "env", "-json", "other")), variables)
        self.one.mood = "dead"
        self.assertIn(self.two.address, self.type("connection", "env"))
        self.assertIn("there is no connection", self.type("connection", "env", "missing", code=1))


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
