"""The ACL, login and namespace commands print the same output as HashiCorp's CLI, both against HashiCorp's agents and
with each CLI against its own agent.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

from typing import Callable

from commands_test import OTHER, QUIET, Comparison, Side, main, support, wait_until

GUARDED = QUIET + """
acl {
  enabled = true
}
"""
SECRET = "0f5a4b1e-6f0d-4d0c-9a57-3c5d2f8e9b11"
POLICY = """
namespace "default" {
  policy       = "read"
  capabilities = ["alloc-exec"]
}
agent {
  policy = "read"
}
"""
NAMESPACE = """
name        = "prod"
description = "Production"
capabilities {
  enabled_task_drivers   = ["exec", "docker"]
  disabled_network_modes = ["host"]
}
meta {
  owner = "sre"
}
"""
NOWHERE = """constraint {
    attribute = "${attr.kernel.name}"
    value     = "none"
  }
  """
KEYS = """{"JWTValidationPubKeys": ["KEY"], "BoundAudiences": ["nomad"], "ClaimMappings": {"sub": "user"},
           "ExpirationLeeway": 3600000000000}"""


class Guarded(Side):
    """A CLI and an agent that has ACLs enabled but not yet bootstrapped."""

    def begin(self) -> None:
        wait_until(lambda: self.agent.read("/v1/status/leader"), "its server leads")


class AclCommands(Comparison):
    """Base class with two tests. Subclasses choose the agents."""

    def setUp(self) -> None:
        super().setUp()
        self.write("secret", SECRET + "\n")
        self.write("ops.hcl", POLICY)
        self.write("prod.hcl", NAMESPACE)

    def own(self, path: str, key: str, **wanted: str) -> Callable[[Side], str]:
        """Returns a function that looks up the ID of the matching object on a side."""
        def look(side: Side) -> str:
            found = side.read(path)
            return str(next(one[key] for one in found if all(one[name] == value for name, value in wanted.items())))
        return look

    def test_tokens_policies_and_roles(self) -> None:
        self.compare("acl", "token", "self")
        self.compare("acl", "token", "list")
        self.compare("acl", "bootstrap", "nowhere")
        self.compare("acl", "bootstrap", "secret")
        self.compare("acl", "bootstrap", "secret")
        for side in self.sides:
            side.agent.token = SECRET
        self.compare("acl", "token", "self")
        self.compare("acl", "policy", "self")
        self.compare("acl", "policy", "list")
        self.compare("acl", "policy", "apply", "-description", "For those who look", "ops", "ops.hcl")
        self.compare("acl", "policy", "apply", "-namespace", "default", "-job", "web", "-group", "front", "web", "ops.hcl")
        self.compare("acl", "policy", "apply", "-group", "front", "web", "ops.hcl")
        self.compare("acl", "policy", "apply", "web", "nowhere")
        self.compare("acl", "policy", "apply", "only-a-name")
        self.compare("acl", "policy", "list")
        self.compare("acl", "policy", "list", "-t", "{{range .}}{{.Name}} {{end}}")
        self.compare("acl", "policy", "info", "ops")
        self.compare("acl", "policy", "info", "web")
        self.compare("acl", "policy", "info", "nothing")
        self.compare("acl", "policy", "delete", "web")

        self.compare("acl", "role", "list")
        self.compare("acl", "role", "create", "-name", "looker")
        self.compare("acl", "role", "create", "-name", "looker", "-policy", "ops", "-description", "Looks")
        role = self.own("/v1/acl/roles", "ID", Name="looker")
        self.compare("acl", "role", "list")
        self.compare("acl", "role", "info", role)
        self.compare("acl", "role", "info", "-by-name", "looker")
        self.compare("acl", "role", "info", "-by-name", "nobody")
        self.compare("acl", "role", "update", role)
        self.compare("acl", "role", "update", "-description", "Looks on", role)
        self.compare("acl", "role", "update", "-no-merge", "-name", "watcher", role)
        self.compare("acl", "role", "update", "-no-merge", "-name", "watcher", "-policy", "ops", role)

        self.compare("acl", "token", "create", "-name", "ci", "-policy", "ops", "-policy", "none", "-ttl", "1h")
        self.compare("acl", "token", "create", "-name", "ci", "-ttl", "soon")
        self.compare("acl", "token", "create", "-name", "role", "-role-name", "watcher")
        self.compare("acl", "token", "create", "-name", "boss", "-type", "management", "-global")
        self.compare("acl", "token", "create", "-name", "odd", "-type", "odd")
        self.compare("acl", "token", "create", "-name", "old", "-accessor", "me", "secret")
        token = self.own("/v1/acl/tokens", "AccessorID", Name="ci")
        self.compare("acl", "token", "info", token)
        self.compare("acl", "token", "info", "00000000-0000-0000-0000-000000000000")
        self.compare("acl", "token", "update", "-name", "cd", "-role-name", "watcher", token)
        self.compare("acl", "token", "list", "-t", "{{len .}}")
        self.compare("acl", "token", "delete", self.own("/v1/acl/tokens", "AccessorID", Name="cd"))
        self.compare("acl", "role", "delete", self.own("/v1/acl/roles", "ID", Name="watcher"))
        self.compare("acl", "role", "delete", "00000000-0000-0000-0000-000000000000")
        self.are_the_same()

    def test_jobs_of_namespaces(self) -> None:
        self.compare("acl", "bootstrap", "secret")
        for side in self.sides:
            side.agent.token = SECRET
        self.both(lambda side: any(node["Status"] == "ready" for node in side.read("/v1/nodes")), "there is a node")
        self.compare("namespace", "apply", "prod.hcl")
        self.compare("namespace", "apply", "shop")
        self.write("web.nomad.hcl", support.job("web", kind="batch", more=NOWHERE))
        self.write("db.nomad.hcl", support.job("db", kind="batch", more=NOWHERE + 'namespace = "shop"'))
        self.compare("job", "run", "-detach", "-namespace", "none", "web.nomad.hcl")
        # The namespace "prod" does not allow the job's driver.
        self.compare("job", "run", "-detach", "-namespace", "prod", "web.nomad.hcl")
        self.compare("job", "run", "-detach", "-namespace", "shop", "web.nomad.hcl")
        self.compare("job", "run", "-detach", "-namespace", "default", "db.nomad.hcl")
        self.both(lambda side: side.read("/v1/job/web/evaluations?namespace=shop")[0]["Status"] != "pending", "it waits")
        self.compare("job", "plan", "-namespace", "shop", "web.nomad.hcl")
        self.compare("job", "validate", "-namespace", "shop", "web.nomad.hcl")
        self.compare("job", "validate", "db.nomad.hcl")
        self.compare("job", "status", "web")
        self.compare("job", "status", "-namespace", "*")
        self.compare("job", "status", "-namespace", "*", "w")
        self.compare("status", "-namespace", "*", "web")
        self.compare("job", "eval", "-detach", "-namespace", "*", "web")
        self.compare("job", "inspect", "-namespace", "*", "-t", "{{.Namespace}}", "web")
        self.compare("job", "dispatch", "-namespace", "*", "web")
        self.compare("job", "periodic", "force", "-namespace", "*", "web")
        self.compare("job", "history", "-namespace", "*", "web")
        self.compare("job", "stop", "-detach", "-namespace", "*", "web", "db")
        self.compare("namespace", "delete", "shop")
        self.are_the_same()

    def test_logins_and_namespaces(self) -> None:
        self.compare("acl", "bootstrap", "secret")
        for side in self.sides:
            side.agent.token = SECRET
        self.compare("login")
        method = ["acl", "auth-method", "create", "-name", "ci", "-type", "JWT", "-token-locality", "local"]
        self.compare("acl", "auth-method", "list")
        self.compare(*method)
        self.compare(*method, "-max-token-ttl", "1h")
        self.compare(*method, "-max-token-ttl", "1h", "-config", "@nowhere")
        self.compare(*method, "-max-token-ttl", "1h", "-config", KEYS)
        self.compare("acl", "auth-method", "list")
        self.compare("acl", "auth-method", "info", "ci")
        self.compare("acl", "auth-method", "info", "cd")
        self.compare("acl", "auth-method", "update", "ci")
        self.compare("acl", "auth-method", "update", "-default", "-token-name-format", "from-${value.user}", "ci")
        self.compare("acl", "auth-method", "update", "-type", "LDAP", "ci")
        self.compare("login")
        self.compare("login", "-login-token", "none")

        self.compare("acl", "binding-rule", "list")
        self.compare("acl", "binding-rule", "create", "-auth-method", "ci")
        self.compare("acl", "binding-rule", "create", "-auth-method", "ci", "-bind-type", "policy", "-bind-name", "ops",
                     "-selector", 'value.user == "ada"')
        rule = self.own("/v1/acl/binding-rules", "ID", AuthMethod="ci")
        self.compare("acl", "binding-rule", "list")
        self.compare("acl", "binding-rule", "info", rule)
        self.compare("acl", "binding-rule", "update", rule)
        self.compare("acl", "binding-rule", "update", "-description", "For Ada", rule)
        self.compare("acl", "binding-rule", "update", "-no-merge", "-bind-type", "management", rule)
        self.compare("acl", "binding-rule", "delete", rule)
        self.compare("acl", "auth-method", "delete", "ci")

        self.compare("namespace", "list")
        self.compare("namespace", "apply", "-description", "For web", "web")
        self.compare("namespace", "apply", "prod.hcl")
        self.compare("namespace", "apply", "-quota", "q", "prod.hcl")
        self.compare("namespace", "apply", "a b")
        self.compare("namespace", "list")
        self.compare("namespace", "list", "-t", "{{range .}}{{.Name}} {{end}}")
        self.compare("namespace", "status", "prod")
        self.compare("namespace", "status", "w")
        self.compare("namespace", "status", "x")
        self.compare("namespace", "status")
        self.compare("namespace", "inspect", "-t", "{{.Name}}", "web")
        self.compare("namespace", "apply", "project")
        self.compare("namespace", "status", "pro")
        self.compare("namespace", "delete", "web")
        self.compare("namespace", "delete", "web")
        self.compare("namespace", "delete", "default")
        self.are_the_same()


class AtTheirAgents(AclCommands):
    def setUp(self) -> None:
        super().setUp()
        self.sides = [Guarded(self, "ours", support.NOMAD, GUARDED, OTHER), Guarded(self, "theirs", OTHER, GUARDED)]


class AtOwnAgents(AclCommands):
    # Known differences in our servers' responses, with reasons.
    KNOWN_DIFFERENCES = {
        "$ nomad login -login-token none": "what is no token is refused before keys are looked at",
        "$ nomad namespace apply a b": "one error is told in one line",
        "$ nomad namespace delete web": "what is gone is gone",
        "$ nomad acl role delete 00000000-0000-0000-0000-000000000000": "what is not there is 404, as elsewhere",
        "$ nomad job run -detach -namespace none web.nomad.hcl": "one error is told in one line",
        "$ nomad job run -detach -namespace prod web.nomad.hcl": "one error is told in one line",
    }

    def are_the_same(self) -> None:
        self.differing = [one for one in self.differing if one.split("\n", 1)[0] not in self.KNOWN_DIFFERENCES]
        super().are_the_same()

    def setUp(self) -> None:
        super().setUp()
        self.sides = [Guarded(self, "ours", support.NOMAD, GUARDED), Guarded(self, "theirs", OTHER, GUARDED)]


del AclCommands  # keeps unittest from running the base class

if __name__ == "__main__":
    main()
