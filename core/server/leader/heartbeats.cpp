#include "core/server/leader/heartbeats.hpp"

#include <algorithm>
#include <utility>

namespace core::server {

// Many nodes beat more slowly, so that the leader hears at most so many a second.
Duration Heartbeats::base_ttl(std::size_t nodes) const {
  return std::max(config_.min_ttl,
                  Duration{static_cast<std::int64_t>(static_cast<double>(nodes) / config_.max_per_second * 1e9)});
}

// After a quick election, each client beats within the longest TTL that the last leader can have given. After a longer
// outage clients back off for up to half a minute. If its length is unknown, their machines may still be booting.
void Heartbeats::plan_failover(std::size_t nodes, std::optional<Duration> time_without_leader) {
  if (!config_.adapts_failover_ttl) return;
  const Duration usual = 2 * base_ttl(nodes) + std::max<Duration>(config_.grace, 10s);
  if (!time_without_leader)
    config_.failover_ttl = std::max(config_.failover_ttl, usual);
  else
    config_.failover_ttl = *time_without_leader <= 5s ? usual : usual + 1min;
  quick_failover_ttl_ = config_.failover_ttl == usual ? usual - base_ttl(nodes) : config_.failover_ttl;
  quick_restart_ttl_ = usual + 1min;
}

Duration Heartbeats::heard(Now now, const std::string& node_id) {
  const Duration base = base_ttl(by_node_.size());
  return grant(now, node_id, base, base + rng_.between(Duration{}, base));
}

Duration Heartbeats::heard_quickly(Now now, const std::string& node_id) {
  const Duration base = base_ttl(by_node_.size());
  return grant(now, node_id, base, base);
}

Duration Heartbeats::grant(Now now, const std::string& node_id, Duration base, Duration ttl) {
  // This may be a late heartbeat that the client has given up. It then goes by an earlier answer, with a longer TTL.
  const auto known = by_node_.find(node_id);
  const Instant promised =
      known == by_node_.end() ? now.instant : std::min(known->second->first, now.instant + 2 * base + config_.grace);
  set(node_id, std::max(promised, now.instant + ttl + config_.grace));
  return ttl;
}

void Heartbeats::inherit(Now now, const std::string& node_id) { set(node_id, now.instant + config_.failover_ttl); }

void Heartbeats::inherit_quick(Now now, const std::string& node_id, bool follows_restart) {
  set(node_id, now.instant + (follows_restart ? quick_restart_ttl_ : quick_failover_ttl_));
}

void Heartbeats::extend(const std::string& node_id, Instant time) {
  const auto known = by_node_.find(node_id);
  if (known == by_node_.end() || known->second->first < time) set(node_id, time);
}

void Heartbeats::wait_until(Instant time) {
  not_before_ = std::max(not_before_, time);
  by_node_.clear();
  for (const auto& [expires, node_id] : std::exchange(by_time_, {})) set(node_id, expires);
}

void Heartbeats::look_again(Now now, const std::string& node_id) { set(node_id, now.instant + 1s); }

void Heartbeats::set(const std::string& node_id, Instant expires) {
  expires = std::max(expires, not_before_);
  const auto found = by_node_.find(node_id);
  if (found == by_node_.end()) {
    by_node_.emplace(node_id, by_time_.emplace(expires, node_id).first);
    return;
  }
  auto moved = by_time_.extract(found->second);
  moved.value().first = expires;
  found->second = by_time_.insert(std::move(moved)).position;
}

void Heartbeats::forget(const std::string& node_id) {
  const auto found = by_node_.find(node_id);
  if (found == by_node_.end()) return;
  by_time_.erase(found->second);
  by_node_.erase(found);
}

void Heartbeats::flush() {
  by_node_.clear();
  by_time_.clear();
}

std::vector<std::string> Heartbeats::expired(Now now) {
  std::vector<std::string> out;
  while (!by_time_.empty() && by_time_.begin()->first <= now.instant) {
    out.push_back(by_time_.begin()->second);
    forget(out.back());
  }
  return out;
}

}  // namespace core::server
