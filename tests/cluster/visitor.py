"""A task that visits services as programs do, and notes each result. Usage: visitor.py LOG TASKS WAY,SERVICE,TARGET...

The target of the way `template` is a file with addresses. That of `dns` and `balancer` is HOST:PORT. TASKS is the folder in which
each running task holds a lock.
"""

import fcntl
import itertools
import os
import pathlib
import socket
import sys
import threading
import time

PAUSE = 0.5  # seconds between two requests for one target
TIMEOUT = 4


def is_locked(path):
    with open(path) as file:
        try:
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


def addresses_of(way, target):
    if way == "template":
        return [line for line in pathlib.Path(target).read_text().splitlines() if line and not line.startswith("#")]
    host, port = target.split(":")
    return [f"{address}:{port}" for address in sorted(socket.gethostbyname_ex(host)[2])]


def fetch(address, service):
    """Returns the ID of the allocation that has answered."""
    host, port = address.split(":")
    with socket.create_connection((host, int(port)), TIMEOUT) as connection, connection.makefile("rb") as answer:
        connection.sendall(f"GET /{service} HTTP/1.0\r\n\r\n".encode())
        head, _, body = answer.read().decode().partition("\r\n\r\n")
    if head.split()[1:2] != ["200"] or not body:
        raise OSError(head.partition("\r")[0] or "no answer")
    return body.strip()


def can_reach(tasks, service):
    """Asks the running instances directly."""
    for path in filter(is_locked, tasks.glob(f"{service}_*.locked")):
        try:
            return bool(fetch(path.read_text().strip(), service))
        except OSError:
            continue
    return False


def visit(log, tasks, number, way, service, target):
    began, address = time.time(), target
    try:
        if not (addresses := addresses_of(way, target)):
            raise OSError("the list is empty")
        address = addresses[number % len(addresses)]
        result = f"served {fetch(address, service)}"
    except OSError as error:
        result = f"{'failed' if can_reach(tasks, service) else 'unreachable'} {address}: {error}"
    os.write(log, f"{began:.3f} {way} {service} {result}\n".encode())


def main():
    log, tasks = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_APPEND), pathlib.Path(sys.argv[2])
    targets = [word.split(",") for word in sys.argv[3:]]
    due = time.monotonic()
    for number in itertools.count():
        for target in targets:  # a request that hangs does not delay the next
            threading.Thread(target=visit, args=(log, tasks, number, *target), daemon=True).start()
        due = max(due + PAUSE, time.monotonic())
        time.sleep(max(0, due - time.monotonic()))


if __name__ == "__main__":
    main()
