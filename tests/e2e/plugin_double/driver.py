"""The driver service. It runs each task's `command` and `args` under executor.py, and enforces the order of the calls."""

import asyncio
import fcntl
import json
import os
import pty
import signal
import struct
import subprocess
import sys
import termios
from pathlib import Path

import store
from store import SETTINGS, Refusal
from wire import entries, from_msgpack

EXECUTOR = [sys.executable, "-B", "-S", "-I", str(Path(__file__).with_name("executor.py"))]
BOOT = Path("/proc/sys/kernel/random/boot_id").read_text()
FILES = ["none", "chroot", "image", "unveil"]
NETWORK_MODES = ["host", "group", "task", "none"]


def read_task_config(config):
    resources, network, dns = config.part(6), config.part(16), config.part(17)
    allocated, linux = resources.part(1), resources.part(2)
    texts = {"id": 1, "name": 2, "user": 9, "alloc_dir": 10, "stdout": 11, "stderr": 12, "group": 13, "job": 14, "alloc_id": 15,
             "job_id": 18, "namespace": 19, "node": 20, "node_id": 21, "parent_job_id": 22}
    return {
        **{name: config.text(field) for name, field in texts.items()},
        "config": from_msgpack(config.bytes(3)), "env": config.pairs(4), "device_env": config.pairs(5),
        "resources": {"cpu": allocated.part(1).number(1), "memory_mb": allocated.part(2).number(2),
                      "memory_max_mb": allocated.part(2).number(3), "cpu_shares": linux.number(3),
                      "memory_bytes": linux.number(4), "cores": linux.text(6), "cpu_fraction": linux.number(8),
                      "cgroup": linux.text(9)},
        "ports": [{"label": port.text(1), "value": port.number(2), "to": port.number(3), "ip": port.text(4)}
                  for port in resources.parts(3)],
        "mounts": [{"task": mount.text(1), "host": mount.text(2), "read_only": bool(mount.number(3)),
                    "propagation": mount.text(4)} for mount in config.parts(7)],
        "devices": [{"task": device.text(1), "host": device.text(2), "permissions": device.text(3)}
                    for device in config.parts(8)],
        "network": {"mode": NETWORK_MODES[network.number(1)], "path": network.text(2), "labels": network.pairs(3),
                    "hostname": network.part(4).text(1), "address": network.part(4).text(2)},
        "dns": {"servers": dns.texts(1), "searches": dns.texts(2), "options": dns.texts(3)},
        "files": SETTINGS["capabilities"]["files"]}


def process_status(pid):
    """The fields of /proc/PID/stat from the state on, or None if the process has exited."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    except OSError:
        return None
    return None if fields[0] == "Z" else fields


def identity(pid):
    status = process_status(pid)
    return status and status[19]


def exit_result(code):
    return {1: 128 - code, 2: -code} if code < 0 else {1: code}


def signal_number(name):
    if name not in signal.Signals.__members__:
        raise Refusal(f"unknown signal {name}")
    return signal.Signals[name]


async def readable(descriptor):
    loop, ready = asyncio.get_running_loop(), asyncio.Event()
    loop.add_reader(descriptor, ready.set)
    try:
        await ready.wait()
    finally:
        loop.remove_reader(descriptor)


def folder_of(task_id):
    return store.STORE / "tasks" / task_id.replace("/", "_")


class Task:
    def __init__(self, task_id, state):
        self.folder, self.state = folder_of(task_id), state
        self.config = json.loads((self.folder / "task.json").read_text())
        self.ended = asyncio.ensure_future(self.watch())

    async def watch(self):
        if self.state["identity"] and identity(self.state["executor"]) == self.state["identity"]:
            try:
                process = os.pidfd_open(self.state["executor"])
                await readable(process)
                os.close(process)
            except ProcessLookupError:
                pass
        status = self.folder / "exit.json"
        return json.loads(status.read_text()) if status.exists() else None

    def send(self, number):
        try:
            if not self.ended.done():
                (os.killpg if number == signal.SIGKILL else os.kill)(self.state["pid"], number)
        except ProcessLookupError:
            pass

    async def wait(self, timeout=None):
        await asyncio.wait([self.ended], timeout=timeout)

    async def execute(self, command, **how):
        return await asyncio.create_subprocess_exec(*EXECUTOR, self.folder, *command, start_new_session=True, **how)


class Driver:
    SERVICE = "hashicorp.nomad.plugins.drivers.proto.Driver"

    def __init__(self):
        self.tasks = {}

    def find(self, method, request, **details):
        store.note(method, id=request.text(1), **details)
        if request.text(1) not in self.tasks:
            raise Refusal("task not found for given id")
        return self.tasks[request.text(1)]

    async def Init(self, _):
        store.note("Init")

    async def Shutdown(self, _):
        store.note("Shutdown")

    async def TaskConfigSchema(self, _):
        store.note("TaskConfigSchema")
        return {1: SETTINGS["task_schema"]}

    async def Capabilities(self, _):
        store.note("Capabilities")
        can = SETTINGS["capabilities"]
        return {1: {1: can["signals"], 2: can["exec"], 3: FILES.index(can["files"]),
                    4: bytes(map(NETWORK_MODES.index, can["networks"])), 5: can["creates_network"], 6: not can["mounts"],
                    8: not can["logs"], 9: can["dynamic_users"]}}

    async def Fingerprint(self, _):
        store.note("Fingerprint")
        async for told in store.versions("fingerprint"):
            yield {1: entries(told["attributes"], store.attribute), 3: told["description"],
                   2: ["undetected", "unhealthy", "healthy"].index(told["health"])}

    async def StartTask(self, request):
        config = read_task_config(request.part(1))
        store.note("StartTask", **config)
        folder = folder_of(config["id"])
        if folder.exists():
            raise Refusal(f"task with ID {config['id']} already started")
        folder.mkdir(parents=True)
        (folder / "task.json").write_text(json.dumps(config))
        executor = await asyncio.create_subprocess_exec(*EXECUTOR, folder, cwd=folder, start_new_session=True,
                                                        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                                        stderr=subprocess.STDOUT)
        said = (await executor.stdout.readline()).decode().strip()
        if not said.startswith("started "):
            raise Refusal(f"failed to launch the command: {said}")
        state = {"pid": int(said.split()[1]), "executor": executor.pid, "identity": identity(executor.pid), "boot": BOOT}
        self.tasks[config["id"]] = Task(config["id"], state)
        network = SETTINGS["task_network"]
        # The state is not UTF-8, so that an agent that stores it as text damages it.
        return {3: {1: 1, 2: request.bytes(1), 3: 1, 4: b"\xff\0" + json.dumps(state).encode()},
                4: network and {1: entries(network.get("ports", {})), 2: network["address"], 3: network.get("advertise")}}

    async def RecoverTask(self, request):
        handle = request.part(2)
        task_id = handle.part(2).text(1)
        store.note("RecoverTask", id=task_id)
        if handle.number(1) != 1 or not handle.bytes(4).startswith(b"\xff\0") or not folder_of(task_id).exists():
            raise Refusal("the handle is not the one that StartTask returned")
        state = json.loads(handle.bytes(4)[2:])
        is_known = identity(state["executor"]) == state["identity"] or (folder_of(task_id) / "exit.json").exists()
        if state["boot"] != BOOT or not is_known:
            raise Refusal("failed to reattach to the executor")
        if task_id not in self.tasks:
            self.tasks[task_id] = Task(task_id, state)

    async def WaitTask(self, request):
        task = self.find("WaitTask", request)
        await task.wait()
        code = task.ended.result()
        return {1: {1: -1}, 2: "the executor has died"} if code is None else {1: exit_result(code)}

    async def StopTask(self, request):
        task = self.find("StopTask", request, timeout=request.seconds(2), signal=request.text(3))
        task.send(signal_number(request.text(3) or "SIGINT"))
        await task.wait(request.seconds(2))
        task.send(signal.SIGKILL)
        await task.wait()

    async def DestroyTask(self, request):
        task = self.find("DestroyTask", request, force=bool(request.number(2)))
        if not task.ended.done() and not request.number(2):
            raise Refusal("cannot destroy running task")
        task.send(signal.SIGKILL)
        await task.wait()
        self.tasks.pop(request.text(1), None)

    async def InspectTask(self, request):
        task = self.find("InspectTask", request)
        return {1: {1: request.text(1), 2: task.config["name"], 3: 2 if task.ended.done() else 1}}

    async def SignalTask(self, request):
        self.find("SignalTask", request, signal=request.text(2)).send(signal_number(request.text(2)))

    async def TaskStats(self, request):
        task = self.find("TaskStats", request, interval=request.seconds(2))
        while not task.ended.done() and (status := process_status(task.state["pid"])):
            # The CPU figures are constant, so that tests can recognize them.
            usage = {1: {1: 2.5, 2: 10.0, 3: 250.0, 6: 12.5, 7: bytes([0, 1, 5])},
                     2: {1: int(status[21]) * os.sysconf("SC_PAGE_SIZE"), 6: bytes([0])}}
            yield {1: {1: request.text(1), 2: store.timestamp(), 3: usage, 4: entries({str(task.state["pid"]): usage})}}
            await task.wait(request.seconds(2) or 1)

    async def TaskEvents(self, _):
        sent = len(store.read("events") or [])
        store.note("TaskEvents")
        async for events in store.versions("events"):
            for event in (events or [])[sent:]:
                for task_id, task in list(self.tasks.items()):
                    yield {1: task_id, 2: task.config["alloc_id"], 3: task.config["name"], 4: store.timestamp(),
                           5: event["message"], 6: entries(event["annotations"])}
            sent = len(events or [])

    async def ExecTask(self, request):
        task = self.find("ExecTask", request, command=request.texts(2), timeout=request.seconds(3))
        child = await task.execute(request.texts(2), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        try:
            output, errors = await asyncio.wait_for(child.communicate(), request.seconds(3) or None)
        except asyncio.TimeoutError:
            raise Refusal("context deadline exceeded", "DEADLINE_EXCEEDED") from None
        finally:
            if child.returncode is None:
                os.killpg(child.pid, signal.SIGKILL)
        return {1: output, 2: errors, 3: exit_result(child.returncode)}

    async def ExecTaskStreaming(self, requests):
        requests = aiter(requests)
        setup = (await anext(requests)).part(1)
        task = self.find("ExecTaskStreaming", setup, command=setup.texts(2), tty=bool(setup.number(3)))
        session = Session(bool(setup.number(3)))
        child = await task.execute(setup.texts(2), **session.far_ends)
        feeding = asyncio.ensure_future(session.feed(requests))
        try:
            async for answer in session.output():
                yield answer
            yield {3: True, 4: exit_result(await child.wait())}
        finally:
            feeding.cancel()
            if child.returncode is None:
                os.killpg(child.pid, signal.SIGKILL)

    async def CreateNetwork(self, request):
        store.note("CreateNetwork", alloc_id=request.text(1), hostname=request.text(2))
        path = store.STORE / f"netns-{request.text(1)}"
        is_new = not os.path.ismount(path)
        if is_new:
            path.touch()
            subprocess.run(["unshare", f"--net={path}", "ip", "link", "set", "lo", "up"], check=True)
        return {1: {1: 1, 2: str(path), 3: entries({"owner": SETTINGS["name"]}), 4: {1: request.text(2)}}, 2: is_new}

    async def DestroyNetwork(self, request):
        store.note("DestroyNetwork", alloc_id=request.text(1), path=request.part(2).text(2), labels=request.part(2).pairs(3))
        path = store.STORE / f"netns-{request.text(1)}"
        if os.path.ismount(path):
            subprocess.run(["umount", path], check=True)
        path.unlink(missing_ok=True)


class Session:
    """The pipes or the terminal of a streaming exec."""

    def __init__(self, tty):
        self.tty = tty
        if tty:
            near, far = pty.openpty()
            self.input, self.outputs = open(os.dup(near), "wb", 0), {1: open(near, "rb", 0)}
            self.far_ends = {"stdin": far, "stdout": far, "stderr": far}
        else:
            stdin, stdout, stderr = os.pipe(), os.pipe(), os.pipe()
            self.input, self.outputs = open(stdin[1], "wb", 0), {1: open(stdout[0], "rb", 0), 2: open(stderr[0], "rb", 0)}
            self.far_ends = {"stdin": stdin[0], "stdout": stdout[1], "stderr": stderr[1]}

    async def feed(self, requests):
        async for request in requests:
            if request.has(2) and self.tty:
                size = struct.pack("HHHH", request.part(2).number(1), request.part(2).number(2), 0, 0)
                fcntl.ioctl(self.input, termios.TIOCSWINSZ, size)
            if data := request.part(3).bytes(1):
                await asyncio.to_thread(self.input.write, data)
            if request.part(3).number(2) and not self.tty:
                self.input.close()

    async def output(self):
        for descriptor in set(self.far_ends.values()):
            os.close(descriptor)
        answers = asyncio.Queue(4)

        async def copy(field, source):
            try:
                while await readable(source.fileno()) or (data := source.read(32768)):
                    await answers.put({field: {1: data}})
            except OSError:  # a terminal reports its end as EIO
                pass
            await answers.put({field: {2: True}})
        copying = [asyncio.ensure_future(copy(*output)) for output in self.outputs.items()]
        try:
            for _ in copying:
                while 1 in next(iter((answer := await answers.get()).values())):
                    yield answer
                yield answer
        finally:
            for one in copying:
                one.cancel()
