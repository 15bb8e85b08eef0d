// The leader's handling of CSI volume claims. It grants a claim and asks the controller to attach the volume. After the
// allocation ends, it waits for the node to unmount the volume, asks the controller to detach it, and releases the
// claim.
//
// The next step depends only on the state, so a new leader resumes where the old one stopped.
// Invariant: only one step runs at a time per volume and node, so a detach is never reordered with a later attach.
#pragma once

#include <map>

#include "core/server/leader/reconciler.hpp"
#include "core/wire/rpc/volume_call.hpp"

namespace core::server {

/// Whether the node has reported the claim's allocation as terminal, or will never report on it again.
bool is_claim_over(const state::State& state, const model::CsiClaim& claim);

/// A key is a volume's row key, a zero byte and a node's ID.
class CsiClaims : public Reconciler {
 public:
  explicit CsiClaims(Leader& leader) : Reconciler(leader, {.gathering = {}, .retry = {100ms, 30s}}) {}

  using Hooks = parts::Hooks<wire::rpc::CsiClaimWanted>;
  void serve(Now now, const Caller& caller, const wire::rpc::CsiClaimWanted& body, Effects& effects);
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;

 private:
  struct OpenUnmount {
    std::string node_id;
    Decision::Resume resume;
  };

  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;

  Decision attach(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim) const;
  Decision unmount(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim);
  Decision detach(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim) const;
  /// Makes the volume call, and commits `change` if the call succeeds.
  Decision call_then_commit(const wire::rpc::VolumeCall& call, const state::ChangeCsiClaim& change) const;
  Decision failed(const state::ChangeCsiClaim& change, const std::string& error) const;

  std::map<std::uint64_t, OpenUnmount> unmounts_;  // by number; at most one for each key
  std::uint64_t last_unmount_ = 0;
};

}  // namespace core::server
