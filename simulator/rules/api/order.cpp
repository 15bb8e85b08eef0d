#include "simulator/rules/api/order.hpp"

#include <algorithm>
#include <set>
#include <tuple>

namespace simulator::api_model {
namespace {

constexpr std::size_t max_candidates = 400;  // that are tried to explain one response

bool have_same_rows(const Step& a, const Step& b) {
  return std::ranges::equal(a.rows, b.rows, [](const auto& x, const auto& y) {
    return x.second == y.second || (x.first == y.first && *x.second == *y.second);
  });
}

std::shared_ptr<const Step> step_after(const std::shared_ptr<const Step>& last, const Attempt& write) {
  Step step{last, &write.call, last->rows, write.change ? write.change->key : "", write.event_type};
  if (write.change && write.change->row != nullptr)
    step.rows[step.key] = write.change->row;
  else
    step.rows.erase(step.key);
  if (write.call.is_restore())
    for (const Step* saved = last.get(); saved->call != nullptr; saved = saved->previous.get())
      if (saved->call->exchange.response == write.call.exchange.body) step.rows = saved->rows;
  return std::make_shared<const Step>(std::move(step));
}

/// One explanation of the history so far. Calls are named by their positions.
struct Candidate {
  std::shared_ptr<const Step> last;
  std::size_t writes_done = 0;
  std::set<std::size_t> unchecked{};  // reads that no state has explained, and writes whose guards have not passed
  std::set<std::size_t> unplaced{};   // writes without an index that were sent and are not applied
};

class OrderSearch {
 public:
  OrderSearch(const History& history, const std::deque<Call>& calls) : calls_(calls) {
    candidates_.push_back({std::make_shared<const Step>(Step{nullptr, nullptr, initial_rows(history)})});
    for (std::size_t i = 0; i < calls.size(); ++i) {
      roles_.push_back(role_of(calls[i]));
      if (roles_[i] == Role::write) writes_.push_back(i);
    }
    std::ranges::sort(writes_, {}, [&](std::size_t i) { return std::tuple(calls[i].index, i); });
  }

  Order run() {
    Order out;
    std::set<std::tuple<Instant, bool, std::size_t>> moments;
    for (std::size_t i = 0; i < calls_.size(); ++i) {
      if (roles_[i] == Role::ignored || roles_[i] == Role::stale_read) continue;
      const Exchange& exchange = calls_[i].exchange;
      moments.emplace(exchange.sent, false, i);
      if (roles_[i] != Role::possible_write) moments.emplace(std::min(exchange.answered, exchange.opened), true, i);
      if (roles_[i] == Role::possible_write || has_rival(i)) out.uncertain_writes.push_back(&calls_[i]);
    }
    for (const auto& [time, is_response, call] : moments) {
      now_ = time;
      if (is_response)
        out.judgement = answered(call);
      else
        sent(call);
      if (out.judgement.finding || !out.judgement.is_complete) return out;
    }
    for (auto step = candidates_.front().last; step != nullptr; step = step->previous) out.steps.push_back(step);
    std::ranges::reverse(out.steps);
    return out;
  }

 private:
  bool has_response(std::size_t call) const { return !calls_[call].exchange.is_unavailable(); }

  // Concurrent writes of one object without an index may have an order that only a stale read has seen.
  bool has_rival(std::size_t call) const {
    const Call& write = calls_[call];
    if (write.history.has_one_agent || roles_[call] != Role::unindexed_write) return false;
    return std::ranges::any_of(calls_, [&](const Call& other) {
      return &other != &write && other.exchange.method != "GET" && other.succeeded() &&
             other.exchange.sent <= write.exchange.answered && write.exchange.sent <= other.exchange.answered &&
             other.namespace_ == write.namespace_ && split(other.request, ' ')[1] == split(write.request, ' ')[1];
    });
  }

  bool passes(const Candidate& candidate, std::size_t call) const {
    const Attempt attempt(calls_[call], candidate.last->rows, Attempt::Phase::check);
    return roles_[call] == Role::read ? attempt.mismatch().empty() : attempt.passed_guards;
  }

  void sent(std::size_t call) {
    for (Candidate& candidate : candidates_) {
      if (has_response(call) && !passes(candidate, call)) candidate.unchecked.insert(call);
      if (roles_[call] != Role::read && roles_[call] != Role::write) candidate.unplaced.insert(call);
    }
  }

  bool is_settled(const Candidate& candidate, std::size_t call) const {
    if (roles_[call] == Role::write)
      return std::ranges::count(std::span(writes_).first(candidate.writes_done), call) > 0;
    return !candidate.unchecked.contains(call) && !candidate.unplaced.contains(call);
  }

  Judgement answered(std::size_t call) {
    std::deque<Candidate> tried(candidates_.begin(), candidates_.end());
    candidates_.clear();
    std::size_t furthest = 0;
    for (std::size_t i = 0; i < tried.size(); ++i) {
      if (tried.size() > max_candidates) return {std::nullopt, false};
      if (tried[i].writes_done > tried[furthest].writes_done) furthest = i;
      if (std::ranges::any_of(candidates_, [&](const Candidate& kept) { return covers(kept, tried[i]); })) continue;
      if (is_settled(tried[i], call))
        candidates_.push_back(tried[i]);
      else
        extend(tried[i], call, tried);
    }
    if (!candidates_.empty()) return {};
    return {explain(tried[furthest], call)};
  }

  std::optional<std::size_t> next_write(const Candidate& candidate) const {
    if (candidate.writes_done == writes_.size()) return std::nullopt;
    const std::size_t call = writes_[candidate.writes_done];
    return calls_[call].exchange.sent <= now_ ? std::optional(call) : std::nullopt;
  }

  // Tries the next acknowledged write, and each write without an index that changes an input of an open call.
  void extend(const Candidate& from, std::size_t due, std::deque<Candidate>& tried) const {
    std::vector<std::string> inputs;
    const auto note = [&](const Attempt& attempt) {
      inputs.insert(inputs.end(), attempt.inputs.begin(), attempt.inputs.end());
    };
    if (const auto call = next_write(from)) {
      const Attempt write(calls_[*call], from.last->rows, Attempt::Phase::commit);
      note(write);
      apply(from, *call, write, tried);
    }
    if (from.unplaced.empty()) return;
    for (const std::size_t call : from.unchecked) note(Attempt(calls_[call], from.last->rows, Attempt::Phase::check));
    for (const std::size_t call : from.unplaced) {
      const Attempt write(calls_[call], from.last->rows, Attempt::Phase::commit);
      const auto is_changed = [&](const std::string& input) { return write.change->key.starts_with(input); };
      const bool is_rival = from.unplaced.contains(due) && calls_[call].route->kind == calls_[due].route->kind;
      if (call == due || has_response(call) || (write.change && (is_rival || std::ranges::any_of(inputs, is_changed))))
        apply(from, call, write, tried);
    }
  }

  void apply(Candidate next, std::size_t call, const Attempt& write, std::deque<Candidate>& tried) const {
    if (next.unchecked.contains(call) || (has_response(call) && !write.mismatch().empty())) return;
    next.last = step_after(next.last, write);
    if (next.unplaced.erase(call) == 0) ++next.writes_done;
    std::erase_if(next.unchecked, [&](std::size_t open) { return passes(next, open); });
    const auto is_same = [&](const Candidate& other) {
      return other.writes_done == next.writes_done && other.unplaced == next.unplaced && covers(other, next);
    };
    if (std::ranges::none_of(tried, is_same)) tried.push_back(std::move(next));
  }

  // Whether `a` can explain every future that `b` can, because it can still apply what only `b` has applied.
  bool covers(const Candidate& a, const Candidate& b) const {
    if (a.writes_done != b.writes_done || !std::ranges::includes(b.unchecked, a.unchecked) ||
        !std::ranges::includes(a.unplaced, b.unplaced))
      return false;
    std::shared_ptr<const Step> caught_up = a.last;
    bool are_optional = true;
    for (const std::size_t call : a.unplaced) {
      if (b.unplaced.contains(call)) continue;
      are_optional = are_optional && roles_[call] == Role::possible_write;
      caught_up = step_after(caught_up, Attempt(calls_[call], caught_up->rows, Attempt::Phase::commit));
    }
    return have_same_rows(*caught_up, *b.last) || (are_optional && have_same_rows(*a.last, *b.last));
  }

  Finding explain(const Candidate& candidate, std::size_t due) const {
    const std::size_t call = next_write(candidate).value_or(due);
    if (roles_[call] == Role::write && !next_write(candidate))
      return {"WRITES", calls_[call].exchange.text() + ": a write that was sent after this response has a lower index"};
    return finding_of(Attempt(calls_[call], candidate.last->rows,
                              candidate.unchecked.contains(call) ? Attempt::Phase::check : Attempt::Phase::commit));
  }

  const std::deque<Call>& calls_;
  std::vector<Role> roles_;
  std::vector<std::size_t> writes_;  // the acknowledged ones, by index
  std::vector<Candidate> candidates_;
  Instant now_;
};

}  // namespace

Order find_order(const History& history, const std::deque<Call>& calls) { return OrderSearch(history, calls).run(); }

std::size_t Order::last_before(Instant time) const {
  std::size_t step = steps.size() - 1;
  while (step > 0 && (!steps[step]->call->succeeded() || steps[step]->call->exchange.answered >= time)) --step;
  return step;
}

std::size_t Order::last_possible(Instant time) const {
  std::size_t step = 0;
  while (step + 1 < steps.size() && steps[step + 1]->call->exchange.sent <= time) ++step;
  return step;
}

bool Order::is_uncertain(const Attempt& attempt) const {
  return std::ranges::any_of(uncertain_writes, [&](const Call* write) {
    if (write->exchange.sent > attempt.call.exchange.answered) return false;
    const std::string id = has_word("dispatch one-time", write->route->kind) ? "" : write->id;
    const std::string key = std::string(write->route->kind) + " " +
                            (kind_named(write->route->kind).has_namespace ? write->namespace_ : "") + " " + id;
    return std::ranges::any_of(
        attempt.inputs, [&](const std::string& input) { return key.starts_with(input) || input.starts_with(key); });
  });
}

}  // namespace simulator::api_model
