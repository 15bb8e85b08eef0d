"""The ways in which the plugin misbehaves when a test asks for it. `Plugin.fault` in ../plugins.py lists them."""

import asyncio
import os
import random
import signal
import socket
import stat
import sys
import threading

import store


def take(place):
    """Returns the fault that is set for a method or for the handshake, or ""."""
    fault = store.read(f"fault-{place}")
    if fault and fault["once"]:
        (store.STORE / f"fault-{place}.json").unlink()
    return fault["kind"] if fault else ""


def write_to_connections(data):
    """Bypasses gRPC and writes to the agent's connections."""
    for number in map(int, os.listdir("/proc/self/fd")):
        try:
            if number > 2 and stat.S_ISSOCK(os.fstat(number).st_mode):
                with socket.socket(fileno=os.dup(number)) as connection:
                    if connection.getsockname() and not connection.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN):
                        connection.send(data) if data else connection.shutdown(socket.SHUT_RDWR)
        except OSError:
            continue


def flood(stream, data):
    def write():
        while True:
            os.write(stream.fileno(), data)
    threading.Thread(target=write, daemon=True).start()


async def play(kind, method):
    """Returns bytes to send instead of the answer, or None if the call goes on."""
    if kind == "crash":
        os.write(2, b"panic: told to crash\n")
        os._exit(2)
    if kind == "freeze":
        os.kill(os.getpid(), signal.SIGSTOP)
    if kind in ("bad-frames", "disconnect"):
        write_to_connections(random.Random(1).randbytes(4096) if kind == "bad-frames" else b"")
    if kind in ("hang", "bad-frames", "disconnect"):
        await asyncio.Event().wait()
    while kind == "hold" and store.read(f"fault-{method}"):
        await asyncio.sleep(store.POLL_SECONDS)
    if kind in ("fail", "retry", "unimplemented"):
        raise store.Refusal(f"told to {kind}", "UNIMPLEMENTED" if kind == "unimplemented" else "UNKNOWN", kind == "retry")
    if kind == "flood-log":
        flood(sys.stderr, b'{"@level":"error","@message":"flood"}\n' * 1000)
    if kind == "endless-line":
        flood(sys.stderr, b"x" * 65536)
    if kind == "flood-stdout":
        flood(sys.stdout, b"x" * 65536)
    return {"garbage": b"\xff" * 64, "oversized": b"\0" * (5 << 20)}.get(kind)
