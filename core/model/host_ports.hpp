// The ports that an allocation holds on its node. Schedulers ask when they place an allocation, and clients when they
// start one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/model/resources.hpp"

namespace core::model {

struct HostPort {
  std::string address;  // empty: not known, and so all of the node's
  std::int32_t number = 0;
  bool shares = false;  // it has `ignore_collision`
};

/// Those of the group's network first, then those of the older `network` blocks in tasks.
std::vector<HostPort> host_ports_of(const AllocatedResources& resources);

/// Whether both have one number on one address.
bool is_same_port(const HostPort& one, const HostPort& other);
/// Whether two allocations cannot have these ports at the same time.
bool collide(const HostPort& one, const HostPort& other);

}  // namespace core::model
