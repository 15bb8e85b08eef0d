"""Tests sign-in, token permissions, variables and administration."""

import json
import os
import re
import subprocess
import time
import urllib.parse

from access import login_test
import stage
from support import NOMAD, wait_until


class RedirectingProvider(login_test.Provider):
    """An OIDC provider whose user is already signed in, so it immediately redirects the browser back to the UI."""

    def answer(self, handler, document):
        url = urllib.parse.urlsplit(handler.path)
        if url.path == "/authorize":
            self.asked = dict(urllib.parse.parse_qsl(url.query))
            back = urllib.parse.urlencode({"state": self.asked["state"], "code": "agreed"})
            self.redirects[handler.path] = f"{self.asked['redirect_uri']}?{back}"
        super().answer(handler, document)


class SignIn(stage.Case):
    def test_by_token_and_the_page_that_was_asked_for_follows(self):
        self.ui.click("Sign out")
        self.ui.load("/ui/jobs/shop@default")
        self.ui.see("Staging", where=".topbar")
        self.assertNotIn("Consul", self.ui.text("body"))
        self.ui.fill("Secret ID of a token", "11111111-1111-1111-1111-111111111111")
        self.ui.type("Enter")
        self.ui.see("Permission denied", where="[role=alert]")
        self.ui.fill("Secret ID of a token", f" {stage.MANAGEMENT} ")
        self.ui.type("Enter")
        self.ui.see("storefront")
        self.assertEqual(self.ui.run("['Consul', 'Vault'].map(name => user.find('a', name).href)"),
                         ["https://consul.test/ui", "https://vault.test/ui"])
        self.assertFalse([url for url in self.ui.asked_for() if stage.MANAGEMENT in url])

    def test_by_nomad_ui_authenticate_and_only_once(self):
        self.ui.click("Sign out")
        url = self.api.nomad("ui", "-authenticate", "-show-url", "shop")[1].split()[-1]
        self.ui.load(url)
        self.ui.see("storefront")
        self.assertNotIn("ott", self.ui.path())
        self.ui.load(url)
        self.ui.see("The one-time token was refused")

    def test_the_token_that_the_proxy_of_nomad_ui_adds_is_shown(self):
        token = self.stage.token_with("proxied", 'namespace "default" { policy = "read" }')
        proxy = self.enterContext(subprocess.Popen(
            [NOMAD, "ui", "-proxy", "-show-url"], stdout=subprocess.PIPE, text=True,
            env=os.environ | self.api.cli_variables() | {"NOMAD_TOKEN": token["SecretID"]}))
        self.addCleanup(proxy.kill)
        url = proxy.stdout.readline().split()[-1]
        self.allowed_origins.append(url.split("/open/")[0])
        self.ui.load(url)
        self.ui.click("proxied")
        self.ui.see("Your token", token["AccessorID"], "stop the proxy")
        self.assertNotIn("Sign out", self.ui.text())
        self.ui.go("/clients")
        self.ui.see("Ask an administrator")
        self.ui.load("/ui/settings/tokens")
        self.ui.click("Sign out")
        self.ui.see("Sign in", where=".topbar")

    def oidc_method(self, provider_url):
        return {"Name": "people", "Type": "OIDC", "TokenLocality": "local", "MaxTokenTTL": "10m", "Config": {
            "OIDCDiscoveryURL": provider_url, "OIDCClientID": "nomad", "OIDCClientSecret": "s3cret", "OIDCEnablePKCE": True,
            "AllowedRedirectURIs": [self.api.address + "/ui/settings/tokens"]}}

    def test_by_oidc(self):
        provider = RedirectingProvider(self.stage.folder)
        self.addCleanup(provider.server.server_close)
        self.addCleanup(provider.server.shutdown)
        self.allowed_origins.append(provider.url)
        self.stage.token_with("ops", 'node { policy = "read" }')
        self.stage.put("/v1/acl/auth-method", self.oidc_method(provider.url))
        self.stage.put("/v1/acl/binding-rule", {"AuthMethod": "people", "BindType": "policy", "BindName": "ops"})
        self.ui.click("Sign out")
        self.ui.go("/clients")
        self.ui.see("Sign in with people")
        self.ui.screenshots("sign-in")
        self.ui.click("Sign in with people")
        self.ui.see("worker-1")
        self.assertIn("code_challenge", provider.asked)
        self.assertEqual(self.ui.path(), "/ui/clients")
        self.assertNotIn("Jobs", self.ui.text(".sidebar"))
        self.ui.load("/ui/settings/tokens?code=agreed&state=forged")
        self.ui.see("This sign-in was not started in this tab")

    def test_by_a_jwt(self):
        key = login_test.Key(self.stage.folder, "RS512")
        jwt = key.token({"sub": "ci", "iat": int(time.time()), "exp": int(time.time()) + 3600})
        self.ui.click("Sign out")
        self.ui.see("Sign in", where=".topbar")
        self.ui.fill("Secret ID of a token", jwt)
        self.ui.type("Enter")
        self.ui.see("no auth method of type JWT", where="[role=alert]")
        self.stage.token_with("robots", 'node { policy = "read" }')
        for name, signer in (("ci", key), ("another", login_test.Key(self.stage.folder, "PS256"))):
            public = login_test.openssl("rsa", "-in", signer.file, "-pubout").decode()
            self.stage.put("/v1/acl/auth-method", {"Name": name, "Type": "JWT", "TokenLocality": "local", "MaxTokenTTL": "10m",
                                                   "Config": {"JWTValidationPubKeys": [public], "SigningAlgs": ["RS512"]}})
            self.addCleanup(self.api.request, "DELETE", f"/v1/acl/auth-method/{name}")
        self.stage.put("/v1/acl/binding-rule", {"AuthMethod": "ci", "BindType": "policy", "BindName": "robots"})
        self.ui.choose("Auth method for a JWT", "ci")
        self.ui.fill("Secret ID of a token, or a JWT", jwt)
        self.ui.type("Enter")
        self.ui.see("JWT-ci", where=".topbar")
        self.assertNotIn(jwt, self.ui.run("JSON.stringify([localStorage, sessionStorage])"))

    def test_the_nonce_of_oidc_comes_from_the_secure_generator(self):
        self.stage.put("/v1/acl/auth-method", self.oidc_method(self.api.address))
        sent = self.ui.run("""(async () => {
            const original = [window.fetch, crypto.getRandomValues];
            crypto.getRandomValues = bytes => bytes.fill(0xab);
            while (!user.find('button', 'Sign in with people')) await new Promise(requestAnimationFrame);
            const body = await new Promise(done => {
                window.fetch = (url, options) => url.includes('auth-url') ? Promise.reject(done(options.body))
                    : original[0].call(window, url, options);
                user.click('Sign in with people');
            });
            [window.fetch, crypto.getRandomValues] = original;
            return body;
        })()""")
        self.assertEqual(json.loads(sent)["ClientNonce"], "ab" * 20)

    def test_a_reader_sees_one_namespace_and_no_buttons_until_the_token_is_deleted(self):
        self.stage.put("/v1/namespace/secret", {"Name": "secret"})
        self.stage.run(stage.job("merger", memory=9999, more='namespace = "secret"'))
        self.addCleanup(self.api.request, "DELETE", "/v1/job/merger?namespace=secret&purge=true")
        token = self.stage.token_with("reader", 'namespace "default" { policy = "read" }')
        self.ui.go("/")
        self.ui.see("merger")
        self.ui.use_token(token["SecretID"])
        self.ui.see("reader", where=".topbar")
        self.ui.see("payments", "exited with code 3")
        for hidden in ("merger", "DATABASE_URL", "edge-1", "Clients", "Administration"):
            self.assertNotIn(hidden, self.ui.text("body"))
        for page, text in (("/jobs/shop@default", "flush-cache"), ("/variables", "No variables")):
            self.ui.go(page)
            self.ui.see(text)
            self.assertEqual(self.ui.text("main .button"), "")
        self.ui.go("/clients")
        self.ui.see("You are not allowed to see this", "Ask an administrator")
        self.ui.screenshots("forbidden")
        self.api.request("DELETE", f"/v1/acl/token/{token['AccessorID']}")
        self.ui.see("Your token has expired or was deleted")


class Administration(stage.Case):
    def create(self, noun, name):
        self.ui.click(f"Create a {noun}")
        self.ui.fill("Name", name)

    def test_the_example_policy_is_valid_with_all_its_rules(self):
        self.ui.go("/administration/policies")
        self.create("policy", "example")
        example = self.ui.until("user.editor('Rules')?.getValue()", "there is an example")
        self.ui.fill("Rules", re.sub(r"(?m)^( *)# (?![A-Z])", r"\1", example))
        self.ui.click("Save")
        self.addCleanup(self.api.request, "DELETE", "/v1/acl/policy/example")
        self.ui.see("example", where="tbody")
        rules = self.api.read("/v1/acl/policy/example")["RulesJSON"]
        self.assertIn("submit-job", rules["Namespaces"][0]["Capabilities"])
        self.assertTrue(rules["Namespaces"][0]["Variables"] and rules["HostVolumes"])

    def test_a_policy_a_role_and_a_token_are_created_used_and_deleted(self):
        self.ui.go("/administration/policies")
        self.create("policy", "viewer")
        self.ui.fill("Rules", 'node { policy = "look" }')
        self.ui.click("Save")
        self.ui.see("look", where="[role=alert]")
        self.ui.see("look", where=".error-note")
        self.ui.fill("Rules", 'node { policy = "read" }')
        self.ui.click("Save")
        self.create("policy", "viewer")
        self.ui.click("Save")
        self.ui.see("A policy with this name exists")
        self.ui.confirm("Discard changes", "Discard")
        self.ui.click("Cancel")
        self.ui.click("Roles")
        self.create("role", "viewers")
        self.ui.click("viewer")
        self.ui.click("Save")
        self.ui.click("Tokens")
        self.create("token", "Grace")
        self.ui.click("viewers")
        self.ui.choose("Expires", "In 1 hour")
        self.ui.click("Save")
        self.ui.see("Copy its secret ID", where="dialog")
        secret = self.ui.text("dialog .code")
        self.ui.submit_dialog("Close")
        self.ui.click("Grace")
        self.ui.fill("Name", "Grace H.")
        self.ui.click("Save")
        self.ui.see("Grace H.", where="tbody")
        self.assertEqual(self.api.nomad("node", "status", "-token", secret)[0], 0)
        self.ui.click("Grace H.")
        self.ui.confirm("Delete", "Delete token")
        self.assertEqual(self.api.nomad("node", "status", "-token", secret)[0], 1)

    def test_namespaces(self):
        self.ui.go("/administration/namespaces")
        self.create("namespace", "team")
        self.ui.click("Save")
        self.ui.click("team")
        self.ui.fill("Description", "Ours")
        self.ui.click("Save")
        wait_until(lambda: self.api.read("/v1/namespace/team")["Description"] == "Ours", "it is saved")

    def test_deleting_the_token_in_use_gives_a_warning(self):
        own, other = (self.stage.put("/v1/acl/token", {"Name": name, "Type": "management"}) for name in ("own", "other"))
        self.ui.use_token(own["SecretID"])
        self.ui.go(f"/administration/tokens/{other['AccessorID']}")
        self.ui.click("Delete")
        self.ui.see("Delete the token other?", where="dialog")
        self.assertNotIn("signed in with this token", self.ui.text("body"))
        self.ui.submit_dialog("Delete token")
        self.ui.click("own", near="everything")
        self.ui.click("Delete")
        self.ui.see("You are signed in with this token", where="dialog")
        self.ui.submit_dialog("Delete token")
        self.ui.see("Your token has expired or was deleted")
