// In a managed cluster, tells the nodes that this leader does not hear where it is (core/trust/server_hint.hpp).
//
// They know only dead addresses if their only server has moved, or was restored elsewhere. A round goes through the
// nodes in small steps, and is followed by another only if it has found such a node.
#pragma once

#include <string>

#include "core/server/leader/duty.hpp"

namespace core::server {

class LeaderRole;

class ServerHints : public Duty {
 public:
  explicit ServerHints(LeaderRole& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return step_at_; }

 private:
  bool needs_hint(const model::Node& node) const;
  void send(const model::Node& node, Effects& effects);

  LeaderRole& leader_;
  Instant step_at_ = Instant::never();
  std::string next_node_;  // the ID at which the round goes on; empty between rounds
  bool needs_round_ = false;
  std::string hint_;  // of this round; signed for the first node that needs it
};

}  // namespace core::server
