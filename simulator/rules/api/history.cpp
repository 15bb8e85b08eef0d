#include "simulator/rules/api/history.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "simulator/rules/api/order.hpp"
#include "simulator/rules/api/survey.hpp"
#include "simulator/rules/violation.hpp"

namespace simulator::api_model {
namespace {

// Parts of the errors after which a write has certainly not happened, and of those that leave it open.
constexpr std::string_view never_served =
    "No cluster leader|No known servers|Not ready to serve|is being restored|no CSI plugin named|no healthy "
    "controllers|could not place volume|until it has caught up with a leader|is not running on node|the client is "
    "starting";
constexpr std::string_view perhaps_served = "rpc error|leadership|not the leader|No path to|timed out";

bool says_any(const Exchange& exchange, std::string_view parts) {
  return exchange.status >= 500 && std::ranges::any_of(split(parts, '|'), [&](std::string_view part) {
           return exchange.response.contains(part);
         });
}

bool reports_no_change(const Call& call) {
  return !call.succeeded() || call.exchange.is_invalid || call.query.contains("lock-renew") || call.response == false ||
         at(call.response, "Updated") == false || at(call.response, "JobModifyIndex") == 0 ||
         (call.route->kind == "dispatch" && at(call.response, "EvalID") == "");
}

// A stale response comes from some earlier state, which is a recent one while there are no faults.
std::optional<Finding> judge_stale_read(const Order& order, const Call& call) {
  const bool is_cached = call.route->effect == Route::Effect::local_read;
  const Instant oldest = call.exchange.sent - call.history.max_delay - (is_cached ? call.history.token_cache_ttl : 0s);
  const std::size_t first = call.exchange.calm_since <= oldest ? order.last_before(oldest) : 0;
  const std::size_t last = order.last_possible(std::min(call.exchange.answered, call.exchange.opened));
  for (std::size_t step = last + 1; step-- > first;) {
    const Attempt attempt(call, order.steps[step]->rows, Attempt::Phase::check);
    if (attempt.mismatch().empty() || excused("a write has an unknown outcome", order.is_uncertain(attempt)))
      return std::nullopt;
  }
  return finding_of(Attempt(call, order.steps[last]->rows, Attempt::Phase::check));
}

bool changes_result(const Order& order, const Step& step, const Call& query) {
  const Attempt before(query, step.previous->rows, Attempt::Phase::check);
  if (before.subject.empty() || !step.key.starts_with(before.subject) || order.is_uncertain(before)) return false;
  const Attempt after(query, step.rows, Attempt::Phase::check);
  if (after.subject.empty() || before.expected.status == 403 || after.expected.status == 403) return false;
  return before.expected.status != after.expected.status ||
         !difference(before.expected.body, after.expected.body).empty();
}

std::optional<Finding> judge_blocking_query(const Order& order, const Call& call) {
  const Exchange& exchange = call.exchange;
  const auto wrong = [&](const std::string& why) { return Finding{"WATCH", exchange.text() + ": " + why}; };
  const std::uint64_t known = number_in(call.parameter("index"));
  const Duration wait = std::chrono::seconds(number_in(call.parameter("wait")));
  const Duration took = exchange.answered - exchange.sent;
  if (call.succeeded() && call.index <= known && took < wait - wait / 20)
    return wrong("it returned before its wait was over, without a newer index");
  if (excused("a fault may delay the query", exchange.calm_since > exchange.sent)) return std::nullopt;
  if (judged(took > wait + wait / 16 + call.history.max_delay, "WATCH"))
    return wrong("it was held for longer than its wait");
  if (took <= call.history.max_delay) return std::nullopt;
  std::optional<Finding> missed;
  const std::size_t last = order.last_before(exchange.answered - call.history.max_delay);
  for (std::size_t i = 1; i <= order.last_possible(exchange.answered); ++i) {
    const Call& write = *order.steps[i]->call;
    // A restore brings back rows with their old indexes.
    if (write.is_restore()) missed.reset();
    const bool is_newer =
        write.route->effect == Route::Effect::write ? write.index > known : write.exchange.sent > exchange.sent;
    if (i <= last && write.succeeded() && is_newer && !missed && changes_result(order, *order.steps[i], call))
      missed = wrong("it was not woken by " + write.exchange.text());
  }
  return missed;
}

}  // namespace

bool Exchange::is_unavailable() const {
  return status == 0 || says_any(*this, never_served) || says_any(*this, perhaps_served);
}

bool Exchange::has_unknown_outcome() const { return is_unavailable() && !says_any(*this, never_served); }

std::string Exchange::header(const std::string& name) const {
  const auto found = headers.find(name);
  return found == headers.end() ? "" : found->second;
}

std::string Exchange::text() const {
  const auto seconds = [](Instant time) { return static_cast<double>(time.ns) / 1e9; };
  const bool is_binary = target.contains("/snapshot");
  std::string out = fmt::format("{:.4f}s {} to {} (token {:.8}): {} {} {:.600}", seconds(sent), user, agent,
                                secret.empty() ? "none" : secret, method, target, is_binary ? "" : body);
  if (status == 0) return out + " -> no response";
  out += fmt::format(" -> {} at {:.4f}s, index {}: {:.300}", status, seconds(answered),
                     number_in(header("X-Nomad-Index")), is_binary && status == 200 ? "" : response);
  std::erase(out, '\n');
  return out;
}

Role role_of(const Call& call) {
  const Exchange& exchange = call.exchange;
  const Route::Effect effect = call.route->effect;
  const bool writes = effect == Route::Effect::write || effect == Route::Effect::unindexed_write;
  if (exchange.method == "INTERNAL")
    return exchange.answered == Instant::never() ? Role::possible_write : Role::unindexed_write;
  if (exchange.is_unavailable())
    return writes && !call.route->kind.empty() && !exchange.is_invalid && exchange.has_unknown_outcome()
               ? Role::possible_write
               : Role::ignored;
  if (writes && !reports_no_change(call)) return effect == Route::Effect::write ? Role::write : Role::unindexed_write;
  if (call.history.has_one_agent) return Role::read;
  // A leader refuses or plans a write without asking a quorum whether it still leads.
  const bool is_conflict = exchange.status == 409 && !call.query.contains("lock-renew");
  const bool is_confirmed =
      exchange.method == "GET" || is_conflict || (writes && call.succeeded() && call.route->kind != "dispatch");
  return is_confirmed && effect != Route::Effect::local_read && !call.query.contains("stale") ? Role::read
                                                                                              : Role::stale_read;
}

Finding finding_of(const Attempt& attempt) {
  const Exchange& exchange = attempt.call.exchange;
  const char* rule = exchange.method == "GET" && !exchange.is_final ? "READS" : "WRITES";
  if (exchange.status == 403 || attempt.expected.status == 403) rule = "ACCESS";
  return {rule, exchange.text() + ": " + attempt.mismatch()};
}

Judgement judge(const History& history) {
  const Judging judging("READS");
  for (const Exchange& exchange : history.exchanges) {
    const bool is_lost = exchange.status == 0 && exchange.answered != Instant::never();
    if (history.has_one_agent &&
        (is_lost || says_any(exchange, perhaps_served) || says_any(exchange, "No cluster leader")))
      return {Finding{exchange.target.contains("wait=") ? "WATCH" : "READS",
                      exchange.text() + ": a healthy agent must serve this"}};
  }
  if (std::ranges::count(history.exchanges, std::string(surveyor_user), &Exchange::user) > 0)
    return {judge_surveys(history)};
  std::deque<Call> calls;
  for (const Exchange& exchange : history.exchanges) {
    calls.emplace_back(history, exchange);
    core::check(calls.back().route != nullptr, "the model has a route for each generated request");
  }
  const std::deque<Exchange> expiries = lock_expiries(calls);
  for (const Exchange& expiry : expiries) calls.emplace_back(history, expiry);
  const Order order = find_order(history, calls);
  if (order.steps.empty()) return order.judgement;
  for (const Call& call : calls) {
    if (call.exchange.answered == Instant::never()) continue;
    if (role_of(call) != Role::ignored)
      judged(true, call.exchange.status == 403 ? "ACCESS" : call.exchange.method == "GET" ? "READS" : "WRITES");
    std::optional<Finding> finding;
    if (role_of(call) == Role::stale_read) finding = judge_stale_read(order, call);
    if (!finding && call.query.contains("wait") && !call.exchange.is_invalid)
      finding = judge_blocking_query(order, call);
    if (!finding && call.route->handler == open_stream && call.succeeded()) finding = judge_stream(order, call);
    if (finding) return {finding};
  }
  return {};
}

}  // namespace simulator::api_model
