"""Starts a cluster of machines with mutual TLS, ACLs and default timers."""

import base64
import json
import os
import re
import shutil
import ssl
import time
import urllib.request

import certificates
import production
import support
from hosts import OWN_ADDRESS, ip
from machine import Machine

SHAPES = {"combined": ("client-1", "client-2", "client-3"),
          "separate": ("server-1", "server-2", "server-3", "client-1", "client-2")}  # the names of the simulator
DNS = f'dns {{\n enabled = true\n allow_from = ["{OWN_ADDRESS}/32"]\n}}'
HANG = 240  # seconds; nothing that works takes this long, even on a busy machine


def eventually(look, what):
    """Like support.wait_until, but asks less often, because each request costs a TLS handshake."""
    return support.wait_until(lambda: time.sleep(0.2) or look(), what, HANG)


class SecureCluster:
    """`test` is a hosts.HostsTest. Agents find the servers by their DNS names."""

    def __init__(self, test, shape, program, *, records=False, client_config=DNS):
        self.test = test
        self.authority = certificates.Authority(os.path.join(test.folder, "tls"))
        self.tls = context = ssl.create_default_context(cafile=self.authority.ca)
        context.load_cert_chain(*self.authority.make("cli"))
        context.check_hostname = False  # certificates name a role, and addresses change
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
        self.machines = []
        for place, name in enumerate(SHAPES[shape]):
            machine = Machine(test.folder, name, 11 + place, is_server=place < 3, is_client="client" in name, program=program)
            machine.opener, machine.recordings = opener, [] if records else None
            test.addCleanup(ip, f"netns delete {name}")
            test.addCleanup(ip, f"link delete {name}")
            test.addCleanup(os.remove, machine.image)  # NOMAD_E2E_KEEP would copy it at its full size
            test.addCleanup(machine.power_off)
            test.agents.append(machine)
            self.machines.append(machine)
        self.servers = [machine for machine in self.machines if machine.is_server]
        self.clients = [machine for machine in self.machines if machine.is_client]
        self.publish_addresses()
        self._form(client_config)
        self.wait_until_sound()

    def _form(self, client_config):
        gossip_key = base64.b64encode(os.urandom(32)).decode()
        for machine in self.machines:
            self._configure(machine, client_config, f'bootstrap_expect = 3\n encrypt = "{gossip_key}"',
                            certificates.tls_block(self.authority.ca, self.give_certificate(machine), production.TLS))
            machine.boot()
            eventually(lambda: machine.get("/v1/agent/self"), f"{machine.name} listens")
        token = eventually(lambda: self.servers[0].put("/v1/acl/bootstrap"), "ACLs are bootstrapped")["SecretID"]
        for machine in self.machines:
            machine.token = token

    def _configure(self, machine, client_config, server_config="", config=""):
        join = f'server_join {{\n retry_join = {json.dumps([f"{server.name}.test" for server in self.servers])}\n}}'
        config += "disable_update_check = true\nacl {\n enabled = true\n}\n"
        if machine.is_server:
            config += f'server {{\n enabled = true\n {server_config}\n{join}\n}}\n'
        if machine.is_client:
            config += f"""
client {{
  enabled = true
  options = {{
    "driver.allowlist"     = "raw_exec"
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
  }}
  {"" if machine.is_server else join}
  {client_config}
}}
plugin "raw_exec" {{
  config {{
    enabled = true
  }}
}}
"""
        machine.configure(config)

    def give_certificate(self, machine, expires_at=None):
        """Replaces the machine's certificate and key, and returns their paths."""
        role = "server" if machine.is_server else "client"
        if expires_at is None:
            files = self.authority.make(role)
        else:
            files = self.authority.make_old(f"{role}.global.nomad", time.strftime("%Y%m%d%H%M%SZ", time.gmtime(expires_at)))
        return [shutil.copy(file, os.path.join(machine.folder, name)) for file, name in zip(files, ("cert.pem", "key.pem"))]

    def publish_addresses(self):
        self.test.publish(*(f"host-record={server.name}.test,{server.ip}" for server in self.servers))

    def others(self, machines):
        return [machine for machine in self.machines if machine not in machines]

    def read(self, path):
        return eventually(lambda: [self.servers[0].read(path)], f"{path} can be read")[0]

    def leader(self):
        by_address = {f"{server.ip}:4647": server for server in self.servers}
        return eventually(lambda: by_address[self.servers[0].leader()], "there is a leader")

    def elect(self, server):
        def leads():
            if self.leader() is server:
                return True
            server.put(f"/v1/operator/raft/transfer-leadership?address={server.ip}:4647")
        eventually(leads, f"{server.name} is the leader")

    def submit(self, job_file):
        def register():
            job = self.servers[0].put("/v1/jobs/parse", {"JobHCL": job_file, "Canonicalize": True})
            return self.servers[0].put("/v1/jobs", {"Job": job})
        eventually(register, "a job is registered")

    def wait_for_heartbeats(self, machines, since):
        """A node that was silent can still be marked down until its next heartbeat."""
        def has_sent(machine):
            age = re.fullmatch(r"([\d.]+)([mµn]?s)", machine.read("/v1/agent/self")["stats"]["client"]["last_heartbeat"])
            return age and time.time() - since > (float(age[1]) if age[2] == "s" else 1)
        eventually(lambda: all(has_sent(machine) for machine in machines if machine.is_client), "the nodes send heartbeats")

    def wait_until_sound(self):
        def is_sound():
            for machine in self.machines:
                if not machine.runs():
                    raise RuntimeError(f"the agent of {machine.name} has exited with {machine.process.returncode}")
                machine.read("/v1/namespaces")
            health = self.servers[0].read("/v1/operator/autopilot/health")["Servers"]
            voters = {one["Address"] for one in health if one["Voter"] and one["Healthy"]}
            assert voters == {f"{server.ip}:4647" for server in self.servers}, health
            nodes = [self.servers[0].read(f"/v1/node/{node['ID']}") for node in self.servers[0].read("/v1/nodes")]
            found = sorted((node["Name"], node["HTTPAddr"], node["Status"], node.get("Impairment")) for node in nodes)
            assert found == [(client.name, f"{client.ip}:4646", "ready", None) for client in self.clients], found
            return True
        eventually(is_sound, "all servers vote and all nodes are ready")
