#include "core/client/services/services.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>

#include <fmt/format.h>

namespace core::client {
namespace {

struct Reached {
  std::string address;
  std::int32_t port = 0;
};

std::string address_of_node(const model::Node& node) {
  const auto found = node.attributes.find("unique.network.ip-address");
  return found == node.attributes.end() ? "" : found->second;
}

std::int32_t port_of(const std::string& port) {
  std::int32_t out = 0;
  std::from_chars(port.data(), port.data() + port.size(), out);
  return out;
}

const model::AllocatedPort* group_port(const TaskPlace& place, const std::string& port) {
  const auto& ports = place.alloc.allocated_resources.shared.ports;
  const auto found = std::ranges::find(ports, port, &model::AllocatedPort::label);
  return found == ports.end() ? nullptr : &*found;
}

// A port is named by its label, the group's or the task's, or is a number of the host's.
Reached host_port(const TaskPlace& place, const std::string& port) {
  if (const auto* const found = group_port(place, port)) return {found->host_ip, found->value};
  const model::AllocatedResources& had = place.alloc.allocated_resources;
  if (const auto task = had.tasks.find(place.task.name); task != had.tasks.end())
    for (const model::NetworkResource& network : task->second.networks)
      for (const auto& ports : {network.reserved_ports, network.dynamic_ports})
        if (const auto found = std::ranges::find(ports, port, &model::Port::label); found != ports.end())
          return {network.ip, found->value};
  return {address_of_node(place.node), port_of(port)};
}

// Within the allocation's own network, which others on its host reach without a port of the host's.
std::optional<Reached> own_port(const TaskPlace& place, const std::string& mode, const std::string& port) {
  const auto& network = place.alloc.network_status;
  if (!network) return std::nullopt;
  const std::string& address = mode == "alloc_ipv6" ? network->address_ipv6 : network->address;
  if (address.empty()) return std::nullopt;
  const auto* const found = group_port(place, port);
  if (found == nullptr) return Reached{address, port_of(port)};
  return Reached{address, found->to > 0 ? found->to : found->value};
}

// The address that a driver has given to its task is that of the network which it shares, if it has one.
bool is_own_address(const TaskPlace& place, const std::string& mode) {
  return mode == "alloc" || mode == "alloc_ipv6" || (mode == "driver" && place.alloc.network_status);
}

}  // namespace

void add_instances(const TaskPlace& place, const std::vector<model::Service>& services, std::string_view workload,
                   std::vector<model::ServiceInstance>& out) {
  const auto is_ours = [](const model::Service& service) { return service.provider == "nomad"; };
  if (std::ranges::none_of(services, is_ours)) return;
  const TaskEnv env(place);
  const bool canary = place.alloc.deployment_status && place.alloc.deployment_status->canary;
  for (const model::Service& service : services) {
    if (!is_ours(service)) continue;
    model::ServiceInstance instance{.id = {}, .name = env.interpolate(service.name), .tags = {}, .address = {}};
    const std::string port = env.interpolate(service.port_label);
    instance.id = fmt::format("_nomad-task-{}-{}-{}-{}", place.alloc.id, workload, instance.name, port);
    for (const std::string& tag : canary && !service.canary_tags.empty() ? service.canary_tags : service.tags)
      instance.tags.push_back(env.interpolate(tag));
    // One that has no such address is not offered: any other would lead elsewhere.
    auto reached = is_own_address(place, service.address_mode) ? own_port(place, service.address_mode, port)
                                                               : std::optional(host_port(place, port));
    if (!reached) continue;
    if (!service.address.empty()) reached->address = env.interpolate(service.address);
    instance.address = std::move(reached->address);
    instance.port = reached->port;
    out.push_back(std::move(instance));
  }
}

}  // namespace core::client
