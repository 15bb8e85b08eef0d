"""The folder through which a test controls and observes the plugin. See ../plugins.py for the other side."""

import asyncio
import json
import os
import sys
import time
from pathlib import Path

STORE = Path(sys.argv[1])
SETTINGS = json.loads((STORE / "settings.json").read_text())
POLL_SECONDS = 0.05


class Refusal(Exception):
    """Ends a call with a gRPC status."""

    def __init__(self, text, code="UNKNOWN", recoverable=False):
        super().__init__(text)
        self.code, self.recoverable = code, recoverable


def read(name):
    try:
        return json.loads((STORE / f"{name}.json").read_text())
    except FileNotFoundError:
        return None


async def versions(name):
    """Yields the file's value now and after each change."""
    last = object()
    while True:
        if (now := read(name)) != last:
            last = now
            yield now
        await asyncio.sleep(POLL_SECONDS)


def note(method, **details):
    with open(STORE / "calls", "a", encoding="utf-8") as calls:
        calls.write(json.dumps({"method": method, "pid": os.getpid(), **details}) + "\n")


def log(level, message, **fields):
    print(json.dumps({"@level": level, "@message": message, "@timestamp": "2026-01-01T00:00:00.000000Z", **fields}),
          file=sys.stderr, flush=True)


def timestamp():
    seconds, nanoseconds = divmod(time.time_ns(), 10**9)
    return {1: seconds, 2: nanoseconds}


def attribute(value):
    """Converts a value, or a pair of value and unit, to an Attribute message."""
    value, unit = value if isinstance(value, list) else (value, None)
    return {{float: 1, int: 2, str: 3, bool: 4}[type(value)]: value, 5: unit}
