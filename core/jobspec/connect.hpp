// Handles Consul Connect blocks in job files (see core/model/connect.hpp), and adds the tasks and ports that they need.
#pragma once

#include <cstddef>
#include <expected>
#include <span>
#include <string>

#include "core/jobspec/reader.hpp"
#include "core/model/connect.hpp"

namespace core::jobspec {

/// Maximum number of Connect services per group. Each proxy uses two loopback ports, from ranges that start at 19000
/// and 19100. With more services, the ranges would overlap.
inline constexpr std::size_t max_connect_services = 100;

/// Returns the rules that map job file keys to the Connect types.
std::span<const KeyRule> connect_key_rules();

/// Normalizes each service's `connect` block and applies defaults. An error names the field and the expected value.
std::expected<void, std::string> complete_connect(model::Job& job);

/// Adds sidecar and gateway tasks, their ports and exposed check paths to a canonical job, and sets `kind` on Connect
/// native tasks, as Nomad's servers do. Idempotent. Skips anything that validate() rejects.
void add_proxies(model::Job& job);

/// Returns the service's static or numeric port, to which the proxy forwards exposed checks. Returns 0 if the service
/// has no such port.
std::int32_t fixed_port_of(const model::Service& service, const model::TaskGroup& group);
/// Returns true if the check is exposed through the sidecar: it is an HTTP or gRPC check that sets `expose` and has an
/// absolute path.
bool is_exposed(const model::ServiceCheck& check);

/// Whether the service is a gateway, for which the server adds a task.
bool is_gateway(const model::Service& service);
/// Whether the service is Connect native.
bool is_native(const model::Service& service);

}  // namespace core::jobspec
