"""A job file produces the same job with either CLI and either agent.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import copy

from commands_test import OTHER, Comparison, Side, main, support

# Each block omits some fields, to compare their defaults. The job launches only once a year, so nothing is placed.
PARTIAL_BLOCKS = """
job "partial" {
  type = "batch"
  periodic { crons = ["@yearly"] }
  group "work" {
    ephemeral_disk { sticky = true }
    restart { attempts = 7 }
    disconnect { lost_after = "1h" }
    scaling { max = 5 }
    volume "data" {
      type   = "host"
      source = "data"
    }
    task "main" {
      driver = "raw_exec"
      config { command = "/bin/true" }
      resources { memory = 64 }
      logs { max_files = 3 }
      artifact { source = "http://127.0.0.1:9/a" }
      template {
        data        = "x"
        destination = "local/x"
      }
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
    }
  }
}
"""


class JobsTest(Comparison):
    def registered_by_both(self, server: str) -> None:
        ours = Side(self, "agent", support.NOMAD, server=server)
        theirs = copy.copy(ours)
        theirs.program = OTHER
        file = self.write("partial.nomad.hcl", PARTIAL_BLOCKS)
        stored = []
        for side in ours, theirs:
            done = side.run("job", "run", file)
            self.assertEqual(done.returncode, 0, done.stdout)
            job = side.read("/v1/job/partial")
            group, = job["TaskGroups"]
            # Ignore the scaling policy's ID and indexes, which each server assigns itself.
            group["Scaling"] = {key: group["Scaling"][key] for key in ("Enabled", "Min", "Max")}
            stored.append({"Periodic": job["Periodic"], **group})
        self.assertTrue(stored[1]["Periodic"]["Enabled"])
        self.assertEqual(stored[0], stored[1])

    def test_at_an_agent_of_ours(self) -> None:
        self.registered_by_both(support.NOMAD)

    def test_at_an_agent_of_theirs(self) -> None:
        self.registered_by_both(OTHER)


if __name__ == "__main__":
    main()
