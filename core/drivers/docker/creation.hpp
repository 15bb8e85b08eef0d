// From a task's order to what the engine is asked to create. Refuses what the job says wrongly and what the agent's
// configuration forbids, in Nomad's words.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "core/drivers/docker/config.hpp"
#include "core/drivers/driver.hpp"
#include "core/world/engine.hpp"

namespace core::drivers::docker {

/// Marks a container as Nomad's, and says whose.
inline constexpr std::string_view alloc_label = "com.hashicorp.nomad.alloc_id";

/// The allocation's folder on the host: tells this agent's containers from those of another on the same engine.
inline constexpr std::string_view folder_label = "com.hashicorp.nomad.alloc_dir";
/// On a container whose image was brought by the driver, and is its to remove.
inline constexpr std::string_view fetched_label = "com.hashicorp.nomad.image_fetched";

/// What of the host bears on a container.
struct HostFacts {
  std::uint64_t cpu_mhz = 0;
  std::uint32_t cpu_cores = 1;
  bool cgroup_v1 = false;
};

struct Creation {
  boost::json::object body;             // of POST /containers/create
  std::vector<world::GivenPath> paths;  // of the allocation's folder that the engine is to mount
  std::vector<std::string> profiles;    // seccomp profiles: files whose text takes the place of their path
  /// What the container that has the group's network is made of, where the task joins one.
  std::optional<boost::json::object> group_network;
  bool network_is_held = false;  // that container is there already, for tasks of other drivers, too
};

/// A group's network belongs to a container of its own that does nothing: its key has no task.
std::string container_name(const world::TaskKey& key);

/// Of the container that holds a network namespace.
boost::json::object network_holder(const NetworkOrder& order);

std::expected<Creation, std::string> make_creation(const TaskOrder& order, const TaskConfig& config,
                                                   const PluginConfig& plugin, const HostFacts& host);

/// Puts the text of a seccomp profile where its path stands.
void insert_profile(boost::json::object& body, const std::string& path, const std::string& profile);

// The parts of a container's configuration that have rules of their own. Each gives "" or why it is refused.

struct Parts {
  const TaskOrder& order;
  const TaskConfig& config;
  const PluginConfig& plugin;
  const HostFacts& host;
  Creation& creation;
  boost::json::object& host_config;
};
std::string add_binds(Parts& parts);
std::string add_mounts(Parts& parts);
std::string add_ports(Parts& parts);
std::string add_limits(Parts& parts);
std::string add_capabilities(Parts& parts);

/// The host's `port` leads to the container's `to`, TCP and UDP: a job does not say which it is.
void publish(boost::json::object& body, boost::json::object& host_config, const std::string& host_ip, std::int32_t port,
             std::int32_t to);

boost::json::object as_object(const Pairs& pairs);

/// "a/../b" and "./b" are "b"; an absolute path stays one.
std::string clean_path(std::string_view path);

}  // namespace core::drivers::docker
