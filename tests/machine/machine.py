"""Provides an emulated machine that installs the Debian package under test, and the jobs that the machine tests run."""

from __future__ import annotations

import dataclasses
import http.client
import json
import pathlib
import sys
import unittest
from typing import Any

from guest import HERE, Guest, GuestError, wait_until

sys.path.append(str(HERE.parent / "e2e"))

import namespaces  # noqa: E402
from debian_package import make_package  # noqa: E402

ROOT = HERE.parents[1]
IMAGE = "localhost/box:1"
ALLOCS = "/var/lib/nomad/alloc"
SLICE = "/sys/fs/cgroup/nomad.slice"
SETTINGS = f"""
addresses {{ http = "0.0.0.0" }}
disable_update_check = true
server {{ heartbeat_grace = "10m" }} # a slow machine is not a lost one
client {{
  cpu_total_compute = 8000
  chroot_env {{ "/usr/bin/busybox" = "/usr/bin/busybox" }}
  options = {{ "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }}
}}
plugin "docker" {{
  config {{
    infra_image = "{IMAGE}"
    gc {{ image = false }}
  }}
}}
plugin "nomad-driver-podman" {{}}
"""
MAKE_IMAGE = f"""
mkdir -p /tmp/box/usr/bin /tmp/box/bin /tmp/box/tmp
cp /usr/bin/busybox /tmp/box/usr/bin
for name in sh sleep; do ln -sf /usr/bin/busybox /tmp/box/bin/$name; done
tar -C /tmp/box -c . | $engine import -c 'CMD ["/bin/sh", "-c", "trap exit TERM; sleep 99999 & wait"]' - {IMAGE}
"""
FOR_EVER = "sleep 99999 & wait"
# The template builds the secret at run time. The job is stored on disk, so it must not contain the secret's text.
SECRET_TEXT = "hunter2"
SECRET = 'template {\n data = "hunter{{ add 1 1 }}"\n destination = "secrets/key"\n}\nresources { memory = 32 }'


@dataclasses.dataclass
class Job:
    """A job with one task of the same name, which runs a shell command."""
    name: str
    driver: str
    command: str = FOR_EVER
    task: str = "resources { memory = 32 }"
    group: str = 'restart { delay = "1s" }'
    type: str = "service"

    def text(self) -> str:
        image = f'image = "{IMAGE}"' if self.driver in ("docker", "podman") else ""
        command = json.dumps(self.command).replace("${", "$${")
        return f"""job "{self.name}" {{
  type = "{self.type}"
  group "g" {{
    {self.group}
    task "{self.name}" {{
      driver = "{self.driver}"
      config {{
        {image}
        command = "/usr/bin/busybox"
        args    = ["sh", "-c", {command}]
      }}
      {self.task}
    }}
  }}
}}
"""


def graceful(name: str, driver: str) -> Job:
    """Returns a batch job that never finishes, must not be restarted, and exits with 0 some time after its kill
    signal."""
    note = "echo >>$NOMAD_TASK_DIR/notes"
    return Job(name, driver, f"trap 'sleep 2; {note} stopped; sync; exit 0' USR1; {note} began; {FOR_EVER}", type="batch",
               task='kill_signal = "SIGUSR1"\nkill_timeout = "20s"\n' + SECRET,
               group='restart {\n attempts = 0\n delay = "1s"\n}')


def web(name: str, driver: str, port: int) -> Job:
    """Returns a service job with a group network, which responds with "hello" on the given host port."""
    return Job(name, driver, "trap exit TERM INT; cd $NOMAD_TASK_DIR; busybox httpd -f -p 8080 & wait",
               task='template {\n data = "hello"\n destination = "local/index.html"\n}\n' + SECRET,
               group='restart { delay = "1s" }\n'
                     f'network {{\n mode = "bridge"\n port "http" {{\n static = {port}\n to = 8080\n}}\n}}')


class Machine(Guest):
    def install(self) -> None:
        """Installs the package with its default configuration and the test settings. Does not start the agent."""
        self.await_boot()
        # The full path selects Debian's dpkg. The guest's BusyBox shell prefers its own, which cannot read `python3:any`.
        self.run("/usr/bin/dpkg -i /payload/nomad.deb; sed -i 's/enabled = false/enabled = true/' /etc/nomad.d/client.hcl")
        self.write("/etc/nomad.d/tests.hcl", SETTINGS)

    def add_engine(self, engine: str) -> None:
        unit = "docker" if engine == "docker" else "podman.socket"
        self.run(f"systemctl enable --quiet --now {unit}; engine={engine}; {MAKE_IMAGE}")

    def api(self, path: str, body: object = None, method: str = "") -> Any:
        """Sends an API request and returns the parsed JSON response. Returns None unless the agent responds with status
        200."""
        connection = http.client.HTTPConnection("127.0.0.1", self.api_port, timeout=120)
        try:
            connection.request(method or ("GET" if body is None else "POST"), "/v1/" + path,
                               None if body is None else json.dumps(body))
            answer = connection.getresponse()
            return json.loads(answer.read() or "{}") if answer.status == 200 else None
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()

    def await_node(self, *drivers: str) -> None:
        def is_ready() -> bool:
            return any(node["Status"] == "ready" and all(node["Drivers"].get(name, {}).get("Healthy") for name in drivers)
                       for node in self.api("nodes") or [])
        wait_until(is_ready, lambda: "the node is ready:\n" + self.journal())

    def journal(self) -> str:
        return self.run("journalctl -q -b -n 40 -o cat -u nomad")

    def submit(self, *jobs: Job) -> None:
        for job in jobs:
            parsed = self.api("jobs/parse", {"JobHCL": job.text(), "Canonicalize": True})
            if parsed is None or self.api("jobs", {"Job": parsed}) is None:
                raise GuestError(f"the agent has refused:\n{job.text()}")

    def start(self, *jobs: Job) -> None:
        self.submit(*jobs)
        for job in jobs:
            self.await_status(job.name, "running")

    def stop(self, *names: str) -> None:
        for name in names:
            self.api(f"job/{name}", method="DELETE")
        for name in names:
            self.await_status(name, "complete", "failed")

    def alloc(self, job: str) -> Any:
        """Returns the job's newest allocation, or an empty dict if there is none."""
        return max(self.api(f"job/{job}/allocations") or [{}], key=lambda one: one.get("CreateIndex", 0))

    def task(self, job: str) -> Any:
        return (self.alloc(job).get("TaskStates") or {}).get(job, {"State": "", "Events": [], "Restarts": 0})

    def events(self, job: str) -> list[str]:
        return [f"{event['Type']}: {event['DisplayMessage']}" for event in self.task(job)["Events"]]

    def await_status(self, job: str, *wanted: str) -> None:
        """Waits until the job's allocation has a status in `wanted`. Fails immediately if it reaches another terminal
        status."""
        def has_status() -> bool:
            status = self.alloc(job).get("ClientStatus")
            if status not in wanted and status in ("complete", "failed", "lost"):
                raise GuestError(f"{job} is {status}: {self.events(job)}")
            return status in wanted
        wait_until(has_status, lambda: f"{job} is {wanted[0]}: {self.events(job)}")

    def folder(self, job: str) -> str:
        return f"{ALLOCS}/{self.alloc(job)['ID']}"

    def output(self, job: str) -> str:
        return self.attempt(f"cat {self.folder(job)}/alloc/logs/{job}.stdout.0")[1]

    def notes(self, job: str) -> list[str]:
        """Returns the entries that the task has appended to `notes` in its NOMAD_TASK_DIR."""
        return self.run(f"cat {self.folder(job)}/{job}/local/notes 2>/dev/null || true").split()

    def await_run(self, job: str, run: int) -> list[str]:
        """Waits until a graceful() job has started `run` times, and returns its notes."""
        def has_begun() -> list[str] | None:
            self.await_status(job, "running", "pending")
            notes = self.notes(job)
            return notes if notes.count("began") >= run else None
        return wait_until(has_begun, lambda: f"{job} begins run {run}: {self.events(job)}")

    def secret(self, job: str) -> list[str]:
        """Returns the file system type of the secrets directory, and the contents of SECRET's file."""
        folder = f"{self.folder(job)}/{job}/secrets"
        return self.run(f"stat -f -c %T {folder}; cat {folder}/key").split()

    def answers(self, port: int) -> bool:
        return self.attempt(f"wget -q -T 5 -O - http://10.0.2.15:{port}/")[1] == "hello"

    def cgroup(self, job: str) -> str:
        """Returns the cgroup directory of the job's task, for any driver, or an empty string if the task has no
        process."""
        marker = f"NOMAD_ALLOC_NAME={job}.g"
        found = self.run(f"for file in $(grep -ls {marker} /proc/[0-9]*/environ); do cat ${{file%environ}}cgroup; break; done")
        return found and "/sys/fs/cgroup" + found.removeprefix("0::")

    def limits(self, job: str) -> dict[str, str]:
        """Reads the limits from the kernel. Podman's runtime puts a container in a child of the cgroup that has the
        limits."""
        files = ("memory.max", "cpu.weight", "cpuset.cpus.effective")
        group = self.cgroup(job).removesuffix("/container")
        values = self.run(f"cd '{group}'; for file in {' '.join(files)}; do cat $file 2>/dev/null || echo none; done")
        return dict(zip(files, values.split()))


@unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)
class TestCase(unittest.TestCase):
    """The cases of a class share one guest, because a boot takes a minute. They run in the order of their names."""

    machine: Machine
    machine_type = Machine
    files: dict[str, pathlib.Path] = {}

    @classmethod
    def setUpClass(cls) -> None:
        cls.machine = cls.machine_type({"nomad.deb": make_package(), **cls.files})
        cls.addClassCleanup(cls.machine.close)
        cls.machine.install()
