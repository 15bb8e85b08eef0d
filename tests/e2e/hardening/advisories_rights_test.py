"""Regression tests for past ACL and API vulnerabilities in HashiCorp's Nomad."""

from __future__ import annotations

import json
import unittest

import advisories
import support
from advisories import block
from certificates import Authority, tls_block
from support import wait_until

IDENTITY = "identity {\n  file = true\n}\n"
CAPABILITY = [{"AccessMode": "single-node-writer", "AttachmentMode": "file-system"}]


class RightsTest(advisories.TestCase):
    def identity_of(self, name: str, task: str = "") -> str:
        return (self.task_folder(self.running(name, task=IDENTITY + task)) / "secrets/nomad_token").read_text()

    def test_claim_of_another_namespace_is_not_deleted(self) -> None:
        self.put("/v1/volume/host/create?namespace=other", {"Volume": {
            "Name": "data", "Namespace": "other", "PluginID": "mkdir", "RequestedCapabilities": CAPABILITY}})
        self.running("sticky", "other", group='volume "it" {\ntype = "host"\nsource = "data"\nsticky = true\n}')
        claim, = self.server.read("/v1/volumes/claims?namespace=other")
        token = self.token_with("deletes", 'namespace "default" { capabilities = ["host-volume-delete"] }')
        for namespace in ("default", "other", "*"):
            self.assertNotEqual(self.ask(token, "DELETE", f"/v1/volumes/claim/{claim['ID']}?namespace={namespace}").status, 200)
        self.assertEqual(self.server.read("/v1/volumes/claims?namespace=other"), [claim])

    def test_csi_volume_is_not_written_to_another_namespace(self) -> None:
        token = self.token_with("csi", 'namespace "default" { capabilities = ["csi-write-volume"] }\nplugin { policy = "read" }')
        for path in ("/v1/volume/csi/disk", "/v1/volume/csi/disk/create"):
            for namespace in ("default", "other"):
                volume = {"ID": "disk", "Name": "disk", "Namespace": namespace, "PluginID": "absent",
                          "RequestedCapabilities": CAPABILITY}
                answer = self.ask(token, "PUT", path + "?namespace=default", {"Volumes": [volume]})
                self.assertEqual(answer.status == 403, namespace == "other", answer.text())

    def test_allocation_of_another_namespace_is_out_of_reach(self) -> None:
        alloc = self.running("foreign", "other")["ID"]
        token = self.token_with("default-only", 'namespace "default" { policy = "write" }')
        for method, path in [("GET", "allocation/{}?"), ("PUT", "allocation/{}/stop?"), ("GET", "client/allocation/{}/stats?"),
                             ("PUT", "client/allocation/{}/restart?"), ("PUT", "client/allocation/{}/signal?"),
                             ("GET", "client/allocation/{}/gc?"), ("GET", "client/fs/ls/{}?"),
                             ("GET", "client/fs/logs/{}?task=main&type=stdout&")]:
            for agent in (self.server, self.client):
                with self.subTest(path=path, agent=agent.name):
                    body = {"Signal": "SIGKILL"} if method == "PUT" else None
                    answer = self.ask(token, method, f"/v1/{path.format(alloc)}namespace=default", body, agent)
                    self.assertIn(answer.status, (403, 404), answer.text())
        after = self.server.read(f"/v1/allocation/{alloc}?namespace=other")
        self.assertEqual((after["DesiredStatus"], after["TaskStates"]["main"]["Restarts"]), ("run", 0))

    def test_client_does_not_lend_its_rights_to_a_request_without_a_token(self) -> None:
        alloc = self.running("lent")
        for path in ("/v1/job/lent", "/v1/nodes", f"/v1/node/{alloc['NodeID']}", f"/v1/node/{alloc['NodeID']}/allocations",
                     f"/v1/allocation/{alloc['ID']}", "/v1/services", "/v1/acl/tokens"):
            self.assertEqual(self.client.get(path).status, 200, path)
            self.assertIn(self.ask("", "GET", path, agent=self.client).status, (403, 404), path)

    def test_policy_of_a_job_needs_the_whole_job_id(self) -> None:
        tokens = {name: self.identity_of(name) for name in ("we", "web", "web-2")}
        self.ok("acl", "policy", "apply", "-namespace", "default", "-job", "web", "of-web", "-", stdin='node { policy = "read" }')
        self.assertEqual({name: self.ask(token, "GET", "/v1/nodes").status for name, token in tokens.items()},
                         {"we": 403, "web": 200, "web-2": 403})

    def test_task_without_a_policy_sees_only_its_own_variables(self) -> None:
        for path in ("nomad/jobs/lister", "nomad/jobs/neighbour"):
            self.put(f"/v1/var/{path}", {"Path": path, "Items": {"key": "value"}})
        template = block("template", destination="local/list", data='{{ range nomadVarList "nomad" }}{{ .Path }} {{ end }}')
        token = self.identity_of("lister", template)
        listed = (self.task_folder(self.server.running("lister")[0]) / "local/list").read_text()
        self.assertEqual(listed.split(), ["nomad/jobs/lister"])
        self.assertEqual([one["Path"] for one in self.ask(token, "GET", "/v1/vars").json()], ["nomad/jobs/lister"])
        self.assertEqual(self.ask(token, "GET", "/v1/var/nomad/jobs/neighbour").status, 403)
        self.assertEqual(self.ask(token, "PUT", "/v1/acl/token", {"Type": "management"}).status, 403)

    def test_rule_without_a_label_is_refused(self) -> None:
        for rules in ('namespace { policy = "write" }', 'host_volume { policy = "write" }', 'node_pool { policy = "write" }',
                      'namespace "default" { variables { path { capabilities = ["read"] } } }'):
            with self.subTest(rules):
                answer = self.server.request("PUT", "/v1/acl/policy/unlabelled", {"Name": "unlabelled", "Rules": rules})
                self.assertEqual(answer.status, 400, answer.text())

    def test_search_hides_plugins_and_variables(self) -> None:
        self.put("/v1/var/hidden-variable", {"Path": "hidden-variable", "Items": {"key": "value"}})
        self.submit("storage", task=block("csi_plugin", id="hidden-plugin", type="node"))
        token = self.token_with("searches", 'namespace "default" { capabilities = ["list-jobs", "read-job"] }')
        for path, key in (("/v1/search", "Prefix"), ("/v1/search/fuzzy", "Text")):
            for context, name in (("plugins", "hidden-plugin"), ("vars", "hidden-variable")):
                with self.subTest(path=path, context=context):
                    if (key, context) != ("Prefix", "vars"):  # prefix search does not support variables
                        self.assertIn(name, str(self.put(path, {key: "hidden", "Context": context})))
                    for asked in (context, "all"):
                        for namespace in ("default", "*"):
                            answer = self.ask(token, "PUT", f"{path}?namespace={namespace}", {key: "hidden", "Context": asked})
                            self.assertNotIn(name, answer.text())

    def test_event_stream_of_all_namespaces_shows_only_readable_ones(self) -> None:
        token = self.token_with("follows", 'namespace "default" { policy = "read" }')
        self.submit("unseen", "other", count=0)
        self.submit("last-seen", count=0)
        self.assertIn("unseen", self.events_until("topic=Job&namespace=*", "last-seen"))
        self.assertNotIn("unseen", self.events_until("topic=Job&namespace=*", "last-seen", token))

    def test_allocations_are_shown_without_identity_tokens(self) -> None:
        signature = self.identity_of("signed").rpartition(".")[2]
        alloc = self.server.running("signed")[0]
        for path in (f"/v1/allocation/{alloc['ID']}", "/v1/allocations", "/v1/job/signed/allocations",
                     f"/v1/node/{alloc['NodeID']}/allocations", f"/v1/evaluation/{alloc['EvalID']}/allocations"):
            text = json.dumps(self.server.read(path))
            self.assertIn(alloc["ID"], text)
            self.assertNotIn(signature, text, path)
        self.submit("after-signed", count=0)
        events = self.events_until("topic=Allocation&topic=Job", "after-signed")
        self.assertIn(alloc["ID"], events)
        self.assertNotIn(signature, events)

    def test_oidc_client_secret_is_never_shown(self) -> None:
        method = {"Name": "provider", "Type": "OIDC", "TokenLocality": "local", "MaxTokenTTL": "1h", "Config": {
            "OIDCDiscoveryURL": self.url, "OIDCClientID": "visible-id", "OIDCClientSecret": "planted-secret",
            "AllowedRedirectURIs": [self.url]}}
        for shown in (self.put("/v1/acl/auth-method", method), self.put("/v1/acl/auth-method/provider", method),
                      self.server.read("/v1/acl/auth-method/provider"), self.server.read("/v1/acl/auth-methods"),
                      self.events_until("topic=ACLAuthMethod", "visible-id")):
            self.assertIn("provider", str(shown))
            self.assertNotIn("planted", str(shown))

    def test_replication_token_is_never_shown(self) -> None:
        for agent in (self.server, self.client):
            self.assertNotIn("planted", str(agent.read("/v1/agent/self")))

    def test_debug_bundle_has_no_credentials_of_its_command(self) -> None:
        token, bundle = self.server.token, self.folder / "bundle"
        flags = [f"-token={token}", "-consul-token=planted-1", "-consul-auth=user:planted-2", "-vault-token=planted-3"]
        environment = {"NOMAD_TOKEN": token, "CONSUL_HTTP_TOKEN": "planted-4", "VAULT_TOKEN": "planted-5",
                       "NOMAD_ADDR": self.server.address, "CONSUL_HTTP_ADDR": self.url, "VAULT_ADDR": self.url}
        code, output, errors = support.run(["operator", "debug", "-duration=1s", "-interval=1s", "-pprof-duration=100ms",
                                            f"-output={bundle}", *flags], environment, timeout=120)
        self.assertEqual(code, 0, output + errors)
        files = [path for path in bundle.rglob("*") if path.is_file()]
        self.assertGreater(len(files), 3)
        for path in files:
            for secret in (token, "planted-"):
                self.assertNotIn(secret.encode(), path.read_bytes(), path)

    def test_job_parser_needs_a_token_and_reads_no_files(self) -> None:
        secret = self.folder / "of-the-server"
        secret.write_text("planted-file")
        self.assertEqual(self.ask("", "PUT", "/v1/jobs/parse", {"JobHCL": support.job("parsed")}).status, 403)
        self.put("/v1/jobs/parse", {"JobHCL": support.job("parsed")})
        text = support.job("parsed", more=f'meta {{\nkey = file("{secret}")\n}}')
        answer = self.server.request("PUT", "/v1/jobs/parse", {"JobHCL": text})
        self.assertEqual(answer.status, 400)
        self.assertNotIn("planted", answer.text())

    def test_browser_does_not_take_output_for_a_page(self) -> None:
        alloc = self.running("page", script="echo '<html><script>' | tee local/page.html; exec sleep 3600")
        wait_until(lambda: "<html>" in self.server.logs(alloc), "the task has written the page")
        file, log = f"{alloc['ID']}?path=main/local/page.html", f"{alloc['ID']}?task=main&type=stdout"
        for path in (f"client/fs/cat/{file}", f"client/fs/readat/{file}&offset=0&limit=9", f"client/fs/stream/{file}",
                     f"client/fs/logs/{log}", f"client/fs/logs/{log}&plain=true", "event/stream",
                     "agent/monitor?log_level=debug", "agent/monitor?log_level=debug&plain=true"):
            with self.subTest(path):
                self.assertRegex(self.open("/v1/" + path).headers.get("Content-Type", ""), "^(text/plain|application/json)")
        for path in (f"/v1/client/fs/cat/{alloc['ID']}?path=%3Chtml%3E", "/v1/job/%3Chtml%3E"):
            self.assertRegex(self.server.get(path).headers.get("Content-Type", ""), "^text/plain")

    def test_weak_cipher_suites_are_refused(self) -> None:
        authority = Authority(str(self.folder / "authority"))
        files = authority.make("server")
        for suite in ("TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
                      "TLS_RSA_WITH_AES_128_CBC_SHA256"):
            tls = tls_block(authority.ca, files, f'rpc = true\n  tls_cipher_suites = "{suite}"')
            agent = self.agent(suite, "server {\n  enabled = true\n}\n" + tls).start()
            self.assertNotEqual(agent.ended(), 0)
            self.assertIn(f'unsupported TLS cipher "{suite}"', agent.output())

    def test_secrets_are_refused_in_any_letter_case(self) -> None:
        # On a case-insensitive file system, these names refer to the task's `secrets` and `private` directories.
        alloc = self.running("letters")
        for name in ("SECRETS", "Private"):
            with self.subTest(name):
                (self.task_folder(alloc) / name).mkdir(exist_ok=True)
                (self.task_folder(alloc) / name / "token").write_text("planted")
                answer = self.server.get(f"/v1/client/fs/cat/{alloc['ID']}?path=main/{name}/token")
                self.assertIn("Reading secret file prohibited", answer.text())


if __name__ == "__main__":
    unittest.main()
