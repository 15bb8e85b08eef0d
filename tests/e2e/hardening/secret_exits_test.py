"""Passes a marker value from every secret source to every field that could echo it. No response, stream, log, snapshot
or debug bundle may contain the marker, and the client's state only where the manual says so."""

from __future__ import annotations

import base64
import contextlib
import gzip
import http.client
import itertools
import json
import os
import pathlib
import tempfile
import threading
import urllib.parse

import skips
import support
import vault_double
from tasks.secret_blocks_test import ONE_TRY, secret
from support import wait_until

# The special characters are at the end of each marker, so most encodings leave the start of the marker unchanged.
MARKERS = {source: f"Marker{number}{source}x <a+b&c>" for number, source in enumerate(("variable", "vault", "own"))}
PROVIDER = f"""#!/bin/sh
[ "$1" = fingerprint ] && echo '{{"type": "secrets", "version": "1.0.0"}}' && exit
echo '{json.dumps({"result": {"key": MARKERS["own"]}})}'
"""
FROM_VARIABLE = '(nomadVar "nomad/jobs").key.Value'
FROM_VAULT = '(secret "secret/data/db").Data.data.key'


def template(text, destination, more=""):
    return f'template {{\n data = {json.dumps(text)}\n destination = "{destination}"\n {more}\n}}\n'


def by_template(expression):
    return template("KEY={{ " + expression + " | toJSON }}", "secrets/env", "env = true")


def by_block(provider, path, more=""):
    return secret("s", provider, path, more) + 'env { KEY = "${secret.s.key}" }\n'


# Each source gives the task the variable KEY, and gives a template an expression for the same value.
SOURCES = {
    "variable": (by_template(FROM_VARIABLE), FROM_VARIABLE),
    "vault": ("vault {}\n" + by_template(FROM_VAULT), FROM_VAULT),
    "vault-token": ("vault {}\n" + by_template('(env "VAULT_TOKEN")'), '(env "VAULT_TOKEN")'),
    "identity": ("identity { env = true }\n" + by_template('(env "NOMAD_TOKEN")'), '(env "NOMAD_TOKEN")'),
    "variable-block": (by_block("nomad", "nomad/jobs"), '(env "KEY")'),
    "vault-block": ("vault {}\n" + by_block("vault", "secret/db", 'config { engine = "kv_v2" }'), '(env "KEY")'),
    "provider": (by_block("own", "any"), '(env "KEY")'),
}
CHECK = """service {
  name = "checked"
  provider = "nomad"
  port = "http"
  check {
    type = "http"
    path = "/health?key=${KEY}"
    interval = "1s"
    timeout = "1s"
  }
}
"""
# Maps each use of the secret to its job file fragment and to text from the task event to wait for. The "command" use
# has no fragment, because the test replaces the task's command instead.
USES = {
    "check": (CHECK, "Started"),
    "command": ("", "Driver Failure"),
    "function": (template("{{ parseInt VALUE }}", "local/out"), "parseInt"),
    "missing-file": (template("{{ file VALUE }}", "local/out"), "Missing"),
    "variable-path": (template("{{ nomadVar VALUE }}", "local/out"), "nomad"),
}
STREAMS = ("/v1/event/stream?index=1", "/v1/agent/monitor?log_level=trace&plain=true")


def forms(value):
    """Returns the start of the value in plain, escaped and hex form, and in base64 at each alignment."""
    start = value.encode()[:12]
    in_base64 = [base64.b64encode(b" " * shift + value.encode())[4:16] for shift in range(3)]
    return [start, urllib.parse.quote(start).encode(), start.hex().encode(), *in_base64]


class SecretExitsTest(support.TestCase):
    def start(self):
        os.chmod(self.folder, 0o755)
        os.makedirs(os.path.join(self.folder, "plugins/secrets"))
        os.chmod(self.write("plugins/secrets/own", PROVIDER), 0o755)
        vault = vault_double.VaultDouble().start()
        self.addCleanup(vault.stop)
        agent = self.agent("one", f"""server {{ enabled = true bootstrap_expect = 1 }}
client {{ enabled = true network_interface = "lo" common_plugin_dir = "{self.folder}/plugins" }}
vault {{ enabled = true address = "{vault.address}" default_identity {{ aud = ["{vault_double.AUDIENCE}"] }} }}
""", flags=["-log-level=trace"]).start().answers()
        agent.node_is("one", "ready")
        vault.trust(agent)
        vault.put_secret("db", key=MARKERS["vault"])
        items = {"Items": {"key": MARKERS["variable"]}}
        wait_until(lambda: agent.request("PUT", "/v1/var/nomad/jobs", items).status == 200, "the variable is stored")
        return agent

    def follow(self, agent, path):
        """Returns a buffer that receives the stream until the agent ends."""
        connection = http.client.HTTPConnection("127.0.0.1", agent.http)
        connection.request("GET", path)
        answer, received = connection.getresponse(), bytearray()
        self.assertEqual(answer.status, 200, path)

        def read():
            with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
                while chunk := answer.read1():
                    received.extend(chunk)
        threading.Thread(target=read, daemon=True).start()
        return received

    def run_jobs(self, agent):
        words = {}
        for (source, (gets, expression)), (use, (block, word)) in itertools.product(SOURCES.items(), USES.items()):
            name = f"{source}-{use}"
            text = support.job(name, script='printf %s "$KEY" >secrets/seen; exec sleep 3600',
                               task=gets + block.replace("VALUE", json.dumps(expression)[1:-1]),
                               group=ONE_TRY + '\nnetwork {\n port "http" {}\n}')
            self.run_job(agent, name, text=text.replace("/bin/sh", "/no/${KEY}") if use == "command" else text)
            words[name] = word
        for name, word in words.items():
            wait_until(lambda name=name, word=word: word in json.dumps([one["TaskStates"] for one in agent.allocs(name)]),
                       f"an event of {name} says {word}")

    def values_of_tasks(self, agent):
        values = []
        for source in SOURCES:
            alloc, = agent.running(f"{source}-check")
            seen = pathlib.Path(agent.data, "alloc", alloc["ID"], "main/secrets/seen")
            values.append(wait_until(lambda seen=seen: seen.exists() and seen.read_text(), f"the task has the value of {source}"))
            checks = f"/v1/client/allocation/{alloc['ID']}/checks"
            wait_until(lambda checks=checks: "/health?key=" in agent.get(checks).text(), "the check quotes its request")
        self.assertLessEqual(set(MARKERS.values()), set(values))
        # All identity tokens start with the same header, which is not secret.
        return [value.rpartition(".")[2] if value.count(".") == 2 else value for value in values]

    def exits(self, agent):
        paths = ["/v1/jobs", "/v1/evaluations", "/v1/deployments", "/v1/allocations?task_states=true", "/v1/service/checked",
                 "/v1/nodes", "/v1/metrics", "/v1/agent/self"]
        for alloc in agent.read("/v1/allocations"):
            paths += [f"/v1/allocation/{alloc['ID']}", f"/v1/client/allocation/{alloc['ID']}/checks", f"/v1/job/{alloc['JobID']}"]
        found = {path: agent.get(path).body for path in paths}
        found["a snapshot"] = gzip.decompress(agent.get("/v1/operator/snapshot").body)
        found["the log"] = pathlib.Path(agent.log).read_bytes()
        return found | self.files(agent.data, "server") | self.debug_bundle(agent)

    def debug_bundle(self, agent):
        folder = tempfile.mkdtemp(dir=self.folder)
        code, output, errors = agent.nomad("operator", "debug", "-duration=1s", "-interval=1s", "-pprof-duration=100ms",
                                           "-event-topic=*", "-consul-http-addr=", "-vault-address=", f"-output={folder}")
        self.assertEqual(code, 0, output + errors)
        found = {path: gzip.decompress(held) if held.startswith(b"\x1f\x8b") else held
                 for path, held in self.files(folder).items()}
        self.assertTrue(any(b"Driver Failure" in held for held in found.values()), "the bundle has the tasks' events")
        return found

    def files(self, *folder):
        return {str(file): file.read_bytes() for file in pathlib.Path(*folder).rglob("*") if file.is_file()}

    def crash_and_search_client_state(self, agent, values):
        """The record of a task may hold its own tokens, and a value from a template that its check uses."""
        may_hold = {f"tasks-{agent.running(f'{source}-check')[0]['ID']}": value for source, value in zip(SOURCES, values)
                    if source in ("variable", "vault", "vault-token", "identity")}
        agent.crash()
        found = self.files(agent.data, "client")
        self.assertLessEqual(set(may_hold), {pathlib.Path(path).stem for path in found})
        for path, held in found.items():
            self.assert_holds_none({path: held}, set(values) - {may_hold.get(pathlib.Path(path).stem)})
        code, output, errors = support.run(["operator", "client-state", agent.data])
        self.assertEqual(code, 0, errors)
        self.assert_holds_none({"operator client-state": output.encode()}, values)

    def assert_holds_none(self, places, values):
        self.assertEqual([(place, held[max(held.find(form) - 80, 0):][:160]) for place, held in places.items()
                          for value in values for form in forms(value) if form in held], [])

    def test_no_exit_has_a_marker_also_after_a_restart(self):
        agent = self.start()
        streams = {path: self.follow(agent, path) for path in STREAMS}
        self.run_jobs(agent)
        values = self.values_of_tasks(agent)
        self.assert_holds_none(self.exits(agent), values)
        wait_until(lambda: all(b"Driver Failure" in held for held in streams.values()), "the streams have the tasks' events")
        self.crash_and_search_client_state(agent, values)
        self.assert_holds_none(streams, values)
        agent.start().answers()
        streams = {path: self.follow(agent, path) for path in STREAMS}
        self.assertEqual(self.values_of_tasks(agent), values)
        self.assert_holds_none(self.exits(agent), values)
        self.crash_and_search_client_state(agent, values)
        self.assert_holds_none(streams, values)


if __name__ == "__main__":
    skips.main()
