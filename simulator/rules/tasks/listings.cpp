#include "simulator/rules/tasks/listings.hpp"
#include "core/model/event_reason.hpp"
#include "simulator/rules/judging.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>

namespace simulator::checkers {
namespace {

constexpr core::Duration listing_timeout{2'000'000'000};

enum class Listing { wanted, unwanted, unclear };

Listing listing_of_task(const AllocSight& sight, const core::model::Task& task) {
  const auto state = sight.alloc.task_states.find(task.name);
  if (sight.alloc.terminal() || sight.is_ending(task.name) || state == sight.alloc.task_states.end() ||
      state->second.state != core::model::TaskRunState::running)
    return Listing::unwanted;
  return Listing::wanted;
}

Listing listing_of_group(const AllocSight& sight) {
  if (sight.alloc.terminal()) return Listing::unwanted;
  bool any_runs = false;
  bool is_set_up = false;
  for (const auto& [name, state] : sight.alloc.task_states) {
    if (const core::model::TaskEvent* const order = sight.restart_order(name)) {
      using enum core::model::EventReason;
      const core::model::EventReason reason = core::model::event_reason(order->restart_reason);
      if (reason == user_restarts_running) return Listing::unwanted;
      if (reason == check_failed || reason == user_restarts_all) return Listing::unclear;
    }
    any_runs = any_runs || state.state == core::model::TaskRunState::running;
    // A restarted agent waits for the servers before it registers the services of a group with no running task.
    is_set_up = is_set_up || std::ranges::any_of(state.events, [&](const core::model::TaskEvent& event) {
                  return (event.type == "Restarting" || event.type == "Template") &&
                         sight.wall - core::WallTime{event.time} < at_least(sight.at - sight.agent_calm);
                });
  }
  const bool has_own_network = !sight.group.networks.empty() && sight.group.networks.front().mode != "host" &&
                               !sight.group.networks.front().mode.empty();
  return any_runs || (is_set_up && !has_own_network) ? Listing::wanted : Listing::unclear;
}

// With `only_serving`, a service also needs the main tasks. Consul filters by the checks itself.
bool is_withheld(const AllocSight& sight, const core::model::Service& service) {
  return service.only_serving && std::ranges::any_of(sight.group.tasks, [&](const core::model::Task& task) {
           const auto state = sight.alloc.task_states.find(task.name);
           return !task.lifecycle &&
                  (state == sight.alloc.task_states.end() ||
                   state->second.state == core::model::TaskRunState::pending || sight.is_ending(task.name));
         });
}

// Whether the client is stopping the whole allocation on its own, or may be about to.
bool may_be_ending(const AllocSight& sight) {
  return std::ranges::any_of(sight.group.tasks, [&](const core::model::Task& task) {
    const auto state = sight.alloc.task_states.find(task.name);
    if (state == sight.alloc.task_states.end()) return true;
    if (state->second.state == core::model::TaskRunState::dead)
      return task.leader || !task.lifecycle || task.lifecycle->sidecar || state->second.failed;
    return std::ranges::count(state->second.events, "Killing", &core::model::TaskEvent::type) != 0;
  });
}

// Returns how a Consul entry differs from the service in the job file, or nullopt if they match.
std::optional<std::string> difference_of(const AllocSight& sight, const core::model::Service& service,
                                         const boost::json::object& entry) {
  const bool is_canary = sight.alloc.deployment_status && sight.alloc.deployment_status->canary;
  const auto& tags = is_canary && !service.canary_tags.empty() ? service.canary_tags : service.tags;
  const boost::json::array& listed = entry.at("Tags").as_array();
  const auto is_listed = [&](const std::string& tag) {
    return tag.contains("${") ||
           std::ranges::any_of(listed, [&](const boost::json::value& one) { return one.as_string() == tag; });
  };
  if (listed.size() != tags.size() || !std::ranges::all_of(tags, is_listed)) return "has the wrong tags";
  for (const auto& [key, value] : is_canary && !service.canary_meta.empty() ? service.canary_meta : service.meta) {
    const boost::json::value* const got = entry.at("Meta").as_object().if_contains(key);
    if (!key.contains("${") && !value.contains("${") && (got == nullptr || got->as_string() != value))
      return "has the wrong metadata";
  }
  const auto& ports = sight.alloc.allocated_resources.shared.ports;
  const auto port = std::ranges::find(ports, service.port_label, &core::model::AllocatedPort::label);
  if (port != ports.end() && port->to <= 0 &&
      judged(entry.at("Port").to_number<std::int32_t>() != port->value, "LISTED"))
    return "has the wrong port";
  return std::nullopt;
}

std::optional<std::string> fault_of(const AllocSight& sight, const core::model::Service& service,
                                    const std::string& workload, Listing listing) {
  const bool has_plain_address = service.address_mode == "auto" || service.address_mode == "host";
  if (service.provider == "nomad" || service.name.contains("${") || service.port_label.contains("${"))
    return std::nullopt;
  const std::string id =
      fmt::format("_nomad-task-{}-{}-{}-{}", sight.alloc.id, workload, service.name, service.port_label);
  const boost::json::value* const entry = sight.consul->services().if_contains(id);
  const bool lists_sidecar = sight.consul->services().contains(id + "-sidecar-proxy");
  if (listing == Listing::unwanted && entry != nullptr) return "is still listed";
  if (listing == Listing::unwanted && lists_sidecar) return "still has a sidecar";
  if (listing != Listing::wanted || !has_plain_address || may_be_ending(sight)) return std::nullopt;
  if (entry == nullptr) return "is not listed";
  if (!lists_sidecar && sidecar_port(sight.group, service)) return "has no sidecar";
  return difference_of(sight, service, entry->as_object());
}

}  // namespace

std::optional<std::string> Listings::look(const AllocSight& sight) {
  const auto before = std::exchange(faults_, {});
  if (sight.consul == nullptr || sight.at < sight.consul_calm) return std::nullopt;
  const auto compare = [&](const auto& services, const std::string& workload, Listing listing) {
    for (const core::model::Service& service : services)
      if (const auto fault =
              fault_of(sight, service, workload, is_withheld(sight, service) ? Listing::unwanted : listing)) {
        std::string text = fmt::format("the service {} of {} {} in Consul", service.name, sight.alloc.name, *fault);
        const auto known = before.find(text);
        faults_.emplace(std::move(text), known == before.end() ? sight.at : known->second);
      }
  };
  compare(sight.group.services, "group-" + sight.group.name, listing_of_group(sight));
  for (const core::model::Task& task : sight.group.tasks)
    compare(task.services, task.name, listing_of_task(sight, task));
  for (const auto& [text, since] : faults_)
    if (sight.at - since > listing_timeout) return text;
  return std::nullopt;
}

}  // namespace simulator::checkers
