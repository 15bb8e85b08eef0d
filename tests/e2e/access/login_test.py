"""Tests logins against a fake OIDC provider over HTTP."""

from __future__ import annotations

import base64
import hashlib
import http.server
import json
import os
import re
import subprocess
import threading
import time
import unittest
import urllib.parse
from typing import Any, Callable

import support
from support import wait_until

CALLBACK = "http://localhost:4649/oidc/callback"
SERVER = "server {\n  enabled = true\n  bootstrap_expect = 1\n}\nacl {\n  enabled = true\n}\n"


def plain(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def openssl(*arguments: str, given: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *arguments], input=given, check=True, capture_output=True).stdout


class Key:
    """A key that signs with one algorithm of RFC 7518: RS256, RS512, PS256 or ES384."""

    def __init__(self, folder: str, algorithm: str) -> None:
        self.algorithm = algorithm
        self.file = os.path.join(folder, f"{algorithm}.pem")
        if algorithm == "ES384":
            openssl("ecparam", "-name", "secp384r1", "-genkey", "-noout", "-out", self.file)
            point = openssl("ec", "-in", self.file, "-pubout", "-outform", "DER")[-96:]
            numbers = {"kty": "EC", "crv": "P-384", "x": plain(point[:48]), "y": plain(point[48:])}
        else:
            openssl("genrsa", "-out", self.file, "2048")
            modulus = openssl("rsa", "-in", self.file, "-noout", "-modulus").decode().strip().partition("=")[2]
            numbers = {"kty": "RSA", "n": plain(bytes.fromhex(modulus)), "e": "AQAB"}
        self.public = {"kid": "one", "alg": algorithm, **numbers}

    def token(self, claims: dict[str, Any]) -> str:
        text = ".".join(plain(json.dumps(part).encode()) for part in ({"alg": self.algorithm, "kid": "one"}, claims))
        padding = ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"] if self.algorithm == "PS256" else []
        signed = openssl("dgst", f"-sha{self.algorithm[2:]}", *padding, "-sign", self.file, given=text.encode())
        if self.algorithm == "ES384":  # a JWT concatenates r and s instead of using DER
            numbers = re.findall(r"INTEGER +:(\w+)", openssl("asn1parse", "-inform", "DER", given=signed).decode())
            signed = b"".join(int(number, 16).to_bytes(48, "big") for number in numbers)
        return f"{text}.{plain(signed)}"


class Provider:
    """An OIDC provider with one client and one user, who always consents."""

    def __init__(self, folder: str) -> None:
        self.key = Key(folder, "RS256")
        self.signer: Key | None = None  # if set, signs tokens instead of the published key
        self.claims: dict[str, Any] = {}  # extra claims for the ID token
        self.user: dict[str, Any] = {"sub": "ada", "team": "ops"}
        self.wants_secret_in_form = False
        self.checks_assertion: Callable[[str], bool] | None = None  # if set, a client must send no secret
        self.redirects: dict[str, str] = {}
        self.user_agents: dict[str, str] = {}  # by path
        self.asked: dict[str, Any] = {}
        provider = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                provider.answer(self, provider.documents().get(urllib.parse.urlsplit(self.path).path))

            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["Content-Length"])).decode()
                form = dict(urllib.parse.parse_qsl(body))
                provider.answer(self, provider.exchange(form, self.headers.get("Authorization", "")))

            def log_message(self, *arguments: Any) -> None:  # pylint: disable=arguments-differ
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def answer(self, handler: http.server.BaseHTTPRequestHandler, document: dict[str, Any] | None) -> None:
        self.user_agents[handler.path] = handler.headers.get("User-Agent", "")
        if handler.path in self.redirects:
            body = b""
            handler.send_response(302)
            handler.send_header("Location", self.redirects[handler.path])
        else:
            body = json.dumps(document or {"error": "invalid"}).encode()
            handler.send_response(200 if document else 400)
        handler.send_header("Content-Length", str(len(body)))
        handler.end_headers()
        handler.wfile.write(body)

    def documents(self) -> dict[str, dict[str, Any]]:
        ends = {name: f"{self.url}/{path}" for name, path in (
            ("authorization_endpoint", "authorize"), ("token_endpoint", "token"), ("jwks_uri", "keys"),
            ("userinfo_endpoint", "user"))}
        keys = {"keys": [self.key.public]}
        return {"/.well-known/openid-configuration": {"issuer": self.url, **ends}, "/keys": keys, "/moved/keys": keys,
                "/user": self.user}

    def exchange(self, form: dict[str, str], authorization: str) -> dict[str, Any] | None:
        challenge = plain(hashlib.sha256(form.get("code_verifier", "").encode()).digest())
        client = base64.b64decode(authorization.removeprefix("Basic ")).decode()
        if self.wants_secret_in_form:
            client = "" if authorization else f"{form.get('client_id')}:{form.get('client_secret')}"
        if self.checks_assertion:
            is_assertion = form.get("client_assertion_type") == "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"
            sends_secret = client.partition(":")[2] or form.get("client_secret")
            is_client = is_assertion and not sends_secret and self.checks_assertion(form["client_assertion"])
            client = "nomad:s3cret" if is_client else ""
        if form["code"] != "agreed" or client != "nomad:s3cret" or challenge != self.asked["code_challenge"]:
            return None
        now = int(time.time())
        claims = {"iss": self.url, "aud": "nomad", "sub": "ada", "iat": now, "exp": now + 60, "nonce": self.asked["nonce"]}
        return {"access_token": "a", "token_type": "Bearer", "id_token": (self.signer or self.key).token(claims | self.claims)}


class LoginCase(support.TestCase):
    program, settings = support.NOMAD, ""

    def setUp(self) -> None:
        super().setUp()
        self.provider = Provider(self.folder)
        self.addCleanup(self.provider.server.server_close)
        self.addCleanup(self.provider.server.shutdown)
        self.ours = self.agent("ours", self.settings + SERVER)
        self.ours.start(program=self.program).answers()
        made = wait_until(lambda: (found := self.ours.request("PUT", "/v1/acl/bootstrap")).status == 200 and found, "a token")
        self.management = made.json()["SecretID"]
        self.accepted(self.manage("/v1/acl/policy/ops", {"Name": "ops", "Rules": 'node { policy = "read" }'}))
        self.accepted(self.configure())
        self.accepted(self.manage("/v1/acl/binding-rule",
                                  {"AuthMethod": "people", "BindType": "policy", "BindName": "${value.team}"}))

    def manage(self, path: str, body: dict[str, Any]) -> support.Response:
        self.ours.token = self.management
        answer = self.ours.request("PUT", path, body)
        self.ours.token = ""
        return answer

    def configure(self, **config: Any) -> support.Response:
        return self.manage("/v1/acl/auth-method", {
            "Name": "people", "Type": "OIDC", "TokenLocality": "local", "MaxTokenTTL": "10m", "Default": True, "Config": {
                "OIDCDiscoveryURL": self.provider.url, "OIDCClientID": "nomad", "OIDCClientSecret": "s3cret",
                "OIDCEnablePKCE": True, "AllowedRedirectURIs": [CALLBACK], "ClaimMappings": {"team": "team"}, **config}})

    def log_in(self, **changed: str) -> support.Response:
        login = {"AuthMethodName": "people", "RedirectURI": CALLBACK, "ClientNonce": "n" * 20}
        url = self.accepted(self.ours.request("PUT", "/v1/acl/oidc/auth-url", login))["AuthURL"]
        self.provider.asked = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query))
        done = {**login, "State": self.provider.asked["state"], "Code": "agreed", **changed}
        return self.ours.request("PUT", "/v1/acl/oidc/complete-auth", done)

    def accepted(self, answer: support.Response) -> Any:
        self.assertEqual(answer.status, 200, answer.text())
        return answer.json() if answer.text() else None

    def assert_logs_in(self) -> None:
        self.assertEqual(self.accepted(self.log_in())["Policies"], ["ops"])

    def assert_refused(self, answer: support.Response, words: str, status: int = 500) -> None:
        self.assertEqual(answer.status, status, answer.text())
        self.assertIn(words, answer.text())


class LoginTest(LoginCase):
    def test_a_user_of_an_openid_provider_gets_a_token(self) -> None:
        self.assertEqual(self.log_in(State="guessed").status, 500)
        self.assertEqual(self.log_in(Code="stolen").status, 500)
        token = self.accepted(self.log_in())
        self.assertEqual(token["Policies"], ["ops"])
        self.ours.token = token["SecretID"]
        self.assertEqual(self.ours.get("/v1/nodes").status, 200)
        self.assertEqual(self.ours.get("/v1/jobs").status, 403)

    def test_a_token_must_name_one_of_the_bound_audiences(self) -> None:
        self.accepted(self.configure(BoundAudiences=["production"]))
        self.assert_refused(self.log_in(), "invalid audience (aud)")
        self.provider.claims = {"aud": ["nomad", "production"], "azp": "nomad"}
        self.assert_logs_in()

    def test_a_token_that_was_issued_to_another_client_is_refused(self) -> None:
        for claims, words in (({"azp": "other"}, "(azp)"), ({"aud": ["nomad", "other"], "azp": "other"}, "(azp)"),
                              ({"aud": ["nomad", "other"]}, "(azp)"), ({"aud": "other"}, "(aud)")):
            with self.subTest(claims=claims):
                self.provider.claims = claims
                self.assert_refused(self.log_in(), words)
        self.provider.claims = {"aud": ["nomad", "other"], "azp": "nomad"}
        self.assert_logs_in()

    def test_user_info_about_another_subject_is_refused(self) -> None:
        for user in ({"sub": "eve", "team": "ops"}, {"team": "ops"}):
            with self.subTest(user=user):
                self.provider.user = user
                self.assert_refused(self.log_in(), "subject (sub)")

    def test_each_configured_signing_algorithm_is_verified(self) -> None:
        os.mkdir(forged := os.path.join(self.folder, "forged"))
        for algorithm in ("RS512", "PS256", "ES384"):
            with self.subTest(algorithm):
                self.provider.key, self.provider.signer = Key(self.folder, algorithm), None
                self.accepted(self.configure(SigningAlgs=["RS256"]))
                self.assert_refused(self.log_in(), "invalid algorithm")
                self.accepted(self.configure(SigningAlgs=[algorithm]))
                self.assert_logs_in()
                self.provider.signer = Key(forged, algorithm)
                self.assert_refused(self.log_in(), "no known key")

    def test_an_unknown_signing_algorithm_is_stored_and_reported_at_login(self) -> None:
        login = {"AuthMethodName": "people", "RedirectURI": CALLBACK, "ClientNonce": "n" * 20}
        for algorithm in ("RS257", "HS256", "none"):
            self.accepted(self.configure(SigningAlgs=[algorithm]))
            self.assert_refused(self.ours.request("PUT", "/v1/acl/oidc/auth-url", login), f'signing algorithm "{algorithm}"')
            self.accepted(self.configure(SigningAlgs=["RS256", algorithm]))
            self.assert_logs_in()

    def test_a_client_assertion_may_be_null(self) -> None:
        self.accepted(self.configure(OIDCClientAssertion=None))  # Go clients send null if the field is unset
        self.assert_logs_in()

    def test_a_provider_may_want_the_client_secret_in_the_form(self) -> None:
        self.provider.wants_secret_in_form = True
        self.assert_logs_in()

    def test_a_redirect_of_the_key_set_is_followed(self) -> None:
        for location in (f"{self.provider.url}/moved/keys", "/moved/keys", "moved/keys"):
            with self.subTest(location):
                self.provider.redirects = {"/keys": location}
                self.assert_logs_in()
        self.provider.redirects = {"/keys": "/moved/keys", "/moved/keys": "/keys"}
        self.assert_refused(self.log_in(), "302")

    def test_credentials_do_not_follow_a_redirect(self) -> None:
        for path in ("/token", "/user"):
            self.provider.redirects = {path: "/elsewhere"}
            self.assert_refused(self.log_in(), "302")
        self.assertNotIn("/elsewhere", self.provider.user_agents)

    def test_every_request_to_the_provider_has_a_user_agent(self) -> None:
        self.assert_logs_in()
        self.assertEqual(self.provider.user_agents,
                         dict.fromkeys(("/.well-known/openid-configuration", "/token", "/keys", "/user"), "nomad"))

    def test_claim_mappings_are_json_pointers(self) -> None:
        self.provider.user = {"sub": "ada", "example.com/team": "ops", "a~b": "ops", "teams": ["dev", {"name": "ops"}]}
        for pointer in ("/example.com~1team", "/a~0b", "/teams/1/name"):
            with self.subTest(pointer):
                self.accepted(self.configure(ClaimMappings={pointer: "team"}))
                self.assert_logs_in()


if __name__ == "__main__":
    unittest.main()
