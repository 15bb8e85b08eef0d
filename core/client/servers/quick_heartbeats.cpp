#include "core/client/servers/quick_heartbeats.hpp"

#include <algorithm>

namespace core::client {
namespace {

bool declares_nomad_services(const model::Allocation& alloc) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  const auto has_any = [](const auto& owner) {
    return std::ranges::any_of(owner.services, [](const model::Service& one) { return one.provider == "nomad"; });
  };
  return group != nullptr && (has_any(*group) || std::ranges::any_of(group->tasks, has_any));
}

}  // namespace

void QuickHeartbeats::on(Turn&, const ClientStarted&) {
  for (const auto& [id, runner] : allocs_.active()) follow(id);
}

void QuickHeartbeats::follow(const std::string& alloc_id) {
  const AllocRunner* const runner = allocs_.find(alloc_id);
  if (runner != nullptr && !runner->ended() && declares_nomad_services(runner->alloc()))
    offering_.insert(alloc_id);
  else
    offering_.erase(alloc_id);
}

void QuickHeartbeats::wake(Turn& turn) {
  if (config_.dev || !turn.notices.empty()) return;
  has_reported_ = has_reported_ || (watch_.has_listed() && reports_.is_idle());
  is_quick_ = has_reported_ && (!offering_.empty() || dns_.watches() != 0 || catalogue_.watches_services() ||
                                (is_quick_ && !reports_.is_idle()));
  heartbeat_.set_quick(turn.now.instant, is_quick_);
}

}  // namespace core::client
