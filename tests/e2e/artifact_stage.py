"""Runs many artifacts as one batch job, and returns the files or the error of each."""

import io
import json
import os
import pathlib
import tarfile

import support
from support import wait_until

CONFIG = """
server {{
  enabled          = true
  bootstrap_expect = 1
}}
client {{
  enabled           = true
  network_interface = "lo"
  cpu_total_compute = 10000
  gc_max_allocs     = 1000
  gc_disk_usage_threshold = 100
  options = {{ "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean", "driver.allowlist" = "raw_exec" }}
  {client}
  artifact {{
    set_environment_variables = "{passed}"
    {artifact}
  }}
}}
"""


def tar_gz(files):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for name, text in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(text)
            archive.addfile(entry, io.BytesIO(text.encode()))
    return packed.getvalue()


def artifact(source, mode="any", **options):
    return {"GetterSource": source, "GetterMode": mode, "GetterOptions": options, "RelativeDest": "local/out"}


class ArtifactStage(support.TestCase):
    maxDiff = None

    def start(self, passed=None, hidden=None, client="", settings="", program=support.NOMAD):
        """The agent gets none of this machine's variables. It passes those of `passed` on to its downloads."""
        self.home = pathlib.Path(self.folder, "home")
        self.home.mkdir(exist_ok=True)
        environment = {"PATH": os.environ["PATH"], "CONSUL_HTTP_ADDR": os.environ["CONSUL_HTTP_ADDR"], "HOME": self.home,
                       **(passed or {}), **(hidden or {})}
        name = f"agent{len(self.agents)}"
        self.node = self.agent(name, CONFIG.format(client=client, passed=",".join(passed or {}), artifact=settings))
        self.node.start(through=["env", "-i", *(f"{key}={value}" for key, value in environment.items())], program=program)
        self.node.answers().node_is(name, "ready")
        self.jobs = 0

    def fetch(self, artifacts):
        """Returns, by name, the contents of the destination (a text or a dictionary of files), or ("error", message)."""
        self.jobs += 1
        names, job = list(artifacts), f"job{self.jobs}"
        groups = [{"Name": f"g{index}", "RestartPolicy": {"Attempts": 0, "Mode": "fail"}, "EphemeralDisk": {"SizeMB": 10},
                   "ReschedulePolicy": {"Attempts": 0, "Unlimited": False},
                   "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/true"}, "Artifacts": [one],
                              "LogConfig": {"Disabled": True, "MaxFiles": 1, "MaxFileSizeMB": 1},
                              "Resources": {"CPU": 20, "MemoryMB": 32}}]}
                  for index, one in enumerate(artifacts.values())]
        answer = self.node.request("PUT", "/v1/jobs", {"Job": {"ID": job, "Type": "batch", "TaskGroups": groups}})
        self.assertEqual(answer.status, 200, answer.text())

        def ended():
            allocs = [alloc for alloc in self.node.allocs(job) if alloc["ClientStatus"] in ("complete", "failed")]
            return len(allocs) == len(names) and allocs
        allocs = wait_until(ended, "all downloads have ended", 10 * support.PATIENCE)
        self.events = json.dumps([alloc["TaskStates"] for alloc in allocs])
        return {names[int(alloc["TaskGroup"][1:])]: self.result_of(alloc) for alloc in allocs}

    def result_of(self, alloc):
        local = pathlib.Path(self.node.data, "alloc", alloc["ID"], "t/local")
        if alloc["ClientStatus"] == "failed":
            return "error", " ".join(event.get("DownloadError", "") for event in alloc["TaskStates"]["t"]["Events"]).strip()
        self.assertEqual(os.listdir(local), ["out"])
        out = local / "out"
        if out.is_file():
            return out.read_text()
        return {str(path.relative_to(out)): path.read_text(errors="replace") for path in out.rglob("*")
                if path.is_file() and ".hg" not in path.parts}

    def expect(self, cases):
        """`cases` has, by name, an artifact and its result. A result ("error", text) needs `text` in the message."""
        results = self.fetch({name: one for name, (one, _) in cases.items()})
        for name, (_, wanted) in cases.items():
            if isinstance(wanted, tuple) and isinstance(results[name], tuple) and wanted[1] in results[name][1]:
                results[name] = wanted
        wrong = [name for name in cases if results[name] != cases[name][1]]
        self.assertEqual({name: results[name] for name in wrong}, {name: cases[name][1] for name in wrong})

    def assert_hidden(self, *secrets):
        for secret in secrets:
            self.assertNotIn(secret, self.events + self.node.output())
