"""Private Podman services for tests: Debian's podman, rootful and rootless, with their own folders and settings.

A test calls `namespaces.isolate()` at the start of its `__main__`, and then creates a `Registry` and its `Service`s.
Neither this module nor its users may connect to any other engine or registry.
"""

from __future__ import annotations

import base64
import contextlib
import glob
import gzip
import hashlib
import http.client
import http.server
import io
import json
import os
import shutil
import signal
import socket
import subprocess
import tarfile
import tempfile
import threading
from collections.abc import Iterator
from typing import Any

import docker_engine
import namespaces
import support

PROGRAMS = ("podman", "runc", "catatonit", "slirp4netns", "newuidmap", "busybox", "iptables", "unshare", "ip")
USER = "shop"
USER_ID = 20500
HOME = "/run/home"  # not under /home, which may contain the program under test

_GROUPS = "/sys/fs/cgroup"
_MANIFEST = "application/vnd.oci.image.manifest.v1+json"


def missing() -> str:
    """Returns the reason why Podman cannot run here, or an empty string."""
    if not namespaces.possible():
        return namespaces.NEEDED
    absent = [program for program in PROGRAMS if shutil.which(program) is None]
    return f"not installed: {', '.join(absent)}" if absent else ""


def _digest(content: bytes) -> str:
    return "sha256:" + hashlib.sha256(content).hexdigest()


class Image:
    """A BusyBox OCI image. `config` holds the image's settings, such as Env, Cmd and StopSignal."""

    def __init__(self, root: bytes, config: dict[str, Any]) -> None:
        layer = gzip.compress(root, compresslevel=1, mtime=0)
        architecture = {"x86_64": "amd64", "aarch64": "arm64"}[os.uname().machine]
        settings = json.dumps({"architecture": architecture, "os": "linux", "config": config,
                               "rootfs": {"type": "layers", "diff_ids": [_digest(root)]}}).encode()
        self.manifest = json.dumps({
            "schemaVersion": 2, "mediaType": _MANIFEST,
            "config": self._entry("application/vnd.oci.image.config.v1+json", settings),
            "layers": [self._entry("application/vnd.oci.image.layer.v1.tar+gzip", layer)]}).encode()
        self.blobs = {_digest(blob): blob for blob in (layer, settings, self.manifest)}

    @staticmethod
    def _entry(kind: str, content: bytes) -> dict[str, Any]:
        return {"mediaType": kind, "digest": _digest(content), "size": len(content)}

    def write_archive(self, path: str, name: str) -> None:
        """Writes the image in the format of `podman save --format oci-archive`."""
        named = {**self._entry(_MANIFEST, self.manifest), "annotations": {"org.opencontainers.image.ref.name": name}}
        files = {"oci-layout": b'{"imageLayoutVersion": "1.0.0"}',
                 "index.json": json.dumps({"schemaVersion": 2, "manifests": [named]}).encode(),
                 **{"blobs/" + digest.replace(":", "/"): blob for digest, blob in self.blobs.items()}}
        with tarfile.open(path, "w") as archive:
            for file, content in files.items():
                entry = tarfile.TarInfo(file)
                entry.size = len(content)
                archive.addfile(entry, io.BytesIO(content))


class Registry(http.server.ThreadingHTTPServer):
    """A read-only registry on loopback. Images under `private/` require the login `ci:swordfish`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _RegistryHandler)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.root = docker_engine.busybox_root()
        self.images: dict[str, Image] = {}  # keyed by name, such as "library/redis:7"
        self.pulled: list[str] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def publish(self, name: str, **config: Any) -> Image:
        self.images[name] = Image(self.root, {"Env": ["PATH=/bin"], "Cmd": ["sleep", "1000"], **config})
        return self.images[name]


class _RegistryHandler(http.server.BaseHTTPRequestHandler):
    server: Registry

    def do_GET(self) -> None:
        repository, kind, reference = ("//" + self.path.removeprefix("/v2/")).rsplit("/", 2)
        name = f"{repository.lstrip('/')}:{reference}"
        is_logged_in = self.headers["Authorization"] == "Basic " + base64.b64encode(b"ci:swordfish").decode()
        blobs = [image.blobs[reference] for image in self.server.images.values() if reference in image.blobs]
        if self.path == "/v2/" or (name.startswith("private/") and not is_logged_in):
            self._answer(401, b'{"errors": [{"code": "UNAUTHORIZED", "message": "authentication required"}]}')
        elif kind == "manifests" and name in self.server.images:
            self.server.pulled.append(name)
            self._answer(200, self.server.images[name].manifest, _MANIFEST)
        elif blobs:
            self._answer(200, blobs[0], "application/octet-stream")
        else:
            self._answer(404, b'{"errors": [{"code": "MANIFEST_UNKNOWN", "message": "manifest unknown"}]}')

    def _answer(self, status: int, body: bytes, kind: str = "application/json") -> None:
        self.send_response(status)
        self.send_header("WWW-Authenticate", 'Basic realm="test"')
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *arguments: Any) -> None:
        pass


class _UnixConnection(http.client.HTTPConnection):
    def __init__(self, path: str) -> None:
        super().__init__("podman", timeout=docker_engine.PATIENCE)
        self._path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self._path)


def _mount(*arguments: str) -> None:
    subprocess.run(["mount", *arguments], check=True)


def _write(path: str, text: str) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)


def prepare_host(registry: Registry) -> None:
    """Sets up Podman's folders and settings, a user, and a device for slirp4netns in the test's mount namespace. All
    image names resolve to `registry`."""
    assert os.getpid() == 1, "only in namespaces of the test's own"
    for folder in ("/etc", "/var/lib"):
        upper, work = f"/run/upper{folder}", f"/run/work{folder}"
        os.makedirs(upper)
        os.makedirs(work)
        _mount("-t", "overlay", "own", "-o", f"lowerdir={folder},upperdir={upper},workdir={work}", folder)
    for folder in ("/var/lib/containers", "/var/lib/cni", "/etc/cni", "/etc/containers/registries.conf.d",
                   "/etc/containers/containers.conf.d", "/dev/shm", "/dev/net"):
        os.makedirs(folder, exist_ok=True)
        _mount("-t", "tmpfs", "own", folder)
    for file, line in (("passwd", f"{USER}:x:{USER_ID}:{USER_ID}::{HOME}:/bin/sh"), ("group", f"{USER}:x:{USER_ID}:"),
                       ("subuid", f"{USER}:300000:65536\ncontainers:400000:200000"),
                       ("subgid", f"{USER}:300000:65536\ncontainers:400000:200000")):
        with open(f"/etc/{file}", "a", encoding="utf-8") as table:
            table.write(line + "\n")
    _write("/etc/containers/containers.conf", """
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
[network]
network_backend = "cni"
""")
    _write("/etc/containers/storage.conf", '[storage]\ndriver = "vfs"\ngraphroot = "/var/lib/containers/storage"\n'
           'runroot = "/run/containers/storage"\n')
    _write("/etc/containers/registries.conf", 'unqualified-search-registries = ["registry.shop.test"]\n' + "".join(
        f'[[registry]]\nprefix = "{host}"\nlocation = "{registry.address}{path}"\ninsecure = true\n'
        for host, path in (("docker.io", ""), ("quay.io", ""), ("registry.shop.test", "/inhouse"))))
    subprocess.run(["mknod", "-m", "666", "/dev/net/tun", "c", "10", "200"], check=True)
    _mount("--make-rshared", "/")
    os.mkdir("/run/root")
    for folder in (HOME, f"/run/user/{USER_ID}"):
        os.makedirs(folder)
        os.chown(folder, USER_ID, USER_ID)


def _empty_control_group(group: str) -> None:
    """Kills the cgroup's processes. Processes outside this PID namespace are listed as 0 and are skipped."""
    assert os.getpid() == 1, "only in namespaces of the test's own"
    with open(f"{group}/cgroup.procs", encoding="utf-8") as file:
        members = [int(pid) for pid in file if int(pid) > 1]
    for pid in members:
        with contextlib.suppress(OSError):
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, 0)


class _DelegatedGroup:
    """A cgroup v2 group delegated to the user, as systemd would do. Every task has a memory limit, and runc only starts
    a container with a limit if it can create a sibling of its own cgroup."""

    def __init__(self) -> None:
        _write(f"{_GROUPS}/cgroup.subtree_control", "+memory")
        self._path = tempfile.mkdtemp(prefix="podman-test-", dir=_GROUPS)
        os.chmod(self._path, 0o755)
        os.mkdir(f"{self._path}/service")
        for name in ("", "cgroup.procs", "cgroup.subtree_control", "cgroup.threads"):
            os.chown(f"{self._path}/{name}", USER_ID, USER_ID)

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        """Moves this process into the cgroup temporarily, so that new child processes start there. The rootless user
        lacks permission to move them."""
        with open("/proc/self/cgroup", encoding="utf-8") as file:
            own = next(line[3:].strip() for line in file if line.startswith("0::"))
        _write(f"{self._path}/service/cgroup.procs", "0")
        try:
            yield
        finally:
            _write(f"{_GROUPS}{own}/cgroup.procs", "0")

    def remove(self) -> None:
        for group, _, _ in os.walk(self._path, topdown=False):
            support.wait_until(lambda path=group: _empty_control_group(path) or os.rmdir(path) or True, f"{group} is removed")


class Service:
    """Runs `podman system service` on its default socket."""

    def __init__(self, rootless: bool) -> None:
        self._user = USER_ID if rootless else 0
        self._environment = {"PATH": os.environ["PATH"], "HOME": HOME if rootless else "/run/root"}
        if rootless:
            self._environment |= {"XDG_RUNTIME_DIR": f"/run/user/{USER_ID}", "STORAGE_DRIVER": "vfs"}
        self.socket = self._environment.get("XDG_RUNTIME_DIR", "/run") + "/podman/podman.sock"
        self.log = f"/run/podman-{self._user}.log"
        self._process: subprocess.Popen[bytes] | None = None
        self._group = _DelegatedGroup() if rootless and os.path.exists(f"{_GROUPS}/cgroup.controllers") else None

    def _run(self, *arguments: str, **how: Any) -> subprocess.Popen[bytes]:
        return subprocess.Popen(["podman", *arguments], env=self._environment, user=self._user, group=self._user,
                                extra_groups=[], cwd="/", stdin=subprocess.DEVNULL, **how)

    def podman(self, *arguments: str) -> str:
        """Runs podman and returns its output."""
        with self._run(*arguments, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            output, errors = process.communicate(timeout=docker_engine.PATIENCE)
        assert process.returncode == 0, errors.decode()
        return output.decode()

    def start(self, *options: str) -> None:
        with open(self.log, "ab") as log, self._group.entered() if self._group else contextlib.nullcontext():
            self._process = self._run(*options, "system", "service", "--time=0", stdout=log, stderr=log)
        support.wait_until(lambda: self.get("/version"), f"podman answers; see {self.log}")

    def stop(self) -> None:
        """Kills the service. Its containers keep running."""
        if self._process is None:
            return
        with socket.socket(socket.AF_UNIX) as probe:  # rootless Podman has re-executed itself in a user namespace
            probe.connect(self.socket)
            credentials = probe.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12)
        os.kill(int.from_bytes(credentials[:4], "little"), signal.SIGKILL)
        self._process.wait(docker_engine.PATIENCE)
        self._process = None
        os.unlink(self.socket)

    def get(self, target: str) -> Any:
        """Returns the JSON response from Podman's native API."""
        connection = _UnixConnection(self.socket)
        try:
            connection.request("GET", "/v4.0.0/libpod" + target)
            return json.loads(connection.getresponse().read())
        finally:
            connection.close()

    def containers(self, alloc: Any) -> list[str]:
        """Returns the allocation's tasks that have a container, including exited containers."""
        names = [one["Names"][0] for one in self.get("/containers/json?all=true")]
        return sorted(name.removesuffix("-" + alloc["ID"]) for name in names if name.endswith(alloc["ID"]))

    def inspect(self, alloc: Any, task: str) -> Any:
        return self.get(f"/containers/{task}-{alloc['ID']}/json")

    def close(self) -> None:
        self.podman("rm", "--all", "--force", "--time=0")
        self.stop()
        if self._group:
            self._group.remove()


def remove_control_groups() -> None:
    """Removes Podman's machine-wide cgroups, unless another Podman uses them. First kills this test's conmon processes,
    which linger for minutes after an exec. Other processes are not visible in this PID namespace."""
    assert os.getpid() == 1, "only in namespaces of the test's own"
    for group in glob.glob("/sys/fs/cgroup/*/libpod_parent/conmon") + glob.glob("/sys/fs/cgroup/libpod_parent/conmon"):
        _empty_control_group(group)
        with contextlib.suppress(OSError):
            os.rmdir(group)
            os.rmdir(os.path.dirname(group))
