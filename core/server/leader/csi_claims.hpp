// The leader's handling of CSI volume claims. It grants a claim and asks the controller to attach the volume. After the
// allocation ends, it waits for the node to unmount the volume, asks the controller to detach it, and releases the
// claim.
//
// The next step depends only on the state, so a new leader resumes where the old one stopped.
// Invariant: only one step runs at a time per volume and node, so a detach is never reordered with a later attach.
#pragma once

#include <map>
#include <string>
#include <utility>
#include "core/server/leader/duty.hpp"
#include "core/wire/rpc/volume_call.hpp"

namespace core::server {

/// Whether the node has reported the claim's allocation as terminal, or will never report on it again.
bool is_claim_over(const state::State& state, const model::CsiClaim& claim);

class CsiClaims : public Duty {
 public:
  explicit CsiClaims(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects&) override { look_at_all(now); }
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects&) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override;

  using Hooks = parts::Hooks<wire::rpc::CsiClaimWanted>;
  void serve(Now now, const Caller& caller, const wire::rpc::CsiClaimWanted& body, Effects& effects);

 private:
  using Key = std::pair<std::string, std::string>;  // the volume's row key and the node ID
  struct Progress {
    Instant due{};  // never() while a step is running
    Duration backoff{};
    std::string error;  // the last step's error
  };

  void look_at(Now now, const state::Ref<model::CsiVolume>& volume);
  void look_at_all(Now now);
  /// Starts the next attach, unmount or detach step for a volume and node. Returns false if there is nothing to do.
  bool take_step(Now now, const Key& key, Effects& effects);
  void attach(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim, Effects& effects);
  void unmount(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim, Effects& effects);
  void detach(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim, Effects& effects);
  /// Makes the volume call, and commits `change` if the call succeeds.
  void call_then_commit(Now now, const wire::rpc::VolumeCall& call, state::ChangeCsiClaim change, Effects& effects);
  void commit(Now now, state::ChangeCsiClaim change, Effects& effects);
  void step_ended(Now now, const state::ChangeCsiClaim& change, const std::string& error, Effects& effects);

  Leader& leader_;
  std::map<Key, Progress> progress_;
};

}  // namespace core::server
