"""Root keys that Vault wraps move between both programs, and HashiCorp's Nomad passes our tests of client assertions.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped. It also needs Vault."""

from __future__ import annotations

from commands_test import OTHER, main, support

from access import client_assertion_test
from access import login_test
from access import transit_test

wait_until = support.wait_until
QUIET = "disable_update_check = true\n"


class TheirAssertions(client_assertion_test.SharedCases):
    program, settings = OTHER, QUIET


class MovedKeys(transit_test.TransitCase):
    def theirs(self, name: str, blocks: str) -> support.Agent:
        agent = self.agent(name, QUIET + transit_test.SERVER + blocks).start(program=OTHER).answers()
        self.jwks(agent)
        return agent

    def test_there_and_back(self) -> None:
        blocks = self.vault.block(self.key, self.token, more='name = "main"')
        old = self.theirs("old", blocks)
        self.assertEqual(self.put(old).status, 200)
        self.assertEqual(old.request("PUT", transit_test.ROTATE).status, 200)
        published = sorted((key["kid"], key["n"]) for key in self.jwks(old))
        saved = self.save(old)
        self.assertIn("Keep the keyring blocks", old.nomad("operator", "migrate", "check", old.address)[1])
        self.assertIn("pass -keyring-config", old.nomad("operator", "migrate", "check", saved)[1])
        self.succeeds(old, "operator", "migrate", "check", "-keyring-config", old.config, saved)
        old.crash()

        ours = self.server(blocks)
        self.succeeds(ours, "operator", "snapshot", "restore", "-keyring-config", old.config, saved)
        self.assert_reads(ours)
        self.assertEqual(sorted((key["kid"], key["n"]) for key in self.jwks(ours)), published)
        self.all_keys_are(ours, "transit", "vault:v1:")
        self.assertEqual(self.keys_in_clear(ours), [])
        self.assertEqual(ours.request("PUT", transit_test.ROTATE).status, 200)
        self.assertEqual(self.put(ours, "second").status, 200)
        published = sorted((key["kid"], key["n"]) for key in self.jwks(ours))
        exported = self.save(ours, "-format", "nomad", "-keyring-config", ours.config)

        back = self.theirs("back", blocks)
        with open(exported, "rb") as file:
            self.assertEqual(back.request("PUT", "/v1/operator/snapshot", file.read()).status, 200)
        self.assert_reads(back)
        self.assert_reads(back, "second")
        self.assertEqual(sorted((key["kid"], key["n"]) for key in self.jwks(back)), published)


class MovedAssertions(client_assertion_test.AssertionCase):
    program, settings = OTHER, QUIET

    def move(self, program: str, *flags: str) -> None:
        """Saves the state, and restores it in a new server of `program`, which the later logins use."""
        path = f"{self.folder}/{len(self.agents)}.snap"
        self.ours.token = self.management
        self.assertEqual(self.ours.nomad("operator", "snapshot", "save", *flags, path)[0], 0)
        self.ours.crash()
        self.ours = self.agent(f"moved{len(self.agents)}", QUIET + login_test.SERVER).start(program=program).answers()
        self.ours.token = wait_until(lambda: self.ours.request("PUT", "/v1/acl/bootstrap").json()["SecretID"], "a token")
        if program == OTHER:
            with open(path, "rb") as file:
                self.accepted(self.ours.request("PUT", "/v1/operator/snapshot", file.read()))
        else:
            code, output, errors = self.ours.nomad("operator", "snapshot", "restore", path)
            self.assertEqual(code, 0, output + errors)
        self.ours.token = ""

    def test_there_and_back(self) -> None:
        secret = client_assertion_test.SECRET
        self.accepted(self.configure(OIDCClientSecret=secret, OIDCClientAssertion={
            **self.with_key(PemKey=self.pem, PemCert=self.cert), "ExtraHeaders": {"x": "y"}, "KeyAlgorithm": "RS384"}))
        header = self.asserted(self.key.public)[0]
        self.move(support.NOMAD)
        self.assertEqual(self.asserted(self.key.public)[0], header)
        self.accepted(self.configure(OIDCClientSecret=secret, OIDCClientAssertion={"KeySource": "client_secret"}))
        self.move(OTHER, "-format", "nomad")
        self.asserted(secret)


if __name__ == "__main__":
    main()
