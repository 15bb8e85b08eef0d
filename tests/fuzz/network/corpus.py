"""Writes the seed corpus for the network fuzzers. Usage: corpus.py FOLDER"""

import json
import pathlib
import struct
import sys

HEAD = b"PUT /v1/jobs?x=y HTTP/1.1\r\nHost: a\r\n"
# Example public keys from RFC 8037, appendix A, and RFC 7517, appendix A.1.
KEYS = {"keys": [
    {"kty": "OKP", "crv": "Ed25519", "x": "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"},
    {"kty": "EC", "crv": "P-256", "x": "MKBCTNIcKUSDii11ySs3526iDZ8AiTo7Tu6KPAqv7D4",
     "y": "4Etl6SRW2YiLUrN5vfvVHuhp7x8PxltmWWlbbM4IFyM"}]}
TOKEN = (b"eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc."
         b"hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg")


def frame(body: bytes) -> bytes:
    return struct.pack(">I", len(body)) + body


def dns_query(name: bytes, kind: int, opt: bytes = b"") -> bytes:
    labels = b"".join(bytes([len(label)]) + label for label in name.split(b"."))
    return struct.pack(">6H", 100, 0x100, 1, 0, 0, bool(opt)) + labels + struct.pack(">BHH", 0, kind, 1) + opt


def http2(kind: int, flags: int, stream: int, body: bytes = b"") -> bytes:
    return struct.pack(">I", len(body))[1:] + struct.pack(">BBI", kind, flags, stream) + body


def grpc_response(stream: int, body: bytes, *trailers: tuple[bytes, bytes]) -> bytes:
    fields = b"".join(bytes([0, len(name)]) + name + bytes([len(value)]) + value for name, value in trailers)
    return http2(1, 4, stream, b"\x88") + http2(0, 0, stream, body) + http2(1, 5, stream, fields)


SETTINGS = http2(4, 0, 0) + http2(4, 1, 0)
GRPC_OK = (b"grpc-status", b"0")

CORPUS = {
    "grpc": [b"\x0f" + SETTINGS + grpc_response(1, b"\0" + frame(b"answer"), GRPC_OK),
             b"\x00" + SETTINGS + grpc_response(3, (b"\0" + frame(b"out")) * 3 + b"\0\0", GRPC_OK),
             b"\x23" + SETTINGS + grpc_response(7, b"", (b"grpc-status", b"2"), (b"grpc-message", b"a%20b%"),
                                                (b"grpc-status-details-bin", b"CAI")),
             b"\x04" + SETTINGS + grpc_response(1, b"\0\xff\0\0\0", GRPC_OK) + grpc_response(5, b"x", GRPC_OK),
             b"\x05" + SETTINGS + http2(8, 0, 0, b"\0\1\0\0") + http2(6, 0, 0, b"12345678") + http2(3, 0, 3, b"\0\0\0\7")
             + http2(7, 0, 0, bytes(8))],
    "dns": [dns_query(b"a.Web.service.team.nomad", 28), dns_query(b"0a000001.addr.nomad", 1), dns_query(b"nomad", 6),
            dns_query(b"_web._tcp.service.nomad", 33, struct.pack(">BHHIH", 0, 41, 4096, 0x8000, 0))],
    "http": [b"\x00" + HEAD + b"Content-Length: 5\r\n\r\nhello",
             b"\x00" + HEAD + b"Transfer-Encoding: chunked\r\nExpect: 100-continue\r\n\r\n"
             b"5;a=\"b\"\r\nhello\r\n0\r\nx: y\r\n\r\n",
             b"\x00" + HEAD + b"Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
             b"\x00HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n",
             b"\x00HTTP/1.1 404 Not Found\r\nContent-Length: 2\r\n\r\nno",
             b"\x05GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"],
    "token": [TOKEN + b"\n" + json.dumps(KEYS).encode(), b"e30.e30.\n{}"],
    "join": [b"nomad1." + b"A" * 80, b'{"Secret": "AAAA", "Proof": "-----BEGIN X\\nMAA=\\n-----END ", "Role": "server"}',
             bytes.fromhex("30713064020101300506032b65703000301e" + ("170d" + b"700101000000Z".hex()) * 2
                           + "300c310a300806035504030c01613028300506032b6570031f00" + "01" * 30 + "300506032b657003020000")],
    "policy": [b'namespace "*" {\n  policy = "read"\n  capabilities = ["submit-job"]\n  variables {\n    path "a/*" {\n'
               b'      capabilities = ["write"]\n    }\n  }\n}\nnode { policy = "deny" }\n',
               b'{"namespace": {"default": {"policy": "write"}}, "operator": {"policy": "read"}}'],
    "frame": [b"\x80n" + frame(b"\x1a\x02\x08\x01"), b"\x00" + frame(b"\x08\x01\x10\x01") + frame(b"\x08\x02")],
    "tls": [b"\x20" + bytes.fromhex("160301002f0100002b0303" + "00" * 32 + "000004130113020100"),
            b"\x00GET / HTTP/1.1\r\n\r\n", b"\x00\x15\x03\x03\x00\x02\x02\x28"],
}


def main() -> None:
    for kind, texts in CORPUS.items():
        folder = pathlib.Path(sys.argv[1]) / kind
        folder.mkdir(parents=True, exist_ok=True)
        for number, text in enumerate(texts):
            (folder / str(number)).write_bytes(text)


main()
