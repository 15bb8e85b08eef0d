"""A Nomad plugin for the tests, built on Debian's python3-grpcio. Usage: `main.py STORE [ARGUMENT...]`.

This file has go-plugin's handshake and the base service. Tests use the plugin through ../plugins.py."""

import asyncio
import inspect
import os
import signal
import sys
import time

import grpc

import faults
import store
from device import Device
from driver import Driver
from store import SETTINGS
from wire import Message, encode, from_msgpack

COOKIE = "e4327c2e01eabfd75a8a67adb114fb34a757d57eee7728d857a8cec6e91a7255"
RECOVERABLE = "type.googleapis.com/hashicorp.nomad.plugins.shared.structs.RecoverableError"


class Base:
    SERVICE = "hashicorp.nomad.plugins.base.proto.BasePlugin"

    async def PluginInfo(self, _):
        store.note("PluginInfo")
        return {1: {"driver": 2, "device": 3}.get(SETTINGS["kind"], 0), 2: SETTINGS["api_versions"], 3: SETTINGS["version"],
                4: SETTINGS["name"]}

    async def ConfigSchema(self, _):
        store.note("ConfigSchema")
        return {1: SETTINGS["config_schema"]}

    async def SetConfig(self, request):
        driver = request.part(2).part(1)
        store.note("SetConfig", config=from_msgpack(request.bytes(1)), api_version=request.text(3),
                   ports=[driver.number(2), driver.number(1)], cores=len(driver.part(3).parts(3)))


class Controller:
    SERVICE = "plugin.GRPCController"

    async def Shutdown(self, _):
        store.note("Exit")
        os._exit(0)  # Go plugins also exit before they answer


class Stdio:
    SERVICE = "plugin.GRPCStdio"

    async def StreamStdio(self, _):
        """A Go plugin's own prints go here, and block the plugin unless they are read."""
        for _ in range(4):
            yield {1: 1, 2: b"x" * 65536}
        (store.STORE / "printed").touch()
        await asyncio.Event().wait()


async def refuse(context, error):
    code = getattr(grpc.StatusCode, error.code)
    status = encode({1: code.value[0], 2: str(error), 3: {1: RECOVERABLE, 2: {1: True}}})
    await context.abort(code, str(error), (("grpc-status-details-bin", status),) if error.recoverable else ())


class Handler(grpc.GenericRpcHandler):
    def __init__(self, *services):
        self.services = {service.SERVICE: service for service in services}

    def service(self, details):
        service, name = details.method[1:].split("/")
        method = getattr(self.services.get(service), name, None)
        if method is None:
            return None
        place = "Exit" if service == Controller.SERVICE else name

        async def answers(request, context):
            try:
                if fault := faults.take(place):
                    store.note("Fault", place=place, kind=fault)
                if (instead := await faults.play(fault, place)) is not None:
                    yield instead
                elif inspect.isasyncgenfunction(method):
                    async for answer in method(request):
                        yield answer
                        while fault == "flood":
                            yield answer
                else:
                    answer = await method(request) or {}
                    await faults.play(faults.take(f"after-{place}"), f"after-{place}")
                    yield answer
            except store.Refusal as error:
                await refuse(context, error)

        # On the wire, a unary answer is a stream of one message.
        kind = grpc.stream_stream_rpc_method_handler if name == "ExecTaskStreaming" else grpc.unary_stream_rpc_method_handler
        return kind(answers, Message, encode)


async def serve(fault):
    folder = os.environ.get("PLUGIN_UNIX_SOCKET_DIR") or os.environ.get("TMPDIR", "/tmp")
    path = f"{folder}/plugin{os.getpid():010}"  # as long as go-plugin's names
    handler = Handler(Base(), Controller(), Stdio(), Device() if SETTINGS["kind"] == "device" else Driver())
    server = grpc.aio.server(handlers=[handler], options=[tuple(option) for option in SETTINGS["grpc_options"]])
    server.add_insecure_port(f"unix:{path}")
    await server.start()
    store.log("info", "the plugin is listening", address=path)
    print(fault.removeprefix("line:").replace("SOCKET", path) if fault.startswith("line:") else f"1|2|unix|{path}|grpc|",
          flush=True)
    await server.wait_for_termination()


def main():
    if os.environ.get("NOMAD_PLUGIN_MAGIC_COOKIE") != COOKIE or "2" not in os.environ["PLUGIN_PROTOCOL_VERSIONS"].split(","):
        sys.exit("This program is a plugin and must be started by Nomad.")
    signal.signal(signal.SIGINT, lambda *_: None)
    store.note("Start", args=sys.argv[2:], env=dict(os.environ), cwd=os.getcwd())
    fault = faults.take("handshake")
    if fault in ("hang", "flood-stdout"):
        asyncio.run(faults.play("" if fault == "hang" else fault, ""))
        time.sleep(3600)
    asyncio.run(faults.play(fault, "handshake"))
    asyncio.run(serve(fault))


if __name__ == "__main__":
    main()
