// Where a service, or a check of it, is reached: Nomad's address modes.
#pragma once

#include <cstdint>
#include <expected>
#include <string>

#include "core/client/task/task_env.hpp"
#include "core/model/allocation.hpp"

namespace core::client {

struct ReachedAt {
  std::string host;  // empty: this host
  std::int32_t port = 0;
  /// "10.0.0.5:8080", "[fd00::1]:8080".
  std::string text() const;
};

/// The one answer for both providers, for services and checks, and for all drivers. `label` names a port, is a number
/// or is empty. `custom` is the address that the service gives itself. An error is in Nomad's words. By `mode`:
///
///   host               the host's address and port
///   alloc, alloc_ipv6  the address of the allocation's network, and the port within it
///   driver             the container's own address and the port within it; without one as `alloc`, or else as `host`
///   auto, or empty     `custom`; as `driver` in a named network of the engine's; otherwise as `host`
std::expected<ReachedAt, std::string> service_address(const TaskPlace& place, const std::string& custom,
                                                      const std::string& mode, const std::string& label);
/// Where a check asks. `service` is interpolated, and `check` is one of its checks. A check has the service's port
/// unless it names one, but not the service's mode.
std::expected<ReachedAt, std::string> check_address(const TaskPlace& place, const model::Service& service,
                                                    const model::ServiceCheck& check);

}  // namespace core::client
