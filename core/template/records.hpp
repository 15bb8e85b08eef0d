// Builds the values that a Source returns for Nomad services and variables, with the fields and methods that templates
// expect.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/template/value.hpp"

namespace core::templates {

struct ServiceInstance {
  std::string id, name, node, address;
  std::int64_t port = 0;
  std::string datacenter;
  std::vector<std::string> tags;
  std::string job_id, alloc_id;
};
/// Builds the value of a nomad_service dependency: a list of instances with `.Address`, `.Port`, `.Tags` and other
/// fields, as used in `range nomadService "web"`.
Value service_instances(std::vector<ServiceInstance> instances);

struct ServiceName {
  std::string name;
  std::vector<std::string> tags;
};
/// Builds the value of a nomad_services dependency: a list of services with the fields `.Name` and `.Tags`.
Value service_names(std::vector<ServiceName> services);

struct VariableMetadata {
  std::string name_space, path;
  std::uint64_t create_index = 0, modify_index = 0;
  WallTime create_time, modify_time;
};
/// Builds the value of a nomad_variables dependency: a list of variables, each of which prints as its path.
Value variable_list(const std::vector<VariableMetadata>& variables);
/// Builds the value of a nomad_variable dependency: a map from name to item, where each item prints as its value. The
/// map has the methods `.Keys`, `.Values`, `.Tuples`, `.Metadata` and `.Parent`.
Value variable_items(const VariableMetadata& metadata, const std::map<std::string, std::string>& items);
/// Returns the value used for a missing variable item. Like any struct, it is true in an `if` condition.
Value empty_variable_item();
/// For the error of a value that is not a string: the remedy if it is an item of a variable, and otherwise "".
std::string_view item_hint(const Value& value);

/// Returns the sorted tags, with a `Contains` method.
Value service_tags(std::vector<std::string> tags);

namespace types {
inline constexpr Type tags{Type::Kind::list, "dependency.ServiceTags", &text};
inline constexpr Type service{Type::Kind::record, "*dependency.NomadService"};
inline constexpr Type services{Type::Kind::list, "[]*dependency.NomadService", &service};
inline constexpr Type service_name{Type::Kind::record, "*dependency.NomadServicesSnippet"};
inline constexpr Type service_names{Type::Kind::list, "[]*dependency.NomadServicesSnippet", &service_name};
inline constexpr Type variable_metadata{Type::Kind::record, "*dependency.NomadVarMeta"};
inline constexpr Type variable_list{Type::Kind::list, "[]*dependency.NomadVarMeta", &variable_metadata};
inline constexpr Type variable{Type::Kind::record, "*dependency.NomadVariable"};
inline constexpr Type variable_item{Type::Kind::record, "dependency.NomadVarItem"};
inline constexpr Type variable_items{Type::Kind::map, "dependency.NomadVarItems", &variable_item, &text};
inline constexpr Type tuple{Type::Kind::record, "struct { K string; V string }"};
inline constexpr Type tuples{Type::Kind::list, "[]struct { K string; V string }", &tuple};
inline constexpr Type nano_time{Type::Kind::record, "dependency.nanoTime"};
/// A Consul KV pair, with `Key` and `Value`.
inline constexpr Type pair{Type::Kind::record, "*dependency.KeyPair"};
inline constexpr Type pairs{Type::Kind::list, "[]*dependency.KeyPair", &pair};
}  // namespace types

}  // namespace core::templates
