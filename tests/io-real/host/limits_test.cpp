// Tests the files that store resource limits on each kind of system, and that the kernel enforces the limits.
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "io-real/host/cgroups/limits.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/tasks/task_record.hpp"
#include "tests/io-real/host/host_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

using namespace core::world;

const TaskKey web_of_a{"a", "web"};

std::string text(const std::vector<ControlGroup>& groups) {
  std::string out;
  for (const auto& group : groups)
    for (const auto& setting : group.settings)
      out += group.folder + '/' + setting.file + '=' + setting.value + (group.shared ? " (shared)\n" : "\n");
  return out;
}

TEST(LimitGroups, AreOneForEachControllerOfV1) {
  const CgroupMounts mounts{.unified = "/cg/unified",
                            .freezer = "/cg/freezer",
                            .controllers = {{"cpu", "/cg/cpu"}, {"cpuset", "/cg/cpuset"}, {"memory", "/cg/memory"}}};
  EXPECT_EQ(text(limit_groups(mounts, "", web_of_a, {.cpu_mhz = 1, .cores = "3-4", .memory_mb = 2}, false)),
            "/cg/memory/nomad/a.web.scope/memory.limit_in_bytes=2097152\n"
            "/cg/memory/nomad/a.web.scope/memory.swappiness=0\n"
            "/cg/cpu/nomad/a.web.scope/cpu.shares=2\n"
            "/cg/cpuset/nomad/cpuset.mems= (shared)\n"
            "/cg/cpuset/nomad/cpuset.cpus= (shared)\n"
            "/cg/cpuset/nomad/a.web.scope/cpuset.mems=\n"
            "/cg/cpuset/nomad/a.web.scope/cpuset.cpus=3-4\n");
}

TEST(LimitGroups, AreTheTasksOwnGroupOfV2) {
  const CgroupMounts mounts{.unified = "/cg", .freezer = "", .controllers = {}};
  EXPECT_EQ(text(limit_groups(mounts, "", web_of_a, {.cpu_mhz = 500, .memory_mb = 1, .memory_max_mb = 2}, true)),
            "/cg/cgroup.subtree_control=+memory (shared)\n"
            "/cg/nomad.slice/cgroup.subtree_control=+memory (shared)\n"
            "/cg/cgroup.subtree_control=+cpu (shared)\n"
            "/cg/nomad.slice/cgroup.subtree_control=+cpu (shared)\n"
            "/cg/nomad.slice/a.web.scope/memory.max=2097152\n"
            "/cg/nomad.slice/a.web.scope/memory.swap.max=0\n"
            "/cg/nomad.slice/a.web.scope/memory.low=1048576\n"
            "/cg/nomad.slice/a.web.scope/cpu.weight=58\n");
  EXPECT_EQ(limit_groups(mounts, "", web_of_a, {.memory_mb = 1, .memory_max_mb = -1}, false).back().settings.size(), 1u)
      << "no limit at all, only what is reserved";
  EXPECT_TRUE(text(limit_groups(mounts, "", web_of_a, {}, false)).ends_with("a.web.scope/memory.max=max\n"))
      << "the controller counts kills for a task without limits, too";
}

TEST(LimitGroups, HaveNomadsWeights) {
  const CgroupMounts mounts{.unified = "/cg", .freezer = "", .controllers = {}};
  for (const auto& [mhz, weight] :
       {std::pair{1, "1"}, {100, "17"}, {1024, "100"}, {262'144, "10000"}, {300'000, "10000"}})
    EXPECT_EQ(limit_groups(mounts, "", web_of_a, {.cpu_mhz = mhz}, false).back().settings.back().value, weight) << mhz;
}

TEST(LimitGroups, AreWarnedOfWhereThereAreNone) {
  const auto groups = limit_groups({}, "", web_of_a, {.cpu_mhz = 500, .memory_mb = 1}, false);
  EXPECT_EQ(enter_limit_groups(groups, ::getpid()),
            (std::vector<std::string>{
                "The task's memory limit is not enforced: the required cgroup controller is not available on this host",
                "The task's CPU share is not enforced: the required cgroup controller is not available on this host"}));
}

class LimitsTest : public HostTest {
 protected:
  void SetUp() override {
    if (::geteuid() != 0) GTEST_SKIP() << "needs root, for control groups";
    if (!tests::can_write_cgroups()) GTEST_SKIP() << "needs writable control groups";
  }
};

TEST_F(LimitsTest, EndATaskThatTakesTooMuchMemory) {
  if (!tests::has_cgroup_controller("memory")) GTEST_SKIP() << "needs the cgroup controller memory";
  auto task = shell_task("exec tail /dev/zero");  // tail buffers an endless line
  task.limits.memory_mb = 32;
  const auto exited = run(task);
  EXPECT_TRUE(exited.oom_killed);
  EXPECT_EQ(exited.signal, 9);
  EXPECT_EQ(exited.exit_code, 137);
}

TEST_F(LimitsTest, HoldATaskToItsShareAndItsCores) {
  for (const char* const name : {"cpu", "cpuset"})
    if (!tests::has_cgroup_controller(name)) GTEST_SKIP() << "needs the cgroup controller " << name;
  Agent agent(sandbox.config());
  make_alloc_dir(agent);
  Signpost signpost(sandbox.root / "signpost");
  auto task = shell_task("grep Cpus_allowed_list /proc/self/status > " + signpost.path() + "; exec sleep 1000");
  task.limits = {.cpu_mhz = 500, .cores = "0", .oom_score_adj = 321};
  agent.carry_out(task);
  const auto started = agent.wait_for<TaskStarted>();
  EXPECT_TRUE(started.warnings.empty()) << started.warnings.front();
  EXPECT_EQ(signpost.line(), "Cpus_allowed_list:\t0");
  EXPECT_EQ(read_line("/proc/" + std::to_string(started.handle.pid) + "/oom_score_adj"), "321");
  std::string shares;
  for (const auto& group : read_record(record_path(sandbox.config().state_dir, task.key)).value().value().groups())
    shares += read_line(group + "/cpu.shares") + read_line(group + "/cpu.weight");
  EXPECT_TRUE(shares == "500" || shares == "19") << shares;
  agent.carry_out(KillTask{task.key});
  agent.wait_for<TaskExited>();
}

TEST_F(LimitsTest, AreToldWhenTheyCannotBeKept) {
  Agent agent(sandbox.config());
  make_alloc_dir(agent);
  auto task = shell_task("exit 0");
  task.limits.cores = "4000";
  agent.carry_out(task);
  const auto started = agent.wait_for<TaskStarted>();
  ASSERT_FALSE(started.warnings.empty());
  EXPECT_TRUE(started.warnings.front().starts_with("The task's CPU core pinning is not enforced: write "));
}

}  // namespace
}  // namespace io_real::host
