#include "simulator/rules/jobs/kill_causes.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <string_view>
#include <vector>

#include "core/model/event_reason.hpp"
#include "core/world/signals.hpp"

namespace simulator::promises {
namespace {

struct KillCause {
  std::string_view type;  // of the task event
  model::EventReason reason;
  std::string_view signal{};
};

bool has_check_restart(const model::Service& service) {
  return service.check_restart ||
         std::ranges::any_of(service.checks, [](const auto& check) { return check.check_restart.has_value(); });
}

std::vector<KillCause> possible_causes(const Past& past, const model::Allocation& alloc, const model::Task& task) {
  using enum model::EventReason;
  constexpr std::string_view restart = "Restart Signaled";
  const model::TaskGroup& group = spec_of(alloc);
  std::vector<KillCause> out;
  const auto add_change_mode = [&](const auto& block, model::EventReason of_restart, model::EventReason of_signal) {
    if (block.change_mode == "restart") out.push_back({restart, of_restart});
    if (block.change_mode == "signal") out.push_back({"Signaling", of_signal, block.change_signal});
  };
  for (const model::Template& one : task.templates)
    if (!one.once) add_change_mode(one, template_restart, template_signal);
  if (!task.templates.empty())
    out.insert(out.end(), {{"Killing", template_failed}, {"Killing", template_script_failed}});
  if (task.vault) {
    add_change_mode(*task.vault, vault_token_changed, vault_token_changed);
    out.push_back({"Killing", vault_failed});
  }
  if (task.identity) add_change_mode(*task.identity, identity_changed, identity_changed);
  for (const model::WorkloadIdentity& one : task.identities) add_change_mode(one, identity_changed, identity_changed);
  if (std::ranges::any_of(group.services, has_check_restart) || std::ranges::any_of(task.services, has_check_restart))
    out.push_back({restart, check_failed});
  if (task.csi_plugin_config) out.push_back({restart, plugin_unhealthy});
  if (!group.networks.empty() && !group.networks.front().mode.empty() && group.networks.front().mode != "host")
    out.push_back({restart, network_lost});
  if (past.was_asked("/v1/client/allocation/" + alloc.id + "/restart"))
    for (const auto reason : {user_restarts_all, user_restarts_running, user_restarts_task})
      out.push_back({restart, reason});
  return out;
}

// Whether the events name the cause. A task keeps only its last ten events, so ten events may have displaced it.
bool may_name(std::span<const model::TaskEvent> events, const KillCause& cause) {
  constexpr std::size_t kept_events = 10;
  return excused("events were displaced", events.size() >= kept_events) ||
         std::ranges::any_of(events, [&](const model::TaskEvent& event) {
           return event.type == cause.type && model::event_reason(event.display_message) == cause.reason;
         });
}

}  // namespace

std::optional<std::int32_t> signal_named(std::string_view signal) {
  std::string name(signal);
  for (char& letter : name) letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  return core::world::signal_number(name.starts_with("SIG") ? name : "SIG" + name);
}

std::span<const model::TaskEvent> events_of_last_run(const model::TaskState& state) {
  const auto start = std::ranges::find(state.events.rbegin(), state.events.rend(), "Started", &model::TaskEvent::type);
  return {start.base(), state.events.end()};
}

bool is_notified(const Past& past, const model::Allocation& alloc, const model::Task& task, std::int32_t signal) {
  const std::vector<model::TaskEvent>& events = alloc.task_states.at(task.name).events;
  const auto is_by_operator = [&](const model::TaskEvent& event) {
    return event.task_signal_reason.empty() && signal_named(event.task_signal) == signal;
  };
  if (past.was_asked("/v1/client/allocation/" + alloc.id + "/signal") && std::ranges::any_of(events, is_by_operator))
    return true;
  return std::ranges::any_of(possible_causes(past, alloc, task), [&](const KillCause& cause) {
    return signal_named(cause.signal) == signal && may_name(events, cause);
  });
}

bool has_own_cause(const Past& past, const model::Allocation& alloc, const model::Task& task) {
  return std::ranges::any_of(possible_causes(past, alloc, task), [&](const KillCause& cause) {
    return cause.signal.empty() && may_name(events_of_last_run(alloc.task_states.at(task.name)), cause);
  });
}

bool has_external_driver(const model::Task& task) {
  constexpr std::array<std::string_view, 6> built_in{"docker", "exec", "java", "podman", "qemu", "raw_exec"};
  return std::ranges::count(built_in, task.driver) == 0;
}

bool is_ended_by_sibling(const model::Allocation& alloc) {
  bool has_work = false;
  for (const model::Task& task : spec_of(alloc).tasks) {
    if (task.lifecycle && task.lifecycle->hook == "poststop") continue;
    const model::TaskState& state = alloc.task_states.at(task.name);
    const bool is_dead = state.state == model::TaskRunState::dead;
    if (is_dead && (state.failed || task.leader)) return true;
    has_work = has_work || (!is_dead && !(task.lifecycle && task.lifecycle->sidecar));
  }
  return !has_work;
}

}  // namespace simulator::promises
