// What became of the instances that a rehearsal began with.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/state/state.hpp"
#include "simulator/tools/rehearse/dependencies.hpp"
#include "simulator/tools/rehearse/outcome.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::rehearse {

using AllocRef = core::state::Ref<core::model::Allocation>;

inline GroupKey group_key_of(const core::model::Allocation& alloc) {
  return {alloc.namespace_, alloc.job_id, alloc.task_group};
}
inline GroupKey group_key_of(const GroupOutcome& group) { return {group.namespace_, group.job, group.group}; }
/// Returns the GroupOutcome::name() of the group.
std::string group_name_of(const GroupKey& key);

/// An original instance that does not run at the end, and has not completed its work.
struct Departure {
  enum class Cause { node_died, node_cut_off, drained, preempted, updated, failed, stopped };

  AllocRef alloc;
  std::string node;
  Cause cause = Cause::stopped;
  bool node_is_dead = false;     // at the end
  AllocRef successor{};          // the newest allocation of the same instance; null for system jobs
  bool successor_works = false;  // it serves, or has completed its work
  AllocRef preemptor{};
};

struct Original {
  AllocRef alloc;  // as it was at the start
  NodeId host = 0;
  std::optional<Departure::Cause> host_outage{};  // set if the host died or was cut off at any time
};

/// `state` is the state at the end. Allocations that were created after `first_index` are new.
std::vector<Departure> departures_of(const std::vector<Original>& originals, const Cluster& cluster,
                                     const core::state::State& state, std::uint64_t first_index);

}  // namespace simulator::rehearse
