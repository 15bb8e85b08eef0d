// Paces the restarts that templates with `max_parallel` cause.
//
// A task asks for a turn in its TaskState, and the leader answers in the allocation's DesiredTransition. Both are
// stored, so a roll survives agent restarts and leader changes. This duty follows the jobs that have such requests or
// answers; restart_turns.hpp decides for each of their groups.
#pragma once

#include "core/server/leader/reconciler.hpp"
#include "core/server/leader/restart_turns.hpp"

namespace core::server {

/// Its keys are those of jobs.
class RollingRestarts : public Reconciler {
 public:
  explicit RollingRestarts(Leader& leader) : Reconciler(leader, {}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;
};

}  // namespace core::server
