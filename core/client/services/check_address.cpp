#include "core/client/services/check_address.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include <fmt/format.h>

namespace core::client {
namespace {

using Found = std::expected<ReachedAt, std::string>;

struct HostPort {
  std::string ip;
  std::int32_t value = 0;
  std::int32_t to = 0;
};

// The group's ports first, then those that the task has by a network block of its own.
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

std::optional<std::int32_t> number_of(const std::string& text) {
  std::int32_t out = 0;
  const char* const end = text.data() + text.size();
  const auto [stopped, error] = std::from_chars(text.data(), end, out);
  return error == std::errc{} && stopped == end ? std::optional(out) : std::nullopt;
}

Found numbered(std::string host, const std::string& label, std::string_view otherwise) {
  const auto port = number_of(label);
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

}  // namespace

std::string ReachedAt::text() const {
  if (port == 0) return host;
  return host.contains(':') ? fmt::format("[{}]:{}", host, port) : fmt::format("{}:{}", host, port);
}

std::expected<ReachedAt, std::string> find_address(const model::Allocation& alloc, const std::string& task,
                                                   const std::string& custom, const std::string& mode,
                                                   const std::string& label) {
  if (custom.empty())
    return mode == "alloc" || mode == "alloc_ipv6" ? in_allocation(alloc, task, mode, label)
                                                   : on_host(alloc, task, label);
  if (mode != "auto")
    return std::unexpected(
        fmt::format("cannot use custom advertise address with \"{}\" address mode", mode == "host" ? "host" : "alloc"));
  if (label.empty()) return ReachedAt{custom, 0};
  if (const auto port = find_port(alloc, task, label)) return ReachedAt{custom, port->value};
  const auto port = number_of(label);
  if (!port)
    return std::unexpected(fmt::format("invalid port: \"{}\": not a valid port mapping or numeric port", label));
  return ReachedAt{custom, *port};
}

std::expected<ReachedAt, std::string> service_address(const TaskPlace& place, const std::string& custom,
                                                      const std::string& mode, const std::string& label) {
  // What a driver gives its containers is not known here: the host's ports lead there, too.
  const bool host = mode.empty() || mode == "driver" || (mode == "auto" && custom.empty());
  return find_address(place.alloc, place.task.name, custom, host ? "host" : mode, label);
}

}  // namespace core::client
