// Which server of another region a request is handed to: they take turns, and one that gave no answer a moment ago is
// asked only where there is no other to begin with. So a server that hangs is waited for by few, and for a region that
// is cut off each request waits once.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/base/address.hpp"
#include "core/base/time.hpp"

namespace core::agent {

class RegionServers {
 public:
  /// The next of `alive` after those that were `tried`. Nothing: there is none that may answer.
  std::optional<Address> next(const std::vector<Address>& alive, const std::vector<Address>& tried, Instant now);
  /// It gave no answer.
  void failed(const Address& server, Instant now);

 private:
  std::map<Address, Instant> avoid_until_;
  std::uint64_t turn_ = 0;
};

}  // namespace core::agent
