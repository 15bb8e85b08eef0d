"""The templates in templates/ render the same bytes here and in HashiCorp's Nomad, from one real Consul and one real
Vault, including after their inputs change or are deleted.

Set OTHER_NOMAD_BIN to a HashiCorp Nomad 2.0 binary. Set CONSUL_BIN and VAULT_BIN if those programs are not in PATH."""

from __future__ import annotations

import json
import os
import time
from typing import Any

from commands_test import OTHER, QUIET, Comparison, Side, main, support

import consul_double  # isort: skip
import vault_double  # isort: skip

FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "templates")
SECOND = 1_000_000_000
PATIENCE = 180
RENDERED = ("pure", "consul", "vault", "nomad")
Files = dict[str, bytes | None]


def templates_in(name: str) -> list[str]:
    with open(os.path.join(FOLDER, name + ".txt"), encoding="utf-8") as file:
        return [line for line in file.read().splitlines() if line and not line.startswith("#")]


def group(name: str, texts: list[str], **more: Any) -> dict[str, Any]:
    blocks = [{"EmbeddedTmpl": text, "DestPath": f"local/{number}", "ChangeMode": "noop",
               "Wait": {"Min": SECOND, "Max": 2 * SECOND}} for number, text in enumerate(texts)]
    task = {"Name": "main", "Driver": "raw_exec", "Config": {"command": "/bin/sleep", "args": ["3600"]}, "Templates": blocks,
            "Env": {"WORD": "web", "PORT": "8080", "EMPTY": ""}, "Resources": {"CPU": 5, "MemoryMB": 16},
            "LogConfig": {"Disabled": True}}
    if any("secret" in text for text in texts) and name != "pure":
        task["Vault"] = {}
    return {"Name": name, "Tasks": [task], "RestartPolicy": {"Attempts": 0, "Mode": "fail"}, "EphemeralDisk": {"SizeMB": 110},
            "ReschedulePolicy": {"Attempts": 0, "Unlimited": False}, **more}


class TemplatesTest(Comparison):
    def setUp(self) -> None:
        super().setUp()
        if not consul_double.RealConsul.program or not vault_double.RealVault.program:
            self.skipTest("needs the program " + ("vault" if consul_double.RealConsul.program else "consul"))
        self.consul = consul_double.RealConsul(self.folder)
        self.addCleanup(self.consul.stop)
        self.consul.start()
        self.vault = vault_double.RealVault(self.folder)
        self.addCleanup(self.vault.stop)
        self.vault.start()
        self.vault.write("sys/policies/acl/all", {"policy": 'path "*" { capabilities = ["create", "read", "update", "list"] }'})
        self.sides = [self.side("ours", support.NOMAD), self.side("theirs", OTHER)]
        self.fill_consul()
        self.fill_vault()

    def side(self, name: str, program: str) -> Side:
        side = Side(self, name, program, QUIET + f"""
client {{
  template {{
    function_denylist = ["plugin", "writeToFile"]
  }}
}}
consul {{
  address          = "{self.consul.address.removeprefix('http://')}"
  auto_advertise   = false
  client_auto_join = false
  server_auto_join = false
}}
vault {{
  enabled               = true
  address               = "{self.vault.address}"
  jwt_auth_backend_path = "{name}"
  default_identity {{
    aud = ["{vault_double.AUDIENCE}"]
    ttl = "1h"
  }}
}}
""")
        support.wait_until(lambda: side.read("/.well-known/jwks.json")["keys"], "the cluster has a key")
        self.vault.write("sys/auth/" + name, {"type": "jwt"})
        keys = side.agent.address + "/.well-known/jwks.json"
        self.vault.write(f"auth/{name}/config", {"jwks_url": keys, "default_role": "all"})
        self.vault.write(f"auth/{name}/role/all", {"role_type": "jwt", "bound_audiences": [vault_double.AUDIENCE],
                                                   "user_claim": "sub", "token_policies": ["all"], "token_ttl": "2h"})
        return side

    def tell_consul(self, method: str, path: str, body: Any = "") -> None:
        status, answer = consul_double.ask(self.consul.address, method, "/v1/" + path,
                                           body if isinstance(body, str) else json.dumps(body))
        self.assertEqual(status, 200, answer)

    def register(self, node: str, service: dict[str, Any], status: str = "") -> None:
        check = {"Name": "alive", "CheckID": service["ID"], "ServiceID": service["ID"], "Status": status, "Output": "<ok>",
                 "Definition": {"HTTP": "http://far.test/", "Interval": "10s", "Header": {"A": ["b"]}}}
        self.tell_consul("PUT", "catalog/register", {"Node": node, "Address": "10.0.0.9", "NodeMeta": {"rack": "r1"},
                                                     "Service": service, **({"Check": check} if status else {})})

    def fill_consul(self) -> None:
        keys = {"shop/colour": "red", "shop/leaves": "here", "shop/empty": "", "shop/pointer": "shop/sizes/small",
                "shop/sizes/": "", "shop/sizes/small?flags=7": "1", "shop/sizes/large": "2", "brief/one": "1",
                "odd/a%20b&c": "spaced", "odd/bytes": "\x00é\n", "odd/json": '{"port": 8080, "large": 12345678}'}
        for key, value in keys.items():
            self.tell_consul("PUT", "kv/" + key, value)
        self.register("far", {"ID": "web-2", "Service": "web", "Port": 82, "Tags": ["v2", "a.b"]}, "warning")
        self.register("far", {"ID": "web-1", "Service": "web", "Port": 81, "Address": "10.0.1.1", "Tags": ["v1", "a.b"],
                              "Meta": {"zone": "eu/1", "rank": "3"}, "Weights": {"Passing": 5, "Warning": 2},
                              "TaggedAddresses": {"wan": {"Address": "192.0.2.1", "Port": 443}}}, "passing")
        self.register("abroad", {"ID": "web-3", "Service": "web", "Port": 81}, "passing")
        self.register("far", {"ID": "bare", "Service": "bare"})
        self.register("far", {"ID": "native", "Service": "native", "Port": 90, "Connect": {"Native": True}})
        self.tell_consul("PUT", "agent/service/register", {"ID": "web-0", "Name": "web", "Port": 80})
        support.wait_until(lambda: len(self.consul.read("/v1/catalog/service/web")) == 4, "Consul lists its own service")
        support.wait_until(lambda: consul_double.ask(self.consul.address, "GET", "/v1/agent/connect/ca/leaf/web")[0] == 200,
                           "Consul has a certificate")

    def fill_vault(self) -> None:
        numbers = {"port": 5432, "quarter": 0.25, "half": 1.5, "large": 12345678901234567, "small": -1e-07, "text": "5432",
                   "list": [1, 2.5, True], "none": None}
        self.vault.put_secret("db", password="first")
        self.vault.put_secret("db", password="<second>")
        self.vault.write("secret/data/numbers", {"data": numbers})
        self.vault.write("old/numbers", numbers)
        for name in "brief", "leaves":
            self.vault.write("old/" + name, {"word": "one", "ttl": "4s"})
        for name in "bob", "ann":
            self.vault.write("old/team/" + name, {"word": name.upper()})
        self.vault.write("sys/mounts/pki", {"type": "pki"})
        self.vault.write("pki/root/generate/internal", {"common_name": "shop.test", "key_type": "ec", "ttl": "48h"})
        self.vault.write("pki/roles/web", {"allow_any_name": True, "key_type": "ec", "ttl": "2h"})

    def tell_both(self, method: str, path: str, body: Any = None) -> None:
        for side in self.sides:
            answer = side.agent.request(method, path, body)
            self.assertLess(answer.status, 300, answer.body)

    def put_variable(self, path: str, **items: str) -> None:
        self.tell_both("PUT", "/v1/var/" + path, {"Path": path, "Items": items})

    def submit(self, name: str, groups: list[dict[str, Any]]) -> None:
        self.tell_both("POST", "/v1/jobs", {"Job": {"ID": name, "Type": "batch", "TaskGroups": groups}})

    def allocs(self, side: Side, job: str) -> dict[str, Any]:
        return {one["TaskGroup"]: one for one in side.read(f"/v1/job/{job}/allocations")}

    def settled(self, side: Side, job: str, count: int) -> dict[str, tuple[str, str]]:
        """Waits until no allocation is pending. Returns each group's client status and template failure messages."""
        def look() -> Any:
            found = self.allocs(side, job)
            return len(found) == count and all(one["ClientStatus"] != "pending" for one in found.values()) and found
        found = support.wait_until(look, f"the tasks of {job} have started or failed", PATIENCE)
        return {name: (one["ClientStatus"], "; ".join(event["DisplayMessage"] for event in one["TaskStates"]["main"]["Events"]
                                                      if "Template failed" in event["DisplayMessage"]))
                for name, one in found.items()}

    def local(self, side: Side, name: str) -> str:
        """Returns the path of the `local` directory of the group's task."""
        alloc = self.allocs(side, "rendered")[name]["ID"]
        return str(side.agent.get(f"/v1/client/fs/cat/{alloc}?path=main/local/{len(templates_in(name))}").text())

    def files(self, folders: dict[str, str]) -> Files:
        """Returns the rendered files, keyed by template."""
        out: Files = {}
        for name, folder in folders.items():
            for number, text in enumerate(templates_in(name)):
                with open(os.path.join(folder, str(number)), "rb") as file:
                    out[text] = file.read()
        return out

    def agree(self, folders: list[dict[str, str]], before: Files, changes: int) -> Files:
        """Waits until at least `changes` files differ from `before`, and both sides have matched for longer than any
        template's `wait` interval."""
        end = time.monotonic() + 60
        steady_since, last = time.monotonic(), before
        while True:
            ours, theirs = [self.files(one) for one in folders]
            changed = sum(theirs[text] != before.get(text) for text in theirs)
            if ours != theirs or theirs != last or changed < changes:
                steady_since, last = time.monotonic(), theirs
            if time.monotonic() > min(steady_since + 5, end):
                break
            time.sleep(0.5)
        self.differing += [f"{text}\nours:   {ours[text]!r}\ntheirs: {theirs[text]!r}"
                           for text in ours if ours[text] != theirs[text]]
        self.assertFalse(self.differing, "see the differences above")
        self.assertGreaterEqual(changed, changes)
        print(f"{len(theirs)} templates agree, {changed} of them with a new text", flush=True)
        return theirs

    def give_file(self, folders: list[dict[str, str]], text: str) -> None:
        for one in folders:
            with open(os.path.join(one["nomad"], "given"), "w", encoding="utf-8") as file:
                file.write(text)

    def start_rendering(self) -> list[dict[str, str]]:
        self.put_variable("shop/db", user="ann", password='p"<1>')
        self.put_variable("shop/leaves", word="here")
        service = {"Name": "api", "Provider": "nomad", "PortLabel": "http", "Tags": ["b", "a"]}
        self.submit("api", [group("api", [], Services=[service], Networks=[{"DynamicPorts": [{"Label": "http"}]}])])
        for side in self.sides:
            support.wait_until(lambda side=side: side.read("/v1/service/api"), "the service is listed")
        # An extra template renders the location of the files.
        groups = [group(name, [*templates_in(name), '{{ env "NOMAD_TASK_DIR" }}']) for name in RENDERED]
        # A prestart task creates the file `given`, because Nomad fails a template that reads a missing file.
        nomad = groups[RENDERED.index("nomad")]["Tasks"]
        nomad.append({**nomad[0], "Name": "before", "Templates": [], "Lifecycle": {"Hook": "prestart"},
                      "Config": {"command": "/bin/sh",
                                 "args": ["-c", "mkdir -p ../main/local; echo first > ../main/local/given"]}})
        self.submit("rendered", groups)
        for side in self.sides:
            ends = self.settled(side, "rendered", len(groups))
            self.assertEqual(ends, dict.fromkeys(RENDERED, ("running", "")), side.program)
        return [{name: self.local(side, name) for name in RENDERED} for side in self.sides]

    def test_the_same_bytes(self) -> None:
        folders = self.start_rendering()
        files = self.agree(folders, {}, 200)

        # Delete some inputs and add others.
        self.tell_consul("DELETE", "kv/shop/leaves")
        self.tell_consul("DELETE", "kv/brief?recurse")
        self.tell_consul("PUT", "kv/shop/comes", "new")
        self.tell_consul("PUT", "catalog/deregister", {"Node": "abroad"})
        self.tell_consul("PUT", "catalog/deregister", {"Node": "far", "ServiceID": "bare"})
        self.register("far", {"ID": "late", "Service": "late", "Port": 70, "Tags": ["v1"]})
        self.assertEqual(vault_double.ask(self.vault.address, "DELETE", "old/leaves")[0], 204)
        self.tell_both("DELETE", "/v1/var/shop/leaves")
        self.put_variable("shop/comes", word="new")
        self.tell_both("DELETE", "/v1/job/api")
        files = self.agree(folders, files, 30)

        # Change the remaining inputs, including those of templates that have lost another input.
        self.tell_consul("PUT", "kv/shop/colour", "green")
        self.tell_consul("PUT", "kv/shop/pointer", "shop/sizes/large")
        self.register("far", {"ID": "web-2", "Service": "web", "Port": 83, "Tags": ["v3"]}, "critical")
        self.tell_consul("PUT", "agent/service/maintenance/web-0?enable=true&reason=test")
        self.vault.write("old/brief", {"word": "two", "ttl": "4s"})
        self.put_variable("shop/db", user="bob", password="p2", more="")
        self.give_file(folders, "second")
        files = self.agree(folders, files, 30)
        self.assertEqual(files['{{ key "shop/leaves" }} {{ key "shop/colour" }}'], b"here green")

    def test_the_same_failures(self) -> None:
        texts = templates_in("failing")
        self.submit("failing", [group(f"t{number}", [text]) for number, text in enumerate(texts)])
        for side in self.sides:
            ends = self.settled(side, "failing", len(texts))
            for number, text in enumerate(texts):
                status, event = ends[f"t{number}"]
                self.assertEqual((status, bool(event)), ("failed", True), f"{side.program}: {text}")


if __name__ == "__main__":
    main()
