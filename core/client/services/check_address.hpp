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

/// The address of port `label` (a label, a number, or nothing) of an allocation in `mode`: auto, host, alloc or
/// alloc_ipv6. `custom` is the address that the service gives itself. An error is in Nomad's words.
std::expected<ReachedAt, std::string> find_address(const model::Allocation& alloc, const std::string& task,
                                                   const std::string& custom, const std::string& mode,
                                                   const std::string& label);
/// The same for a service of this task's, which may have no mode.
std::expected<ReachedAt, std::string> service_address(const TaskPlace& place, const std::string& custom,
                                                      const std::string& mode, const std::string& label);

}  // namespace core::client
