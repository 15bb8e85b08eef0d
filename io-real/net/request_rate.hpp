// Limits requests per second for each address. The burst size is one second's worth of requests.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "core/base/time.hpp"

namespace io_real::net {

class RequestRate {
 public:
  /// Zero means unlimited.
  explicit RequestRate(std::size_t per_second) {
    if (per_second != 0) per_request_ = core::Duration(std::chrono::seconds(1)) / static_cast<std::int64_t>(per_second);
  }

  /// Returns whether the address may make a request now and, if so, counts it.
  bool take(const std::string& ip, core::Instant now) {
    if (per_request_ == core::Duration{}) return true;
    if (paid_until_.size() >= sweep_at_) sweep(now);
    core::Instant& paid = paid_until_[ip];
    const core::Instant next = std::max(paid, now) + per_request_;
    if (next - now > std::chrono::seconds(1)) return false;
    paid = next;
    return true;
  }

 private:
  static constexpr std::size_t few = 1024;

  // Removes the addresses whose full burst is available again. They need no entry, because an unknown address gets the
  // same allowance.
  void sweep(core::Instant now) {
    std::erase_if(paid_until_, [&](const auto& one) { return one.second <= now; });
    sweep_at_ = 2 * paid_until_.size() + few;
  }

  core::Duration per_request_{};
  std::map<std::string, core::Instant> paid_until_;  // each request advances its address's time by `per_request_`
  std::size_t sweep_at_ = few;
};

}  // namespace io_real::net
