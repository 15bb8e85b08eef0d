"""A managed cluster of rented machines, with services and callers in `bridge` groups."""

import json
import pathlib
import subprocess
import sys

import rented
from support import wait_until

# It answers TCP and UDP on port 8000 with its job and allocation, and ends at once at a signal. It repeats what a
# connection sends after that, and drops what follows an exclamation mark.
SERVER = """
import os, socket, threading
name = (os.environ["NOMAD_JOB_ID"] + " " + os.environ["NOMAD_ALLOC_ID"]).encode()
def datagrams(udp):
    while True: udp.sendto(name, udp.recvfrom(100)[1])
def serve(one):
    with one:
        one.sendall(name)
        while (got := one.recv(100)) and got[:1] != b"!": one.sendall(got)
        room = bytearray(1 << 20)
        while got and one.recv_into(room): pass
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(("", 8000))
threading.Thread(target=datagrams, args=(udp,), daemon=True).start()
tcp = socket.create_server(("", 8000), backlog=1000)
while True: threading.Thread(target=serve, args=(tcp.accept()[0],), daemon=True).start()
"""
# It runs each program that appears in its folder, in its own network and with its own resolver.
CALLER = """
import os, socket, time, traceback
def ask(name, port=8000):
    try:
        with socket.create_connection((name, port), 3) as one: return one.recv(100).decode() or "closed"
    except OSError as error: return type(error).__name__
while True:
    time.sleep(0.05)
    if not os.path.exists("local/ask"): continue
    os.rename("local/ask", "local/asked")
    try: exec(open("local/asked").read())
    except Exception: result = traceback.format_exc()
    with open("local/new", "w") as file: file.write(__import__("json").dumps(result))
    os.rename("local/new", "local/answer")
"""


def group(name, program, more="", mode="bridge", port=""):
    return f"""group "{name}" {{
    network {{
      mode = "{mode}"
      {port}
    }}
    {more}
    task "t" {{
      driver = "raw_exec"
      config {{
        command = "{sys.executable}"
        args    = ["-c", {json.dumps(program)}]
      }}
      resources {{ memory = 64 }}
    }}
  }}"""


def service(name, count=1, update="", port="to = 8000", more="", mode="bridge", release=0):
    return group(name, f"{SERVER}# {release}", mode=mode, port=f'port "p" {{\n{port}\n}}', more=f"""count = {count}
    update {{
      min_healthy_time = "1s"
      {update}
    }}
    migrate {{
      min_healthy_time = "1s"
      {update}
    }}
    service {{
      name     = "{name}"
      provider = "nomad"
      port     = "p"
      check {{
        type     = "tcp"
        interval = "1s"
        timeout  = "1s"
      }}
    }}
    {more}""")


def pinned(machine):
    return f'constraint {{\n attribute = "${{node.unique.name}}"\n value = "{machine.name}"\n}}'


class Caller:
    def __init__(self, server, machine, job):
        def folder():
            ids = [one["ID"] for one in server.read(f"/v1/job/{job}/allocations")
                   if one["TaskGroup"] == "caller" and one["ClientStatus"] == "running"]
            return ids and pathlib.Path(machine.data, "alloc", ids[0], "t", "local")
        self.folder = wait_until(folder, f"the caller of {job} runs")

    def begin(self, program):
        (self.folder / "answer").unlink(missing_ok=True)
        (self.folder / "next").write_text(program)
        (self.folder / "next").rename(self.folder / "ask")

    def result(self, timeout=60):
        wait_until((self.folder / "answer").exists, "the caller has finished", timeout)
        return json.loads((self.folder / "answer").read_text())

    def run(self, program):
        """Returns the program's variable `result`."""
        self.begin(program)
        return self.result()

    def ask(self, name, port=8000):
        return self.run(f"result = ask({name!r}, {port})")


class PrivateSite(rented.RentedCase):
    def form(self, count):
        self.succeeds(self.first.set_up("init"))
        self.ready(self.first.start())
        for name in ("two", "three")[:count - 1]:
            self.join(name, "-server")
        return self.agents

    def submit(self, job, *groups):
        return self.first.type("job", "run", "-detach", "-", stdin=f'job "{job}" {{\n' + "\n".join(groups) + "\n}")

    def deploy(self, job, *groups):
        output = self.submit(job, *groups)
        version = self.first.read(f"/v1/job/{job}")["Version"]
        wait_until(lambda: any(one["Status"] == "successful" and one["JobVersion"] == version
                               for one in self.first.read(f"/v1/job/{job}/deployments")), f"{job} is deployed", 120)
        return output

    def caller(self, machine, job, *groups, mode="bridge"):
        self.deploy(job, group("caller", CALLER, pinned(machine) + '\nupdate { min_healthy_time = "1s" }', mode), *groups)
        return Caller(self.first, machine, job)

    def instances(self, name):
        return self.first.read(f"/v1/service/{name}?serving=true")

    def enable_ufw(self, machine):
        """Enables the real ufw with its default policy, and allows the private subnet. /etc stays as it is."""
        script = ("cp -a /etc/ufw $0; mount --bind $0 /etc/ufw; ufw logging off; ufw --force enable; ufw allow from 10.7.0.0/24; "
                  "ufw allow from 203.0.113.1 to any port 4646")
        subprocess.run([*machine.inside, "unshare", "--mount", "sh", "-ec", script, f"{machine.folder}/ufw"], check=True,
                       stdout=subprocess.DEVNULL)
