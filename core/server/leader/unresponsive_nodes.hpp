// Notices the death of a machine that is server and client long before its heartbeat expires.
//
// While a Raft peer is silent, the leader asks the node of the same name for its health. A node that does not answer
// either is marked (core/model/unresponsive.hpp) until it answers or misses its heartbeat.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/server/leader/duty.hpp"

namespace core::server {

class LeaderRole;

class UnresponsiveNodes : public Duty {
 public:
  explicit UnresponsiveNodes(LeaderRole& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return look_at_; }

 private:
  void look_at_servers(Now now);
  void ask(const std::string& node_id, Effects& effects);
  void mark(Now now, const std::string& node_id, bool responds, Effects& effects);

  LeaderRole& leader_;
  std::set<std::string> silent_servers_;     // their gossip names
  std::map<std::string, Instant> in_doubt_;  // by node ID: the machine's last sign of life
  std::set<std::string> marking_;            // nodes with a pending proposal
  Instant look_at_ = Instant::never();
};

}  // namespace core::server
