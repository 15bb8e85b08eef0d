"""Runs the allocation and evaluation list tests of Nomad's Go client library against this program.

OTHER_NOMAD_SOURCE must be set to a checkout of HashiCorp's Nomad 2.0, or the test is skipped. The Go tests are built
from that checkout and start the `nomad` binary in PATH."""

from __future__ import annotations

import os
import re
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "e2e"))
import namespaces  # noqa: E402
import skips  # noqa: E402
import support  # noqa: E402

SOURCE = os.environ.get("OTHER_NOMAD_SOURCE", "")
TESTS = ["TestAllocations_List", "TestAllocations_PrefixList", "TestEvaluations_Allocations", "TestEvaluations_List",
         "TestEvaluations_PrefixList", "TestJobs_Allocations", "TestJobs_Evaluations"]
# The tests run in an isolated network, but the build does not, because Go may have to download modules. The test
# servers need a private address to advertise.
SETUP = """ip link set lo up; ip link add own type veth peer name peer; ip address add 10.99.0.1/24 dev own
ip link set own up; ip link set peer up; ip route add default dev own; mount -t tmpfs own /run; exec "$@" """
ISOLATED = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-ec", SETUP, "sh"]


class GoApiTest(support.TestCase):
    def test_lists_of_allocations_and_evaluations(self) -> None:
        package, program = os.path.join(SOURCE, "api"), os.path.join(self.folder, "api.test")
        subprocess.run(["go", "test", "-c", "-vet=off", "-o", program], cwd=package, check=True)
        os.symlink(os.path.abspath(support.NOMAD), os.path.join(self.folder, "nomad"))
        environment = {"PATH": f"{self.folder}:{os.environ['PATH']}", "TMPDIR": self.folder}
        output = subprocess.run([*ISOLATED, program, "-test.v", "-test.timeout=5m", f"-test.run=^({'|'.join(TESTS)})$"],
                                cwd=package, env=environment, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                check=False).stdout
        self.assertEqual(sorted(re.findall(r"^--- PASS: (\w+)", output, re.MULTILINE)), TESTS, output)


if __name__ == "__main__":
    if not SOURCE:
        skips.skip_all("OTHER_NOMAD_SOURCE is not set")
    if not namespaces.possible():
        skips.skip_all(namespaces.NEEDED)
    skips.main()
