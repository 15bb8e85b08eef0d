"""Tests input files in other encodings, corrupt or oversized archives, and user text in `monitor` output."""
import hashlib
import io
import json
import os
import struct
import subprocess
import tarfile
import unittest
import urllib.request

import support

MIB = 1 << 20
# The commands that read a text file. Each entry has a sample file, and a route whose response contains the value
# substituted for NAME.
READERS = (
    (("var", "put", "-force", "-in", "json", "@FILE"), "v.json", '{"Path": "a",\n"Items": {"k": "NAME"}}\n', "/v1/var/a"),
    (("var", "put", "-force", "-in", "hcl", "@FILE"), "v.hcl", 'path = "b"\nitems { k = "NAME" }\n', "/v1/var/b"),
    (("var", "put", "-force", "c", "x=1", "@FILE"), "items.json", '{\n"k": "NAME"}\n', "/v1/var/c"),
    (("namespace", "apply", "-json", "FILE"), "n.json", '{"Name": "a",\n"Description": "NAME"}\n', "/v1/namespace/a"),
    (("namespace", "apply", "FILE"), "n.hcl", 'name = "b"\ndescription = "NAME"\n', "/v1/namespace/b"),
    (("node", "pool", "apply", "-json", "FILE"), "p.json", '{"Name": "a",\n"Description": "NAME"}\n', "/v1/node/pool/a"),
    (("node", "pool", "apply", "FILE"), "p.hcl", 'node_pool "b" {\ndescription = "NAME"\n}\n', "/v1/node/pool/b"),
    (("acl", "policy", "apply", "a", "FILE"), "a.hcl", 'node { policy = "read" }\n# NAME\n', "/v1/acl/policy/a"),
    (("job", "run", "-detach", "-json", "FILE"), "j.json",
     '{"ID": "j", "Type": "batch", "Datacenters": ["none"],\n"Meta": {"k": "NAME"}, "TaskGroups": [{"Name": "g", '
     '"Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "true"}}]}]}\n', "/v1/job/j"))


def packed_text(word):
    return bytes([0xA0 + len(word)]) + word.encode()


class Padded(io.RawIOBase):
    """A stream of the given bytes followed by endless zeros."""

    def __init__(self, beginning):
        self.beginning = beginning

    def read(self, size=-1):
        out, self.beginning = self.beginning[:size], self.beginning[size:]
        return out.ljust(size, b"\0")


class Input(support.TestCase):
    def write_bytes(self, name, data):
        path = os.path.join(self.folder, name)
        with open(path, "wb") as file:
            file.write(data)
        return path

    def archive(self, beginning, size, damaged=False):
        """Builds an archive whose state.bin is padded with zeros to `size`."""
        meta = json.dumps({"Version": 1, "ID": "2-9-1", "Index": 9, "Term": 2, "Size": size}).encode()
        digest, state = hashlib.sha256(b"x" if damaged else b""), Padded(beginning)
        for offset in range(0, size, MIB):
            digest.update(state.read(min(MIB, size - offset)))
        sums = f"{hashlib.sha256(meta).hexdigest()}  meta.json\n{digest.hexdigest()}  state.bin\n".encode()
        path = os.path.join(self.folder, "state.snap")
        with tarfile.open(path, "w:gz", compresslevel=1) as archive:
            for name, data, length in (("meta.json", meta, len(meta)), ("state.bin", beginning, size),
                                       ("SHA256SUMS", sums, len(sums))):
                entry = tarfile.TarInfo(name)
                entry.size = length
                archive.addfile(entry, Padded(data))
        return path

    def measured(self, *command):
        """Returns the command's output and peak memory."""
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            said = process.stdout.read()
            usage = os.wait4(process.pid, 0)[2]
        return said, usage.ru_maxrss * 1024

    def test_text_is_read_in_each_encoding_or_refused_with_its_place(self):
        agent = self.agent("dev", "acl {\n enabled = true\n}", dev=True).start().answers()
        agent.token = "2b778dd9-f5f1-4f29-b4b4-9a5fa948757a"
        token_file = self.write_bytes("token", (agent.token + "\r\n").encode("utf-16"))
        support.wait_until(lambda: agent.get("/v1/status/leader").json(), "a leader")
        code, _, errors = agent.nomad("acl", "bootstrap", token_file)
        self.assertEqual(code, 0, errors)
        for words, name, text, route in READERS:
            for encoding in "utf-8-sig", "utf-16", "latin-1":
                with self.subTest(command=words, encoding=encoding):
                    value = f"Renée in {encoding}"
                    path = self.write_bytes(name, text.replace("NAME", value).replace("\n", "\r\n").encode(encoding))
                    code, _, errors = agent.nomad(*(word.replace("FILE", path) for word in words))
                    if encoding == "latin-1":
                        self.assertEqual(code, 1)
                        self.assertRegex(errors, r"(?s)(line 2|:2[,:]).*UTF-8")
                    else:
                        self.assertEqual(code, 0, errors)
                        self.assertIn(value, json.dumps(agent.read(route), ensure_ascii=False))
        code, _, errors = agent.nomad("var", "put", "d", "k=@" + self.write_bytes("value", "Renée".encode("latin-1")))
        self.assertEqual((code, errors.strip()), (1, 'The item "k" is not valid UTF-8. Convert it, or encode it in base64.'))

    def test_standard_input_is_not_cut_short(self):
        code, _, errors = support.run(["job", "run", "-output", "-"], stdin=" " * (32 * MIB + 1))
        self.assertEqual(code, 1)
        self.assertIn("the standard input is larger than 33554432 bytes", errors)

    def test_a_configuration_file_that_is_skipped_for_its_case_is_named(self):
        self.write("agent.hcl", 'data_dir = "/tmp/none"\nserver {\n enabled = true\n}')
        self.write("ACL.HCL", "acl {\n enabled = true\n}")
        code, output, errors = support.run(["config", "validate", self.folder])
        self.assertEqual(code, 0, errors)
        self.assertIn("ACL.HCL is ignored: its name must end in .hcl or .json, in lower case", output + errors)

    def test_bad_archives_are_refused_with_little_memory(self):
        commands = [(support.NOMAD, "operator", "snapshot", "inspect"), (support.NOMAD, "operator", "migrate", "check")]
        if support.SIMULATOR:
            commands.append((support.SIMULATOR, "rehearse", "-drain", "leader", "-from"))
        image = self.write_bytes("disk.img", b"")
        usual = max(self.measured(*command, image)[1] for command in commands)
        os.truncate(image, 3 << 30)
        damaged = self.archive(b"NOMADSNP", 200 * MIB, damaged=True)
        for path, words in (image, "not a snapshot archive"), (damaged, "state.bin is damaged"):
            for command in commands:
                with self.subTest(command=command, path=path):
                    said, memory = self.measured(*command, path)
                    self.assertIn(words, said)
                    self.assertLess(memory, usual + 100 * MIB)

    def test_a_large_file_that_is_not_a_recording_is_refused_with_little_memory(self):
        image = self.write_bytes("disk.img", b"")
        usual = self.measured(support.SIMULATOR, "replay", image)[1]
        os.truncate(image, 500 * MIB)
        said, memory = self.measured(support.SIMULATOR, "replay", image)
        self.assertIn("not a recording", said)
        self.assertLess(memory, usual + 100 * MIB)

    def test_scale_and_revert_print_the_warnings_of_the_server(self):
        agent = self.dev_agent()
        self.run_job(agent, "once", kind="sysbatch")
        for command, warns in (("scale", "3"), True), (("scale", "1"), False), (("revert", "1"), True):
            code, _, errors = agent.nomad("job", command[0], "-detach", "once", command[1])
            self.assertEqual((code, "Job Warnings" in errors), (0, warns), errors)

    def test_a_server_refuses_a_damaged_archive_with_little_memory(self):
        agent = self.dev_agent()

        def peak():
            with open(f"/proc/{agent.process.pid}/status", encoding="utf-8") as file:
                return next(int(line.split()[1]) * 1024 for line in file if line.startswith("VmHWM"))

        before = peak()
        for damaged, words in (True, "state.bin is damaged"), (False, "its header is damaged"):
            with open(self.archive(b"NOMADSNP", 200 * MIB, damaged), "rb") as file:
                answer = agent.request("PUT", "/v1/operator/snapshot", file.read())
            self.assertIn(words, answer.text())
        self.assertLess(peak(), before + 100 * MIB)

    def test_free_form_values_count_against_the_memory_of_an_import(self):
        config = b"\x81" + packed_text("a") + b"\xdd" + struct.pack(">I", 500_000) + b"\x80" * 500_000
        group = b"\x81" + packed_text("Tasks") + b"\x91\x81" + packed_text("Config") + config
        state = b"\x80\x01\x82" + packed_text("ID") + packed_text("j") + packed_text("TaskGroups") + b"\x91" + group
        code, _, errors = support.run(["operator", "migrate", "check", self.archive(state, len(state))])
        self.assertEqual(code, 1)
        self.assertIn("Config: decoding exceeds the memory limit", errors)

    def test_a_name_begins_no_line_in_monitor(self):
        agent = self.dev_agent()
        with urllib.request.urlopen(agent.address + "/v1/agent/monitor?plain=true", timeout=support.PATIENCE) as lines:
            task = {"Name": "t\nFORGED", "Driver": "raw_exec", "Config": {"command": "/bin/true"}}
            job = {"ID": "j", "Type": "batch", "TaskGroups": [{"Name": "g", "Tasks": [task]}]}
            self.assertEqual(agent.request("POST", "/v1/jobs", {"Job": job}).status, 200)
            self.assertEqual(next(line for line in lines if b"FORGED" in line), b"  | FORGED\n")

    def test_a_rehearsal_names_a_node_called_one_and_limits_all_additions(self):
        agent = self.agent("one", dev=True).start().answers()
        agent.node_is("one", "ready")
        story = self.write_bytes("story.yaml", "until: 10s\ntimeline:\n  - {at: 5s, drain: one}\n".encode("utf-16"))
        code, output, errors = agent.nomad("operator", "rehearse", "-for", "20s", story)
        self.assertEqual(code, 0, output + errors)
        code, _, errors = agent.nomad("operator", "rehearse", *("-add", "6000", "-like", "one") * 2)
        self.assertEqual(code, 2)
        self.assertIn("-add: cannot add 12000 nodes in total; the maximum is 10000", errors)

    def test_addresses_that_nomad_takes(self):
        agent = self.agent("one", 'server {\n enabled = true\n}\nconsul {\n grpc_address = "{{ GetPrivateIP }}:8502"\n}')
        loopback = '{{ GetAllInterfaces | include "network" "127.0.0.0/8" | limit 1 | attr "address" }}'
        template = f"CONSUL_HTTP_ADDR={loopback}:{support.free_port()}"
        agent.start(through=["env", template]).answers()


if __name__ == "__main__":
    unittest.main()
