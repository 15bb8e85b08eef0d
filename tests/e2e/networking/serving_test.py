"""Tests that the CLI, templates and a polling load balancer follow whether an instance serves."""

import os
import sys
import time
import unittest
import urllib.request

import support
from support import wait_until

GROUP = """
shutdown_delay = "%s"
update {
  min_healthy_time = "100ms"
}
network {
  port "http" {}
}
service {
  name         = "shop"
  provider     = "nomad"
  port         = "http"
  only_serving = %s
  check {
    name     = "alive"
    type     = "http"
    path     = "/ok"
    interval = "1s"
    timeout  = "10s"
  }
}
"""
TEMPLATE = """template {
  data        = <<EOF
%s
EOF
  destination = "local/out"
  change_mode = "%s"
  splay       = "0s"
  wait {
    min = "10ms"
    max = "100ms"
  }
}
"""


class ServingTest(support.TestCase):
    def run_shop(self, agent, group, task):
        self.page = self.write("ok", "ok")
        script = f"exec {sys.executable} -m http.server -b $NOMAD_IP_http -d {os.path.dirname(self.page)} $NOMAD_PORT_http"
        self.run_job(agent, "shop", script=script, group=group, task=task)
        wait_until(lambda: agent.read("/v1/service/shop?serving=true"), "the instance serves")
        return agent.allocs("shop")[0]

    def test_a_check_that_fails_late_is_seen_everywhere(self):
        agent = self.dev_agent()
        counts = '{{ len (nomadService "shop|serving") }} of {{ len (nomadService "shop") }}'
        alloc = self.run_shop(agent, GROUP % ("0s", "false"), TEMPLATE % (counts, "noop"))

        def rendered():
            return agent.get(f"/v1/client/fs/cat/{alloc['ID']}?path=main/local/out").text().strip()

        wait_until(lambda: rendered() == "1 of 1", "the template has the instance")
        self.assertRegex(agent.nomad("alloc", "status", alloc["ID"])[1], r"Serving += yes")
        self.assertIn(alloc["ID"][:8], agent.nomad("service", "info", "-serving", "shop")[1])

        os.remove(self.page)
        wait_until(lambda: rendered() == "0 of 1", "the template drops the instance")
        reason = 'check "alive" of service "shop" fails'
        self.assertRegex(agent.nomad("job", "status", "shop")[1], rf"Not Serving +Reasons\nwork +0 +1 +{reason}")
        self.assertIn("no: " + reason, agent.nomad("alloc", "status", alloc["ID"])[1])
        for command in (["list", "-serving"], ["info", "-serving", "shop"]):
            self.assertIn("No service registrations found", agent.nomad("service", *command)[1])
        self.assertEqual([one["Kind"] for one in agent.read("/v1/overview")["Problems"]], ["check-failing"])

    def test_a_listed_instance_answers_throughout_a_template_restart(self):
        agent = self.dev_agent()
        self.assertEqual(agent.nomad("var", "put", "nomad/jobs/shop", "colour=red")[0], 0)
        colour = '{{ with nomadVar "nomad/jobs/shop" }}{{ .colour }}{{ end }}'
        alloc = self.run_shop(agent, GROUP % ("3s", "true"), TEMPLATE % (colour, "restart"))
        self.assertEqual(agent.nomad("var", "put", "-force", "nomad/jobs/shop", "colour=blue")[0], 0)

        def serves_after_restart():
            has_restarted = self.task_state(agent, alloc)["Restarts"] == 1
            listed = agent.read("/v1/service/shop")
            time.sleep(0.3)  # a load balancer's list is always a little old
            for one in listed:
                try:
                    urllib.request.urlopen(f"http://{one['Address']}:{one['Port']}/ok", timeout=support.PATIENCE).close()
                except OSError as error:
                    failures.append(error)
            return has_restarted and listed

        failures = []
        wait_until(serves_after_restart, "the restarted instance is listed")
        self.assertEqual(failures, [])


if __name__ == "__main__":
    unittest.main()
