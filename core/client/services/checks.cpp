#include "core/client/services/checks.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace core::client {
namespace {

// Checks that are due within this window run together, which limits the agent to 50 wake-ups a second.
constexpr Duration batch_window = 20ms;
constexpr std::uint32_t max_redirects = 10;  // same as Go's HTTP client
constexpr std::int64_t ns_a_second = 1'000'000'000;

Instant next_tick(Instant when) {
  const std::int64_t since = when.ns % batch_window.count();
  return since == 0 ? when : when + (batch_window - Duration{since});
}

bool asks_the_same(const Check& one, const Check& other) {
  if (one.script && other.script)
    return one.script->argv == other.script->argv && one.script->inside == other.script->inside;
  if (one.no_address != other.no_address || one.question.index() != other.question.index()) return false;
  if (const auto* const tcp = base::get_if<world::ConnectTcp>(&one.question))
    return tcp->address == base::get<world::ConnectTcp>(other.question).address;
  const auto& left = base::get<world::CallHttp>(one.question);
  const auto& right = base::get<world::CallHttp>(other.question);
  return left.url == right.url && left.headers == right.headers && left.body == right.body;
}

}  // namespace

void Checks::set(Turn& turn, const std::string& alloc_id, std::vector<Check> checks) {
  const auto known = allocs_.find(alloc_id);
  if (known != allocs_.end()) {
    std::vector<Number> gone;
    for (const auto& [id, number] : known->second)
      if (std::ranges::none_of(checks, [&](const Check& check) { return check.stub.id == id; })) gone.push_back(number);
    for (const Number number : gone) remove(number);
  }
  for (Check& check : checks) {
    const auto mine = allocs_.find(alloc_id);
    const auto found =
        mine == allocs_.end() ? std::map<std::string, Number>::iterator{} : mine->second.find(check.stub.id);
    if (mine == allocs_.end() || found == mine->second.end())
      add(turn, alloc_id, std::move(check));
    else
      replace(turn, found->second, std::move(check));
  }
}

// As in Nomad, the first run is after about half an interval, which gives the service time to start. Jitter spreads out
// checks that are added together.
void Checks::add(Turn& turn, const std::string& alloc_id, Check check) {
  const Number number = ++last_;
  allocs_[alloc_id].emplace(check.stub.id, number);
  const Duration quarter = check.interval / 4;
  CheckResult result = check.stub;
  result.timestamp = turn.now.wall.unix_ns / ns_a_second;
  all_.emplace(number, One{.alloc_id = alloc_id, .check = std::move(check), .result = std::move(result)});
  put_due(turn.now.instant + quarter + turn.rng.between(Duration{}, 2 * quarter), number);
}

// Updates an existing check. An in-place update can change the address, headers or body without changing the check's
// ID.
void Checks::replace(Turn& turn, Number number, Check check) {
  One& one = all_.at(number);
  if (asks_the_same(one.check, check)) {
    one.check = std::move(check);
    return;
  }
  const std::string alloc_id = one.alloc_id;
  outcomes_.push_back({alloc_id, check.stub.id, CheckStatus::unknown, turn.now.instant});
  remove(number);
  add(turn, alloc_id, std::move(check));
}

void Checks::ask_by(const std::string& alloc_id, const std::string& check_id, Instant when) {
  const auto alloc = allocs_.find(alloc_id);
  if (alloc == allocs_.end() || !alloc->second.contains(check_id)) return;
  const Number number = alloc->second.at(check_id);
  const One& one = all_.at(number);
  if (when < one.due && due_[one.silent].erase({one.due, number}) != 0) put_due(when, number);
}

void Checks::remove(Number number) {
  const auto found = all_.find(number);
  const One& one = found->second;
  if (one.asked) {
    calls_.cancel(*one.asked);
    --under_way_[one.silent];
  }
  due_[one.silent].erase({one.due, number});
  const auto alloc = allocs_.find(one.alloc_id);
  alloc->second.erase(one.result.id);
  if (alloc->second.empty()) allocs_.erase(alloc);
  all_.erase(found);
}

void Checks::put_due(Instant when, Number number) {
  One& one = all_.at(number);
  one.due = next_tick(when);
  due_[one.silent].emplace(one.due, number);
}

void Checks::wake(Turn& turn) {
  for (const bool silent : {false, true}) {
    Queue& due = due_[silent];
    while (!due.empty() && due.begin()->first <= turn.now.instant && has_place(silent))
      ask(turn, due.extract(due.begin()).value().second);
  }
}

void Checks::ask(Turn& turn, Number number) {
  One& one = all_.at(number);
  one.asked_at = turn.now.instant;
  if (!one.check.no_address.empty()) return found(turn.now, number, {.output = one.check.no_address});
  one.question = one.check.question;
  one.redirects = 0;
  ++under_way_[one.silent];
  send(turn, number, one);
}

void Checks::send(Turn& turn, Number number, One& one) {
  if (one.check.script) {
    const ScriptRan then = [this, number](Turn& next, const world::ProgramRan& ran) { answered(next, number, ran); };
    if (run_script_) one.asked = run_script_(turn, calls_, *one.check.script, then);
    if (!one.asked) then(turn, {.error = "task \"" + one.check.script->inside->task + "\" is not running"});
    return;
  }
  base::visit(
      [&]<class Question>(Question question) {
        using Answer =
            std::conditional_t<std::same_as<Question, world::CallHttp>, world::HttpAnswered, world::TcpConnected>;
        question.timeout = one.check.timeout - (turn.now.instant - one.asked_at);
        one.asked = client::send<Answer>(
            turn, calls_, std::move(question), "the check \"" + one.result.check + "\" of allocation " + one.alloc_id,
            [this, number](Turn& next, const Answer& answer) { answered(next, number, answer); });
      },
      one.question);
}

template <class Answer>
void Checks::answered(Turn& turn, Number number, const Answer& answer) {
  One& one = all_.at(number);
  one.asked.reset();
  if (answer.code == world::ErrorCode::no_resources) return not_run(turn.now, number, answer.error);
  const bool late = turn.now.instant - one.asked_at >= one.check.timeout;
  Finding finding;
  if constexpr (std::same_as<Answer, world::HttpAnswered>) {
    const auto& question = base::get<world::CallHttp>(one.question);
    auto next = redirected(question, answer);
    if (next && !late && one.redirects++ < max_redirects) {
      one.question = std::move(*next);
      return send(turn, number, one);
    }
    finding = judge(question, answer);
    if (next)
      finding = judge(question, {.error = "stopped after 10 redirects",
                                 .code = late ? world::ErrorCode::timed_out : world::ErrorCode::unspecified});
  } else if constexpr (std::same_as<Answer, world::ProgramRan>) {
    finding = judge_script(answer);
  } else {
    finding = judge(base::get<world::ConnectTcp>(one.question), answer);
  }
  --under_way_[one.silent];
  one.silent = late && !finding.success;
  found(turn.now, number, finding);
}

void Checks::not_run(Now now, Number number, const std::string& error) {
  One& one = all_.at(number);
  --under_way_[one.silent];
  put_due(now.instant + one.check.interval, number);
  one.result.output = "nomad: the agent cannot run this check, so its status is unchanged: " + error;
  outcomes_.push_back({.alloc_id = one.alloc_id, .check_id = one.result.id, .cannot_run = true});
}

void Checks::found(Now now, Number number, const Finding& finding) {
  One& one = all_.at(number);
  put_due(now.instant + one.check.interval, number);
  // A result below its threshold keeps the status. A check that has not run yet may have passed before an agent
  // restart.
  const std::int32_t threshold =
      std::max(1, finding.success ? one.check.success_before_passing : one.check.failures_before_critical);
  one.streak =
      std::exchange(one.succeeded, finding.success) == finding.success ? std::min(one.streak, threshold - 1) + 1 : 1;
  one.result.status = std::exchange(one.result, one.check.stub).status;
  one.result.status_code = finding.status_code;
  one.result.output = finding.output;
  one.result.timestamp = now.wall.unix_ns / ns_a_second;
  if (one.streak < threshold && one.passes != finding.success) return;
  one.passes = finding.success;
  one.result.status = finding.success ? "success" : "failure";
  outcomes_.push_back({.alloc_id = one.alloc_id,
                       .check_id = one.result.id,
                       .status = finding.success ? CheckStatus::passing : CheckStatus::critical,
                       .asked_at = one.asked_at,
                       .is_answered = finding.success || finding.status_code != 0});
}

Instant Checks::deadline() const {
  Instant out = Instant::never();
  for (const bool silent : {false, true})
    if (!due_[silent].empty() && has_place(silent)) out = std::min(out, due_[silent].begin()->first);
  return out;
}

std::vector<const CheckResult*> Checks::results(const std::string& alloc_id) const {
  std::vector<const CheckResult*> out;
  if (const auto found = allocs_.find(alloc_id); found != allocs_.end())
    for (const auto& [id, number] : found->second) out.push_back(&all_.at(number).result);
  return out;
}

}  // namespace core::client
