// Decides the marks of core/model/unresponsive.hpp, for the duty `Nodes`.
//
// A client with services sends quick heartbeats, through any server that reaches the leader. If they stay out, its node
// is marked unresponsive long before its TTL ends. An agent that is stopped on purpose says so in a last heartbeat.
// Its node is then neither unresponsive nor down for a grace time, which a new leader reads from the mark.
//
// A mark repeats the node's status, so the caller must not let one follow a command that changes the status.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "core/server/leader/duty.hpp"
#include "core/server/leader/heartbeats.hpp"

namespace core::server {

class NodePresence {
 public:
  explicit NodePresence(Leader& leader)
      : leader_(leader), due_(leader.config().heartbeats, leader.chances().heartbeats) {}

  /// Returns zero if this leader wants no quick heartbeats.
  Duration quick_interval() const;
  /// Whether the state shows that the node's client sends quick heartbeats.
  bool is_quick(const model::Node& node) const;
  /// Returns the end of the grace time, if the node's agent has announced its stop.
  static std::optional<Instant> grace_end(Now now, const model::Node& node);

  /// Expects a quick heartbeat from the node. `has_had_outage` allows for clients that have yet to reconnect.
  void expect(Now now, const model::Node& node, bool has_had_outage = false);
  void forget(const std::string& node_id) { due_.forget(node_id); }
  void wait_until(Instant time) { due_.wait_until(time); }

  /// Handles a heartbeat of a ready node. If that needs a mark, proposes it with `answer` and returns true.
  bool heard(Now now, const model::Node& node, const wire::rpc::NodeHeartbeat& heartbeat, Proposal answer,
             Effects& effects);
  /// Marks the nodes whose quick heartbeat is overdue, except those in `expiring`.
  void wake(Now now, const std::set<std::string>& expiring, Effects& effects);
  Instant deadline() const { return due_.deadline(); }

 private:
  bool has_services(const model::Node& node) const;
  bool announce(Now now, const model::Node& node, const wire::rpc::NodeHeartbeat& heartbeat, Proposal answer,
                Effects& effects);
  void mark(Now now, const model::Node& node, model::NodeEvent event, Proposal answer, Effects& effects);

  Leader& leader_;
  Heartbeats due_;                      // when each quick heartbeat is overdue
  std::multiset<std::string> marking_;  // nodes with a pending proposal
};

}  // namespace core::server
