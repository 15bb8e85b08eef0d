"""Tests TLS for RPC and HTTP: accepted and rejected peers, error messages, and certificate renewal under load."""

import os
import shutil
import signal
import socket
import ssl
import threading
import unittest

from certificates import Authority, tls_block
from support import TestCase, job, run, wait_until

SERVER = """
server {{
  enabled          = true
  bootstrap_expect = {count}
  server_join {{
    retry_join     = [{others}]
    retry_interval = "1s"
  }}
}}
"""
CLIENT = """
client {{
  enabled = true
  servers = [{servers}]
  options = {{
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
  }}
}}
"""


class TlsTest(TestCase):
    def setUp(self):
        super().setUp()
        self.ours = Authority(os.path.join(self.folder, "ours"))

    def files_of(self, name, made):
        """Copies the certificate files for one agent, so that they can be replaced later."""
        files = [os.path.join(self.folder, f"{name}{end}") for end in (".pem", "-key.pem")]
        for source, target in zip(made, files):
            shutil.copy(source, target)
        return files

    def servers(self, count, more=""):
        made = self.ours.make("server")
        servers = [self.agent(f"s{i}") for i in range(1, count + 1)]
        others = ", ".join(f'"127.0.0.1:{server.serf}"' for server in servers)
        for server in servers:
            files = self.files_of(server.name, made)
            server.configure(SERVER.format(count=count, others=others) + tls_block(self.ours.ca, files) + more)
            server.start()
        for server in servers:
            server.answers()
        wait_until(lambda: all(server.leader() for server in servers), "a server leads")
        return servers

    def client(self, name, servers, files, ca=None):
        listed = ", ".join(f'"127.0.0.1:{server.rpc}"' for server in servers)
        client = self.agent(name)
        client.configure(CLIENT.format(servers=listed) + tls_block(ca or self.ours.ca, files))
        return client.start()

    def test_agents_are_let_in_by_their_certificates(self):
        servers = self.servers(3)
        client = self.client("c1", servers, self.ours.make("client"))
        servers[0].node_is("c1", "ready")
        self.run_job(servers[1], "hello")
        alloc = servers[2].running("hello")[0]
        self.assertIn("pid", wait_until(lambda: servers[2].logs(alloc), "its log, by way of the client's connection"))
        self.assert_runs(client)

        others = Authority(os.path.join(self.folder, "others"))
        x509 = "tls: failed to verify certificate: x509: "
        refused = {
            "role": (self.ours.make("cli"), "tls: invalid role or region for certificate: it is valid for cli.global.nomad"),
            "region": (self.ours.make("client", "west"), "tls: invalid role or region for certificate: it is valid for "
                       "client.west.nomad"),
            "date": (self.ours.make_old("client.global.nomad"), x509 + "certificate has expired or is not yet valid"),
            "authority": (others.make("client"), x509 + "certificate signed by unknown authority"),
        }
        for name, (files, why) in refused.items():
            with self.subTest(name):
                stranger = self.client("wrong-" + name, servers, files)
                for agent in (stranger, *servers[:1]):
                    wait_until(lambda: why in agent.output(), f"the log of {agent.name} says why {name} is refused")
                stranger.crash()
        self.assertEqual(list(servers[0].nodes()), ["c1"])

    def test_data_migrates_between_clients(self):
        servers = self.servers(1)
        made = self.ours.make("client")
        script = "cat local/note; echo kept >local/note; echo end; exec sleep 3600"
        for name, expected in (("c1", "end\n"), ("c2", "kept\nend\n")):
            self.client(name, servers, made)
            servers[0].node_is(name, "ready")
            text = job("keeper", script, group='constraint {\nattribute = "${node.unique.name}"\nvalue = "%s"\n}' % name)
            self.run_job(servers[0], "keeper", text.replace("size = 10", "size = 10\nsticky = true\nmigrate = true"))
            alloc, = wait_until(lambda: [one for one in servers[0].running("keeper") if one["NodeName"] == name], "it runs")
            wait_until(lambda: "end\n" in servers[0].logs(alloc), "the task has printed")
            self.assertEqual(servers[0].logs(alloc), expected)

    def test_a_client_cannot_be_a_server(self):
        servers = self.servers(1)
        impostor = self.agent("impostor")
        impostor.configure(SERVER.format(count=0, others=f'"127.0.0.1:{servers[0].serf}"').replace("bootstrap_expect = 0", "")
                           + tls_block(self.ours.ca, self.ours.make("client")))
        impostor.start()
        why = "certificate is valid for client.global.nomad, localhost, not server.global.nomad"
        for agent in (impostor, servers[0]):
            wait_until(lambda: why in agent.output(), f"the log of {agent.name} says why")
        # Gossip does not use TLS, so the server is discovered. But it receives no log entries and never becomes a
        # voter.
        raft = servers[0].read("/v1/operator/raft/configuration")["Servers"]
        self.assertEqual([one["Node"] for one in raft if one["Voter"]], ["s1.global"])

    def test_plain_connections_are_refused(self):
        servers = self.servers(1)
        plain = self.agent("plain")
        plain.configure(CLIENT.format(servers=f'"127.0.0.1:{servers[0].rpc}"'))
        plain.start()
        for agent in (plain, servers[0]):
            wait_until(lambda: "non-TLS connection attempted" in agent.output(), f"the log of {agent.name} says why")
        self.assertEqual(servers[0].nodes(), {})

    def rpc_serial(self, server, files):
        """Returns the serial number of the certificate presented on a new RPC connection."""
        context = ssl.create_default_context(cafile=self.ours.ca)
        context.load_cert_chain(*files)
        with socket.create_connection(("127.0.0.1", server.rpc), timeout=10) as plain:
            plain.sendall(b"\x04")
            with context.wrap_socket(plain, server_hostname="server.global.nomad") as secure:
                return secure.getpeercert()["serialNumber"]

    def test_certificates_are_renewed_under_load(self):
        servers = self.servers(3)
        for number in (1, 2):
            self.client(f"c{number}", servers, self.files_of(f"c{number}", self.ours.make("client")))
            servers[0].node_is(f"c{number}", "ready")
        mine = self.files_of("mine", self.ours.make("client"))
        before = {server.name: self.rpc_serial(server, mine) for server in servers}
        failed, made, over = [], [], threading.Event()
        body = {"Job": {"Type": "batch", "Datacenters": ["*"], "TaskGroups": [{
            "Name": "work", "EphemeralDisk": {"SizeMB": 10}, "Count": 1, "Tasks": [{
                "Name": "main", "Driver": "raw_exec", "Config": {"command": "/bin/true"},
                "Resources": {"CPU": 1, "MemoryMB": 10},
                "LogConfig": {"MaxFiles": 1, "MaxFileSizeMB": 1}}]}]}}

        def register(server):
            while not over.is_set():
                name = f"{server.name}-{len(made)}"
                answer = server.request("PUT", "/v1/jobs", {"Job": {**body["Job"], "ID": name, "Name": name}})
                (made if answer.status == 200 else failed).append((name, answer.text()))
                over.wait(0.02)

        threads = [threading.Thread(target=register, args=(server,)) for server in servers]
        for thread in threads:
            thread.start()
        for agent in self.agents:
            self.files_of(agent.name, self.ours.make("server" if agent in servers else "client"))
            agent.signal(signal.SIGHUP)
        for server in servers:
            wait_until(lambda: self.rpc_serial(server, mine) != before[server.name], f"{server.name} shows the new one")
        over.wait(2)
        over.set()
        for thread in threads:
            thread.join()
        self.assertEqual(failed, [])
        self.assertGreater(len(made), 50)
        for agent in self.agents:
            self.assertNotIn("closing connection", agent.output(), "no connection was lost")
            self.assertNotIn("heartbeat missed", agent.output())
        # Reloading an invalid file changes nothing.
        with open(os.path.join(self.folder, "s1.pem"), "w", encoding="utf-8") as file:
            file.write("no certificate")
        shown = self.rpc_serial(servers[0], mine)
        servers[0].signal(signal.SIGHUP)
        wait_until(lambda: "Failed to reload configuration" in servers[0].output(), "it says so")
        self.assertEqual(self.rpc_serial(servers[0], mine), shown)

    def test_the_api_over_https(self):
        files = self.ours.make("server")
        agent = self.agent("dev", tls_block(self.ours.ca, files, "http = true\n  rpc = true\n  verify_https_client = true"),
                           dev=True).start()
        cli = self.ours.make("cli")
        address = f"https://127.0.0.1:{agent.http}"
        environment = {"NOMAD_ADDR": address, "NOMAD_CACERT": self.ours.ca, "NOMAD_CLIENT_CERT": cli[0],
                       "NOMAD_CLIENT_KEY": cli[1]}

        def ask(*arguments, **more):
            return run(arguments, {**environment, **more.pop("env", {})}, **more)

        wait_until(lambda: " ready" in ask("node", "status")[1], f"the node is ready\n{agent.output()[-2000:]}")
        path = self.write("talk.nomad", job("talk", "for i in $(seq 20000); do echo line $i; done; exec sleep 3600"))
        code, output, errors = ask("job", "run", "-detach", path)
        self.assertEqual(code, 0, output + errors)
        wait_until(lambda: "running" in ask("job", "status", "talk")[1].split("Allocations")[1], "it runs")
        wait_until(lambda: "line 20000" in ask("alloc", "logs", "-job", "talk")[1], "large answers come whole")
        code, output, errors = ask("alloc", "exec", "-job", "-t=false", "talk", "/bin/cat", stdin="by a websocket")
        self.assertEqual((code, output), (0, "by a websocket"), errors)

        for change, why in (({"NOMAD_CACERT": ""}, "x509: certificate signed by unknown authority"),
                            ({"NOMAD_CLIENT_CERT": "", "NOMAD_CLIENT_KEY": ""}, "remote error: tls: certificate required"),
                            ({"NOMAD_TLS_SERVER_NAME": "other"}, "x509: certificate is not valid for other"),
                            ({"NOMAD_ADDR": address.replace("https", "http")}, "Client sent an HTTP request to an HTTPS")):
            code, output, errors = ask("node", "status", env=change)
            self.assertEqual(code, 1, change)
            self.assertIn(why, errors)
        code, output, errors = run(["node", "status", "-address", address, "-tls-skip-verify", "-client-cert", cli[0],
                                    "-client-key", cli[1]])
        self.assertEqual(code, 0, errors)
        self.assertIn("TLS handshake error", agent.output())

    def test_the_end_of_a_certificate_is_told_in_time(self):
        files = self.files_of("short", self.ours.make("server", "global", "-days=10"))
        agent = self.agent("short", SERVER.format(count=1, others="") + tls_block(self.ours.ca, files)).start().answers()

        def days_left():
            gauges = {one["Name"]: one["Value"] for one in agent.read("/v1/metrics")["Gauges"]}
            return gauges["nomad.agent.tls.cert.expiration_seconds"] / 86400
        self.assertAlmostEqual(days_left(), 10, delta=0.1)
        wait_until(lambda: "the TLS certificate expires soon" in agent.output(), "the operator is warned")
        self.files_of("short", self.ours.make("server"))
        agent.signal(signal.SIGHUP)
        wait_until(lambda: days_left() > 300, "the new one counts")
        self.assertEqual(agent.output().count("the TLS certificate expires soon"), 1)


if __name__ == "__main__":
    unittest.main()
