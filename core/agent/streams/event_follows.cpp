// Who follows what the state's commands change.
#include <algorithm>
#include <utility>
#include <variant>

#include "core/agent/impl.hpp"
#include "core/api/agent/events.hpp"

namespace core::agent {
namespace {

// Nomad's words, behind the last event.
constexpr const char* closed_by_server = "subscription closed by server, client should resubscribe\n";

/// Whether somebody may have other rights by it.
bool changes_rights(const server::Changes& changes) {
  return std::ranges::any_of(changes.rows, [](const server::Change& change) {
    return std::holds_alternative<state::Ref<model::AclToken>>(change.row) ||
           std::holds_alternative<state::Ref<model::AclPolicy>>(change.row) ||
           std::holds_alternative<state::Ref<model::AclRole>>(change.row);
  });
}

}  // namespace

void Agent::Impl::follow_events(Now now, const Caller& caller, const api::FollowEvents& what, world::Effects& effects) {
  answer(caller, {200, {{"Content-Type", "application/json"}, {"Cache-Control", "no-cache"}}, ""}, effects, true);
  const auto [follow, is_new] = event_follows_.emplace(caller, EventFollow{what, now.instant});
  may_still_follow(now, follow->second);  // when its token ends
  tell_events(now, effects);
}

// Takes up the rights that the token has by now.
bool Agent::Impl::may_still_follow(Now now, EventFollow& follow) {
  if (!config_.acl.enabled) return true;
  const auto identity = identities_.of(server_->state(), follow.what.secret, now.wall);
  if (!identity) return false;
  follow.what.rights = identity->rights;
  follow.token_ends = Instant::never();
  if (identity->workload) follow.token_ends = now.instant + event_heartbeat;  // it ends with its allocation, too
  if (identity->token != nullptr && identity->token->expiration_time.is_set())
    follow.token_ends = now.instant + (identity->token->expiration_time - now.wall);
  return api::may_follow(follow.what);
}

void Agent::Impl::end_unauthorised_follows(Now now, world::Effects& effects) {
  for (auto at = event_follows_.begin(); at != event_follows_.end();) {
    if (may_still_follow(now, at->second)) {
      ++at;
      continue;
    }
    const Caller caller = at->first;
    at = event_follows_.erase(at);
    stream(caller, closed_by_server, false, effects);
  }
}

void Agent::Impl::tell_events(Now now, world::Effects& effects) {
  if (!server_ || event_follows_.empty()) return;
  const auto& log = server_->event_log().changes();
  if (std::ranges::any_of(log, [this](const server::Changes& changes) {
        return changes.index > rights_known_at_ && changes_rights(changes);
      }))
    end_unauthorised_follows(now, effects);
  if (!log.empty()) rights_known_at_ = log.back().index;
  for (auto& [caller, follow] : event_follows_) {
    for (const server::Changes& changes : log) {
      if (changes.index < follow.what.index) continue;
      follow.what.index = changes.index + 1;
      std::string line = api::line_of(changes, follow.what);
      if (line.empty()) continue;
      follow.last_sent = now.instant;
      stream(caller, std::move(line), true, effects);
    }
  }
}

// Whoever reads on is told that there is no more, instead of a broken connection.
void Agent::Impl::end_streams(world::Effects& effects) {
  for (const auto& [caller, follow] : event_follows_) stream(caller, "", false, effects);
  event_follows_.clear();
  for (const auto& [caller, monitor] : monitors_) stream(caller, "", false, effects);
  monitors_.clear();
}

// A caller who has gone is noticed by what cannot be sent.
void Agent::Impl::events_wake(Now now, world::Effects& effects) {
  if (std::ranges::any_of(event_follows_, [&](const auto& one) { return one.second.token_ends <= now.instant; }))
    end_unauthorised_follows(now, effects);
  for (auto& [caller, follow] : event_follows_) {
    if (now.instant - follow.last_sent < event_heartbeat) continue;
    follow.last_sent = now.instant;
    stream(caller, "{}\n", true, effects);
  }
}

}  // namespace core::agent
