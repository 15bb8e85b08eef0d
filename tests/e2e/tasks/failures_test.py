"""Tests task failures: an event names the cause, the restart policy applies, and the agent keeps working."""

from __future__ import annotations

import http.server
import io
import os
import re
import socket
import subprocess
import tarfile
import threading
import unittest
from typing import Any

import docker_engine
import skips
import support
from support import wait_until

SERVER = "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n"


def archive(size: int, random: bool) -> bytes:
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w:gz", compresslevel=1) as tar:
        entry = tarfile.TarInfo("release")
        entry.size = size
        tar.addfile(entry, io.BytesIO(os.urandom(size) if random else bytes(size)))
    return out.getvalue()


class FailuresTest(support.TestCase):
    engine: docker_engine.Engine

    @classmethod
    def setUpClass(cls) -> None:
        if docker_engine.missing():
            raise unittest.SkipTest(docker_engine.missing())
        cls.engine = docker_engine.Engine()
        cls.addClassCleanup(cls.engine.close)

    def serve(self, files: dict[str, bytes]) -> str:
        class Files(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = files[self.path]
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                try:
                    self.wfile.write(body)
                except OSError:
                    pass  # the client disconnected

            def log_message(self, format: str, *args: Any) -> None:  # pylint: disable=redefined-builtin
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Files)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}"

    def started(self, client: str = "", docker: str = "") -> Any:
        agent = self.combined_agent("one", SERVER + f"""
client {{
  enabled           = true
  network_interface = "lo"
  {client}
}}
plugin "docker" {{
  config {{
    endpoint = "{self.engine.endpoint}"
    {docker}
  }}
}}
""")
        node = agent.node_is("one", "ready")["ID"]
        wait_until(lambda: agent.read(f"/v1/node/{node}")["Drivers"]["docker"]["Healthy"], "the driver is healthy")
        return agent

    def fails(self, agent: Any, name: str, task: str, pattern: str, group: str = "", restarts: int = 1) -> None:
        """Asserts that the job fails after `restarts` restarts, each with an event for the cause, and that another job
        runs."""
        self.run_job(agent, name, f"""
job "{name}" {{
  type = "batch"
  group "g" {{
    restart {{
      attempts = {restarts}
      delay    = "100ms"
      mode     = "fail"
    }}
    reschedule {{
      attempts  = 0
      unlimited = false
    }}
    {group}
    task "t" {{
      {task}
      resources {{
        cpu    = 20
        memory = 20
      }}
    }}
  }}
}}
""")
        alloc, = agent.in_state(name, "failed")
        state = self.task_state(agent, alloc, "t")
        said = [f"{event['Type']}: {event['DisplayMessage']}" for event in state["Events"]]
        self.assertEqual(len([line for line in said if re.search(pattern, line)]), restarts + 1, said)
        self.assertEqual(state["Restarts"], restarts)
        self.run_job(agent, f"after-{name}", script="true", kind="batch")
        agent.in_state(f"after-{name}", "complete")

    def test_a_download_that_breaks_goes_on_where_it_broke_off(self) -> None:
        ranges: list[str | None] = []
        answers = [b'HTTP/1.1 200 OK\r\nETag: "1"\r\nContent-Length: 6\r\n\r\none',
                   b"HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n",
                   b"HTTP/1.1 206 Part\r\nContent-Range: bytes 3-5/6\r\nContent-Length: 3\r\n\r\ntwo"]

        class Breaks(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                ranges.append(self.headers["Range"])
                self.wfile.write(answers[len(ranges) - 1])

        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Breaks))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        agent = self.started()
        self.run_job(agent, "resumed", script="cat local/file; exec sleep 3600",
                     task=f'artifact {{\nsource = "http://127.0.0.1:{server.server_port}/file"\n}}')
        alloc = agent.running("resumed")[0]
        self.assertEqual(wait_until(lambda: agent.logs(alloc), "the task has printed"), "onetwo")
        self.assertEqual(ranges, [None, "bytes=3-", "bytes=3-"])

    def test_full_disk(self) -> None:
        small = os.path.join(self.folder, "small")
        os.mkdir(small)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4m", "none", small], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", small], check=False)
        url = self.serve({"/release.tar.gz": archive(8_000_000, random=True)})
        agent = self.started(f'alloc_dir = "{small}"\n  disk_total_mb = 5000')
        self.fails(agent, "large", f"""
      driver = "raw_exec"
      artifact {{
        source = "{url}/release.tar.gz"
      }}
      config {{
        command = "true"
      }}""", "Failed Artifact Download: .*release.tar.gz.*no space left on device")

    def test_an_archive_that_unpacks_to_more_than_is_allowed(self) -> None:
        url = self.serve({"/bomb.tar.gz": archive(50_000_000, random=False)})
        agent = self.started('artifact {\n    decompression_size_limit = "1MB"\n  }')
        self.fails(agent, "bomb", f"""
      driver = "raw_exec"
      artifact {{
        source = "{url}/bomb.tar.gz"
      }}
      config {{
        command = "true"
      }}""", "Failed Artifact Download: .*bomb.tar.gz.*1000000|1 ?MB", restarts=0)

    def test_the_registry_is_gone(self) -> None:
        agent = self.started()
        self.engine.stop_registry()
        self.addCleanup(self.engine.start_registry)
        image = self.engine.registry + "/never/pulled:1"
        self.fails(agent, "unreachable", f"""
      driver = "docker"
      config {{
        image = "{image}"
      }}""", f"Driver Failure: Failed to pull `{image}`: .*connection refused")

    def test_a_port_that_somebody_else_has(self) -> None:
        agent = self.started()
        with socket.socket() as other:
            other.bind(("127.0.0.1", 0))
            other.listen()
            port = other.getsockname()[1]
            self.fails(agent, "taken", f"""
      driver = "docker"
      config {{
        image   = "{self.engine.image}"
        command = "true"
        ports   = ["http"]
      }}""", f"Driver Failure: .*{port}.*(in use|allocated)", group=f"""
    network {{
      port "http" {{
        static = {port}
      }}
    }}""")
        wait_until(lambda: not self.engine.containers(), "no container is left")


if __name__ == "__main__":
    docker_engine.isolate()
    skips.main()
