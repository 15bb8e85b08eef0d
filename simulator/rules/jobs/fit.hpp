// Decides which nodes a group may run on. The result is unknown if the job uses a setting that these rules do not
// model.
#pragma once

#include <optional>
#include <string>

#include "simulator/rules/jobs/promise.hpp"

namespace simulator::promises {

/// Resolves a target such as "${meta.rack}". Returns nullopt if the node does not have that property.
std::optional<std::string> value_of(const std::string& target, const model::Node& node);
/// Returns whether the node satisfies the constraint, or nullopt if this checker cannot evaluate the constraint.
std::optional<bool> holds(const model::Constraint& constraint, const model::Node& node);
/// Checks the datacenter, node pool, drivers, devices, host volumes, host networks and all constraints except the
/// `distinct` ones. Returns nullopt if the result is unknown.
std::optional<bool> may_run_on(const model::Job& job, const model::TaskGroup& group, const model::Node& node);
/// Whether the group or its job has `distinct_hosts` or `distinct_property`.
bool wants_distinct(const model::Job& job, const model::TaskGroup& group);
/// Whether another allocation on the node would violate a `distinct` constraint. `others` are the group's existing
/// allocations.
bool breaks_distinct(const State& state, const model::Job& job, const model::TaskGroup& group, const model::Node& node,
                     const Allocs& others);

/// Whether the group has a spread or an affinity.
bool prefers_nodes(const model::Job& job, const model::TaskGroup& group);

}  // namespace simulator::promises
