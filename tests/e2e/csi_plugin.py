"""A CSI plugin for the tests, built on Debian's python3-grpcio. Usage: `csi_plugin.py STORE NODE_NAME`.

Volumes are folders in STORE, which all instances share. The plugin creates real mounts, and rejects calls that arrive
in an order that the specification forbids. It logs each call to STORE/calls. If STORE/fail-METHOD exists, that method
fails. Messages are encoded with the specification's field numbers, so that the plugin shares no code with the agent."""

import collections
import os
import shutil
import subprocess
import sys
from concurrent import futures
from pathlib import Path

import grpc

STORE, NODE = Path(sys.argv[1]), sys.argv[2]


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def encode(message):
    """Encodes a dict that maps field numbers to a number, string, message or a list of these."""
    out = b""
    for field, values in message.items():
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, int):
                out += varint(field << 3) + varint(value)
            else:
                inner = value.encode() if isinstance(value, str) else encode(value)
                out += varint(field << 3 | 2) + varint(len(inner)) + inner
    return out


class Message:
    def __init__(self, data):
        rest = collections.deque(data)

        def number():
            byte = rest.popleft()
            return byte if byte < 128 else byte & 127 | number() << 7
        self.fields = collections.defaultdict(list)
        while rest:
            tag, value = number(), number()
            self.fields[tag >> 3].append(bytes(rest.popleft() for _ in range(value)) if tag & 7 else value)

    def number(self, field):
        return sum(self.fields[field])

    def text(self, field):
        return b"".join(self.fields[field]).decode()

    def part(self, field):
        return Message(b"".join(self.fields[field]))

    def pairs(self, field):
        return {pair.text(1): pair.text(2) for pair in map(Message, self.fields[field])}


def features(*numbers):
    return {1: [{1: {1: number}} for number in numbers]}


def folder(request):
    path = STORE / request.text(1)
    if not path.is_dir():
        raise FileNotFoundError(f"no volume «{path.name}»")
    return path


def attached(volume):
    return [mark.name[3:] for mark in volume.glob("on-*")]


def snapshot(path):
    return {1: 2048, 2: path.name, 3: (path / "source").read_text(), 4: {1: 1700000000}, 5: 1}


def mount(source, target):
    if not os.path.ismount(target) and not os.path.samefile(source, target):
        subprocess.run(["mount", "--bind", source, target], check=True)


def unmount(target):
    subprocess.run(["umount", target], check=False)


class Plugin:
    def Probe(self, _):
        return {1: {1: 1}}

    def GetPluginInfo(self, _):
        return {1: "folders.test", 2: "1.2.3"}

    def GetPluginCapabilities(self, _):
        return features(1, 2)

    def ControllerGetCapabilities(self, _):
        return features(1, 2, 3, 5, 6, 9, 99)

    def NodeGetCapabilities(self, _):
        return features(1, 3)

    def NodeGetInfo(self, _):
        return {1: NODE, 3: {1: {1: "zone", 2: "a"}}}

    def CreateVolume(self, request):
        assert request.pairs(5) == {"password": "hunter2"}, "wrong secrets"
        volume = STORE / f"vol-{request.text(1)}"
        (volume / "data").mkdir(parents=True, exist_ok=True)
        if source := request.part(6).part(1).text(1):
            shutil.copytree(STORE / source / "data", volume / "data", dirs_exist_ok=True)
        (volume / "data").chmod(0o777)
        zone = request.part(7).part(1).pairs(1).get("zone", "a")
        return {1: {1: request.part(2).number(1), 2: volume.name, 3: {1: "tier", 2: "gold"}, 5: {1: {1: "zone", 2: zone}}}}

    def DeleteVolume(self, request):
        assert request.pairs(2) == {"password": "hunter2"}, "wrong secrets"
        assert not attached(folder(request)), "still attached"
        shutil.rmtree(folder(request))

    def ValidateVolumeCapabilities(self, request):
        folder(request)
        return {1: {}}

    def ListVolumes(self, _):
        return {1: [{1: {2: volume.name}, 2: {1: attached(volume)}} for volume in sorted(STORE.glob("vol-*"))]}

    def ControllerPublishVolume(self, request):
        is_single_node = request.part(3).part(3).number(1) <= 2
        assert not is_single_node or attached(folder(request)) in ([], [request.text(2)]), "attached to another node"
        (folder(request) / f"on-{request.text(2)}").touch()
        return {1: {1: "device", 2: f"/dev/{request.text(2)}"}}

    def ControllerUnpublishVolume(self, request):
        (folder(request) / f"on-{request.text(2)}").unlink(missing_ok=True)

    def ControllerExpandVolume(self, request):
        return {1: request.part(2).number(1), 2: 1}

    def CreateSnapshot(self, request):
        path = STORE / f"snap-{request.text(2)}"
        shutil.copytree(folder(request) / "data", path / "data")
        (path / "source").write_text(request.text(1))
        return {1: snapshot(path)}

    def DeleteSnapshot(self, request):
        shutil.rmtree(folder(request))

    def ListSnapshots(self, request):
        paths = [path for path in sorted(STORE.glob("snap-*")) if path.name >= request.text(2)]
        most = request.number(1) or len(paths)
        return {1: [{1: snapshot(path)} for path in paths[:most]], 2: [path.name for path in paths[most:most + 1]]}

    def NodeStageVolume(self, request):
        assert NODE in attached(folder(request)) and request.pairs(2) == {"device": f"/dev/{NODE}"}, "not attached"
        assert request.pairs(5) == {"password": "hunter2"} and request.pairs(6) == {"tier": "gold"}, "wrong secrets or context"
        assert request.part(4).part(2).text(2) == "noatime", "wrong mount flags"
        mount(folder(request) / "data", request.text(3))

    def NodePublishVolume(self, request):
        assert os.path.samefile(request.text(3), folder(request) / "data"), "not staged"
        Path(request.text(4)).mkdir(exist_ok=True)
        mount(request.text(3), request.text(4))

    def NodeExpandVolume(self, request):
        assert os.path.samefile(request.text(2), folder(request) / "data"), "not published"

    def NodeUnpublishVolume(self, request):
        unmount(request.text(2))

    def NodeUnstageVolume(self, request):
        unmount(request.text(2))


class Handler(grpc.GenericRpcHandler):
    def service(self, details):
        service, method = details.method[1:].split("/")
        owner = "Node" if method.startswith("Node") else "Identity" if method.startswith(("Probe", "Get")) else "Controller"
        if service != f"csi.v1.{owner}" or not hasattr(Plugin, method):
            return None

        def call(request, context):
            with open(STORE / "calls", "a", encoding="utf-8") as calls:
                calls.write(f"{method} {NODE}\n")
            if (STORE / f"busy-{method}").exists():
                return context.abort(grpc.StatusCode.ABORTED, "an operation is pending")
            try:
                assert context.time_remaining() <= 121, "the call has no deadline"
                assert not (STORE / f"fail-{method}").exists(), "told to fail"
                return getattr(Plugin(), method)(request) or {}
            except AssertionError as error:
                return context.abort(grpc.StatusCode.FAILED_PRECONDITION, str(error))
            except FileNotFoundError as error:
                return context.abort(grpc.StatusCode.NOT_FOUND, str(error))
        return grpc.unary_unary_rpc_method_handler(call, Message, encode)


if __name__ == "__main__":
    server = grpc.server(futures.ThreadPoolExecutor(4), [Handler()])
    server.add_insecure_port(os.environ["CSI_ENDPOINT"])
    server.start()
    server.wait_for_termination()
