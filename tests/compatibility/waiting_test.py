"""Upgrades a release's agent while an update waits for its migration."""

from __future__ import annotations

import releases
import skips
import support
from support import wait_until

SINGLE = "server {\n enabled = true\n bootstrap_expect = 1\n}\nclient {\n enabled = true\n}\n"
AFTER_MIGRATION = 'dependency {\n job {\n name = "migrate"\n }\n}'
QUICK = 'update { min_healthy_time = "100ms" }'


class WaitingTest(support.TestCase):
    def test_the_update_becomes_a_version_and_the_running_one_can_return(self) -> None:
        agent = self.agent("one", SINGLE).start(program=releases.PROGRAM).answers()
        agent.node_is("one", "ready")

        def succeeds(*words: str) -> None:
            code, output, errors = agent.nomad(*words)
            self.assertEqual(code, 0, output + errors)

        def submit(name: str, text: str) -> None:
            succeeds("job", "run", "-detach", self.write(f"{name}.nomad", text))

        def versions() -> list[tuple[int, str | None]]:
            return [(one["Version"], one.get("Wait")) for one in agent.read("/v1/job/web/versions")["Versions"]]

        def is_deployed(version: int) -> bool:
            deployment = agent.read("/v1/job/web/deployment") or {}
            return (deployment.get("JobVersion"), deployment.get("Status")) == (version, "successful")

        submit("migrate", support.job("migrate", "true", "batch"))
        submit("web", support.job("web", "exec sleep 3600", group=QUICK, more=AFTER_MIGRATION))
        wait_until(lambda: is_deployed(0), "the first version is deployed")
        submit("migrate", support.job("migrate", f"until [ -e {self.folder}/go ]; do sleep 0.1; done", "batch"))
        submit("web", support.job("web", "exec sleep 3601", group=QUICK, more=AFTER_MIGRATION))
        self.assertTrue(agent.read("/v1/job/web/gate")["IsUpdate"])

        agent.crash()
        agent.start().answers().node_is("one", "ready")
        wait_until(lambda: versions() == [(1, "waiting"), (0, None)], "the update is a version")
        self.write("go", "")
        wait_until(lambda: is_deployed(1), "the update is deployed")
        succeeds("job", "stop", "-detach", "-purge", "migrate")
        succeeds("job", "stop", "-detach", "web")
        succeeds("job", "revert", "-detach", "web", "0")
        wait_until(lambda: is_deployed(3), "the first version is back")


if __name__ == "__main__":
    if not releases.PROGRAM:
        skips.skip_all("RELEASE_NOMAD_BIN is not set")
    skips.main()
