"""What Nomad has added or corrected from 2.0.6 to 2.1, by the numbers of its changelog."""
import json
import pathlib
import re
import unittest

import support


class NewerNomad(support.TestCase):
    def test_optional_attributes_have_defaults_28424(self):
        text = """variable "all" {
          type    = list(object({n = optional(number, 3), inner = optional(object({word = optional(string, "x")}), {})}))
          default = [{}, {n = null}, {n = 1, inner = {word = "y"}}]
        }""" + support.job("web", more='meta { all = join(" ", [for one in var.all: "${one.n}${one.inner.word}"]) }')
        output = support.run(["job", "run", "-output", self.write("web.nomad", text)])[1]
        self.assertEqual(json.loads(output)["Job"]["Meta"]["all"], "3x 3x 1y")
        errors = support.run(["job", "run", "-output", self.write("web.nomad", text.replace("number, 3", 'number, "a"'))])[2]
        self.assertIn("Invalid default value", errors)

    def test_with_an_agent(self):
        agent = self.agent("dev", "acl { enabled = true }", dev=True).start().answers()
        agent.token = support.wait_until(lambda: agent.request("POST", "/v1/acl/bootstrap").json(), "a token")["SecretID"]
        node = agent.node_is("dev", "ready")
        with self.subTest(28406):
            self.assertRegex(agent.read(f"/v1/node/{node['ID']}")["Attributes"]["unique.host_id"], r"^[0-9a-f-]{36}$")
        for number, words, text in ((28477, "less than 5s", support.job("web", group='reschedule { delay = "1s" }')),
                                    (17570, "no main task", support.job("web", task='lifecycle { hook = "prestart" }'))):
            with self.subTest(number):
                code, output, errors = agent.nomad("job", "validate", "-", stdin=text)
                self.assertEqual((code, words in output + errors), (0, True), output + errors)
        with self.subTest(4421):
            output = agent.nomad("job", "plan", "-verbose", "-", stdin=support.job("web").replace('"-c",', '"-c",' * 11))[1]
            self.assertEqual(re.findall(r"args\[(\d+)\]", output), [str(number) for number in range(12)])
        with self.subTest(28534):
            service = 'service {\nname = "web"\nprovider = "nomad"\n}'
            token = pathlib.Path(self.folder, "token")
            self.run_job(agent, "web", support.job("web", f"printf $NOMAD_TOKEN > {token}; exec sleep 3600", group=service,
                                                   task="identity { env = true }"))
            agent.token = support.wait_until(lambda: token.exists() and token.read_text(), "the task has its identity")
            support.wait_until(lambda: agent.read("/v1/services?namespace=*"), "the task sees its service")


if __name__ == "__main__":
    unittest.main()
