"""Protobuf by field number, and a msgpack reader. The test plugins share no code with the agent."""

import collections
import struct


def varint(number):
    number &= (1 << 64) - 1
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def encode(message):
    """Encodes a dict that maps field numbers to a number, string, bytes, message or a list of these."""
    if isinstance(message, bytes):
        return message
    out = []
    for key, values in message.items():
        field = int(key)  # JSON turns the numbers into strings
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, int):
                out += [varint(field << 3), varint(value)]
            elif isinstance(value, float):
                out += [varint(field << 3 | 1), struct.pack("<d", value)]
            elif value is not None:
                inner = value.encode() if isinstance(value, str) else encode(value)
                out += [varint(field << 3 | 2), varint(len(inner)), inner]
    return b"".join(out)


def entries(mapping, convert=lambda value: value):
    """The value of a map field."""
    return [{1: key, 2: convert(value)} for key, value in mapping.items()]


class Reader:
    def __init__(self, data):
        self.data, self.at = data, 0

    def take(self, count):
        assert self.at + count <= len(self.data), "the message is truncated"
        self.at += count
        return self.data[self.at - count:self.at]

    def varint(self):
        byte = self.take(1)[0]
        return byte if byte < 128 else byte & 127 | self.varint() << 7

    def unpack(self, layout):
        return struct.unpack(layout, self.take(struct.calcsize(layout)))[0]


class Message:
    def __init__(self, data):
        self.data = data
        self.fields = collections.defaultdict(list)
        rest = Reader(data)
        while rest.at < len(data):
            tag = rest.varint()
            if tag & 7 in (1, 5):
                value = rest.unpack("<d" if tag & 7 == 1 else "<f")
            else:
                value = rest.take(rest.varint()) if tag & 7 == 2 else rest.varint()
            self.fields[tag >> 3].append(value)

    def has(self, field):
        return bool(self.fields[field])

    def number(self, field):
        value = sum(self.fields[field])
        return value - (1 << 64) if value >= 1 << 63 else value

    def bytes(self, field):
        return b"".join(self.fields[field])

    def text(self, field):
        return self.bytes(field).decode()

    def texts(self, field):
        return [value.decode() for value in self.fields[field]]

    def part(self, field):
        return Message(self.bytes(field))

    def parts(self, field):
        return [Message(value) for value in self.fields[field]]

    def pairs(self, field):
        return {pair.text(1): pair.text(2) for pair in self.parts(field)}

    def seconds(self, field):
        """Reads a google.protobuf.Duration."""
        return self.part(field).number(1) + self.part(field).number(2) / 1e9


CONSTANTS = {0xc0: None, 0xc2: False, 0xc3: True}
NUMBERS = dict(zip(range(0xca, 0xd4), (">f", ">d", ">B", ">H", ">I", ">Q", ">b", ">h", ">i", ">q")))
SIZED = {0xd9: (str, ">B"), 0xda: (str, ">H"), 0xdb: (str, ">I"), 0xdc: (list, ">H"), 0xdd: (list, ">I"),
         0xde: (dict, ">H"), 0xdf: (dict, ">I")}


def _msgpack_value(rest):
    first = rest.take(1)[0]
    if first < 0x80 or first >= 0xe0:
        return first if first < 0x80 else first - 256
    if first in CONSTANTS:
        return CONSTANTS[first]
    if first in NUMBERS:
        return rest.unpack(NUMBERS[first])
    if first in SIZED:
        kind, size = SIZED[first][0], rest.unpack(SIZED[first][1])
    else:
        assert first < 0xc0, f"unexpected msgpack type {first:#x}"
        kind, size = (dict, first & 15) if first < 0x90 else (list, first & 15) if first < 0xa0 else (str, first & 31)
    if kind is str:
        return rest.take(size).decode()
    values = [_msgpack_value(rest) for _ in range(size * 2 if kind is dict else size)]
    return dict(zip(values[::2], values[1::2])) if kind is dict else values


def from_msgpack(data):
    if not data:
        return None
    rest = Reader(data)
    value = _msgpack_value(rest)
    assert rest.at == len(data), "bytes follow the msgpack value"
    return value
