"""Tests that waits are explained, and that what cannot be waited for ends or is warned of."""

import json
import unittest

import support
from cluster import Cluster
from support import wait_until

STICKY = 'volume "cache" {\n type = "host"\n source = "cache"\n sticky = true\n}'
STANDBY = """
network {
  port "db" {}
}
service {
  provider = "nomad"
  port     = "db"
  check {
    type                     = "tcp"
    interval                 = "1s"
    timeout                  = "1s"
    on_update                = "ignore"
    failures_before_critical = 1000
  }
}
"""
VOLUME = """
type      = "host"
name      = "cache"
plugin_id = "mkdir"
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}
"""


class WaitsTest(support.TestCase):
    def deploy(self, agent, **parts):
        self.run_job(agent, "web", **parts)
        wait_until(lambda: agent.read("/v1/job/web")["Stable"], "the job is deployed")

    def test_an_update_names_the_allocation_that_it_waits_for(self):
        agent = self.dev_agent()
        self.deploy(agent, count=2, group='update { min_healthy_time = "100ms" }')
        self.assertNotIn("Waiting", agent.nomad("job", "status", "web")[1])
        self.run_job(agent, "web", count=2, script="exec sleep 3601", group='update { min_healthy_time = "4m" }')
        new = wait_until(lambda: [one for one in agent.allocs("web", "running") if one["JobVersion"] == 1], "one is updated")[0]
        self.assertIn(f"The update waits because allocation {new['ID'][:8]} on {new['NodeName']} is not healthy yet",
                      agent.nomad("job", "status", "web")[1])

    def test_a_drain_that_cannot_go_on_is_a_problem(self):
        agent = self.dev_agent(local=True)
        self.deploy(agent, group='update { min_healthy_time = "100ms" }\nmigrate { max_parallel = 0 }')
        self.assertEqual(agent.nomad("node", "drain", "-self", "-enable", "-no-deadline", "-detach", "-yes")[0], 0)
        self.assertIn("waits because max_parallel is 0. It has no deadline", agent.nomad("job", "status", "web")[1])
        self.assertEqual([one["Kind"] for one in json.loads(agent.nomad("operator", "problems", "-json")[1])], ["drain-blocked"])

    def test_batch_instances_share_a_sticky_volume_in_turn_and_a_service_is_warned(self):
        agent = self.dev_agent(local=True)
        self.assertEqual(agent.nomad("volume", "create", self.write("volume.hcl", VOLUME))[0], 0)
        self.run_job(agent, "work", script="true", kind="batch", count=2, group=STICKY)
        agent.in_state("work", "complete", 2)
        _, output, errors = agent.nomad("job", "run", "-detach", self.write("db.nomad", support.job("db", count=2, group=STICKY)))
        self.assertIn('needs 2 sticky volumes "cache", one for each instance, but has 1', output + errors)

    def test_an_ignored_check_below_its_threshold_does_not_hold_a_deployment(self):
        agent = self.dev_agent()
        self.deploy(agent, group='update { min_healthy_time = "100ms" }' + STANDBY)
        checks = f"/v1/client/allocation/{agent.allocs('web')[0]['ID']}/checks"
        wait_until(lambda: any("refused" in one["Output"] for one in agent.read(checks).values()), "the result is shown")

    def test_an_allocation_of_a_purged_node_is_not_found(self):
        cluster = Cluster(self, clients=1)
        server = cluster.servers[0]
        self.run_job(server, "web")
        alloc, = server.running("web")
        cluster.clients[0].crash()
        self.assertEqual(server.request("PUT", f"/v1/node/{alloc['NodeID']}/purge").status, 200)
        wait_until(lambda: server.get(f"/v1/client/allocation/{alloc['ID']}/stats").status == 404, "it is not found")

    def test_the_version_that_stopped_a_job_is_dead(self):
        agent = self.dev_agent()
        self.deploy(agent, group='update { min_healthy_time = "100ms" }')
        self.assertEqual(agent.nomad("job", "stop", "-detach", "web")[0], 0)
        agent.in_state("web", "complete")
        self.assertEqual(agent.nomad("job", "revert", "-detach", "web", "0")[0], 0)
        self.assertEqual([one["Status"] for one in agent.read("/v1/job/web/versions")["Versions"] if one["Stop"]], ["dead"])


if __name__ == "__main__":
    unittest.main()
