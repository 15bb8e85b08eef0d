// Keeps the gossip keyring in the state of a managed cluster: it stores the one that the servers use if the state has
// none, and replaces one that a removed server knows.
//
// A new key enters the log only after the removal is applied. By then this leader refuses that server's connections.
#pragma once

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// It has one key.
class GossipKeyring : public Reconciler {
 public:
  explicit GossipKeyring(Leader& leader) : Reconciler(leader, {}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;
};

}  // namespace core::server
