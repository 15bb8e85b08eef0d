// A token bucket, which limits how fast a plugin may send messages and log lines.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "core/base/time.hpp"

namespace io_real::host {

class Allowance {
 public:
  /// It starts with `burst` tokens.
  Allowance(std::int64_t burst, std::int64_t per_second)
      : per_token_(core::Duration(std::chrono::seconds(1)) / per_second), window_(per_token_ * burst) {}

  /// Takes the tokens if they are available.
  bool take(core::Instant now, std::size_t tokens = 1) {
    const core::Instant next = std::max(paid_until_, now) + per_token_ * static_cast<std::int64_t>(tokens);
    if (next - now > window_) return false;
    paid_until_ = next;
    return true;
  }

 private:
  core::Duration per_token_;
  core::Duration window_;
  core::Instant paid_until_{};
};

}  // namespace io_real::host
