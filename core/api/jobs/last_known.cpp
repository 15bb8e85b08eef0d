#include "core/api/jobs/last_known.hpp"

#include <algorithm>

#include "core/model/serving.hpp"
#include "core/model/stop_reason.hpp"
#include "core/model/unresponsive.hpp"

namespace core::api {
namespace {

// Limits the work of a read. A replacement that has failed this often counts as having served.
constexpr int max_unserved_replacements = 32;

// Callers must not be sent back to the old instance when its replacement fails later. Only the first run of the tasks
// shows that a check has never passed, so any later run counts as having served.
bool may_have_served(const model::Allocation& alloc, const std::string& service) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr) return true;
  bool is_first_run = true;
  for (const model::Task& task : group->tasks) {
    const auto found = alloc.task_states.find(task.name);
    const bool has_started = found != alloc.task_states.end() && found->second.started_at != WallTime{};
    if (has_started && found->second.restarts > 0) is_first_run = false;
    if (task.lifecycle && !task.lifecycle->hook.empty()) continue;
    if (!has_started) return false;
    if (found->second.state != model::TaskRunState::running) is_first_run = false;
  }
  return !is_first_run || std::ranges::none_of(alloc.unhealthy_checks, [&](const model::UnhealthyCheck& check) {
    return check.pending && check.service == service;
  });
}

// Returns the newest allocation in the place of `alloc`, or null if one of its replacements may have served.
const model::Allocation* last_unserved(const state::State& state, const model::Allocation& alloc,
                                       const std::string& service) {
  const model::Allocation* last = &alloc;
  for (int count = 0; !last->next_allocation.empty(); ++count) {
    const auto next = state.alloc(last->next_allocation);
    // An allocation that has reconnected and been kept still names the replacement that it had.
    if (!last->terminal() && (next == nullptr || model::stop_reason(*next) == model::StopReason::reconnect)) break;
    if (next == nullptr || count == max_unserved_replacements || may_have_served(*next, service)) return nullptr;
    last = next.get();
  }
  return last;
}

// A client that hears of a stop carries it out. An agent that is stopped or silent has not heard of it.
bool may_run_unheard(const model::Allocation& alloc, const model::Node& node) {
  if (alloc.client_status != model::ClientStatus::running && !model::is_lost_or_unknown(alloc)) return false;
  return !alloc.terminal() || !model::is_reachable(&node) ||
         (!alloc.client_terminal() && model::presence_of(node) != model::Presence::present);
}

}  // namespace

bool is_last_known(const state::State& state, const model::Allocation& alloc, const model::ServiceInstance& instance) {
  if (instance.deleted || model::reported_listing_of(alloc, instance) == model::Listing::unlisted) return false;
  const auto node = state.node(alloc.node_id);
  if (node == nullptr || model::presence_of(*node) == model::Presence::shut_down) return false;
  if (!may_run_unheard(alloc, *node)) return false;
  const auto job = state.job(alloc.namespace_, alloc.job_id);
  if (job == nullptr || job->stop || job->create_index != alloc.job->create_index) return false;
  const model::Allocation* const last = last_unserved(state, alloc, instance.name);
  if (last == nullptr) return false;
  // Without a replacement, a stopped allocation is wanted only if its node was the reason, and not a change of its job.
  return !last->server_terminal() ||
         (model::stop_reason(*last) == model::StopReason::node_lost && last->job->version == job->version);
}

std::uint64_t watch_last_known(const state::State& state, const model::Allocation& alloc,
                               std::vector<state::Touched>& rows) {
  std::uint64_t index = 0;
  const auto note = [&](const auto* row, state::Touched key) {
    index = std::max(index, row != nullptr ? row->modify_index : state.table_index(key.table));
    rows.push_back(std::move(key));
  };
  const auto node = state.node(alloc.node_id);
  note(&alloc, state::watch::alloc(alloc.id));
  note(node.get(), state::watch::node(alloc.node_id));
  if (node == nullptr || !may_run_unheard(alloc, *node)) return index;
  note(state.job(alloc.namespace_, alloc.job_id).get(), state::watch::job(alloc.namespace_, alloc.job_id));
  const model::Allocation* last = &alloc;
  for (int hops = 0; hops <= max_unserved_replacements && last != nullptr && !last->next_allocation.empty(); ++hops) {
    const std::string& id = last->next_allocation;
    last = state.alloc(id).get();
    note(last, state::watch::alloc(id));
  }
  return index;
}

}  // namespace core::api
