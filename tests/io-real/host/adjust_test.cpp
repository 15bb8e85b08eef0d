// Tests changing a running task's limits: the cgroup v2 files written, and the effect on this machine's kernel.
#include <unistd.h>

#include <fstream>

#include "io-real/host/cgroups/adjust.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/tasks/task_record.hpp"
#include "tests/io-real/host/host_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

using namespace core::world;

// Regular files replace the cgroup hierarchy, so that any user can run this with any cgroup version.
class AdjustFilesTest : public HostTest {
 protected:
  AdjustFilesTest() {
    pad.state_dir = sandbox.config().state_dir;
    pad.cgroup_mounts.unified = hierarchy;
  }
  void start_below(const std::string& parent) {
    group = hierarchy / parent / cgroup_name(key);
    std::filesystem::create_directories(group);
    for (const char* const file : {"cgroup.procs", "cpu.weight", "cpuset.cpus", "memory.max", "memory.swap.max"})
      std::ofstream(group / file) << "";
    std::ofstream(group.parent_path() / "cpuset.cpus.effective") << "0-7\n";
    record.cgroup = group;
    store_record();
  }
  void store_record() const {
    std::filesystem::create_directories(record_path(pad.state_dir, key).parent_path());
    std::ofstream(record_path(pad.state_dir, key)) << format_record(record);
  }
  std::vector<std::string> adjust(const TaskLimits& limits) {
    TaskScope scope({.cgroup_parent = pad.cgroup_parent, .mounts = pad.cgroup_mounts});
    return adjust_task(pad, scope, {key, limits}).warnings;
  }

  const TaskKey key{alloc_id, "web"};
  const std::filesystem::path hierarchy = sandbox.root / "cgroup";
  const std::vector<std::string> no_warnings;
  std::filesystem::path group;
  LaunchPad pad;
  TaskRecord record{.boot_id = "boot", .supervisor = {10, 1}, .task = {11, 1}};
};

TEST_F(AdjustFilesTest, WritesTheLimitsAndMovesNoProcess) {
  start_below("nomad.slice");
  EXPECT_EQ(adjust({.cpu_mhz = 1024, .cores = "2-3", .memory_mb = 1}), no_warnings);
  EXPECT_EQ(read_line(group / "cpu.weight"), "100");
  EXPECT_EQ(read_line(group / "cpuset.cpus"), "2-3");
  EXPECT_EQ(read_line(group / "memory.max"), "1048576");
  EXPECT_EQ(read_line(group / "cgroup.procs"), "");
}

TEST_F(AdjustFilesTest, StaysBelowTheParentThatTheTaskWasStartedIn) {
  start_below("old.slice/tasks");
  pad.cgroup_parent = "new.slice";
  EXPECT_EQ(adjust({.shared_cores = "4-7"}), no_warnings);
  EXPECT_EQ(read_line(group / "cpuset.cpus"), "4-7");
  EXPECT_FALSE(std::filesystem::exists(hierarchy / "new.slice"));
}

TEST_F(AdjustFilesTest, GivesAllCoresBackOnlyToATaskThatWasLimited) {
  start_below("nomad.slice");
  EXPECT_EQ(adjust({}), no_warnings);
  EXPECT_EQ(read_line(group / "cpuset.cpus"), "");
  EXPECT_EQ(adjust({.shared_cores = "1"}), no_warnings);
  EXPECT_EQ(adjust({}), no_warnings);
  EXPECT_EQ(read_line(group / "cpuset.cpus"), "0-7");
}

TEST_F(AdjustFilesTest, LeavesAloneATaskThatHasEndedOrHasNoGroup) {
  EXPECT_EQ(adjust({.memory_mb = 1}), no_warnings) << "no record";
  store_record();
  EXPECT_EQ(adjust({.memory_mb = 1}), no_warnings) << "no group";
  EXPECT_FALSE(std::filesystem::exists(hierarchy));
  record.end = TaskEnd{};
  start_below("nomad.slice");
  EXPECT_EQ(adjust({.memory_mb = 1}), no_warnings);
  EXPECT_EQ(read_line(group / "memory.max"), "");
}

TEST_F(AdjustFilesTest, WarnsOfALimitThatCannotBeWritten) {
  start_below("nomad.slice");
  std::filesystem::remove(group / "cpu.weight");
  EXPECT_EQ(adjust({.cpu_mhz = 100, .memory_mb = 1}),
            std::vector{"The task's CPU share is not enforced: write " + group.string() +
                        "/cpu.weight: no such file or directory"});
  EXPECT_EQ(read_line(group / "memory.max"), "1048576");
}

TEST_F(AdjustFilesTest, WarnsOfARecordThatCannotBeRead) {
  const auto path = record_path(pad.state_dir, key);
  std::filesystem::create_directories(path);
  EXPECT_EQ(adjust({}), std::vector{"The task's limits were not updated: read " + path.string() + ": is a directory"});
}

// With cgroup v1, the task joins additional cgroups that its supervisor does not know about.
TEST_F(HostTest, AdjustsAllProcessesOfATaskAndLeavesNoGroup) {
  if (::geteuid() != 0) GTEST_SKIP() << "needs root, for control groups";
  if (!tests::can_write_cgroups()) GTEST_SKIP() << "needs writable control groups";
  for (const char* const name : {"cpu", "cpuset", "memory"})
    if (!tests::has_cgroup_controller(name)) GTEST_SKIP() << "needs the cgroup controller " << name;
  Agent agent(sandbox.config());
  make_alloc_dir(agent);
  Signpost signpost(sandbox.root / "signpost");
  auto task = shell_task("setsid sleep 1000 & echo $! > " + signpost.path() + "; exec sleep 1000");
  task.limits.memory_mb = 64;
  agent.carry_out(task);
  const std::int64_t first = agent.wait_for<TaskStarted>().handle.pid;
  const std::int64_t second = std::stoll(signpost.line());

  agent.carry_out(AdjustTask{task.key, {.cpu_mhz = 262'144, .cores = "0", .memory_mb = 128}});
  EXPECT_EQ(agent.wait_for<TaskAdjusted>().warnings, std::vector<std::string>{});
  for (const std::int64_t pid : {first, second}) {
    EXPECT_EQ(cgroup_setting(pid, "memory", "memory.limit_in_bytes", "memory.max"), "134217728");
    EXPECT_EQ(cgroup_setting(pid, "cpuset", "cpuset.cpus", "cpuset.cpus"), "0");
    const std::string share = cgroup_setting(pid, "cpu", "cpu.shares", "cpu.weight");
    EXPECT_TRUE(share == "262144" || share == "10000") << share;
  }

  agent.carry_out(AdjustTask{task.key, {.memory_mb = 128}});
  EXPECT_EQ(agent.wait_for<TaskAdjusted>().warnings, std::vector<std::string>{});
  EXPECT_EQ(cgroup_setting(second, "cpuset", "cpuset.cpus", "cpuset.cpus"),
            cgroup_setting(second, "cpuset", "../cpuset.cpus", "../cpuset.cpus.effective"));

  agent.carry_out(KillTask{task.key});
  agent.wait_for<TaskExited>();
  EXPECT_EQ(sandbox.cgroups(), std::vector<std::string>{});
}

}  // namespace
}  // namespace io_real::host
