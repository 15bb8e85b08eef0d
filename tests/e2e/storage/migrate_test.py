"""Ephemeral disk data migrates to the replacement allocation, on the same node or on another."""

import json
import os
import unittest

import support
from cluster import Cluster
from support import wait_until

SCRIPT = """
if [ -f $NOMAD_ALLOC_DIR/data/count ]; then echo found $(cat $NOMAD_ALLOC_DIR/data/count) $(readlink local/link); fi
ls -l local/deep/file 2>/dev/null | cut -c1-10
echo ${round} >$NOMAD_ALLOC_DIR/data/count; mkdir -p local/deep; echo x >local/deep/file; chmod 640 local/deep/file
ln -sf deep/file local/link; head -c 9000000 /dev/zero >$NOMAD_ALLOC_DIR/data/large; echo pid $$; exec sleep 3600
"""


class MigrateTest(support.TestCase):
    def place(self, agent, node, number):
        """Runs the job on this node and returns its allocation."""
        text = support.job("keeper", SCRIPT.replace("${round}", str(number)),
                           group='constraint {\n      attribute = "${node.unique.name}"\n      value = "%s"\n    }' % node)
        text = text.replace("size = 10", "size    = 50\n      sticky  = true\n      migrate = true")
        self.run_job(agent, "keeper", text)

        def look():
            return [alloc for alloc in agent.running("keeper") if alloc["NodeName"] == node and alloc["JobVersion"] == number]
        return wait_until(look, f"version {number} runs on {node}")[0]

    def test_to_the_next_version_and_to_another_node(self):
        cluster = Cluster(self)
        agent = cluster.servers[0]
        self.place(agent, "client0", 0)
        second = self.place(agent, "client0", 1)
        self.assertIn("found 0 deep/file", agent.logs(second))
        third = self.place(agent, "client1", 2)
        wait_until(lambda: "found 1 deep/file\n-rw-r-----\n" in agent.logs(third), "the data has come along")
        for one in cluster.servers + cluster.clients:
            self.assertIn("found 1", one.logs(third), f"asked of {one.name}")
        events = [event["Type"] for event in self.task_state(agent, third)["Events"]]
        self.assertEqual(events, ["Received", "Migrating Data", "Task Setup", "Started"])
        folder = os.path.join(cluster.clients[1].data, "alloc", third["ID"], "alloc", "data", "large")
        self.assertEqual(os.path.getsize(folder), 9000000)

        # If the node with the data is down, the replacement starts without the data.
        cluster.clients[1].crash()
        fourth = self.place(agent, "client0", 3)
        self.assertNotIn("found", agent.logs(fourth))
        self.assertIn("the previous allocation's node is down", json.dumps(self.task_state(agent, fourth)["Events"]))


if __name__ == "__main__":
    unittest.main()
