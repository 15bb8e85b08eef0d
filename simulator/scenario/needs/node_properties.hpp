// Finds values for the properties of nodes that meet a set of constraints. Values are guessed from the constraints, and
// the scheduler's own code checks each guess.
#pragma once

#include <cstddef>
#include <expected>
#include <map>
#include <string>
#include <vector>

#include "core/model/node.hpp"
#include "core/model/resources.hpp"

namespace simulator::trial {

inline constexpr const char* name_target = "${node.unique.name}";
inline constexpr const char* address_target = "${attr.unique.network.ip-address}";
inline constexpr const char* datacenter_target = "${node.datacenter}";
inline constexpr const char* class_target = "${node.class}";
inline constexpr const char* pool_target = "${node.pool}";

/// What one node has that an ordinary simulated client does not, by target: {"${meta.rack}": "r1"}.
using NodeProperties = std::map<std::string, std::string>;

struct NodeDemand {
  std::vector<core::model::Constraint> constraints{};  // without distinct_hosts and distinct_property
  /// The targets that should differ between nodes, each with the values that the job names, if any.
  std::map<std::string, std::vector<std::string>> varied{};
  std::vector<std::string> datacenters{};  // patterns
};

/// Returns `count` nodes, or fewer if the constraints allow fewer names or addresses. `ordinary` is a client for which
/// nothing was set. The error lists the constraints that no node can meet.
std::expected<std::vector<NodeProperties>, std::string> fitting_nodes(const NodeDemand& demand, std::size_t count,
                                                                      const core::model::Node& ordinary);

/// Returns values for `target` that may meet the constraints, more of them for a larger `count`. The caller checks
/// them.
std::vector<std::string> guessed_values(const std::vector<core::model::Constraint>& constraints,
                                        const std::string& target, const core::model::Node& node, std::size_t count);

/// Returns "rack" for ("${meta.rack}", "meta"), or "" if the target is of another kind.
std::string key_in(const std::string& target, std::string_view kind);

/// Sets the property that `target` names.
void set_property(core::model::Node& node, const std::string& target, const std::string& value);

}  // namespace simulator::trial
