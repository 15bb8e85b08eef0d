#include "core/client/services/health_watch.hpp"

#include <algorithm>

#include "core/client/services/offers.hpp"

namespace core::client {

void HealthWatch::wake(Turn& turn) {
  std::set<std::string> to_judge = std::exchange(changed_, {});
  for (const std::string& id : to_judge) follow(turn, id);
  checks_.wake(turn);
  for (const Checks::RestartWanted& wanted : checks_.take_restarts())
    if (AllocRunner* const runner = allocs_.find(wanted.alloc_id))
      runner->check_failed(turn, wanted.task, wanted.check);
  to_judge.merge(checks_.take_answered());
  for (const auto& [id, health] : undecided_)
    if (health.deadline() <= turn.now.instant) to_judge.insert(id);
  for (const std::string& id : to_judge) judge_health(turn, id);
}

void HealthWatch::follow(Turn& turn, const std::string& alloc_id) {
  const AllocRunner* const runner = allocs_.find(alloc_id);
  std::vector<Check> checks;
  if (runner != nullptr) checks = checks_of(*runner, config_.version);
  if (!checks.empty() || checks_.has(alloc_id)) checks_.set(turn, alloc_id, std::move(checks));
  // The time that it waits for others to end does not count against `healthy_deadline`.
  const auto rules = runner == nullptr || runner->is_waiting() ? std::nullopt : Health::rules_of(runner->alloc());
  const auto known = undecided_.find(alloc_id);
  if (!rules)
    undecided_.erase(alloc_id);
  else if (known == undecided_.end() || known->second.rules() != *rules)
    undecided_.insert_or_assign(alloc_id, Health(turn.now, *rules));
}

void HealthWatch::judge_health(Turn& turn, const std::string& alloc_id) {
  const auto health = undecided_.find(alloc_id);
  AllocRunner* const runner = allocs_.find(alloc_id);
  if (health == undecided_.end() || runner == nullptr) return;
  const auto verdict = health->second.look(turn.now, runner->alloc(), checks_.results(alloc_id));
  if (!verdict) return;
  undecided_.erase(health);
  runner->set_health(turn, verdict->healthy, verdict->reasons);
}

Instant HealthWatch::deadline() const {
  Instant earliest = changed_.empty() ? checks_.deadline() : at_once;
  for (const auto& [id, health] : undecided_) earliest = std::min(earliest, health.deadline());
  return earliest;
}

std::vector<CheckResult> HealthWatch::results(const std::string& alloc_id) const {
  std::vector<CheckResult> out;
  for (const CheckResult* result : checks_.results(alloc_id)) out.push_back(*result);
  return out;
}

}  // namespace core::client
