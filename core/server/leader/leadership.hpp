// Leader-only state. It exists from this server's election until it loses leadership. Proposal continuations are
// destroyed with it, so none can run later.
#pragma once

#include <algorithm>
#include <concepts>
#include <map>
#include <set>
#include <tuple>

#include "core/parts/parts.hpp"
#include "core/raft/event.hpp"
#include "core/server/archive/restoring.hpp"
#include "core/server/leader/certificates.hpp"
#include "core/server/leader/collection.hpp"
#include "core/server/leader/csi_claims.hpp"
#include "core/server/leader/deployments.hpp"
#include "core/server/leader/drains.hpp"
#include "core/server/leader/duty.hpp"
#include "core/server/leader/gates/gates.hpp"
#include "core/server/leader/handover_watch.hpp"
#include "core/server/leader/ingress/ingress.hpp"
#include "core/server/leader/keyring.hpp"
#include "core/server/leader/launches.hpp"
#include "core/server/leader/nodes.hpp"
#include "core/server/leader/one_off_jobs.hpp"
#include "core/server/leader/rebalancing.hpp"
#include "core/server/leader/replication.hpp"
#include "core/server/leader/rolling_restarts.hpp"
#include "core/server/leader/scheduling/owed_evaluations.hpp"
#include "core/server/leader/scheduling/scheduling.hpp"
#include "core/server/leader/server_addresses.hpp"
#include "core/server/leader/server_hints.hpp"
#include "core/server/leader/variable_locks.hpp"
#include "core/server/membership/gossip_keyring.hpp"
#include "core/server/membership/peer_set.hpp"

namespace core::server {

/// The outcome of a command that was applied at `index`.
Outcome outcome_of(std::uint64_t index, const state::Applied& result);
/// Replies to the proposal's callers and runs its continuation.
void settle(Now now, const Proposal& proposal, const Outcome& outcome, Effects& effects);

/// A duty has a serve() for exactly the RPCs that it lists in `Hooks`.
template <class One, class Body>
concept ValidServeHook = (parts::Lists<One, Body> == requires(One& duty, const Body& body, Effects& effects) {
  duty.serve(Now{}, Caller{}, body, effects);
});

/// Owns the duties and calls their hooks in list order.
template <class... Each>
class DutyList {
 public:
  using Duties = std::tuple<Each...>;

  explicit DutyList(std::derived_from<Leader> auto& leader) : duties_(leader) {}
  DutyList(const DutyList&) = delete;
  DutyList& operator=(const DutyList&) = delete;

  template <class One>
  One& get() {
    return duties_.template get<One>();
  }
  template <class One>
  const One& get() const {
    return duties_.template get<One>();
  }

  /// Whether all entries of earlier terms are applied and the duties have started.
  bool is_established() const { return established_; }
  void begin(Now now, Effects& effects) {
    established_ = true;
    (get<Each>().begin(now, effects), ...);
  }
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) {
    (get<Each>().applied(now, command, result, effects), ...);
  }
  bool computed(Now now, world::ComputeToken token, Effects& effects) {
    return (get<Each>().computed(now, token, effects) || ...);
  }
  // These two run for almost every event. The qualified names avoid virtual calls.
  void wake(Now now, Effects& effects) { (get<Each>().Each::wake(now, effects), ...); }
  Instant deadline() const {
    Instant next = Instant::never();
    ((next = std::min(next, get<Each>().Each::deadline())), ...);
    return next;
  }

  /// Passes an RPC to the duty that has a serve() for it. Returns false if there is none.
  bool serve(Now now, const Caller& caller, const wire::rpc::Body& body, Effects& effects) {
    return base::visit([&](const auto& one) { return (offer(get<Each>(), now, caller, one, effects) || ...); }, body);
  }

  /// Fails all waiting callers with `why`.
  void end(const wire::rpc::Failure& why, Effects& effects) {
    (get<Each>().end(why, effects), ...);
    for (const auto& [id, proposal] : proposals)
      for (const Caller& caller : proposal.owed) reply(caller, why, effects);
  }

  std::map<raft::ProposalId, Proposal> proposals;  // the duties' pending proposals

 private:
  template <class One, class Body>
  static bool offer(One& duty, const Now& now, const Caller& caller, const Body& body, Effects& effects) {
    static_assert(ValidServeHook<One, Body>, "serve() is misspelt, private, wrongly typed or missing from Hooks");
    if constexpr (parts::Lists<One, Body>) duty.serve(now, caller, body, effects);
    return parts::Lists<One, Body>;
  }

  parts::Parts<Each...> duties_;
  bool established_ = false;
};

using UnresponsiveNodes = Nodes;  // for programs of release 0.5.0

class Leadership
    : public DutyList<Restoring, Nodes, PeerSet, Drains, HandoverWatch, Deployments, Launches, Collection, Keyring,
                      Certificates, VariableLocks, Replication, CsiClaims, RollingRestarts, Rebalancing, Gates,
                      ServerAddresses, ServerHints, GossipKeyring, OneOffJobs, Ingress, Scheduling, OwedEvaluations> {
 public:
  using DutyList::DutyList;

  std::set<raft::ServerId> left_behind;  // servers already logged as too old to read the log
};

}  // namespace core::server
