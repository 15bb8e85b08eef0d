"""Tests `nomad-sim hunt`, and the searches and stories beside it."""

import glob
import os
import shutil
import subprocess
import unittest

import support

CALM = "cluster: {servers: 1, clients: 1}\nuntil: 12s\n"
FAILING = CALM + "timeline: [{at: 8s, crash: server-1, for: 2s}]\nexpect: [{never: leaders < 1, from: 7s}]\n"
PAIR = """job "pair" {
  group "g" {
    task "vpn" {
      driver = "docker"
      config { image = "acme/vpn:1" }
      lifecycle {
        hook    = "prestart"
        sidecar = true
      }
    }
    task "app" {
      driver = "docker"
      config {
        image        = "acme/app:1"
        network_mode = "container:vpn-${NOMAD_ALLOC_ID}"
      }
    }
  }
}
"""


class HuntTest(support.TestCase):
    def simulate(self, *arguments, code=0, program=support.SIMULATOR):
        done = subprocess.run([program, *arguments], timeout=4 * support.PATIENCE, text=True, cwd=self.folder,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def hunt(self, *arguments, **how):
        return self.simulate("hunt", "--seed", "1", "--save", self.folder, *arguments, **how)

    def test_failures_with_one_cause_are_saved_once(self):
        output = self.hunt("raft", self.write("failing.yaml", FAILING), "--stop-at-first", code=1)
        self.assertIn("with 1 cause", output)
        saved, = glob.glob(os.path.join(self.folder, "*.replay*"))
        self.assertIn("EXPECT", self.simulate("replay", saved, code=1))

    def test_on_request_each_failing_seed_is_saved(self):
        self.hunt(self.write("failing.yaml", FAILING), *"--per-cause 4 --jobs 1 --time 5s --shrink-time 0s".split(), code=1)
        self.assertEqual(sorted(glob.glob("*.replay", root_dir=self.folder)), [f"failing-EXPECT-{n}.replay" for n in range(1, 5)])

    def test_an_installed_program_finds_its_scenarios_and_names_idle_rules(self):
        for folder in ("bin", "share/nomad/scenarios"):
            os.makedirs(os.path.join(self.folder, folder))
        program = shutil.copy(support.SIMULATOR, os.path.join(self.folder, "bin"))
        self.assertIn("is not installed", self.hunt(code=2, program=program))
        self.write("share/nomad/scenarios/generated.yaml", CALM)
        self.assertRegex(self.hunt("--time", "1s", code=4, program=program), r"judged nothing: .*MESH")

    def test_a_cluster_runs_worlds_and_scenarios(self):
        agent = self.dev_agent()
        output = self.hunt("raft", self.write("failing.yaml", FAILING), "--stop-at-first", "--on", agent.address,
                           "--parallel", "1", code=1)
        self.assertRegex(output, r"\nVOTE +[1-9]")
        self.assertEqual(agent.read("/v1/jobs"), [])

    def test_explore_starts_from_random_histories_with_all_operations(self):
        self.simulate("explore", *"--histories 100 --depth 2 --changes 1 --snapshots 1 --transfers 1 --reads 1".split())

    def test_a_share_of_a_large_cluster_goes_down_in_a_few_lines(self):
        story = self.simulate(self.write("large.yaml", """cluster: {servers: 1, clients: 50}
timeline: [{at: 30s, crash: 30% of clients, for: 60s}]
expect: [{always: nodes down = 15, from: 80s, to: 89s}]
until: 100s
"""))
        self.assertIn(" are down", story)
        self.assertLess(story.count(" is down"), 3)

    def test_a_task_may_share_the_network_of_another_container(self):
        self.write("pair.nomad", PAIR)
        self.simulate(self.write("pair.yaml", CALM + "timeline: [{at: 8s, run: pair.nomad}]\n"))


if __name__ == "__main__":
    unittest.main()
