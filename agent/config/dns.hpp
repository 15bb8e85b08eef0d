// Validates the `client.dns` block and converts it for the core.
#pragma once

#include <string>
#include <vector>

#include "agent/config/blocks/client.hpp"
#include "core/client/dns/settings.hpp"

namespace agent::config {

/// Appends one message for each invalid setting.
void check_dns(const ClientDns& dns, std::vector<std::string>& errors);
/// Requires a valid block.
core::client::DnsSettings dns_settings(const ClientDns& dns, bool acl_enabled);

}  // namespace agent::config
