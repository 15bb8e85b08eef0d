// What the host told, as the node that registers (client-internals.md §1, §2).
#pragma once

#include <map>
#include <string>

#include "core/base/time.hpp"
#include "core/client/client.hpp"
#include "core/drivers/driver.hpp"

namespace core::client {

/// The metadata that a node begins with.
std::map<std::string, std::string> configured_metadata(const Config& config);
/// The node, `initializing`, with the cluster's view of its machine.
model::Node make_node(const Config& config, std::string id, std::string secret_id,
                      const world::HostFingerprinted& host);

/// Replaces the node's processors, memory and host networks.
void set_hardware(model::Node& node, const Config& config, const world::HostFingerprinted& host);
/// Where no CNI plugins make networks of mode bridge, the node offers them if some driver does.
void set_group_networks(model::Node& node);
/// What a driver has told of itself, in the node's drivers, attributes and class.
void set_driver(model::Node& node, const drivers::Found& found, WallTime now);
/// What Consul's agent has told of itself (consul/self.hpp).
void set_consul(model::Node& node, const std::map<std::string, std::string>& attributes);
/// What else has told of itself: Vault.
void add_attributes(model::Node& node, const std::map<std::string, std::string>& attributes);
/// Would the servers place anything otherwise, or show something else, if they knew the newer one?
bool differs_for_servers(const model::Node& before, const model::Node& after);

/// "v1:…": equal for nodes that are alike to every feasibility check. Made of datacenter, class, pool, and those
/// attributes and meta that are not `unique.`.
std::string computed_class(const model::Node& node);

}  // namespace core::client
