// Leader-only state. It exists from this server's election until it loses leadership. Proposal continuations are
// destroyed with it, so none can run later.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>

#include "core/raft/event.hpp"
#include "core/server/collection.hpp"
#include "core/server/csi_claims.hpp"
#include "core/server/deployments.hpp"
#include "core/server/drains.hpp"
#include "core/server/duty.hpp"
#include "core/server/keyring.hpp"
#include "core/server/launches.hpp"
#include "core/server/missed_evaluations.hpp"
#include "core/server/nodes.hpp"
#include "core/server/peer_set.hpp"
#include "core/server/replication.hpp"
#include "core/server/restoring.hpp"
#include "core/server/scheduling.hpp"
#include "core/server/variable_locks.hpp"

namespace core::server {

class Leadership {
 public:
  // The duties, in notification order.
  using Duties = std::tuple<Restoring, Nodes, PeerSet, Drains, Deployments, Launches, Collection, Keyring,
                            VariableLocks, Replication, CsiClaims, Scheduling, MissedEvaluations>;

  explicit Leadership(Server::Impl& server);
  Leadership(const Leadership&) = delete;
  Leadership& operator=(const Leadership&) = delete;
  ~Leadership() = default;

  template <class Duty>
  Duty& get() {
    return std::get<Duty>(duties_);
  }
  template <class Duty>
  const Duty& get() const {
    return std::get<Duty>(duties_);
  }

  /// Whether all entries of earlier terms are applied and the duties have started.
  bool is_established() const { return established_; }
  void begin(Now now, Effects& effects);
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects);
  void wake(Now now, Effects& effects);
  Instant deadline() const;
  /// Fails all waiting callers with `why`.
  void end(const wire::rpc::Failure& why, Effects& effects);

  std::map<raft::ProposalId, Proposal> proposals;  // the duties' pending proposals
  std::set<raft::ServerId> left_behind;            // servers already logged as too old to read the log

 private:
  template <class... Each>
  Leadership(Server::Impl& server, std::tuple<Each...>*);

  Duties duties_;
  bool established_ = false;
};

}  // namespace core::server
