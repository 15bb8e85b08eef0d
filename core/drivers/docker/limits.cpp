// Sets a container's resource limits and capabilities.
#include <algorithm>

#include <fmt/format.h>

#include "core/drivers/docker/creation.hpp"
#include "core/drivers/engine/capabilities.hpp"

namespace core::drivers::docker {
namespace {

namespace json = boost::json;

constexpr std::int64_t mib = 1024 * 1024;
constexpr std::int64_t longest_period = 1'000'000;

std::string set_memory(Parts& parts) {
  const world::TaskLimits& limits = parts.order.limits;
  const std::int64_t hard = std::max(parts.config.memory_hard_limit, limits.memory_max_mb);
  const bool unlimited = limits.memory_max_mb < 0;
  if (!unlimited && hard > 0 && limits.memory_mb > hard)
    return fmt::format("task memory requirements exceed driver hard limit of {} MB", parts.config.memory_hard_limit);
  const std::int64_t memory = unlimited ? 0 : (hard > 0 ? hard : limits.memory_mb) * mib;
  json::object& host = parts.host_config;
  host["Memory"] = memory;
  host["MemoryReservation"] = unlimited || hard > 0 ? limits.memory_mb * mib : 0;
  host["MemorySwap"] = memory;                             // the limit covers memory plus swap, so this disables swap
  if (parts.host.cgroup_v1) host["MemorySwappiness"] = 0;  // cgroups v2 does not support swappiness
  return "";
}

}  // namespace

std::string add_limits(Parts& parts) {
  if (std::string why = set_memory(parts); !why.empty()) return why;
  const TaskConfig& config = parts.config;
  json::object& host = parts.host_config;
  host["CpuShares"] = engine::cpu_shares(parts.order, parts.host);
  host["CpusetCpus"] = engine::cores_of(parts.order.limits);
  if (config.cpu_hard_limit) {
    if (config.cpu_cfs_period < 0 || config.cpu_cfs_period > longest_period) return "invalid value for cpu_cfs_period";
    const std::int64_t period = config.cpu_cfs_period == 0 ? 100'000 : config.cpu_cfs_period;
    host["CpuPeriod"] = period;
    host["CpuQuota"] = engine::cpu_quota(parts.order, parts.host, period);
  }
  const std::int64_t max_pids = parts.plugin.pids_limit;
  if (config.pids_limit > 0 && max_pids > 0 && config.pids_limit > max_pids)
    return fmt::format("pids_limit cannot be greater than nomad plugin config pids_limit: {}", max_pids);
  host["PidsLimit"] = config.pids_limit > 0 ? config.pids_limit : max_pids > 0 ? max_pids : -1;
  return "";
}

std::string add_capabilities(Parts& parts) {
  const auto capabilities = engine::capabilities_of(parts.config.cap_add, parts.config.cap_drop,
                                                    parts.plugin.allow_caps.value_or(engine::usual_capabilities()));
  if (!capabilities) return capabilities.error();
  parts.host_config["CapAdd"] = as_list(capabilities->added);
  parts.host_config["CapDrop"] = as_list(capabilities->dropped);
  return "";
}

}  // namespace core::drivers::docker
