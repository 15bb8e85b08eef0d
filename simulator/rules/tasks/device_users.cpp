#include "simulator/rules/tasks/device_users.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "io-sim/plugins/plugin_host.hpp"
#include "simulator/rules/checker.hpp"

namespace simulator::checkers {
namespace {

class DeviceUsers final : public Rule {
 public:
  explicit DeviceUsers(coverage::Coverage& coverage) : coverage_(coverage) {}

  std::optional<Violation> task_launching(const TaskLaunch& start) override {
    const io_sim::Host& host = start.cluster.world().host(start.node);
    if (start.alloc == nullptr || host.plugins() == nullptr) return std::nullopt;
    const std::set<std::string> devices = io_sim::devices_in(start.launch.env);
    Wrong wrong = judge_own(start, *host.plugins(), devices);
    for (const std::string& device : devices)
      if (!wrong) wrong = take(start, host, device);
    if (!devices.empty()) coverage_.reached("a task started with devices");
    if (!wrong) return std::nullopt;
    return Violation{"EXCLUSIVE", start.at,
                     fmt::format("task {} of {} starts on {} {}", start.launch.key.task, start.alloc->name,
                                 start.cluster.name(start.node), *wrong),
                     start.node};
  }

 private:
  struct User {
    core::world::TaskKey key;
    std::string alloc_name;
    std::string node_id;
  };

  static Wrong judge_own(const TaskLaunch& start, const io_sim::plugins::PluginHost& plugins,
                         const std::set<std::string>& devices) {
    const io_sim::Launch& launch = start.launch;
    const auto resources = start.alloc->allocated_resources.tasks.find(launch.key.task);
    if (resources == start.alloc->allocated_resources.tasks.end()) return std::nullopt;
    std::set<std::string> given;
    for (const core::model::AllocatedDevice& one : resources->second.devices) {
      // A plugin that lies may leave its own tasks without their devices.
      if (const auto* const record = plugins.record(one.vendor); record != nullptr && record->lies > 0)
        return std::nullopt;
      for (const std::string& id : one.device_ids) given.insert(io_sim::plugins::device_path(one.vendor, id));
    }
    if (given != devices)
      return fmt::format("with the devices [{}] in place of [{}]", fmt::join(devices, ", "), fmt::join(given, ", "));
    const bool is_isolated = launch.isolation || launch.is_external || !launch.image.empty();
    for (const std::string& path : given)
      if (is_isolated && std::ranges::count(launch.devices, path, &core::world::TaskDevice::source) == 0)
        return "without the device node " + path;
    return std::nullopt;
  }

  Wrong take(const TaskLaunch& start, const io_sim::Host& host, const std::string& device) {
    const core::model::Allocation& alloc = *start.alloc;
    const User before = std::exchange(users_[{start.node, device}], {start.launch.key, alloc.name, alloc.node_id});
    // A client that has lost its data is a new node, and cannot know what its predecessor has left running.
    if (before.node_id != alloc.node_id || before.key == start.launch.key) return std::nullopt;
    const auto task = host.tasks().find(before.key);
    if (judged(task != host.tasks().end() && !task->second.ended && task->second.devices.contains(device)))
      return fmt::format("with {}, which task {} of {} still uses", device, before.key.task, before.alloc_name);
    coverage_.reached("a device went to another allocation");
    if (std::ranges::count(alloc.preempted_allocations, before.key.alloc_id) > 0)
      coverage_.reached("an allocation was evicted for its devices");
    return std::nullopt;
  }

  coverage::Coverage& coverage_;
  std::map<std::pair<NodeId, std::string>, User> users_;  // the latest of each device
};

}  // namespace

std::unique_ptr<Rule> make_device_users(const Cluster& cluster, coverage::Coverage& coverage) {
  for (NodeId node = 0; node < cluster.size(); ++node)
    if (!cluster.plan(node).machinery.devices.empty()) return std::make_unique<DeviceUsers>(coverage);
  return nullptr;
}

}  // namespace simulator::checkers
