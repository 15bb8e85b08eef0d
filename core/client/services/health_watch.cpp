// The checks of services, and what follows from them: restarts of tasks, the health of allocations.
#include "core/client/impl.hpp"

namespace core::client {

template <class Answer>
bool Client::Impl::check_answered(Now now, const Answer& answer, Effects& effects) {
  Checks::Turn turn{now, rng_, work_, effects.world};
  const auto alloc_id = checks_.answered(turn, answer);
  if (!alloc_id) return false;
  if (healths_.contains(*alloc_id)) unlooked_.insert(*alloc_id);
  restart_unhealthy(now, effects);
  return true;
}
template bool Client::Impl::check_answered(Now, const world::HttpAnswered&, Effects&);
template bool Client::Impl::check_answered(Now, const world::TcpConnected&, Effects&);

void Client::Impl::restart_unhealthy(Now now, Effects& effects) {
  for (const Checks::RestartWanted& wanted : checks_.take_restarts()) {
    const auto found = allocs_.find(wanted.alloc_id);
    if (found == allocs_.end()) continue;
    Turn turn = this->turn(now, effects);
    found->second->check_failed(turn, wanted.task, wanted.check);
    report_later(now, wanted.alloc_id);
  }
}

// An allocation has changed: so may have what is to be checked, and how healthy it is.
void Client::Impl::follow_checks(Now now, Effects& effects) {
  Checks::Turn turn{now, rng_, work_, effects.world};
  for (const std::string& id : std::exchange(changed_, {})) {
    const auto found = allocs_.find(id);
    std::vector<Check> checks;
    if (found != allocs_.end()) checks = found->second->checks(node_, config_);
    if (!checks.empty() || checks_.has(id)) checks_.set(turn, id, std::move(checks));
    const auto rules = found == allocs_.end() ? std::nullopt : Health::rules_of(found->second->alloc());
    const auto watched = healths_.find(id);
    if (!rules) {
      if (watched != healths_.end()) healths_.erase(watched);
      continue;
    }
    if (watched == healths_.end() || watched->second.rules() != *rules)
      healths_.insert_or_assign(id, Health(now, *rules));
    unlooked_.insert(id);
  }
}

void Client::Impl::wake_checks(Now now, Effects& effects) {
  if (checks_.deadline() <= now.instant) {
    Checks::Turn turn{now, rng_, work_, effects.world};
    checks_.wake(turn);
    restart_unhealthy(now, effects);
  }
  for (const auto& [id, health] : healths_)
    if (health.deadline() <= now.instant) unlooked_.insert(id);
  for (const std::string& id : std::exchange(unlooked_, {})) look_at_health(now, id, effects);
}

void Client::Impl::look_at_health(Now now, const std::string& id, Effects& effects) {
  const auto health = healths_.find(id);
  const auto found = allocs_.find(id);
  if (health == healths_.end() || found == allocs_.end()) return;
  const auto verdict = health->second.look(now, found->second->alloc(), checks_.results(id));
  if (!verdict) return;
  healths_.erase(health);
  Turn turn = this->turn(now, effects);
  found->second->set_health(turn, *verdict);
  report_later(now, id);
}

std::vector<CheckResult> Client::Impl::check_results(const std::string& alloc_id) const {
  std::vector<CheckResult> out;
  for (const CheckResult* result : checks_.results(alloc_id)) out.push_back(*result);
  return out;
}

}  // namespace core::client
