// Resolves the address of a service or check according to Nomad's address modes.
#pragma once

#include <cstdint>
#include <expected>
#include <string>

#include "core/client/task/task_env.hpp"
#include "core/model/allocation.hpp"

namespace core::client {

struct ReachedAt {
  std::string host;  // empty for the local host
  std::int32_t port = 0;
  /// Formats the address as "10.0.0.5:8080" or "[fd00::1]:8080".
  std::string text() const;
};

/// Resolves a service or check address for any provider and driver. `label` is a port label, a number or empty.
/// `custom` is the service's `address`. Errors are worded as in Nomad. The result depends on `mode`:
///
///   host               the host's address and port
///   alloc, alloc_ipv6  the address and port inside the allocation network
///   driver             the container's address and port; falls back to `alloc`, then to `host`
///   auto, or empty     `custom` if set; `driver` in a named container network; otherwise `host`
std::expected<ReachedAt, std::string> service_address(const TaskPlace& place, const std::string& custom,
                                                      const std::string& mode, const std::string& label);
/// Resolves the target of `check`, which belongs to the interpolated `service`. A check defaults to the service's port,
/// but does not inherit its address mode.
std::expected<ReachedAt, std::string> check_address(const TaskPlace& place, const model::Service& service,
                                                    const model::ServiceCheck& check);

}  // namespace core::client
