#include "core/client/services/check_address.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "core/client/task/interpolation.hpp"

namespace core::client {
namespace {

using Found = std::expected<ReachedAt, std::string>;

struct HostPort {
  std::string ip;
  std::int32_t value = 0;
  std::int32_t to = 0;
};

// Searches the group's ports first, then those of the task's own network block.
std::optional<HostPort> find_port(const model::Allocation& alloc, const std::string& task, const std::string& label) {
  const model::AllocatedResources& had = alloc.allocated_resources;
  if (const auto found = std::ranges::find(had.shared.ports, label, &model::AllocatedPort::label);
      found != had.shared.ports.end())
    return HostPort{found->host_ip, found->value, found->to};
  const auto of_task = had.tasks.find(task);
  if (of_task == had.tasks.end()) return std::nullopt;
  for (const model::NetworkResource& network : of_task->second.networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      if (const auto found = std::ranges::find(*ports, label, &model::Port::label); found != ports->end())
        return HostPort{network.ip, found->value, found->to};
  return std::nullopt;
}

Found numbered(std::string host, const std::string& label, std::string_view otherwise) {
  const auto port = base::parse_number<std::int32_t>(label);
  if (!port) return std::unexpected(fmt::format("invalid port \"{}\": {}", label, otherwise));
  if (*port <= 0) return std::unexpected(fmt::format("invalid port: \"{}\": port must be >0", label));
  return ReachedAt{std::move(host), *port};
}

Found on_host(const model::Allocation& alloc, const std::string& task, const std::string& label) {
  if (label.empty()) {
    const auto& networks = alloc.allocated_resources.shared.networks;
    return ReachedAt{networks.size() == 1 ? networks.front().ip : "", 0};
  }
  if (const auto port = find_port(alloc, task, label)) return ReachedAt{port->ip, port->value};
  return numbered("", label, "port label not found");
}

Found in_allocation(const model::Allocation& alloc, const std::string& task, const std::string& mode,
                    const std::string& label) {
  if (!alloc.network_status)
    return std::unexpected("cannot use address_mode=\"alloc\": no allocation network status reported");
  const std::string& host = mode == "alloc_ipv6" ? alloc.network_status->address_ipv6 : alloc.network_status->address;
  if (label.empty()) return ReachedAt{host, 0};
  if (const auto port = find_port(alloc, task, label)) return ReachedAt{host, port->to > 0 ? port->to : port->value};
  return numbered(host, label, "port label not found or is not numeric");
}

// Resolves an address inside the task's container. Returns nullopt if the task is not running or has no address of its
// own. With `only_if_advertised`, the container must also be in a named network or advertise its IPv6 address.
std::optional<Found> in_container(const TaskPlace& place, const std::string& label, bool only_if_advertised) {
  const world::TaskHandle* const handle = place.handle;
  if (handle == nullptr || (handle->address.empty() && handle->address_ipv6.empty())) return std::nullopt;
  const drivers::NetworkOptions options = network_options(place, TaskEnv(place));
  const bool by_ipv6 = options.advertises_ipv6 && !handle->address_ipv6.empty();
  if (only_if_advertised && !handle->in_named_network && !by_ipv6) return std::nullopt;
  const std::string& host = by_ipv6 || handle->address.empty() ? handle->address_ipv6 : handle->address;
  if (label.empty()) return ReachedAt{host, 0};
  for (const auto* const ports : {&options.port_map, &handle->port_map})
    if (const auto mapped = ports->find(label); mapped != ports->end()) return ReachedAt{host, mapped->second};
  if (const auto port = find_port(place.alloc, place.task.name, label))
    return ReachedAt{host, port->to > 0 ? port->to : port->value};
  return numbered(host, label, "port labels in driver address_mode must be numeric or in the driver's port map");
}

Found at_custom_address(const TaskPlace& place, const std::string& custom, const std::string& label) {
  if (label.empty()) return ReachedAt{custom, 0};
  if (const auto port = find_port(place.alloc, place.task.name, label)) return ReachedAt{custom, port->value};
  if (const auto port = base::parse_number<std::int32_t>(label)) return ReachedAt{custom, *port};
  return std::unexpected(fmt::format("invalid port: \"{}\": not a valid port mapping or numeric port", label));
}

}  // namespace

std::string ReachedAt::text() const {
  if (port == 0) return host;
  return host.contains(':') ? fmt::format("[{}]:{}", host, port) : fmt::format("{}:{}", host, port);
}

std::expected<ReachedAt, std::string> service_address(const TaskPlace& place, const std::string& custom,
                                                      const std::string& mode, const std::string& label) {
  const bool is_auto = mode.empty() || mode == "auto";
  if (!custom.empty() && is_auto) return at_custom_address(place, custom, label);
  if (!custom.empty())
    return std::unexpected(fmt::format("cannot use custom advertise address with \"{}\" address mode", mode));
  if (is_auto || mode == "driver")
    if (auto found = in_container(place, label, is_auto)) return std::move(*found);
  if (mode == "alloc" || mode == "alloc_ipv6" || (mode == "driver" && place.alloc.network_status))
    return in_allocation(place.alloc, place.task.name, mode, label);
  return on_host(place.alloc, place.task.name, label);
}

std::expected<ReachedAt, std::string> check_address(const TaskPlace& place, const model::Service& service,
                                                    const model::ServiceCheck& check) {
  const std::string& label = check.port_label.empty() ? service.port_label : check.port_label;
  if (check.address_mode.empty())
    return service_address(place, service.address, service.address.empty() ? "host" : "auto", label);
  return service_address(place, check.address_mode == "auto" ? service.address : "", check.address_mode, label);
}

}  // namespace core::client
