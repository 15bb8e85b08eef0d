// A machine for tests of the loop.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "core/world/machine.hpp"

namespace tests::loop {

inline constexpr std::int32_t too_late = 99;

/// Does what its function says. A test that waits for what never comes ends with `too_late`.
class Toy : public core::world::Machine {
 public:
  using Handle = std::function<void(core::Now, const core::world::Event&, core::world::Effects&)>;
  explicit Toy(Handle handle) : handle_(std::move(handle)) {}

  void handle(core::Now now, const core::world::Event& event, core::world::Effects& effects) override {
    EXPECT_FALSE(inside_) << "the loop called back while the machine was at work";
    EXPECT_GE(now.instant, last_) << "time went back";
    inside_ = true;
    last_ = now.instant;
    if (last_resort_ == core::Instant::never()) {
      EXPECT_TRUE(core::base::holds_alternative<core::world::Woken>(event)) << "Woken comes first";
      last_resort_ = now.instant + std::chrono::seconds{20};
    }
    if (now.instant >= last_resort_) effects.push_back(core::world::Exited{too_late, "nothing happened"});
    handle_(now, event, effects);
    inside_ = false;
  }
  core::Instant deadline() const override { return std::min(wake_at, last_resort_); }
  std::span<const core::world::StreamId> urgent_streams() const override { return urgent; }

  std::vector<core::world::StreamId> urgent;
  core::Instant wake_at = core::Instant::never();

 private:
  Handle handle_;
  core::Instant last_;
  core::Instant last_resort_ = core::Instant::never();
  bool inside_ = false;
};

}  // namespace tests::loop
