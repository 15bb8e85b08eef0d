"""Regression tests for past job, artifact, template and migration vulnerabilities in HashiCorp's Nomad."""

from __future__ import annotations

import subprocess
import threading
import unittest
from pathlib import Path
from typing import Any

import advisories
import support
from advisories import block
from support import wait_until

DOWNLOAD_FAILED = "Failed Artifact Download"


class TasksTest(advisories.TestCase):
    def outside(self, name: str) -> Path:
        """Creates a world-writable folder outside all allocation directories, containing the file `secret`."""
        folder = self.folder / name
        folder.mkdir()
        folder.chmod(0o777)
        (folder / "secret").write_text("planted-file")
        return folder

    def assert_untouched(self, outside: Path) -> None:
        self.assertEqual({path.name: path.read_text() for path in outside.iterdir()}, {"secret": "planted-file"})

    def assert_not_copied(self, alloc: dict[str, Any]) -> None:
        for path in self.task_folder(alloc).rglob("*"):
            self.assertFalse(path.is_file() and not path.is_symlink() and b"planted-file" in path.read_bytes(), path)

    def test_task_cannot_be_named_alloc(self) -> None:
        code, _, errors = self.server.nomad("job", "run", "-detach", "-", stdin=support.job("named").replace('"main"', '"alloc"'))
        self.assertEqual(code, 1)
        self.assertIn('Task cannot be named "alloc"', errors)

    def test_mesh_gateway_without_a_proxy_stops_no_server(self) -> None:
        service = 'network {\nmode = "bridge"\n}\nservice {\nname = "mesh"\nconnect {\ngateway {\nmesh {}\n}\n}\n}'
        job = self.put("/v1/jobs/parse", {"JobHCL": support.job("mesh", count=0, group=service)})
        for path in ("/v1/validate/job", "/v1/job/mesh/plan", "/v1/jobs"):
            self.server.request("PUT", path, {"Job": job})
            self.assertEqual(self.server.get("/v1/agent/health").status, 200)

    def test_old_version_with_a_spread_is_replaced_beside_a_canary_without_one(self) -> None:
        update = 'update {\ncanary = 1\nmin_healthy_time = "10ms"\n}\n'
        old = self.running("spread", more=update + block("spread", attribute="${node.unique.name}"))
        wait_until(lambda: self.server.read("/v1/job/spread/deployment")["Status"] == "successful", "version 0 is deployed")
        self.submit("spread", more=update, script="exec sleep 3601")
        self.server.running("spread", 2)
        self.put(f"/v1/allocation/{old['ID']}/stop", {})
        wait_until(lambda: old["ID"] not in [one["ID"] for one in self.server.running("spread", 2)], "it is replaced")
        self.assertEqual(sorted(one["JobVersion"] for one in self.server.running("spread", 2)), [0, 1])

    def test_disabled_raw_exec_starts_no_task(self) -> None:
        client, starts = self.start_client("disabled", pool="disabled"), self.folder / "starts"
        alloc = self.running("placed", more='node_pool = "disabled"', script=f"echo >>{starts}; echo pid $$; exec sleep 3600")
        task = self.server.task_process(alloc)
        client.crash()
        task.kill()
        config = Path(client.config)
        config.write_text(config.read_text().replace("config {\n    enabled = true", "config {\n    enabled = false"))
        client.start()
        wait_until(lambda: self.server.allocs("placed", "failed") or starts.read_text() != "\n", "the allocation fails")
        self.assertEqual(starts.read_text(), "\n", "the client has started the task again")
        self.submit("unplaced", more='node_pool = "disabled"')
        wait_until(lambda: "missing drivers" in self.server.get("/v1/job/unplaced/evaluations").text(), "it is not placed")

    def test_volume_plugin_outside_the_plugin_folder_is_not_run(self) -> None:
        program, ran = self.folder / "program", self.folder / "program-ran"
        program.write_text(f"#!/bin/sh\ntouch {ran}\n")
        program.chmod(0o755)
        Path(self.client.data, "host_volume_plugins").mkdir(exist_ok=True)
        for plugin in ("../../../program", str(program)):
            # Set the node ID, so that the server skips its search for a node that has the plugin.
            volume = {"Name": "escapes", "PluginID": plugin, "NodeID": self.server.nodes()["client"]["ID"]}
            self.assertNotEqual(self.server.request("PUT", "/v1/volume/host/create", {"Volume": volume}).status, 200)
        self.assertFalse(ran.exists())

    def test_credentials_of_the_agent_reach_no_task_and_no_template(self) -> None:
        data = "".join(f'{{{{ env "{name}" }}}}' for name in ("SHARED", *advisories.PRIVATE_VARIABLES))
        alloc = self.running("environment", script="env; echo end; exec sleep 3600",
                             task=block("template", destination="local/out", data=data))
        seen = wait_until(lambda: (text := self.server.logs(alloc)).endswith("end\n") and text, "the task prints it")
        self.assertIn("SHARED=shared", seen)
        self.assertNotIn("planted", seen + (self.task_folder(alloc) / "local/out").read_text())

    def test_sprig_reads_no_environment_and_resolves_no_name(self) -> None:
        for function, argument in (("env", "SHARED"), ("expandenv", "$SHARED"), ("getHostByName", "localhost")):
            data = f'{{{{ sprig_{function} "{argument}" }}}}'
            self.submit(function, task=block("template", destination="local/out", data=data))
            self.task_reports(function, f'function "sprig_{function}" not defined')

    def test_templates_run_no_programs_and_read_no_host_files(self) -> None:
        outside = self.outside("of-functions")
        for name, call, why in (("plugin", f'plugin "touch" "{outside}/ran"', "function is disabled"),
                                ("file", f'file "../../../../../{outside.name}/secret"', "outside of sandbox")):
            self.submit(name, task=block("template", destination="local/out", data="{{ " + call + " }}"))
            self.assert_not_copied(self.task_reports(name, why))
        self.assert_untouched(outside)

    def test_interpolated_paths_stay_in_the_allocation(self) -> None:
        outside = self.outside("of-paths")
        (self.served / "text").write_text("text")
        for name, task in {
            "artifact-destination": block("artifact", source=f"{self.url}/text", destination="${WAY}"),
            "template-destination": block("template", data="text", destination="${WAY}/text"),
            "template-source": block("template", source="${WAY}/secret", destination="local/out"),
        }.items():
            with self.subTest(name):
                self.submit(name, task=task + block("env", WAY=f"../../../../../{outside.name}"))
                self.assert_not_copied(self.task_reports(name, "outside the allocation" if "artifact" in name else "escapes"))
                self.assert_untouched(outside)

    def test_git_source_is_not_taken_for_an_option(self) -> None:
        self.submit("option", task=block("artifact", source="git::--upload-pack=false"))
        self.task_reports("option", "invalid source")

    def test_subfolder_of_a_repository_is_not_reached_by_a_link(self) -> None:
        outside, work = self.outside("of-git"), self.served / "work"
        (work / "holds").mkdir(parents=True)
        (work / "plain").mkdir()
        (work / "plain/file").write_text("text")
        (work / "link").symlink_to(outside)
        (work / "holds/link").symlink_to(outside / "secret")
        for words in (["init"], ["add", "."], ["commit", "-m", "links"], ["clone", "--bare", ".", "../links.git"],
                      ["-C", "../links.git", "update-server-info"]):
            subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *words], cwd=work,
                           check=True, capture_output=True)
        for folder, event in (("link", DOWNLOAD_FAILED), ("holds", "Task started")):
            self.submit(f"git-{folder}", task=block("artifact", source=f"git::{self.url}/links.git//{folder}"))
            alloc = self.task_reports(f"git-{folder}", event)
            self.assertNotIn("git exited", str(alloc["TaskStates"]), "the clone itself must succeed")
            self.assert_not_copied(alloc)

    def test_web_server_cannot_turn_a_download_to_a_host_file(self) -> None:
        target = f"file://{self.outside('of-redirects')}/secret"
        self.routes["/redirect"] = lambda request: request.answer(b"", 302, {"Location": target})
        self.routes["/header"] = lambda request: request.answer(b"text", 200, {"X-Terraform-Get": target})
        self.submit("redirect", task=block("artifact", source=f"{self.url}/redirect"))
        self.assert_not_copied(self.task_reports("redirect", DOWNLOAD_FAILED))
        self.assert_not_copied(self.running("header", task=block("artifact", source=f"{self.url}/header")))

    def test_concurrent_downloads_are_not_mixed_up(self) -> None:
        names, together = [f"download-{number}" for number in range(4)], threading.Barrier(4)

        def echo(request: advisories.Handler) -> None:
            together.wait(support.PATIENCE)
            request.answer(request.headers["X-Job"].encode())
        self.routes["/echo"] = echo
        for name in names:
            self.submit(name, task=f'artifact {{\nsource = "{self.url}/echo"\nheaders {{\nX-Job = "{name}"\n}}\n}}')
        for name in names:
            self.assertEqual((self.task_folder(self.server.running(name)[0]) / "local/echo").read_text(), name)

    def test_crashed_download_does_not_end_the_client(self) -> None:
        asked, released = threading.Event(), threading.Event()
        self.addCleanup(released.set)
        self.routes["/held"] = lambda _: (asked.set(), released.wait())
        client = self.start_client("downloads", pool="downloads")
        self.submit("crash", more='node_pool = "downloads"', task=block("artifact", source=f"{self.url}/held"))
        self.assertTrue(asked.wait(support.PATIENCE))
        # This client runs no task, so its only child process is the artifact downloader.
        child, = (pid for file in Path(f"/proc/{client.process.pid}/task").glob("*/children") for pid in file.read_text().split())
        support.Process(child).kill()
        self.task_reports("crash", DOWNLOAD_FAILED)
        self.assertTrue(client.runs())


if __name__ == "__main__":
    unittest.main()
