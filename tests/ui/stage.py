"""Sets up the cluster that all UI tests share: two regions with ACLs and TLS, a Docker engine, and both healthy and
failing jobs."""

import json
import os
import tempfile
import unittest
import urllib.request

import certificates
import docker_engine
import support
from browser import Browser
from support import wait_until

MANAGEMENT = "5e0f5a10-7d0c-4c5e-9d0e-3a1f6b2c8d41"
TLS = "http = true\n  rpc = true\n  verify_server_hostname = true"
COMMON = f"""
acl {{
  enabled           = true
  replication_token = "{MANAGEMENT}"
}}
ui {{
  label {{
    text             = "Staging"
    background_color = "#fde68a"
    text_color       = "#422006"
  }}
  consul {{ ui_url = "https://consul.test/ui" }}
  vault {{ ui_url = "https://vault.test/ui" }}
}}
"""
QUICK = 'update {\n min_healthy_time = "100ms"\n max_parallel = 3\n %s\n}\n'
SERVICE = """
network {
  port "http" {}
}
service {
  name     = "%s"
  provider = "nomad"
  port     = "http"
  tags     = %s
  check {
    name     = "ready"
    type     = "http"
    path     = "/"
    interval = "1s"
    timeout  = "10s"
  }
}
"""
SERVE = "echo ok > local/index.html; busybox httpd -p $NOMAD_PORT_http -h local; "
CHATTER = 'echo "warning: cache is cold" >&2; n=0; while sleep 1; do n=$((n+1)); echo "$(date +%FT%T) GET /cart/$n 200"; done'


def job(name, script="exec sleep 3600", memory=64, update="", **parts):
    """Returns a job file like support.job(), with an `update` block that makes service deployments finish quickly."""
    quick = QUICK % update if parts.get("kind", "service") == "service" else ""
    text = support.job(name, script, **(parts | {"group": quick + parts.get("group", "")}))
    return text.replace("memory = 10", f"memory = {memory}").replace("cpu    = 20", "cpu    = 150")


class SecureAgent(support.Agent):
    token = MANAGEMENT

    @property
    def address(self):
        return f"https://127.0.0.1:{self.http}"


class Stage:
    def __init__(self):
        self.folder = tempfile.mkdtemp(prefix="nomad-ui-")
        self.agents = []
        self.engine = self.browser = None

    def start(self):
        self.authority = certificates.Authority(os.path.join(self.folder, "tls"))
        os.environ["SSL_CERT_FILE"] = os.environ["NOMAD_CACERT"] = self.authority.ca
        # An opener reads the trusted certificates when it is built.
        support.Agent.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        self.start_servers()
        self.engine = docker_engine.Engine()
        self.start_clients()
        self.run_jobs()
        self.browser = Browser(self.server.address)
        self.browser.load("/ui/")

    def agent(self, name):
        self.agents.append(SecureAgent(self.folder, name))
        return self.agents[-1]

    def launch(self, agent, config, files):
        agent.configure(config + COMMON + certificates.tls_block(self.authority.ca, files, TLS))
        return agent.start()

    def start_servers(self):
        self.servers = [self.agent(f"server-{number}") for number in (1, 2, 3)]
        self.server = self.servers[0]
        block = ('server {\n enabled = true\n bootstrap_expect = %d\n authoritative_region = "global"\n'
                 f' server_join {{\n retry_join = ["127.0.0.1:{self.server.serf}"]\n retry_interval = "1s"\n}}\n}}\n'
                 'autopilot {\n cleanup_dead_servers = false\n server_stabilization_time = "1s"\n}\n')
        files = self.authority.make("server")
        for server in self.servers:
            self.launch(server, block % 3, files)
        self.launch(self.agent("server-w"), 'region = "west"\n' + block % 1, self.authority.make("server", "west"))
        wait_until(lambda: self.server.leader(), "a server leads")
        wait_until(lambda: self.server.request("PUT", "/v1/acl/bootstrap", {"BootstrapSecret": MANAGEMENT}).status == 200,
                   "a token")

    def start_clients(self):
        files = self.authority.make("client")
        servers = json.dumps([f"127.0.0.1:{server.rpc}" for server in self.servers])
        self.clients = {}
        for name, datacenter, pool in (("worker-1", "dc1", "default"), ("worker-2", "dc1", "default"),
                                       ("spare-1", "dc2", "spare"), ("edge-1", "dc2", "edge")):
            self.clients[name] = self.launch(self.agent(name), f"""
datacenter = "{datacenter}"
client {{
  enabled           = true
  servers           = {servers}
  node_pool         = "{pool}"
  network_interface = "lo"
  cpu_total_compute = 4000
  memory_total_mb   = 2048
  options = {{ "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }}
}}
plugin "docker" {{
  config {{ endpoint = "{self.engine.endpoint}" }}
}}
""", files)
        self.nodes = {name: self.server.node_is(name, "ready")["ID"] for name in self.clients}
        self.clients["edge-1"].crash()

    def run_jobs(self):
        self.run(job("shop", SERVE + CHATTER, 256, count=3, group=SERVICE % ("shop", '["public", "v2"]'),
                     more='ui {\n description = "The **storefront**. It needs `postgres`."\n'
                          ' link {\n label = "Runbook"\n url = "https://wiki.test/shop"\n}\n}',
                     task='action "flush-cache" {\n command = "/bin/echo"\n args = ["flushed 42 keys"]\n}'))
        self.run(job("postgres", memory=512))
        # Five typical mistakes of a new user.
        self.run(f'job "thumbnails" {{\n group "work" {{\n task "main" {{\n driver = "docker"\n'
                 f' config {{ image = "{self.engine.registry}/thumbnails:v9" }}\n resources {{ memory = 64 }}\n}}\n}}\n}}')
        self.run(job("analytics", memory=8192))
        self.run(job("search", group=SERVICE % ("search", "[]")))
        self.run(job("mailer", task='template {\n destination = "local/smtp"\n'
                                    ' data = "{{ with nomadVar \\"nomad/jobs/mailer\\" }}{{ .password }}{{ end }}"\n}'))
        self.run(job("payments", "echo starting; echo 'fatal: DATABASE_URL is not set' >&2; exit 3"))

    def run(self, text):
        code, output, errors = self.server.nomad("job", "run", "-detach", "-", stdin=text)
        assert code == 0, output + errors

    def put(self, path, body=None):
        answer = self.server.request("PUT", path, body)
        assert answer.status == 200, f"{path}: {answer.status} {answer.text()}"
        return answer.json() if answer.body else None

    def token_with(self, name, rules):
        self.put(f"/v1/acl/policy/{name}", {"Name": name, "Rules": rules})
        return self.put("/v1/acl/token", {"Name": name, "Type": "client", "Policies": [name]})

    def close(self):
        if self.browser:
            self.browser.close()
        for agent in self.agents:
            if agent.runs():
                agent.crash()
        wait_until(lambda: [process.kill() for process in support.processes_in(self.folder)] == [], "no process is left")
        if self.engine:
            self.engine.close()
        support.remove_folder(self.folder)


STAGE = Stage()


class Case(unittest.TestCase):
    """Base class for UI tests. Each test starts signed in as an administrator, and fails if a script error occurred or
    the page contacted another origin."""

    def setUp(self):
        self.stage, self.api, self.ui = STAGE, STAGE.server, STAGE.browser
        self.allowed_origins = [self.api.address, "blob:"]
        if not self.ui.run(f"location.origin === {json.dumps(self.api.address)} && !!document.querySelector('main')"):
            self.ui.load("/ui/")
        self.ui.events.clear()
        self.ui.go("/settings/tokens")
        self.ui.run("sessionStorage.removeItem('nomadNamespace')")
        self.ui.use_token(MANAGEMENT)

    def tearDown(self):
        self.assertEqual(self.ui.faults(), [])
        self.assertEqual([url for url in self.ui.asked_for() if not url.startswith(tuple(self.allowed_origins))], [])
