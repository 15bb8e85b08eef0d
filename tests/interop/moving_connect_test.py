"""Jobs with Consul Connect and Consul identities migrate between HashiCorp's Nomad and this program through snapshots.
Their job files cause no changes afterwards.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import os
from typing import Any

from commands_test import OTHER, main, support
from connect_stage import ALL_JOBS, JOBS, SETTINGS
from consul_mesh import MeshConsul
from moving import shop


class MovingConnectTest(support.TestCase):
    def setUp(self) -> None:
        super().setUp()
        consul = MeshConsul()
        self.addCleanup(consul.stop)
        settings = "acl { enabled = true }"
        settings += SETTINGS.format(has_client="false", folder=self.folder, consul=consul, driver="raw_exec")
        self.theirs = shop.Cluster(OTHER, self.agent("theirs", settings), "")
        self.ours = shop.Cluster(support.NOMAD, self.agent("ours", settings), "")

    @staticmethod
    def run_files(cluster: shop.Cluster) -> None:
        for name in ALL_JOBS:
            cluster.type("job", "run", "-detach", str(JOBS / f"{name}.nomad.hcl"))

    def expect_files_change_nothing(self, cluster: shop.Cluster, of_first_version: list[str]) -> None:
        def look() -> dict[str, Any]:
            return {name: cluster.server.read(f"/v1/job/{name}")["TaskGroups"] for name in ALL_JOBS}
        before = look()
        self.run_files(cluster)
        self.maxDiff = None
        self.assertEqual(look(), before)
        self.assertEqual([name for name in of_first_version if cluster.server.read(f"/v1/job/{name}")["Version"] != 0], [])

    def move_to_nomad(self) -> None:
        archive = os.path.join(self.folder, "ours.snap")
        self.ours.type("operator", "snapshot", "save", "-format", "nomad", archive)
        self.theirs.type("operator", "snapshot", "restore", archive)
        support.wait_until(lambda: set(self.theirs.jobs()) == set(ALL_JOBS), "Nomad has the jobs")
        # Skip the batch job: the export stops it, so running its job file would start it again.
        self.expect_files_change_nothing(self.theirs, [name for name in ALL_JOBS if name != "report"])

    def test_jobs_of_nomad_come_here_and_go_back(self) -> None:
        self.run_files(self.theirs)
        archive = os.path.join(self.folder, "theirs.snap")
        self.theirs.type("operator", "snapshot", "save", archive)
        self.ours.type("operator", "snapshot", "restore", archive)
        self.expect_files_change_nothing(self.ours, ALL_JOBS)
        self.move_to_nomad()

    def test_jobs_of_this_program_go_to_nomad(self) -> None:
        self.run_files(self.ours)
        self.move_to_nomad()


if __name__ == "__main__":
    main()
