#include "core/agent/streams/event_follows.hpp"

#include <algorithm>
#include <deque>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "core/agent/world_calls.hpp"
#include "core/api/agent/events.hpp"
#include "core/state/watch.hpp"

namespace core::agent {
namespace {

constexpr Duration event_heartbeat = 30s;
// Nomad's message, sent after the last event.
constexpr const char* closed_by_server = "subscription closed by server, client should resubscribe\n";

constexpr std::size_t max_rows_serialized_on_loop = 128;
constexpr std::size_t rows_of_one_work = 1'000;  // a command is not split, so it may have more
constexpr std::uint64_t steps_of_an_event = 5'000;

class EventLines final : public world::Work {
 public:
  EventLines(std::vector<server::Changes> changes, std::size_t rows, api::FollowEvents what)
      : changes_(std::move(changes)), rows_(rows), what_(std::move(what)) {}
  std::uint64_t steps() const override { return rows_ * steps_of_an_event; }
  void run() override {
    for (const server::Changes& one : std::exchange(changes_, {})) lines_.push_back(api::line_of(one, what_));
  }
  std::vector<std::string> take() { return std::move(lines_); }

 private:
  std::vector<server::Changes> changes_;
  std::size_t rows_;
  api::FollowEvents what_;
  std::vector<std::string> lines_;
};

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
  for (auto at = follows_.begin(); at != follows_.end();) {
    if (queue_events(at->second)) {
      send_queued(turn, at->first, at->second);
      ++at;
      continue;
    }
    replies_.stream(turn, at->first, closed_by_server, false);
    at = follows_.erase(at);
  }
}

bool EventFollows::queue_events(Follow& follow) const {
  // One command may have more rows than the limit, and so may the events that a new subscriber starts with.
  if (follow.queued_rows > max_queued_rows) return false;
  const auto& log = server_->event_log().changes();
  for (auto next = std::ranges::lower_bound(log, follow.what.index, {}, &server::Changes::index); next != log.end();
       ++next) {
    server::Changes wanted = api::wanted_of(*next, follow.what);
    if (!wanted.rows.empty()) follow.queued_rows += follow.queue.emplace_back(std::move(wanted)).rows.size();
    follow.what.index = next->index + 1;
  }
  return true;
}

void EventFollows::send_queued(Turn& turn, const Caller& caller, Follow& follow) {
  if (follow.is_at_a_worker) return;
  if (follow.queued_rows <= max_rows_serialized_on_loop || !calls_) {
    for (; !follow.queue.empty(); follow.queue.pop_front())
      send_line(turn, caller, follow, api::line_of(follow.queue.front(), follow.what));
    follow.queued_rows = 0;
    return;
  }
  std::vector<server::Changes> taken;
  std::size_t rows = 0;
  for (; !follow.queue.empty() && rows < rows_of_one_work; follow.queue.pop_front())
    rows += taken.emplace_back(std::move(follow.queue.front())).rows.size();
  follow.queued_rows -= rows;
  follow.is_at_a_worker = true;
  const auto work = std::make_shared<EventLines>(std::move(taken), rows, follow.what);
  ask(turn, *calls_, world::Compute{{}, "events", work, world::Pool::large_requests}, no_limit,
      [this, caller, work](Turn& later, const world::Computed& /*done*/) {
        const auto found = follows_.find(caller);
        if (found == follows_.end()) return;
        found->second.is_at_a_worker = false;
        for (std::string& line : work->take()) send_line(later, caller, found->second, std::move(line));
        send_queued(later, caller, found->second);
      });
}

void EventFollows::send_line(Turn& turn, const Caller& caller, Follow& follow, std::string line) {
  if (line.empty()) return;
  follow.last_sent = turn.now.instant;
  replies_.stream(turn, caller, std::move(line), true);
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
