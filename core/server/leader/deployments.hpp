// The leader's deployment watcher. It starts the next batch when the previous one is healthy, auto-promotes canaries,
// and fails deployments that make no progress.
#pragma once

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// Its keys are those of jobs. A decision reads all allocations of its job, so one wake-up takes few.
class Deployments : public Reconciler {
 public:
  explicit Deployments(Leader& leader) : Reconciler(leader, {.keys_a_wake = 16}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;
};

}  // namespace core::server
