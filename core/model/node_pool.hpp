// A node pool is a named set of a region's clients. Each job runs in one pool.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <boost/describe/class.hpp>
#include <vector>

#include "core/describe/type.hpp"

namespace core::model {

/// Per-pool overrides of the region's scheduler configuration.
struct NodePoolSchedulerConfig {
  std::string scheduler_algorithm;  // if empty, the region's setting applies
  std::optional<bool> memory_oversubscription_enabled;
};
BOOST_DESCRIBE_STRUCT(NodePoolSchedulerConfig, (), (scheduler_algorithm, memory_oversubscription_enabled))

struct FifoQueue {};
BOOST_DESCRIBE_STRUCT(FifoQueue, (), ())

struct TenantFairshare {
  std::string tenant_type;  // namespace, metadata
  std::string metadata_key;
  std::int32_t cpu_weight = 0;
  std::int32_t memory_weight = 0;
  std::vector<std::string> exclude_alloc_statuses;
};
BOOST_DESCRIBE_STRUCT(TenantFairshare, (),
                      (tenant_type, metadata_key, cpu_weight, memory_weight, exclude_alloc_statuses))

struct QueueAge {
  std::int32_t weight = 0;
  Duration max{};
};
BOOST_DESCRIBE_STRUCT(QueueAge, (), (weight, max))

struct QueueJobSize {
  std::int32_t cpu_weight = 0;
  std::int64_t cpu_max = 0;  // MHz
  std::int32_t memory_weight = 0;
  std::int64_t memory_max = 0;  // MB
};
BOOST_DESCRIBE_STRUCT(QueueJobSize, (), (cpu_weight, cpu_max, memory_weight, memory_max))

struct DynamicPriority {
  Duration calc_interval{};
  std::optional<TenantFairshare> tenant_fairshare;
  std::optional<QueueAge> age;
  std::optional<QueueJobSize> job_size;
};
BOOST_DESCRIBE_STRUCT(DynamicPriority, (), (calc_interval, tenant_fairshare, age, job_size))

/// Releases a pool's batch jobs one at a time. It has either `fifo` or `dynamic_priority`.
struct BatchQueueConfig {
  Duration constraint_timeout{};  // how long a job for which no node qualifies holds up the others; 0: for ever
  std::optional<FifoQueue> fifo;
  std::optional<DynamicPriority> dynamic_priority;
};
BOOST_DESCRIBE_STRUCT(BatchQueueConfig, (), (constraint_timeout, fifo, dynamic_priority))

struct NodePool {
  std::string name;
  std::string description;
  std::map<std::string, std::string> meta;
  std::optional<NodePoolSchedulerConfig> scheduler_configuration;
  Duration node_identity_ttl = std::chrono::hours(24);
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  std::optional<BatchQueueConfig> batch_queue_config{};  // level 5
};
BOOST_DESCRIBE_STRUCT(NodePool, (),
                      (name, description, meta, scheduler_configuration, node_identity_ttl, create_index, modify_index,
                       batch_queue_config))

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
  static constexpr std::array rules{JsonRule{"node_identity_ttl", "NodeIdentityTTL"},
                                    JsonRule{.field = "batch_queue_config", .omit_empty = true}};
};
template <>
struct JsonRules<model::TenantFairshare> {
  static constexpr std::array rules{JsonRule{"cpu_weight", "CpuWeight"}};
};
template <>
struct JsonRules<model::QueueJobSize> {
  static constexpr std::array rules{JsonRule{"cpu_weight", "CpuWeight"}, JsonRule{"cpu_max", "CpuMax"}};
};
}  // namespace core::describe
