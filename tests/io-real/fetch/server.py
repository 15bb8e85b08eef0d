#!/usr/bin/env python3
"""A web server that injects faults into artifact downloads. Prints its port and exits at end of input."""
import base64
import gzip
import http.server
import io
import os
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import threading
import urllib.parse
import zipfile

TEXT = b"hello, artifact\n"
LARGE = bytes(range(256)) * 4096  # 1 MiB
ETAG = '"one"'


def entry(name: str, **fields: object) -> tarfile.TarInfo:
    info = tarfile.TarInfo(name)
    info.mtime = 1_000_000_000
    for field, value in fields.items():
        setattr(info, field, value)
    return info


def tar_entries(case: str) -> list[tuple[tarfile.TarInfo, bytes]]:
    link = tarfile.SYMTYPE
    cases: dict[str, list[tuple[tarfile.TarInfo, bytes]]] = {
        "good": [(entry("app", type=tarfile.DIRTYPE, mode=0o755), b""),
                 (entry("./app/run", mode=0o4755), TEXT),
                 (entry("app/\u00fcber.txt", mode=0o600), TEXT),
                 (entry("latest", type=link, linkname="app"), b""),
                 (entry("hard", type=tarfile.LNKTYPE, linkname="app/run"), b"")],
        "one": [(entry("anything"), TEXT)],
        "dotdot": [(entry("fine"), TEXT), (entry("../evil"), TEXT)],
        "absolute": [(entry("/tmp/evil"), TEXT)],
        "link-absolute": [(entry("out", type=link, linkname="/etc"), b"")],
        "link-up": [(entry("a/out", type=link, linkname="../../../x"), b"")],
        "through-link": [(entry("up", type=link, linkname=".."), b""), (entry("up/evil"), TEXT)],
        "through-absolute-link": [(entry("out", type=link, linkname="/tmp"), b""), (entry("out/evil"), TEXT)],
        "hard-out": [(entry("out", type=tarfile.LNKTYPE, linkname="../../etc/passwd"), b"")],
        "device": [(entry("null", type=tarfile.CHRTYPE, devmajor=1, devminor=3), b"")],
        "pipe": [(entry("pipe", type=tarfile.FIFOTYPE), b"")],
        "many": [(entry(f"file-{i}"), b"x") for i in range(101)],
        "bomb": [(entry("zeros"), bytes(8 * 1024 * 1024))],
        "empty": [],
    }
    return cases[case]


def make_archive(name: str) -> bytes:
    """Builds an archive such as `good.tar.gz`. The first word selects the contents, and the extension selects the
    format."""
    case, _, kind = name.partition(".")
    out = io.BytesIO()
    if kind == "zip":
        with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as packed:
            for info, data in tar_entries(case):
                if info.isreg():
                    packed.writestr(info.name, data)
    elif kind.startswith("tar"):
        mode = {"tar": "w:", "tar.gz": "w:gz", "tar.bz2": "w:bz2", "tar.xz": "w:xz"}[kind]
        with tarfile.open(fileobj=out, mode=mode) as packed:  # type: ignore[call-overload]
            for info, data in tar_entries(case):
                info.size = len(data)
                packed.addfile(info, io.BytesIO(data))
    return out.getvalue()


def sparse_archive() -> bytes:
    """Returns an archive with a 2 MiB sparse file that ends in a hole."""
    with tempfile.TemporaryDirectory(dir=sys.argv[1]) as folder:
        with open(f"{folder}/disk", "wb") as disk:
            disk.write(TEXT)
            disk.truncate(2 << 20)
        return subprocess.run(["tar", "-Sc", "disk"], cwd=folder, check=True, stdout=subprocess.PIPE).stdout


def git(folder: pathlib.Path, *words: str) -> None:
    identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "protocol.file.allow=always"]
    subprocess.run(["git", *identity, *words], cwd=folder, check=True, stdout=subprocess.DEVNULL,
                   stderr=subprocess.DEVNULL)


def make_repository(root: pathlib.Path) -> None:
    """Creates repo.git with a tag `v1` ("first"), a branch `main` ("second"), and a branch with an escaping symlink."""
    work = root / "work"
    (work / "sub" / "inner").mkdir(parents=True)
    git(work, "init", "-q", "-b", "main")
    for text, tag in (("first", "v1"), ("second", "")):
        (work / "file").write_text(text)
        (work / "sub" / "inner" / "deep").write_text(text)
        git(work, "add", ".")
        git(work, "commit", "-q", "-m", text)
        if tag:
            git(work, "tag", tag)
    git(work, "checkout", "-q", "-b", "bad")
    (work / "out").symlink_to("/etc/passwd")
    git(work, "add", ".")
    git(work, "commit", "-q", "-m", "bad")
    git(work, "checkout", "-q", "main")
    git(root, "clone", "-q", "--bare", "work", "repo.git")


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    seen: dict[str, int] = {}
    repositories: pathlib.Path | None = None
    lock = threading.Lock()

    def log_message(self, format: str, *args: object) -> None:  # pylint: disable=redefined-builtin
        pass

    def answer(self, status: int, body: bytes = b"", **headers: str) -> None:
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name.replace("_", "-"), value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def half(self, etag: str) -> None:
        """Announces the full length but sends only half of the body."""
        self.send_response(200)
        self.send_header("Content-Length", str(len(LARGE)))
        self.send_header("ETag", etag)
        self.end_headers()
        self.wfile.write(LARGE[:len(LARGE) // 2])
        self.close_connection = True

    def broken(self, times: int) -> None:
        start = self.headers.get("Range", "")
        if times == 1:
            self.half(ETAG)
        elif start == f"bytes={len(LARGE) // 2}-" and self.headers.get("If-Range") == ETAG:
            rest = LARGE[len(LARGE) // 2:]
            self.answer(206, rest, ETag=ETAG, Content_Range=f"bytes {len(LARGE) // 2}-{len(LARGE) - 1}/{len(LARGE)}")
        else:
            self.answer(400)

    def drip(self) -> None:
        """Sends a slow response that never ends."""
        self.send_response(200)
        self.send_header("Content-Length", "1000000000")
        self.end_headers()
        print("dripping", flush=True)
        try:
            while True:
                self.wfile.write(b".")
                self.wfile.flush()
                threading.Event().wait(0.05)
        except OSError:
            print("hung up", flush=True)

    def git_backend(self, path: str, query: str) -> None:
        """Runs git-http-backend as a CGI program."""
        with self.lock:
            if Handler.repositories is None:
                folder = pathlib.Path(tempfile.mkdtemp(dir=sys.argv[1]))
                make_repository(folder)
                Handler.repositories = folder
        body = self.rfile.read(int(self.headers.get("Content-Length", "0")))
        env = dict(os.environ, GIT_PROJECT_ROOT=str(Handler.repositories), GIT_HTTP_EXPORT_ALL="1", PATH_INFO=path,
                   QUERY_STRING=query, REQUEST_METHOD=self.command, CONTENT_LENGTH=str(len(body)),
                   CONTENT_TYPE=self.headers.get("Content-Type", ""), REMOTE_ADDR="127.0.0.1",
                   HTTP_CONTENT_ENCODING=self.headers.get("Content-Encoding", ""),
                   GIT_PROTOCOL=self.headers.get("Git-Protocol", ""))
        done = subprocess.run(["git", "http-backend"], input=body, env=env, check=False, stdout=subprocess.PIPE)
        head, _, content = done.stdout.partition(b"\r\n\r\n")
        fields = dict(line.split(": ", 1) for line in head.decode().split("\r\n"))
        self.answer(int(fields.pop("Status", "200").split()[0]), content,
                    **{name.replace("-", "_"): value for name, value in fields.items()})

    def is_known(self) -> bool:
        return self.headers.get("Authorization") == "Basic " + base64.b64encode(b"me:secret").decode()

    def do_GET(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        path = urllib.parse.unquote(url.path)
        with self.lock:
            times = Handler.seen[path] = Handler.seen.get(path, 0) + 1
        folder, _, name = path[1:].partition("/")
        if folder == "archive":
            self.answer(200, make_archive(name))
        elif path == "/sparse.tar":
            self.answer(200, sparse_archive())
        elif folder == "encoded":
            whole = gzip.compress(LARGE if name == "large" else TEXT)
            self.answer(200, whole[:-6] if name == "cut" else whole, Content_Encoding="gzip")
        elif folder == "git":
            self.git_backend("/" + name, url.query)
        elif folder == "private-git":
            if self.is_known():
                self.git_backend("/" + name, url.query)
            else:
                self.answer(401, WWW_Authenticate='Basic realm="git"')
        elif path == "/private":
            self.answer(200 if self.is_known() else 401, TEXT)
        elif path == "/header":
            self.answer(200 if self.headers.get("X-Token") == "a b" else 403, TEXT)
        elif path == "/flaky":
            self.answer(200 if times > 1 else 500, TEXT)
        elif path == "/loop":
            self.answer(302, Location="/loop")
        elif path == "/moved":
            self.answer(302, b"not this", Location="/text")
        elif path == "/broken":
            self.broken(times)
        elif path == "/changed":
            self.half(ETAG) if times == 1 else self.answer(200, TEXT, ETag='"two"')
        elif path == "/always-broken":
            self.half(ETAG)
        elif path == "/drip":
            self.drip()
        elif path == "/large":
            self.answer(200, LARGE)
        elif path == "/sums":
            self.answer(200, b"00000000000000000000000000000000  other\n84e9c505579c3d3cd50330e596bcd49e  text\n")
        elif path in ("/text", "/a b/\u00fcber", "/empty"):
            self.answer(200, b"" if path == "/empty" else TEXT)
        else:
            self.answer(404, b"no such page")

    do_POST = do_GET


def main() -> None:
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print(server.server_address[1], flush=True)
    sys.stdin.read()


main()
