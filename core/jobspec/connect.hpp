// Consul Connect in job files (core/model/connect.hpp), and the tasks and ports that servers add for it.
#pragma once

#include <cstddef>
#include <expected>
#include <span>
#include <string>

#include "core/jobspec/reader.hpp"
#include "core/model/connect.hpp"

namespace core::jobspec {

/// In one group. Each proxy has two ports of its own on loopback, from 19000 and from 19100 on.
inline constexpr std::size_t max_connect_services = 100;

/// How job files write these types.
std::span<const KeyRule> connect_key_rules();

/// Brings the `connect` of every service into the form that these types write, with its defaults. The error names
/// the place and what was wanted there.
std::expected<void, std::string> complete_connect(model::Job& job);

/// Adds what Nomad's servers add to a canonical job: the tasks and ports of sidecars and gateways, the kinds of native
/// tasks, and the paths of exposed checks. It does nothing the second time, and leaves out what validate() refuses.
void add_proxies(model::Job& job);

/// The port of the service within its group, for an exposed check; 0: it has no fixed one.
std::int32_t fixed_port_of(const model::Service& service, const model::TaskGroup& group);
/// It is an HTTP or gRPC check with a path, and is to be reached through the sidecar.
bool is_exposed(const model::ServiceCheck& check);

/// True for a service whose proxy is a gateway: the server makes its task.
bool is_gateway(const model::Service& service);
/// The service speaks Connect itself.
bool is_native(const model::Service& service);

}  // namespace core::jobspec
