// Heartbeats, at the pace the servers ask for (client-internals.md §3).
#include <algorithm>

#include "core/client/impl.hpp"
#include "core/describe/text.hpp"

namespace core::client {
namespace {

// The servers wait servers_grace beyond the TTL, in which a server that does not answer must leave time for two others
// (nomad#17974: a leader that could not be reached for half a minute cost every client its allocations).
constexpr Duration heartbeat_patience = 3s;
constexpr Duration default_ttl = 10s;    // when a server names none
constexpr Duration servers_grace = 10s;  // by which servers wait beyond the TTL
constexpr Duration least_grace = 1s;     // where they are told to be less patient

}  // namespace

void Client::Impl::heartbeat(Now now, Effects& effects) {
  heartbeat_at_ = Instant::never();
  if (!registered_ || is_open(Matter::heartbeat) || leaving_ == Leaving::saying_down || !can_call()) return;
  call(now, Matter::heartbeat,
       wire::rpc::NodeHeartbeat{node_.id, credential(), model::NodeStatus::ready, life_, heard_stamp_,
                                wants_identity(now)},
       heartbeat_patience, effects);
}

void Client::Impl::heard(Now now, const wire::rpc::NodeHeard& told, Effects& effects) {
  servers_.set(told.servers, rng_);
  eligible_ = !told.ineligible;
  if (told.stamp != 0) heard_stamp_ = told.stamp;
  const Duration old_ttl = heartbeat_ttl_;
  heartbeat_ttl_ = told.heartbeat_ttl > Duration{} ? told.heartbeat_ttl : default_ttl;
  const Duration since_last = last_heartbeat_ ? now.instant - *last_heartbeat_ : Duration{};
  if (since_last > old_ttl + least_grace) list_anew(now);
  if (since_last > old_ttl + servers_grace)
    log(effects, world::LogLevel::warn, "missed heartbeat",
        {{"heartbeat_ttl", describe::duration_text(old_ttl)},
         {"since_last_heartbeat", describe::duration_text(since_last)}});
  last_heartbeat_ = now.instant;
  heartbeat_at_ = now.instant + heartbeat_ttl_;
  identity_signed(now, told.identity, effects);
  // Identities may be valid for less than a few heartbeats.
  if (renew_identity_at_ > now.instant) heartbeat_at_ = std::min(heartbeat_at_, renew_identity_at_);
  // A server answers again: what waits because none did need not wait on.
  if (watch_at_ != Instant::never() && watch_at_ > now.instant) watch_at_ = now.instant;
  if (report_at_ != Instant::never() && report_at_ > now.instant && !unreported_.empty()) report_at_ = now.instant;
}

void Client::Impl::heartbeat_failed(Now now, const std::string& error, std::optional<Duration> soon, Effects& effects) {
  if (error.find("node not found") != std::string::npos) {
    log(effects, world::LogLevel::info, "re-registering node");
    return register_again(now);
  }
  if (error.find(wire::rpc::second_agent_text) != std::string::npos) return become_another_node(now, effects);
  const Duration wait = soon ? *soon : heartbeat_retry(now, error);
  log(effects, world::LogLevel::error, "error heartbeating. retrying",
      {{"error", error}, {"period", describe::duration_text(wait)}});
  heartbeat_at_ = now.instant + wait;
}

Duration Client::Impl::heartbeat_retry(Now now, const std::string& error) {
  if (config_.dev) return 1s;
  // After a change of leader the servers wait much longer for everybody: no need to press the new one.
  if (!last_heartbeat_ || error.find("No cluster leader") != std::string::npos) return retry(register_retry);
  Duration left = *last_heartbeat_ + heartbeat_ttl_ - now.instant;
  if (left < -30s)
    left = -left;  // the longer it lasts, the less often
  else if (left < Duration{})
    return 1s + rng_.between(Duration{}, 1s);
  const Duration wait = left > Duration{} ? rng_.between(Duration{}, left) : Duration{};
  if (wait < 1s) return 1s + rng_.between(Duration{}, 1s);
  if (wait > 30s) return 25s + rng_.between(Duration{}, 5s);
  return wait;
}

Instant Client::Impl::stop_alone_at(const AllocRunner& runner) const {
  const std::optional<Duration> longest = runner.may_run_alone();
  // Between two heartbeats there is no word, and that says nothing.
  return longest ? last_heartbeat_.value_or(began_) + std::max(*longest, heartbeat_ttl_ + heartbeat_patience)
                 : Instant::never();
}

// The servers have given this node's work to others by then, or are about to.
void Client::Impl::stop_those_alone(Now now, Effects& effects) {
  for (auto& [id, runner] : allocs_) {
    if (stop_alone_at(*runner) > now.instant) continue;
    log(effects, world::LogLevel::warn, "stopping allocation: no word with the servers for too long",
        {{"alloc_id", id}});
    Turn turn = this->turn(now, effects);
    runner->destroy(turn);
    report_later(now, id);
  }
}

}  // namespace core::client
