// Registration: the servers get to know the node (client-internals.md §3).
#include <algorithm>

#include "core/client/impl.hpp"

namespace core::client {
namespace {

constexpr Duration register_patience = 30s;
constexpr Duration first_heartbeat_within = 10s;
constexpr Duration longest_wait_for_drivers = 5s;

}  // namespace

// Servers stop the system tasks of a node that lacks their driver. After a restart they run on meanwhile.
bool Client::Impl::waits_for_drivers(Now now) const {
  return !ever_registered_ && now.instant < began_ + longest_wait_for_drivers &&
         std::ranges::any_of(allocs_, [&](const auto& entry) { return !entry.second->knows_drivers(drivers_); });
}

void Client::Impl::register_node(Now now, Effects& effects) {
  registration_waits_ = waits_for_drivers(now);
  if (registration_waits_) {
    register_at_ = began_ + longest_wait_for_drivers;
    return;
  }
  register_at_ = Instant::never();
  if (is_open(Matter::registration) || !can_call()) return;
  has_news_ = false;
  call(now, Matter::registration,
       wire::rpc::NodeRegister{std::make_shared<const model::Node>(node_), life_, config_.introduction, identity_,
                               wants_identity(now)},
       register_patience, effects);
}

void Client::Impl::registered(Now now, const wire::rpc::NodeHeard& told, Effects& effects) {
  servers_.set(told.servers, rng_);
  if (told.heartbeat_ttl > Duration{}) heartbeat_ttl_ = told.heartbeat_ttl;
  registered_ = true;
  identity_signed(now, told.identity, effects);
  if (told.index > report_life_) {
    report_life_ = told.index;
    report_number_ = 0;
  }
  log(effects, world::LogLevel::info, "node registration complete");
  ever_registered_ = true;
  if (has_news_) register_at_ = now.instant;
  // It registers as `initializing`; from now on it says `ready`.
  node_.status = model::NodeStatus::ready;
  // No time to live: the servers had given this node up. They take nothing from it until it says `ready` again, and its
  // work is being moved, so that comes at once; otherwise the first heartbeats of many nodes are spread.
  const bool was_down = told.heartbeat_ttl <= Duration{};
  heartbeat_at_ = now.instant + (config_.dev || was_down
                                     ? Duration{}
                                     : rng_.between(Duration{}, std::min(first_heartbeat_within, heartbeat_ttl_)));
  if (was_down) list_anew(now);
  if (!is_open(Matter::watch) && !is_open(Matter::pull)) watch_at_ = now.instant;
  if (!unreported_.empty() && report_at_ == Instant::never()) report_at_ = now.instant;
}

void Client::Impl::registration_failed(Now now, const std::string& error, std::optional<Duration> soon,
                                       Effects& effects) {
  if (error.find(wire::rpc::second_agent_text) != std::string::npos) return become_another_node(now, effects);
  log(effects, world::LogLevel::error, "error registering", {{"error", error}});
  register_at_ = now.instant + (soon ? *soon : retry(register_retry));
}

void Client::Impl::register_again(Now now) {
  registered_ = false;
  heartbeat_at_ = watch_at_ = Instant::never();
  if (!is_open(Matter::registration) && register_at_ == Instant::never()) register_at_ = now.instant;
}

}  // namespace core::client
