#include "io-real/host/cgroups/limits.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <filesystem>
#include <utility>

namespace io_real::host {
namespace {

using core::world::TaskLimits;

constexpr const char* subtree_control = "cgroup.subtree_control";
constexpr std::int64_t bytes_in_mb = 1024 * 1024;
constexpr std::int64_t min_shares = 2;  // the kernel's minimum and maximum for cpu.shares
constexpr std::int64_t max_shares = 262'144;

struct Memory {
  std::int64_t hard = 0;  // 0 means no limit
  std::int64_t reserved = 0;
};
Memory memory_of(const TaskLimits& limits) {
  if (limits.memory_max_mb == 0) return {limits.memory_mb * bytes_in_mb, 0};
  return {std::max<std::int64_t>(limits.memory_max_mb, 0) * bytes_in_mb, limits.memory_mb * bytes_in_mb};
}

// Converts CPU shares to a cgroup v2 weight, with the same curve as Nomad and the OCI runtimes. The minimum, default
// and maximum shares (2; 1,024; 262,144) map to the weights 1, 100 and 10,000.
std::int64_t weight_of(std::int64_t shares) {
  if (shares == min_shares) return 1;
  if (shares == max_shares) return 10'000;
  const double log = std::log2(static_cast<double>(shares));
  return static_cast<std::int64_t>(std::ceil(std::pow(10.0, (log * log + 125 * log) / 612 - 7.0 / 34)));
}

// The safe devices that container engines allow by default.
const std::vector<std::string> harmless_devices{"c *:* m",   "b *:* m",   "c 1:3 rwm", "c 1:5 rwm", "c 1:7 rwm",
                                                "c 1:8 rwm", "c 1:9 rwm", "c 5:0 rwm", "c 5:2 rwm", "c 136:* rwm"};

class Groups {
 public:
  Groups(const CgroupMounts& mounts, const std::string& parent, const core::world::TaskKey& key)
      : mounts_(mounts), parent_(parent), name_(cgroup_name(key)) {}

  /// Adds a controller's settings: `v1` if the controller is mounted as cgroup v1, and `v2` otherwise.
  void add(const std::string& controller, std::vector<GroupSetting> v1, std::vector<GroupSetting> v2) {
    if (v1.empty() && v2.empty()) return;
    if (const auto mount = mounts_.controllers.find(controller); mount != mounts_.controllers.end())
      groups_.push_back({.folder = v1_parent(mount->second) + '/' + name_, .settings = std::move(v1)});
    else if (!mounts_.unified.empty())
      add_v2(controller, std::move(v2));
    else
      missing(std::move(v1));
  }
  void add_v1_parent(const std::string& controller, std::vector<GroupSetting> settings) {
    if (const auto mount = mounts_.controllers.find(controller); mount != mounts_.controllers.end())
      groups_.push_back({.folder = v1_parent(mount->second), .settings = std::move(settings), .shared = true});
  }
  void enable_v2(const std::string& controller) { add_v2(controller, {}); }
  bool has_v1(const std::string& controller) const { return mounts_.controllers.contains(controller); }
  std::vector<ControlGroup> take() {
    if (!unified_.folder.empty()) groups_.push_back(std::move(unified_));
    return std::move(groups_);
  }

 private:
  std::string v1_parent(const std::string& mount) const { return mount + '/' + (parent_.empty() ? "nomad" : parent_); }
  void add_v2(const std::string& controller, std::vector<GroupSetting> settings) {
    // A controller must be enabled in every ancestor. Above a delegated scope, systemd has already done that.
    std::string above = mounts_.unified;
    const bool is_delegated = parent_.ends_with(".scope");
    const auto hand_down = [&] {
      if (is_delegated && !above.ends_with(".scope")) return;
      groups_.push_back({.folder = above, .settings = {{subtree_control, '+' + controller, ""}}, .shared = true});
    };
    hand_down();
    for (const auto& name : std::filesystem::path(parent_.empty() ? "nomad.slice" : parent_).relative_path()) {
      above += '/' + name.string();
      hand_down();
    }
    unified_.folder = above + '/' + name_;
    for (auto& setting : settings) unified_.settings.push_back(std::move(setting));
  }
  // Records the settings of an unavailable controller, so that apply_limit_groups warns that they are not enforced.
  void missing(std::vector<GroupSetting> settings) {
    groups_.push_back({.folder = "", .settings = std::move(settings)});
  }

  const CgroupMounts& mounts_;
  const std::string& parent_;
  std::string name_;
  std::vector<ControlGroup> groups_;
  ControlGroup unified_;
};

void limit_memory(Groups& groups, const TaskLimits& limits) {
  const auto [hard, reserved] = memory_of(limits);
  std::vector<GroupSetting> v1;
  std::vector<GroupSetting> v2;
  if (hard > 0) {
    v1.push_back({"memory.limit_in_bytes", std::to_string(hard), "memory limit"});
    v2.push_back({"memory.max", std::to_string(hard), "memory limit"});
    // Disable swap, so that a task over its limit is killed instead of swapping.
    v1.push_back({"memory.swappiness", "0", ""});
    v2.push_back({"memory.swap.max", "0", ""});
  }
  if (reserved > 0) {
    v1.push_back({"memory.soft_limit_in_bytes", std::to_string(reserved), "memory reservation"});
    v2.push_back({"memory.low", std::to_string(reserved), "memory reservation"});
  }
  groups.add("memory", std::move(v1), std::move(v2));
}

}  // namespace

std::vector<ControlGroup> limit_groups(const CgroupMounts& mounts, const std::string& parent,
                                       const core::world::TaskKey& key, const TaskLimits& limits, bool isolated) {
  Groups groups(mounts, parent, key);
  if (limits.memory_mb > 0 || limits.memory_max_mb > 0) {
    limit_memory(groups, limits);
  } else if (!groups.has_v1("memory") && !mounts.unified.empty()) {
    // Enable the controller without a limit, so that the kernel reports host-level OOM kills. On v1 this would need an
    // extra cgroup per task, outside the agent's own limit.
    groups.add("memory", {}, {{"memory.max", "max", ""}});
  }
  if (limits.cpu_mhz > 0) {
    const auto shares = std::clamp(limits.cpu_mhz, min_shares, max_shares);
    groups.add("cpu", {{"cpu.shares", std::to_string(shares), "CPU share"}},
               {{"cpu.weight", std::to_string(weight_of(shares)), "CPU share"}});
  }
  if (const std::string& cores = limits.cores.empty() ? limits.shared_cores : limits.cores; !cores.empty()) {
    // A new v1 cpuset accepts no processes until its CPUs and memory nodes are set.
    groups.add_v1_parent("cpuset", {{"cpuset.mems", "", ""}, {"cpuset.cpus", "", ""}});
    groups.add("cpuset", {{"cpuset.mems", "", ""}, {"cpuset.cpus", cores, "CPU core pinning"}},
               {{"cpuset.cpus", cores, "CPU core pinning"}});
  }
  if (isolated && groups.has_v1("devices")) {
    std::vector<GroupSetting> settings{{"devices.deny", "a", "device restriction"}};
    for (const auto& device : harmless_devices) settings.push_back({"devices.allow", device, ""});
    groups.add("devices", std::move(settings), {});
  }
  return groups.take();
}

void allow_device(std::vector<ControlGroup>& groups, const std::string& rule) {
  for (ControlGroup& group : groups)
    if (!group.settings.empty() && group.settings.front().file == "devices.deny")
      group.settings.push_back({"devices.allow", rule, "access to its device"});
}

std::vector<ControlGroup> plugin_task_groups(const CgroupMounts& mounts, const std::string& parent,
                                             const core::world::TaskKey& key, const TaskLimits& limits) {
  const std::string& cores = limits.cores.empty() ? limits.shared_cores : limits.cores;
  const GroupSetting pinning{"cpuset.cpus", cores, cores.empty() ? "" : "CPU core pinning"};
  if (mounts.controllers.empty()) {
    if (mounts.unified.empty()) return {};
    Groups unified(mounts, parent, key);
    for (const char* const controller : {"cpu", "cpuset", "io", "memory", "pids"}) unified.enable_v2(controller);
    if (!cores.empty()) unified.add("cpuset", {}, {pinning});
    return unified.take();
  }
  std::vector<ControlGroup> groups;
  for (const std::string controller : {"freezer", "cpu", "memory", "cpuset"}) {
    const auto mount = mounts.controllers.find(controller);
    if (mount == mounts.controllers.end()) continue;
    const std::string above = mount->second + "/nomad";
    ControlGroup own{.folder = above + '/' + key.alloc_id + '.' + key.task, .settings = {}};
    if (controller == "cpuset") {
      groups.push_back(
          {.folder = above, .settings = {{"cpuset.mems", "", ""}, {"cpuset.cpus", "", ""}}, .shared = true});
      own.settings = {{"cpuset.mems", "", ""}, pinning};
    }
    groups.push_back(std::move(own));
  }
  return groups;
}

}  // namespace io_real::host
