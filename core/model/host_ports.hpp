// Lists and compares the host ports of allocations. Schedulers check for port collisions before placing an allocation,
// and clients check before starting one.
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

/// Whether both ports have the same number and address. An empty address matches every address.
bool is_same_port(const HostPort& one, const HostPort& other);
/// Whether two allocations cannot have these ports at the same time.
bool collide(const HostPort& one, const HostPort& other);

}  // namespace core::model
