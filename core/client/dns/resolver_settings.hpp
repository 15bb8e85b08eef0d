// Finds the resolver settings that a task would have without the client's DNS server.
#pragma once

#include <string>
#include <string_view>

#include "core/model/resources.hpp"
#include "core/world/dns.hpp"
#include "core/world/work.hpp"

namespace core::client {

/// Resolvers ignore further `nameserver` lines.
inline constexpr std::size_t max_name_servers = 3;

/// `engine` is "docker" or "podman" for what that engine is configured to give containers, or "" for the host's file.
world::RunProgram read_resolver_settings(const std::string& engine);
model::DnsConfig parse_resolver_settings(const std::string& engine, std::string_view output);

/// Fills the empty lists of `wanted`.
model::DnsConfig with_default_resolver(model::DnsConfig wanted, const model::DnsConfig& defaults);
world::DnsUpstream dns_upstream_of(const model::DnsConfig& resolver);

}  // namespace core::client
