#include "core/scheduler/disconnect.hpp"

#include <algorithm>
#include <string_view>

namespace core::scheduler {
namespace {

using model::ClientStatus;

constexpr Duration default_kill_timeout = std::chrono::seconds(5);

double score_of(const model::Allocation& alloc) {
  if (alloc.metrics == nullptr) return 0;
  const void* at = &alloc.metrics;
  const auto unpacked = describe::unpack_for_reading(describe::type_of<decltype(alloc.metrics)>(), at);
  const auto& scores = (*static_cast<const decltype(alloc.metrics)*>(at))->score_meta_data;
  const auto found = std::ranges::find(scores, alloc.node_id, &model::NodeScore::node_id);
  return found == scores.end() ? 0 : found->norm_score;
}

/// Returns the earliest start time of the allocation's running tasks. The later it is, the less work is lost by
/// stopping the allocation.
WallTime started(const model::Allocation& alloc) {
  WallTime first;
  for (const auto& [name, task] : alloc.task_states)
    if (task.state == model::TaskRunState::running && (!first.is_set() || task.started_at < first))
      first = task.started_at;
  return first;
}

}  // namespace

std::optional<Duration> lost_after(const model::TaskGroup& group) {
  if (group.disconnect && group.disconnect->lost_after > Duration{}) return group.disconnect->lost_after;
  return group.max_client_disconnect;
}

std::optional<Duration> client_stop_time(const model::TaskGroup& group) {
  const auto after = group.stop_on_client_after();
  if (!after || *after <= Duration{}) return std::nullopt;
  Duration slowest{};
  for (const model::Task& task : group.tasks)
    slowest = std::max(slowest, task.shutdown_delay + task.kill_timeout.value_or(default_kill_timeout));
  return *after + group.shutdown_delay.value_or(Duration{}) + slowest;
}

bool replaces_the_away(const model::TaskGroup& group) {
  return !group.disconnect || group.disconnect->replace.value_or(true);
}

std::optional<WallTime> away_since(const model::Allocation& alloc) {
  if (alloc.alloc_states.empty() || alloc.alloc_states.back().value != "unknown") return std::nullopt;
  return alloc.alloc_states.back().time;
}

// Prefers the missed-heartbeat event. The status time is only a fallback, because it advances when a disconnected node
// goes down.
WallTime silent_since(const model::Node& node) {
  const auto missed = std::ranges::find(node.events, node.last_missed_heartbeat_index, &model::NodeEvent::create_index);
  return missed != node.events.end() ? missed->timestamp : WallTime{node.status_updated_at * 1'000'000'000};
}

bool keeps_replacement(const model::TaskGroup& group, const model::Allocation& original,
                       const model::Allocation& replacement) {
  const std::string_view wish = group.disconnect ? std::string_view(group.disconnect->reconcile) : std::string_view();
  if (wish == "keep_original") return false;
  if (wish == "keep_replacement") return true;
  const bool runs = replacement.client_status == ClientStatus::running;
  if (wish == "longest_running") {
    const WallTime since = started(replacement);
    return runs && since.is_set() && (!started(original).is_set() || since < started(original));
  }
  return score_of(replacement) > score_of(original) && (runs || original.client_status != ClientStatus::running);
}

}  // namespace core::scheduler
