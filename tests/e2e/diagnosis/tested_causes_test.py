"""Tests that the diagnosis tells only causes that are true, and that all commands tell the same."""

from __future__ import annotations

import json
import unittest
from typing import Any

import support
from support import wait_until

CHECKED = ('network {\n port "http" {}\n}\nservice {\n name = "shop"\n provider = "nomad"\n port = "http"\n'
           ' check {\n type = "tcp"\n interval = "1s"\n timeout = "1s"\n}\n}\n')
NIGHTLY = 'periodic { crons = ["0 2 1 6 *"] }'


def health(agent: Any, job: str) -> Any:
    return agent.read(f"/v1/jobs/health?job={job}")[0]


def told(agent: Any, job: str, words: str) -> Any:
    return wait_until(lambda: next((one for one in health(agent, job)["Problems"] if words in one["Cause"]), None),
                      f"a problem of {job} says: {words}")


def template(text: str) -> str:
    return f'template {{\n destination = "local/run.sh"\n perms = "755"\n data = {json.dumps(text)}\n}}'


def volume(source: str, more: str = "") -> str:
    return f'volume "v" {{\n type = "host"\n source = "{source}"\n {more}\n}}'


class TestedCausesTest(support.TestCase):
    def test_scripts_daemons_and_a_forgotten_provider(self) -> None:
        agent = self.dev_agent()
        for name, line in (("crlf", "#!/bin/sh\r\n"), ("shell", "#! /bin/nosh -e\n")):
            self.run_job(agent, name, support.job(name, task=template(line)).replace('"/bin/sh"', '"local/run.sh"'))
        self.run_job(agent, "daemon", script="sleep 1 &")
        self.run_job(agent, "unlisted", group='service { name = "api" }\nupdate { max_parallel = 0 }')
        told(agent, "crlf", "Windows line endings")
        told(agent, "shell", 'its interpreter "/bin/nosh"')
        self.assertIn("foreground", told(agent, "daemon", "exited with code 0")["Advice"])
        self.assertIn('provider = "nomad"', told(agent, "unlisted", "no client has Consul")["Advice"])
        self.assertEqual(health(agent, "unlisted")["Label"], "degraded")

    def test_a_service_that_a_failing_task_cannot_reach(self) -> None:
        dns = f'enabled = true\n address = "127.0.0.1"\n port = {support.free_port()}'
        agent = self.dev_agent(f"client {{\n dns {{\n {dns}\n}}\n}}")
        fixed = support.free_port()
        for name, port in (("db", ""), ("cache", f"static = {fixed}")):
            self.run_job(agent, name, group=f'network {{\n port "p" {{ {port} }}\n}}\n'
                                            f'service {{\n name = "{name}"\n provider = "nomad"\n port = "p"\n}}')
            agent.running(name)
        cases = (("alone", 'DB_HOST = "db"', 'uses "db" as a host name'),
                 ("url", 'URL = "postgres://me:secret@db:5432/shop"', 'uses "db" as a host name'),
                 ("dynamic", 'DB_HOST = "db.service.nomad"', "that has a dynamic port"),
                 ("other-port", 'CACHE = "cache.service.nomad:1"', f"which is on port {fixed}"),
                 ("absent", 'MAIL = "mail.service.nomad"', "of which no instance is serving"))
        for name, variable, _ in (*cases, ("innocent", f'DB_USER = "db"\n CACHE = "cache.service.nomad:{fixed}"', "")):
            self.run_job(agent, name, script="exit 1", task=f"env {{\n {variable}\n}}")
        for name, _, words in cases:
            told(agent, name, words)
        self.assertNotIn(" It ", told(agent, "innocent", "exited with code 1")["Cause"])

    def test_a_command_with_its_arguments_in_one_string(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "web", support.job("web").replace('"/bin/sh"', '"/bin/sh -e"'))
        self.assertIn("the rest in args", told(agent, "web", "cannot start")["Advice"])

    def test_a_node_without_a_dns_server_and_a_volume_that_the_servers_have_lost(self) -> None:
        agent = self.combined_agent("one", "server {\n enabled = true\n bootstrap_expect = 1\n}\nclient { enabled = true }")
        self.run_job(agent, "web", script="exit 1", task='env { DB_HOST = "db.service.nomad" }')
        self.assertIn("client.dns", told(agent, "web", "runs no DNS server")["Advice"])
        empty = f"{self.folder}/empty.snap"
        self.assertEqual(agent.nomad("operator", "snapshot", "save", empty)[0], 0)
        spec = self.write("data.hcl", 'type = "host"\nname = "data"\nplugin_id = "mkdir"\ncapability {\n'
                                      ' access_mode = "single-node-writer"\n attachment_mode = "file-system"\n}')
        self.assertEqual(agent.nomad("volume", "create", spec)[0], 0)
        self.assertNotIn("do not know", agent.nomad("volume", "status")[2])
        self.assertEqual(agent.nomad("operator", "snapshot", "restore", empty)[0], 0)
        wait_until(lambda: 'the volume "data", which the servers do not know' in agent.nomad("volume", "status")[2],
                   "volume status names the volume")
        self.run_job(agent, "db", group=volume("data"))
        self.assertIn("volume register", told(agent, "db", "is not registered")["Advice"])

    def test_a_volume_has_a_named_holder_or_a_named_fault(self) -> None:
        agent = self.dev_agent(local=True, management=True)
        alone = 'access_mode = "single-node-single-writer"\n attachment_mode = "file-system"'
        spec = self.write("data.hcl", f'type = "host"\nname = "data"\nplugin_id = "mkdir"\ncapability {{\n {alone}\n}}')
        self.assertEqual(agent.nomad("volume", "create", spec)[0], 0)
        self.run_job(agent, "db", group=volume("data", alone))
        holder = agent.running("db")[0]["ID"][:8]
        for name, block, words in (("second", volume("data", alone), f'in use by allocation {holder} of job "db"'),
                                   ("reader", volume("data", "read_only = true"), 'access_mode "single-node-reader-only"'),
                                   ("typo", volume("dada"), "is on none of the ready nodes")):
            self.run_job(agent, name, group=block)
            told(agent, name, words)
        self.assertEqual(len(agent.read("/v1/overview")["RootCauses"]), 3)

    def test_variables_and_refusals_follow_the_policies(self) -> None:
        agent = self.agent("dev", "acl { enabled = true }", dev=True).start().answers()
        agent.token = wait_until(lambda: agent.request("POST", "/v1/acl/bootstrap").json()["SecretID"], "the first token")
        agent.node_is("dev", "ready")
        self.assertEqual(agent.nomad("var", "put", "shared/db", "password=example")[0], 0)
        for name, path in (("denied", "shared/db"), ("absent", "nomad/jobs/absent"), ("both", "shared/none")):
            self.run_job(agent, name, task=template(f'{{{{ with nomadVar "{path}" }}}}{{{{ end }}}}'))
        self.assertEqual(told(agent, "denied", '"shared/db", which no ACL policy')["Reason"], "variable-denied")
        self.assertIn("Create", told(agent, "absent", "which does not exist.")["Advice"])
        told(agent, "both", "does not exist, and which no ACL policy")

        rules = 'namespace "default" { capabilities = ["read-job", "submit-job"] }'
        agent.request("PUT", "/v1/acl/policy/deploy", {"Name": "deploy", "Rules": rules})
        agent.token = agent.request("PUT", "/v1/acl/token", {"Type": "client", "Policies": ["deploy"]}).json()["SecretID"]
        self.assertNotIn("Advice", told(agent, "absent", "has not received it"))
        self.assertNotIn("exist", agent.nomad("operator", "problems")[1])
        self.assertEqual(agent.get("/v1/nodes").text(), "Permission denied: this request needs node:read")
        self.assertIn("variables:read", agent.get("/v1/var/shared/db").text())
        self.assertEqual(agent.get("/v1/event/stream?topic=Problem").status, 403)
        path = self.write("db.nomad", support.job("db", group=volume("data")))
        for command in ("plan", "run"):
            self.assertIn('needs mount-readwrite on host volume "data"', "".join(agent.nomad("job", command, path)[1:]))

    def test_three_commands_quote_a_failing_check_and_the_log(self) -> None:
        agent = self.dev_agent()
        update = 'update {\n min_healthy_time = "100ms"\n healthy_deadline = "4s"\n progress_deadline = "0s"\n}'
        text = support.job("shop", "echo no cache >&2; exec sleep 3600", group=CHECKED + update,
                           task='env { CACHE = "redis.service.nomad:6379" }')
        code, waited, _ = agent.nomad("job", "run", self.write("shop.nomad", text))
        self.assertEqual(code, 1)
        for output in (waited, agent.nomad("job", "status", "shop")[1], agent.nomad("operator", "problems")[1]):
            self.assertIn('The check of service "shop" did not pass in time. It uses the service "redis", of which no', output)
            self.assertRegex(output, r"\n  \| check: .*connection refused\n  \| stderr: no cache\n")

    def test_runs_that_time_out_hang_or_are_deleted(self) -> None:
        agent = self.dev_agent(management=True)
        self.run_job(agent, "slow", kind="batch", group='max_run_duration = "1s"')
        self.run_job(agent, "hung", kind="batch", more='periodic {\n crons = ["* * * * * * *"]\n prohibit_overlap = true\n}')
        self.run_job(agent, "backup", script="exit 7", kind="batch", group="reschedule { attempts = 0 }", more=NIGHTLY)
        agent.request("PUT", "/v1/job/backup/periodic/force")
        told(agent, "slow", "max_run_duration of 1s")
        self.assertIn("Run timed out", agent.nomad("operator", "problems")[1])
        self.assertEqual(told(agent, "hung", "skipped every launch")["Kind"], "run-overdue")
        wait_until(lambda: health(agent, "backup")["LastRunResult"] == "failed", "the run has failed")
        self.assertEqual(agent.nomad("job", "stop", "-detach", "-purge", health(agent, "backup")["LastRunID"])[0], 0)
        self.assertEqual(told(agent, "backup", "has been deleted")["Kind"], "run-failed")
        self.assertIn("7", told(agent, "backup", "has been deleted")["Cause"].split(". The run")[0])
        self.run_job(agent, "backup", script="true", kind="batch", more=NIGHTLY)
        agent.request("PUT", "/v1/job/backup/periodic/force")
        wait_until(lambda: not health(agent, "backup")["Problems"], "a success ends the problem")


if __name__ == "__main__":
    unittest.main()
