#include "simulator/rules/tasks/service_facts.hpp"

#include <algorithm>
#include <ranges>

#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

// Returns the last event of this type since the task was started, or null if there is none.
const core::model::TaskEvent* event_of_run(const core::model::Allocation& alloc, const std::string& task,
                                           std::string_view type) {
  const auto state = alloc.task_states.find(task);
  if (state == alloc.task_states.end() || state->second.state != core::model::TaskRunState::running) return nullptr;
  for (const core::model::TaskEvent& event : state->second.events | std::views::reverse) {
    if (event.type == type) return &event;
    if (event.type == "Started") break;
  }
  return nullptr;
}

bool asks_the_host(const std::string& address_mode) {
  return address_mode.empty() || address_mode == "auto" || address_mode == "host";
}

}  // namespace

const io_sim::HostTask* AllocSight::process(const std::string& task) const {
  const auto found = host.tasks().find({alloc.id, task});
  return found == host.tasks().end() || found->second.ended || found->second.runs_since > at ? nullptr : &found->second;
}

bool AllocSight::runs(const std::string& task) const {
  const auto state = alloc.task_states.find(task);
  return state != alloc.task_states.end() && state->second.state == core::model::TaskRunState::running &&
         process(task) != nullptr;
}

const core::model::TaskEvent* AllocSight::restart_order(const std::string& task) const {
  return event_of_run(alloc, task, "Restart Signaled");
}

bool AllocSight::is_ending(const std::string& task) const {
  return restart_order(task) != nullptr || event_of_run(alloc, task, "Killing") != nullptr;
}

bool AllocSight::is_only_run() const {
  if (alloc.task_states.size() != 1) return false;
  const auto& events = alloc.task_states.begin()->second.events;
  return !events.empty() && events.front().type == "Received" &&
         std::ranges::count(events, "Started", &core::model::TaskEvent::type) == 1;
}

std::optional<AllocSight> sight_on_client(const Cluster& cluster, NodeId node, const std::string& alloc_id) {
  const core::agent::Agent* const agent = cluster.agent(node);
  const auto* const alloc = agent == nullptr ? nullptr : agent->client()->alloc(alloc_id);
  const auto* const group = alloc != nullptr && alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
  if (group == nullptr) return std::nullopt;
  const io_sim::World& world = cluster.world();
  return AllocSight{*alloc, *group, world.host(node), world.consul(node), world.now(), world.clock_reading(node).wall,
                    {},     {}};
}

core::Duration JobCheck::lag() const { return at_most(check.interval + check.timeout) + std::chrono::seconds(3); }

std::vector<JobCheck> checks_in(const core::model::TaskGroup& group) {
  std::vector<JobCheck> out;
  const auto add = [&](const std::vector<core::model::Service>& services, const std::string& owner) {
    for (const core::model::Service& service : services)
      for (const core::model::ServiceCheck& check : service.checks) out.push_back({service, check, owner});
  };
  add(group.services, "");
  for (const core::model::Task& task : group.tasks) add(task.services, task.name);
  return out;
}

std::optional<std::string> sidecar_port(const core::model::TaskGroup& group, const core::model::Service& service) {
  if (service.connect.is_null() ||
      std::ranges::count(group.tasks, "connect-proxy:" + service.name, &core::model::Task::kind) == 0)
    return std::nullopt;
  const std::string named(service.connect.at("SidecarService").at("Port").as_string());
  return named.empty() ? "connect-proxy-" + service.name : named;
}

std::optional<CheckTruth> truth_of(const AllocSight& sight, const JobCheck& one) {
  if (one.check.type != "http" && one.check.type != "tcp") return std::nullopt;
  if (!one.service.address.empty() || !asks_the_host(one.service.address_mode) ||
      !asks_the_host(one.check.address_mode))
    return std::nullopt;
  const auto& ports = sight.alloc.allocated_resources.shared.ports;
  const auto port =
      std::ranges::find(ports, one.check.port_label.empty() ? one.service.port_label : one.check.port_label,
                        &core::model::AllocatedPort::label);
  if (port == ports.end()) return std::nullopt;
  std::optional<CheckTruth> out;
  for (const core::model::Task& task : sight.group.tasks) {
    const io_sim::HostTask* const run = sight.process(task.name);
    if (run == nullptr || !run->listens(sight.at, static_cast<std::uint16_t>(port->value))) continue;
    const io_sim::TrueTime since = run->health_since(sight.at);
    if (!run->is_healthy(sight.at) || (run->life.is_standby && one.check.path == "/primary"))
      return CheckTruth{false, since};
    out = CheckTruth{true, out ? std::max(out->since, since) : since};
  }
  return out;
}

}  // namespace simulator::checkers
