// Creates the evaluations that the state calls for and that no write has brought.
//
// A write that Nomad answers or shows with an evaluation carries that evaluation itself (evaluations.hpp). But those
// are chosen before the write is applied, so another write can overtake them. This duty evaluates a job if none of its
// evaluations has seen:
//
// - an allocation on a node that is gone or silent, which must become lost or unknown;
// - the end of a sysbatch allocation's `lost_after`;
// - a node that could run a system or sysbatch job and lacks it, or has closed after it failed there in a deployment;
// - a change of an allocation or its node, if the job has stand-ins (scheduler/scale_in.hpp).
#pragma once

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// Its keys are those of jobs.
class OwedEvaluations : public Reconciler {
 public:
  explicit OwedEvaluations(Leader& leader) : Reconciler(leader, {}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;
};

}  // namespace core::server
