// A command about a node brings its evaluations along, chosen before it was applied. The leader adds those that could
// not be chosen then:
//
// - for system and sysbatch jobs that were registered while the node's command was under way,
// - for those that wait for room, when a node stops taking allocations: it may be the one that they wait for,
// - for jobs with allocations on a node that has been collected, so that these become lost.
#pragma once

#include <string>
#include <vector>

#include "core/server/duty.hpp"

namespace core::server {

class MissedEvaluations {
 public:
  explicit MissedEvaluations(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects);
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects);

 private:
  void node_changed(Now now, const std::string& node_id, const std::vector<model::Evaluation>& chosen,
                    WallTime chosen_at, bool was_closed, Effects& effects);
  void evaluate_orphans(Now now, const std::vector<state::Ref<model::Allocation>>& allocs, Effects& effects);

  Leader& leader_;
  WallTime last_registration_;  // when that of a system or sysbatch job was applied
};

}  // namespace core::server
