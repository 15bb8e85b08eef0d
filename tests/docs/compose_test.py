"""Types docs/jobs/compose.md on a managed cluster of three machines with Docker, against the real Redis, HAProxy and Pebble.

A visitor outside the cluster must lose no request to a release, a renewal or a drain.
"""

import io
import json
import os
import pathlib
import re
import subprocess
import sys
import tarfile

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / "e2e")]

import docker_engine  # noqa: E402
import host_network  # noqa: E402
import output  # noqa: E402
import page  # noqa: E402
import skips  # noqa: E402
import support  # noqa: E402
from https_site import HttpsSite  # noqa: E402
from rented import is_open  # noqa: E402
from support import wait_until  # noqa: E402

SHOP = "shop.example.com"
REDIS = 'redis-cli -h "$DB_HOST" -a "$DB_PASSWORD" --no-auth-warning -e'
PROGRAMS = {
    "app/web": "trap 'exit 0' TERM; httpd -f -p 8000 -h /app & wait",
    "app/migrate": f'{REDIS} set schema "migrated by $(cat /app/index.html)" && {REDIS} incr runs',
    "app/query": f"{REDIS} get ${{1:-schema}}",
    "app/cgi-bin/db": "said=$(/app/query) || echo 'Status: 500 No database'; printf '\\r\\n%s' \"$said\"",
}
# Its container prints what it was given. The values have all that HCL, the client, templates or a shell could misread.
ODD = "a'b\"c\\d ${HOME} $${NOMAD_DC} %{x} {{ y }} é\nsecond line"
ODD_FILE = """services:
  odd_one:
    image: redis:7
    restart: "no"
    user: "1234:5"
    command: [sh, -c, 'touch /data/own && printf "%s|" "$$0" "$$1" "$$PLAIN" "$$PASSWORD" &&
              cat /run/secrets/key /conf/* && redis-cli -h my_cache ping',
              "$${PLAIN} %{x} $$$${y}", "--password=${ODD}"]
    environment: {PLAIN: "a'b\\"c $${HOME} %{x}", PASSWORD: "${ODD}", a.b: c}
    secrets: [key]
    volumes: ["./conf:/conf:ro", "own:/data"]
    depends_on: [my_cache]
  my_cache:
    image: redis:7
    command: redis-server --protected-mode no
    ports: ["127.0.0.1:6379:6379"]
secrets: {key: {environment: ODD}}
volumes: {own: {}}
"""


def image(release):
    """BusyBox, this machine's Redis with its libraries, and the application."""
    packed = io.BytesIO(docker_engine.busybox_root())
    with tarfile.open(fileobj=packed, mode="a", dereference=True) as archive:
        # Debian's redis-server is a link to the first, in a package that would also start it.
        programs = ["/usr/bin/redis-check-rdb", "/usr/bin/redis-cli"]
        for path in sorted({*programs, *re.findall(r"(/\S+) \(0x", subprocess.check_output(["ldd", *programs], text=True))}):
            # The image has no ld.so.cache, which finds a newer compiler's libraries on this machine.
            inside = path if path.startswith(("/lib", "/usr/bin/")) else f"/usr/lib/{os.path.basename(path)}"
            archive.add(path, inside[1:].replace("check-rdb", "server"))
        for name, text in {"app/index.html": f"release {release}\n",
                           **{k: f"#!/bin/sh\n{v}\n" for k, v in PROGRAMS.items()}}.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(text), 0o755
            archive.addfile(entry, io.BytesIO(text.encode()))
    return packed.getvalue()


class MachineEngine(docker_engine.Engine):
    """An engine in a machine's network, with Docker's usual firewall rules and the images of the page."""

    flags = ("--iptables=true", "--ip-masq=true")

    def __init__(self, machine):
        self.through = tuple(machine.inside)
        super().__init__()

    def start_registry(self):
        pass

    def _publish(self):
        for name, release in (("redis&tag=7", 0), ("registry.example.com/shop&tag=1", 1), ("registry.example.com/shop&tag=2", 2)):
            status, answer = self.call("POST", f"/images/create?fromSrc=-&repo={name}&changes=WORKDIR%20/data", image(release))
            assert status == 200, answer


class ComposeSite(HttpsSite):
    drivers = "docker,exec"

    def machine(self, name, config=""):
        machine = super().machine(name, config)
        machine.engine = MachineEngine(machine)
        self.addCleanup(machine.engine.close)
        pathlib.Path(machine.config, "docker.hcl").write_text(
            f'plugin "docker" {{\n config {{\n endpoint = "{machine.engine.endpoint}"\n gc {{ image = false }}\n }}\n}}\n')
        return machine

    def shell(self, line, folder="site", code=0, **variables):
        """Types on the second machine, which is a follower."""
        here = pathlib.Path(self.folder, folder)
        here.mkdir(exist_ok=True)
        done = subprocess.run([*self.agents[1].inside, "sh", "-c", line], cwd=here, text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, timeout=300,
                              env={"HOME": self.agents[1].folder,
                                   "PATH": f"{os.path.dirname(support.NOMAD)}:{os.environ['PATH']}",
                                   **variables})
        self.assertEqual(done.returncode, code, f"{line}\n{done.stdout}")
        return done.stdout

    def allocations(self, job, namespace="shop"):
        return [one for one in self.first.read(f"/v1/job/{job}/allocations?namespace={namespace}")
                if one["DesiredStatus"] == "run"]


class ComposeTest(ComposeSite):
    def type_page(self):
        ids = output.Ids()
        for step in page.steps(page.ROOT / "docs/jobs/compose.md"):
            if isinstance(step, page.File):
                self.shell(f'printf %s "$TEXT" >{step.name}', TEXT=step.text)
                continue
            if step.text.startswith("curl"):
                seen = self.visitor.await_page(SHOP)
            elif step.text.startswith("RELEASE"):
                with self.visitor.browsing(SHOP, "/cgi-bin/db") as visits:
                    seen = self.shell(step.text)
                self.assertEqual((visits.failures, set(visits.pages)), ([], {"migrated by release 1", "migrated by release 2"}))
            else:
                seen = self.shell(step.text + " " + " ".join(self.ca_flags) if "ingress enable" in step.text else step.text)
            self.assertTrue(output.fits(step.shown or [""], seen, ids), f"line {step.line}: {step.text}\n{seen}")

    def state(self):
        jobs, variables = (self.first.read(f"/v1/{what}?namespace=shop") for what in ("jobs", "vars"))
        return [one["JobModifyIndex"] for one in jobs if not one["ParentID"]], [one["ModifyIndex"] for one in variables]

    def drain_a_web_server(self):
        node = next(one for one in self.allocations("web") if one["NodeID"] != self.allocations("db")[0]["NodeID"])
        with self.visitor.browsing(SHOP, "/cgi-bin/db") as visits:
            self.shell(f"nomad node drain -enable -yes {node['NodeID']}")
            wait_until(lambda: len(visits.serials) > 1, "the certificate is renewed", 120)
        self.assertEqual(visits.failures, [])
        self.assertGreater(len(visits.pages), 100)
        self.shell(f"nomad node drain -disable -yes {node['NodeID']}")

    def run_again(self):
        self.shell("sed -i s/RELEASE=1/RELEASE=2/ .env")
        before = self.state()
        self.assertEqual(self.shell("nomad job run compose.yaml").count(": unchanged"), 3)
        self.assertEqual(self.state(), before)
        self.shell("nomad system gc")
        self.assertEqual(self.shell("nomad job plan compose.yaml").count(": unchanged"), 3)
        # Only the password changes, and the database keeps its data.
        said = self.shell("nomad job run compose.yaml", DB_PASSWORD="battery-staple")
        self.assertRegex(said, "Job db: changed\nJob migrate: changed\nJob web: changed")
        self.assertEqual(self.shell("nomad job exec -namespace shop web /app/query runs").split()[-1], "3")
        for job in ("db", "migrate", "web"):
            stored = [self.first.read(f"/v1/job/{job}/{what}namespace=shop") for what in ("versions?", "submission?version=0&")]
            self.assertNotRegex(json.dumps(stored), "correct-horse|battery-staple")

    def take_the_name(self):
        service = {"image": "redis:7", "command": "redis-server", "labels": {"ingress.host": SHOP}}
        self.shell('echo "$TEXT" >a.yaml', "rival", TEXT=json.dumps({"services": {"db": service}}))
        self.assertIn("is deployed, but has the problems above", self.shell("nomad job run a.yaml", "rival", 1))
        self.assertEqual(self.visitor.await_page(SHOP), "release 2\n")

    def run_odd_project(self):
        self.shell('printf %s "$TEXT" >compose.yaml', "odd", TEXT=ODD_FILE)
        self.shell('mkdir conf; printf "{{ a }}\\n" >conf/a; printf "b\\r\\n" >conf/b; : >conf/c', "odd")
        self.shell("nomad job run compose.yaml", "odd", ODD=ODD)
        logs = f"nomad alloc logs -namespace odd {self.allocations('odd_one', 'odd')[0]['ID']}"
        wait_until(lambda: "PONG" in self.shell(logs), "the last line is copied from the engine")
        self.assertEqual(self.shell(logs).split("|"), [
            "${PLAIN} %{x} $${y}", f"--password={ODD}", "a'b\"c ${HOME} %{x}", ODD, ODD + "{{ a }}\nb\nPONG\n"])
        port = self.first.read("/v1/service/my-cache?namespace=odd")[0]["Port"]
        self.assertEqual([is_open(one.public, number) for one in self.agents for number in (port, 6379)], [False] * 6)

        other = self.shell("cp -r ../odd .; cd odd; nomad job run compose.yaml", "elsewhere", 1, ODD=ODD)
        self.assertIn("belongs to the project odd", other)
        self.shell("echo 'services: {db: {image: \"redis:7\", command: \"false\", restart: \"no\"}}' >one.yaml", "odd")
        said = self.shell("nomad job run one.yaml", "odd", 2)
        self.assertIn("Job my_cache is no longer in the project", said)
        self.assertIn("Volume odd_own is not in use", said)
        self.assertIn("Job db: runs again", self.shell("nomad job run one.yaml", "odd", 2))
        self.assertIn("job stop -purge", self.shell("sed s/no/always/ one.yaml >two.yaml; nomad job run two.yaml", "odd", 1))
        self.shell("nomad job convert one.yaml >/dev/null && nomad job run -detach jobs/db.nomad.hcl", "odd")
        self.assertIn("was not run from this project", self.shell("nomad job run one.yaml", "odd", 1))

    def test_the_guide(self):
        self.form(3)
        self.start_ca(lifetime=45)
        self.type_page()
        self.drain_a_web_server()
        wait_until(lambda: "No problems" in self.first.problems(), "there are no problems")
        self.run_again()
        self.take_the_name()
        self.run_odd_project()


if __name__ == "__main__":
    if missing := docker_engine.missing():
        skips.skip_all(missing)
    host_network.own_host()
    skips.main()
