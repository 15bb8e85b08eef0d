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

/// Returns the worst status in a list of health checks, or "" if any check has an unknown status.
std::string aggregated_status(const Value& checks);

/// Returns the key's value, or nil if the key does not exist.
Value consul_key(const boost::json::value& answer);
/// Returns the KV pairs with their keys made relative to `prefix`. Folders are omitted. If `is_recursive` is false,
/// returns only direct children.
Value consul_pairs(const boost::json::value& answer, const std::string& prefix, bool is_recursive);
/// Returns the service instances whose health status matches one of `filters`. If `sorts` is true, they are sorted by
/// node and ID. Otherwise they keep Consul's order.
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
