// Where a group may run. The answer is given only where it is sure: a setting that these rules do not know leaves the
// question open.
#pragma once

#include <optional>
#include <string>

#include "simulator/promises/promise.hpp"

namespace simulator::promises {

/// Of "${meta.rack}" and the like. Nothing: the node does not have it.
std::optional<std::string> value_of(const std::string& target, const model::Node& node);
/// Nothing: open.
std::optional<bool> holds(const model::Constraint& constraint, const model::Node& node);
/// By datacenter, node pool, drivers, host volumes and networks, and constraints other than the `distinct` ones.
/// Nothing: open.
std::optional<bool> may_run_on(const model::Job& job, const model::TaskGroup& group, const model::Node& node);
/// Whether the group or its job has `distinct_hosts` or `distinct_property`.
bool wants_distinct(const model::Job& job, const model::TaskGroup& group);
/// Whether one more on the node would break one of these, beside those of `others`, which are allocations of the group.
bool breaks_distinct(const State& state, const model::Job& job, const model::TaskGroup& group, const model::Node& node,
                     const Allocs& others);

}  // namespace simulator::promises
