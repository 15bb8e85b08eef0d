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
        self.tools({"g++": "16.2.0", "cmake": "cmake version 4.10.0", "python3": "Python 3.15.1"})

    def tools(self, versions: dict[str, str]) -> None:
        for name, version in versions.items():
            self.program(f"bin/{name}", f"echo {version}")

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

    def test_names_each_tool_that_is_missing_or_too_old(self) -> None:
        self.distribution(lacks="nothing")
        self.tools({"g++": "12.2.0", "python3": "Python 3.9.2"})
        (self.root / "bin/cmake").unlink()
        self.assertEqual(self.run_here("scripts/setup", "--build", code=1).splitlines(),
                         ["scripts/setup: put GCC 16.1 or later on the PATH as g++; found: 12.2",
                          "scripts/setup: put CMake 4.4 or later on the PATH as cmake; found: none",
                          "scripts/setup: put Python 3.15 or later on the PATH as python3; found: 3.9"])

    def test_leaves_a_complete_machine_alone(self) -> None:
        self.distribution(lacks="nothing", installed="*")
        self.assertEqual(self.run_here("scripts/setup", "--build", code=0), "")

    def test_lists_the_libraries_where_there_is_no_apt(self) -> None:
        self.assertIn("Boost 1.81 or later", self.run_here("scripts/setup", "--build", code=0))


if __name__ == "__main__":
    unittest.main()
