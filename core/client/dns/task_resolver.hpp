// Decides at which address a task reaches the client's DNS server.
#pragma once

#include <cstdint>
#include <string>

#include "core/client/task/task_env.hpp"

namespace core::client {

// The node has these attributes while the DNS server is enabled.
inline constexpr const char* dns_address_attribute = "unique.dns.address";
inline constexpr const char* dns_port_attribute = "dns.port";

/// The server's address inside a group network. Docker uses 127.0.0.11, and systemd-resolved 127.0.0.53.
inline constexpr const char* group_dns_ip = "127.0.0.153";
/// resolv.conf cannot name another port.
inline constexpr std::uint16_t standard_dns_port = 53;

/// Whether the server may listen inside the group's network. It must not if the group may need the port itself.
bool has_group_dns(const model::TaskGroup& group);
/// Returns the name server for a task whose job names none, or "" to leave the task's resolver unchanged.
std::string client_name_server(const TaskPlace& place, const drivers::NetworkOptions& options);

/// Returns the container engine whose resolver settings the task would get without the server, or "" for the host's.
std::string resolver_engine(const TaskPlace& place);
/// The exec2 driver ignores the name servers of a task, which inherits the plugin's. So that plugin gets the client's.
inline bool passes_resolver_to_tasks(std::string_view plugin_label) { return plugin_label.contains("exec2"); }

}  // namespace core::client
