// In a managed cluster, stores the new addresses of a server that has moved, with a certificate that names them.
//
// Credentials, /v1/cluster/ca and backups are made from those rows. An address is taken from gossip once Raft has
// it too, and the server has answered there.
#pragma once

#include <optional>

#include "core/server/leader/duty.hpp"

namespace core::server {

class LeaderRole;

class ServerAddresses : public Duty {
 public:
  explicit ServerAddresses(LeaderRole& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override { reconcile(now, effects); }
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return retry_at_; }

  /// Call when the gossip members or the Raft peers have changed.
  void reconcile(Now now, Effects& effects);

 private:
  bool has_answered(Now now, const raft::ServerId& id) const;
  std::optional<model::ClusterMember> next_moved(Now now, const model::ClusterTrust& trust);

  LeaderRole& leader_;
  bool is_proposing_ = false;
  Instant retry_at_ = Instant::never();
};

}  // namespace core::server
