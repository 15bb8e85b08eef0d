#include "core/agent/streams/event_follows.hpp"

#include <algorithm>
#include <deque>
#include <utility>
#include <variant>

#include "core/api/agent/events.hpp"
#include "core/state/watch.hpp"

namespace core::agent {
namespace {

constexpr Duration event_heartbeat = 30s;
// Nomad's message, sent after the last event.
constexpr const char* closed_by_server = "subscription closed by server, client should resubscribe\n";

/// Whether the log has dropped the rows of a command after `index`, because later commands changed too many.
bool lost_rows_after(const std::deque<server::Changes>& log, std::uint64_t index) {
  const auto next = std::ranges::upper_bound(log, index, {}, &server::Changes::index);
  return next != log.end() && next->rows.empty();
}

/// Whether these changes can affect any token's rights.
bool changes_rights(const server::Changes& changes) {
  return std::ranges::any_of(changes.rows, [](const server::Change& change) {
    return base::holds_alternative<state::Ref<model::AclToken>>(change.row) ||
           base::holds_alternative<state::Ref<model::AclPolicy>>(change.row) ||
           base::holds_alternative<state::Ref<model::AclRole>>(change.row);
  });
}

}  // namespace

void EventFollows::on(Turn& turn, const Routed<api::FollowEvents>& routed) {
  const Caller& caller = routed.request.caller;
  replies_.answer(turn, caller, {200, {{"Content-Type", "application/json"}, {"Cache-Control", "no-cache"}}, ""}, true);
  Follow& follow = follows_.emplace(caller, Follow{std::move(routed.what), turn.now.instant}).first->second;
  follow.what.index = std::max(follow.what.index, complete_from_);
  refresh_rights(turn.now, follow);  // sets the token's expiry time
  send_events(turn);
}

// A snapshot changes the state without events, and a large batch of commands can push events out of the buffer before
// they are sent. Both close the streams, because a reader could not notice the gap otherwise.
void EventFollows::on(Turn& turn, const RowsChanged& changed) {
  const auto& log = server_->event_log().changes();
  const bool is_replaced = std::ranges::count(changed.rows, state::watch::any_row(state::Table::nodes)) > 0;
  const bool has_overflowed = (log.size() == server::EventLog::max_kept && log.front().index > last_buffered_) ||
                              lost_rows_after(log, last_buffered_);
  if (!log.empty()) last_buffered_ = log.back().index;
  if (!is_replaced && !has_overflowed) return send_events(turn);
  if (is_replaced) complete_from_ = last_buffered_ + 1;
  for (const auto& [caller, follow] : std::exchange(follows_, {}))
    replies_.stream(turn, caller, closed_by_server, false);
}

bool EventFollows::refresh_rights(Now now, Follow& follow) {
  if (!config_.acl.enabled) return true;
  const auto identity = identities_.in_state(follow.what.secret, now.wall);
  if (!identity) return false;
  follow.what.rights = identity->rights;
  follow.token_ends = Instant::never();
  // recheck periodically, because the allocation may stop
  if (identity->workload) follow.token_ends = now.instant + event_heartbeat;
  if (identity->token != nullptr && identity->token->expiration_time.is_set())
    follow.token_ends = now.instant + (identity->token->expiration_time - now.wall);
  return api::may_follow(follow.what);
}

void EventFollows::end_unauthorised(Turn& turn) {
  for (auto at = follows_.begin(); at != follows_.end();) {
    if (refresh_rights(turn.now, at->second)) {
      ++at;
      continue;
    }
    replies_.stream(turn, at->first, closed_by_server, false);
    at = follows_.erase(at);
  }
}

void EventFollows::send_events(Turn& turn) {
  if (!server_ || follows_.empty()) return;
  const auto& log = server_->event_log().changes();
  if (std::ranges::any_of(log, [this](const server::Changes& changes) {
        return changes.index > rights_checked_at_ && changes_rights(changes);
      }))
    end_unauthorised(turn);
  if (!log.empty()) rights_checked_at_ = log.back().index;
  for (auto& [caller, follow] : follows_) {
    for (const server::Changes& changes : log) {
      if (changes.index < follow.what.index) continue;
      follow.what.index = changes.index + 1;
      std::string line = api::line_of(changes, follow.what);
      if (line.empty()) continue;
      follow.last_sent = turn.now.instant;
      replies_.stream(turn, caller, std::move(line), true);
    }
  }
}

void EventFollows::on(Turn&, const CallersLeft& left) {
  std::erase_if(follows_, [&](const auto& entry) { return left.includes(entry.first); });
}

// Closes the streams before exit, so that readers see a normal end of stream instead of a broken connection.
void EventFollows::on(Turn& turn, const Exiting&) {
  for (const auto& [caller, follow] : std::exchange(follows_, {})) replies_.stream(turn, caller, "", false);
}

// Closes streams whose tokens have expired, and sends heartbeats. A heartbeat that cannot be sent reveals that the
// caller has disconnected.
void EventFollows::wake(Turn& turn) {
  const Instant now = turn.now.instant;
  if (std::ranges::any_of(follows_, [&](const auto& one) { return one.second.token_ends <= now; }))
    end_unauthorised(turn);
  for (auto& [caller, follow] : follows_) {
    if (now - follow.last_sent < event_heartbeat) continue;
    follow.last_sent = now;
    replies_.stream(turn, caller, "{}\n", true);
  }
}

Instant EventFollows::deadline() const {
  Instant next = Instant::never();
  for (const auto& [caller, follow] : follows_)
    next = std::min({next, follow.last_sent + event_heartbeat, follow.token_ends});
  return next;
}

}  // namespace core::agent
