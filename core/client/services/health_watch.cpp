#include "core/client/services/health_watch.hpp"

#include <algorithm>

#include "core/client/services/offers.hpp"

namespace core::client {

void HealthWatch::on(Turn&, const ConsulChecksRead&) {
  has_consul_news_ = true;
  if (had_consul_ || !consul_.has_consul()) return;
  had_consul_ = true;
  for (const auto& [id, runner] : allocs_.all()) changed_.insert(id);
}

void HealthWatch::wake(Turn& turn) {
  std::set<std::string> to_judge = std::exchange(changed_, {});
  for (const std::string& id : to_judge) follow(turn, id);
  checks_.wake(turn);
  for (const Checks::Outcome& outcome : checks_.take_outcomes()) {
    take_outcome(turn, outcome);
    to_judge.insert(outcome.alloc_id);
  }
  if (std::exchange(has_consul_news_, false)) read_consul(turn, to_judge);
  for (std::string& id : deadlines_.due(turn.now.instant)) to_judge.insert(std::move(id));
  for (const std::string& id : to_judge) {
    judge_health(turn, id);
    report_checks(turn, id);
  }
}

void HealthWatch::follow(Turn& turn, const std::string& alloc_id) {
  const AllocRunner* const runner = allocs_.find(alloc_id);
  follow_health(turn, alloc_id, runner);
  std::vector<Check> own;
  if (runner != nullptr) own = checks_of(*runner, config_.version);
  std::vector<WatchedCheck> all;
  for (const Check& check : own) all.emplace_back(check.watched).id = check.stub.id;
  for (const ConsulCheck& check : consul_.checks_of(alloc_id)) {
    if (consul_.has_consul()) {
      all.push_back(check.watched);
    } else {
      WatchedCheck& watched = all.emplace_back(check.watched);
      watched.is_in_consul = false;
      watched.restart.reset();
      if (check.direct) own.push_back(*check.direct);
    }
  }
  if (!own.empty() || checks_.has(alloc_id)) checks_.set(turn, alloc_id, std::move(own));

  auto before = followed_.extract(alloc_id);
  if (runner == nullptr) return;
  serving_[alloc_id].follow(turn.now.instant, *runner, all);
  for (WatchedCheck& check : all) {
    Followed& one = followed_[alloc_id][check.id];
    if (!before.empty() && before.mapped().contains(check.id)) one = before.mapped().at(check.id);
    if (one.check.is_in_consul == check.is_in_consul) {
      check.status = one.check.status;
      check.seen_at = one.check.seen_at;
      check.cannot_run = one.check.cannot_run;
    }
    one.check = std::move(check);
    one.failures.set_run(turn.now.instant, run_of(*runner, one.check.subject));
  }
}

void HealthWatch::follow_health(Turn& turn, const std::string& alloc_id, const AllocRunner* runner) {
  // Time spent waiting for other allocations does not count against `healthy_deadline`.
  const auto rules = runner == nullptr || runner->is_waiting() ? std::nullopt : Health::rules_of(runner->alloc());
  const auto known = undecided_.find(alloc_id);
  if (!rules)
    undecided_.erase(alloc_id);
  else if (known == undecided_.end() || known->second.rules() != *rules)
    undecided_.insert_or_assign(alloc_id, Health(turn.now, *rules));
}

void HealthWatch::read_consul(Turn& turn, std::set<std::string>& to_judge) {
  for (auto& [alloc_id, checks] : followed_)
    for (const ConsulCheck& check : consul_.checks_of(alloc_id)) {
      const auto one = checks.find(check.watched.id);
      if (one == checks.end() || (!one->second.check.is_in_consul && check.direct)) continue;
      one->second.check.is_initial = consul_.has_initial_status(one->first);
      one->second.check.cannot_run = consul_.cannot_run(one->first);
      if (!one->second.check.cannot_run)
        take_status(turn, alloc_id, one->second, consul_.status_of(one->first), turn.now.instant);
      to_judge.insert(alloc_id);
    }
}

void HealthWatch::take_outcome(Turn& turn, const Checks::Outcome& outcome) {
  const auto alloc = followed_.find(outcome.alloc_id);
  if (alloc == followed_.end() || !alloc->second.contains(outcome.check_id)) return;
  Followed& one = alloc->second.at(outcome.check_id);
  if (one.check.is_in_consul) return;
  one.check.cannot_run = outcome.cannot_run;
  if (outcome.cannot_run) return;
  if (AllocRunner* const runner = allocs_.find(outcome.alloc_id);
      runner != nullptr && one.check.inner_port != 0 && outcome.status != CheckStatus::unknown)
    runner->port_checked(turn, one.check.subject, one.check.inner_port, outcome.is_answered);
  take_status(turn, outcome.alloc_id, one, outcome.status, outcome.asked_at);
  // Failures during the grace period are ignored, so run the check again as soon as the period ends.
  const Instant grace_ends = one.failures.grace_ends(one.check);
  if (outcome.status == CheckStatus::critical && outcome.asked_at < grace_ends)
    checks_.ask_by(outcome.alloc_id, outcome.check_id, std::max(grace_ends, turn.now.instant));
}

void HealthWatch::take_status(Turn& turn, const std::string& alloc_id, Followed& one, CheckStatus status,
                              Instant seen_at) {
  one.check.status = status;
  one.check.seen_at = seen_at;
  serving_[alloc_id].take(turn.now.instant, one.check);
  if (!one.failures.add(one.check)) return;
  if (AllocRunner* const runner = allocs_.find(alloc_id)) runner->check_failed(turn, one.check.owner, one.check.name);
}

void HealthWatch::judge_health(Turn& turn, const std::string& alloc_id) {
  const auto health = undecided_.find(alloc_id);
  AllocRunner* const runner = allocs_.find(alloc_id);
  if (health == undecided_.end() || runner == nullptr) return;
  Health::Evidence evidence{.is_withdrawn = !offers_all(*runner)};
  if (const auto checks = followed_.find(alloc_id); checks != followed_.end())
    for (const auto& [id, one] : checks->second) evidence.checks.push_back(&one.check);
  const auto verdict = health->second.look(turn.now, runner->alloc(), evidence);
  if (!verdict) return;
  undecided_.erase(health);
  // Deployments and drains stop another instance once this one is healthy, so its recovery is not held back any longer.
  if (verdict->healthy) serving_[alloc_id].recover_until(Instant::never());
  runner->set_health(turn, verdict->healthy, verdict->reasons);
}

void HealthWatch::report_checks(Turn& turn, const std::string& alloc_id) {
  AllocRunner* const runner = allocs_.find(alloc_id);
  ServingChecks& checks = serving_[alloc_id];
  checks.recover_until(turn.now.instant);
  Instant deadline = runner != nullptr ? checks.deadline() : Instant::never();
  if (const auto health = undecided_.find(alloc_id); health != undecided_.end())
    deadline = std::min(deadline, health->second.deadline());
  deadlines_.set(alloc_id, deadline);
  if (runner != nullptr) runner->set_unhealthy_checks(turn, checks.unhealthy());
  if (runner == nullptr || checks.empty()) serving_.erase(alloc_id);
}

Instant HealthWatch::deadline() const {
  return std::min(changed_.empty() && !has_consul_news_ ? checks_.deadline() : at_once, deadlines_.earliest());
}

std::vector<CheckResult> HealthWatch::results(const std::string& alloc_id) const {
  std::vector<CheckResult> out;
  for (const CheckResult* result : checks_.results(alloc_id))
    if (!result->id.starts_with(consul::check_prefix)) out.push_back(*result);
  if (const AllocRunner* const runner = allocs_.find(alloc_id))
    for (CheckResult& result : out)
      for (const auto& [name, task] : runner->tasks().all())
        result.output = task.without_secrets(std::move(result.output));
  return out;
}

}  // namespace core::client
