// Names the setting of a job that explains what a step showed. Each function is asked only about something that has
// happened.
#pragma once

#include <cstdint>
#include <string>

#include "simulator/tools/try/step.hpp"

namespace simulator::trial {

struct Blame {
  std::string code{};    // for programs: "count_one"; empty if nothing is blamed
  std::string cause{};   // "count = 1"
  std::string remedy{};  // "set count = 2"; may be empty
};

/// One group in one step.
struct Evidence {
  const core::model::Job& job;
  const core::model::TaskGroup& group;
  const Step& step;
  const StepRecord& record;

  const GroupRecord& measured() const { return record.groups.at(group.name); }
  std::int64_t serving_before() const { return record.before.count(group.name, &Instance::serves); }
  std::int64_t serving_after() const { return record.after.count(group.name, &Instance::serves); }
  /// How many instances ran on the node that was drained or lost.
  std::int64_t on_the_node() const;
  /// Returns the allocation as it was before the step; null if it is new.
  const core::model::Allocation* before(const std::string& alloc_id) const;
  /// The reason for the last restart of a task during the step; empty if none restarted.
  std::string restart_reason() const;
};

/// Why no instance served for a while.
Blame blame_for_outage(const Evidence& evidence);
/// Why fewer instances than wanted serve, or have completed, at the end of the step.
Blame blame_for_shortfall(const Evidence& evidence);
/// Why a replacement started without the data of the instance before it; nothing is blamed if none did.
Blame blame_for_lost_data(const Evidence& evidence);

/// Removes a remedy that would give a group with state a second instance or another node.
Blame without_harm(Blame blame, const core::model::TaskGroup& group);

}  // namespace simulator::trial
