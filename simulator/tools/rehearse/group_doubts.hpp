// The reasons why a group may fare worse in the real cluster than in a run of its copy.
#pragma once

#include <map>
#include <vector>

#include "simulator/tools/rehearse/departures.hpp"
#include "simulator/tools/rehearse/plot.hpp"
#include "simulator/tools/rehearse/task_script.hpp"

namespace simulator::rehearse {

/// What a run leaves behind beside its Outcome.
struct RunFacts {
  const std::vector<Departure>& departures;
  const std::map<GroupKey, UsedTimes>& times;  // of the groups that started or restarted a task
  Duration later_detection{};                  // how much later the servers might have noticed a lost node
  bool variables_changed = false;
  const core::state::State* state = nullptr;  // at the end
};

/// Adds doubts with their scopes, and assumptions. `outcome` must still contain all groups, and its expectations must
/// have been judged.
void add_group_doubts(const Replica& replica, const Plot& plot, const RunFacts& facts, Outcome& outcome);

}  // namespace simulator::rehearse
