"""Starts an agent with each file in tests/e2e/agents/configs, on a host with four interfaces.

Comments in each file state the expected result. For a JSON file, they are in NAME.expect:

    # shows PATH = JSON     the configuration in /v1/agent/self has this value
    # warns KEY ...         exactly these keys cause warnings, each with its line number
    # refused TEXT          the agent exits with this error

If OTHER_NOMAD_BIN is set to HashiCorp's binary, its `config validate` must reject the same files.
"""

import functools
import json
import os
import pathlib
import re
import subprocess

import skips
import support
from hosts import HostsTest, ip
from namespaces import isolate

FILES = sorted(path for path in pathlib.Path(__file__).resolve().with_name("configs").iterdir() if path.suffix != ".expect")
# The files refer to /srv and /var/log, so mount a tmpfs on each. AWS metadata requests go to a closed local port.
OWN_FOLDERS = ["unshare", "--mount", "sh", "-c", "mount -t tmpfs own /srv && mount -t tmpfs own /var/log && "
               'exec env -i PATH="$PATH" AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:9 "$@"', "sh"]


def member(value, key):
    return value[int(key)] if isinstance(value, list) else value.get(key)


def expected(path, kind):
    text = (path.with_suffix(".expect") if path.suffix == ".json" else path).read_text(encoding="utf-8-sig")
    return re.findall(rf"^# {kind} (.*)$", text, re.MULTILINE)


class ConfigFilesTest(HostsTest):
    def machine(self):
        host = self.host("node", 2, "")
        ip("-n node link add docker0 type veth peer name wg0")
        for name, address in (("docker0", "172.17.0.1/16"), ("wg0", "100.64.0.5/32")):
            ip(f"-n node address add {address} dev {name}")
            ip(f"-n node link set {name} up")
        ip("-n node route add default via 10.7.0.1")
        self.publish("host-record=node1.test,10.7.0.2")
        return host

    def check(self, host, path):
        host.config, host.log = str(path), os.path.join(self.folder, path.name + ".log")
        host.start(through=OWN_FOLDERS)
        for text in expected(path, "refused"):
            self.assertEqual(host.ended(), 1)
            return self.assertIn(text, host.output())
        shown = host.answers().get("/v1/agent/self")
        for line in expected(path, "shows"):
            keys, value = line.split(" = ", 1)
            self.assertEqual(functools.reduce(member, keys.split("/"), shown.json()["config"]), json.loads(value), keys)
        warned = re.findall(rf"WARNING: {re.escape(str(path))}:(\d+):\d+: (\S+)", host.output())
        self.assertEqual(sorted(key for _, key in warned), sorted(" ".join(expected(path, "warns")).split()))
        for line, key in warned:
            self.assertIn(key.split(".")[-1], path.read_text(encoding="utf-8").splitlines()[int(line) - 1].lower())

    def test_each_file(self):
        host = self.machine()
        for path in FILES:
            with self.subTest(path.name):
                self.check(host, path)
            if host.runs():
                host.crash()

    def test_dev_connect_is_reached_from_other_networks(self):
        host = self.machine()
        host.flags = ["-dev-connect"]
        node = host.start().node_is("node", "ready")
        self.assertEqual(host.read(f"/v1/node/{node['ID']}")["Attributes"]["unique.network.ip-address"], host.ip)

    def test_config_validate_says_the_same(self):
        for program in filter(None, (support.NOMAD, os.environ.get("OTHER_NOMAD_BIN"))):
            for path in FILES:
                if program != support.NOMAD and expected(path, "unlike Nomad,"):
                    continue
                with self.subTest(path.name, program=program):
                    done = subprocess.run([program, "config", "validate", path], capture_output=True, text=True, check=False)
                    self.assertEqual(done.returncode, len(expected(path, "refused")), done.stderr)


if __name__ == "__main__":
    isolate()
    skips.main()
