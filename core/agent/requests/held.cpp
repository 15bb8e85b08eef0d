#include "core/agent/requests/held.hpp"

#include <algorithm>
#include <utility>

namespace core::agent {

void Held::until_leader(Now now, ApiRequest request) {
  check(can_hold(now, request), "a request is held only before its deadline and if the queue has room");
  held_.push_back({std::move(request)});
}

void Held::retry_after(Now now, ApiRequest request, Duration pause) {
  until_leader(now, std::move(request));
  held_.back().not_before = now.instant + pause;
  held_.back().avoid = server_.leader_address();
}

void Held::until_caught_up(Turn& turn, ApiRequest request) {
  if (!can_hold(turn.now, request)) return replies_.fail(turn, request.caller, 500, not_ready_text);
  retry_after(turn.now, std::move(request), retry_pause);
}

bool Held::settle(Turn& turn) {
  if (held_.empty()) return false;
  const Instant now = turn.now.instant;
  const bool can_go = server_->is_established() || (server_.leader_address() && !server_->is_leader());
  for (Entry& one : std::exchange(held_, {})) {
    if (one.not_before <= now || (can_go && server_.leader_address() != one.avoid)) one.not_before.reset();
    if ((can_go && !one.not_before) || one.request.asked + timeout <= now)
      turn.route(std::move(one.request));
    else
      held_.push_back(std::move(one));
  }
  return true;
}

void Held::on(Turn&, const CallersLeft& left) {
  std::erase_if(held_, [&](const Entry& one) { return left.includes(one.request.caller); });
}

Instant Held::deadline() const {
  Instant next = Instant::never();
  for (const Entry& one : held_)
    next = std::min({next, one.request.asked + timeout, one.not_before.value_or(Instant::never())});
  return next;
}

}  // namespace core::agent
