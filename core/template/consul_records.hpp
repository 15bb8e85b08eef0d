// Converts Consul API responses to template values with the same fields and field order as in consul-template.
#pragma once

#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/template/value.hpp"

namespace core::templates {

namespace types {
inline constexpr Type health_service{Type::Kind::record, "*dependency.HealthService"};
inline constexpr Type health_services{Type::Kind::list, "[]*dependency.HealthService", &health_service};
inline constexpr Type service_address{Type::Kind::record, "api.ServiceAddress"};
inline constexpr Type health_check{Type::Kind::record, "*api.HealthCheck"};
inline constexpr Type health_checks{Type::Kind::list, "api.HealthChecks", &health_check};
}  // namespace types

/// Returns the worst status in a health_checks value, or "" if any check has an unknown status.
std::string aggregated_status(const Value& checks);

/// Returns the key's value, or nil if the key does not exist.
Value consul_key(const boost::json::value& answer);
/// Returns the pairs with keys relative to `prefix`, excluding folders. Without `is_recursive`, returns only direct
/// children.
Value consul_pairs(const boost::json::value& answer, const std::string& prefix, bool is_recursive);
/// Returns the instances whose health is in `filters`. With `sorts`, orders them by node and ID instead of by
/// proximity.
Value consul_instances(const boost::json::value& answer, const std::vector<std::string>& filters, bool sorts);
Value consul_nodes(const boost::json::value& answer, bool sorts);
Value consul_node(const boost::json::value& answer);
Value consul_node_name(const boost::json::value& answer);
Value consul_services(const boost::json::value& answer);
Value consul_datacenters(const boost::json::value& answer);
Value consul_roots(const boost::json::value& answer);
Value consul_leaf(const boost::json::value& answer);
Value consul_peerings(const boost::json::value& answer);
Value consul_partitions(const boost::json::value& answer);
Value consul_exports(const boost::json::value& answer);
Value consul_imports(const boost::json::value& answer);

}  // namespace core::templates
