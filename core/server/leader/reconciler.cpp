#include "core/server/leader/reconciler.hpp"

#include <algorithm>

#include "core/server/leader/touched_job.hpp"

namespace core::server {

void Reconciler::begin(Now now, Effects& /*effects*/) {
  all_keys([&](std::string_view key) { decide_by(key, now.instant); });
}

void Reconciler::applied(Now now, const state::Command& /*command*/, const state::Applied& result,
                         Effects& /*effects*/) {
  const auto make_due = [&](std::string_view key) { decide_by(key, now.instant + pace_.gathering); };
  for (const state::Touched& row : result.touched) keys_of(row, make_due);
}

bool Reconciler::computed(Now now, world::ComputeToken token, Effects& /*effects*/) {
  const auto found = computing_.extract(token);
  if (found) landed(now, found.mapped(), "");
  return !found.empty();
}

// All keys are decided before any decision is carried out, so that Leader::is_taking_instances() does not make them
// wait for each other.
void Reconciler::wake(Now now, Effects& effects) {
  if (Reconciler::deadline() > now.instant) return;
  while (!alarms_.empty() && alarms_.begin()->first <= now.wall)
    decide_by(alarms_.extract(alarms_.begin()).value().second, now.instant);
  std::vector<std::pair<Key, Decision>> decided;
  while (decided.size() < pace_.keys_a_wake && !due_.empty() && due_.begin()->first <= now.instant) {
    const auto key = keys_.find(due_.extract(due_.begin()).value().second);
    key->second.due = Instant::never();
    alarms_.erase({std::exchange(key->second.alarm, {}), key->first});
    decided.emplace_back(key, decide(now, key->first, key->second.memory));
  }
  for (auto& [key, decision] : decided) {
    if (!decision.acts() && decision.error.empty()) key->second.failure = {};
    carry_out(now, key, std::move(decision), effects);
  }
  next_alarm_ = alarms_.empty() ? Instant::never()
                                : now.instant + std::clamp(alarms_.begin()->first - now.wall, {}, longest_wait);
}

std::vector<std::pair<std::string, Decision>> Reconciler::undecided(Now now) {
  check(keys_.empty(), "only a duty that has not begun is asked what is undecided");
  std::set<std::string> keys;
  all_keys([&](std::string_view key) { keys.emplace(key); });
  std::vector<std::pair<std::string, Decision>> out;
  for (const std::string& key : keys) {
    Memory memory;
    if (Decision decision = decide(now, key, memory); decision.acts()) out.emplace_back(key, std::move(decision));
  }
  return out;
}

void Reconciler::followed_keys(VisitKey visit) const {
  for (const auto& [key, followed] : keys_) visit(key);
}

void Reconciler::followed_jobs_of(const state::Touched& row, VisitKey visit) const {
  if (keys_.empty()) return;
  visit_touched_jobs(state(), row, [&](std::string_view key) {
    if (follows(key)) visit(key);
  });
}

Reconciler::Failure Reconciler::failure_of(std::string_view key) const {
  const auto found = keys_.find(key);
  return found != keys_.end() ? found->second.failure : Failure{};
}

void Reconciler::decide_by(std::string_view name, Instant when) {
  auto key = keys_.find(name);
  if (key == keys_.end()) key = keys_.try_emplace(std::string(name)).first;
  if (key->second.in_flight > 0 || key->second.due <= when) return;
  due_.erase({std::exchange(key->second.due, when), key->first});
  due_.emplace(when, key->first);
}

void Reconciler::carry_out(Now now, Key key, Decision decision, Effects& effects) {
  for (world::Logged& note : decision.notes) effects.world.emplace_back(std::move(note));
  if (!decision.acts() && decision.error.empty() && key->second.in_flight == 0) return wait(key, decision);
  key->second.in_flight = std::max<std::size_t>(decision.commands.size(), 1);
  if (decision.call) {
    const auto resume = [this, key](Now at, Decision next, Effects& later) {
      carry_out(at, key, std::move(next), later);
    };
    decision.call(now, resume, effects);
  } else if (decision.computation) {
    decision.computation->token = leader_.next_computation();
    computing_.emplace(decision.computation->token, key);
    effects.world.emplace_back(std::move(*decision.computation));
  } else if (decision.commands.empty()) {
    landed(now, key, decision.error);
  } else {
    const auto then = [this, key](Now at, const Outcome& outcome, Effects&) { landed(at, key, outcome.error); };
    for (state::Command& command : decision.commands)
      leader_.propose(now, std::move(command), {.then = then, .takes_instances = decision.takes_instances}, effects);
  }
}

void Reconciler::wait(Key key, const Decision& decision) {
  key->second.alarm = decision.alarm;
  if (decision.alarm.is_set()) alarms_.emplace(decision.alarm, key->first);
  if (decision.again != Instant::never())
    decide_by(key->first, decision.again);
  else if (!decision.waits && !decision.alarm.is_set())
    keys_.erase(key);
}

void Reconciler::landed(Now now, Key key, const std::string& error) {
  Followed& followed = key->second;
  check(followed.in_flight > 0, "each command, call and computation ends once");
  if (!error.empty() && !std::exchange(followed.has_failed, true))
    followed.failure = {error, pace_.retry.next(followed.failure.backoff)};
  if (--followed.in_flight > 0) return;
  if (!std::exchange(followed.has_failed, false)) followed.failure = {};
  decide_by(key->first, now.instant + std::max(pace_.gathering, followed.failure.backoff));
}

}  // namespace core::server
