"""Tests that scripts/setup selects packages that the distribution offers. Shell scripts replace apt and dpkg."""

import pathlib
import shutil
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "scripts"))

import checkout  # noqa: E402


class SetupTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/setup")
        self.program("bin/id", "echo 0")
        for name in ("bash", "cat", "dirname", "env"):
            (self.root / "bin" / name).symlink_to(shutil.which(name) or name)
        self.environment["PATH"] = str(self.root / "bin")

    def distribution(self, lacks: str, installed: str = "nothing") -> None:
        """Sets up fake apt and dpkg commands. `lacks` and `installed` are shell patterns for the unavailable and the
        installed packages."""
        self.program("bin/dpkg-query", f"case $3 in {installed}) printf installed ;; *) exit 1 ;; esac")
        self.program("bin/apt-cache", f"case $4 in {lacks}) echo 'Candidate: (none)' ;; *) echo 'Candidate: 1.0' ;; esac")
        self.program("bin/apt-get", 'echo "apt-get $*"')

    def installs(self) -> list[str]:
        return self.run_here("scripts/setup", "--build", code=0).partition("apt-get install")[2].split()

    def test_takes_the_first_alternative_that_is_offered(self) -> None:
        self.distribution(lacks="nothing")
        self.assertEqual([name for name in self.installs() if "boost-json" in name], ["libboost-json1.81-dev"])
        self.distribution(lacks="*1.81*")
        self.assertEqual([name for name in self.installs() if "boost-json" in name], ["libboost-json-dev"])

    def test_installs_nothing_if_a_package_is_not_offered(self) -> None:
        self.distribution(lacks="libfyaml-dev")
        output = self.run_here("scripts/setup", "--build", code=1)
        self.assertIn("does not offer: libfyaml-dev.", output)
        self.assertNotIn("apt-get install", output)

    def test_leaves_a_complete_machine_alone(self) -> None:
        self.distribution(lacks="nothing", installed="*")
        self.assertEqual(self.run_here("scripts/setup", "--build", code=0), "")

    def test_lists_the_libraries_where_there_is_no_apt(self) -> None:
        self.assertIn("Boost 1.81 or later", self.run_here("scripts/setup", "--build", code=0))


if __name__ == "__main__":
    unittest.main()
