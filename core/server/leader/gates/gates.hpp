// Moves waiting jobs through their gates (core/model/job_gate.hpp): dependencies, the parent's limit, the pool's queue.
//
// Each waiting job is in exactly one line (gate_lines.hpp), and each line is a key. A line has one proposal in flight
// at a time, so each decision sees all earlier admissions.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/server/leader/gates/gate_lines.hpp"
#include "core/server/leader/reconciler.hpp"

namespace core::server {

class Gates : public Reconciler {
 public:
  explicit Gates(Leader& leader)
      : Reconciler(leader, {.gathering = {}, .keys_a_wake = 256}), lines_(leader.config().jobs.time_zones.get()) {}

  void add_metrics(std::vector<base::Metric>& out) const;

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;

  GateLines lines_;
  std::set<std::string> stalled_lines_;  // those whose decision depends on the nodes
};

}  // namespace core::server
