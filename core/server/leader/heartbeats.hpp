// The leader's watch over its nodes: who has not been heard of in time (server-internals.md §9).
#pragma once

#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include <boost/describe/class.hpp>
#include <optional>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace core::server {

/// Nomad's min_heartbeat_ttl, heartbeat_grace, failover_heartbeat_ttl and max_heartbeats_per_second.
struct HeartbeatConfig {
  Duration min_ttl = 10s;
  Duration grace = 10s;
  Duration failover_ttl = 5min;
  double max_per_second = 50;
  bool adapts_failover_ttl = false;  // the operator has not set it: see Heartbeats::plan_failover()
  Duration unlist_after = 7s;        // see node_presence.hpp; zero: there are no quick heartbeats
};
BOOST_DESCRIBE_STRUCT(HeartbeatConfig, (),
                      (min_ttl, grace, failover_ttl, max_per_second, adapts_failover_ttl, unlist_after))

class Heartbeats {
 public:
  using Config = HeartbeatConfig;
  Heartbeats(Config config, Rng& rng) : config_(config), rng_(rng) {}

  /// The node was heard of. Returns how long it may be silent; the leader waits that and the grace longer.
  Duration heard(Now now, const std::string& node_id);
  /// The same for a node that has promised a quick heartbeat. It needs no spread, so it gets the shortest TTL.
  Duration heard_quickly(Now now, const std::string& node_id);
  /// Chooses the failover time for a region of so many nodes, unless the operator has set it.
  void plan_failover(std::size_t nodes, std::optional<Duration> time_without_leader);
  /// A new leader knows of the node only from the state: it gets the failover time.
  void inherit(Now now, const std::string& node_id);
  /// The same for a node that sends quick heartbeats, which needs less time. `follows_restart`: see Leader.
  void inherit_quick(Now now, const std::string& node_id, bool follows_restart);
  /// Its time is not over before `time`.
  void extend(const std::string& node_id, Instant time);
  /// It is away, and is looked at again then.
  void away_until(const std::string& node_id, Instant time) { set(node_id, time); }
  /// Nobody's time is over before that.
  void wait_until(Instant time);
  /// It could not be marked down: its time is over again in a moment.
  void look_again(Now now, const std::string& node_id);
  void forget(const std::string& node_id);
  void flush();
  /// Nodes whose time is over; they are forgotten here.
  std::vector<std::string> expired(Now now);
  Instant deadline() const { return by_time_.empty() ? Instant::never() : by_time_.begin()->first; }
  /// The longest that a client of a region of so many nodes waits between two heartbeats.
  Duration longest_ttl(std::size_t nodes) const { return 2 * base_ttl(nodes); }
  std::size_t size() const { return by_node_.size(); }

 private:
  Duration base_ttl(std::size_t nodes) const;
  Duration grant(Now now, const std::string& node_id, Duration base, Duration ttl);
  void set(const std::string& node_id, Instant expires);

  Config config_;
  Rng& rng_;
  // Each node once, in either; what one knows points into the other.
  using ByTime = std::set<std::pair<Instant, std::string>>;
  std::unordered_map<std::string, ByTime::iterator> by_node_;  // looked up, never walked
  ByTime by_time_;
  Instant not_before_{};
  Duration quick_failover_ttl_ = config_.failover_ttl;
  Duration quick_restart_ttl_ = config_.failover_ttl;
};

}  // namespace core::server
