"""Every job file in the repository gives the same job through `job run` and through /v1/jobs/parse."""

from __future__ import annotations

import base64
import pathlib
import unittest
from typing import Any

import support
from support import wait_until

SERVER = """server {
  enabled = true
  bootstrap_expect = 1
  num_schedulers = 0
}
vault {
  enabled = true
  default_identity { aud = ["vault.io"] }
}"""
SET_BY_THE_SERVER = {"CreateIndex", "ModifyIndex", "JobModifyIndex", "SubmitTime"}
# A job with settings that have a non-zero default or an unusual field name in the job model.
RARE_SETTINGS = support.job("rare", group="""
    network {
      mode = "cni/lan"
      cni { args = { MAC = "02:00:00:00:00:07" } }
      dns { servers = ["192.0.2.1"] }
    }
    affinity {
      attribute = "${attr.cpu.arch}"
      value     = "arm64"
    }
    spread { attribute = "${node.datacenter}" }""", task="""
    scaling "cpu" {
      max = 500
      policy {
        cooldown = "1m"
        check "95pct" {
          strategy "app-sizing-percentile" { percentile = 95 }
        }
      }
    }
    scaling "mem" {
      min     = 10
      max     = 20
      enabled = false
    }""")

NAMES = ("env", "file", "flag", "later")
WITH_VARIABLES = "".join(f'variable "{name}" {{ default = "default" }}\n' for name in NAMES) + """
variable "zones" { type = list(string) }
""" + support.job("shop", more='meta {\nzones = join("+", var.zones)\n%s}' % "".join(f"{one} = var.{one}\n" for one in NAMES))


def job_files() -> list[pathlib.Path]:
    root = pathlib.Path(support.ROOT)
    return sorted(file for folder in ("tests", "scenarios/jobs") for pattern in ("*.nomad", "*.nomad.hcl")
                  for file in (root / folder).rglob(pattern))


def differences(one: Any, other: Any, path: str = "Job") -> list[str]:
    if isinstance(one, list) and isinstance(other, list):
        one, other = dict(enumerate(one)), dict(enumerate(other))
    if isinstance(one, dict) and isinstance(other, dict):
        return [line for key in {**one, **other} if key not in SET_BY_THE_SERVER
                for line in differences(one.get(key), other.get(key), f"{path}.{key}")]
    return [] if one == other else [f"{path}: {one!r} by job run, {other!r} by the route"]


class ParseRouteTest(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.server = self.agent("server", SERVER).start().answers()
        wait_until(self.server.leader, "it leads")

    def taken_out(self, job: dict[str, Any]) -> Any:
        """Returns the stored job and purges it."""
        path = f"/v1/job/{job['ID']}?namespace={job['Namespace'] or 'default'}"
        stored = self.server.read(path)
        self.assertEqual(self.server.request("DELETE", path + "&purge=true").status, 200)
        return stored

    def compare(self, file: pathlib.Path) -> bool:
        """Checks that the CLI and the parse route produce the same job from `file`. Returns False if there is no job to
        compare."""
        text = file.read_text(encoding="utf-8")
        parsed = [self.server.request("POST", "/v1/jobs/parse", {"JobHCL": text, "Canonicalize": complete})
                  for complete in (False, True)]
        if parsed[0].status != 200:
            # The route reads no files, including variable files next to the job.
            if "file" not in parsed[0].text():
                self.assertNotEqual(self.server.nomad("job", "run", "-output", str(file))[0], 0, parsed[0].text())
            return False
        job = parsed[0].json()
        for kind, name in ("namespace", job["Namespace"]), ("node/pool", job["NodePool"]):
            if name not in (None, "", "default", "all"):
                self.assertEqual(self.server.request("PUT", f"/v1/{kind}/{name}", {"Name": name}).status, 200)
        code, _, errors = self.server.nomad("job", "run", "-detach", str(file))
        # Registering the same job creates no new version.
        self.server.request("POST", "/v1/jobs", {"Job": job})
        by_command = self.taken_out(job) if code == 0 else None
        for answer in parsed:
            registered = self.server.request("POST", "/v1/jobs", {"Job": answer.json()})
            self.assertEqual(registered.status == 200, code == 0, errors + registered.text())
            if code == 0:
                self.assertEqual(differences(by_command, self.taken_out(job)), [])
        return bool(code == 0)

    def test_each_job_file(self) -> None:
        files, compared = job_files(), 0
        for file in files:
            with self.subTest(str(file)):
                compared += self.compare(file)
        self.assertGreater(compared, 0.8 * len(files))

    def test_rare_settings(self) -> None:
        self.assertTrue(self.compare(pathlib.Path(self.write("rare.nomad", RARE_SETTINGS))))

    def parse(self, source: str, **more: Any) -> support.Response:
        return self.server.request("POST", "/v1/jobs/parse", {"JobHCL": source, **more})

    def test_a_submission_gives_the_job_again_wherever_its_values_came_from(self) -> None:
        environment = {f"NOMAD_VAR_{name}": "env" for name in (*NAMES, "undeclared")} | {"NOMAD_VAR_zones": '["a", "b"]'}
        files = [self.write("a.hcl", 'file = "file"\nflag = "file"\nlater = <<E\nfile\nE'),
                 self.write("b.json", '{"later": "second \\/ file"}')]
        code, _, errors = support.run(
            ["job", "run", "-detach", "-var", "flag=flag", *(f"-var-file={file}" for file in files), "-"],
            environment | {"NOMAD_ADDR": self.server.address}, stdin=WITH_VARIABLES)
        self.assertEqual(code, 0, errors)
        expected = {"env": "env", "file": "file", "flag": "flag", "later": "second / file", "zones": "a+b"}
        self.assertEqual(self.server.read("/v1/job/shop")["Meta"], expected)
        stored = self.server.read("/v1/job/shop/submission?version=0")
        self.assertEqual(stored["VariableFlags"], {"env": "env", "flag": "flag", "zones": '["a", "b"]'})
        parsed = self.parse(stored["Source"], Variables=stored["Variables"], VariableFlags=stored["VariableFlags"])
        self.assertEqual(parsed.status, 200, parsed.text())
        self.assertEqual(parsed.json()["Meta"], expected)
        self.assertIn("Attribute redefined", self.parse(stored["Source"], Variables=stored["Variables"]).text())

    def test_a_job_reads_only_the_files_that_were_sent(self) -> None:
        on_disk = self.write("motd", "on the agent's disk")
        source = support.job("shop", more=f'meta {{\n text = file("{on_disk}")\n bytes = filebase64("logo")\n}}')
        files = {on_disk: base64.b64encode("grüße".encode()).decode(), "logo": "/wA="}
        parsed = self.parse(source, Files=files)
        self.assertEqual(parsed.status, 200, parsed.text())
        self.assertEqual(parsed.json()["Meta"], {"text": "grüße", "bytes": "/wA="})
        for more, words in (({}, "cannot be called here"), ({"Files": {}}, f'the file "{on_disk}" was not supplied'),
                            ({"Files": files | {on_disk: "/wA="}}, "not valid UTF-8"), ({"Files": {"a": "?"}}, "not Base64"),
                            ({"Files": []}, "Files: expected an object"), ({"VariableFlags": {"a": 1}}, "string values")):
            refused = self.parse(source, **more)
            self.assertEqual(refused.status, 400)
            self.assertIn(words, refused.text())


if __name__ == "__main__":
    unittest.main()
