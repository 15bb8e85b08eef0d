"""Tests that scripts/capacity.py finds the tightest limit, in copies of the kernel's files."""

import os
import sys
import unittest
import unittest.mock

import checkout

sys.path.append(str(checkout.ROOT / "scripts"))

import capacity  # noqa: E402

ONE = capacity.COMPILER_BYTES
FIRST = capacity.FIRST_COMPILER_BYTES


class CapacityTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.enterContext(unittest.mock.patch("os.sched_getaffinity", return_value=range(16)))
        self.enterContext(unittest.mock.patch.dict(os.environ, CMAKE_BUILD_PARALLEL_LEVEL=""))
        self.write("proc/meminfo", f"MemTotal: {ONE} kB\nMemAvailable:   {(FIRST + 9 * ONE) // 1024} kB\n")

    def compilers(self, files: dict[str, object]) -> int:
        for name, value in files.items():
            self.write(f"sys/fs/cgroup/{name}", f"{value}\n")
        return capacity.compilers(self.root)

    def test_the_machine_alone(self) -> None:
        self.assertEqual(self.compilers({}), 10)
        self.write("proc/meminfo", f"MemAvailable: {ONE} kB\n")
        self.assertEqual(self.compilers({}), 16)

    def test_cgroup_v2_with_a_limit_on_an_ancestor(self) -> None:
        self.write("proc/self/cgroup", "0::/a/b\n")
        self.assertEqual(self.compilers({"a/b/memory.max": "max", "a/b/cpu.max": "max 100000"}), 10)
        self.assertEqual(self.compilers({"a/memory.max": FIRST + 4 * ONE, "a/memory.stat": f"anon {ONE}\nfile {3 * ONE}"}), 4)
        self.assertEqual(self.compilers({"cpu.max": "150000 100000"}), 2)
        self.assertEqual(self.compilers({"a/b/memory.high": 1000}), 1)

    def test_cgroup_v1_in_a_container_that_sees_its_own_group_at_the_top(self) -> None:
        self.write("proc/self/cgroup", "5:memory:/docker/abc\n3:cpu,cpuacct:/docker/abc\n")
        self.assertEqual(self.compilers({"memory/memory.limit_in_bytes": 2**63 - 4096, "cpu/cpu.cfs_quota_us": -1,
                                         "cpu/cpu.cfs_period_us": 100000}), 10)
        self.assertEqual(self.compilers({"memory/memory.limit_in_bytes": FIRST + 3 * ONE,
                                         "memory/memory.stat": f"total_rss {ONE}"}), 3)
        self.assertEqual(self.compilers({"cpu/cpu.cfs_quota_us": 200000}), 2)

    def test_the_build_takes_the_number_and_refuses_a_wrong_one(self) -> None:
        self.copy("scripts/build", "scripts/capacity.py")
        self.program("bin/cmake", 'echo "$*"')
        self.environment |= {"PATH": f"{self.root}/bin:{self.environment['PATH']}", "CMAKE_BUILD_PARALLEL_LEVEL": "37"}
        self.assertIn("--parallel 37", self.run_here("scripts/build", code=0))
        self.environment["CMAKE_BUILD_PARALLEL_LEVEL"] = "0"
        self.assertIn("must be a positive number, not '0'", self.run_here("scripts/build", code=1))


if __name__ == "__main__":
    unittest.main()
