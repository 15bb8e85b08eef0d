#include "core/model/host_ports.hpp"

#include <algorithm>

namespace core::model {
namespace {

bool ignores_collision(const AllocatedSharedResources& shared, const AllocatedPort& port) {
  return !shared.networks.empty() &&
         std::ranges::any_of(shared.networks.front().reserved_ports,
                             [&](const Port& asked) { return asked.ignore_collision && asked.label == port.label; });
}

}  // namespace

std::vector<HostPort> host_ports_of(const AllocatedResources& resources) {
  std::vector<HostPort> out;
  const auto add_network = [&](const NetworkResource& network) {
    for (const Port& port : network.reserved_ports) out.push_back({network.ip, port.value, port.ignore_collision});
    for (const Port& port : network.dynamic_ports) out.push_back({network.ip, port.value});
  };
  for (const AllocatedPort& port : resources.shared.ports)
    out.push_back({port.host_ip, port.value, ignores_collision(resources.shared, port)});
  if (resources.shared.ports.empty()) std::ranges::for_each(resources.shared.networks, add_network);
  for (const auto& [name, task] : resources.tasks) std::ranges::for_each(task.networks, add_network);
  std::erase_if(out, [](const HostPort& port) { return port.number <= 0; });
  return out;
}

bool is_same_port(const HostPort& one, const HostPort& other) {
  return one.number == other.number && (one.address.empty() || other.address.empty() || one.address == other.address);
}

bool collide(const HostPort& one, const HostPort& other) {
  return is_same_port(one, other) && !(one.shares && other.shares);
}

}  // namespace core::model
