// Namespaces isolate jobs from each other, and can restrict their drivers, network modes and node pools.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>

namespace core::model {

/// The drivers and network modes that jobs may use. An empty enabled list allows everything that is not disabled.
struct NamespaceCapabilities {
  std::vector<std::string> enabled_task_drivers;
  std::vector<std::string> disabled_task_drivers;
  std::vector<std::string> enabled_network_modes;
  std::vector<std::string> disabled_network_modes;
};
BOOST_DESCRIBE_STRUCT(NamespaceCapabilities, (),
                      (enabled_task_drivers, disabled_task_drivers, enabled_network_modes, disabled_network_modes))

/// The default node pool and the pools that jobs may use. The lists accept `*` wildcards.
struct NamespaceNodePools {
  std::string default_;
  std::vector<std::string> allowed;
  std::vector<std::string> denied;
};
BOOST_DESCRIBE_STRUCT(NamespaceNodePools, (), (default_, allowed, denied))

struct Namespace {
  std::string name;
  std::string description;
  std::string quota;
  std::optional<NamespaceCapabilities> capabilities;
  std::optional<NamespaceNodePools> node_pool_configuration;
  std::map<std::string, std::string> meta;
  // Extra workload identity claims. Required claims apply to all tasks, optional claims only if the job requests them.
  std::map<std::string, std::string> required_extra_claims;
  std::map<std::string, std::string> optional_extra_claims;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(Namespace, (),
                      (name, description, quota, capabilities, node_pool_configuration, meta, required_extra_claims,
                       optional_extra_claims, create_index, modify_index))

/// The namespace of jobs that do not specify one.
inline constexpr std::string_view default_namespace = "default";

}  // namespace core::model
