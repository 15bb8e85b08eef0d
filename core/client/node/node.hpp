// Builds the node to register from the host fingerprint.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/base/time.hpp"
#include "core/client/client.hpp"
#include "core/drivers/driver.hpp"

namespace core::client {

/// Returns the node's initial metadata.
std::map<std::string, std::string> configured_metadata(const Config& config);
/// Builds a node with status `initializing` from the configuration and the host fingerprint.
model::Node make_node(const Config& config, std::string id, std::string secret_id,
                      const world::HostFingerprinted& host);

/// Replaces the node's processors, memory and host networks.
void set_hardware(model::Node& node, const Config& config, const world::HostFingerprinted& host);
/// Adds or removes the node's bridge network, depending on whether a healthy driver can provide one. Does nothing if
/// CNI plugins provide the bridge.
void set_group_networks(model::Node& node);
/// Updates the node's drivers, attributes and class from a driver fingerprint.
void set_driver(model::Node& node, const drivers::Found& found, WallTime now);
/// True for the attributes that set_consul() replaces.
bool is_consul_attribute(std::string_view name);
/// Sets the attributes from the Consul agent's fingerprint (consul/self.hpp).
void set_consul(model::Node& node, const std::map<std::string, std::string>& attributes);
/// Adds attributes from other fingerprints, such as Vault's.
void add_attributes(model::Node& node, const std::map<std::string, std::string>& attributes);
/// True if the change affects scheduling or the node details that the servers show.
bool differs_for_servers(const model::Node& before, const model::Node& after);

/// Returns a "v1:…" hash of the datacenter, class, pool, attributes and metadata, excluding `nomad.advertise.address`
/// and keys with the `unique.` prefix. Nodes with the same hash are equivalent in feasibility checks.
std::string computed_class(const model::Node& node);

}  // namespace core::client
