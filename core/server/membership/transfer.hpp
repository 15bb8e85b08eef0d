// Transfers leadership at an operator's request. The transfer succeeds only when the target is known to be the leader,
// because another server may win the election.
#pragma once

#include <optional>
#include <string>

#include "core/server/leader/leader_role.hpp"

namespace core::server {

class Transfer {
 public:
  Transfer(Replica& replica, LeaderRole& leader) : replica_(replica), leader_(leader) {}

  using Hooks = parts::Hooks<parts::Timer, TransferRequested, Consensus::TransferEnded, Consensus::LeadershipChanged,
                             LeaveRequested>;
  void on(Turn& turn, const TransferRequested& request);
  void on(Turn& turn, const Consensus::TransferEnded& ended);
  void on(Turn& turn, const Consensus::LeadershipChanged&) { try_to_finish(turn); }
  void on(Turn&, const LeaveRequested&) { is_leaving_ = true; }
  void wake(Turn& turn) { try_to_finish(turn); }
  Instant deadline() const { return transfer_ ? transfer_->until : Instant::never(); }

 private:
  static constexpr Duration new_leader_timeout = 5s;
  struct Transferring {
    Tag tag;
    std::string target;                // empty for the voter with the most complete log
    Instant until = Instant::never();  // set once this server has stepped down
  };

  void try_to_finish(Turn& turn);

  Replica& replica_;
  LeaderRole& leader_;
  std::optional<Transferring> transfer_;
  bool is_leaving_ = false;  // Leave makes its own transfer
};

}  // namespace core::server
