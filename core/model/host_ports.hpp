// The host ports that an allocation holds. Schedulers check them to place an allocation, and clients to start one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/model/resources.hpp"

namespace core::model {

struct HostPort {
  std::string address;  // empty if unknown, which matches every address
  std::int32_t number = 0;
  bool shares = false;  // `ignore_collision` is set
};

/// Returns the group's ports, followed by the ports of legacy task `network` blocks.
std::vector<HostPort> host_ports_of(const AllocatedResources& resources);

/// Whether both have the same port number and address.
bool is_same_port(const HostPort& one, const HostPort& other);
/// Whether two allocations cannot have these ports at the same time.
bool collide(const HostPort& one, const HostPort& other);

}  // namespace core::model
