"""Disables TLS while jobs run and are registered, and enables it in a cluster with agents of the first release.

OLD_NOMAD_BIN must be set to that release's binary (commit 291b285), or the second test is skipped."""

import os
import shutil
import signal
import threading

import skips
from certificates import Authority, tls_block
from support import TestCase, wait_until

OLD = os.environ.get("OLD_NOMAD_BIN", "")
SERVER = """
server {{
  enabled          = true
  bootstrap_expect = {count}
  server_join {{
    retry_join     = [{others}]
    retry_interval = "1s"
  }}
}}
"""
CLIENT = """
client {{
  enabled = true
  servers = [{servers}]
  options = {{
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
  }}
}}
"""
STRICT = "rpc = true\n  verify_server_hostname = true"
UPGRADE = STRICT + "\n  rpc_upgrade_mode = true"
# Seconds to wait for agents to reconnect. Connections with the old TLS settings stay usable for ten seconds.
RECONNECTED = 11
JOB = {"Type": "batch", "Datacenters": ["*"], "TaskGroups": [{
    "Name": "work", "EphemeralDisk": {"SizeMB": 10}, "Count": 1, "Tasks": [{
        "Name": "main", "Driver": "raw_exec", "Config": {"command": "/bin/true"}, "Resources": {"CPU": 1, "MemoryMB": 10},
        "LogConfig": {"MaxFiles": 1, "MaxFileSizeMB": 1}}]}]}


class Load:
    """Registers jobs through every server until the `with` block ends. All registrations must succeed."""

    def __init__(self, test, servers):
        self._test, self._over = test, threading.Event()
        self.made, self.failed = [], []
        self._threads = [threading.Thread(target=self._register, args=(server,)) for server in servers]

    def _register(self, server):
        while not self._over.is_set():
            name = f"{server.name}-{len(self.made)}"
            answer = server.request("PUT", "/v1/jobs", {"Job": {**JOB, "ID": name, "Name": name}})
            (self.made if answer.status == 200 else self.failed).append((name, answer.text()))
            self._over.wait(0.05)

    def __enter__(self):
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self._over.set()
        for thread in self._threads:
            thread.join()
        self._test.assertEqual(self.failed, [])
        self._test.assertGreater(len(self.made), 10)


class TlsChangesTest(TestCase):
    def setUp(self):
        super().setUp()
        self.ours = Authority(os.path.join(self.folder, "ours"))
        self.files = {}
        for role in ("server", "client"):
            self.files[role] = [f"{path}.{role}" for path in self.ours.make(role)]
            for source, target in zip(self.ours.make(role), self.files[role]):
                shutil.copy(source, target)

    def configure(self, agent, tls):
        """Configures the agent with `tls` as the body of its `tls` block. Omits the block if `tls` is empty."""
        others = ", ".join(f'"127.0.0.1:{server.serf}"' for server in self.servers)
        listed = ", ".join(f'"127.0.0.1:{server.rpc}"' for server in self.servers)
        role = "server" if agent in self.servers else "client"
        config = SERVER.format(count=len(self.servers), others=others) if role == "server" else CLIENT.format(servers=listed)
        agent.configure(config + (tls_block(self.ours.ca, self.files[role], tls) if tls else ""))

    def cluster(self, servers, tls):
        self.servers = [self.agent(f"s{number}") for number in range(1, servers + 1)]
        client = self.agent("c1")
        for agent in self.agents:
            self.configure(agent, tls)
            agent.start()
        for server in self.servers:
            server.answers()
        wait_until(lambda: all(server.leader() for server in self.servers), "a server leads")
        self.servers[0].node_is("c1", "ready")
        return client

    def change(self, agents, tls):
        for agent in agents:
            before = agent.output().count("reload")
            self.configure(agent, tls)
            agent.signal(signal.SIGHUP)
            wait_until(lambda: agent.output().count("reload") > before, f"{agent.name} has read its file again")

    def test_tls_is_turned_off_again(self):
        self.cluster(3, STRICT)
        self.run_job(self.servers[0], "steady")
        task = self.servers[0].task_process(self.servers[0].running("steady")[0])
        with Load(self, self.servers) as load:
            self.change(self.agents, UPGRADE)
            threading.Event().wait(RECONNECTED)
            self.change(self.agents, "")
            threading.Event().wait(RECONNECTED)
            count = len(load.made)
            wait_until(lambda: len(load.made) > count + 10, "jobs are taken without TLS")
        self.assertTrue(task.lives())
        self.servers[0].node_is("c1", "ready")
        # An agent without a certificate can now join.
        listed = ", ".join(f'"127.0.0.1:{server.rpc}"' for server in self.servers)
        self.agent("plain", CLIENT.format(servers=listed)).start()
        self.servers[0].node_is("plain", "ready")

    def test_an_agent_of_the_first_release_stays_until_all_have_tls(self):
        if not OLD:
            self.skipTest("OLD_NOMAD_BIN is not set")
        self.assertTrue(os.access(OLD, os.X_OK), "OLD_NOMAD_BIN must name a program")
        self.cluster(3, "")
        # Run one client and one server with the first release, which does not support TLS.
        old = [self.agent("c-old"), self.servers[2]]
        old[1].crash()
        for agent in old:
            self.configure(agent, "")
            agent.start(through=("sh", "-c", 'shift; exec "$OLD_NOMAD_BIN" "$@"', "sh"))
        old[1].answers()
        self.servers[0].node_is("c-old", "ready")
        others = [agent for agent in self.agents if agent not in old]
        with Load(self, self.servers[:2]) as load:
            self.change(others, UPGRADE)
            threading.Event().wait(RECONNECTED)
            count = len(load.made)
            wait_until(lambda: len(load.made) > count + 10, "jobs are taken")
        self.assertEqual({name: node["Status"] for name, node in self.servers[0].nodes().items()},
                         {"c1": "ready", "c-old": "ready"})
        self.run_job(self.servers[0], "steady")
        self.assertEqual(set(self.servers[0].member_states().values()), {"alive"})
        # TLS is now required, so the old agents are rejected until they are replaced.
        self.change(others, STRICT)
        wait_until(lambda: any("non-TLS connection attempted" in agent.output() for agent in self.servers[:2]),
                   "the log says why")


if __name__ == "__main__":
    skips.main()
