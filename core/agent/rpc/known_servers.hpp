// The other servers in this region, taken from gossip or from the client's server list.
#pragma once

#include <cstddef>
#include <optional>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/halves/server_half.hpp"

namespace core::agent {

class KnownServers {
 public:
  using Hooks = parts::Hooks<>;

  KnownServers(const Config& config, const ServerHalf& server, const ClientHalf& client)
      : config_(config), server_(server), client_(client) {}

  /// Returns the server for this attempt (counted from 0), or nullopt once all have been tried.
  std::optional<Address> at(std::size_t attempt) const;
  /// Adds to the error that no server was reached why this machine's own one is off, if it is.
  std::string explain(const std::string& error) const;

 private:
  const Config& config_;
  const ServerHalf& server_;
  const ClientHalf& client_;
};

}  // namespace core::agent
