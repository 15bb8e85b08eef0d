"""Users' text and secrets in what commands and routes show, and messages about mistakes in files."""

import json
import unittest

import support

NAME = "web\x1b[35m\x9b\r\nForged"


def big_job(name, memory, **more):
    return {"Job": {"ID": name, "Meta": {"note": NAME}, **more, "TaskGroups": [{"Name": "g", "Tasks": [
        {"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/sleep", "args": ["300"]},
         "Resources": {"MemoryMB": memory}}]}]}}


class OutputTest(support.TestCase):
    def test_a_name_neither_controls_the_terminal_nor_adds_a_row(self):
        agent = self.dev_agent()
        self.assertEqual(agent.request("PUT", "/v1/jobs", big_job(NAME, 9999999)).status, 200)
        support.wait_until(lambda: agent.read("/v1/deployments"), "the job is evaluated")
        for command in "job status", "job status -force-color web", "deployment list", "eval list", "operator rebalance":
            output = agent.nomad(*command.split())[1]
            self.assertIn("Forged", output, command)
            self.assertNotRegex(output, "\x1b\\[35m|\x9b|\nForged", command)
            self.assertEqual("\x1b[1m" in output, "color" in command)
        self.assertEqual(json.loads(agent.nomad("job", "inspect", "web")[1])["Job"]["ID"], NAME)

    def test_secret_settings_are_hidden_whatever_their_type(self):
        agent = self.dev_agent('plugin "shop" {\n config {\n credentials = ["Marker"]\n password = 90807060\n'
                               'auth { word = "Marker" }\n colour = "mauve"\n}\n}\n')
        self.assertIn("mauve", agent.get("/v1/agent/self").text())
        self.assertNotRegex(agent.get("/v1/agent/self").text(), "Marker|90807060")

    def test_a_plan_counts_the_victims_in_other_namespaces_without_naming_them(self):
        agent = self.agent("agent", "acl { enabled = true }\nclient { memory_total_mb = 1000 }\n", dev=True)
        support.wait_until(agent.start().answers().leader, "there is a leader")
        agent.token = agent.request("POST", "/v1/acl/bootstrap").json()["SecretID"]
        agent.nomad("namespace", "apply", "finance")
        agent.nomad("operator", "scheduler", "set-config", "-preempt-service-scheduler=true")
        agent.request("PUT", "/v1/acl/policy/own", {"Name": "own", "Rules": 'namespace "default" { policy = "write" }'})
        agent.request("PUT", "/v1/jobs", big_job("payroll", 700, Namespace="finance", Priority=20))
        support.wait_until(lambda: agent.read("/v1/allocations?namespace=finance"), "the job is placed")
        job = big_job("web", 700, Priority=90)
        self.assertIn("payroll", agent.request("PUT", "/v1/job/web/plan", job).text())
        agent.token = agent.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": ["own"]}).json()["SecretID"]
        self.assertNotIn("payroll", agent.request("PUT", "/v1/job/web/plan", job).text())
        self.assertIn("1 in namespaces that you may not read",
                      agent.nomad("job", "plan", "-json", self.write("web.json", json.dumps(job)))[1])

    def test_a_mistake_is_blamed_on_its_file(self):
        agent = self.dev_agent()
        variables, job = self.write("prod.vars", 'remarks = "none"\n'), self.write("web.hcl", support.job("web"))
        self.assertRegex(agent.nomad("job", "run", "-var-file", variables, job)[2], "(?s)prod.vars.*set in a variable file")
        job = self.write("web.json", '{"Job": {"ID": "web", "Priority": "60"}}')
        for command in ("validate",), ("run", "-output"):
            code, output, errors = agent.nomad("job", *command, "-json", job)
            self.assertEqual((code, "Priority" in errors, "established" in output), (1, True, False))


if __name__ == "__main__":
    unittest.main()
