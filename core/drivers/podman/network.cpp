// Configures a container's ports, name resolution, and network and IPC namespaces. The namespaces may be shared with
// other tasks.
#include <algorithm>
#include <cctype>
#include <utility>

#include <fmt/format.h>

#include "core/drivers/podman/spec.hpp"

namespace core::drivers::podman {
namespace {

namespace json = boost::json;

json::object namespace_of(std::string_view mode, std::string_view value = "") {
  return {{"nsmode", mode}, {"value", value}};
}

// Handles the modes "container:ID", "ns:PATH" and "task:NAME".
std::expected<json::object, std::string> joined_namespace(Spec& spec, std::string_view key,
                                                          const std::string& written) {
  const auto wrong = [&](std::string_view why) {
    return std::unexpected(fmt::format("invalid {} \"{}\": {}", key, written, why));
  };
  const std::string kind = written.substr(0, written.find(':'));
  const std::string name = written.substr(std::min(kind.size() + 1, written.size()));
  if (name.empty() || (kind != "container" && kind != "ns" && kind != "task"))
    return wrong("expected container:ID, ns:PATH or task:NAME");
  if (kind != "task") return namespace_of(kind == "ns" ? "path" : "container", name);
  const model::Task* const other = spec.order.group.find_task(name);
  if (other == nullptr || other->driver != "podman" || name == spec.order.task.name)
    return wrong("the group has no other podman task of that name");
  spec.creation.joined_tasks.push_back(name);
  return namespace_of("container", engine::container_name({spec.order.key.alloc_id, name}));
}

bool has_group_network(const TaskOrder& order) {
  const auto& networks = order.alloc.allocated_resources.shared.networks;
  return !networks.empty() && !networks.front().mode.empty() && networks.front().mode != "host";
}

std::string usual_mode(const Spec& spec) {
  constexpr int first_with_pasta = 5;
  if (!spec.service.rootless) return "bridge";
  const std::string& configured = spec.plugin.networking.default_rootless_mode;
  if (!configured.empty()) return configured;
  return spec.service.major_version >= first_with_pasta ? "pasta" : "slirp4netns";
}

bool is_mac_address(std::string_view text) {
  constexpr std::size_t length = 17;
  for (std::size_t i = 0; i < text.size(); ++i)
    if (i % 3 == 2 ? text[i] != ':' && text[i] != '-' : std::isxdigit(static_cast<unsigned char>(text[i])) == 0)
      return false;
  return text.size() == length;
}

// Returns an empty object if the job sets no static addresses.
std::expected<json::object, std::string> static_addresses(const TaskConfig& config) {
  Words addresses{config.ipv4_address, config.ipv6_address};
  addresses.insert(addresses.end(), config.static_ips.begin(), config.static_ips.end());
  std::erase(addresses, "");
  for (const std::string& address : addresses)
    if (!engine::is_address(address)) return std::unexpected(fmt::format("invalid static IP address \"{}\"", address));
  if (!config.static_mac.empty() && !is_mac_address(config.static_mac))
    return std::unexpected(fmt::format("invalid static_mac \"{}\"", config.static_mac));
  json::object out;
  if (!addresses.empty()) out["static_ips"] = engine::as_list(addresses);
  if (!config.static_mac.empty()) out["static_mac"] = config.static_mac;
  return out;
}

// The group network takes precedence over `network_mode`, as in HashiCorp's plugin.
std::string set_network_namespace(Spec& spec) {
  const auto addresses = static_addresses(spec.config);
  if (!addresses) return addresses.error();
  const std::string mode = spec.config.network_mode.empty() ? usual_mode(spec) : spec.config.network_mode;
  if (has_group_network(spec.order)) {
    if (spec.service.rootless)
      return "a rootless container cannot join the network of its group: use network mode \"host\" for the group, and "
             "network_mode = \"task:NAME\" to share a network";
    if (spec.order.network_namespace.empty()) return "the group network requires CNI plugins on this client";
    spec.body["netns"] = namespace_of("path", spec.order.network_namespace);
  } else if (mode.contains(':')) {
    auto joined = joined_namespace(spec, "network_mode", mode);
    if (!joined) return joined.error();
    spec.body["netns"] = std::move(*joined);
  } else if (mode == "host" || mode == "none" || mode == "slirp4netns" || mode == "pasta") {
    spec.body["netns"] = namespace_of(mode);
  } else {
    spec.body["netns"] = namespace_of("bridge");
    spec.body["Networks"] = json::object{{mode == "bridge" ? "default" : mode, *addresses}};
    return "";
  }
  return addresses->empty() ? ""
                            : "static addresses require network_mode \"bridge\" or a named network, and cannot be used "
                              "with a group network";
}

std::string set_ports(Spec& spec) {
  const TaskConfig& config = spec.config;
  if (!config.ports.empty() && !config.port_map.empty()) return "Invalid port declaration; use of port_map and ports";
  const bool shares_network = has_group_network(spec.order) || config.network_mode.contains(':');
  const auto ports = engine::published_ports(spec.order, config.ports, config.port_map, shares_network);
  if (!ports) return ports.error();
  json::array mappings;
  for (const engine::PublishedPort& port : *ports)
    for (const std::string_view protocol : {"tcp", "udp"})
      mappings.push_back(json::object{
          {"host_ip", port.host_ip}, {"host_port", port.port}, {"container_port", port.to}, {"protocol", protocol}});
  spec.body["portmappings"] = std::move(mappings);
  return "";
}

std::string set_names(Spec& spec) {
  const TaskConfig& config = spec.config;
  spec.body["hostname"] = config.hostname.empty() ? spec.order.hostname : config.hostname;
  for (const std::string& entry : config.extra_hosts)
    if (!entry.contains(':') || entry.starts_with(':') || entry.find(':') + 1 == entry.size())
      return fmt::format("cannot use \"{}\" as extra_hosts (must be host:ip)", entry);
  if (!engine::is_mounted(spec.order, "/etc/hosts")) spec.body["hostadd"] = engine::as_list(config.extra_hosts);
  Words servers = spec.plugin.dns_servers;
  // The client's DNS server cannot tell a rootless container from other processes of its user.
  if (servers.empty() && !spec.order.name_server.empty() && !spec.service.rootless) {
    servers.assign(spec.order.name_server_count, spec.order.name_server);
    if (!spec.order.name_searches.empty() && !engine::is_mounted(spec.order, "/etc/resolv.conf"))
      spec.body["dns_search"] = engine::as_list(spec.order.name_searches);
  }
  if (!engine::is_mounted(spec.order, "/etc/resolv.conf")) spec.body["dns_server"] = engine::as_list(servers);
  return "";
}

}  // namespace

std::string add_network(Spec& spec) {
  for (const auto& set : {set_network_namespace, set_ports, set_names})
    if (std::string why = set(spec); !why.empty()) return why;
  return "";
}

std::string add_ipc(Spec& spec) {
  const std::string& mode = spec.config.ipc_mode;
  if (mode.empty()) return "";
  const bool is_own = mode == "private" || mode == "shareable";
  if (!is_own && !spec.config.shm_size.empty())
    return fmt::format("shm_size cannot be used with ipc_mode \"{}\": it needs \"private\" or \"shareable\"", mode);
  if (is_own || mode == "host" || mode == "none") {
    spec.body["ipcns"] = namespace_of(mode);
    return "";
  }
  if (!mode.contains(':'))
    return fmt::format(
        "invalid ipc_mode \"{}\": use host, private, shareable, none, container:ID, ns:PATH or task:NAME", mode);
  auto joined = joined_namespace(spec, "ipc_mode", mode);
  if (!joined) return joined.error();
  spec.body["ipcns"] = std::move(*joined);
  return "";
}

}  // namespace core::drivers::podman
