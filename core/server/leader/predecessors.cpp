#include "core/server/leader/predecessors.hpp"

#include <algorithm>

#include "core/model/unresponsive.hpp"

namespace core::server {
namespace {

constexpr int max_predecessors = 64;  // how far back a chain of previous allocations is followed

bool has_started_a_task(const model::Allocation& alloc) {
  return std::ranges::any_of(alloc.task_states, [](const auto& task) { return task.second.started_at.is_set(); });
}

// Whether the allocation's tasks are still stopping. An allocation is marked `failed` as soon as one task fails, even
// while the others are still being killed.
bool is_still_ending(const model::Allocation& alloc) {
  if (alloc.client_status == model::ClientStatus::failed)
    return std::ranges::any_of(alloc.task_states,
                               [](const auto& task) { return task.second.state == model::TaskRunState::running; });
  return alloc.server_terminal() && !alloc.client_terminal() && alloc.client_status != model::ClientStatus::unknown;
}

// Whether an impaired node has had the time to kill the tasks one after the other, since anything was heard of them.
// A stopped agent kills nothing.
bool is_overdue(const model::Node& node, const model::Allocation& alloc, WallTime now) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (node.impairment.empty() || group == nullptr || model::presence_of(node) == model::Presence::agent_stopped)
    return false;
  Duration left = now - WallTime{alloc.modify_time} - std::chrono::seconds(5);
  const auto take = [&](Duration time) { left -= std::min(time, left); };
  take(group->shutdown_delay.value_or(Duration{}));
  for (const model::Task& task : group->tasks) {
    take(task.shutdown_delay);
    take(task.kill_timeout.value_or(std::chrono::seconds(5)));
  }
  return left > Duration{};
}

bool is_in_contact(const state::Ref<model::Node>& node) {
  return node != nullptr && node->status != model::NodeStatus::down && node->status != model::NodeStatus::disconnected;
}

}  // namespace

bool waits_for_predecessor(const state::State& state, const model::Allocation& alloc, WallTime now) {
  if (alloc.handover) {
    if (alloc.handover->overlaps()) return false;
    // Only the scheduler ends this wait, even if the old allocation has died: it may cancel the handover instead.
    const auto old = state.alloc(alloc.handover->from);
    if (old != nullptr && model::is_taking_over(alloc, *old)) return true;
  }
  if (alloc.server_terminal() || alloc.client_status != model::ClientStatus::pending) return false;
  const model::Allocation* successor = &alloc;
  for (int i = 0; i < max_predecessors && !successor->previous_allocation.empty(); ++i) {
    const auto previous = state.alloc(successor->handover ? successor->handover->from : successor->previous_allocation);
    if (previous == nullptr) return false;
    if (previous->node_id != alloc.node_id && is_still_ending(*previous) &&
        is_in_contact(state.node(previous->node_id)) && !is_overdue(*state.node(previous->node_id), *previous, now))
      return true;
    // An allocation that started has already waited for its own predecessors.
    if (has_started_a_task(*previous)) return false;
    successor = previous.get();
  }
  return false;
}

}  // namespace core::server
