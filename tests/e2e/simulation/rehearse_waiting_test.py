"""Tests that a rehearsal plays dependencies: waiting jobs and updates, `match`, and runs that have already ended."""
import os
import unittest

import support
from simulation.rehearse_test import Rehearsing

SINGLE = "server {\n enabled = true\n bootstrap_expect = 1\n}\nclient {\n enabled = true\n}\n"
QUICK = 'update { min_healthy_time = "100ms" }'
AFTER_MIGRATION = 'dependency {\n job {\n name = "migrate"\n match = ["release"]\n }\n }\n'


def release(number):
    return f'meta {{\n release = "{number}"\n }}\n'


class Releases(Rehearsing):
    """Release 1 of `shop` runs, and its migration has ended."""

    def setUp(self):
        super().setUp()
        self.server = self.combined_agent("one", SINGLE)
        self.submit(self.migration(1))
        self.submit(self.shop(1))
        self.server.running("shop", 1)
        support.wait_until(lambda: [one["Status"] for one in self.server.read("/v1/deployments")] == ["successful"],
                           "shop is deployed")

    def migration(self, number):
        return self.write(f"migrate-{number}.nomad", support.job("migrate", "true", "batch", more=release(number)))

    def shop(self, number, count=1):
        text = support.job("shop", count=count, group=QUICK, more=release(number) + AFTER_MIGRATION)
        return self.write(f"shop-{number}-{count}.nomad", text)

    def submit(self, file):
        self.assertEqual(self.server.nomad("job", "run", "-detach", file)[0], 0)

    def sources(self):
        archive = os.path.join(self.folder, "state.snap")
        self.assertEqual(self.server.nomad("operator", "snapshot", "save", archive)[0], 0)
        return (), ("-from", archive)

    def test_a_submitted_version_waits_for_the_run_that_matches(self):
        for source in self.sources():
            with self.subTest(source):
                deployed = (*source, "-for", "2m", "-expect", "deployed")
                self.rehearse(0, *deployed, "-run", self.shop(1, count=2))
                self.assertIn('the status of shop is "waiting"', self.rehearse(1, *deployed, "-run", self.shop(2)))
                self.rehearse(4, *source, "-for", "2m", "-expect", "shop >= 1", "-run", self.shop(2))
                self.rehearse(0, *deployed, "-run", self.shop(2), "-run", self.migration(2))

    def test_an_update_that_already_waits_starts_after_its_migration(self):
        self.submit(self.shop(2, count=3))
        for source in self.sources():
            with self.subTest(source):
                _, groups = self.outcome(*source, "-run", self.migration(2))
                self.assertEqual([groups["shop"][key] for key in ("Before", "After")], [1, 3])
                said = self.rehearse(4, *source, "-for", "2m", "-run", self.migration(3), "-expect", "shop >= 1")
                self.assertIn("before the dependencies of shop are met", " ".join(said.split()))


if __name__ == "__main__":
    unittest.main()
