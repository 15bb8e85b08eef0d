// The container create request, and the helpers that all container drivers use to build it.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/drivers/driver.hpp"
#include "core/drivers/engine/settings.hpp"
#include "core/world/engine.hpp"

namespace core::drivers::engine {

/// Marks a container as managed by Nomad and identifies its allocation.
inline constexpr std::string_view alloc_label = "com.hashicorp.nomad.alloc_id";
/// This label holds the allocation directory's path, which distinguishes this agent's containers from those of other
/// agents on the same engine.
inline constexpr std::string_view folder_label = "com.hashicorp.nomad.alloc_dir";
/// Set if the driver fetched the container's image and may garbage collect it.
inline constexpr std::string_view fetched_label = "com.hashicorp.nomad.image_fetched";
/// Names the driver that created a container. The docker driver does not set it.
inline constexpr std::string_view driver_label = "com.hashicorp.nomad.driver";

/// Host properties that affect a container's configuration.
struct HostFacts {
  std::uint64_t cpu_mhz = 0;
  std::uint32_t cpu_cores = 1;
  bool cgroup_v1 = false;
  std::string all_cores{};  // the cpuset of all cores, such as "0-3"
  std::string boot_id{};
  bool has_systemd = false;
  bool is_root = false;
  std::string architecture{};
};
HostFacts facts_of(const world::HostFingerprinted& host);

/// The source of a bind mount, which the engine silently creates as a directory if it is missing.
struct CreatedSource {
  std::string path;
  std::string written;  // as in the job
  std::string target;
  bool stays_empty = false;  // see model::event_detail::stays_empty
};

struct Creation {
  boost::json::object body;             // the request body, in the format of the driver's API
  std::vector<world::GivenPath> paths;  // paths in the allocation directory that the engine will mount
  bool rootless = false;                // see CallEngine::rootless
  std::vector<std::string> profiles;    // paths of seccomp profiles, to be replaced by their contents
  /// The configuration of the group's network container, if the task joins one.
  std::optional<boost::json::object> group_network;
  bool network_is_held = false;           // the network container exists and is shared with other drivers
  std::vector<std::string> joined_tasks;  // tasks in the group whose namespaces the container joins
  std::vector<CreatedSource> sources{};   // those that have yet to be tested
};

/// Returns the container name for a task. A key without a task name refers to the pause container that owns the group's
/// network.
std::string container_name(const world::TaskKey& key);

/// Replaces the path of a seccomp profile with its contents in a Docker create request.
void insert_profile(boost::json::object& body, const std::string& path, const std::string& profile);

using PortMap = std::map<std::string, std::int32_t>;

/// Combines the job's labels (`own`), the driver's tracking labels and the plugin's `extra_labels`.
boost::json::object labels_of(const TaskOrder& order, const Pairs& own, const Words& extra);
Pairs environment_of(const TaskOrder& order, const PortMap& port_map);

/// Maps the host's `port` to the container's `to` for both TCP and UDP, because jobs do not specify the protocol.
struct PublishedPort {
  std::string host_ip;
  std::int32_t port = 0;
  std::int32_t to = 0;
};
PublishedPort published(const model::AllocatedPort& port);
/// Resolves the job's `ports` and `port_map`. `shares_network` is true if the container joins a group network, which
/// already maps the group's ports.
std::expected<std::vector<PublishedPort>, std::string> published_ports(const TaskOrder& order, const Words& labels,
                                                                       const PortMap& port_map, bool shares_network);

/// Returns the task's reserved cores, or else the shared ones. Empty means all cores.
const std::string& cores_of(const world::TaskLimits& limits);
/// TaskStop::timeout in whole seconds, rounded up.
std::int64_t stop_seconds(const TaskOrder& order);
std::int64_t cpu_shares(const TaskOrder& order, const HostFacts& host);
/// Returns the task's CPU time per `period`, in microseconds.
std::int64_t cpu_quota(const TaskOrder& order, const HostFacts& host, std::int64_t period);

struct Ulimit {
  std::int64_t soft = 0;
  std::int64_t hard = 0;
};
/// Parses "1024" or "1024:2048".
std::expected<Ulimit, std::string> parse_ulimit(std::string_view name, std::string_view written);

bool is_address(const std::string& text);
/// True if the client mounts something at `target`. If it mounts /etc/hosts or /etc/resolv.conf, the generated file
/// already contains the job's settings.
bool is_mounted(const TaskOrder& order, std::string_view target);

boost::json::object as_object(const Pairs& pairs);
boost::json::array as_list(const Words& words);

}  // namespace core::drivers::engine
