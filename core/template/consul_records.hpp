// Answers of Consul's HTTP API as the values that consul-template's functions give: the same fields, in the same order.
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

/// The worst status among a value of the type health_checks; empty if one of them has an unknown status.
std::string aggregated_status(const Value& checks);

/// Its text; nil where there is no such key.
Value consul_key(const boost::json::value& answer);
/// Named from `prefix` on, without folders. Not `is_recursive`: only those directly below it.
Value consul_pairs(const boost::json::value& answer, const std::string& prefix, bool is_recursive);
/// Those whose health is among `filters`. `sorts`: by node and ID, and not in Consul's order of nearness.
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
