"""Tests that every agent serves the cluster's event stream."""

from __future__ import annotations

import http.client
import json
import unittest
from typing import Any

import support


class Stream:
    """Reads /v1/event/stream line by line."""

    def __init__(self, test: unittest.TestCase, agent: Any, query: str = "") -> None:
        self.connection = http.client.HTTPConnection("127.0.0.1", agent.http, timeout=support.PATIENCE)
        test.addCleanup(self.connection.close)
        headers = {"X-Nomad-Token": agent.token} if agent.token else {}
        self.connection.request("GET", "/v1/event/stream?" + query, headers=headers)
        self.answer = self.connection.getresponse()

    def until(self, kind: str) -> list[dict[str, Any]]:
        """Returns all events up to and including the first batch that contains this type."""
        events: list[dict[str, Any]] = []
        while not any(event["Type"] == kind for event in events):
            events += json.loads(self.answer.readline()).get("Events", [])
        return events

    def rest(self) -> str:
        """Reads until the agent closes the stream."""
        return self.answer.read().decode()


class EventStreamTest(support.TestCase):
    def test_an_evaluation_and_its_blocked_successor_come_in_separate_lines(self) -> None:
        server = self.agent("server", "server {\n  enabled = true\n  bootstrap_expect = 1\n}").start().answers()
        server.nomad("job", "run", "-detach", self.write("web.nomad", support.job("web")))
        stream, statuses = Stream(self, server, "topic=Evaluation"), set()
        while len(statuses) < 3:
            event, = json.loads(stream.answer.readline())["Events"]
            statuses.add(event["Payload"]["Evaluation"]["Status"])
        self.assertEqual(statuses, {"pending", "complete", "blocked"})

    def test_variables_are_told_without_items_to_those_who_may_list_them(self) -> None:
        agent = self.agent("server", "server {\n  enabled = true\n  bootstrap_expect = 1\n}\nacl {\n  enabled = true\n}")
        support.wait_until(agent.start().answers().leader, "it leads")
        agent.token = agent.request("POST", "/v1/acl/bootstrap").json()["SecretID"]
        rules = 'namespace "default" { variables { path "app/*" { capabilities = ["list"] } } }'
        agent.request("PUT", "/v1/acl/policy/app", {"Name": "app", "Rules": rules})
        for path in "other/db", "app/db":
            agent.request("PUT", "/v1/var/" + path, {"Items": {"password": "hidden"}})
            agent.request("DELETE", "/v1/var/" + path)
        agent.token = agent.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": ["app"]}).json()["SecretID"]
        stream = Stream(self, agent, "topic=Variable")
        for deleted in False, True:
            event, = stream.until("VariableUpdated")
            self.assertEqual((event["Payload"]["Metadata"]["Path"], event["Payload"]["Deleted"]), ("app/db", deleted))
            self.assertNotIn("hidden", json.dumps(event))

    def test_changes_are_told_as_they_happen(self) -> None:
        server = self.agent("server", "server {\n  enabled = true\n  bootstrap_expect = 1\n}").start().answers()
        client = self.agent("client", f'client {{\n  enabled = true\n  servers = ["127.0.0.1:{server.rpc}"]\n}}')
        client.start().answers()
        node = server.node_is("client", "ready")["ID"]
        everything, of_the_job = Stream(self, client), Stream(self, server, "topic=Allocation:greeter&topic=Job")
        self.run_job(server, "greeter")
        events = everything.until("PlanResult")
        # Events from before the subscription are still available.
        self.assertEqual(events[0]["Type"], "NodeRegistration")
        self.assertEqual(events[0]["Payload"]["Node"]["ID"], node)
        self.assertEqual([event["Index"] for event in events], sorted(event["Index"] for event in events))
        alloc, = (event for event in events if event["Topic"] == "Allocation")
        self.assertEqual(alloc["Payload"]["Allocation"]["NodeID"], node)
        self.assertIn("greeter", alloc["FilterKeys"])
        self.assertEqual({event["Topic"] for event in of_the_job.until("AllocationUpdated")}, {"Job", "Allocation"})

        later = Stream(self, server, f"topic=Node:{node}&index={events[-1]['Index'] + 1}")
        server.nomad("node", "drain", "-enable", "-yes", "-force", node)
        drains = later.until("NodeDrain")
        self.assertEqual([event["Payload"]["Node"]["Drain"] for event in drains], [True])
        server.nomad("job", "stop", "-purge", "-detach", "greeter")
        gone = next(event for event in of_the_job.until("JobDeregistered") if event["Type"] == "JobDeregistered")
        self.assertTrue(gone["Payload"]["Deleted"])

        refused = server.get("/v1/event/stream?topic=:x")
        self.assertEqual((refused.status, refused.text()[:19]), (400, "Invalid topic query"))

    def test_services_come_and_go(self) -> None:
        agent = self.dev_agent()
        stream = Stream(self, agent, "topic=Service:greeter")
        service = 'service {\n name = "greeter"\n provider = "nomad"\n port = "http"\n tags = ["v1"]\n}'
        self.run_job(agent, "greetings", group='network {\n port "http" {}\n}\n' + service)
        come = stream.until("ServiceRegistration")[-1]
        entry = come["Payload"]["Service"]
        self.assertEqual((entry["ServiceName"], entry["JobID"], entry["Tags"]), ("greeter", "greetings", ["v1"]))
        self.assertEqual((come["Topic"], come["FilterKeys"]), ("Service", ["greetings", "greeter"]))
        alloc, = agent.running("greetings")
        agent.nomad("service", "delete", "greeter", entry["ID"])
        self.assertEqual(stream.until("ServiceDeregistration")[-1]["Payload"]["Service"]["ID"], entry["ID"])
        agent.nomad("alloc", "restart", alloc["ID"])
        self.assertEqual(stream.until("ServiceRegistration")[-1]["Payload"]["Service"]["ID"], entry["ID"])
        agent.nomad("job", "stop", "-detach", "greetings")
        gone = stream.until("ServiceDeregistration")[-1]
        self.assertEqual(gone["Payload"]["Service"]["ID"], entry["ID"])

    def agent_with_acls(self) -> Any:
        agent = self.agent("dev", 'acl {\n  enabled = true\n  token_min_expiration_ttl = "1s"\n}\n', dev=True)
        agent.start().answers()
        made = support.wait_until(lambda: (found := agent.request("PUT", "/v1/acl/bootstrap")).status == 200 and found,
                                  "the first token is made")
        agent.token = made.json()["SecretID"]
        return agent

    def test_a_stream_ends_with_the_rights_of_its_token(self) -> None:
        agent = self.agent_with_acls()
        manager = agent.token

        def policy(name: str, rules: str) -> None:
            self.assertEqual(agent.request("PUT", f"/v1/acl/policy/{name}", {"Name": name, "Rules": rules}).status, 200)

        def follow(**more: Any) -> tuple[Stream, str]:
            wanted = {"Type": "client", "Policies": ["reader"], **more}
            token = agent.request("PUT", "/v1/acl/token", wanted).json()
            agent.token = token["SecretID"]
            stream = Stream(self, agent, "topic=Job")
            agent.token = manager
            self.assertEqual(stream.answer.status, 200)
            return stream, token["AccessorID"]

        policy("reader", 'namespace "default" { policy = "read" }')
        (deleted, accessor), (expired, _), (kept, _) = follow(), follow(ExpirationTTL="2s"), follow()
        self.assertEqual(agent.request("DELETE", f"/v1/acl/token/{accessor}").status, 200)
        closed = "subscription closed by server, client should resubscribe\n"
        for stream in deleted, expired:
            self.assertTrue(stream.rest().endswith(closed))
        policy("reader", 'namespace "default" { capabilities = ["list-jobs", "read-job"] }')
        self.run_job(agent, "greeter")
        self.assertEqual(kept.until("JobRegistered")[-1]["Key"], "greeter", "it may see that still")
        policy("reader", 'namespace "default" { capabilities = ["list-jobs"] }')
        self.assertTrue(kept.rest().endswith(closed))

    def test_who_manages_hears_of_acls(self) -> None:
        agent = self.agent_with_acls()
        stream = Stream(self, agent, "topic=ACLPolicy&topic=ACLToken")
        rules = 'namespace "default" { policy = "read" }'
        self.assertEqual(agent.request("PUT", "/v1/acl/policy/reader", {"Name": "reader", "Rules": rules}).status, 200)
        policy = stream.until("ACLPolicyUpserted")[-1]
        self.assertEqual((policy["Key"], policy["Payload"]["ACLPolicy"]["Rules"]), ("reader", rules))
        token = agent.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": ["reader"]}).json()
        told = stream.until("ACLTokenUpserted")[-1]
        self.assertEqual((told["Key"], told["Payload"]["ACLToken"]["SecretID"]), (token["AccessorID"], ""))
        self.assertEqual(agent.request("DELETE", f"/v1/acl/token/{token['AccessorID']}").status, 200)
        self.assertEqual(stream.until("ACLTokenDeleted")[-1]["Key"], token["AccessorID"])


if __name__ == "__main__":
    unittest.main()
