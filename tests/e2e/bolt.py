"""Reads and writes bbolt databases as nested dicts, to make variants of the `state.db` that Nomad wrote."""

from __future__ import annotations

import struct
from typing import Any

PAGE = 1024
Bucket = dict[bytes, Any]  # a value is bytes or a Bucket


def read(file: bytes) -> Bucket:
    size, = struct.unpack_from("<I", file, 24)
    _, root = max((struct.unpack_from("<Q", file, at + 64), struct.unpack_from("<Q", file, at + 32)[0]) for at in (0, size))

    def page(data: memoryview) -> Bucket:
        kind, count = struct.unpack_from("<HH", data, 8)
        out: Bucket = {}
        for at in range(16, 16 + 16 * count, 16):
            if kind == 1:
                out |= numbered(struct.unpack_from("<Q", data, at + 8)[0])
                continue
            is_bucket, distance, key_size, value_size = struct.unpack_from("<IIII", data, at)
            key, value = data[at + distance:][:key_size], data[at + distance + key_size:][:value_size]
            inner = struct.unpack_from("<Q", value)[0] if is_bucket else 0
            out[bytes(key)] = bytes(value) if not is_bucket else numbered(inner) if inner else page(value[16:])
        return out

    def numbered(number: int) -> Bucket:
        return page(memoryview(file)[number * size:])
    return numbered(root)


def _leaf(bucket: Bucket, number: int = 0) -> bytes:
    elements, data = b"", b""
    for place, (key, value) in enumerate(sorted(bucket.items())):
        is_bucket = isinstance(value, dict)
        stored = bytes(16) + _leaf(value) if is_bucket else value
        elements += struct.pack("<IIII", is_bucket, 16 * (len(bucket) - place) + len(data), len(key), len(stored))
        data += key + stored
    extra = (15 + len(elements) + len(data)) // PAGE if number else 0
    return struct.pack("<QHHI", number, 2, len(bucket), extra) + elements + data


def write(root: Bucket) -> bytes:
    """All buckets are inline, so the file is as small as it can be."""
    leaf = _leaf(root, 2)
    leaf += bytes(-len(leaf) % PAGE)
    meta = struct.pack("<IIIIQQQQQ", 0xED0CDAED, 2, PAGE, 0, 2, 0, 0, 2 + len(leaf) // PAGE, 1)
    checksum = 0xCBF29CE484222325
    for byte in meta:
        checksum = (checksum ^ byte) * 0x100000001B3 % 2**64
    return b"".join((struct.pack("<QHHI", number, 4, 0, 0) + meta + struct.pack("<Q", checksum)).ljust(PAGE, b"\0")
                    for number in (0, 1)) + leaf
