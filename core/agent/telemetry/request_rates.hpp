// Counts the API requests that a server has served, under the names of Nomad's RPC metrics:
// nomad.rpc.ENDPOINT.OPERATION.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/api/api.hpp"

namespace core::agent {

class RequestRates {
 public:
  /// The maximum number of metric series. Once it is reached, new callers are counted under the identity "other".
  static constexpr std::size_t max_series = 1024;

  /// Call each time a request is routed. A request is counted when its outcome is a response or a write, not when it
  /// waits or is forwarded.
  void count(const api::View& view, const api::Request& request, const api::Outcome& outcome);
  void add_metrics(std::vector<base::Metric>& out) const;

 private:
  using Key = std::tuple<std::string_view, std::string_view, std::string>;  // endpoint, operation, identity
  std::map<Key, std::uint64_t> counts_;
  std::uint64_t queries_ = 0;
};

}  // namespace core::agent
