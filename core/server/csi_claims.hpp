// The leader grants claims on CSI volumes and moves each one on: it has the controller attach the volume, and once the
// allocation has ended it waits for the node to unmount it, has the controller detach it, and releases the claim.
//
// What is to be done next follows from the state alone, so a new leader goes on where the old one stopped.
// Invariant: one step at a time for a volume and a node, so that a detach never overtakes a later attach.
#pragma once

#include <map>
#include <string>
#include <utility>
#include "core/server/duty.hpp"
#include "core/wire/rpc/volume_call.hpp"

namespace core::server {

/// Whether the node has said that the claim's allocation has ended, or will never say so.
bool is_claim_over(const state::State& state, const model::CsiClaim& claim);

class CsiClaims {
 public:
  explicit CsiClaims(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects&) { look_at_all(now); }
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects&);
  void wake(Now now, Effects& effects);
  Instant deadline() const;

  void serve(Now now, const Caller& caller, const wire::rpc::CsiClaimWanted& body, Effects& effects);

 private:
  using Key = std::pair<std::string, std::string>;  // of the volume's row, and the node's ID
  struct Progress {
    Instant due{};  // never: a step is under way
    Duration backoff{};
    std::string error;  // of the last step
  };

  void look_at(Now now, const state::Ref<model::CsiVolume>& volume);
  void look_at_all(Now now);
  /// False: there is nothing to do.
  bool take_step(Now now, const Key& key, Effects& effects);
  void attach(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim, Effects& effects);
  void unmount(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim, Effects& effects);
  void detach(Now now, const model::CsiVolume& volume, const model::CsiClaim& claim, Effects& effects);
  /// Makes the call, and commits the change when it has succeeded.
  void call_then_commit(Now now, const wire::rpc::VolumeCall& call, state::ChangeCsiClaim change, Effects& effects);
  void commit(Now now, state::ChangeCsiClaim change, Effects& effects);
  void step_ended(Now now, const state::ChangeCsiClaim& change, const std::string& error, Effects& effects);

  Leader& leader_;
  std::map<Key, Progress> progress_;
};

}  // namespace core::server
