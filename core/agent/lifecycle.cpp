#include "core/agent/lifecycle.hpp"

#include <algorithm>
#include <utility>

#include "core/base/log_lines.hpp"
#include "core/describe/text.hpp"

namespace core::agent {
namespace {

constexpr Duration longest_deregistration = 3s;

}  // namespace

bool Lifecycle::admits(Turn& turn, const world::Event& event) {
  if (is<Fresh>()) {
    start(turn);
    return true;
  }
  const auto* const deregistering = base::get_if<Deregistering>(&state_);
  if (deregistering == nullptr) return !is<Ended>();
  const bool is_done = consul_.continue_deregistering(turn, event);
  if (is_done || deregistering->until <= turn.now.instant || base::holds_alternative<world::Signalled>(event))
    end(turn, deregistering->exit);
  return false;
}

// The server and the client issue all their startup reads immediately, and disk operations complete in order. So if
// either fails to read its files, the other has not written anything yet.
void Lifecycle::start(Turn& turn) {
  state_ = Running{};
  if (client_) client_.feed(turn, world::Woken{});
  if (server_) server_.feed(turn, world::Woken{});
  turn.notify(Started{});
}

void Lifecycle::stood_still(Turn& turn, Duration time) {
  turn.log(world::LogLevel::warn, "agent", log_line::process_paused, {{"for", describe::duration_text(time)}});
  if (server_) server_.feed(turn, server::Stalled{time});
  if (client_) client_.feed(turn, client::StoodStill{time});
}

void Lifecycle::on(Turn& turn, const world::Signalled& event) {
  if (event.signal == world::Signal::hangup) return;
  if (!is<Running>()) return on(turn, ExitWanted{1, "forced by a second signal"});
  if (event.signal == world::Signal::interrupt ? config_.leave_on_interrupt : config_.leave_on_terminate) {
    state_ = Leaving{};
    turn.notify(Stopping{});
  } else if (config_.client) {
    state_ = StoppingClient{event.machine_stops};
    turn.notify(Stopping{});
  } else {
    on(turn, ExitWanted{1, "signal"});
  }
}

void Lifecycle::on(Turn& turn, const world::NetworkChanged& event) {
  if (event.new_address.empty() || !is<Running>()) return;
  turn.log(world::LogLevel::warn, "agent", "this machine has a new address; exiting, so that the next start takes it",
           {{"address", event.new_address}});
  on(turn, ExitWanted{1, "new address"});
}

void Lifecycle::on(Turn& turn, const Stopping&) {
  if (const auto* const stopping = base::get_if<StoppingClient>(&state_))
    return client_.feed(turn, client::ShutdownRequested{stopping->machine_stops});
  turn.log(world::LogLevel::info, "agent", "requesting shutdown");
  if (client_)
    client_.feed(turn, client::LeaveRequested{});
  else if (server_)
    server_.feed(turn, server::LeaveRequested{});
}

bool Lifecycle::work(Turn& turn) {
  if (client_.has_failed()) {
    std::string failure = client_.take_failure();
    turn.log(world::LogLevel::error, "client", "stopping the client after a fatal error", {{"error", failure}});
    on(turn, ExitWanted{1, std::move(failure)});
    return true;
  }
  if (!client_.take_left()) return false;
  client_left(turn);
  return true;
}

void Lifecycle::client_left(Turn& turn) {
  if (!is<Leaving>()) return on(turn, ExitWanted{1, "shut down"});
  if (server_) return server_.feed(turn, server::LeaveRequested{});
  on(turn, ExitWanted{0, "left"});
}

// Only the first exit reason is kept.
void Lifecycle::on(Turn& turn, const ExitWanted& event) {
  check(!is<Fresh>(), "an agent exits only after it has started");
  if (!is_up()) return;
  if (consul_.deregister(turn))
    state_ = Deregistering{event, turn.now.instant + longest_deregistration};
  else
    end(turn, event);
}

void Lifecycle::end(Turn& turn, ExitWanted exit) {
  check(!is<Ended>(), "an agent exits once");
  state_ = Ended{std::move(exit)};
  turn.log(world::LogLevel::info, "agent", "shutdown complete");
  turn.notify(Exiting{});
}

void Lifecycle::on(Turn& turn, const Exiting&) {
  const ExitWanted& exit = base::get<Ended>(state_).exit;
  turn.out.emplace_back(world::Exited{exit.code, exit.reason});
}

Instant Lifecycle::deadline() const {
  if (const auto* deregistering = base::get_if<Deregistering>(&state_))
    return std::min(deregistering->until, consul_.deadline());
  return is<Fresh>() ? Instant{} : Instant::never();
}

}  // namespace core::agent
