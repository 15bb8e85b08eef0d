// Discovers agents through their Consul service in all Consul datacenters, starting with the local one.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/consul/connection.hpp"

namespace core::consul {

class Discovery {
 public:
  /// Searches at most `datacenters` datacenters for instances of `service` with `tag`. Only one search may run at a
  /// time.
  void begin(std::string service, std::string tag, std::size_t datacenters, Connection& connection,
             world::Effects& effects);
  bool under_way() const { return datacenters_call_ || !open_.empty(); }

  struct Found {
    std::vector<std::string> addresses;  // "10.0.0.5:4648"
    std::string error;                   // if set, the list may be incomplete
  };
  /// Returns nullopt if the search is still running or the response is not for this search (see owns()).
  std::optional<Found> answered(const world::HttpAnswered& answer, Connection& connection, world::Effects& effects);
  bool owns(world::WorkToken token) const { return datacenters_call_ == token || open_.contains(token); }

 private:
  std::string service_, tag_;
  std::size_t limit_ = 0;
  std::optional<world::WorkToken> datacenters_call_;
  std::map<world::WorkToken, std::string> open_;  // the datacenter of each pending request
  Found found_;
};

}  // namespace core::consul
