"""Tests the HTTP API and the configuration against a running agent."""

import json
import signal
import unittest

import support
from support import wait_until


class ApiTest(support.TestCase):
    def test_a_stop_may_skip_the_shutdown_delay(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "slow", group='shutdown_delay = "10m"')
        alloc = agent.running("slow")[0]
        process = agent.task_process(alloc)
        code, output, errors = agent.nomad("job", "stop", "-detach", "-no-shutdown-delay", "slow")
        self.assertEqual(code, 0, output + errors)
        agent.in_state("slow", "complete")
        self.assertFalse(process.lives())

    def test_files_whose_names_are_no_text(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "odd", script="printf found > \"$NOMAD_TASK_DIR/$(printf 'caf\\351')\"; echo pid $$; sleep 3600")
        alloc = agent.running("odd")[0]
        agent.task_process(alloc)
        listed = agent.read(f"/v1/client/fs/ls/{alloc['ID']}?path=main/local")
        self.assertEqual([file["Name"] for file in listed], ["caf\ufffd"])
        self.assertEqual(agent.get(f"/v1/client/fs/cat/{alloc['ID']}?path=main/local/caf%e9").body, b"found")
        code, output, errors = agent.nomad("alloc", "fs", alloc["ID"], "main/local")
        self.assertEqual(code, 0, errors)
        self.assertIn("caf\ufffd", output)

    @support.default_shape_only("tests the reload of a single server")
    def test_settings_that_a_reload_leaves_are_named(self) -> None:
        agent = self.agent("one", 'server {\n  enabled = true\n  bootstrap_expect = 1\n}\n').start().answers()
        agent.signal(signal.SIGHUP)
        wait_until(lambda: "configuration reloaded" in agent.output(), "it has read its configuration again")
        self.assertNotIn("only after a restart", agent.output())
        agent.configure('server {\n  enabled = true\n  bootstrap_expect = 1\n  heartbeat_grace = "33s"\n  '
                        'raft_trailing_logs = 77\n}\ntelemetry {\n  disable_hostname = true\n}\n')
        agent.signal(signal.SIGHUP)
        wait_until(lambda: "only after a restart" in agent.output(), "it tells what it does not take up")
        line = next(line for line in agent.output().splitlines() if "only after a restart" in line)
        self.assertIn("[WARN]", line)
        self.assertTrue(line.endswith('settings="server.heartbeat_grace, telemetry.disable_hostname"'), line)

    def test_registrations_keep_counts_and_stay_stopped(self) -> None:
        agent = self.dev_agent()
        self.run_job(agent, "kept", count=2)
        agent.running("kept", 2)
        job = agent.read("/v1/job/kept")
        job["TaskGroups"][0]["Count"] = 1
        job["Meta"] = {"turn": "2"}
        answer = agent.request("POST", "/v1/jobs", {"Job": job, "PreserveCounts": True})
        self.assertEqual(answer.status, 200, answer.text())
        self.assertEqual(agent.read("/v1/job/kept")["TaskGroups"][0]["Count"], 2)
        job["Stop"] = True
        self.assertEqual(agent.request("POST", "/v1/job/kept", {"Job": job}).status, 200)
        wait_until(lambda: not agent.allocs("kept", "running"), "its allocations have ended")
        json.loads(agent.get("/v1/allocations").body)


if __name__ == "__main__":
    unittest.main()
