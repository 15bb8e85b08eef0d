#include "core/client/node/shutdown.hpp"

#include <algorithm>

namespace core::client {
namespace {

constexpr Duration leave_timeout = 10s;
constexpr Duration leave_retry = 1s;
constexpr Duration down_timeout = 5s;
constexpr Duration announce_timeout = 4s;  // enough for an election, or to try three servers
constexpr Duration announce_try_timeout = 1500ms;
constexpr Duration consul_timeout = 3s;
constexpr Duration kill_margin = 5s;  // time for the host to force-kill tasks

}  // namespace

void Shutdown::on(Turn& turn, const LeaveRequested&) {
  if (!base::holds_alternative<Staying>(state_)) return;
  turn.log(world::LogLevel::info, "leaving");
  // Without `force`, the remaining allocations begin to stop at the drain deadline, so allow extra time for their tasks
  // to exit.
  const Duration to_kill = config_.leave.force ? Duration{} : config_.max_kill_timeout + kill_margin;
  ask(turn, turn.now.instant + config_.leave.deadline + to_kill);
}

void Shutdown::on(Turn& turn, const ShutdownRequested& request) {
  turn.log(world::LogLevel::info, "shutting down");
  const bool has_news = request.machine_stops || config_.stop_grace != Duration{};
  if (!config_.dev && has_news && registration_.is_registered() && !allocs_.active().empty())
    return announce(turn, {turn.now.instant + announce_timeout,
                           request.machine_stops ? wire::rpc::Stop::machine : wire::rpc::Stop::agent});
  if (!config_.dev || allocs_.all().empty()) return finish(turn);
  call_.cancel();
  state_ = KillingTasks{turn.now.instant + config_.max_kill_timeout + kill_margin};
  allocs_.close(turn);
}

// A snapshot restore may have discarded the drain. If an operator has cancelled it, the servers ignore the request.
void Shutdown::on(Turn& turn, const HeartbeatAnswered&) {
  const auto* const draining = base::get_if<Draining>(&state_);
  if (draining != nullptr && heartbeat_.is_eligible() && registration_.is_registered()) ask(turn, draining->limit);
}

void Shutdown::ask(Turn& turn, Instant limit) {
  if (!registration_.is_registered()) return finish(turn);
  state_ = Asking{limit};
  const LeaveSettings& leave = config_.leave;
  call_.send<wire::rpc::Done>(
      turn,
      wire::rpc::NodeLeave{link_.node_id(), link_.credential(), registration_.life(),
                           leave.force ? Duration{} : leave.deadline, leave.ignore_system_jobs},
      {"a server to drain this node", leave_timeout},
      [this, limit](Turn&, const wire::rpc::Done&) {
        check(base::holds_alternative<Asking>(state_), "the drain call completes only in state Asking");
        state_ = Draining{limit};
      },
      [this, limit](Turn& next, const CallFailure&) {
        check(base::holds_alternative<Asking>(state_), "the drain call completes only in state Asking");
        state_ = Asking{limit, next.now.instant + leave_retry};
      });
}

void Shutdown::say_down(Turn& turn, bool is_late) {
  if (is_late)
    turn.log(world::LogLevel::warn, "leaving before all allocations have ended",
             {{"allocations", std::to_string(allocs_.all().size())}});
  state_ = SayingDown{};
  call_.cancel();
  call_.send<wire::rpc::NodeHeard>(
      turn, heartbeat_.stop(), {"a server to mark this node down", down_timeout},
      [this](Turn& next, const wire::rpc::NodeHeard&) { finish(next); },
      [this](Turn& next, const CallFailure&) { finish(next); });
}

void Shutdown::announce(Turn& turn, Announcing announcing) {
  state_ = announcing;
  wire::rpc::NodeHeartbeat last = heartbeat_.stop();
  last.status = model::NodeStatus::ready;
  last.stop = announcing.stop;
  last.stop_grace = config_.stop_grace.value_or(Duration{});
  const Duration left = announcing.limit - turn.now.instant;
  call_.cancel();
  call_.send<wire::rpc::NodeHeard>(
      turn, std::move(last),
      {"a server to note that this agent stops",
       link_.servers().size() > 1 ? std::min(left, announce_try_timeout) : left},
      [this](Turn& next, const wire::rpc::NodeHeard&) { finish(next); },
      [this, announcing](Turn& next, const CallFailure& failure) {
        if (failure.retry_soon && next.now.instant < announcing.limit) return announce(next, announcing);
        next.log(world::LogLevel::warn, "failed to announce the stop, so the servers will treat it as a failure",
                 {{"error", failure.message}});
        finish(next);
      });
}

void Shutdown::finish(Turn& turn) {
  call_.cancel();
  if (!base::holds_alternative<TellingConsul>(state_) && consul_.is_behind())
    state_ = TellingConsul{turn.now.instant + consul_timeout};
  else
    turn.effects.left = true;
}

void Shutdown::wake(Turn& turn) {
  // The other parts' state is not final until all notices are delivered. This part is woken again after that.
  if (!turn.notices.empty()) return;
  const Instant now = turn.now.instant;
  if (const auto* asking = base::get_if<Asking>(&state_)) {
    if (asking->limit <= now)
      say_down(turn, true);
    else if (asking->retry_at <= now)
      ask(turn, asking->limit);
  } else if (const auto* draining = base::get_if<Draining>(&state_)) {
    const bool is_late = draining->limit <= now;
    if (is_late || (allocs_.have_all_ended(config_.leave.ignore_system_jobs) && reports_.is_idle()))
      say_down(turn, is_late);
  } else if (const auto* killing = base::get_if<KillingTasks>(&state_)) {
    if (killing->limit <= now || allocs_.have_all_ended()) finish(turn);
  } else if (const auto* telling = base::get_if<TellingConsul>(&state_)) {
    if (telling->limit <= now || !consul_.is_behind()) finish(turn);
  }
}

Instant Shutdown::deadline() const {
  return base::visit(
      []<class State>(const State& state) {
        if constexpr (std::same_as<State, Asking>)
          return std::min(state.limit, state.retry_at);
        else if constexpr (requires { state.limit; } && !std::same_as<State, Announcing>)
          return state.limit;
        else
          return Instant::never();
      },
      state_);
}

}  // namespace core::client
