// Builds the container create request from a TaskOrder. Rejects settings that are invalid or that the plugin
// configuration forbids, with Nomad's error messages.
#pragma once

#include <expected>
#include <string>

#include <boost/json/object.hpp>

#include "core/drivers/docker/config.hpp"
#include "core/drivers/engine/binds.hpp"
#include "core/drivers/engine/creation.hpp"

namespace core::drivers::docker {

using engine::as_list;
using engine::as_object;
using engine::Creation;
using engine::HostFacts;

/// NVIDIA's device plugin reserves GPUs only through this variable. NVIDIA's container runtime reads it, and adds the
/// device nodes and libraries.
inline bool needs_gpu_runtime(const TaskOrder& order) { return order.device_env.contains("NVIDIA_VISIBLE_DEVICES"); }

/// Returns the configuration of the container that holds a network namespace.
boost::json::object network_holder(const NetworkOrder& order);

std::expected<Creation, std::string> make_creation(const TaskOrder& order, const TaskConfig& config,
                                                   const PluginConfig& plugin, const HostFacts& host);

// The inputs and outputs of the add_* functions below. Each function builds one part of the container configuration and
// returns an error, or "" on success.

struct Parts {
  const TaskOrder& order;
  const TaskConfig& config;
  const PluginConfig& plugin;
  const HostFacts& host;
  Creation& creation;
  boost::json::object& host_config;
  engine::HostPaths paths;
};
std::string add_binds(Parts& parts);
std::string add_mounts(Parts& parts);
std::string add_ports(Parts& parts);
std::string add_limits(Parts& parts);
std::string add_capabilities(Parts& parts);

void publish(boost::json::object& body, boost::json::object& host_config, const engine::PublishedPort& port);

}  // namespace core::drivers::docker
