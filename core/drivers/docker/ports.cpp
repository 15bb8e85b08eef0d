// Maps host ports to container ports.
#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/drivers/docker/creation.hpp"

namespace core::drivers::docker {

namespace json = boost::json;

void publish(json::object& body, json::object& host_config, const engine::PublishedPort& port) {
  json::object& bindings = host_config["PortBindings"].get_object();
  json::object& exposed = body["ExposedPorts"].get_object();
  for (const std::string_view protocol : {"tcp", "udp"}) {
    const std::string inside = fmt::format("{}/{}", port.to, protocol);
    if (!bindings.contains(inside)) bindings[inside] = json::array{};
    bindings[inside].get_array().push_back({{"HostIp", port.host_ip}, {"HostPort", std::to_string(port.port)}});
    exposed[inside] = json::object{};
  }
}

std::string add_ports(Parts& parts) {
  parts.host_config["PortBindings"] = json::object{};
  parts.creation.body["ExposedPorts"] = json::object{};
  const TaskConfig& config = parts.config;
  const bool shares_network = parts.creation.group_network || config.network_mode.starts_with("container:");
  const auto ports = engine::published_ports(parts.order, config.ports, config.port_map, shares_network);
  if (!ports) return ports.error();
  for (const engine::PublishedPort& port : *ports) publish(parts.creation.body, parts.host_config, port);
  return "";
}

}  // namespace core::drivers::docker
