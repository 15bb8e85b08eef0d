// What a task calls itself and how it finds others, whatever its driver: its host name, /etc/hosts and
// /etc/resolv.conf. The step `names` writes the files (task/steps/name_files.hpp).
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "core/client/task/task_env.hpp"

namespace core::client {

/// The group's network block if its mode is bridge, none or cni/NAME. Null: the group shares the host's network.
const model::NetworkResource* own_network(const model::TaskGroup& group);

/// The host name of a task within its group's network. Empty: the host's, or the group has no such network. The
/// containers of a group have one name, because they have it from the container that holds the network.
std::string hostname_of(const TaskPlace& place);

/// The text of the task's /etc/hosts. Nothing: it keeps that of the host or of its engine. An error names an entry of
/// `extra_hosts` that is none.
std::expected<std::optional<std::string>, std::string> hosts_file(const TaskPlace& place,
                                                                  const drivers::NetworkOptions& options);

/// What the job or the CNI plugins say of the task's resolver. Nothing: it keeps that of the host or of its engine.
std::optional<model::DnsConfig> dns_of(const TaskPlace& place, const TaskEnv& env,
                                       const drivers::NetworkOptions& options);
model::DnsConfig parse_resolv_conf(std::string_view text);
/// The lists that `wanted` leaves empty are the host's.
std::string resolv_conf(model::DnsConfig wanted, const model::DnsConfig& of_host);

}  // namespace core::client
