// The leader's node drainer. Services migrate at the rate of their `migrate` blocks when there is room elsewhere, batch
// jobs may run until the deadline, and system jobs and CSI plugins stop last. A drain completes when the tasks have
// exited, or at its deadline if the node is unreachable.
#pragma once

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// A job's key marks its allocations for migration, and a node's ID completes its drain.
class Drains : public Reconciler {
 public:
  explicit Drains(Leader& leader) : Reconciler(leader, {}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;

  Decision decide_node(Now now, const std::string& id) const;
  Decision decide_job(Now now, const std::string& key) const;
};

}  // namespace core::server
