"""Tests dynamic host volumes end to end: the CLI commands, and tasks that write to the volumes."""

import json
import re
import signal
from concurrent import futures
from pathlib import Path

import skips
import support
import volumes
from cluster import Cluster
from support import wait_until

SINGLE = 'type = "host"\nsource = "data"\naccess_mode = "single-node-single-writer"\n'
PLUGIN = """#!/bin/sh
[ "$1" = fingerprint ] && exec echo '{"version": "1.2.0"}'
echo "$1 $DHV_VOLUME_NAME $DHV_PARAMETERS $DHV_CREATED_PATH" >>"$DHV_PLUGIN_DIR/calls"
[ -e "$DHV_PLUGIN_DIR/broken" ] && echo '{"error": "disk on fire"}' && exit 3
[ "$1" = delete ] && exec rmdir "$DHV_CREATED_PATH"
mkdir -p "$DHV_VOLUMES_DIR/$DHV_VOLUME_ID"
printf '{"path": "%s", "bytes": %s}' "$DHV_VOLUMES_DIR/$DHV_VOLUME_ID" "$DHV_CAPACITY_MIN_BYTES"
"""


def spec(more="", name="data", plugin="mkdir", mode="0777"):
    return f"""type = "host"
name = "{name}"
plugin_id = "{plugin}"
{more}
parameters {{ mode = "{mode}" }}
capability {{
  access_mode     = "single-node-single-writer"
  attachment_mode = "file-system"
}}
"""


def on_eligible_nodes(agent):
    """Returns constraints for a volume. Without them it can be placed on an ineligible node, as in Nomad."""
    return "\n".join('constraint { attribute = "${node.unique.name}" operator = "!=" value = "%s" }' % name
                     for name, node in agent.nodes().items() if node["SchedulingEligibility"] != "eligible")


class HostVolumesTest(volumes.TestCase):
    def create(self, agent, text, *flags, command="create"):
        output = self.ok(agent, "volume", command, *flags, "-", stdin=text)
        return agent.read("/v1/volume/host/" + re.search(r"host volume \S+ with ID (\S+)", output)[1])

    def state_is(self, agent, volume, state):
        wait_until(lambda: agent.read(f"/v1/volume/host/{volume['ID']}")["State"] == state, f"the volume is {state}")

    @volumes.needs_root
    def test_writers_take_turns(self):
        agent = self.dev_agent()
        self.run_job(agent, "first", volumes.writer("first", SINGLE))
        self.blocked(agent, "first", "missing compatible host volumes")
        volume = self.create(agent, spec(on_eligible_nodes(agent)))
        folder = Path(volume["HostPath"])
        self.written(folder, "first")
        alloc = agent.running("first")[0]["ID"]
        self.assertRegex(self.ok(agent, "volume", "status", "data"), rf"(?s)State +=.ready.*{alloc[:8]}")
        self.assertIn("Host Volumes:\nID  Read Only\nit  false", self.ok(agent, "alloc", "status", alloc))
        self.assertIn(str(folder), self.ok(agent, "status", volume["ID"][:8]))
        self.assertEqual(self.first_event(agent, "HostVolume:data")["Payload"]["Volume"]["HostPath"], str(folder))
        self.refused(agent, f"in use by allocations: [{alloc}]", "volume", "delete", "-type", "host", "data")

        self.run_job(agent, "second", volumes.writer("second", SINGLE))
        self.blocked(agent, "second", "missing compatible host volumes")
        self.ok(agent, "job", "stop", "-detach", "first")
        self.written(folder, "first", "second")
        self.ok(agent, "job", "stop", "-detach", "second")
        agent.in_state("second", "complete")
        self.ok(agent, "volume", "delete", "-type", "host", "data")
        self.assertFalse(folder.exists())

    @volumes.needs_root
    def test_a_volume_is_deleted_once_the_tasks_of_a_purged_job_have_ended(self):
        agent = self.dev_agent()
        folder = Path(self.create(agent, spec(on_eligible_nodes(agent)))["HostPath"])
        stubborn = volumes.writer("slow", SINGLE).replace("echo slow", "trap '' INT TERM; echo slow")
        self.run_job(agent, "slow", stubborn.replace("100ms", "2s"))
        self.written(folder, "slow")
        self.ok(agent, "job", "stop", "-purge", "-detach", "slow")
        self.ok(agent, "volume", "delete", "-type", "host", "data")
        self.assertEqual([alloc["ClientStatus"] for alloc in agent.allocs("slow")], ["complete"])
        self.assertFalse(folder.exists())

    def test_mistakes_leave_nothing_behind(self):
        agent = self.dev_agent(local=True)
        for text, why in [(spec('capacity_min = "lots"'), "stdin:4"), (spec('nod_id = "x"'), "node_id"),
                          (spec(mode="999"), "not an octal file mode"),
                          (spec(plugin="../sh"), f"{len(self.agents)} nodes were infeasible"),
                          (spec('node_pool = "gpu"'), 'node pool "gpu" does not exist'), (spec(name=""), "missing name"),
                          (spec('constraint { attribute = "${meta.rack}" value = "r1" }'), "no node meets constraints")]:
            self.refused(agent, why, "volume", "create", "-", stdin=text)
        place = f'node_id = "{agent.nodes()["dev"]["ID"]}"\nhost_path = "{self.folder}/own"'
        self.refused(agent, "could not verify host path", "volume", "register", "-", stdin=spec(place, plugin=""))
        self.assertEqual(agent.read("/v1/volumes?type=host"), [])

        Path(self.folder, "own").mkdir()
        self.state_is(agent, self.create(agent, spec(place, plugin=""), command="register"), "ready")
        self.refused(agent, "name already exists", "volume", "register", "-", stdin=spec(place, plugin=""))
        self.refused(agent, "no volumes with prefix", "volume", "delete", "-type", "host", "")
        self.ok(agent, "volume", "delete", "-type", "host", "data")
        self.assertTrue(Path(self.folder, "own").exists())

    def test_the_examples_work(self):
        agent = self.dev_agent()
        for name, flags in [("a.hcl", []), ("a.json", ["-json"])]:
            self.ok(agent, "volume", "init", "-type", "host", *flags, f"{self.folder}/{name}")
            output = self.ok(agent, "volume", "create", f"{self.folder}/{name}")
            self.assertIn('Volume "data" ready', output)
            node = agent.read("/v1/node/" + agent.read("/v1/volumes?type=host")[0]["NodeID"])
            self.assertIn(f'placed on node "{node["ID"][:8]}" ({node["Name"]})', output)
            self.ok(agent, "volume", "delete", "-type", "host", "data")
            self.ok(agent, "volume", "init", *flags, f"{self.folder}/csi-{name}")
            self.refused(agent, "no CSI plugin named: storage", "volume", "create", f"{self.folder}/csi-{name}")

    @support.default_shape_only("starts its own servers and clients")
    def test_an_external_plugin_over_restarts(self):
        cluster = Cluster(self, clients=1)
        agent, client = cluster.followers()[0], cluster.clients[0]
        plugins = Path(client.data, "host_volume_plugins")
        plugins.mkdir()
        (plugins / "script").write_text(PLUGIN)
        (plugins / "script").chmod(0o755)
        client.signal(signal.SIGHUP)
        node = f"/v1/node/{agent.nodes()['client0']['ID']}"
        wait_until(lambda: agent.read(node)["Attributes"]["plugins.host_volume.script.version"] == "1.2.0", "it is found")
        volume = self.create(client, spec('capacity_min = "1KiB"\ncapacity_max = "1MB"', plugin="script"))
        self.assertEqual(volume["CapacityBytes"], 1024)
        grown = self.create(agent, spec('capacity_min = 4096\ncapacity_max = "1MB"', plugin="script"), "-id", volume["ID"][:8])
        self.assertEqual((grown["ID"], grown["CapacityBytes"]), (volume["ID"], 4096))

        (plugins / "broken").touch()
        self.refused(agent, "exit status 3: disk on fire", "volume", "delete", "-type", "host", "data")
        self.state_is(agent, volume, "ready")
        client.crash()
        client.start()
        wait_until(lambda: not agent.read(node)["HostVolumes"], "a volume that is not restored is not offered")
        self.state_is(agent, volume, "unavailable")
        client.crash()
        (plugins / "broken").unlink()
        Path(volume["HostPath"]).rmdir()
        client.start()
        self.state_is(agent, volume, "ready")
        wait_until(Path(volume["HostPath"]).exists, "it is created again")
        self.ok(agent, "volume", "delete", "-type", "host", "data")
        self.assertEqual((plugins / "calls").read_text().splitlines()[-1], 'delete data {"mode":"0777"} ' + volume["HostPath"])

    @support.default_shape_only("starts its own servers and clients")
    @volumes.needs_root
    def test_a_sticky_group_waits_for_its_volume(self):
        cluster = Cluster(self)
        agent = cluster.servers[0]
        with futures.ThreadPoolExecutor() as pool:
            by_node = {one["NodeID"]: one for one in pool.map(lambda _: self.create(agent, spec()), range(2))}
        self.assertEqual(len(by_node), 2)
        self.run_job(agent, "db", volumes.writer("db", SINGLE + "sticky = true"))
        alloc = agent.running("db")[0]
        own = by_node.pop(alloc["NodeID"])
        claim, = json.loads(self.ok(agent, "volume", "claim", "list", "-job", "db", "-json"))
        self.assertEqual(claim["VolumeID"], own["ID"])

        cluster.client_of(alloc).crash()
        self.state_is(agent, own, "unavailable")
        self.blocked(agent, "db", "missing compatible host volumes")
        self.blocked(agent, "db", "waits for its sticky volume")
        self.ok(agent, "volume", "claim", "delete", "-y", claim["ID"][:8])
        self.written(Path(by_node.popitem()[1]["HostPath"]), "db")
        self.assertIn("Data Warning", self.ok(agent, "alloc", "status", agent.running("db")[0]["ID"]))
        self.refused(agent, "without force=true", "volume", "delete", "-type", "host", own["ID"])
        self.ok(agent, "volume", "delete", "-type", "host", "-force", own["ID"])

    def test_a_claim_outlives_the_collection_of_its_job_until_a_purge(self):
        agent = self.dev_agent(management=True)
        self.create(agent, spec(on_eligible_nodes(agent)))
        self.run_job(agent, "db", volumes.writer("db", SINGLE + "sticky = true"))
        agent.running("db")
        self.ok(agent, "job", "stop", "-detach", "db")

        def is_collected():
            self.ok(agent, "system", "gc")
            return not agent.read("/v1/jobs")

        support.wait_until(is_collected, "it is collected")
        claim, = json.loads(self.ok(agent, "volume", "claim", "list", "-json"))
        self.assertEqual((claim["JobID"], claim["OutlivedJob"]), ("db", True))
        self.assertEqual(agent.request("DELETE", "/v1/job/db?purge=true").json()["EvalID"], "")
        self.assertEqual(agent.read("/v1/volumes/claims"), [])

    def test_a_wait_for_an_ineligible_node_names_the_claim_as_a_way_out(self):
        agent = self.dev_agent()
        self.create(agent, spec(on_eligible_nodes(agent)))
        text = volumes.writer("db", SINGLE + "sticky = true")
        self.run_job(agent, "db", text)
        node_id = agent.running("db")[0]["NodeID"]
        self.ok(agent, "job", "stop", "-detach", "db")
        agent.in_state("db", "complete")
        self.ok(agent, "node", "eligibility", "-disable", node_id)
        self.run_job(agent, "db", text)
        wait_until(lambda: "volume claim delete" in agent.nomad("operator", "problems")[1], "the advice names the claim")

    @support.default_shape_only("bootstraps ACLs itself")
    def test_jobs_need_the_right_to_mount(self):
        agent = self.agent("dev", "acl { enabled = true }", dev=True).start().answers()
        root = wait_until(lambda: agent.request("PUT", "/v1/acl/bootstrap").json()["SecretID"], "the first token")
        csi = 'type = "csi"\nsource = "data"\naccess_mode = "single-node-writer"\nattachment_mode = "file-system"'
        for rules, volume, code in [("", SINGLE, 1), ('host_volume "d*" { policy = "read" }', SINGLE, 1),
                                    ('host_volume "d*" { policy = "read" }', SINGLE + "read_only = true", 0),
                                    ('host_volume "d*" { policy = "write" }', SINGLE, 0),
                                    ("", csi, 1), ('plugin { policy = "read" }', csi, 0)]:
            agent.token = root
            self.ok(agent, "acl", "policy", "apply", "dev", "-", stdin='namespace "default" { policy = "write" }\n' + rules)
            agent.token = agent.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": ["dev"]}).json()["SecretID"]
            self.run_job(agent, "db", volumes.writer("db", volume), code=code)


if __name__ == "__main__":
    skips.main()
