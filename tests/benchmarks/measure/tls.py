"""Measures the cost of TLS and ACLs by running the same load on two three-server clusters, with and without them."""
import json
import os
import statistics
import subprocess
import time

import agents
import cluster
import programs
from programs import Failed
from table import Row

COMMAND = "scripts/benchmarks tls"
ROUNDS = 4
SECONDS = 3
CONNECTIONS = 64
RUNS = 25


def certificates(nomad, folder):
    """Returns the CA file and a server's certificate and key files."""
    os.makedirs(folder)
    for what in (["ca", "create"], ["cert", "create", "-server"]):
        subprocess.run([nomad, "tls", *what], cwd=folder, check=True, capture_output=True)
    return [os.path.join(folder, name) for name in
            ("nomad-agent-ca.pem", "global-server-nomad.pem", "global-server-nomad-key.pem")]


def registrations(tool, leader, ca_file):
    out = programs.run([tool, "127.0.0.1", str(leader.http), str(CONNECTIONS), str(SECONDS), *ca_file])
    return json.loads(out)["per_second"]


def job_runs(nomad, server, scheme, ca_file, path):
    """Runs `nomad job run -detach` repeatedly and returns the duration of each run in seconds."""
    environment = os.environ | {"NOMAD_ADDR": f"{scheme}://127.0.0.1:{server.http}", "NOMAD_CACERT": "".join(ca_file)}
    times = []
    for _ in range(RUNS):
        began = time.perf_counter()
        subprocess.run([nomad, "job", "run", "-detach", "-json", path], env=environment, check=True, capture_output=True)
        times.append(time.perf_counter() - began)
    return times


def let_everybody_register(nomad, leader, folder):
    """Grants access through the "anonymous" policy, because the load generator sends no token."""
    environment = os.environ | {"NOMAD_ADDR": f"http://127.0.0.1:{leader.http}"}
    made = subprocess.run([nomad, "acl", "bootstrap", "-json"], env=environment, check=True, capture_output=True)
    environment["NOMAD_TOKEN"] = json.loads(made.stdout)["SecretID"]
    path = os.path.join(folder, "anonymous.hcl")
    with open(path, "w") as out:
        out.write('namespace "default" {\n  policy = "write"\n}\n')
    subprocess.run([nomad, "acl", "policy", "apply", "anonymous", path], env=environment, check=True, capture_output=True)


def measure(nomad, tool, folder):
    ca_file, certificate, key = certificates(nomad, os.path.join(folder, "certificates"))
    path = os.path.join(folder, "none.json")
    with open(path, "w") as out:
        out.write(cluster.job("none"))
    plain, secure = (cluster.make(nomad, os.path.join(folder, kind)) for kind in ("plain", "secure"))
    found = {"http": ([], []), "https": ([], [])}
    try:
        for kind, servers in (("plain", plain), ("secure", secure)):
            os.makedirs(os.path.join(folder, kind), exist_ok=True)
            for server in servers:
                if kind == "secure":
                    server.configuration += (f'tls {{\n  rpc = true\n  verify_server_hostname = true\n  ca_file = "{ca_file}"\n'
                                             f'  cert_file = "{certificate}"\n  key_file = "{key}"\n}}\n'
                                             'acl {\n  enabled = true\n}\n')
                server.start()
            agents.wait_until(servers, "a leader", lambda: cluster.leader_of(servers) is not None)
        leaders = [cluster.leader_of(servers) for servers in (plain, secure)]
        let_everybody_register(nomad, leaders[1], folder)
        # Enable HTTPS only now, because the setup above uses plain HTTP.
        for server in secure:
            with open(server.config) as old:
                text = old.read().replace("  rpc = true", "  http = true\n  rpc = true")
            with open(server.config, "w") as out:
                out.write(text)
            server.process.send_signal(1)
        time.sleep(1)
        for _ in range(ROUNDS):
            for leader, scheme, trusted in ((leaders[0], "http", []), (leaders[1], "https", [ca_file])):
                found[scheme][0].append(registrations(tool, leader, trusted))
                found[scheme][1].extend(job_runs(nomad, leader, scheme, trusted, path))
    except (Failed, OSError, subprocess.CalledProcessError) as failure:
        return [Row("what TLS and ACLs cost", COMMAND, note=str(failure))]
    finally:
        for server in [*plain, *secure]:
            server.kill()
    rates = [statistics.median(found[scheme][0]) for scheme in found]
    times = [statistics.median(found[scheme][1]) * 1e3 for scheme in found]
    return [Row(f"job registrations a second with TLS and ACLs, 3 servers, {CONNECTIONS} connections, against those without",
                COMMAND, value=rates[1] / rates[0], unit="×", note=f"{rates[1]:.0f} and {rates[0]:.0f}"),
            Row("`nomad job run -detach` with TLS and ACLs, median, against that without", COMMAND,
                value=times[1] / times[0], unit="×", less_is_better=True, note=f"{times[1]:.1f} and {times[0]:.1f} ms")]
