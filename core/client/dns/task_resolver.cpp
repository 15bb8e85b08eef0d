#include "core/client/dns/task_resolver.hpp"

#include <algorithm>

#include "core/client/dns/zone.hpp"
#include "core/client/network/names.hpp"

namespace core::client {

bool has_group_dns(const model::TaskGroup& group) {
  const model::NetworkResource* const network = own_network(group);
  if (network == nullptr || (network->dns && !network->dns->servers.empty())) return false;
  const auto is_dns = [](const model::Port& port) { return (port.to > 0 ? port.to : port.value) == standard_dns_port; };
  return std::ranges::none_of(network->reserved_ports, is_dns) && std::ranges::none_of(network->dynamic_ports, is_dns);
}

std::string client_name_server(const TaskPlace& place, const drivers::NetworkOptions& options) {
  const auto& attributes = place.node.attributes;
  const auto address = attributes.find(dns_address_attribute);
  const auto port = attributes.find(dns_port_attribute);
  if (address == attributes.end() || port == attributes.end()) return "";
  const model::NetworkResource* const network = options.leaves_group_network ? nullptr : own_network(place.group);
  if (network != nullptr && place.has_network_namespace && has_group_dns(place.group)) return group_dns_ip;
  if (port->second != std::to_string(standard_dns_port)) return "";
  const std::string& mode = network != nullptr ? network->mode : options.network_mode;
  if (mode == "host" || (network == nullptr && place.files != drivers::Files::image)) return address->second;
  // Other networks may have no route to the host, or may hide the sender behind a resolver of their own.
  const bool is_bridge = mode.empty() || mode == "bridge" || mode == "default";
  return is_bridge && !dns_address(address->second, 0).is_loopback() ? address->second : "";
}

std::string resolver_engine(const TaskPlace& place) {
  const bool has_dns_block = !place.group.networks.empty() && place.group.networks.front().dns;
  return !has_dns_block && (place.task.driver == "docker" || place.task.driver == "podman") ? place.task.driver : "";
}

}  // namespace core::client
