"""OIDC logins with a client assertion. The provider verifies it with Python's integers and hashes alone."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import pathlib
import time
import unittest
import urllib.request
from typing import Any

import certificates
from access import login_test
import support
from access.login_test import Key, openssl, plain

# The DER prefix of each hash in a PKCS #1 signature (RFC 8017, section 9.2).
DIGEST_INFO = {"256": "3031300d060960864801650304020105000420", "384": "3041300d060960864801650304020205000430",
               "512": "3051300d060960864801650304020305000440"}
SECRET = "0123456789abcdef" * 4


def decoded(part: str) -> bytes:
    return base64.urlsafe_b64decode(part + "=" * (-len(part) % 4))


def is_signed(token: str, key: Any) -> bool:
    """`key` is a JWK, or the secret of an HMAC."""
    text, _, signature = token.rpartition(".")
    algorithm = json.loads(decoded(text.partition(".")[0]))["alg"]
    if isinstance(key, str):
        return algorithm[:2] == "HS" and decoded(signature) == hmac.digest(key.encode(), text.encode(), "sha" + algorithm[2:])
    modulus, size = int.from_bytes(decoded(key["n"]), "big"), len(decoded(key["n"]))
    opened = pow(int.from_bytes(decoded(signature), "big"), int.from_bytes(decoded(key["e"]), "big"), modulus)
    digest = bytes.fromhex(DIGEST_INFO[algorithm[2:]]) + hashlib.new("sha" + algorithm[2:], text.encode()).digest()
    return algorithm[:2] == "RS" and opened.to_bytes(size, "big") == b"\0\1" + b"\xff" * (size - len(digest) - 3) + b"\0" + digest


class AssertionCase(login_test.LoginCase):
    def setUp(self) -> None:
        super().setUp()
        (folder := pathlib.Path(self.folder, "client")).mkdir()
        self.key = Key(str(folder), "RS256")
        self.pem = pathlib.Path(self.key.file).read_text(encoding="utf-8")
        self.cert = openssl("req", "-x509", "-key", self.key.file, "-subj", "/CN=nomad", "-days", "1").decode()
        self.used_ids: set[str] = set()
        support.wait_until(lambda: self.ours.read("/.well-known/jwks.json")["keys"], "there is a root key")

    def thumbprint(self, digest: str) -> str:
        return plain(hashlib.new(digest, openssl("x509", "-outform", "DER", given=self.cert.encode())).digest())

    def with_key(self, **key: str) -> dict[str, Any]:
        return {"KeySource": "private_key", "PrivateKey": key}

    def asserted(self, key: Any) -> tuple[Any, Any]:
        """Logs in at a provider that knows the client by `key`, and returns the assertion's header and claims."""
        seen = []

        def is_client(token: str) -> bool:
            header, claims = (json.loads(decoded(part)) for part in token.split(".")[:2])
            seen.append((header, claims))
            return is_signed(token, key(header) if callable(key) else key)

        self.provider.checks_assertion = is_client
        self.assert_logs_in()
        header, claims = seen[-1]
        self.assertEqual((claims["iss"], claims["sub"], claims["exp"] - claims["iat"], claims["iat"] - claims["nbf"]),
                         ("nomad", "nomad", 300, 1))
        self.assertTrue(claims["nbf"] <= time.time() < claims["exp"])
        self.assertNotIn(claims["jti"], self.used_ids)
        self.used_ids.add(claims["jti"])
        return header, claims

    def method(self) -> Any:
        self.ours.token = self.management
        try:
            return self.ours.read("/v1/acl/auth-method/people")
        finally:
            self.ours.token = ""


class SharedCases(AssertionCase):
    """tests/interop runs these against HashiCorp's Nomad, too."""

    def test_the_root_key_signs_and_is_found_in_the_published_keys(self) -> None:
        def published(header: Any) -> Any:
            return next(key for key in self.ours.read("/.well-known/jwks.json")["keys"] if key["kid"] == header["kid"])

        self.accepted(self.configure(OIDCClientAssertion={"KeySource": "nomad"}))
        before, claims = self.asserted(published)
        self.assertEqual((before["alg"], before["typ"], claims["aud"]), ("RS256", "JWT", self.provider.url))
        self.accepted(self.manage("/v1/operator/keyring/rotate", {}))
        self.assertNotEqual(self.asserted(published)[0]["kid"], before["kid"])

    def test_the_client_secret_signs_and_is_not_sent(self) -> None:
        for given, algorithm in (("", "HS256"), ("HS384", "HS384"), ("HS512", "HS512")):
            with self.subTest(algorithm):
                self.accepted(self.configure(OIDCClientSecret=SECRET, OIDCClientAssertion={
                    "KeySource": "client_secret", "KeyAlgorithm": given, "Audience": ["a", "b"], "ExtraHeaders": {"x": "\"y"}}))
                header, claims = self.asserted(SECRET)
                self.assertEqual((header, claims["aud"]), ({"alg": algorithm, "typ": "JWT", "x": "\"y"}, ["a", "b"]))
        self.provider.checks_assertion = lambda token: is_signed(token, SECRET[::-1])
        self.assertEqual(self.log_in().status, 500)

    def test_an_operators_key_signs(self) -> None:
        traditional = openssl("rsa", "-in", self.key.file, "-traditional").decode()
        cert_file = self.write("cert.pem", self.cert)
        for algorithm, key, named in (
                ("RS256", {"PemKey": self.pem, "KeyID": "mine"}, {"kid": "mine"}),
                ("RS384", {"PemKey": traditional.replace("\n", ""), "PemCert": self.cert.replace("\n", "")},
                 {"x5t#S256": self.thumbprint("sha256")}),
                ("RS512", {"PemKeyFile": self.key.file, "PemCertFile": cert_file, "KeyIDHeader": "x5t"},
                 {"x5t": self.thumbprint("sha1")})):
            with self.subTest(algorithm):
                self.accepted(self.configure(OIDCClientAssertion={**self.with_key(**key), "KeyAlgorithm": algorithm}))
                self.assertEqual(self.asserted(self.key.public)[0], {"alg": algorithm, "typ": "JWT", **named})

    def test_a_read_shows_the_defaults_and_no_secret(self) -> None:
        self.accepted(self.configure(OIDCClientAssertion=self.with_key(PemKey=self.pem, PemCert=self.cert)))
        self.assertEqual(self.method()["Config"]["OIDCClientAssertion"], {
            "KeySource": "private_key", "Audience": [self.provider.url], "KeyAlgorithm": "RS256", "ExtraHeaders": None,
            "ClientSecret": "redacted", "PrivateKey": {"PemKey": "redacted", "PemKeyFile": "", "KeyIDHeader": "x5t#S256",
                                                       "PemCert": self.cert, "PemCertFile": "", "KeyID": ""}})

    def test_mistakes_are_refused(self) -> None:
        curve = pathlib.Path(Key(self.folder, "ES384").file).read_text(encoding="utf-8")
        good = self.with_key(PemKey=self.pem, KeyID="k")
        for assertion, words in (
                ({}, 'invalid KeySource ""'), ({"KeySource": "vault"}, 'invalid KeySource "vault"'),
                ({"KeySource": "nomad", "Audience": [""]}, "missing Audience"),
                ({"KeySource": "nomad", "ExtraHeaders": {"kid": "x"}}, '"kid" not allowed'),
                ({"KeySource": "client_secret"}, '"HS256" must be at least 32 bytes long'),
                ({"KeySource": "client_secret", "KeyAlgorithm": "RS256"}, 'unsupported algorithm "RS256"'),
                ({**good, "KeyAlgorithm": "HS256"}, 'unsupported algorithm "HS256"'),
                ({"KeySource": "private_key"}, "PrivateKey is required"),
                (self.with_key(KeyID="k"), "missing PemKey or PemKeyFile"),
                (self.with_key(PemKey=self.pem, PemKeyFile="/a", KeyID="k"), "require only one of PemKey or PemKeyFile"),
                (self.with_key(PemKeyFile="key.pem", KeyID="k"), "invalid PemKeyFile: must be absolute"),
                (self.with_key(PemKeyFile=self.folder + "/none.pem", KeyID="k"), "error reading PemKeyFile"),
                (self.with_key(PemKey=self.pem), "missing PemCert, PemCertFile, or KeyID"),
                (self.with_key(PemKey=self.pem, PemCert=self.cert, KeyID="k"), "require only one of PemCert"),
                (self.with_key(PemKey=self.pem, KeyID="k", KeyIDHeader="x5t"), "invalid KeyIDHeader"),
                (self.with_key(PemKey=self.pem, PemCert=self.cert, KeyIDHeader="kid"), "invalid KeyIDHeader"),
                (self.with_key(PemKey=curve, KeyID="k"), "error parsing PemKey"),
                (self.with_key(PemKey=self.pem[:900] + self.pem[-26:], KeyID="k"), "error parsing PemKey"),
                (self.with_key(PemKey=self.pem, PemCert="none"), "failed to decode PemCert PEM block")):
            with self.subTest(words):
                self.assert_refused(self.configure(OIDCClientAssertion=assertion), words, 400)
        self.assertIsNone(self.method()["Config"]["OIDCClientAssertion"])


class OwnCases(AssertionCase):
    def test_a_key_survives_an_update_and_is_in_no_output(self) -> None:
        self.accepted(self.configure(OIDCClientAssertion=self.with_key(PemKey=self.pem, KeyID="mine")))
        written = self.accepted(self.manage("/v1/acl/auth-method/people", self.method()))
        self.ours.token = self.management
        code, output, errors = self.ours.nomad("acl", "auth-method", "update", "-max-token-ttl", "20m", "people")
        self.assertEqual(code, 0, errors)
        self.assertRegex(output, r"OIDC Client Assertion KeySource += private_key")
        request = urllib.request.Request(self.ours.address + "/v1/event/stream?topic=ACLAuthMethod&index=1",
                                         headers={"X-Nomad-Token": self.management})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=support.PATIENCE) as stream:
            event = next(line for line in stream if b"private_key" in line).decode()
        self.ours.token = ""
        self.assertEqual(self.asserted(self.key.public)[0]["kid"], "mine")
        self.assertNotIn(self.pem.splitlines()[5], json.dumps(written) + output + event + self.ours.output())

    def test_files_are_read_at_each_login(self) -> None:
        cert = self.write("cert.pem", self.cert)
        self.accepted(self.configure(OIDCClientAssertion=self.with_key(PemKeyFile=self.key.file, PemCertFile=cert)))
        replaced = Key(str(pathlib.Path(self.key.file).parent), "RS256")
        self.asserted(replaced.public)
        old = certificates.Authority(self.folder + "/tls").make_old("old")[0]
        self.write("cert.pem", pathlib.Path(old).read_text(encoding="utf-8"))
        self.assert_refused(self.log_in(), "certificate has expired")
        pathlib.Path(self.key.file).unlink()
        self.assert_refused(self.log_in(), "error reading PemKeyFile")


if __name__ == "__main__":
    unittest.main()
