"""Tests `alloc port-forward`, `job exec` and the logs of crashes on three machines with TLS and ACLs, through a follower."""

import concurrent.futures
import contextlib
import hashlib
import json
import os
import random
import socket
import sys

import production
import skips
import support
from commands.alloc_exec_test import Terminal
from forwarding import Forwarder, in_background
from support import wait_until

# The first byte of a connection says what the server does.
SERVER = """
import hashlib, os, socket, struct, threading
def digest(one):
    return hashlib.file_digest(one.makefile("rb"), "sha256").hexdigest().encode()
def flood(one):
    while True: one.sendall(bytes(1 << 16))
def serve(one):
    with one:
        verb = one.recv(1)
        if verb == b"w": one.sendall(os.environ["NOMAD_ALLOC_ID"].encode())
        if verb == b"d": one.sendall(digest(one))
        while verb == b"e" and (got := one.recv(1 << 16)): one.sendall(got)
        if verb == b"r": one.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        if verb == b"f": threading.Thread(target=flood, args=(one,), daemon=True).start()
        if verb == b"c": one.shutdown(socket.SHUT_WR)
        if verb in b"fc": print(verb.decode(), digest(one).decode(), flush=True)
server = socket.create_server(("127.0.0.1", int(os.environ["NOMAD_PORT_sql"])))
while True: threading.Thread(target=serve, args=(server.accept()[0],), daemon=True).start()
"""
PORTS = """
network {
  port "sql" {}
  port "closed" {}
}
update { min_healthy_time = "100ms" }
service {
  name     = "db"
  provider = "nomad"
  port     = "sql"
}
"""
SECRETS = """
env {
  COLOUR   = "red"
  PASSWORD = "${secret.own.password}"
}
secret "own" {
  provider = "nomad"
  path     = "nomad/jobs/shop"
}
template {
  data        = "KEY={{ with nomadVar \\"shared/keys\\" }}{{ .key }}{{ end }}"
  destination = "secrets/env"
  env         = true
}
"""
OTHER_TASKS = """
task "prepare" {
  lifecycle { hook = "prestart" }
  driver = "raw_exec"
  logs { disabled = true }
  config {
    command = "/bin/sh"
    args    = ["-c", "touch $NOMAD_ALLOC_DIR/prepared"]
  }
}
"""


class DailyCommandsTest(support.TestCase):
    def setUp(self):
        super().setUp()
        self.follower = production.start(self, "follower", "", (), local=False, management=True, shared="""
server {
  eval_gc_threshold = "1s"
  job_gc_interval   = "1s"
}
""")

    @contextlib.contextmanager
    def rights(self, *capabilities):
        name = "-".join(capabilities)
        rules = f'namespace "shop" {{ capabilities = {json.dumps(["list-jobs", "read-job", *capabilities])} }}'
        self.follower.put(f"/v1/acl/policy/{name}", {"Name": name, "Rules": rules})
        management = self.follower.token
        self.follower.token = self.follower.put("/v1/acl/token", {"Type": "client", "Policies": [name]})["SecretID"]
        try:
            yield
        finally:
            self.follower.token = management

    def refuses(self, words, *command):
        code, output, errors = self.follower.nomad(*command)
        self.assertEqual(code, 1, output + errors)
        self.assertIn(words, errors)

    def database(self):
        script = f"exec {sys.executable} {self.write('server.py', SERVER)}"
        self.run_job(self.follower, "db", script=script, group=PORTS, memory=64)
        return self.listening()

    def listening(self):
        instance = wait_until(lambda: self.follower.read("/v1/service/db?serving=true"), "the service is listed")[0]
        wait_until(lambda: socket.create_connection(("127.0.0.1", instance["Port"])).close() is None, "the server listens")
        return {"ID": instance["AllocID"]}

    def test_a_forwarded_connection_behaves_like_a_direct_one(self):
        alloc = self.database()
        with self.rights("alloc-exec"):
            forwarder = Forwarder(self, self.follower, alloc["ID"][:8], "0:sql")
        data = random.Random(1).randbytes(16 << 20)
        digest = hashlib.sha256(data).hexdigest()
        self.assertEqual(forwarder.exchange(b"d" + data).decode(), digest, "the answer follows the half-close")
        self.assertEqual(forwarder.exchange(b""), b"")

        with forwarder.connect() as connection:
            connection.sendall(b"c")
            self.assertEqual(connection.recv(1), b"")
            connection.sendall(data)
        wait_until(lambda: f"c {digest}" in self.follower.logs(alloc), "the upload follows the server's half-close")

        # The server writes without end, and nobody reads. The other direction and other connections go on.
        with forwarder.connect() as stalled:
            stalled.sendall(b"f" + data)
            before = sum(agent.allocated_bytes() for agent in self.agents)
            pieces = [data[i << 18:(i + 1) << 18] for i in range(20)]
            with concurrent.futures.ThreadPoolExecutor(len(pieces)) as pool:
                self.assertTrue(list(pool.map(lambda piece: forwarder.exchange(b"e" + piece), pieces)) == pieces)
            stalled.shutdown(socket.SHUT_WR)
            wait_until(lambda: f"f {digest}" in self.follower.logs(alloc), "the upload ends while the download is stalled")
            self.assertLess(sum(agent.allocated_bytes() for agent in self.agents) - before, 64 << 20)

        with forwarder.connect() as connection, self.assertRaises(ConnectionResetError):
            connection.sendall(b"r")
            connection.recv(1)
        self.assertEqual(forwarder.exchange(b"w").decode(), alloc["ID"], "a reset ends only its own connection")

    def test_only_the_allocations_ports_are_reached_and_a_service_is_followed(self):
        first = self.database()
        with self.rights("read-logs", "submit-job"):
            self.refuses("alloc-exec", "alloc", "port-forward", "-service", "db", "0")
        self.refuses("it has sql (", "alloc", "port-forward", first["ID"], f"0:{self.follower.http}")
        self.refuses("no serving instance", "alloc", "port-forward", "-service", "other")
        self.refuses("from 0 to 65535", "alloc", "port-forward", first["ID"], "65536:sql")
        self.refuses("Choose another local port", "alloc", "port-forward", first["ID"], "sql")
        closed = Forwarder(self, self.follower, first["ID"], "0:closed")
        with closed.connect() as connection, self.assertRaises(ConnectionResetError):
            connection.recv(1)
        self.assertIn("connection refused", closed.next_line().lower())

        with self.rights("alloc-exec"):
            service = Forwarder(self, self.follower, "-service", "db", "0")
        self.assertEqual(service.exchange(b"w").decode(), first["ID"])
        self.follower.put(f"/v1/allocation/{first['ID']}/stop")
        self.follower.in_state("db", "running")
        second = wait_until(lambda: (one := self.listening()) != first and one, "the allocation is replaced")
        self.assertEqual(service.exchange(b"w").decode(), second["ID"])
        closed.connect().close()
        self.assertEqual(closed.process.wait(support.PATIENCE), 1, "its allocation has ended")

    def shop(self):
        self.follower.put("/v1/var/nomad/jobs/shop", {"Items": {"password": "sesame"}})
        self.follower.put("/v1/var/shared/keys", {"Items": {"key": "k1"}})
        self.follower.put("/v1/acl/policy/keys", {
            "Name": "keys", "JobACL": {"Namespace": "shop", "JobID": "shop", "Group": "work", "Task": "main"},
            "Rules": 'namespace "shop" {\n variables {\n path "shared/*" { capabilities = ["read"] }\n}\n}'})
        self.run_job(self.follower, "shop", group=PORTS + OTHER_TASKS, task=SECRETS)
        wait_until(lambda: self.follower.read("/v1/job/shop/deployment")["Status"] == "successful", "the job is deployed")

    def is_clean(self):
        allocs = [one for one in self.follower.read("/v1/allocations") if "/exec-" in one["JobID"]]
        return (not self.follower.read("/v1/jobs?prefix=shop/") and all(one["ClientStatus"] != "running" for one in allocs)
                and not any(os.path.exists(f"{agent.data}/alloc/{one['ID']}") for agent in self.agents for one in allocs))

    def test_a_one_off_command_has_the_tasks_secrets_and_leaves_the_job_alone(self):
        self.shop()

        def facts():
            return [self.follower.read(f"/v1/job/shop{path}") for path in ("", "/summary", "/deployments", "/services")]
        before = facts()
        script = ('echo $COLOUR $PASSWORD $KEY $NOMAD_JOB_ID $NOMAD_JOB_NAME "[$NOMAD_PORT_sql]"; '
                  'ls $NOMAD_ALLOC_DIR; cat; echo oh >&2; exit 7')
        with self.rights("submit-job", "dispatch-job"):
            self.refuses("alloc-exec", "job", "exec", "shop", "true")
        self.run_job(self.follower, "isolated", support.job("isolated", count=0).replace("raw_exec", "exec"))
        with self.rights("alloc-exec"):
            self.refuses("alloc-node-exec", "job", "exec", "shop", "true")
            unused = self.follower.put("/v1/job/isolated/exec")["JobID"]
        self.follower.nomad("job", "stop", "-detach", unused)
        with self.rights("alloc-exec", "alloc-node-exec"):
            self.assertEqual(self.follower.nomad("job", "exec", "shop", "--", "sh", "-c", script, stdin="input\n"),
                             (7, "red sesame k1 shop shop []\ndata\nlogs\ntmp\ninput\n", "oh\n"))
            self.assertEqual(self.follower.nomad("job", "exec", "-task", "prepare", "shop", "printenv", "NOMAD_TASK_NAME"),
                             (0, "prepare\n", ""))
            self.refuses("-group work -task main", "job", "exec", "-task", "none", "shop", "true")
            self.refuses("not found", "job", "exec", "shop", "no-such-program")
            terminal = Terminal(self.follower, "job", "exec", "shop", "sh", "-c", "tty; read code; exit $code")
        terminal.shows("/dev/pts/")
        self.assertEqual(len(self.follower.read("/v1/service/db")), 1)
        self.assertIn("No problems", self.follower.nomad("operator", "problems")[1])
        terminal.type("5\n")
        self.assertEqual(terminal.ended(), 5)
        wait_until(self.is_clean, "nothing is left")
        self.assertEqual(facts(), before)

    def test_a_one_off_command_ends_with_its_caller_and_tells_why_it_cannot_start(self):
        self.shop()
        for lose in (lambda cli: cli.kill(), lambda cli: self.follower.crash()):
            cli = in_background(self, self.follower, "job", "exec", "shop", "sh", "-c", "setsid sleep 3600 & echo $!; wait")
            process = support.Process(int(cli.stdout.readline()))
            lose(cli)
            wait_until(lambda: not process.lives(), "the command has ended")
        self.assertEqual(cli.wait(support.PATIENCE), 1)
        self.follower.start()
        wait_until(self.is_clean, "nothing is left")

        self.run_job(self.follower, "broken", count=0, task='user = "no-such-user"')
        self.refuses("no-such-user", "job", "exec", "broken", "true")
        self.run_job(self.follower, "large", count=0, memory=100_000_000)
        self.refuses("memory", "job", "exec", "large", "true")
        self.assertIn("No problems", self.follower.nomad("operator", "problems")[1])

    def test_the_last_crash_outlasts_collections(self):
        script = (f"cd {self.folder}; if mkdir 1 || (mkdir 2 && mkdir 2/$NOMAD_ALLOC_ID); then echo panic in $NOMAD_ALLOC_ID; "
                  "exit 2; fi; exec sleep 3600")
        policy = 'reschedule {\n delay = "5s"\n delay_function = "constant"\n}\nupdate { max_parallel = 0 }'
        self.run_job(self.follower, "web", support.job("web", script, group=policy).replace("attempts = 3", "attempts = 0"))

        def has_only_the_last_crash():
            failed = self.follower.allocs("web", "failed")
            running = self.follower.allocs("web", "running")
            return len(failed) == len(running) == 1 and failed[0]["NextAllocation"] == running[0]["ID"] and os.path.exists(
                f"{self.folder}/2/{failed[0]['ID']}") and failed[0]
        crashed = wait_until(has_only_the_last_crash, "the first crash is collected")
        self.run_job(self.follower, "later")
        self.follower.running("later")
        self.follower.nomad("job", "stop", "-detach", "later")
        wait_until(lambda: not self.follower.allocs("later"), "a newer allocation is collected")
        with self.rights("read-logs"):
            self.assertIn(f"panic in {crashed['ID']}", self.follower.nomad("job", "logs", "-all", "web")[1])
            self.assertIn("Use -all", self.follower.nomad("job", "logs", "web")[2])
        with self.rights("submit-job"):
            self.refuses("read-logs", "job", "logs", "-all", "web")


if __name__ == "__main__":
    skips.main()
