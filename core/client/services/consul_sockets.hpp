// Unix sockets in `alloc/tmp` that let Connect tasks in a network namespace reach Consul on the host: gRPC for proxies,
// HTTP for native services. They exist from the creation of the allocation directory until the allocation ends.
#pragma once

#include <map>
#include <string>

#include "core/client/alloc/allocations.hpp"

namespace core::client {

/// Relative to the allocation directory.
inline constexpr const char* consul_grpc_socket = "alloc/tmp/consul_grpc.sock";
inline constexpr const char* consul_http_socket = "alloc/tmp/consul_http.sock";

/// Returns Consul's gRPC address on the host, or "" if it is not configured and Consul has not reported its port yet.
std::string consul_grpc_address(const consul::Config& config, const model::Node& node);

class ConsulSockets {
 public:
  ConsulSockets(const Config& config, const LocalNode& node, const Allocations& allocs)
      : config_(config), node_(node), allocs_(allocs) {}

  using Hooks = parts::Hooks<AllocChanged, AllocRemoved, NodeChanged>;
  void on(Turn& turn, const AllocChanged& changed) { follow(turn, changed.alloc_id); }
  void on(Turn& turn, const AllocRemoved& removed) { follow(turn, removed.alloc_id); }
  void on(Turn& turn, const NodeChanged&);

 private:
  using Sockets = std::map<std::string, world::OpenRelaySocket>;  // by path

  Sockets wanted_by(const std::string& alloc_id) const;
  void follow(Turn& turn, const std::string& alloc_id);

  const Config& config_;
  const LocalNode& node_;
  const Allocations& allocs_;
  std::map<std::string, Sockets> open_;  // by allocation
};

}  // namespace core::client
