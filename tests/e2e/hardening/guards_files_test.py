"""A job can access only the host files, users, drivers and variables that its client allows."""

from __future__ import annotations

import os
import shutil
import stat
import subprocess
import tarfile
from pathlib import Path
from typing import Any

import advisories
import namespaces
import skips
import support
from support import wait_until

RESTRICTED = """
client {
  enabled   = true
  node_pool = "restricted"
  servers   = ["127.0.0.1:%(rpc)d"]
  options = {
    "user.denylist"   = "daemon, bin"
    "driver.denylist" = "raw_exec"
  }
  chroot_env {
    "/bin"    = "/bin"
    "/lib"    = "/lib"
    "/lib64"  = "/lib64"
    "/usr"    = "/usr"
    "%(etc)s" = "/etc"

    "%(folder)s/single" = "/opt/single"
    "%(folder)s/link"   = "/opt/link"
  }
}
"""

READS_ETC = """
cat /etc/ordinary /etc/tls/certificate
cat /etc/key /etc/tls/key /etc/closed/key
chmod 777 /etc/key /etc/tls/key /etc/closed /etc/closed/key
cat /etc/key /etc/tls/key /etc/closed/key
ln /etc/key /etc/linked; mv /etc/tls/key /etc/moved; cat /etc/linked /etc/moved
echo written >/etc/own && cat /etc/own
echo appended >>/etc/ordinary && tail -n 1 /etc/ordinary
true
"""


def task(name: str, script: str, driver: str = "raw_exec", **fields: Any) -> dict[str, Any]:
    return {"Name": name, "Driver": driver, "Config": {"command": "/bin/sh", "args": ["-c", script]},
            "Resources": {"CPU": 20, "MemoryMB": 32}, "LogConfig": {"MaxFiles": 1, "MaxFileSizeMB": 1}, **fields}


class FilesTest(advisories.TestCase):
    @classmethod
    def agent(cls, name: str, config: str) -> support.Agent:
        # Use the loopback interface, which is the only interface in the test's network namespace.
        return super().agent(name, config.replace("client {", 'client {\n  network_interface = "lo"'))

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.etc = cls.folder / "etc"
        for name, mode in (("", 0o755), ("tls", 0o755), ("closed", 0o700)):
            (cls.etc / name).mkdir()
            (cls.etc / name).chmod(mode)
        for name, text, mode in (("ordinary", "ordinary", 0o644), ("tls/certificate", "certificate", 0o644),
                                 ("key", "planted", 0o600), ("tls/key", "planted", 0o640), ("closed/key", "planted", 0o644)):
            (cls.etc / name).write_text(text + "\n")
            (cls.etc / name).chmod(mode)
        shutil.copy("/etc/passwd", cls.etc)
        (cls.folder / "single").write_text("single\n")
        (cls.folder / "single").chmod(0o644)
        (cls.folder / "link").symlink_to("single")
        settings = RESTRICTED % {"rpc": cls.server.rpc, "etc": cls.etc, "folder": cls.folder}
        cls.agent("restricted", advisories.ACL + settings).start()
        cls.server.node_is("restricted", "ready")

    def register(self, name: str, *tasks: dict[str, Any], pool: str = "default", **group: Any) -> None:
        """Registers a batch job with restarts and rescheduling disabled."""
        self.put("/v1/jobs", {"Job": {"ID": name, "Type": "batch", "NodePool": pool, "TaskGroups": [{
            "Name": "work", "Tasks": tasks, "RestartPolicy": {"Attempts": 0, "Mode": "fail"},
            "ReschedulePolicy": {"Attempts": 0, "Unlimited": False}, "EphemeralDisk": {"SizeMB": 10}, **group}]}})

    def ended(self, name: str) -> dict[str, Any]:
        return wait_until(lambda: self.server.allocs(name, "complete") + self.server.allocs(name, "failed"), f"{name} ends")[0]

    def output_of(self, name: str) -> str:
        alloc = self.ended(name)
        self.assertEqual(alloc["ClientStatus"], "complete", alloc["TaskStates"])
        return self.server.logs(alloc)

    def archive_of_link(self, name: str, target: str) -> dict[str, str]:
        """Returns an artifact that unpacks one symlink into the task directory."""
        link = tarfile.TarInfo(name)
        link.type, link.linkname = tarfile.SYMTYPE, target
        with tarfile.open(self.served / f"{name}.tgz", "w:gz") as archive:
            archive.addfile(link)
        return {"GetterSource": f"{self.url}/{name}.tgz", "RelativeDest": "."}

    def test_artifact_links_do_not_add_up(self) -> None:
        secret = Path(self.client.folder, "secret")
        secret.write_text("planted\n")
        secret.chmod(0o600)
        # Neither symlink escapes the task directory alone. Together they make the task's resolv.conf point to the host
        # file `secret`, which must not be mounted.
        links = [self.archive_of_link("n", "."), self.archive_of_link("resolv.conf", "n/n/n/n/../../../../secret")]
        for name, artifacts in (("links-forward", links), ("links-backward", links[::-1])):
            with self.subTest(name):
                self.register(name, task("main", "cat /etc/resolv.conf", "exec", Artifacts=artifacts),
                              Networks=[{"DNS": {"Servers": ["127.0.0.1"]}}])
                output = self.output_of(name)
                self.assertIn("nameserver 127.0.0.1\n", output)
                self.assertNotIn("planted", output)
                self.assertEqual(secret.read_text(), "planted\n")

    def test_setuid_program_of_a_task_makes_no_user_of_the_host_root(self) -> None:
        maker = task("maker", "install -m 4755 /usr/bin/id /alloc/data/id", "exec", User="root",
                     Lifecycle={"Hook": "prestart"})
        self.register("setuid", maker, task("main", "$NOMAD_ALLOC_DIR/data/id -un", User="daemon"))
        for folder in (self.folder, self.client.folder):
            Path(folder).chmod(0o711)
        alloc = self.ended("setuid")
        self.assertEqual(self.server.logs(alloc, "-task", "main"), "daemon\n")
        other = subprocess.run(["ls", self.task_folder(alloc)], user=12345, group=12345, extra_groups=[],
                               capture_output=True, text=True, check=False)
        self.assertIn("Permission denied", other.stderr)

    def test_template_makes_no_setuid_file(self) -> None:
        for mode in ("0755", "4755", "2755"):
            template = {"EmbeddedTmpl": "text", "DestPath": "local/out", "Perms": mode}
            self.register(f"mode-{mode}", task("main", "true", User="nobody", Templates=[template]))
        self.assertEqual(stat.filemode((self.task_folder(self.ended("mode-0755")) / "local/out").stat().st_mode), "-rwxr-xr-x")
        for name in ("mode-4755", "mode-2755"):
            alloc = self.ended(name)
            self.assertEqual(list((self.task_folder(alloc) / "local").iterdir()), [])
            self.assertIn("a template cannot be a setuid or setgid file", str(alloc["TaskStates"]))

    def test_template_does_not_read_a_sibling_by_a_link(self) -> None:
        first = task("first", "echo planted >secrets/own; echo shared >../alloc/plain; ln -s plain ../alloc/inside; "
                              "ln -s ../first/secrets/own ../alloc/outside", Lifecycle={"Hook": "prestart"})
        for link in ("inside", "outside"):
            template = {"EmbeddedTmpl": '{{ file (print (env "NOMAD_ALLOC_DIR") "/%s") }}' % link, "DestPath": "local/out"}
            self.register(link, first, task("main", "true", Templates=[template]))
        self.assertEqual((self.task_folder(self.ended("inside")) / "local/out").read_text(), "shared\n")
        # The client treats a file that it may not read as missing.
        alloc = self.task_reports("outside", "Missing: file(")
        self.assertEqual((self.task_folder(alloc).parent / "alloc/outside").read_text(), "planted\n")
        self.assertFalse((self.task_folder(alloc) / "local/out").exists())

    def test_collection_stays_out_of_mounts(self) -> None:
        # One mounted folder is on another file system. The other has the same device number as the allocation
        # directory.
        shares = {"other": Path("/run/share"), "same": self.folder / "share"}
        for share in shares.values():
            share.mkdir()
            (share / "photo").write_text("precious")
        mounts = " && ".join(f"mkdir local/{name} && mount --bind {share} local/{name}" for name, share in shares.items())
        self.register("mounts", task("main", f"echo >local/own && echo >../alloc/own && {mounts}"))
        alloc = self.ended("mounts")
        self.assertEqual(alloc["ClientStatus"], "complete")
        folder = self.task_folder(alloc)
        self.assertEqual([(folder / "local" / name / "photo").read_text() for name in shares], ["precious"] * 2)

        def is_collected() -> bool:
            self.server.get(f"/v1/client/allocation/{alloc['ID']}/gc")
            return {path.name for path in folder.parent.rglob("*") if not path.is_dir()} <= {"photo"}
        wait_until(is_collected, "the allocation's own files are deleted")
        for share in shares.values():
            self.assertEqual([path.read_text() for path in share.iterdir()], ["precious"], share)

    def test_exec_task_does_not_read_root_only_files(self) -> None:
        def on_the_host() -> dict[Path, Any]:
            return {path: (path.stat().st_mode, path.is_file() and path.read_text()) for path in self.etc.rglob("*")}
        before = on_the_host()
        for user in ("nobody", "root"):
            with self.subTest(user):
                self.register(f"etc-{user}", task("main", READS_ETC, "exec", User=user), pool="restricted")
                output = self.output_of(f"etc-{user}")
                self.assertEqual(output, "ordinary\ncertificate\nwritten\nappended\n")
        self.assertEqual(on_the_host(), before)

    def test_chroot_env_takes_a_link_to_a_single_file(self) -> None:
        self.register("link", task("main", "cat /opt/link", "exec"), pool="restricted")
        self.assertEqual(self.output_of("link"), "single\n")

    def test_line_break_in_work_dir_stays_text(self) -> None:
        # In a task's record file, the line `limits PATH` names the cgroup that `alloc exec` joins. A line break in
        # work_dir must not inject such a line.
        procs = self.folder / "no-cgroup/cgroup.procs"
        procs.parent.mkdir()
        procs.touch()
        work_dir = f"/local/x\nlimits {procs.parent}"
        main = task("main", "exec sleep 3600", "exec", Templates=[{"EmbeddedTmpl": "text", "DestPath": work_dir[1:] + "/file"}])
        main["Config"]["work_dir"] = work_dir
        self.register("line-break", main)
        alloc, = self.server.running("line-break")

        def check() -> None:
            answer = wait_until(lambda: (done := self.server.nomad("alloc", "exec", alloc["ID"], "/bin/pwd", stdin=""))[0] == 0
                                and done[1] or procs.read_text(), "a command runs in the task")
            self.assertEqual(procs.read_text(), "")
            self.assertEqual(answer, work_dir + "\n")
        check()
        self.client.crash()
        self.client.start().answers()
        check()
        self.ok("job", "stop", "-detach", "line-break")
        events = self.server.in_state("line-break", "complete")[0]["TaskStates"]["main"]["Events"]
        self.assertEqual([event["Type"] for event in events].count("Started"), 1)
        self.assertEqual(procs.read_text(), "")

    def test_user_denylist(self) -> None:
        for user in ("bin", "nobody"):
            self.register(f"as-{user}", task("main", "id -un", "exec", User=user), pool="restricted")
        self.assertEqual(self.output_of("as-nobody"), "nobody\n")
        events = self.ended("as-bin")["TaskStates"]["main"]["Events"]
        self.assertNotIn("Started", [event["Type"] for event in events])
        self.assertIn('running as user "bin" is disallowed', str(events))

    def test_denied_host_uids_cover_a_task_without_a_user(self) -> None:
        client = self.agent("uids", advisories.ACL + f"""
client {{
  enabled   = true
  node_pool = "uids"
  servers   = ["127.0.0.1:{self.server.rpc}"]
}}
""")
        config = Path(client.config)
        config.write_text(config.read_text().replace("  config {\n", f'  config {{\ndenied_host_uids = "{os.geteuid()}"\n', 1))
        client.start()
        self.server.node_is("uids", "ready")
        self.register("as-agent", task("main", "true"), pool="uids")
        self.assertIn(f"running as uid {os.geteuid()} is disallowed", str(self.ended("as-agent")["TaskStates"]))

    def test_env_denylist(self) -> None:
        client = self.agent("variables", advisories.ACL + f"""
client {{
  enabled   = true
  node_pool = "variables"
  servers   = ["127.0.0.1:{self.server.rpc}"]
  options   = {{ "env.denylist" = "DENIED, ALSO_DENIED" }}
}}
""")
        client.start(through=["env", "SHARED=shared", "DENIED=planted", "ALSO_DENIED=planted"])
        self.server.node_is("variables", "ready")
        template = {"EmbeddedTmpl": '{{ env "DENIED" }}{{ env "ALSO_DENIED" }}', "DestPath": "local/out"}
        self.register("variables", task("main", "env; cat local/out", Templates=[template]), pool="variables")
        output = self.output_of("variables")
        self.assertIn("SHARED=shared", output)
        self.assertNotIn("planted", output)

    def test_driver_denylist(self) -> None:
        # Every agent in this test enables raw_exec, so only the denylist can disable the driver.
        attributes = self.server.read(f"/v1/node/{self.server.nodes()['restricted']['ID']}")["Attributes"]
        self.assertNotIn("driver.raw_exec", attributes)
        self.register("denied-driver", task("main", "true"), pool="restricted")
        wait_until(lambda: "missing drivers" in self.server.get("/v1/job/denied-driver/evaluations").text(), "it is not placed")
        self.assertEqual(self.server.allocs("denied-driver"), [])


if __name__ == "__main__":
    namespaces.isolate_or_skip()
    skips.main()
