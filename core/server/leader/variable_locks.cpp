#include "core/server/leader/variable_locks.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace core::server {
namespace {

using model::VariableChange;

constexpr Duration until_committed = 5s;  // how long to wait for a commit before proposing again

}  // namespace

void VariableLocks::begin(Now now, Effects&) {
  leader_.state().rows<state::Variables>("", [&](const auto& variable) {
    if (variable->lock.id.empty()) return true;
    start_ttl(now, *variable);
    follow_expiry(now, *variable);
    return true;
  });
}

void VariableLocks::applied(Now now, const state::Command& command, const state::Applied& result, Effects&) {
  const auto* const change = base::get_if<state::ChangeVariable>(&command);
  if (change == nullptr || !result.error.empty() || change->change == VariableChange::reseal) return;
  const std::string key = state::Variables::key(change->variable);
  const auto variable = leader_.state().row<state::Variables>(key);
  if (variable == nullptr || variable->lock.id.empty())
    locks_.erase(key);
  else if (change->change == VariableChange::acquire_lock || change->change == VariableChange::renew_lock)
    start_ttl(now, *variable);
  else if (change->change == VariableChange::expire_lock)
    follow_expiry(now, *variable);
}

void VariableLocks::start_ttl(Now now, const model::Variable& variable) {
  const Instant end = now.instant + variable.lock.ttl;
  locks_[state::Variables::key(variable)] = {end, end + variable.lock.lock_delay};
}

void VariableLocks::follow_expiry(Now now, const model::Variable& variable) {
  const model::VariableLock& lock = variable.lock;
  if (!lock.free_at.is_set()) return;
  Times& times = locks_[state::Variables::key(variable)];
  times.due = std::max(times.free_from, now.instant + std::clamp(lock.free_at - now.wall, Duration{}, lock.lock_delay));
}

void VariableLocks::wake(Now now, Effects& effects) {
  std::vector<state::Ref<model::Variable>> late;
  for (auto& [key, times] : locks_) {
    if (times.due > now.instant) continue;
    times.due = now.instant + until_committed;
    if (auto variable = leader_.state().row<state::Variables>(key)) late.push_back(std::move(variable));
  }
  for (const auto& variable : late) {
    state::ChangeVariable change{VariableChange::expire_lock, {}, now.wall};
    if (variable->lock.free_at.is_set()) change.change = VariableChange::release_lock;
    change.variable.namespace_ = variable->namespace_;
    change.variable.path = variable->path;
    change.variable.lock.id = variable->lock.id;
    leader_.propose(now, std::move(change), {}, effects);
  }
}

Instant VariableLocks::deadline() const {
  Instant out = Instant::never();
  for (const auto& [key, times] : locks_) out = std::min(out, times.due);
  return out;
}

}  // namespace core::server
