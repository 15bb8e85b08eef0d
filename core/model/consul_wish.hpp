// Groups with Consul services are placed on clients that have Consul, if there are any.
#pragma once

#include <string_view>

#include "core/model/resources.hpp"

namespace core::model {

// Nomad's implicit constraint, which is added to jobs on registration.
inline constexpr std::string_view consul_target = "${attr.consul.version}";
inline constexpr std::string_view consul_operand = "semver";
inline constexpr std::string_view consul_versions = ">= 1.7.0";
inline constexpr const char* consul_attribute = "consul.version";

/// Whether this is the implicit Consul constraint. It is enforced only if some client meets it, so that jobs keep
/// running in clusters without Consul.
inline bool is_wish_for_consul(const Constraint& constraint) {
  return constraint.l_target == consul_target && constraint.operand == consul_operand &&
         constraint.r_target == consul_versions;
}

}  // namespace core::model
