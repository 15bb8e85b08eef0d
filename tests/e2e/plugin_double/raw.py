"""A plugin that completes the handshake and then floods its connection without reading. Usage: `raw.py KIND`."""

import os
import socket
import sys


def frame(kind, body):
    return len(body).to_bytes(3, "big") + bytes([kind]) + bytes(5) + body


FLOODS = {"pings": frame(6, bytes(8)), "unknown-frames": frame(0xee, b""), "http1": b"HTTP/1.1 400 Bad Request\r\n\r\n"}

if __name__ == "__main__":
    path = f"{os.environ['PLUGIN_UNIX_SOCKET_DIR']}/plugin{os.getpid()}"
    with socket.create_server(path, family=socket.AF_UNIX) as listener:
        print(f"1|2|unix|{path}|grpc|", flush=True)
        connection = listener.accept()[0]
        connection.sendall(frame(4, b""))
        while True:
            connection.sendall(FLOODS[sys.argv[1]] * 4096)
