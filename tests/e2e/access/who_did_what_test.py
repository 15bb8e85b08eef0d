"""The audit log and the history name the caller and the object, whichever agent receives a request."""

from __future__ import annotations

import json
import pathlib
import time
import unittest
from typing import Any

import support
from login_test import Key, openssl
from support import wait_until

BOTH = "acl { enabled = true }\naudit { enabled = true }\n"
WRITES = 'namespace "default" {\n policy = "write"\n variables {\n path "*" { capabilities = ["write", "destroy"] }\n }\n}'


def records(agent: Any, method: str, path: str, stage: str = "OperationComplete") -> list[Any]:
    lines = pathlib.Path(agent.data, "audit", "audit.log").read_text().split("\n")[:-1]
    payloads = [json.loads(line)["payload"] for line in lines]
    return [one for one in payloads
            if (one["stage"], one["request"]["operation"], one["request"]["endpoint"].partition("?")[0]) == (stage, method, path)]


class WhoDidWhatCase(support.TestCase):
    leader: Any
    root = ""

    def program(self, _name: str) -> str:
        return support.NOMAD

    def setUp(self) -> None:
        super().setUp()
        self.leader = self.agent("leader", BOTH + "server {\n enabled = true\n bootstrap_expect = 1\n}\n")
        self.leader.start(program=self.program("leader")).answers()
        self.root = self.leader.token = wait_until(
            lambda: self.leader.request("PUT", "/v1/acl/bootstrap").json()["SecretID"], "ACLs start")

    def joined(self, name: str, config: str) -> Any:
        agent = self.agent(name, BOTH + config).start(program=self.program(name)).answers()
        agent.token = self.root
        wait_until(lambda: agent.get("/v1/jobs").status == 200, f"{name} reaches the leader")
        return agent

    def follower(self) -> Any:
        join = 'server_join { retry_join = ["127.0.0.1:%d"] }' % self.leader.serf
        return self.joined("follower", "server {\n enabled = true\n %s\n}" % join)

    def client(self, server: Any) -> Any:
        return self.joined("client", 'client {\n enabled = true\n servers = ["127.0.0.1:%d"]\n}' % server.rpc)

    def put(self, agent: Any, path: str, body: Any) -> Any:
        answer = agent.request("PUT", path, body)
        self.assertEqual(answer.status, 200, answer.text())
        self.assertNotIn("x-nomad-audit", [name.lower() for name in answer.headers])
        return answer.json() if answer.text() else None

    def token_for(self, name: str, rules: str) -> Any:
        self.put(self.leader, f"/v1/acl/policy/{name}", {"Name": name, "Rules": rules})
        return self.put(self.leader, "/v1/acl/token", {"Name": name, "Type": "client", "Policies": [name]})

    def run_large_job(self, agent: Any, name: str, size: int) -> None:
        self.run_job(agent, name, count=0, task='template {\n destination = "local/page"\n data = "%s"\n}' % ("x" * size))

    def command(self, secret: str, *arguments: str) -> tuple[int, str, str]:
        code, output, errors = support.run(arguments, {"NOMAD_ADDR": self.leader.address, "NOMAD_TOKEN": secret})
        return code, output, " ".join(errors.split())


class AuditRecordsTest(WhoDidWhatCase):
    def test_the_agent_that_is_asked_records_what_the_leader_has_changed(self) -> None:
        follower = self.follower()
        for agent in (self.leader, follower, self.client(follower)):
            with self.subTest(agent.name):
                role = self.put(agent, "/v1/acl/role", {"Name": agent.name, "Policies": [
                    {"Name": self.token_for("writes", WRITES)["Name"]}]})
                token = self.put(agent, "/v1/acl/token", {"Name": "ann", "Type": "client", "Roles": [{"ID": role["ID"]}]})
                self.assertEqual(records(agent, "PUT", "/v1/acl/token")[-1]["response"]["objects"],
                                 [{"type": "token", "id": token["AccessorID"], "name": "ann"}])
                agent.token = token["SecretID"]
                one_time = self.put(agent, "/v1/acl/token/onetime", None)["OneTimeToken"]["OneTimeSecretID"]
                self.run_large_job(agent, f"{agent.name}-huge", 200_000)
                record, = records(agent, "PUT", "/v1/jobs")
                self.assertEqual(record["request"]["job"], {"id": f"{agent.name}-huge", "namespace": "default"})
                self.assertEqual((record["auth"]["name"], record["auth"]["roles"]), ("ann", [role["ID"]]))
                agent.token = self.root
                for secret in (self.root, token["SecretID"], one_time):
                    self.assertNotIn(secret, pathlib.Path(agent.data, "audit", "audit.log").read_text())

    def test_the_first_record_names_a_job_whose_body_follows_its_headers(self) -> None:
        follower = self.follower()
        self.run_large_job(follower, "large", 40_000)
        for stage in ("OperationReceived", "OperationComplete"):
            self.assertEqual([one["request"]["job"] for one in records(follower, "PUT", "/v1/jobs", stage)],
                             [{"id": "large", "namespace": "default"}])

    def test_a_refused_write_has_changed_nothing_and_names_the_namespace_that_counts(self) -> None:
        self.put(self.leader, "/v1/var/db", {"Items": {"a": "b"}})
        self.assertEqual(self.leader.request("PUT", "/v1/var/db?cas=1", {"Items": {"a": "c"}}).status, 409)
        self.assertEqual([one["response"].get("objects") for one in records(self.leader, "PUT", "/v1/var/db")],
                         [[{"type": "variable", "id": "db", "namespace": "default"}], None])
        self.leader.token = self.token_for("ann", WRITES)["SecretID"]
        self.leader.request("PUT", "/v1/jobs", {"Namespace": "bank", "Job": {"ID": "web", "Namespace": "default"}})
        record, = records(self.leader, "PUT", "/v1/jobs")
        self.assertEqual((record["response"]["status_code"], record["request"]["job"]), (403, {"id": "web", "namespace": "bank"}))

    def test_a_client_names_the_task_that_calls_it(self) -> None:
        client = self.client(self.leader)
        self.put(self.leader, "/v1/acl/policy/sweeps",
                 {"Name": "sweeps", "Rules": WRITES, "JobACL": {"Namespace": "default", "JobID": "sweeper"}})
        self.run_job(self.leader, "preview", count=0)
        self.run_job(self.leader, "sweeper", task="identity { env = true }", script=(
            'curl -s --unix-socket $NOMAD_SECRETS_DIR/api.sock -H "Authorization: Bearer $NOMAD_TOKEN" '
            "-X DELETE http://localhost/v1/job/preview; exec sleep 3600"))
        wait_until(lambda: records(client, "DELETE", "/v1/job/preview"), "the task has stopped the job")
        for stage in ("OperationReceived", "OperationComplete"):
            self.assertEqual(records(client, "DELETE", "/v1/job/preview", stage)[0]["auth"],
                             {"accessor_id": "workload", "name": "default/sweeper", "task": "main",
                              "allocation_id": self.leader.allocs("sweeper")[0]["ID"]})

    def test_a_person_is_named_after_a_login(self) -> None:
        key = Key(self.folder, "RS256")
        self.put(self.leader, "/v1/acl/auth-method", {
            "Name": "sso", "Type": "JWT", "TokenLocality": "local", "MaxTokenTTL": "10m",
            "Config": {"JWTValidationPubKeys": [openssl("rsa", "-in", key.file, "-pubout").decode()]}})
        self.put(self.leader, "/v1/acl/binding-rule", {"AuthMethod": "sso", "BindType": "management"})
        self.run_job(self.leader, "shop", count=0)
        client = self.client(self.leader)
        client.token = ""
        jwt = key.token({"sub": "ada", "iat": int(time.time()), "exp": 2**33})
        token = self.put(client, "/v1/acl/login", {"AuthMethodName": "sso", "LoginToken": jwt})
        self.assertEqual(records(client, "PUT", "/v1/acl/login")[0]["response"]["login"],
                         {"subject": "ada", "accessor_id": token["AccessorID"]})
        client.token = token["SecretID"]
        self.assertEqual(client.nomad("job", "stop", "-detach", "shop")[0], 0)
        self.assertEqual(records(client, "DELETE", "/v1/job/shop")[0]["auth"]["subject"], "ada")
        history = client.nomad("operator", "history")[1]
        self.assertRegex(history, r"job default/shop +ada via JWT-sso \(token \w+\) +The job was stopped")
        self.assertRegex(history, r"token JWT-sso \(\w+\) +ada via JWT-sso \(token \w+\) +The token was created by a login")
        client.token = subject = "00000000-1111-2222-3333-444444444444"  # no token, but a login does not check it
        second = key.token({"sub": subject, "iat": int(time.time()), "exp": 2**33})
        self.put(client, "/v1/acl/login", {"AuthMethodName": "sso", "LoginToken": second})
        self.assertEqual(records(client, "PUT", "/v1/acl/login")[1]["response"]["login"]["subject"], subject)
        self.assertNotIn(jwt, pathlib.Path(client.data, "audit", "audit.log").read_text())


class HistoryTypesTest(WhoDidWhatCase):
    def changes(self, secret: str, *flags: str) -> list[tuple[str, str, str]]:
        code, output, errors = self.command(secret, "operator", "history", "-json", *flags)
        self.assertEqual(code, 0, errors)
        return [(one.get("Path") or one.get("JobID") or one["Name"], one["Text"], one["Author"]["Name"])
                for one in reversed(json.loads(output))]

    def test_variables_acls_and_dispatches_are_shown_to_those_who_may_see_them(self) -> None:
        ann = self.token_for("ann", WRITES)
        bob = self.token_for("bob", 'namespace "default" {\n variables {\n path "shop/*" { capabilities = ["list"] }\n }\n}')
        self.run_job(self.leader, "mail", kind="batch", more='parameterized { meta_required = ["to"] }')
        self.leader.token = ann["SecretID"]
        for path in ("shop/db", "shop/db", "bank/db"):
            self.put(self.leader, f"/v1/var/{path}", {"Items": {"key-name": "hunter2"}})
        lock = self.put(self.leader, "/v1/var/shop/db?lock-acquire", {})["Lock"]["ID"]
        self.put(self.leader, "/v1/var/shop/db?lock-release", {"Lock": {"ID": lock}})
        for _ in range(2):
            self.assertEqual(self.leader.request("DELETE", "/v1/var/shop/db").status, 204)
        child = self.put(self.leader, "/v1/job/mail/dispatch", {"Meta": {"to": "hunter2"}})["DispatchedJobID"]
        self.leader.token = self.root
        self.assertEqual(self.leader.request("DELETE", f"/v1/acl/token/{ann['AccessorID']}").status, 200)

        shop = [("shop/db", f"The variable was {done}", "ann") for done in ("created", "updated", "deleted")]
        self.assertEqual(self.changes(bob["SecretID"]), shop)
        self.assertEqual(self.changes(self.root, "-type=variable"),
                         [*shop[:2], ("bank/db", "The variable was created", "ann"), shop[2]])
        self.assertEqual(self.changes(self.root, "-job=mail"),
                         [("mail", "Version 0 was submitted", "Bootstrap Token"), ("mail", f'"{child}" was dispatched', "ann")])
        self.assertEqual(self.changes(self.root, "-type=acl"), [
            ("Bootstrap Token", "The token was created by the ACL bootstrap", "anonymous"),
            *((name, f"The {what} was created", "Bootstrap Token") for name in ("ann", "bob") for what in ("policy", "token")),
            ("ann", "The token was deleted", "Bootstrap Token")])
        for secret in ("hunter2", "key-name", lock, self.root, ann["SecretID"]):
            self.assertNotIn(secret, self.leader.get("/v1/history?type=all").text())
        self.assertEqual([one["Kind"] for one in self.leader.read("/v1/history")["Entries"]], ["submitted"])
        reader = self.token_for("reader", 'namespace "default" { capabilities = ["read-job"] }')["SecretID"]
        self.assertEqual([one[0] for one in self.changes(reader)], ["mail", "mail"])
        self.assertIn('needs variables:list in namespace "bank"',
                      self.command(bob["SecretID"], "operator", "history", "-type=variable", "-namespace=bank")[2])
        self.assertIn("needs a management token", self.command(reader, "operator", "history", "-type=acl")[2])
        self.assertIn("type must be", self.command(reader, "operator", "history", "-type=jobs")[2])

    def test_a_token_is_told_what_it_cannot_see(self) -> None:
        for name in ("shop", "bank"):
            self.put(self.leader, f"/v1/namespace/{name}", {"Name": name})
        reader = self.token_for("reader", 'namespace "shop" { policy = "read" }\nnode { policy = "read" }')["SecretID"]
        nothing = self.token_for("nothing", 'agent { policy = "read" }')["SecretID"]
        for what, none in (("problems", "No problems"), ("history", "No changes")):
            with self.subTest(what):
                for flags in ((), ("-json",)):
                    code, output, errors = self.command(reader, "operator", what, "-namespace=bank", *flags)
                    self.assertEqual((code, output), (1, ""))
                    self.assertIn('needs read-job in namespace "bank"', errors)
                code, output, errors = self.command(reader, "operator", what)
                self.assertEqual((code, output), (0, f"{none} in the objects that your token can read\n"))
                self.assertIn("jobs in other namespaces (needs read-job)", errors)
                self.assertIn("needs read-job or node:read", self.command(nothing, "operator", what)[2])
        self.assertEqual(self.command(reader, "operator", "problems", "-namespace=shop"), (0, "No problems\n", ""))
        self.assertEqual(self.command(self.root, "operator", "problems"), (0, "No problems\n", ""))


if __name__ == "__main__":
    unittest.main()
