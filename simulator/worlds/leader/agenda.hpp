// A virtual clock and its queue of scheduled actions. Actions due at the same instant run in insertion order.
#pragma once

#include <functional>
#include <map>
#include <utility>

#include "core/base/time.hpp"

namespace simulator::quick {

class Agenda {
 public:
  static constexpr core::WallTime began{1'767'225'600'000'000'000};

  core::Instant instant() const { return now_; }
  core::Now now() const { return {now_, began + core::Duration{now_.ns}}; }
  void after(core::Duration delay, std::function<void()> what) { due_.emplace(now_ + delay, std::move(what)); }

  core::Instant next() const { return due_.empty() ? core::Instant::never() : due_.begin()->first; }
  /// Advances the clock. `time` must not be later than next().
  void pass_until(core::Instant time) { now_ = std::max(now_, time); }
  void do_next() {
    const auto first = due_.extract(due_.begin());
    pass_until(first.key());
    first.mapped()();
  }

 private:
  core::Instant now_;
  std::multimap<core::Instant, std::function<void()>> due_;
};

}  // namespace simulator::quick
