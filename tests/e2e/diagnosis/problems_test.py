"""Tests the servers' diagnosis of real broken jobs, through `operator problems`, `job status` and the API."""

import json
import unittest

import support
from support import wait_until

QUICK = 'update {\n min_healthy_time = "100ms"\n auto_revert = true\n}\n'
# The first unhealthy allocation fails the deployment.
STRICT = 'update {\n min_healthy_time = "1m"\n progress_deadline = "0s"\n auto_revert = true\n}\n'
NEEDS_VARIABLE = 'template {\n destination = "local/key"\n data = "{{ with nomadVar \\"nomad/jobs\\" }}{{ .key }}{{ end }}"\n}'


def other_task(name, hook, script, more=""):
    return (f'task "{name}" {{\n driver = "raw_exec"\n lifecycle {{ hook = "{hook}" }}\n resources {{ memory = 10 }}\n'
            f' logs {{\n max_files = 1\n max_file_size = 1\n}}\n'
            f' config {{\n command = "/bin/sh"\n args = ["-c", "{script}"]\n}}\n {more}\n}}\n')


def health(agent, job):
    return agent.read(f"/v1/jobs/health?job={job}")[0]


def problem(agent, job, kind):
    return wait_until(lambda: next((one for one in health(agent, job)["Problems"] if one["Kind"] == kind), None),
                      f"{job} has the problem {kind}")


class ProblemsTest(support.TestCase):
    def assert_has(self, found, **fields):
        self.assertEqual({name: found.get(name) for name in fields}, fields)

    def test_prestart_tasks_are_named_and_one_variable_is_one_problem(self):
        agent = self.dev_agent(management=True)
        self.assertEqual(agent.nomad("operator", "problems")[:2], (0, "No problems\n"))
        self.run_job(agent, "fine", group=QUICK + other_task("init", "prestart", "true") + other_task("end", "poststop", "true"))
        self.run_job(agent, "migrate", group=STRICT + other_task("schema", "prestart", "exit 4"))
        self.run_job(agent, "mail", task=NEEDS_VARIABLE, count=2)
        self.run_job(agent, "sms", group=other_task("setup", "prestart", "true", NEEDS_VARIABLE))

        cause = problem(agent, "migrate", "deployment-failed")["CauseID"]
        self.assert_has(problem(agent, "migrate", "crash-loop"), CauseID=cause, Task="schema", WaitingTask="main", ExitCode=4)
        self.assert_has(problem(agent, "sms", "template-blocked"), Task="setup", WaitingTask="main", Variable="nomad/jobs")
        wait_until(lambda: problem(agent, "mail", "template-blocked")["Count"] == 2, "both allocations wait")
        wait_until(lambda: health(agent, "fine")["Health"] == "healthy", "the job without a defect is healthy")

        code, output, _ = agent.nomad("operator", "problems", "-t", "{{range .}}{{.Kind}} {{.JobCount}} {{.AllocCount}};{{end}}")
        self.assertEqual((code, output.strip()), (2, "template-blocked 2 3;crash-loop 1 1;"))
        self.assertIn(f"Jobs: mail@{agent.namespace} (failing), sms@{agent.namespace} (failing)",
                      agent.nomad("operator", "problems")[1])
        status = agent.nomad("job", "status", "migrate")[1]
        self.assertRegex(status, r'\nProblems\n\[critical\] Crash loop .*\n  Prestart task "schema" exited with code 4.*\n'
                                 r"  Deployment failed: (.+\n)+\nSummary\n")
        self.assertNotIn("Problems", agent.nomad("job", "status", "fine")[1])
        self.assertEqual(agent.nomad("namespace", "apply", "other")[0], 0)
        self.assertEqual(agent.nomad("operator", "problems", "-namespace=other", "-json")[:2], (0, "[]\n"))

    def test_reverts_restarts_and_failed_dispatches_are_remembered(self):
        agent = self.dev_agent()
        self.run_job(agent, "web", group=QUICK)
        self.run_job(agent, "worker", group=QUICK)
        self.run_job(agent, "render", script="exit $NOMAD_META_code", kind="batch", group="reschedule { attempts = 0 }",
                     more='parameterized { meta_required = ["code"] }')
        self.assert_has(health(agent, "render"), Health="scheduled", Label="ready", LastRunResult="")
        for job in ("web", "worker"):
            wait_until(lambda job=job: health(agent, job)["Health"] == "healthy", f"{job} is deployed")

        self.run_job(agent, "web", script="exit 3", group=STRICT)
        revert = problem(agent, "web", "reverted")
        self.assert_has(revert, FailedVersion=1, ExitCode=3, Severity="warning")
        self.assertEqual(revert["AllocIDs"], [one["ID"] for one in agent.allocs("web") if one["JobVersion"] == 1])
        wait_until(lambda: health(agent, "web")["Serving"] == 1, "the old version serves again")
        self.assert_has(health(agent, "web"), Health="degraded", Label="reverted")
        self.run_job(agent, "web", script="exec sleep 3601", group=QUICK)
        self.assertEqual(health(agent, "web")["Problems"], [])

        children = []
        for code, result in (("5", "failed"), ("0", "complete")):
            children.append(agent.request("PUT", "/v1/job/render/dispatch", {"Meta": {"code": code}}).json()["DispatchedJobID"])
            wait_until(lambda result=result: health(agent, "render")["LastRunResult"] == result, f"the run is {result}")
        self.assert_has(health(agent, "render"), Health="degraded", FailedRuns=1, LastRunID=children[1])
        self.assert_has(problem(agent, "render", "crash-loop"), JobID=children[0], ExitCode=5)
        self.assert_has(health(agent, children[0]), Health="failing", Label="failed", Rank=0)
        self.assertEqual(agent.nomad("job", "stop", "-detach", children[0])[0], 0)
        self.assertEqual(health(agent, "render")["Problems"], [])

        agent.task_process(agent.allocs("worker")[0]).kill()
        self.assert_has(problem(agent, "worker", "restarts"), Failures=1, Reason="signal", Severity="warning")

    def test_causes_name_drains_cores_canaries_and_earlier_failures(self):
        agent = self.dev_agent(local=True)
        self.run_job(agent, "cores", support.job("cores").replace("cpu    = 20", "cores = 999"))
        self.assertIn("999 whole cores needed", problem(agent, "cores", "unplaced")["Cause"])
        self.run_job(agent, "off", kind="batch", more='periodic {\n crons = ["@daily"]\n enabled = false\n}')
        self.assert_has(health(agent, "off"), Health="scheduled", Label="disabled")
        retry = 'reschedule {\n delay = "5s"\n delay_function = "constant"\n unlimited = true\n}\n'
        self.run_job(agent, "web", group=retry + 'update { min_healthy_time = "100ms" }')
        wait_until(lambda: health(agent, "web")["Health"] == "healthy", "it is deployed")
        self.run_job(agent, "web", script="exit 1", group=retry + "update { canary = 1 }")
        wait_until(lambda: "This is a canary of version 1. At least 1 earlier allocation failed too."
                   in problem(agent, "web", "crash-loop")["Cause"], "the first canary is remembered")
        self.assertEqual(agent.nomad("node", "eligibility", "-disable", "-self")[0], 0)
        self.run_job(agent, "late", more='constraint {\n attribute = "${node.unique.name}"\n value = "dev"\n}')
        self.assertIn('Node "dev" meets its constraints, but was drained', problem(agent, "late", "unplaced")["Cause"])
        self.assertNotIn("meets its constraints", problem(agent, "cores", "unplaced")["Cause"])

    def test_advice_names_mistakes_with_clouds_and_plugins(self):
        agent = self.dev_agent()
        needs = 'constraint {\n attribute = "${%s}"\n value = "x"\n}'
        for name, text, advice in (
                ("cloud", support.job("cloud", more=needs % "attr.platform.aws.instance-type"), "client.cloud"),
                ("model", support.job("model", more=needs % "device.model"), "inside a device block"),
                ("file", support.job("file").replace("raw_exec", "nomad-driver-exec2"), "file name")):
            self.run_job(agent, name, text)
            self.assertIn(advice, problem(agent, name, "unplaced")["Advice"])

    def test_advice_fits_the_reason_of_a_failed_placement(self):
        agent = self.dev_agent("client {\n memory_total_mb = 1000\n}", local=True, management=True)
        port = 'network {\n port "http" { static = 8099 }\n}'
        for name, memory, parts in (
                ("first", 600, {"group": port}), ("second", 600, {}), ("third", 700, {}), ("huge", 4000, {}),
                ("port", 10, {"group": port}), ("disk", 10, {"group": 'volume "v" {\n type = "host"\n source = "data"\n}'}),
                ("gpu", 10, {"more": 'constraint {\n attribute = "${meta.gpu}"\n value = "yes"\n}'})):
            self.run_job(agent, name, support.job(name, **parts).replace("memory = 10", f"memory = {memory}"))
            agent.running("first")
        self.assert_has(problem(agent, "huge", "unplaced"), Reason="too-large", Needed=4000, Largest=1000)
        self.run_job(agent, "secret", support.job("secret").replace("memory = 10", "memory = 900\nsecrets = 200"))
        self.assert_has(problem(agent, "secret", "unplaced"), Reason="too-large", Needed=1100)
        agent.request("DELETE", "/v1/job/secret?purge=true")
        self.assert_has(problem(agent, "second", "unplaced"), Reason="resources", Dimension="memory", MostFree=400,
                        CauseID=problem(agent, "third", "unplaced")["CauseID"])
        self.assert_has(problem(agent, "port", "unplaced"), Reason="port")
        self.assert_has(problem(agent, "disk", "unplaced"), Reason="volume", Volume="data")
        self.assert_has(problem(agent, "gpu", "unplaced"), Reason="constraint", Constraint="${meta.gpu} = yes")
        self.assertEqual(agent.nomad("system", "gc")[0], 0)
        wait_until(lambda: all(one["Status"] != "complete" for one in agent.read("/v1/job/gpu/evaluations")), "a collection")
        self.assert_has(problem(agent, "gpu", "unplaced"), Reason="constraint")
        # A blocked evaluation has the reasons only if it has been retried.
        self.assertRegex(problem(agent, "port", "unplaced")["Advice"], "nomad job plan|dynamic port")
        causes = json.loads(agent.nomad("operator", "problems", "-json")[1])
        self.assertEqual([cause["JobCount"] for cause in causes], [2, 1, 1, 1, 1])
        self.assertEqual([job["ID"] for job in agent.read(f"/v1/jobs/health?cause={causes[0]['ID']}")], ["second", "third"])


if __name__ == "__main__":
    unittest.main()
