// Hands out the user IDs of `client.users`, for drivers that run each task as a user of its own.
//
// Invariant: take() never returns an ID that a task still holds.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "core/base/rng.hpp"

namespace core::client {

class DynamicUsers {
 public:
  /// A range that begins below 1 is empty.
  DynamicUsers(std::int32_t min, std::int32_t max) : min_(min), max_(max) {}

  /// Returns nullopt if all IDs are in use. The choice is random, so that an ID is rarely used again soon.
  std::optional<std::int32_t> take(Rng& rng) {
    if (min_ < 1 || max_ < min_) return std::nullopt;
    const auto first = static_cast<std::int32_t>(rng.between(std::int64_t{min_}, std::int64_t{max_}));
    std::int32_t id = first;
    while (used_.contains(id)) {
      id = id == max_ ? min_ : id + 1;
      if (id == first) return std::nullopt;
    }
    used_.insert(id);
    return id;
  }
  /// Marks an ID that a task had before the agent restarted. A task that has ended may share it with a newer one.
  void restore(std::int32_t id) { used_.insert(id); }
  void release(std::int32_t id) { used_.extract(id); }

 private:
  std::int32_t min_;
  std::int32_t max_;
  std::multiset<std::int32_t> used_;
};

}  // namespace core::client
