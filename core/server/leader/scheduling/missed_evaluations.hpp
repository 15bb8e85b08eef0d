// The evaluations in a node command are chosen before the command is applied, so some can be missing. The leader
// creates them afterwards:
//
// - for system and sysbatch jobs registered while the node command was in flight,
// - for blocked system and sysbatch jobs, when a node they may be waiting for stops accepting allocations,
// - for jobs with allocations on a garbage-collected node, or placed while their node was going down or being purged.
//
// It also evaluates a group with stand-ins (scheduler/scale_in.hpp) when one of its instances starts or ceases to
// serve.
#pragma once

#include <string>
#include <vector>

#include "core/server/leader/duty.hpp"

namespace core::server {

class MissedEvaluations : public Duty {
 public:
  explicit MissedEvaluations(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;

 private:
  void node_changed(Now now, const std::string& node_id, const std::vector<model::Evaluation>& chosen,
                    WallTime chosen_at, bool was_closed, Effects& effects);
  void evaluate_orphans(Now now, const std::vector<state::Ref<model::Allocation>>& allocs, Effects& effects);

  Leader& leader_;
  WallTime last_registration_;  // when a system or sysbatch job was last registered
};

}  // namespace core::server
