// What `nomad cluster` asks of the operating system: addresses, ports and the systemd service.
#pragma once

#include "agent/cli/call.hpp"
#include "core/base/networks.hpp"
#include "core/template/sockaddr/interfaces.hpp"

namespace agent::cli::cluster {

using Done = std::expected<void, std::string>;

/// The IP address from which this machine reaches `peer`, or else its default route. "" if it has none. Sends nothing.
std::string own_ip(const std::optional<core::Address>& peer);
/// The addresses of all interfaces that are up.
core::templates::Interfaces own_interfaces();
/// The same, without their prefixes.
std::vector<core::base::HostAddress> own_addresses();
/// Whether an interface of this machine has the address.
bool is_own_ip(const std::string& ip);
/// Opens and closes a TCP connection.
Done reach(const core::Address& address);
/// Returns why the agent could not serve DNS at this address, or "".
std::string dns_obstacle(const std::string& ip);
/// Returns why the agent could not write nftables rules, or "".
std::string private_services_obstacle();
/// Whether an agent has locked the data directory.
bool is_in_use(const std::string& data_dir);
/// Reads a line from standard input without showing it.
std::string read_secret(Call& call, const std::string& prompt);

/// Whether systemd runs, and `nomad.service` would read this configuration.
bool has_service(const std::string& config_dir);
/// Enables and starts the service. Without the package, it first installs a unit for this program.
Done start_service(Call& call);
/// Stops and disables the service. Tasks keep running.
void stop_service();

}  // namespace agent::cli::cluster
