// Resolves a list of servers to addresses. Each entry is an IP address ("10.0.0.5"), "host:port" or a discovery query.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/agent/agent.hpp"
#include "core/agent/discovery/cloud_queries.hpp"
#include "core/agent/turn.hpp"

namespace core::agent {

struct HostPort {
  std::string host;
  std::uint16_t port = 0;
};
/// Parses "host" or "host:port". Returns nullopt for other input.
std::optional<HostPort> host_port(const std::string& text, std::uint16_t default_port);

class Names {
 public:
  using Hooks = parts::Hooks<>;

  struct Found {
    std::vector<Address> addresses;
    std::string error;  // errors of the unresolved entries, joined with "; "
  };
  using Then = std::function<void(Turn&, Found&)>;

  Names(const Config& config, Calls& calls)
      : config_(config), calls_(calls), queries_(config.discovery_environment, calls) {}

  /// Resolves all entries concurrently, and calls `then` once when all have finished. If every entry is an IP address,
  /// `then` is called immediately.
  void resolve(Turn& turn, const std::vector<std::string>& entries, std::uint16_t default_port, Then then);

 private:
  struct Search {
    Then then;
    Found found{};
    std::size_t open = 1;  // pending lookups, plus one for resolve() itself
  };

  /// Starts resolving an entry that is not an IP address. The result goes to looked_up().
  void look_up(Turn& turn, std::uint64_t id, const std::string& entry, std::uint16_t default_port);
  /// Records the result of one lookup. `port` is used for addresses that have no port.
  void looked_up(Turn& turn, std::uint64_t id, const std::vector<Address>& addresses, std::uint16_t port,
                 const std::string& error);

  const Config& config_;
  Calls::Owner calls_;
  CloudQueries queries_;
  std::map<std::uint64_t, Search> searches_;
  std::uint64_t last_id_ = 0;
};

}  // namespace core::agent
