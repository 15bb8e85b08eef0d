"""Tests two federated regions of three servers: token replication, request forwarding, and the loss of one region."""

from __future__ import annotations

import json
import os
import signal
import time
import unittest
import urllib.request

import support
from certificates import Authority
from support import wait_until

SECRET = "6f1a1c4e-0000-4000-8000-7a1f00000001"


class RegionsTest(support.TestCase):
    def region(self, name: str, count: int, join: str) -> list[support.Agent]:
        servers = [self.agent(f"{name}{i}") for i in range(count)]
        joined = ", ".join(f'"127.0.0.1:{server.serf}"' for server in servers) + join
        for server in servers:
            server.configure(f"""
region = "{name}"
acl {{
  enabled           = true
  replication_token = "{SECRET}"
}}
server {{
  enabled              = true
  authoritative_region = "home"
  bootstrap_expect     = {count}
  server_join {{
    retry_join     = [{joined}]
    retry_interval = "1s"
  }}
}}
""")
            server.token = SECRET
        return servers

    def setUp(self) -> None:
        super().setUp()
        self.home = self.region("home", 3, "")
        self.away = self.region("away", 3, f', "127.0.0.1:{self.home[0].serf}"')
        for server in self.home + self.away:
            server.start()
        for server in self.home + self.away:
            server.answers()
        for server in self.home + self.away:
            wait_until(lambda server=server: server.get("/v1/status/leader").text() != '""' and  # type: ignore[misc]
                       server.read("/v1/regions") == ["away", "home"], "the regions are led and know each other")
        # A bootstrap request in the other region is forwarded to the authoritative region.
        first = self.write("first.token", SECRET)
        wait_until(lambda: self.away[0].nomad("acl", "bootstrap", first)[0] == 0, "the first token is made")
        wait_until(lambda: self.away[0].get("/v1/acl/token/self").status == 200, "the other region knows it")

    def types(self, server: support.Agent, *words: str, code: int = 0) -> str:
        got, output, errors = server.nomad(*words)
        self.assertEqual(got, code, f"nomad {' '.join(words)}: {output}{errors}")
        return str(output + errors)

    def test_each_region_answers_for_itself_and_all_share_tokens(self) -> None:
        client = self.agent("client", f"""
region = "away"
acl {{
  enabled = true
}}
client {{
  enabled = true
  servers = ["127.0.0.1:{self.away[1].rpc}"]
}}
""").start().answers()
        client.token = SECRET
        wait_until(lambda: self.away[0].nodes()["client"]["Status"] == "ready", "the client is ready")
        home, away = self.home[1], self.away[2]

        # Select the region by job file, flag and environment variable, from both regions and from a client.
        action = 'action "say" {\n command = "/bin/echo"\n args = ["said"]\n}'
        self.run_job(home, "web", support.job("web", "echo hello; exec sleep 3600", task=action, more='region = "away"'))
        alloc = away.running("web")[0]
        self.assertIn("web", self.types(home, "job", "status", "-region", "away"))
        self.assertIn("No running jobs", self.types(away, "job", "status", "-region", "home"))
        self.assertIn("No running jobs", self.types(client, "job", "status", "-region", "home"))
        os.environ["NOMAD_REGION"] = "away"
        try:
            self.assertIn("web", self.types(home, "job", "status"))
        finally:
            del os.environ["NOMAD_REGION"]
        refused = self.types(home, "job", "status", "-region", "mars", code=1)
        self.assertIn("No path to region", refused)

        # Streaming responses and exec input work across regions.
        wait_until(lambda: "hello" in self.types(home, "alloc", "logs", "-region", "away", alloc["ID"]), "its output is there")
        told = self.types(home, "alloc", "exec", "-region", "away", alloc["ID"], "echo", "inside")
        self.assertIn("inside", told)
        told = self.types(home, "action", "-region", "away", "-job", "web", "-group", "work", "-task", "main", "say")
        self.assertIn("said", told)
        events = urllib.request.Request(home.address + "/v1/event/stream?region=away&index=1",
                                        headers={"X-Nomad-Token": SECRET})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(events, timeout=support.PATIENCE) as stream:
            self.assertIn("Events", json.loads(next(line for line in stream if line.strip() not in (b"", b"{}"))))

        # A policy written through any region applies in both.
        rules = self.write("reads.hcl", 'namespace "default" { policy = "read" }')
        self.types(away, "acl", "policy", "apply", "reads", rules)
        wait_until(lambda: all(server.get("/v1/acl/policy/reads").status == 200 for server in (home, away)), "both have it")
        self.types(away, "namespace", "apply", "team")
        wait_until(lambda: "team" in self.types(home, "namespace", "list") and "team" in self.types(away, "namespace", "list"),
                   "both have the namespace")
        made = away.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": ["reads"], "Global": True})
        self.assertEqual(made.status, 200, made.text())
        local = away.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": ["reads"]})
        self.assertEqual(local.status, 200, local.text())

        def may(server: support.Agent, token: str, region: str) -> bool:
            server.token = token
            status = server.get(f"/v1/jobs?region={region}").status
            server.token = SECRET
            return status == 200
        everywhere, there = made.json()["SecretID"], local.json()["SecretID"]
        wait_until(lambda: may(home, everywhere, "home") and may(away, everywhere, "away"), "it is a token of both regions")
        self.assertTrue(may(home, everywhere, "away"))
        # The token is checked by the request's target region, not by the region that forwards the request.
        self.assertTrue(may(home, there, "away"))
        self.assertFalse(may(away, there, "home"))
        self.types(home, "acl", "token", "delete", made.json()["AccessorID"])
        wait_until(lambda: not may(away, everywhere, "away"), "it is gone in both")

    def test_a_region_that_is_cut_off_slows_nobody(self) -> None:
        home, away = self.home[0], self.away[0]
        self.assertEqual(home.get("/v1/jobs?region=away").status, 200)
        # A hung server is skipped.
        leader = next(server for server in self.away if away.leader() == f"127.0.0.1:{server.rpc}")
        hangs = next(server for server in self.away if server is not leader)
        hangs.signal(signal.SIGSTOP)
        for _ in range(4):
            self.assertEqual(home.get("/v1/jobs?region=away").status, 200)
        for server in self.away:
            server.signal(signal.SIGSTOP)
        began = time.monotonic()
        for _ in range(3):
            self.assertEqual(home.get("/v1/jobs").status, 200)
        support.tell(f"three requests of the own region took {time.monotonic() - began:.3f} s")
        lost = home.request("GET", "/v1/jobs?region=away", timeout=60)
        self.assertEqual(lost.status, 500)
        support.tell(f"the region that is cut off was given up after {time.monotonic() - began:.1f} s")
        for server in self.away:
            server.signal(signal.SIGCONT)
        wait_until(lambda: home.get("/v1/jobs?region=away").status == 200, "it is back", timeout=90)

        # The region keeps working while the authoritative region is down, and replication resumes afterwards.
        for server in self.home:
            server.crash()
        wait_until(lambda: "failed to replicate namespaces" in "".join(server.output() for server in self.away),
                   "the log says that nothing is copied, and why", timeout=60)
        self.assertEqual(away.get("/v1/jobs").status, 200)
        for server in self.home:
            server.start()
        wait_until(lambda: home.request("PUT", "/v1/namespace/late", {"Name": "late"}).status == 200, "home is led again")
        wait_until(lambda: away.get("/v1/namespace/late").status == 200, "it goes on", timeout=90)


class RegionsWithTlsTest(support.TestCase):
    def test_servers_show_each_other_certificates_of_their_own_region(self) -> None:
        authority = Authority(os.path.join(self.folder, "ca"))
        agents: dict[str, support.Agent] = {}

        def start(name: str, region: str, of: str) -> support.Agent:
            certificate, key = authority.make("server", of)
            join = ", ".join(f'"127.0.0.1:{agent.serf}"' for agent in agents.values())
            agents[name] = self.agent(name, f"""
region = "{region}"
server {{
  enabled          = true
  bootstrap_expect = 1
  server_join {{
    retry_join = [{join}]
  }}
}}
tls {{
  rpc                    = true
  verify_server_hostname = true
  ca_file                = "{authority.ca}"
  cert_file              = "{certificate}"
  key_file               = "{key}"
}}
""").start().answers()
            return agents[name]
        home = start("home", "home", "home")
        away = start("away", "away", "away")
        for one, region in ((home, "away"), (away, "home")):
            wait_until(lambda one=one, region=region:  # type: ignore[misc]
                       one.get(f"/v1/jobs?region={region}").status == 200, "each hands on to the other")
        # A server that claims one region but has another region's certificate receives no requests.
        start("false", "third", "home")
        wait_until(lambda: "third" in home.read("/v1/regions"), "gossip knows it")
        refused = home.get("/v1/jobs?region=third")
        self.assertEqual(refused.status, 500)
        self.assertIn("certificate is valid for", refused.text())


if __name__ == "__main__":
    unittest.main()
