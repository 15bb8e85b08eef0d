"""Tests CSI volumes with a plugin that uses real gRPC and real mounts (csi_plugin.py)."""

import json
import signal
import subprocess
import unittest
from pathlib import Path

import docker_engine
import namespaces
import skips
import support
import volumes
from cluster import Cluster
from support import wait_until

PLUGIN = Path(__file__).resolve().parents[1] / "csi_plugin.py"
UP = ["ControllerPublishVolume", "NodeStageVolume", "NodePublishVolume"]
DOWN = ["NodeUnpublishVolume", "NodeUnstageVolume", "ControllerUnpublishVolume"]


def spec(name="data", more="", mode="single-node-writer", size="1MiB"):
    return f"""
type = "csi"
id = "{name}"
name = "{name}"
plugin_id = "folders"
capacity_min = "{size}"
secrets {{ password = "hunter2" }}
mount_options {{ mount_flags = ["noatime"] }}
capability {{
  access_mode     = "{mode}"
  attachment_mode = "file-system"
}}
{more}
"""


def request(source="data", mode="single-node-writer"):
    return f'type = "csi"\nsource = "{source}"\naccess_mode = "{mode}"\nattachment_mode = "file-system"\n'


@volumes.needs_root
class CsiTest(volumes.TestCase):
    def setUp(self):
        super().setUp()
        self.store = Path(self.folder, "store")
        self.store.mkdir()
        self.data = self.store / "vol-data" / "data"

    def start_plugin(self, agent, kind, more="", container=""):
        text = support.job(kind, f"exec /usr/bin/python3 -B {PLUGIN} {self.store} ${{node.unique.name}}", kind="system",
                           task=f'kill_signal = "SIGTERM"\ncsi_plugin {{\nid = "folders"\ntype = "{kind}"\n{more}\n}}')
        if container:
            text = text.replace('"raw_exec"', '"docker"').replace("config {", "config {\n" + container)
        self.run_job(agent, kind, text.replace("memory = 10", "memory = 128"))

    def healthy(self, agent, count):
        def look():
            plugin = agent.read("/v1/plugin/csi/folders")
            return plugin["ControllersHealthy"] == plugin["NodesHealthy"] == plugin["NodesExpected"] == count
        wait_until(look, "the plugin is healthy")

    def with_plugin(self):
        agent = self.dev_agent(local=True)
        self.start_plugin(agent, "monolith")
        self.healthy(agent, 1)
        return agent

    def create(self, agent, *arguments, **more):
        return self.ok(agent, "volume", "create", "-", stdin=spec(*arguments, **more))

    def calls(self, wanted=tuple(UP + DOWN)):
        return [word for word in (self.store / "calls").read_text().split() if word in wanted]

    def mounts(self, agent):
        return [line for line in Path("/proc/self/mounts").read_text().splitlines() if agent.folder in line and "/csi/" in line]

    def claims(self, agent, count):
        wait_until(lambda: len(agent.read("/v1/volume/csi/data")["WriteAllocs"]) == count, f"{count} claims are left")

    def task_says(self, agent, job, words):
        wait_until(lambda: words in str(agent.allocs(job)), f"an event of {job} says {words}")

    def test_from_creation_to_deletion(self):
        agent = self.with_plugin()
        self.assertRegex(self.ok(agent, "plugin", "status", "-verbose", "fol"), "(?s)1.2.3.*LIST_SNAPSHOTS.*UNSTAGE.*zone=a")
        self.assertEqual(self.first_event(agent, "CSIPlugin")["Payload"]["Plugin"]["Provider"], "folders.test")
        self.run_job(agent, "first", volumes.writer("first", request()))
        self.blocked(agent, "first", "missing CSI volume(s) data")
        self.assertEqual(self.create(agent), "Created external volume vol-data with ID data\n")
        self.written(self.data, "first")
        for shown in (agent.get("/v1/volume/csi/data").text(), str(self.first_event(agent, "CSIVolume")), agent.output()):
            self.assertNotRegex(shown, "hunter2|noatime")
        self.ok(agent, "operator", "snapshot", "save", f"{self.folder}/saved")
        saved = json.loads(self.ok(agent, "operator", "snapshot", "state", f"{self.folder}/saved"))
        self.assertEqual([(len(one["WriteAllocs"]), one["Secrets"]) for one in saved["CSIVolumes"]], [(1, None)])
        self.assertRegex(self.ok(agent, "volume", "status", "-type", "csi", "-verbose"), "vol-data +OK +dev")
        node = agent.nodes()["dev"]["ID"][:8]
        for words in (["delete", "data"], ["deregister", "data"], ["detach", "data", node]):
            self.refused(agent, "in use", "volume", *words)

        self.create(agent, size="2MiB")
        self.assertRegex(self.ok(agent, "volume", "status", "data"), "Capacity += 2.0 MiB")
        self.assertEqual(self.calls(["NodeExpandVolume"]), ["NodeExpandVolume"])

        self.run_job(agent, "second", volumes.writer("second", request()))
        self.blocked(agent, "second", "exhausted its available writer claims")
        self.ok(agent, "job", "stop", "-detach", "first")
        self.written(self.data, "first", "second")
        self.ok(agent, "job", "stop", "-detach", "second")
        self.claims(agent, 0)
        self.assertEqual((self.calls(), self.mounts(agent)), ((UP + DOWN) * 2, []))

        (self.data.parent / "on-dev").touch()
        self.refused(agent, "code = FailedPrecondition desc = still attached", "volume", "delete", "data")
        self.ok(agent, "volume", "detach", "data", node)
        self.refused(agent, "wrong secrets", "volume", "delete", "-secret", "password=other", "data")
        self.ok(agent, "volume", "delete", "data")
        self.assertFalse(self.data.exists())

    def test_snapshots_registration_and_topology(self):
        agent = self.with_plugin()
        self.create(agent)
        (self.data / "log").write_text("old\n")
        for name in "ab":
            self.assertRegex(self.ok(agent, "volume", "snapshot", "create", "data", name), f"snap-{name} +vol-data +2.0 KiB")
        self.assertRegex(self.ok(agent, "volume", "snapshot", "list", "-per-page", "1"), "(?s)snap-a.*-page-token snap-b")
        self.ok(agent, "volume", "snapshot", "delete", "folders", "snap-a")
        self.assertNotIn("snap-a", self.ok(agent, "volume", "snapshot", "list"))
        self.create(agent, "copy", 'snapshot_id = "snap-b"')
        self.written(self.store / "vol-copy" / "data", "old")

        self.ok(agent, "volume", "deregister", "data")
        self.refused(agent, "NotFound desc = no volume «no»", "volume", "register", "-", stdin=spec(more='external_id = "no"'))
        self.ok(agent, "volume", "register", "-", stdin=spec("db[0]", 'external_id = "vol-data"\ncontext { tier = "gold" }'))
        self.create(agent, "db[1]", 'topology_request { required { topology { segments { zone = "b" } } } }')
        self.run_job(agent, "db", volumes.writer("db", request("db") + "per_alloc = true", count=2))
        self.written(self.data, "old", "db")
        self.blocked(agent, "db", "did not meet topology requirement")

    def share_a_staged_volume(self):
        agent = self.with_plugin()
        self.create(agent, mode="multi-node-multi-writer")
        self.run_job(agent, "web", volumes.writer("web", request(mode="multi-node-multi-writer"), count=2))
        self.written(self.data, "web", "web")
        self.run_job(agent, "web", volumes.writer("web", request(mode="multi-node-multi-writer"), count=1))
        self.claims(agent, 1)
        self.assertEqual(self.calls(DOWN), ["NodeUnpublishVolume"])
        return agent

    def test_allocations_of_a_node_share_a_staged_volume(self):
        self.share_a_staged_volume()

    @support.default_shape_only("only a dev agent stops its tasks when it exits")
    def test_a_dev_agent_unmounts_its_volumes_on_exit(self):
        agent = self.share_a_staged_volume()
        # A -dev agent removes its directories on exit, but not the data on a volume.
        agent.signal(signal.SIGINT)
        agent.ended()
        self.assertEqual(self.mounts(agent), [])
        self.written(self.data, "web", "web")

    def test_a_plugin_that_is_busy_is_asked_again(self):
        agent = self.with_plugin()
        self.create(agent)
        (self.store / "busy-NodeStageVolume").touch()
        self.run_job(agent, "db", volumes.writer("db", request()))
        wait_until(lambda: len(self.calls(("NodeStageVolume",))) > 6, "more attempts than another error gets")
        (self.store / "busy-NodeStageVolume").unlink()
        agent.running("db")
        self.assertEqual(len(agent.allocs("db")), 1)

    def test_failures_are_told(self):
        agent = self.with_plugin()
        self.create(agent)
        (self.store / "fail-ControllerPublishVolume").touch()
        self.run_job(agent, "db", volumes.writer("db", request()))
        self.task_says(agent, "db", "Waiting for volume data: controller publish: rpc error")
        (self.store / "fail-ControllerPublishVolume").rename(self.store / "fail-NodePublishVolume")
        self.task_says(agent, "db", "could not mount CSI volume data")
        self.ok(agent, "job", "stop", "-detach", "db")
        self.claims(agent, 0)
        self.assertEqual(self.mounts(agent), [])
        (self.store / "fail-Probe").touch()
        self.start_plugin(agent, "node", 'health_timeout = "300ms"')
        self.task_says(agent, "node", "did not become healthy before configured 300ms health timeout")

    @unittest.skipIf(docker_engine.missing(), docker_engine.missing())
    def test_a_plugin_in_a_container(self):
        subprocess.run(["mount", "--bind", "--make-shared", self.folder, self.folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.folder], check=False)
        engine = docker_engine.Engine()
        self.addCleanup(engine.close)
        agent = self.dev_agent('plugin "docker" { config { endpoint = "%s" allow_caps = ["all"] volumes { enabled = true } } }'
                               % engine.endpoint, local=True)
        self.start_plugin(agent, "monolith", container=f"""image = "{engine.image}"
            cap_add = ["sys_admin"]
            volumes = ["/usr:/usr:ro", "/usr/lib:/lib:ro", "/usr/lib64:/lib64:ro", "{PLUGIN}:{PLUGIN}:ro",
                       "{self.store}:{self.store}"]""")
        self.healthy(agent, 1)
        self.create(agent)
        self.run_job(agent, "db", volumes.writer("db", request()))
        self.written(self.data, "db")
        self.ok(agent, "job", "stop", "-detach", "db")
        self.claims(agent, 0)
        self.assertEqual(self.mounts(agent), [])

    @support.default_shape_only("starts its own servers and clients")
    def test_the_volume_follows_its_job_from_node_to_node(self):
        cluster = Cluster(self)
        agent = cluster.followers()[0]
        self.start_plugin(agent, "controller")
        self.start_plugin(agent, "node")
        self.healthy(agent, 2)
        self.create(agent)
        self.run_job(agent, "db", volumes.writer("db", request()))
        first = cluster.client_of(agent.running("db")[0])
        self.written(self.data, "db")

        first.crash()
        self.written(self.data, "db", "db")
        self.assertEqual(self.calls(), UP + ["ControllerUnpublishVolume"] + UP)
        first.start()
        wait_until(lambda: not self.mounts(first), "the node that is back unmounts what it had")
        self.healthy(agent, 2)

        cluster.leader().crash()
        agent = cluster.leader()
        alloc = agent.running("db")[0]
        self.ok(agent, "node", "drain", "-enable", "-force", "-yes", "-detach", alloc["NodeID"])
        self.written(self.data, "db", "db", "db")
        self.assertEqual(self.mounts(cluster.client_of(alloc)), [])


if __name__ == "__main__":
    namespaces.isolate()
    skips.main()
