// Network setup for a group with a transparent proxy. The client configures the `consul-cni` plugin, which adds the
// rules that redirect all traffic in the namespace through the proxy.
#pragma once

#include <string>

#include "core/client/network/alloc_network.hpp"
#include "core/client/task/task_env.hpp"

namespace core::client {

inline constexpr const char* consul_cni_plugin = "consul-cni";
/// The CNI argument with the plugin's settings, a JSON object. Its `NetNS` is set for each call.
inline constexpr const char* consul_cni_argument = "CONSUL_IPTABLES_CONFIG";

/// True if the group uses Consul DNS and Consul has not reported its DNS address yet.
bool waits_for_consul_dns(const model::TaskGroup& group, const model::Node& node);
/// Adds the transparent proxy settings to `plan`, if the group has such a proxy. In bridge mode the `consul-cni` plugin
/// is appended automatically; a custom CNI network must list the plugin itself.
void add_transparent_proxy(const TaskPlace& place, AllocNetwork::Plan& plan);

}  // namespace core::client
