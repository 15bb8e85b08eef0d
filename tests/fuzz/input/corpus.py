"""Writes a seed corpus for each fuzzer that main() lists.

Usage: corpus.py FOLDER
"""

import gzip
import hashlib
import io
import json
import pathlib
import re
import struct
import sys
import tarfile

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(TESTS / "e2e"))
import bolt  # noqa: E402

FILTERS = [b'Name == "web" and (Count != 4 or not Stop == true)', b'"a" in Tags and Ports not contains 80',
           b'Name matches "^w[a-z]{1,3}$" or Name not matches `\\d+`', b"Empty is empty and Parent is not nil",
           b'"/Meta/a~1b" == c and Meta["owner"] != "\\u00e4" and Tags.0 == a', b"Share == 0.5 or Index == -1",
           b'any Groups as g { all g.Tasks as i, t { t.Driver == "exec" or "A" in t.Env } }',
           b'all Meta as k, _ { any Tags as t { k != "x" and t is not empty } }']
CRON_SPECS = [b"30 2 * * *", b"*/15 0-6/2 1,15 jan-jun MON-FRI", b"0 0 L * ?", b"0 0 15W,LW * * 2030-2040",
              b"10 30 1 * * 5L,0#2 *", b"0 0 29 february *", b"@weekly", b"* * * * * * *"]
# Start times shortly before daylight saving changes in 2026: forward and back in Berlin, back on Lord Howe Island, and
# forward in Santiago.
CRON_STARTS = [(1774745000, 0), (1792889000, 0), (1775314000, 2), (1788666000, 3)]
SECRETS = [b'{"result": {"a": "b", "c": null}}', b'{"Error": "\\u00e4"}', b'{"type": "secrets", "version": "v1.2.3-rc.1"}']
# A device plugin's answers to Fingerprint, Reserve and Stats.
DEVICES = [bytes.fromhex("0a2d0a01761201741a016e220a0a0161100122030a013022080a01621a03686f742a0c0a016d120710102a03476942"),
           bytes.fromhex("0a220a060a0141120161120a0a022f7412022f6818011a0c12062f6465762f611a027277"),
           bytes.fromhex("0a2c0a017622270a016112220a071a0208013a015712130a110a016e120c120a0a017812052a030a01791a020809")]
RECORD = b"nomad task 1\nboot b\nsupervisor 10 20\ntask 11 21\ncgroup /a\n"
PLUGIN_OUTPUT = [b"\x001|2|unix|/tmp/plugin1|grpc|\nmore", b"\x031|2|tcp|127.0.0.1:1|netrpc|MIIB\r\n",
                 b"\xff" + b"x" * 17000 + b'\n{"@level":"info"}\n\nlast', b"\x10" + b"a\n" * 1100]
RECORDS = [RECORD + b"whole\n",
           RECORD + b"limits /b\ndirectory\\ /c\\nuser 0 0\\\\\nuser 1 2 3\ncapabilities 0 5\nend 137 9 1 5\nwhole\n",
           RECORD + b"directory /c\ncgroup /\nwhole\n"]


def archives() -> list[bytes]:
    """Returns one input for each layer that archive_fuzz.cpp supports, plus inputs that pair the snapshot's first
    record with each later record."""
    with tarfile.open(TESTS / "core/server/first-release/state.snap") as saved:
        state_file = saved.extractfile("state.bin")
        assert state_file is not None
        state = state_file.read()
    index, term, _, sealed_bytes = struct.unpack_from("<4Q", state, 16)
    meta = json.dumps({"Version": 1, "ID": "a", "Index": index, "Term": term, "Size": len(state)}).encode()
    files = {"meta.json": meta, "state.bin": state}
    files["SHA256SUMS"] = "".join(f"{hashlib.sha256(data).hexdigest()}  {name}\n" for name, data in files.items()).encode()
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        for name, data in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(data)
            tar.addfile(entry, io.BytesIO(data))
    stream = b"".join(part[8:] for part in split(state[-sealed_bytes:], 8))
    layers = [gzip.compress(packed.getvalue(), mtime=0), packed.getvalue(), meta, state, stream, stream]
    head, *rows = split(stream, 4)
    return [bytes([number]) + data for number, data in enumerate(layers)] + [b"\x04" + head + row for row in rows]


def end_of_value(data: bytes, at: int) -> int:
    """Returns the end offset of the MessagePack value at `at`. Supports only the types that Nomad writes."""
    first, at = data[at], at + 1
    if 0xCA <= first <= 0xD3:
        return at + (4, 8, 1, 2, 4, 8, 1, 2, 4, 8)[first - 0xCA]
    if 0xDA <= first <= 0xDF:
        width = 4 if first % 2 else 2
        count, at = int.from_bytes(data[at:at + width], "big"), at + width
    elif 0x80 <= first < 0xC0:
        count = first & (0x1F if first >= 0xA0 else 0x0F)
    else:
        return at
    if 0xA0 <= first <= 0xDB:
        return at + count
    for _ in range(count * (2 if first < 0x90 or first >= 0xDE else 1)):
        at = end_of_value(data, at)
    return at


def nomad_records() -> list[bytes]:
    """Returns the records of each type from a snapshot of HashiCorp's Nomad, plus combinations of related records."""
    with tarfile.open(TESTS / "core/migration/data/shop.snap") as saved:
        state_file = saved.extractfile("state.bin")
        assert state_file is not None
        state = state_file.read()
    by_type: dict[int, list[bytes]] = {}
    at = 1
    while at < len(state):
        begins, at = at, end_of_value(state, at + 1)
        by_type.setdefault(state[begins], []).append(state[begins:at])
    alone = [record for records in by_type.values() for record in records[:4]]
    together = (30, 22), (0, 1, 7, 4, 31)
    return [*alone, *(b"".join(record for kind in kinds for record in by_type[kind][:3]) for kinds in together)]


def split(data: bytes, head_bytes: int) -> list[bytes]:
    """Splits `data` into frames. Each frame's header starts with the length of its payload."""
    parts = []
    while data:
        size = head_bytes + struct.unpack_from("<I", data)[0]
        parts.append(data[:size])
        data = data[size:]
    return parts


def templates() -> list[bytes]:
    vectors = b"".join(path.read_bytes() for path in sorted((TESTS / "core/template/vectors").glob("*.txt")))
    return [b'A=1\nB="two"\n# comment\n', *re.findall(rb"^== template\n(.*?)\n== ", vectors, re.MULTILINE | re.DOTALL)]


def connect_inputs() -> list[bytes]:
    """Returns each group that Nomad stored in the Connect tests, without injected tasks, and Consul's agent
    information."""
    jobs = json.loads((TESTS / "e2e/connect/nomad_answers.json").read_bytes())["jobs"]
    groups = [{**group, "Tasks": [task for task in group["Tasks"] if not task["Name"].startswith("connect-")]}
              for groups in jobs.values() for group in groups]
    return [b'{"Config": {"Version": "1.21.0"}, "xDS": {"SupportedProxies": {"envoy": ["1.33.2"]}}}',
            *(json.dumps({"ID": "a", "TaskGroups": [group]}).encode() for group in groups)]


def hcl_files() -> list[bytes]:
    """Returns seed inputs for the HCL fuzzer. In the first byte, bit 0 selects the dialect and bit 1 selects JSON
    syntax."""
    files = [path.read_bytes() for path in sorted((TESTS / "core/hcl/jobs").iterdir())]
    return [b'\2{"job": {"a": {"count": "${1 + 2}"}}}', *(dialect + text for text in files for dialect in (b"\0", b"\1"))]


def nomad_clients() -> list[bytes]:
    """Returns a `state.db` of HashiCorp's Nomad, a small one for each of its allocations, a marker and an executor's reply."""
    saved = TESTS / "core/adoption/data"
    whole = gzip.decompress((saved / "state.db.gz").read_bytes())
    state = bolt.read(whole)
    small = [bolt.write(state | {b"allocations": {name: bucket}}) + b"\0" + (saved / "cni-cache.json").read_bytes()
             for name, bucket in state[b"allocations"].items()]
    return [whole, *small, b"done 7\n", b"\x0a\x0b\x10\x89\x01\x18\x09\x22\x02\x08\x01\x28\x01"]


def field(number: int, *parts: bytes) -> bytes:
    """Returns a protobuf field of fewer than 16384 bytes."""
    body = b"".join(parts)
    size = bytes([len(body)]) if len(body) < 128 else bytes([len(body) & 127 | 128, len(body) >> 7])
    return bytes([number << 3 | 2]) + size + body


def plugin_inputs() -> list[bytes]:
    """Returns a schema with every kind of entry, a log line with a plugin's information, and a list of devices."""
    def members(**specs: bytes) -> bytes:
        return field(1, *(field(1, field(1, name.encode()), field(2, spec)) for name, spec in specs.items()))
    inner = members(v=field(3, field(2, b"list(map(number))")))
    default = field(9, field(1, field(4, field(3, inner))), field(2, field(10, field(1, b'{ v = [int(1.5), upper("a")] }'))))
    schema = members(a=default, b=field(5, field(2, b"object({x = set(bool)})")), c=field(6, field(4, inner)),
                     d=field(7, field(4, inner)), e=field(8, field(2, b"name"), field(3, inner)), f=field(2, field(1, inner)))
    config = b'{"b": {"k": {"x": [true]}}, "c": [{"v": {"n": "0.1"}}], "d": [{}, {}], "e": {"l": {}}, "v": [{"n": 0.5}]}'
    info = b"\x08\x02" + field(2, b"v0.1.0") + field(3, b"1.2.3-rc.1") + field(4, b"box")
    devices = field(1, field(1, b"acme"), field(2, b"gpu"), field(3, b"g1"), field(4, field(1, b"a"), b"\x10\x01"),
                    field(5, field(1, b"memory"), field(2, b"\x10\x10", field(5, b"GiB"))))
    return [config + b"\n" + schema, b'{"@level": "warn", "@message": "a\\nb", "k": 1}\n' + info, b"[INFO] up\n" + devices]


def main() -> None:
    corpus = {"filter": FILTERS, "record": RECORDS, "archive": archives(), "template": templates(),
              "migration": nomad_records(), "secret": SECRETS, "connect": connect_inputs(), "hcl": hcl_files(),
              "adoption": nomad_clients(), "device": DEVICES, "plugin": plugin_inputs(), "plugin_output": PLUGIN_OUTPUT,
              "cron": [struct.pack(">IB", *start) + spec for start in CRON_STARTS for spec in CRON_SPECS]}
    for kind, texts in corpus.items():
        folder = pathlib.Path(sys.argv[1]) / kind
        folder.mkdir(parents=True, exist_ok=True)
        for number, text in enumerate(texts):
            (folder / str(number)).write_bytes(text)


main()
