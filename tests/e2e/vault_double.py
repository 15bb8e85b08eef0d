"""Vault for tests: the real binary if available, and a test double that imitates its responses.

`vault_answers.json` contains the real Vault's responses and its version. The double replays them with its own tokens,
leases and secrets. To record them again: python3 vault_double.py PATH/OF/vault
"""

from __future__ import annotations

import base64
import copy
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import support
from support import wait_until

ANSWERS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "vault_answers.json")
AUDIENCE = "vault.io"
POLICY = """path "secret/*" { capabilities = ["read", "list", "create", "update"] }
path "old/*" { capabilities = ["read", "list"] }
path "pki/*" { capabilities = ["create", "update"] }"""
_direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def ask(address: str, method: str, path: str, body: Any = None, token: str = "root") -> tuple[int, Any]:
    """Returns the status and the parsed JSON body, or None for an empty body."""
    request = urllib.request.Request(f"{address}/v1/{path}", data=None if body is None else json.dumps(body).encode(),
                                     method=method, headers={"X-Vault-Token": token} if token else {})
    try:
        with _direct.open(request, timeout=support.PATIENCE) as answer:
            text = answer.read()
            return answer.status, json.loads(text) if text else None
    except urllib.error.HTTPError as error:
        with error:
            return error.code, json.loads(error.read() or b"null")


class Vault:
    """The interface shared by the real Vault and the double."""

    address: str

    def write(self, path: str, body: Any) -> Any:
        status, answer = ask(self.address, "PUT", path, body)
        assert status < 300, f"PUT {path}: {status} {answer}"
        return answer

    def put_secret(self, name: str, **data: str) -> None:
        self.write("secret/data/" + name, {"data": data})

    def trust(self, agent: Any, lease: str = "1h") -> None:
        """Lets tasks of the agent's cluster log in."""
        raise NotImplementedError

    def is_valid(self, token: str) -> bool:
        return ask(self.address, "GET", "auth/token/lookup-self", token=token)[0] == 200


class RealVault(Vault):
    """Runs the real Vault in memory on its own port."""

    program = os.environ.get("VAULT_BIN") or shutil.which("vault")

    def __init__(self, folder: str):
        assert self.program
        port = support.free_port()
        self.address = f"http://127.0.0.1:{port}"
        self.folder = folder
        self.command = [self.program, "server", "-dev", "-dev-root-token-id=root", "-dev-no-store-token",
                        f"-dev-listen-address=127.0.0.1:{port}"]
        self.process: subprocess.Popen[bytes] | None = None

    def start(self) -> RealVault:
        with open(os.path.join(self.folder, "vault.log"), "ab") as log:
            self.process = subprocess.Popen(self.command, stdout=log, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL,
                                            cwd=self.folder, env={"HOME": self.folder, "PATH": os.environ["PATH"]})
        wait_until(lambda: ask(self.address, "GET", "secret/config")[0] == 200, "Vault answers")
        self.write("sys/mounts/old", {"type": "kv"})
        self.write("sys/policies/acl/tasks", {"policy": POLICY})
        self.write("sys/auth/jwt-nomad", {"type": "jwt"})
        return self

    def trust(self, agent: Any, lease: str = "1h") -> None:
        keys = f"{agent.address}/.well-known/jwks.json"
        wait_until(lambda: agent.read("/.well-known/jwks.json")["keys"], "the cluster has a key")
        self.write("auth/jwt-nomad/config", {"jwks_url": keys, "default_role": "tasks"})
        self.add_role(lease)

    def add_role(self, lease: str) -> None:
        self.write("auth/jwt-nomad/role/tasks", {
            "role_type": "jwt", "bound_audiences": [AUDIENCE], "user_claim": "sub", "token_policies": ["tasks"],
            "token_ttl": lease})

    def stop(self) -> None:
        if self.process and self.process.poll() is None:
            self.process.kill()
            self.process.wait(support.PATIENCE)


class VaultDouble(Vault):
    """Replays the recorded responses. Tests can inject faults with `sealed`, `refuses_renewals` and `delay`."""

    def __init__(self) -> None:
        with open(ANSWERS, encoding="utf-8") as file:
            self.recorded = json.load(file)["answers"]
        self.port = support.free_port()
        self.address = f"http://127.0.0.1:{self.port}"
        self.server: ThreadingHTTPServer | None = None
        self.lock = threading.Lock()
        self.tokens: dict[str, float] = {"root": float("inf")}  # expiration time by token
        self.secrets: dict[str, dict[str, str]] = {}
        self.asked: list[tuple[str, str]] = []
        self.lease = 3600
        self.delay = 0.0
        self.sealed = self.refuses_renewals = False

    def trust(self, agent: Any, lease: str = "1h") -> None:
        self.lease = int(lease[:-1]) * {"s": 1, "m": 60, "h": 3600}[lease[-1]]

    def start(self) -> VaultDouble:
        double = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def handle_any(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", "0")))
                time.sleep(double.delay)
                with double.lock:
                    status, answer = double.answer(self.command, self.path.removeprefix("/v1/"),
                                                   json.loads(body or b"null"), self.headers.get("X-Vault-Token", ""))
                data = b"" if answer is None else json.dumps(answer).encode()
                self.send_response(status)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)

            do_GET = do_PUT = do_POST = handle_any

            def log_message(self, format: str, *args: Any) -> None:
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", self.port), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        return self

    def stop(self) -> None:
        if self.server:
            self.server.shutdown()
            self.server.server_close()
            self.server = None

    def given(self, name: str) -> tuple[int, Any]:
        status, answer = self.recorded[name]
        return status, copy.deepcopy(answer)

    def answer(self, method: str, path: str, body: Any, token: str) -> tuple[int, Any]:
        self.asked.append((method, path))
        if path == "sys/seal-status":
            return self.given("status")
        if self.sealed:
            return self.given("sealed")
        if path == "auth/jwt-nomad/login":
            return self.log_in(body)
        if self.tokens.get(token, 0) <= time.time() or (path == "auth/token/renew-self" and self.refuses_renewals):
            return self.given("denied")
        if path in ("auth/token/renew-self", "auth/token/lookup-self"):
            return self.tell_of(token, path.endswith("renew-self"))
        if path.startswith("sys/internal/ui/mounts/secret"):
            return self.given("mount")
        if path.startswith("secret/data/"):
            return self.secret(method, path.removeprefix("secret/data/"), body)
        if path == "secret/metadata?list=true":
            status, answer = self.given("list")
            answer["data"]["keys"] = sorted(self.secrets)
            return status, answer
        return self.given("denied")

    def log_in(self, body: Any) -> tuple[int, Any]:
        claims = json.loads(base64.urlsafe_b64decode(body["jwt"].split(".")[1] + "=="))
        if AUDIENCE not in claims.get("aud", []):
            return self.given("wrong audience")
        if body.get("role", "tasks") != "tasks":
            return self.given("wrong role")
        status, answer = self.given("login")
        token = answer["auth"]["client_token"] = f"hvs.token-{len(self.tokens)}"
        answer["auth"]["lease_duration"] = self.lease
        self.tokens[token] = time.time() + self.lease
        return status, answer

    def tell_of(self, token: str, renews: bool) -> tuple[int, Any]:
        status, answer = self.given("renewal" if renews else "look-up")
        if renews:
            self.tokens[token] = time.time() + self.lease
            answer["auth"].update(client_token=token, lease_duration=self.lease)
        elif self.tokens[token] != float("inf"):
            answer["data"].update(ttl=int(self.tokens[token] - time.time()), creation_ttl=self.lease)
        return status, answer

    def secret(self, method: str, name: str, body: Any) -> tuple[int, Any]:
        if method != "GET":
            self.secrets[name] = body["data"]
            return self.given("written")
        if name not in self.secrets:
            return self.given("no secret")
        status, answer = self.given("secret")
        answer["data"]["data"] = self.secrets[name]
        return status, answer


def _signed(folder: str, audience: str) -> tuple[str, str]:
    """Returns a JWT like those that a cluster signs, and its public key."""
    key, data = os.path.join(folder, "key.pem"), os.path.join(folder, "data")
    if not os.path.exists(key):
        subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)

    def part(what: bytes) -> str:
        return base64.urlsafe_b64encode(what).rstrip(b"=").decode()

    now = int(time.time())
    text = ".".join(part(json.dumps(one).encode()) for one in (
        {"alg": "RS256", "typ": "JWT"}, {"sub": "job", "aud": [audience], "iat": now, "nbf": now, "exp": now + 600}))
    with open(data, "w", encoding="utf-8") as file:
        file.write(text)
    signature = subprocess.run(["openssl", "dgst", "-sha256", "-sign", key, data], check=True, capture_output=True).stdout
    public = subprocess.run(["openssl", "rsa", "-in", key, "-pubout"], check=True, capture_output=True, text=True).stdout
    return f"{text}.{part(signature)}", public


def _record(folder: str) -> None:
    vault = RealVault(folder).start()
    try:
        good, public = _signed(folder, AUDIENCE)
        vault.write("auth/jwt-nomad/config", {"jwt_validation_pubkeys": [public], "default_role": "tasks"})
        vault.add_role("1h")
        vault.put_secret("db", password="first")

        def login(token: str, **more: str) -> tuple[int, Any]:
            return ask(vault.address, "PUT", "auth/jwt-nomad/login", {"jwt": token, **more}, "")

        answers = {"status": ask(vault.address, "GET", "sys/seal-status", token=""), "login": login(good),
                   "wrong audience": login(_signed(folder, "other")[0]), "wrong role": login(good, role="none")}
        token = answers["login"][1]["auth"]["client_token"]
        for name, method, path, body in (
                ("renewal", "PUT", "auth/token/renew-self", {}), ("look-up", "GET", "auth/token/lookup-self", None),
                ("mount", "GET", "sys/internal/ui/mounts/secret/db", None), ("secret", "GET", "secret/data/db", None),
                ("no secret", "GET", "secret/data/none", None), ("list", "GET", "secret/metadata?list=true", None),
                ("written", "PUT", "secret/data/db", {"data": {"password": "first"}})):
            answers[name] = ask(vault.address, method, path, body, token)
        answers["denied"] = ask(vault.address, "PUT", "auth/token/renew-self", {}, "hvs.none")
        vault.write("sys/seal", {})
        answers["sealed"] = ask(vault.address, "GET", "secret/data/db", token=token)
        with open(ANSWERS, "w", encoding="utf-8") as file:
            json.dump({"version": answers["status"][1]["version"], "answers": answers}, file, indent=1, sort_keys=True)
            file.write("\n")
    finally:
        vault.stop()


if __name__ == "__main__":
    RealVault.program = os.path.abspath(sys.argv[1])
    with tempfile.TemporaryDirectory() as place:
        _record(place)
