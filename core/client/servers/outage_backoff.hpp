// How long a client waits after a call has failed on every server.
//
// Servers that restart are back within a minute or so, and their clients should follow within seconds. The wait is
// therefore short at first, and grows only with the length of the outage. Half of it is random, so that the clients of
// a large cluster return spread over several seconds.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace core::client {

class OutageBackoff {
 public:
  /// Notes a failure. Returns 5 to 10 s during the first 80 s of an outage, and never more than 12 to 24 s.
  Duration next(Instant now, Rng& rng) {
    // A blocking query that succeeds may not return for minutes, so a pause in the failures also ends an outage.
    if (!began_ || now - last_failure_ > 2 * last_limit) began_ = now;
    last_failure_ = now;
    const Duration limit = std::clamp((now - *began_) / outage_per_limit, first_limit, last_limit);
    return rng.between(limit / 2, limit);
  }
  void end() { began_.reset(); }

 private:
  static constexpr Duration first_limit = std::chrono::seconds(10);
  static constexpr Duration last_limit = std::chrono::seconds(24);
  static constexpr int outage_per_limit = 8;

  std::optional<Instant> began_;
  Instant last_failure_;
};

}  // namespace core::client
