// Where a group may run, and whether it has room there. Both answer only what they are sure of: a constraint or a
// resource that they do not know leaves the question open.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "simulator/promises/promise.hpp"

namespace simulator::promises {

/// Of "${meta.rack}" and the like. Nothing: the node does not have it.
std::optional<std::string> value_of(const std::string& target, const model::Node& node);
/// Nothing: open.
std::optional<bool> holds(const model::Constraint& constraint, const model::Node& node);
/// By datacenter, node pool, drivers and constraints, without `distinct_hosts` and `distinct_property`. Nothing: open.
std::optional<bool> may_run_on(const model::Job& job, const model::TaskGroup& group, const model::Node& node);
/// Whether the group or its job has `distinct_hosts` or `distinct_property`.
bool wants_distinct(const model::Job& job, const model::TaskGroup& group);
/// Whether one more on the node would break one of these, beside those of `others`, which are allocations of the group.
bool breaks_distinct(const State& state, const model::Job& job, const model::TaskGroup& group, const model::Node& node,
                     const Allocs& others);

/// In MB: the most that the group's tasks need at one time.
std::int64_t memory_of(const model::TaskGroup& group);
/// What allocations may use of it.
std::int64_t memory_of(const model::Node& node);
bool share_static_port(const model::TaskGroup& one, const model::TaskGroup& other);

/// The node certainly takes one more of the group, even if all that is stopping there holds its resources.
bool has_room(const State& state, const model::Job& job, const model::TaskGroup& group, const model::Node& node);

/// Adds the debt unless an evaluation waits for room and there may be none. `older` may be placed in place of the
/// group's own version.
void owe_placement(const Moment& moment, const Group& group, const model::Job* older, const std::string& what,
                   Debts& debts);

}  // namespace simulator::promises
