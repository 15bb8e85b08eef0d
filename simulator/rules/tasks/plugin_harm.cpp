#include "simulator/rules/tasks/plugin_harm.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "io-sim/plugins/plugin_host.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/jobs/rows.hpp"

namespace simulator::checkers {
namespace {

using io_sim::plugins::PluginHost;
using io_sim::plugins::PluginRecord;

constexpr std::chrono::seconds max_start_delay{15};

template <class... Kinds>
bool is_action_among(const Action& action) {
  return (core::base::holds_alternative<Kinds>(action) || ...);
}

bool has_prompt_hosts(const Scenario& scenario) {
  const auto is_harmless = [](const auto& entry) {
    const auto* const trouble = core::base::get_if<ServiceTrouble>(&entry.action);
    return (trouble != nullptr && trouble->service == "plugins") ||
           is_action_among<RunJob, StopJob, OperatorCommand, Drain, PluginFault, DeviceFault, Crash, Restart, PowerLoss,
                           Reboot, StopAgent>(entry.action);
  };
  for (std::size_t place = 0; place < io_sim::services.size(); ++place)
    if (scenario.outside.calls[place].is_trouble() && io_sim::services[place].name != "plugins") return false;
  return scenario.disks.hang.high == 0 && scenario.disks.slow.high == 0 && !scenario.disks.capacity &&
         scenario.hosts.slow.high == 0 && scenario.network.everywhere.loss.value_or(Share{}).high == 0 &&
         std::ranges::all_of(scenario.timeline, is_harmless) && std::ranges::all_of(scenario.nemeses, is_harmless);
}

bool needs_nothing(const core::model::Allocation& alloc) {
  const core::model::TaskGroup& group = promises::spec_of(alloc);
  const auto is_plain = [](const core::model::Task& task) {
    return (task.driver == "raw_exec" || task.driver == "exec") && task.artifacts.empty() && task.templates.empty() &&
           task.secrets.empty() && !task.vault && (!task.resources || task.resources->devices.empty());
  };
  return alloc.previous_allocation.empty() && !alloc.handover && group.volumes.empty() && group.services.empty() &&
         std::ranges::all_of(group.tasks, is_plain);
}

class PluginHarm final : public Rule {
 public:
  PluginHarm(const Cluster& cluster, const Scenario& scenario, std::vector<NodeId> hosts,
             const core::state::State& committed, coverage::Coverage& coverage)
      : cluster_(cluster),
        hosts_(std::move(hosts)),
        committed_(committed),
        coverage_(coverage),
        judges_delays_(has_prompt_hosts(scenario)) {}

  std::optional<Violation> task_launching(const TaskLaunch& start) override {
    const io_sim::Host& host = cluster_.world().host(start.node);
    if (host.plugins() == nullptr) return std::nullopt;
    const core::world::TaskKey& key = start.launch.key;
    launched_.insert(key.alloc_id);
    if (!start.launch.is_external) {
      if (host.plugins()->has_faults() && io_sim::devices_in(start.launch.env).empty())
        coverage_.reached("a task of another driver started during a plugin's fault");
      return std::nullopt;
    }
    coverage_.reached("an external driver started a task");
    if (const auto earlier = host.tasks().find(key); earlier == host.tasks().end() || earlier->second.ended)
      return std::nullopt;
    return Violation{
        "PLUGINS", start.at,
        fmt::format("the driver {} on {} starts task {} of allocation {:.8} again while it is still running",
                    start.launch.driver, cluster_.name(start.node), key.task, key.alloc_id),
        start.node};
  }

  Wrong at_intervals(const Round& round) override {
    std::map<std::string, Wait> waits;
    for (const NodeId host : hosts_) {
      if (!cluster_.world().host(host).plugins()->has_had_faults()) continue;
      count_points(host);
      const auto node = node_of(host);
      if (node == nullptr) continue;
      if (std::ranges::any_of(node->node_resources.devices, [](const auto& group) {
            return !std::ranges::all_of(group.instances, &core::model::NodeDevice::healthy);
          }))
        coverage_.reached("a node reported an unhealthy device");
      const auto raw_exec = node->drivers.find("raw_exec");
      if (raw_exec != node->drivers.end() && raw_exec->second.detected &&
          judged(!raw_exec->second.healthy || !node->attributes.contains("driver.raw_exec") ||
                 node->attributes.at("driver.raw_exec") != "1"))
        return fmt::format("{} reports raw_exec as unavailable after a plugin's fault", node->name);
      if (Wrong wrong = judges_delays_ ? judge_delays(round.at, host, *node, waits) : Wrong()) return wrong;
    }
    waits_ = std::move(waits);
    return std::nullopt;
  }

  void at_end(const RunEnd& /*end*/, std::vector<Violation>& out) override {
    for (const NodeId host : hosts_) {
      count_points(host);
      const auto node = cluster_.counts(host) ? node_of(host) : nullptr;
      if (node == nullptr) continue;
      const PluginHost& plugins = *cluster_.world().host(host).plugins();
      for (const std::string& name : plugins.names())
        if (const std::string wrong = misreported(*node, name, plugins.devices_of(name)); !wrong.empty())
          out.push_back({"PLUGINS", cluster_.world().now(), fmt::format("{} {}", node->name, wrong), host});
    }
  }

 private:
  struct Wait {
    TrueTime since;
    std::uint64_t life = 0;  // changes when the agent restarts or the leader changes
  };

  core::state::Ref<core::model::Node> node_of(NodeId host) const {
    const core::agent::Agent* const agent = cluster_.agent(host);
    return agent == nullptr ? nullptr : committed_.node(agent->client()->node().id);
  }

  static std::string misreported(const core::model::Node& node, const std::string& name,
                                 const io_sim::plugins::DevicePlugin* devices) {
    if (devices == nullptr)
      return node.drivers.contains(name) && node.drivers.at(name).healthy ? "" : "has no healthy driver " + name;
    const auto health_by_id = [&](const std::vector<core::model::NodeDeviceGroup>& groups) {
      std::multiset<std::pair<std::string, bool>> out;
      for (const core::model::NodeDeviceGroup& group : groups)
        for (const core::model::NodeDevice& device : group.instances)
          if (group.vendor == name) out.emplace(device.id, device.healthy);
      return out;
    };
    return health_by_id(devices->present()) == health_by_id(node.node_resources.devices)
               ? ""
               : fmt::format("does not list the devices of {} as they are", name);
  }

  Wrong judge_delays(TrueTime now, NodeId host, const core::model::Node& node,
                     std::map<std::string, Wait>& waits) const {
    const auto leader = cluster_.established_leader(cluster_.region_of(host));
    if (!leader || !node.ready() || !cluster_.world().network().reaches(host, *leader)) return std::nullopt;
    promises::Allocs waiting;
    bool is_room_held = false;
    committed_.allocs_of_node(node.id, [&](const promises::Alloc& alloc) {
      const auto goes_on = [](const auto& task) { return task.second.state != core::model::TaskRunState::dead; };
      is_room_held = is_room_held || (alloc->terminal() &&
                                      (!alloc->client_terminal() || std::ranges::any_of(alloc->task_states, goes_on)));
      if (!alloc->terminal() && !launched_.contains(alloc->id) && needs_nothing(*alloc)) waiting.push_back(alloc);
      return true;
    });
    if (is_room_held) return std::nullopt;
    const Wait fresh{now, cluster_.world().life(host) + cluster_.server(*leader)->raft()->term().value};
    for (const promises::Alloc& alloc : waiting) {
      const auto before = waits_.find(alloc->id);
      const Wait& wait = waits[alloc->id] =
          before != waits_.end() && before->second.life == fresh.life ? before->second : fresh;
      if (judged(now - wait.since > max_start_delay))
        return fmt::format("{} needs no plugin, but {} has not started it for {}s", promises::title_of(*alloc),
                           node.name, max_start_delay.count());
    }
    return std::nullopt;
  }

  void count_points(NodeId host) {
    const PluginHost& plugins = *cluster_.world().host(host).plugins();
    for (const std::string& name : plugins.names()) {
      const PluginRecord& now = *plugins.record(name);
      const PluginRecord before = std::exchange(counted_[{host, name}], now);
      const auto count = [&](coverage::Point point, std::uint64_t PluginRecord::* field) {
        coverage_.reached(point, now.*field - before.*field);
      };
      count("a plugin crashed", &PluginRecord::crashes);
      count("a plugin crashed between starting a task and responding", &PluginRecord::unanswered_starts);
      count("a plugin gave a wrong response", &PluginRecord::lies);
      count("an agent killed a plugin that hung", &PluginRecord::kills_while_hung);
      count("a new plugin process recovered a task", &PluginRecord::recoveries);
      count("a plugin could not recover a task", &PluginRecord::failed_recoveries);
      count("a reservation of devices failed", &PluginRecord::failed_reservations);
    }
  }

  const Cluster& cluster_;
  std::vector<NodeId> hosts_;  // those with plugins
  const core::state::State& committed_;
  coverage::Coverage& coverage_;
  bool judges_delays_;
  std::set<std::string> launched_;     // allocations of which a task has started
  std::map<std::string, Wait> waits_;  // by allocation
  std::map<std::pair<NodeId, std::string>, PluginRecord> counted_;
};

}  // namespace

std::unique_ptr<Rule> make_plugin_harm(const Cluster& cluster, const Scenario& scenario, std::size_t region,
                                       const core::state::State& committed, coverage::Coverage& coverage) {
  std::vector<NodeId> hosts;
  for (NodeId node = 0; node < cluster.size(); ++node)
    if (cluster.region_of(node) == region && cluster.world().host(node).plugins() != nullptr) hosts.push_back(node);
  return hosts.empty() ? nullptr
                       : std::make_unique<PluginHarm>(cluster, scenario, std::move(hosts), committed, coverage);
}

}  // namespace simulator::checkers
