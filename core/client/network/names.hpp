// Computes a task's hostname, /etc/hosts and /etc/resolv.conf for all drivers. The `names` step writes the files
// (task/steps/name_files.hpp).
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "core/client/task/task_env.hpp"

namespace core::client {

/// Returns the group's network block if its mode is bridge, none or cni/NAME, or null for host networking.
const model::NetworkResource* own_network(const model::TaskGroup& group);

/// Returns a task's hostname in the group network, or "" if it keeps the host's name or there is no group network. All
/// containers of a group inherit one hostname from the container that holds the network.
std::string hostname_of(const TaskPlace& place);

/// Returns the task's /etc/hosts, or nullopt to keep the file of the host or container engine. Fails on an invalid
/// `extra_hosts` entry.
std::expected<std::optional<std::string>, std::string> hosts_file(const TaskPlace& place,
                                                                  const drivers::NetworkOptions& options);

/// Returns the DNS settings from the job or the CNI plugins, or nullopt to keep those of the host or container engine.
std::optional<model::DnsConfig> dns_of(const TaskPlace& place, const TaskEnv& env,
                                       const drivers::NetworkOptions& options);
inline constexpr const char* host_resolv_conf = "/etc/resolv.conf";
/// Returns the effect whose output is that file of the host.
world::RunProgram read_resolv_conf(const char* path);
model::DnsConfig parse_resolv_conf(std::string_view text);
/// Returns the contents of resolv.conf. Lists that are empty in `wanted` default to the host's values.
std::string resolv_conf(model::DnsConfig wanted, const model::DnsConfig& of_host);

}  // namespace core::client
