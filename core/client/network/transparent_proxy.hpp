// The network of a group whose sidecar is a transparent proxy. The plugin `consul-cni` writes the rules in the
// namespace that send all traffic through the proxy; the client tells it which.
#pragma once

#include <string>

#include "core/client/network/alloc_network.hpp"
#include "core/client/task/task_env.hpp"

namespace core::client {

inline constexpr const char* consul_cni_plugin = "consul-cni";
/// The CNI argument with the plugin's settings, a JSON object. Its `NetNS` is set for each call.
inline constexpr const char* consul_cni_argument = "CONSUL_IPTABLES_CONFIG";

/// The group's names are to be resolved by Consul, which has not reported its address yet.
bool waits_for_consul_dns(const model::TaskGroup& group, const model::Node& node);
/// Does nothing for other groups. The plugin is appended to the bridge's; a network of the operator's has to name it.
void add_transparent_proxy(const TaskPlace& place, AllocNetwork::Plan& plan);

}  // namespace core::client
