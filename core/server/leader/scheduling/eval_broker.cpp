#include "core/server/leader/scheduling/eval_broker.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"

namespace core::server {

void EvalBroker::enqueue(Now now, const model::Evaluation& eval) {
  const auto [place, is_new] = known_.emplace(eval.id, Known{eval, 0, 0, {}});
  if (!is_new) {
    // Run, blocked again and woken at once, before anybody has said that it ran.
    if (place->second.token != 0) place->second.again = eval;
    return;
  }
  if (eval.wait_until.is_set() && eval.wait_until > now.wall) {
    // A clock that was set back, or was ahead when the time was chosen, must not make the wait longer than was meant.
    const WallTime from = std::max(now.wall, WallTime{eval.create_time});
    place->second.latest = now.instant + std::max(eval.wait_until - from, Duration{});
    by_wall_.emplace(eval.wait_until.unix_ns, eval.id);
    by_latest_.emplace(place->second.latest, eval.id);
  } else if (eval.wait > Duration{}) {
    delayed_.emplace(now.instant + eval.wait, eval.id);
  } else {
    make_ready_or_wait(eval);
  }
  place->second.enqueued = now.instant;
}

bool EvalBroker::has_woken_other_than(const model::Evaluation& eval) const {
  const auto is_woken = [&](const std::string& id) {
    const Known& known = known_.at(id);
    return id != eval.id && known.token == 0 && known.eval.status == model::EvalStatus::blocked;
  };
  const auto turn = in_turn_.find(job_of(eval));
  const auto behind = waiting_.find(job_of(eval));
  return (turn != in_turn_.end() && is_woken(turn->second)) ||
         (behind != waiting_.end() && std::ranges::any_of(behind->second, is_woken));
}

bool EvalBroker::is_under_way(const std::string& eval_id) const {
  const auto found = known_.find(eval_id);
  return found != known_.end() && (found->second.deliveries == 0 || found->second.token != 0);
}

void EvalBroker::drop_delayed(const std::string& eval_id) {
  const auto found = known_.find(eval_id);
  if (found == known_.end() || by_wall_.erase({found->second.eval.wait_until.unix_ns, eval_id}) == 0) return;
  by_latest_.erase({found->second.latest, eval_id});
  known_.erase(found);
}

void EvalBroker::make_ready_or_wait(const model::Evaluation& eval) {
  if (in_turn_.emplace(job_of(eval), eval.id).second)
    ready_.insert(ready_key(eval));
  else
    waiting_[job_of(eval)].push_back(eval.id);
}

void EvalBroker::give_precedence(Now now, const std::string& eval_id) {
  const model::Evaluation& eval = known_.at(eval_id).eval;
  if (eval.wait_until.is_set() || eval.wait > Duration{}) return;
  if (first_.empty()) first_until_ = now.instant + config_.max_precedence;
  first_[job_of(eval)] = eval_id;
}

std::set<EvalBroker::ReadyKey>::const_iterator EvalBroker::next_ready(Now now, const SchedulerWorkers& by) const {
  const auto is_taken = [&](const ReadyKey& key) { return by.take(known_.at(std::get<2>(key)).eval.type); };
  if (!has_precedence(now)) return std::ranges::find_if(ready_, is_taken);
  auto best = ready_.end();
  for (const auto& [job, eval_id] : first_) {
    const auto turn = in_turn_.find(job);
    const auto found = turn != in_turn_.end() ? ready_.find(ready_key(known_.at(turn->second).eval)) : ready_.end();
    if (found != ready_.end() && is_taken(*found) && (best == ready_.end() || *found < *best)) best = found;
  }
  return best;
}

std::optional<EvalBroker::Delivery> EvalBroker::dequeue(Now now, const SchedulerWorkers& by) {
  const auto first = next_ready(now, by);
  if (first == ready_.end()) return std::nullopt;
  const std::string id = std::get<2>(*first);
  ready_.erase(first);
  Known& known = known_.at(id);
  ++known.deliveries;
  known.token = ++last_token_;
  known.nack_at = now.instant + config_.nack_timeout;
  outstanding_.emplace(known.nack_at, id);
  // A delay that was asked for is not time spent in the queue.
  const Instant due = std::max(known.enqueued + known.eval.wait, known.latest);
  return Delivery{known.eval, known.token, std::min(due, now.instant), now.instant};
}

bool EvalBroker::is_out(const Delivery& delivery) const {
  const auto found = known_.find(delivery.eval.id);
  return found != known_.end() && found->second.token == delivery.token;
}

std::vector<model::Evaluation> EvalBroker::ack(Now now, const std::string& eval_id, std::uint64_t token) {
  const auto found = known_.find(eval_id);
  // A late answer, after the time ran out or leadership changed.
  if (found == known_.end() || found->second.token != token) return {};
  outstanding_.erase({found->second.nack_at, eval_id});
  const JobKey job = job_of(found->second.eval);
  const std::optional<model::Evaluation> again = std::move(found->second.again);
  known_.erase(found);
  in_turn_.erase(job);
  if (const auto first = first_.find(job); first != first_.end() && first->second == eval_id) first_.erase(first);

  std::vector<model::Evaluation> pointless;
  if (again) enqueue(now, *again);
  const auto behind = waiting_.find(job);
  if (behind == waiting_.end()) return pointless;
  // All that waited would see the same state: only the newest is worth running.
  const auto newest = std::max_element(behind->second.begin(), behind->second.end(), [&](const auto& a, const auto& b) {
    return known_.at(a).eval.modify_index < known_.at(b).eval.modify_index;
  });
  const std::string kept = *newest;
  if (const auto first = first_.find(job); first != first_.end()) first->second = kept;
  std::vector<std::string> to_run{kept};
  for (const std::string& id : behind->second) {
    if (id == kept) continue;
    // A follow-up must run. The newest one finds it still pending, and so leaves its allocations' next deadline to it.
    if (known_.at(id).eval.wait_until.is_set()) {
      to_run.push_back(id);
      continue;
    }
    pointless.push_back(known_.at(id).eval);
    known_.erase(id);
  }
  waiting_.erase(behind);
  for (const std::string& id : to_run) make_ready_or_wait(known_.at(id).eval);
  return pointless;
}

void EvalBroker::release(const JobKey& job) {
  in_turn_.erase(job);
  const auto behind = waiting_.find(job);
  if (behind == waiting_.end()) return;
  const std::string next = behind->second.front();
  behind->second.erase(behind->second.begin());
  if (behind->second.empty()) waiting_.erase(behind);
  make_ready_or_wait(known_.at(next).eval);
}

bool EvalBroker::nack(Now now, const std::string& eval_id, std::uint64_t token) {
  const auto found = known_.find(eval_id);
  if (found == known_.end() || found->second.token != token) return false;
  Known& known = found->second;
  outstanding_.erase({known.nack_at, eval_id});
  known.token = 0;
  if (known.again) known.eval = *std::exchange(known.again, std::nullopt);
  const JobKey job = job_of(known.eval);
  first_.erase(job);
  if (known.deliveries >= config_.delivery_limit) {
    known_.erase(found);
    release(job);
    return true;
  }
  const Duration delay =
      known.deliveries <= 1 ? config_.first_nack_delay : (known.deliveries - 1) * config_.later_nack_delay;
  delayed_.emplace(now.instant + delay, eval_id);
  release(job);
  return false;
}

void EvalBroker::end_wait(const std::string& eval_id) {
  const Known& known = known_.at(eval_id);
  by_latest_.erase({known.latest, known.eval.id});
  by_wall_.erase({known.eval.wait_until.unix_ns, known.eval.id});
  make_ready_or_wait(known.eval);
}

std::vector<model::Evaluation> EvalBroker::wake(Now now) {
  while (!by_wall_.empty() && by_wall_.begin()->first <= now.wall.unix_ns) end_wait(by_wall_.begin()->second);
  while (!by_latest_.empty() && by_latest_.begin()->first <= now.instant) end_wait(by_latest_.begin()->second);
  while (!delayed_.empty() && delayed_.begin()->first <= now.instant) {
    const std::string id = delayed_.begin()->second;
    delayed_.erase(delayed_.begin());
    make_ready_or_wait(known_.at(id).eval);
  }
  std::vector<model::Evaluation> failed;
  while (!outstanding_.empty() && outstanding_.begin()->first <= now.instant) {
    const std::string id = outstanding_.begin()->second;
    const Known known = known_.at(id);
    if (nack(now, id, known.token)) failed.push_back(known.eval);
  }
  return failed;
}

Instant EvalBroker::deadline(Now now) const {
  Instant next = has_precedence(now) ? first_until_ : Instant::never();
  if (!delayed_.empty()) next = std::min(next, delayed_.begin()->first);
  if (!outstanding_.empty()) next = std::min(next, outstanding_.begin()->first);
  // The wall clock may be set; looking again within a minute bounds how late that is noticed.
  if (!by_wall_.empty()) {
    next = std::min(next, by_latest_.begin()->first);
    const Duration wait{std::max<std::int64_t>(0, by_wall_.begin()->first - now.wall.unix_ns)};
    next = std::min(next, now.instant + std::min<Duration>(wait, 1min));
  }
  return next;
}

void EvalBroker::flush() {
  EvalBroker empty(config_);
  empty.last_token_ = last_token_;  // a late answer must not match a later delivery
  *this = std::move(empty);
}

EvalBroker::Stats EvalBroker::stats() const {
  std::size_t behind = 0;
  for (const auto& [job, ids] : waiting_) behind += ids.size();
  return {ready_.size(), behind, outstanding_.size(), delayed_.size() + by_wall_.size()};
}

std::map<std::string, EvalBroker::Stats> EvalBroker::stats_by_type() const {
  std::map<std::string, Stats> out;
  for (const ReadyKey& key : ready_) ++out[known_.at(std::get<2>(key)).eval.type].ready;
  for (const auto& [nack_at, id] : outstanding_) ++out[known_.at(id).eval.type].outstanding;
  return out;
}

}  // namespace core::server
