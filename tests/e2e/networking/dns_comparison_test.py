"""A task with `client.dns` gets the same answers as the host without it, through glibc and musl.

Each seed draws a resolv.conf, names, and what each name server does for each name. Every second seed asks while the agent is
stopped. DNS_SEEDS chooses the seeds, as "1..40". All name servers are the test's own, in its network namespace."""

import concurrent.futures
import os
import pathlib
import random
import shutil
import signal
import socket
import socketserver
import struct
import subprocess
import threading
import time

import dns_host
import skips
import support
from host_network import own_host

SERVERS = ["127.0.0.1", "127.0.0.62", "::1", "fe80::53%lo"]
FLAGS = {"found": 0x8180, "empty": 0x8180, "servfail": 0x8182, "missing": 0x8183, "notimp": 0x8184, "refused": 0x8185,
         "large": 0x8380}
LOOK_UP = r"""
#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>
int main(int count, char** words) {
  struct addrinfo hints = {.ai_family = AF_INET}, *found;
  int error = getaddrinfo(words[1], 0, &hints, &found);
  puts(error ? "none" : inet_ntoa(((struct sockaddr_in*)found->ai_addr)->sin_addr));
}
"""
CONFIG = "server {\n enabled = true\n bootstrap_expect = 1\n}\nclient {\n enabled = true\n dns { enabled = true }\n}\n"


def respond(server, message, is_tcp):
    """The name decides. musl takes the first response, so the servers' delays lie well apart."""
    question = message[12:message.index(0, 12) + 5]
    dice = random.Random(question[:-4])
    delay = dice.sample([0, 0.25, 0.5, 0.75], len(SERVERS))[server]
    kinds = dice.choices([*FLAGS, "found", "missing", "missing", "silent"], k=len(SERVERS))
    kind = "found" if is_tcp and kinds[server] == "large" else kinds[server]
    if kind == "silent":
        return b""
    time.sleep(delay if kind in ("found", "empty", "missing", "large") else 0)
    record = struct.pack(">HHHIH4B", 0xc00c, 1, 1, 60, 4, 198, 18, server, dice.randrange(256)) * (kind == "found")
    return message[:2] + struct.pack(">5H", FLAGS[kind], 1, bool(record), 0, 0) + question + record


def serve(number, ip):
    family, *_, address = socket.getaddrinfo(ip, 53)[0]

    def datagram(request, sender, _):
        if response := respond(number, request[0], False):
            request[1].sendto(response, sender)

    def stream(connection, *_):
        with connection.makefile("rb") as queries:
            if response := respond(number, queries.read(int.from_bytes(queries.read(2), "big")), True):
                connection.sendall(struct.pack(">H", len(response)) + response)
    for kind, handler in (socketserver.ThreadingUDPServer, datagram), (socketserver.ThreadingTCPServer, stream):
        server = type("Server", (kind,), {"address_family": family, "request_queue_size": 99})(address, handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()


def draw_resolv_conf(dice):
    lines = [f"nameserver {ip}" for ip in dice.sample([*SERVERS, "127.0.0.99"], dice.choice([0, 1, 2, 2, 3, 3, 4]))]
    lines += dice.sample(["search a.test b.test", "domain c.test", "options ndots:2", "options edns0", "options attempts:1",
                          "# nameserver 127.0.0.1", "nameserver nonsense"], 3)
    lines.append("options timeout:2")
    dice.shuffle(lines)
    return "\n".join(lines) + "\n"


def ask(commands):
    with concurrent.futures.ThreadPoolExecutor(len(commands)) as pool:
        return list(pool.map(lambda command: subprocess.check_output(command, text=True).strip(), commands))


class DnsComparisonTest(support.TestCase):
    maxDiff = None

    def compare(self, seed, task):
        """Returns the number of names that resolve."""
        dice = random.Random(seed)
        names = [f"n{seed}x{number}{dice.choice(['', '.test', '.deep.test', '.test.'])}" for number in range(20)]
        commands = [[f"{self.folder}/{compiler}", name] for name in names for compiler in ("gcc", "musl-gcc")]
        inside = ["nsenter", "--mount", "--net", f"--target={task.pid}"]
        self.assertNotEqual(*ask([["cat", "/etc/resolv.conf"], [*inside, "cat", "/etc/resolv.conf"]]))
        resolved = 0
        # A busy machine can reorder the responses, so a difference must show three times.
        for _ in range(3):
            answers = ask(commands + [inside + command for command in commands])
            rows = list(zip(commands, answers, answers[len(commands):]))
            resolved += sum(ours == theirs != "none" for _, theirs, ours in rows)
            rows = [row for row in rows if row[1] != row[2]]
            if not (commands := [row[0] for row in rows]):
                break
        with self.subTest(seed=seed):
            self.assertEqual(rows, [], pathlib.Path("/etc/resolv.conf").read_text(encoding="utf-8"))
        return resolved

    def test_no_answer_differs(self):
        dns_host.add_address()
        subprocess.run("ip address add fe80::53/64 dev lo nodad".split(), check=True)
        for number, ip in enumerate(SERVERS):
            serve(number, ip)
        for compiler in ("gcc", "musl-gcc"):
            subprocess.run([compiler, "-o", f"{self.folder}/{compiler}", self.write("look_up.c", LOOK_UP)], check=True)
        subprocess.run(["mount", "--bind", self.write("resolv.conf", ""), "/etc/resolv.conf"], check=True)
        first, last = map(int, os.environ.get("DNS_SEEDS", "1..4").split(".."))
        agent, resolved = self.agent("agent", CONFIG), 0
        for seed in range(first, last + 1):
            self.write("resolv.conf", draw_resolv_conf(random.Random(seed)))
            agent.start().answers().node_is("agent", "ready")
            self.run_job(agent, f"job{seed}", group='network { mode = "bridge" }')
            task = agent.task_process(agent.running(f"job{seed}")[0])
            if seed % 2:
                resolved += self.compare(seed, task)
            agent.signal(signal.SIGTERM)
            agent.ended()
            if not seed % 2:
                resolved += self.compare(seed, task)
        print(f"{resolved} of {40 * (last + 1 - first)} look-ups found an address")
        self.assertGreater(resolved, last + 1 - first)


if __name__ == "__main__":
    own_host()
    if not shutil.which("musl-gcc"):
        skips.skip_all("not installed: musl-gcc")
    skips.main()
