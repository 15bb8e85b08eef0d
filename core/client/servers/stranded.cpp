#include "core/client/servers/stranded.hpp"

#include <algorithm>
#include <ranges>

#include "core/base/address.hpp"
#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/node/node_networks.hpp"
#include "core/model/event_details.hpp"
#include "core/model/host_ports.hpp"

namespace core::client {
namespace {

// A task that was lost has the exit code -1. Its container may still run, as with live restore.
bool is_known_to_be_stopped(const model::TaskState& task) {
  for (const model::TaskEvent& event : task.events | std::views::reverse) {
    if (event.type == "Started") return false;
    if (event.type == "Terminated")
      return event.exit_code != -1 || event.details.contains(model::event_detail::interrupted);
  }
  return !task.started_at.is_set();
}

}  // namespace

// Batch work that has begun is left to its restart and reschedule policies, because a move would repeat it.
bool could_start_elsewhere(const model::Allocation& alloc) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr) return false;
  if (alloc.job->is_batch())
    return std::ranges::none_of(alloc.task_states, [](const auto& task) { return task.second.started_at.is_set(); });
  return alloc.job->is_service() && std::ranges::any_of(group->tasks, [&](const model::Task& task) {
           const auto state = alloc.task_states.find(task.name);
           return !task.lifecycle && state != alloc.task_states.end() &&
                  state->second.state == model::TaskRunState::pending;
         });
}

bool has_lost_its_engine(const AllocRunner& runner) {
  const auto tasks = runner.tasks().all() | std::views::values;
  if (std::ranges::none_of(tasks, &Task::has_lost_its_engine) || !could_start_elsewhere(runner.alloc())) return false;
  const auto& disk = runner.alloc().job->find_group(runner.alloc().task_group)->ephemeral_disk;
  if (disk && disk->sticky && !disk->migrate) return false;
  return std::ranges::all_of(tasks, [](const Task& task) {
    return task.abilities().files != drivers::Files::image || is_known_to_be_stopped(task.runner().state());
  });
}

std::set<std::string> addresses_of(const world::HostFingerprinted& host) {
  std::set<std::string> out;
  bool is_online = false;
  for (const world::NetworkInterface& interface : host.interfaces)
    for (const std::string& text : interface.addresses)
      if (const auto address = Address::parse(text.substr(0, text.find('/')), 0)) {
        out.insert(address->ip);
        is_online |= !address->is_loopback() && !is_in_cidrs("169.254.0.0/16,fe80::/10", *address);
      }
  // A host whose network is not up yet may get its old address back.
  if (!is_online) out.clear();
  return out;
}

bool has_lost_its_address(const model::Allocation& alloc, const std::set<std::string>& addresses) {
  if (addresses.empty() || alloc.job == nullptr || (!alloc.job->is_service() && !alloc.job->is_system())) return false;
  return std::ranges::any_of(model::host_ports_of(alloc.allocated_resources), [&](const model::HostPort& port) {
    const auto address = Address::parse(port.address, 0);
    return address && !address->is_loopback() && !address->is_unspecified() && !addresses.contains(address->ip);
  });
}

bool is_on_wrong_network(const model::Allocation& alloc, const std::map<std::string, std::set<std::string>>& offered) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr || group->networks.empty() || (!alloc.job->is_service() && !alloc.job->is_system()))
    return false;
  const auto is_misplaced = [&](const model::Port& asked) {
    const auto& ports = alloc.allocated_resources.shared.ports;
    const auto got = std::ranges::find(ports, asked.label, &model::AllocatedPort::label);
    const auto network =
        offered.find(asked.host_network.empty() ? std::string(default_host_network) : asked.host_network);
    return got != ports.end() && network != offered.end() && !network->second.contains(got->host_ip);
  };
  return std::ranges::any_of(group->networks.front().reserved_ports, is_misplaced) ||
         std::ranges::any_of(group->networks.front().dynamic_ports, is_misplaced);
}

}  // namespace core::client
