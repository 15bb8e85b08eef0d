"""Tests `nomad-sim serve` with the real `nomad` commands. No real agent is started."""
import json
import os
import re
import select
import socket
import subprocess
import unittest

import support
from served_run import ServedRun

JOBS = os.path.join(support.ROOT, "scenarios", "jobs")
CALM = f"""cluster: {{servers: 3, clients: 4, tls: true, acls: true}}
timeline:
  - {{at: 8s, run: {JOBS}/fleet.nomad, count: 4}}
"""
END = "until: 50s\n"
WEB = """job "web" {
  group "web" {
    count = 2
    task "web" {
      driver = "raw_exec"
      config { command = "/usr/bin/web" }
    }
  }
}
"""


def trace_in(text):
    return re.search(r"trace ([0-9a-f]{16})", text)[1]


class ServeTest(support.TestCase):
    def file(self, name, text):
        with open(self.path(name), "w", encoding="utf-8") as file:
            file.write(text)
        return self.path(name)

    def path(self, name):
        return os.path.join(self.folder, name)

    def serve(self, scenario=CALM + END, at="45s", *options):
        return ServedRun(self, self.file("run.yaml", scenario), "--at", at, "--speed", "10", *options)

    def simulator(self, *arguments):
        done = subprocess.run([support.SIMULATOR, *arguments], capture_output=True, text=True, stdin=subprocess.DEVNULL)
        return done.returncode, done.stdout + done.stderr

    def output(self, run, *arguments, agent=""):
        code, output, errors = run.nomad(*arguments, agent=agent)
        self.assertEqual(code, 0, output + errors)
        return output

    def assert_replays(self, run, name, code=0):
        """Saves the branch, replays it, and returns the replay's story."""
        saved = run.save(self.path(name))
        found, story = self.simulator("replay", self.path(name))
        self.assertEqual((found, trace_in(story)), (code, trace_in(saved)), story)
        return story

    def test_reads_of_every_agent_leave_the_run_as_it_is(self):
        run = self.serve(CALM + END, "45s", "--seed", "7+9")
        for agent in ("", "server-1", "server-3", "client-2"):
            self.assertRegex(self.output(run, "job", "status", "fleet", agent=agent), r"Status += running")
        self.assertEqual(run.request("GET", "/client-2/v1/jobs", headers={"X-Nomad-Token": ""}).status, 403)
        own = run.get("/client-2/v1/agent/self")["stats"]["client"]["node_id"]
        self.assertEqual(run.get(f"/v1/node/{own}")["Name"], "client-2")
        self.assertIn("+ Job", run.nomad("job", "plan", self.file("web.nomad", WEB))[1])
        self.output(run, "operator", "snapshot", "save", self.path("backup.snap"))
        self.assertEqual(run.type("nodes").count("leader"), 1)
        saved = run.save(self.path("read.replay"))
        self.assertNotIn("\nrequest ", saved)
        self.assertEqual(trace_in(saved), trace_in(self.simulator("run", self.path("run.yaml"), "--seed", "7+9", "--quiet")[1]))

    def test_commands_follow_progress_past_the_scenarios_end_and_the_branch_replays(self):
        run = self.serve()
        self.assertIn("successful", self.output(run, "job", "run", self.file("web.nomad", WEB), agent="client-1"))
        node = run.get("/v1/job/web/allocations")[0]["NodeID"]
        self.assertIn("Drain complete", self.output(run, "node", "drain", "-enable", "-yes", node))
        self.assertEqual(run.request("PUT", "/v1/var/odd", b'{"Items": {"a b": "100%\\n\xc3\xa9"}}\n').status, 200)
        self.assertIn("the scenario has ended", run.type("pause"))
        story = self.assert_replays(run, "branch.replay")
        self.assertIn("the user asks client-1: PUT /v1/jobs", story)
        self.assertIn("/drain", story)
        again = ServedRun(self, self.path("branch.replay"), "--at", "5m")
        self.assertEqual(again.get("/v1/var/odd")["Items"], {"a b": "100%\né"})
        self.assertEqual(again.get(f"/v1/node/{node}")["SchedulingEligibility"], "ineligible")

    def test_a_write_after_going_back_replaces_the_later_ones(self):
        run = self.serve(at="30s")
        self.output(run, "var", "put", "first", "a=1")
        run.type("goto 30s")
        self.assertEqual(run.get("/v1/vars"), [])
        run.type("goto 40s")
        self.assertEqual([one["Path"] for one in run.get("/v1/vars")], ["first"])
        run.type("goto 30s")
        run.type("back 3")
        self.output(run, "var", "put", "second", "a=2")
        run.type("goto 2m")
        self.assertEqual([one["Path"] for one in run.get("/v1/vars")], ["second"])
        self.assertNotIn("first", self.assert_replays(run, "second.replay"))

    def test_blocking_queries_and_event_streams_wait_for_a_write(self):
        run = self.serve()
        index = run.request("GET", "/v1/vars").headers["X-Nomad-Index"]
        self.assertEqual(run.request("GET", f"/v1/vars?index={index}&wait=300ms").headers["X-Nomad-Index"], index)
        query = run.send("GET", f"/v1/vars?index={index}")
        stream = run.send("GET", "/v1/event/stream?topic=Job:web")
        self.addCleanup(query.close)
        self.addCleanup(stream.close)
        events = stream.getresponse()
        self.assertEqual(run.get("/v1/vars"), [])
        self.assertEqual(select.select([query.sock], [], [], 0)[0], [])
        self.assertNotIn("time runs", run.type("nodes"))
        self.output(run, "var", "put", "news", "a=1")
        self.assertEqual(json.load(query.getresponse())[0]["Path"], "news")
        self.output(run, "job", "run", "-detach", self.file("web.nomad", WEB))
        line = next(line for line in events if b"Events" in line)
        self.assertEqual(json.loads(line)["Events"][0]["Type"], "JobRegistered")
        run.type("goto 20s")
        self.assertNotIn(line, events.read())

    def test_each_side_of_a_partition_answers_for_itself(self):
        run = self.serve(CALM + "  - {at: 30s, partition: server-1 + client-1 | rest, for: 2m}\nuntil: 3m\n", "80s")
        self.assertIn("client-1", run.nomad("operator", "problems")[1])
        refused = run.request("GET", "/server-1/v1/jobs")
        self.assertEqual((refused.status, refused.text()), (500, "No cluster leader"))
        self.assertEqual(run.get("/server-1/v1/jobs?stale")[0]["ID"], "fleet")

    def test_the_moments_before_and_after_a_failure_are_served(self):
        scenario = CALM + "  - {at: 30s, power_loss: clients, for: 5m}\nuntil: 6m\nexpect:\n  - {never: allocation lost}\n"
        run = self.serve(scenario, "31s")
        self.assertEqual({one["ClientStatus"] for one in run.get("/v1/allocations")}, {"running"})
        self.output(run, "var", "put", "before", "a=1")
        run.type("play")
        self.assertIn("EXPECT", run.read_until("keeps running"))
        self.assertIn("lost", {one["ClientStatus"] for one in run.get("/v1/allocations")})
        self.output(run, "var", "put", "after", "a=1")
        self.assertIn("/v1/var/before", self.assert_replays(run, "failed.replay", code=1))

    def test_a_managed_cluster_takes_the_printed_token(self):
        run = self.serve("cluster: {servers: 3, clients: 3, shape: combined, managed: 1000h}\n" + END)
        self.assertIn("client-3", self.output(run, "cluster", "members", agent="client-2"))
        self.assertIn("successful", self.output(run, "job", "run", self.file("web.nomad", WEB), agent="client-3"))
        self.assert_replays(run, "managed.replay")

    def test_refusals_say_why(self):
        run = self.serve(CALM + "  - {at: 40s, crash: client-3, for: 8s}\n  - {at: 40s, pause: client-4, for: 8s}\n" + END)
        alloc = run.get("/v1/allocations")[0]["ID"]
        code, _, errors = run.nomad("alloc", "exec", "-i=false", alloc, "/bin/true")
        self.assertEqual(code, 1)
        self.assertIn("cannot enter a simulated task", errors)
        for method in ("GET", "PUT"):
            for agent, status, text in (("client-3", 502, "client-3 is down"), ("client-4", 502, "client-4 is paused"),
                                        ("client-9", 404, "no agent client-9")):
                response = run.request(method, f"/{agent}/v1/jobs")
                self.assertEqual(response.status, status)
                self.assertIn(text, response.text())
        self.assertEqual(run.request("GET", "/v1/jobs", headers={"Host": "example.com"}).status, 403)
        self.assertTrue(run.address.startswith("http://127.0.0.1:"))
        self.assertNotIn("\nrequest ", run.save(self.path("refused.replay")))
        with socket.create_server(("127.0.0.1", 0)) as taken:
            for options, text in (([], "--at is required"), (["--at", "1s", "--agent", "web"], 'no agent "web"'),
                                  (["--at", "1s", "--port", str(taken.getsockname()[1])], "address already in use")):
                code, said = self.simulator("serve", self.path("run.yaml"), *options)
                self.assertEqual(code, 2)
                self.assertIn(text, said)


if __name__ == "__main__":
    unittest.main()
