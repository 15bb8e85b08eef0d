// Finds where a task's DNS queries go, and what the receiver sees of their sender. It reads only the host.
#pragma once

#include <optional>
#include <string_view>

#include "io-sim/world.hpp"

namespace simulator {

/// The cgroup of a process on a client's host that is not a task.
inline constexpr std::string_view login_cgroup = "/user.slice/user-1000.slice";

struct DnsRoute {
  core::Address to;               // the task's first name server
  core::world::DnsQueried query;  // without a name and a type
};

/// Returns nullopt if the task does not run, has no network, or uses the name servers of its host or engine.
std::optional<DnsRoute> dns_route(const io_sim::World& world, io_sim::NodeId node, const core::world::TaskKey& key);

}  // namespace simulator
