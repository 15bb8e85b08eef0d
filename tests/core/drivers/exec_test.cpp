#include "core/drivers/exec/isolation.hpp"
#include "tests/core/drivers/process_rig.hpp"

namespace core::drivers {
namespace {

using Names = std::vector<std::string>;

TEST(ExecDriver, NeedsRootAndControlGroups) {
  ProcessRig rig("exec");
  auto found = rig.find();
  EXPECT_TRUE(found.detected && found.healthy);
  EXPECT_EQ(found.health_description, "Healthy");
  EXPECT_EQ(found.attributes.at("driver.exec"), "1");

  rig.host.attributes.clear();
  found = rig.find();
  EXPECT_TRUE(found.detected);
  EXPECT_FALSE(found.healthy);
  EXPECT_EQ(found.health_description, "Failed to discover cgroup mount point");

  rig.host.is_root = false;
  found = rig.find();
  EXPECT_FALSE(found.detected);
  EXPECT_EQ(found.health_description, "Driver must run as root");
}

TEST(ExecDriver, IsUnhealthyWithWordsItDoesNotUnderstand) {
  const auto trouble = [](const std::string& plugin) {
    const auto found = ProcessRig("exec", plugin).find();
    EXPECT_FALSE(found.healthy) << plugin;
    return found.health_description;
  };
  EXPECT_EQ(trouble(R"({"default_pid_mode": "shared"})"),
            R"(default_pid_mode must be "private" or "host", got "shared")");
  EXPECT_EQ(trouble(R"({"allow_caps": ["chown", "fly"]})"),
            "allow_caps configured with capabilities not supported by system: fly");
  EXPECT_EQ(trouble(R"({"denied_host_uids": "0,9-3"})"),
            R"(invalid range deniedHostUIDs "9-3": lower bound cannot be greater than upper bound)");
  EXPECT_EQ(trouble(R"({"denied_host_gids": "a"})"), R"(invalid range deniedHostGIDs "a": range bound not valid)");
}

TEST(ExecDriver, GivesATaskTheHostsFoldersAndNobodysName) {
  const auto start = ProcessRig("exec").started(R"({"command": "/bin/date", "args": ["-u", 3]})");
  EXPECT_EQ(start.command, "/bin/date");
  EXPECT_EQ(start.args, (Names{"-u", "3"}));
  EXPECT_EQ(start.user, "nobody");
  EXPECT_EQ(start.limits.memory_mb, 256);
  ASSERT_TRUE(start.isolation.has_value());
  EXPECT_EQ(start.isolation->root.size(), 9u);
  EXPECT_EQ(start.isolation->root.at("/usr"), "/usr");
  EXPECT_EQ(start.isolation->capabilities, exec::default_capabilities());
  EXPECT_FALSE(start.isolation->host_pid || start.isolation->host_ipc);
}

TEST(ExecDriver, FollowsTheAgentsChoicesAndThoseOfTheTask) {
  ProcessRig rig("exec",
                 R"({"default_ipc_mode": "host", "denied_host_uids": "0", "allow_caps": ["CAP_CHOWN", "net_raw"]})");
  rig.task.user = "worker";
  auto start = rig.started(R"({"command": "a", "pid_mode": "host", "work_dir": "/srv"})");
  EXPECT_EQ(start.user, "worker");
  EXPECT_EQ(start.denied_uids, "0");
  EXPECT_EQ(start.work_dir, "/srv");
  EXPECT_TRUE(start.isolation->host_pid && start.isolation->host_ipc);
  EXPECT_EQ(start.isolation->capabilities, Names{"chown"}) << "of the usual ones, those that are allowed";
  start = rig.started(R"({"command": "a", "ipc_mode": "private", "cap_add": ["NET_RAW"], "cap_drop": ["all"]})");
  EXPECT_FALSE(start.isolation->host_ipc);
  EXPECT_EQ(start.isolation->capabilities, Names{"net_raw"});
}

TEST(ExecDriver, SaysWhatIsWrongWithAJob) {
  ProcessRig rig("exec");
  EXPECT_NE(rig.refusal("{}").find("\"command\" is required"), std::string::npos);
  EXPECT_EQ(rig.refusal(R"({"command": "a", "pid_mode": "none"})"),
            R"(failed driver config validation: pid_mode must be "private" or "host", got "none")");
  EXPECT_EQ(rig.refusal(R"({"command": "a", "cap_add": ["sys_admin", "net_admin"]})"),
            "driver does not allow the following capabilities: net_admin, sys_admin");
  EXPECT_EQ(rig.refusal(R"({"command": "a", "cap_drop": ["nonsense"]})"),
            "failed driver config validation: cap_drop configured with capabilities not supported by system: nonsense");
  EXPECT_EQ(rig.refusal(R"({"command": "a", "work_dir": "local"})"),
            "failed driver config validation: work_dir must be absolute but got relative path \"local\"");
}

TEST(RawExecDriver, LimitsTheCpuAndWhoMayRunButNotTheMemory) {
  const auto start = ProcessRig("raw_exec", R"({"enabled": true, "denied_host_uids": "0"})")
                         .started(R"({"command": "a", "oom_score_adj": 7})");
  EXPECT_FALSE(start.isolation.has_value());
  EXPECT_EQ(start.limits.memory_mb, 0);
  EXPECT_EQ(start.limits.cpu_mhz, 500);
  EXPECT_EQ(start.limits.oom_score_adj, 7);
  EXPECT_EQ(start.denied_uids, "0");
}

}  // namespace
}  // namespace core::drivers
