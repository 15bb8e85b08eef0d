// What an engine is asked to create, and those parts of it that all container drivers make of a task's order alike.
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

/// Marks a container as Nomad's, and says whose.
inline constexpr std::string_view alloc_label = "com.hashicorp.nomad.alloc_id";
/// The allocation's folder on the host: tells this agent's containers from those of another on the same engine.
inline constexpr std::string_view folder_label = "com.hashicorp.nomad.alloc_dir";
/// On a container whose image was brought by the driver, and is its to remove.
inline constexpr std::string_view fetched_label = "com.hashicorp.nomad.image_fetched";
/// The driver that made a container. Those of the docker driver do not have it.
inline constexpr std::string_view driver_label = "com.hashicorp.nomad.driver";

/// What of the host bears on a container.
struct HostFacts {
  std::uint64_t cpu_mhz = 0;
  std::uint32_t cpu_cores = 1;
  bool cgroup_v1 = false;
  std::string all_cores{};  // "0-3"
  std::string boot_id{};
  bool has_systemd = false;
};
HostFacts facts_of(const world::HostFingerprinted& host);

struct Creation {
  boost::json::object body;             // in the driver's Dialect
  std::vector<world::GivenPath> paths;  // of the allocation's folder that the engine is to mount
  bool rootless = false;                // CallEngine::rootless
  std::vector<std::string> profiles;    // seccomp profiles: files whose text takes the place of their path
  /// What the container that has the group's network is made of, where the task joins one.
  std::optional<boost::json::object> group_network;
  bool network_is_held = false;           // that container is there already, for tasks of other drivers, too
  std::vector<std::string> joined_tasks;  // of the same group, whose namespaces it shares
};

/// A group's network belongs to a container of its own that does nothing: its key has no task.
std::string container_name(const world::TaskKey& key);

/// Puts the text of a seccomp profile where its path stands in a body of Docker's.
void insert_profile(boost::json::object& body, const std::string& path, const std::string& profile);

using PortMap = std::map<std::string, std::int32_t>;

/// The job's `own` labels, those by which the driver knows its containers, and the plugin's `extra_labels`.
boost::json::object labels_of(const TaskOrder& order, const Pairs& own, const Words& extra);
Pairs environment_of(const TaskOrder& order, const PortMap& port_map);

/// The host's `port` leads to the container's `to`, TCP and UDP: a job does not say which it is.
struct PublishedPort {
  std::string host_ip;
  std::int32_t port = 0;
  std::int32_t to = 0;
};
PublishedPort published(const model::AllocatedPort& port);
/// Of the job's `ports` and `port_map`. `shares_network`: the group's ports lead into a network that it joins.
std::expected<std::vector<PublishedPort>, std::string> published_ports(const TaskOrder& order, const Words& labels,
                                                                       const PortMap& port_map, bool shares_network);

/// Its own cores, or the shared ones. Empty: all.
const std::string& cores_of(const world::TaskLimits& limits);
/// TaskStop::timeout in whole seconds, rounded up.
std::int64_t stop_seconds(const TaskOrder& order);
std::int64_t cpu_shares(const TaskOrder& order, const HostFacts& host);
/// The microseconds of each `period` that the task may compute.
std::int64_t cpu_quota(const TaskOrder& order, const HostFacts& host, std::int64_t period);

struct Ulimit {
  std::int64_t soft = 0;
  std::int64_t hard = 0;
};
/// "1024" or "1024:2048"
std::expected<Ulimit, std::string> parse_ulimit(std::string_view name, std::string_view written);

bool is_address(const std::string& text);
/// Whether the client mounts a file there, such as "/etc/hosts". That file then holds all that the job says.
bool is_mounted(const TaskOrder& order, std::string_view target);

boost::json::object as_object(const Pairs& pairs);
boost::json::array as_list(const Words& words);

}  // namespace core::drivers::engine
