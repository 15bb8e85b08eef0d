// Watches open handovers (core/scheduler/handovers.hpp). It evaluates the job when a replacement is ready, so that the
// scheduler stops the old allocation. If a migration's replacement is unhealthy and no drain needs the node, it cancels
// the migration, because no deadline would end it. All other events that close a handover cause an evaluation already.
#pragma once

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// Its keys are those of jobs.
class HandoverWatch : public Reconciler {
 public:
  explicit HandoverWatch(Leader& leader) : Reconciler(leader, {}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;
};

}  // namespace core::server
