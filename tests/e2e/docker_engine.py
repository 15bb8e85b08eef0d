"""A private Docker engine for tests: Debian's dockerd and docker-registry in their own namespaces and folders.

A Python test calls `isolate()` at the start of its `__main__` to enter temporary network, PID and mount namespaces, and
then creates an `Engine`. Other programs run

    python3 docker_engine.py

This prints one line of JSON (socket, registry, image), then reads commands from stdin and replies `done` to each: stop,
start, kill, registry-stop, registry-start. At end of input, it stops everything it started and exits.

Neither this module nor its users may connect to any other Docker engine.
"""

from __future__ import annotations

import http.client
import io
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.parse
from typing import Any

import namespaces

PROGRAMS = ("dockerd", "docker-registry", "busybox", "unshare", "ip")
PATIENCE = 60.0


def missing() -> str:
    """Returns the reason why the engine cannot run here, or an empty string."""
    if not namespaces.possible():
        return namespaces.NEEDED
    absent = [program for program in PROGRAMS if shutil.which(program) is None]
    return f"not installed: {', '.join(absent)}" if absent else ""


def isolate() -> None:
    """Re-executes this program in private namespaces, if the engine can run here."""
    if not missing():
        namespaces.isolate()


class _UnixConnection(http.client.HTTPConnection):
    def __init__(self, path: str) -> None:
        super().__init__("docker", timeout=PATIENCE)
        self._path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self._path)


def busybox_root() -> bytes:
    """Returns the root file system of an image that contains only busybox."""
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        for folder in ("bin", "etc", "tmp", "usr/bin"):
            entry = tarfile.TarInfo(folder)
            entry.type, entry.mode = tarfile.DIRTYPE, 0o1777 if folder == "tmp" else 0o755
            archive.addfile(entry)
        busybox = shutil.which("busybox")
        assert busybox is not None
        archive.add(os.path.realpath(busybox), "bin/busybox")
        for name in subprocess.run([busybox, "--list"], check=True, stdout=subprocess.PIPE, text=True).stdout.split():
            if name != "busybox":
                entry = tarfile.TarInfo(f"bin/{name}")
                entry.type, entry.linkname = tarfile.SYMTYPE, "busybox"
                archive.addfile(entry)
        for name, text in (("etc/passwd", "root:x:0:0::/:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n"),
                           ("etc/group", "root:x:0:\nnogroup:x:65534:\n")):
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(text), 0o644
            archive.addfile(entry, io.BytesIO(text.encode()))
    return out.getvalue()


class Engine:
    """dockerd on a Unix socket, and a registry on loopback. The registry has `image`, but the engine has not pulled
    it."""

    through: tuple[str, ...] = ()  # a command that runs dockerd
    flags: tuple[str, ...] = ()  # further flags of dockerd

    def __init__(self, settings: str = "{}") -> None:
        self.folder = tempfile.mkdtemp(prefix="nomad-docker-")
        os.chmod(self.folder, 0o755)
        self.socket = os.path.join(self.folder, "docker.sock")
        self.endpoint = f"unix://{self.socket}"
        self.log = os.path.join(self.folder, "log")
        self.registry = ""
        self._cgroup = os.path.basename(self.folder)
        self._dockerd: subprocess.Popen[bytes] | None = None
        self._registry: subprocess.Popen[bytes] | None = None
        with open(f"{self.folder}/daemon.json", "w", encoding="utf-8") as config:
            config.write(settings)  # keeps dockerd from reading the host's configuration
        try:
            self.start_registry()
            self.start()
            self.image = f"{self.registry}/busybox:1"
            self._publish()
        except BaseException:
            self.close()
            raise

    def start(self) -> None:
        """Starts dockerd and waits until it answers."""
        with open(self.log, "ab") as log:
            self._dockerd = subprocess.Popen(
                [*self.through, "dockerd", "--host", self.endpoint, "--data-root", f"{self.folder}/data", "--exec-root",
                 f"{self.folder}/exec", "--pidfile", f"{self.folder}/pid", "--storage-driver", "overlay2",
                 "--exec-opt", "native.cgroupdriver=cgroupfs", "--cgroup-parent", f"/{self._cgroup}",
                 # docker-proxy publishes the ports, because the kernel may not support iptables.
                 "--iptables=false", "--ip-masq=false", "--config-file", f"{self.folder}/daemon.json", *self.flags],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self._wait(lambda: self.call("GET", "/_ping")[0] == 200, self._dockerd, "dockerd")

    def stop(self, how: int = signal.SIGTERM) -> None:
        """Stops dockerd and its containers. With SIGKILL, the containers remain until the next start."""
        if self._dockerd is not None:
            self._dockerd.send_signal(how)
            self._dockerd.wait(PATIENCE)
            self._dockerd = None
            self._clear_away_containerd()

    def _clear_away_containerd(self) -> None:
        """Reaps the containerd that was killed with dockerd. If this process is PID 1, containerd becomes its child and
        appears alive until it is reaped."""
        try:
            with open(f"{self.folder}/exec/containerd/containerd.pid", encoding="utf-8") as file:
                pid = int(file.read())
            if os.getpid() == 1:
                os.waitpid(pid, 0)
        except (OSError, ValueError):
            pass

    def start_registry(self) -> None:
        """Starts the registry. After a restart, it uses the same port as before."""
        if not self.registry:
            with socket.socket() as probe:
                probe.bind(("127.0.0.1", 0))
                self.registry = f"127.0.0.1:{probe.getsockname()[1]}"
        config = os.path.join(self.folder, "registry.yml")
        with open(config, "w", encoding="utf-8") as file:
            file.write(f"version: 0.1\nstorage: {{filesystem: {{rootdirectory: {self.folder}/registry}}}}\n"
                       f"http: {{addr: {self.registry}}}\n")
        with open(self.log, "ab") as log:
            self._registry = subprocess.Popen(["docker-registry", "serve", config], stdin=subprocess.DEVNULL,
                                              stdout=log, stderr=log)
        host, port = self.registry.split(":")

        def answers() -> bool:
            connection = http.client.HTTPConnection(host, int(port), timeout=PATIENCE)
            connection.request("GET", "/v2/")
            return connection.getresponse().status == 200

        self._wait(answers, self._registry, "docker-registry")

    def stop_registry(self) -> None:
        """Stops the registry and keeps its images."""
        if self._registry is not None:
            self._registry.terminate()
            self._registry.wait(PATIENCE)
            self._registry = None

    def signal_registry(self, number: int) -> None:
        """Signals the registry. After SIGSTOP, it accepts connections but never responds."""
        assert self._registry is not None
        self._registry.send_signal(number)

    def call(self, method: str, target: str, body: Any = None) -> tuple[int, Any]:
        """Sends a request to the engine. Returns the status and the JSON body, or the text if it is not JSON."""
        connection = _UnixConnection(self.socket)
        try:
            headers = {"Content-Type": "application/json", "X-Registry-Auth": "e30="}
            sent = body if isinstance(body, bytes) or body is None else json.dumps(body)
            connection.request(method, target, sent, headers)
            response = connection.getresponse()
            text = response.read().decode(errors="replace")
        finally:
            connection.close()
        try:
            return response.status, json.loads(text)
        except ValueError:
            return response.status, text

    def containers(self) -> list[Any]:
        """Returns all containers, including exited ones."""
        return list(self.call("GET", "/containers/json?all=1")[1])

    def close(self) -> None:
        """Stops all processes and cleans up."""
        try:
            if self._dockerd is not None:
                for container in self.containers():
                    self.call("DELETE", f"/containers/{container['Id']}?force=1&v=1")
        except (OSError, http.client.HTTPException):
            pass  # the engine is stopped anyway
        self.stop()
        self.stop_registry()
        with open("/proc/self/mounts", encoding="utf-8") as mounts:
            left = [line.split()[1] for line in mounts if line.split()[1].startswith(self.folder + "/")]
        for mount in reversed(left):
            subprocess.run(["umount", "--lazy", mount], check=False)
        for root, folders, _ in os.walk("/sys/fs/cgroup"):
            if self._cgroup in folders:
                for inner, _, _ in os.walk(os.path.join(root, self._cgroup), topdown=False):
                    os.rmdir(inner)
            if root.count("/") > 4:
                folders.clear()
        shutil.rmtree(self.folder, ignore_errors=True)

    def __enter__(self) -> Engine:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _publish(self) -> None:
        repository, tag = self.image.rsplit(":", 1)
        forever = urllib.parse.quote('CMD ["tail", "-f", "/dev/null"]')  # the default command
        steps = (("POST", f"/images/create?fromSrc=-&repo={repository}&tag={tag}&changes={forever}", busybox_root()),
                 ("POST", f"/images/{repository}/push?tag={tag}", b""), ("DELETE", f"/images/{self.image}", None))
        for method, target, body in steps:
            status, answer = self.call(method, target, body)
            if status != 200 or "errorDetail" in str(answer):
                raise RuntimeError(f"{method} {target}: {status} {answer}")

    def _wait(self, answers: Any, process: subprocess.Popen[bytes], name: str) -> None:
        deadline = time.monotonic() + PATIENCE
        while True:
            try:
                if answers():
                    return
            except (OSError, http.client.HTTPException):
                pass
            if process.poll() is not None or time.monotonic() > deadline:
                with open(self.log, encoding="utf-8", errors="replace") as log:
                    raise RuntimeError(f"{name} does not answer; its log ends:\n{log.read()[-4000:]}")
            time.sleep(0.05)


def _serve() -> None:
    with Engine() as engine:
        print(json.dumps({"socket": engine.socket, "registry": engine.registry, "image": engine.image}), flush=True)
        orders = {"stop": engine.stop, "kill": lambda: engine.stop(signal.SIGKILL), "start": engine.start,
                  "registry-stop": engine.stop_registry, "registry-start": engine.start_registry}
        for line in sys.stdin:
            orders[line.strip()]()
            print("done", flush=True)


if __name__ == "__main__":
    if missing():
        print(json.dumps({"missing": missing()}), flush=True)
        sys.exit(0)
    isolate()
    _serve()
