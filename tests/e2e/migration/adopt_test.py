"""`operator migrate adopt` on the files of a machine of HashiCorp's Nomad (tests/interop/save_client.py). Small programs
stand in for Nomad's helper processes. tests/interop/adopt_test.py uses the real Nomad."""

from __future__ import annotations

import fcntl
import gzip
import itertools
import json
import os
import pathlib
import re
import resource
import shutil
import signal
import subprocess
import tempfile
from typing import Any

import bolt
import namespaces
import nomad_archive
import podman_engine
import skips
import support
from support import wait_until

SAVED = pathlib.Path(support.ROOT, "tests/core/adoption/data")
SHOP = pathlib.Path("/run/shop")  # the saved files name this path
CONFIG = """
server {
  enabled          = true
  bootstrap_expect = 3
}
client {
  enabled                 = true
  network_interface       = "lo"
  gc_disk_usage_threshold = 100
  meta { rack = "a" }
  options = { "driver.allowlist" = "raw_exec,podman" }
}
"""
PODMAN = 'plugin "nomad-driver-podman" {\n config {\n socket_path = "unix:///run/podman/podman.sock"\n }\n}\n'
# Like the real ones, these have a file of their task open, and the executor outlives its task.
HELPERS = {"executor": """exec 3>>"$TASK/executor.out"
python3 -c 'import signal, sys; signal.signal(signal.SIGINT, lambda *_: sys.exit(print("stopped"))); print("ready", flush=True)
signal.pause()' >>"$TASK/local/notes"
read -r _
""", "logmon": """exec 3>>"$TASK/../alloc/logs/${TASK##*/}.stdout.0"
while read -r line; do echo "$line" >&3; done
"""}
# Answers the executor's Wait call on the given sockets: the task has exited with code 3.
WAIT_SERVER = """
import sys, grpc
from concurrent import futures
wait = grpc.unary_unary_rpc_method_handler(lambda request, context: bytes([0x0a, 2, 0x10, 3]))
service = grpc.method_handlers_generic_handler("hashicorp.nomad.plugins.executor.proto.Executor", {"Wait": wait})
server = grpc.server(futures.ThreadPoolExecutor(1), [service])
for path in sys.argv[1:]:
    server.add_insecure_port("unix://" + path)
server.start()
print("ready", flush=True)
server.wait_for_termination()
"""


def files_in(folder: pathlib.Path) -> dict[str, bytes]:
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


class SavedMachine(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        (SHOP / "journal").mkdir(parents=True)
        self.addCleanup(support.remove_folder, str(SHOP))
        self.data = SHOP / "oak/data"
        self.oak = self.agent("oak", CONFIG, data=str(self.data))
        self.addCleanup(lambda: [one.kill() for one in [*self.oak_process(), *support.processes_in(str(SHOP))]])
        self.snapshot = str(SAVED / "nomad.snap")
        self.seeding = ("-snapshot", self.snapshot, "-first-server")
        for folder in ("client", "server/raft"):
            (self.data / folder).mkdir(parents=True)
        (self.data / "server/raft/raft.db").write_bytes(b"a Bolt database")
        for name in ("client-id", "secret-id"):
            shutil.copy(SAVED / name, self.data / "client")
        self.state_db = self.data / "client/state.db"
        self.state_db.write_bytes(gzip.decompress((SAVED / "state.db.gz").read_bytes()))
        self.state = bolt.read(self.state_db.read_bytes())
        self.folders: dict[str, pathlib.Path] = {}
        for alloc, bucket in self.state[b"allocations"].items():
            for task in (key[5:].decode() for key in bucket if key.startswith(b"task-")):
                self.folders[task] = self.data / "alloc" / alloc.decode() / task
                (self.folders[task] / "local").mkdir(parents=True)
                (self.folders[task].parent / "alloc/logs").mkdir(parents=True, exist_ok=True)
        self.volume = self.data / "host_volumes" / next(iter(self.state[b"host_volumes_to_create"])).decode()
        self.volume.mkdir(parents=True)

    def oak_process(self) -> list[support.Process]:
        return [support.Process(self.oak.process.pid)] if self.oak.runs() else []

    def helper(self, kind: str, task: str, stdin: Any = subprocess.PIPE) -> subprocess.Popen[bytes]:
        self.write(kind, HELPERS[kind])
        process = self.enterContext(subprocess.Popen(
            ["sh", kind, *(["{}"] if kind == "executor" else [])], cwd=self.folder, stdin=stdin,
            env={**os.environ, "TASK": str(self.folders[task])}))
        self.addCleanup(process.kill)
        wait_until(lambda: os.path.exists(f"/proc/{process.pid}/fd/3"), f"the {kind} has opened its file")
        return process

    def start_clock(self) -> list[subprocess.Popen[bytes]]:
        notes = self.folders["clock"] / "local/notes"
        notes.write_text("")
        helpers = [self.helper("executor", "clock"), self.helper("logmon", "clock")]
        wait_until(lambda: notes.read_text() == "ready\n", "the task runs")
        return helpers

    def assert_clock_has_stopped(self, helpers: list[subprocess.Popen[bytes]]) -> None:
        self.assertEqual((self.folders["clock"] / "local/notes").read_text(), "ready\nstopped\n")
        self.assertEqual([one.wait(support.PATIENCE) for one in helpers], [-signal.SIGKILL] * 2)

    def command(self, *flags: str) -> list[str]:
        return ["operator", "migrate", "adopt", "-config", self.oak.config, *flags]

    def adopt(self, *flags: str, code: int = 0) -> str:
        got, output, errors = self.oak.nomad(*self.command(*flags))
        self.assertEqual(got, code, output + errors)
        return output + errors

    def assert_agent_refuses(self, hint: str = "nomad operator migrate adopt") -> None:
        code, output, errors = support.run(["agent", "-config", self.oak.config])
        self.assertEqual(code, 1)
        self.assertIn(hint, output + errors)


class AdoptTest(SavedMachine):
    def test_the_agent_goes_on_where_nomad_has_stopped(self) -> None:
        helpers = self.start_clock()
        self.assertRegex(self.adopt(*self.seeding), r"clock +raw_exec +restarts in place")
        self.assert_clock_has_stopped(helpers)
        for guard in ("client/state.db", "server/keystore"):  # Nomad cannot start on either
            self.assertIn("adopt -undo", (self.data / guard).read_text())
        self.assertIn("with -undo first", self.adopt("-snapshot", self.snapshot))
        self.oak.start().answers()
        node = self.oak.read("/v1/node/" + self.oak.node_is("oak", "ready")["ID"])
        self.assertEqual(node["ID"], (SAVED / "client-id").read_text())
        self.assertEqual((node["Meta"].get("rack"), node["Meta"]["owner"]), (None, "shop"))
        wait_until(lambda: self.oak.read("/v1/node/" + node["ID"])["HostVolumes"]["books"]["Path"] == str(self.volume),
                   "the node has its volume")
        starts = SHOP / "journal/starts"
        wait_until(lambda: starts.read_text(), "the clock has started")
        self.assertEqual([one["ID"] for one in self.oak.running("clock")], [self.folders["clock"].parent.name])
        # This job still runs in the snapshot.
        wait_until(lambda: self.oak.read(f"/v1/allocation/{self.folders['mail'].parent.name}")["ClientStatus"] == "complete",
                   "the dispatched job is complete")
        self.assertEqual(starts.read_text(), "clock.main[0]/clock\n")

        self.assertIn("is using this data directory", self.adopt("-undo", code=1))
        tasks = [one for one in support.processes_in(str(SHOP)) if b"JOURNAL" in support.command_line_of(one.pid)]
        self.oak.crash()
        self.adopt("-undo")
        self.assertEqual({one.lives() for one in tasks}, {False})
        self.assertEqual(sorted(os.listdir(self.data / "client")), ["client-id", "secret-id", "state.db"])
        self.assert_agent_refuses()

    def test_the_agent_learns_how_a_task_has_exited_while_no_agent_ran(self) -> None:
        alloc = {"ID": self.folders["clock"].parent.name}
        stored = self.state[b"allocations"][alloc["ID"].encode()][b"task-clock"][b"local_state"]
        (SHOP / "oak/tmp").mkdir()
        sockets = re.findall(rb"/run/shop/oak/tmp/plugin\d+", stored)
        server = self.enterContext(subprocess.Popen(["/usr/bin/python3", "-c", WAIT_SERVER, *sockets], stdout=subprocess.PIPE))
        self.addCleanup(server.kill)
        assert server.stdout
        self.assertEqual(server.stdout.readline(), b"ready\n")
        self.start_clock()
        self.assertRegex(self.adopt(*self.seeding), r"clock +raw_exec +has exited")
        self.oak.start().answers()

        def events() -> list[Any]:
            found = self.task_state(self.oak, alloc, "clock")["Events"]
            return list(itertools.dropwhile(lambda one: one["Type"] != "Started", found))[1:]
        first = wait_until(events, "the client reports")[0]
        self.assertEqual((first["Type"], first["ExitCode"]), ("Terminated", 3))

    def test_a_job_that_nomad_has_finished_and_removed_does_not_run_again(self) -> None:
        mail = self.folders["mail"].parent.name
        del self.state[b"allocations"][mail.encode()]
        self.state_db.write_bytes(bolt.write(self.state))
        self.assertIn("will be reported as complete", self.adopt(*self.seeding))
        self.oak.start().answers()
        wait_until(lambda: self.oak.read(f"/v1/allocation/{mail}")["ClientStatus"] == "complete", "the allocation is complete")
        job = self.oak.read(f"/v1/allocation/{mail}")["JobID"]
        self.assertEqual(self.oak.nomad("job", "eval", job)[0], 0)
        self.assertEqual([one["ID"] for one in self.oak.allocs(job)], [mail])

    def crash(self, flags: tuple[str, ...], output_bytes: int) -> None:
        """The kernel kills the command once it prints more than `output_bytes`. It prints each step before it acts."""
        start = 2**26  # above the size of the files that it writes

        def limit() -> None:
            resource.setrlimit(resource.RLIMIT_FSIZE, (start + output_bytes,) * 2)
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        with tempfile.TemporaryFile() as output:
            output.seek(start)
            done = subprocess.run([support.NOMAD, *self.command(*flags)], stdout=output, stderr=subprocess.DEVNULL,
                                  preexec_fn=limit)
        self.assertEqual(done.returncode, -signal.SIGXFSZ)

    def records(self) -> Any:
        text = support.run(["operator", "client-state", str(self.data)])[1]
        return json.loads(re.sub(r'"(Time|LastRestart)": [^,\n]*', r'"\1": 0', text)), sorted(
            name for name in files_in(self.data) if not name.startswith(("server/raft/snap", "server.undone")))

    def test_both_directions_can_crash_before_any_step_and_be_run_again(self) -> None:
        def places_of_steps(flags: tuple[str, ...]) -> list[int]:
            code, output, errors = support.run(self.command(*flags))
            self.assertEqual(code, 0, errors)
            return list(itertools.accumulate(map(len, output[output.index("Write "):].splitlines(keepends=True)[:-1]),
                                             initial=output.index("Write ")))

        def nomads_files() -> dict[str, bytes]:
            return {name: data for name, data in files_in(self.data).items() if not name.startswith(("alloc/", "server.undone"))}
        forth, back, before = (*self.seeding, "-verbose"), ("-undo", "-verbose"), nomads_files()
        self.start_clock()
        there = places_of_steps(forth)
        records = self.records()
        and_back = places_of_steps(back)
        self.assertGreater(min(len(there), len(and_back)), 20)
        for one, other in itertools.zip_longest(there, and_back, fillvalue=0):
            with self.subTest(one=one, other=other):
                helpers = self.start_clock()
                self.crash(forth, one)
                if one != there[-1]:
                    self.assert_agent_refuses()
                self.adopt(*forth)
                self.assert_clock_has_stopped(helpers)
                self.assertEqual(self.records(), records)
                self.crash(back, other)
                self.adopt(*back)
                self.assertEqual(nomads_files(), before)

    def test_a_node_with_cloud_attributes_needs_the_setting(self) -> None:
        snapshot = pathlib.Path(self.folder, "aws.snap")
        snapshot.write_bytes(nomad_archive.changed(
            self.snapshot, lambda state: state.replace(b"unique.storage.volume", b"platform.aws.ami-name")))
        flags = ("-snapshot", str(snapshot), "-first-server", "-dry-run")
        self.assertIn('will lose its platform.aws.* attributes and instance credentials. Set cloud = "aws"', self.adopt(*flags))
        clock = self.state[b"allocations"][self.folders["clock"].parent.name.encode()]
        clock[b"alloc"] = clock[b"alloc"].replace(b"$NOMAD_ALLOC_NAME/$NOMAD_TASK_NAME", b"${attr.platform.aws.instance-type}")
        self.state_db.write_bytes(bolt.write(self.state))
        self.assertIn("uses the node's platform.aws.* attributes", self.adopt(*flags, code=1))
        self.oak.configure(CONFIG.replace("client {", 'client {\n  cloud = "aws"\n  cloud_metadata_url = "http://127.0.0.1:1"'))
        self.assertNotIn("platform.aws", self.adopt(*flags))

    def test_a_dry_run_and_every_refusal_change_nothing(self) -> None:
        helpers = self.start_clock()

        def expect(text: str, *flags: str, code: int = 1) -> None:
            before = files_in(self.data)
            self.assertIn(text, self.adopt(*flags, code=code))
            self.assertEqual(files_in(self.data), before)
        with open(self.state_db, "rb") as locked:
            fcntl.flock(locked, fcntl.LOCK_EX)
            expect("Nomad is running", *self.seeding)
            expect("can be adopted", *self.seeding, "-dry-run", code=0)
        expect("Cannot ask the new cluster")
        expect("does not know node", "-snapshot", nomad_archive.ARCHIVE)
        expect("Cannot read the snapshot", "-snapshot", self.oak.config)
        expect("-first-server needs -snapshot", "-first-server")
        expect("not adopted", "-undo", code=0)
        expect("No server of the new cluster was found", "-snapshot", self.snapshot, "-dry-run", code=0)
        expect("No server of the new cluster was found", "-snapshot", self.snapshot)
        unpaused = pathlib.Path(self.folder, "unpaused.snap")
        unpaused.write_bytes(nomad_archive.changed(
            self.snapshot, lambda state: state.replace(b"PauseEvalBroker\xc3", b"PauseEvalBroker\xc2")))
        expect("was not paused", "-snapshot", str(unpaused), "-dry-run", code=0)
        self.oak.configure(CONFIG.replace("bootstrap_expect = 3", "bootstrap_expect = 1"))
        expect("would start an empty cluster", "-snapshot", self.snapshot)
        expect("can be adopted", "-snapshot", self.snapshot, "-dry-run", code=0)
        os.chown(self.state_db, 12345, 0)
        expect("belongs to user 12345", *self.seeding)
        os.chown(self.state_db, 0, 0)

        self.state_db.write_bytes(self.state_db.read_bytes()[:20000])
        expect("state.db: page", *self.seeding)
        self.state_db.write_bytes(bolt.write(self.state | {b"meta": {b"version": b"9"}}))
        expect('schema version is "9"', *self.seeding)
        clock = self.state[b"allocations"][self.folders["clock"].parent.name.encode()]
        alloc = clock[b"alloc"]
        clock[b"alloc"] = alloc.replace(b"\xa8raw_exec", b"\xa8firework")
        self.state_db.write_bytes(bolt.write(self.state))
        expect("firework", *self.seeding)
        clock[b"alloc"] = alloc.replace(b"\xa7Version\x00", b"\xa7Version\x05")
        self.state_db.write_bytes(bolt.write(self.state))
        expect("job version 5 here", *self.seeding)
        self.assertEqual([one.poll() for one in helpers], [None, None])
        self.adopt(*self.seeding, "-accept-changes")

        self.state_db.write_bytes(bolt.write(self.state | {b"more": {}}))
        self.assert_agent_refuses("Nomad has run on")
        expect("Nomad has run on", *self.seeding)


class PodmanTest(SavedMachine):
    def test_a_container_keeps_running_and_its_pipe_is_read(self) -> None:
        """The container is made as HashiCorp's plugin makes it: it has no label, and writes to logmon's pipe."""
        if reason := podman_engine.missing():
            self.skipTest(reason)
        registry = podman_engine.Registry()
        registry.publish("library/busybox:1")
        podman_engine.prepare_host(registry)
        podman = podman_engine.Service(rootless=False)
        self.addCleanup(podman_engine.remove_control_groups)
        podman.start()
        self.addCleanup(podman.close)
        alloc = {"ID": self.folders["db"].parent.name}
        pipe, log = (self.folders["db"].parent / "alloc/logs" / name for name in (".db.stdout.fifo", "db.stdout.0"))
        os.mkfifo(pipe)
        with open(pipe, "r+b", buffering=0) as both_ends:
            logmon = self.helper("logmon", "db", both_ends)
        container = podman.podman(
            "run", "--detach", f"--name=db-{alloc['ID']}", "--network=none", "--log-driver=k8s-file", f"--log-opt=path={pipe}",
            "docker.io/library/busybox:1", "sh", "-c",
            "trap 'echo last; exit' TERM; trap 'echo line $((i=i+1))' USR1; echo ready; while :; do sleep 1 & wait; done").strip()
        pid = podman.inspect(alloc, "db")["State"]["Pid"]

        def lines() -> list[str]:
            return [line.split(" F ")[1] for line in log.read_text().splitlines()]
        wait_until(lambda: lines() == ["ready"], "logmon writes")

        def with_podman(data: bytes) -> bytes:
            return data.replace(b"\xa6Driver\xa6docker", b"\xa6Driver\xa6podman")
        bucket = self.state[b"allocations"][alloc["ID"].encode()]
        bucket[b"alloc"] = with_podman(bucket[b"alloc"])
        bucket[b"task-db"][b"local_state"] = re.sub(rb"(?<=ContainerID\xda\x00\x40).{64}", container.encode(),
                                                    bucket[b"task-db"][b"local_state"])
        self.state_db.write_bytes(bolt.write(self.state))
        snapshot = os.path.join(self.folder, "podman.snap")
        pathlib.Path(snapshot).write_bytes(nomad_archive.changed(self.snapshot, with_podman))
        self.assertIn("nomad-driver-podman", self.adopt("-snapshot", snapshot, "-first-server", code=1))
        self.oak.configure(CONFIG + PODMAN)
        self.assertRegex(self.adopt("-snapshot", snapshot, "-first-server"), r"db +podman +keeps running")
        os.kill(pid, signal.SIGUSR1)
        wait_until(lambda: lines() == ["ready", "line 1"], "logmon writes until the agent starts")

        self.oak.start().answers()
        self.assertEqual(logmon.wait(support.PATIENCE), -signal.SIGKILL)
        os.kill(pid, signal.SIGUSR1)
        wait_until(lambda: lines() == ["ready", "line 1", "line 2"], "the agent's collector writes")
        self.oak.node_is("oak", "ready")
        wait_until(lambda: self.task_state(self.oak, alloc, "db")["Events"][-1]["Type"] == "Adopted", "the client reports")
        self.assertEqual(podman.inspect(alloc, "db")["State"]["Pid"], pid)
        self.assertEqual(self.oak.nomad("job", "stop", "-detach", "db")[0], 0)
        wait_until(lambda: podman.containers(alloc) == [], "the container is removed")
        self.assertEqual(lines()[-1], "last")


if __name__ == "__main__":
    namespaces.isolate_or_skip()
    subprocess.run(["ip", "address", "add", "10.7.0.1/32", "dev", "lo"], check=True)  # the saved allocations' ports are on it
    skips.main()
