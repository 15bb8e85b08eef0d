// A node pool is a named set of a region's clients. Each job runs in one pool.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <boost/describe/class.hpp>

#include "core/describe/type.hpp"

namespace core::model {

/// Per-pool overrides of the region's scheduler configuration.
struct NodePoolSchedulerConfig {
  std::string scheduler_algorithm;  // if empty, the region's setting applies
  std::optional<bool> memory_oversubscription_enabled;
};
BOOST_DESCRIBE_STRUCT(NodePoolSchedulerConfig, (), (scheduler_algorithm, memory_oversubscription_enabled))

struct NodePool {
  std::string name;
  std::string description;
  std::map<std::string, std::string> meta;
  std::optional<NodePoolSchedulerConfig> scheduler_configuration;
  Duration node_identity_ttl = std::chrono::hours(24);
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(NodePool, (),
                      (name, description, meta, scheduler_configuration, node_identity_ttl, create_index, modify_index))

/// The pool of nodes and jobs that do not specify one.
inline constexpr std::string_view default_pool = "default";
/// The built-in pool that contains every node.
inline constexpr std::string_view pool_of_all = "all";
inline bool is_built_in_pool(std::string_view name) { return name == default_pool || name == pool_of_all; }
/// Resolves a `node_pool` field. Empty means the default pool.
inline std::string_view pool_named(std::string_view field) { return field.empty() ? default_pool : field; }

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::NodePool> {
  static constexpr std::array rules{JsonRule{"node_identity_ttl", "NodeIdentityTTL"}};
};
}  // namespace core::describe
